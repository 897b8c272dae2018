/** GM308: an unknown key that looks like a misspelled membership setting. */
import { msg, t } from "../../base/message.ts";
import { CONSUL, SERF } from "../sources/productKeys.ts";
import { closestName } from "../config/ruleNames.ts";
import { rename } from "../fixes/edits.ts";
import { keyLocation, type Agent, type GossipProduct } from "../model/agent.ts";
import { memoizeByText } from "../../base/collections.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { Rule } from "../rule.ts";

export const settingMisspelt: Rule = {
  code: "GM308",
  id: "setting-misspelt",
  summary: msg`A setting that decides which pool an agent joins is misspelled`,
  severity: "error",
  scope: "agent",
  *check({ product, settings, isClosed }: Agent, texts) {
    const meantBy = meanings(product);
    for (const key of settings.keys()) {
      const meant = meantBy(key);
      if (meant === undefined) continue;

      for (const setting of settings.history(key)) {
        if (setting.from !== "file") continue;
        yield {
          at: keyLocation(setting),
          // A part of a config may be meant for another program, or be changed before the agent reads it.
          severity: isClosed ? "error" : "warning",
          message: t`${PRODUCTS[product].name} won't start: it has no setting \`${setting.written}\`. Did you mean \`${meant}\`?`,
          fix: {
            title: t`Change it to ${meant}`,
            edits: [rename(setting, meant, texts)],
            isSafe: false,
            reveals: "any",
          },
        };
      }
    }
  },
};

/** Memoized, because most files have the same keys. */
const meanings = memoizeByText(4, (product) =>
  memoizeByText(5_000, (key) => closestSetting(key, product as GossipProduct)),
);

/** The most similar setting in the same block. */
function closestSetting(key: string, product: GossipProduct): string | undefined {
  const at = key.lastIndexOf(".") + 1;
  const name = key.slice(at);
  const names = GOSSIP[product]?.[key.slice(0, at)];
  if (names === undefined || names.includes(name) || isKnown(key)) return undefined;
  const long = names.filter(({ length }) => length > SHORT);
  return closestName(name, long) ?? closestName(name, names, 2);
}

/** Names up to this length need a closer match, because many unrelated words resemble them. */
const SHORT = 8;

/** Keys of old versions that resemble a current one. */
const OLD = new Set(["advertise_addrs"]);

function isKnown(key: string): boolean {
  return CONSUL.has(key) || SERF.has(key) || OLD.has(key);
}

const JOINS = ["retry_join", "start_join"];

/** Settings that affect pool membership, by their block. */
const GOSSIP: Readonly<Partial<Record<GossipProduct, Readonly<Record<string, readonly string[]>>>>> = {
  consul: {
    "": [
      "datacenter",
      ...JOINS,
      "retry_join_wan",
      "start_join_wan",
      "encrypt",
      "encrypt_verify_incoming",
      "encrypt_verify_outgoing",
      "bind_addr",
      "advertise_addr",
      "advertise_addr_wan",
      "bootstrap_expect",
      "node_name",
      "serf_lan_allowed_cidrs",
      "serf_wan_allowed_cidrs",
    ],
  },
  serf: { "": [...JOINS, "encrypt_key", "keyring_file", "node_name", "snapshot_path"] },
  nomad: {
    "server.": ["encrypt", "server_join", ...JOINS, "bootstrap_expect", "authoritative_region"],
    "server.server_join.": JOINS,
    "client.": ["server_join", "servers"],
    "client.server_join.": JOINS,
  },
};
