/** GM402: agents of one pool with different gossip keys. */
import { msg, t } from "../../base/message.ts";
import { copyKey } from "../fixes/edits.ts";
import { clusterLocation, gossips, type Agent } from "../model/agent.ts";
import { majorityOf } from "../../base/collections.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { ConfigLane } from "../model/lane.ts";
import type { SettingLocation, Location } from "../model/source.ts";
import type { Rule } from "../rule.ts";

export const encryptionInconsistentInDatacenter: Rule = {
  code: "GM402",
  id: "encryption-inconsistent-in-datacenter",
  summary: msg`Agents of one LAN pool have different gossip keys, or only some have one`,
  severity: "error",
  scope: "lane",
  *check(lane, fleet) {
    const uses = usesOf(lane);
    if (new Set(uses.map(({ identity }) => identity)).size < 2) return;

    const majority = majorityOf(uses.map(({ identity }) => identity));
    for (const use of uses.filter(({ identity }) => identity !== majority)) {
      const other = uses.find(
        ({ identity }) => identity !== use.identity && identity === (majority ?? identity),
      );
      if (other === undefined) continue;

      const location = fleet.describe(other.at);
      const noun = PRODUCTS[lane.product].clusterNoun;
      let differs = t`Gossip key differs from ${location} in the same ${noun}.`;
      if (use.setting === undefined)
        differs = t`Gossip key is missing here, but ${location} has one in the same ${noun}.`;
      else if (other.setting === undefined)
        differs = t`Gossip key is set here, but ${location} has none in the same ${noun}.`;

      yield {
        at: use.at,
        message: t`${differs} Agents with different keys can't gossip. Use one key.`,
        related: [
          {
            at: other.at,
            message: other.setting === undefined ? t`no key here` : t`key ${other.fingerprint}`,
          },
        ],
        ...(use.setting !== undefined && other.setting !== undefined && majority !== undefined
          ? {
              fix: {
                title: t`Use the key of the other agents`,
                edits: [copyKey(use.setting, other.setting, fleet)],
                isSafe: false,
              },
            }
          : {}),
      };
    }
  },
};

interface KeyUse {
  /** `""`: no key. */
  readonly identity: string;
  readonly fingerprint: string;
  readonly setting: SettingLocation | undefined;
  readonly at: Location;
}

/**
 * The key of each agent in the lane. Unusable keys are left to `gossip-key-invalid`. A missing key counts only if the
 * agent's whole config is known.
 */
function usesOf({ agents }: ConfigLane): KeyUse[] {
  const members = agents.filter(gossips);
  const uses = members.flatMap((agent) => literalUse(agent) ?? []);
  const withoutKey = members.filter(
    ({ isClosed, key, hasKeyElsewhere }) => isClosed && key === undefined && !hasKeyElsewhere,
  );
  const isSure = members.some((agent) => agent.isClosed && literalUse(agent) !== undefined);
  if (!isSure) return uses;
  return [
    ...uses,
    ...withoutKey.map((agent) => ({
      identity: "",
      fingerprint: "",
      setting: undefined,
      at: clusterLocation(agent),
    })),
  ];
}

function literalUse({ key }: Agent): KeyUse | undefined {
  if (key?.kind !== "literal" || key.problem !== undefined) return undefined;
  return { identity: key.identity, fingerprint: key.fingerprint, setting: key.setting, at: key.setting.at };
}
