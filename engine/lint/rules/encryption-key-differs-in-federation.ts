/** GM404: a federation whose datacenters cannot decrypt each other's gossip. */
import { majorityOf, memoize } from "../../base/collections.ts";
import { msg, t } from "../../base/message.ts";
import { federationListOf, hasRaft, hasWanPool, PRODUCTS } from "../../base/products.ts";
import { copyKey } from "../fixes/edits.ts";
import { clusterOf, clusterLocation, whyNoWanPool, type Agent } from "../model/agent.ts";
import { seedOf } from "../model/contacts.ts";
import { isStrayWanJoin, type Fleet } from "../model/fleet.ts";
import { usableKey } from "../model/gossip.ts";
import type { Join } from "../model/join.ts";
import type { ConfigLane } from "../model/lane.ts";
import type { Rule } from "../rule.ts";

export const encryptionKeyDiffersInFederation: Rule = {
  code: "GM404",
  id: "encryption-key-differs-in-federation",
  summary: msg`Federated datacenters or regions have different gossip keys`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const servers = fleet.index.filter(mayFederate);
    for (const server of servers) {
      const other = wanPeers(server, servers, fleet).find(
        (peer) => keysDiffer(server, peer) && !hasOddKey(peer, fleet),
      );
      if (other === undefined || hasOddKey(server, fleet)) continue;

      const at = server.key?.setting.at ?? clusterLocation(server);
      const there = other.key?.setting.at ?? clusterLocation(other);
      const name = clusterOf(other) ?? "?";
      const isWan = hasWanPool(server.product);
      yield {
        at,
        severity: isWan && fleet.settings.separateWanKeyring ? "information" : "error",
        message: isWan
          ? t`Gossip key differs from datacenter "${name}" (${fleet.describe(there)}), which this server joins over the WAN. Both need the same key, because \`encrypt\` is used for the LAN and the WAN pool.`
          : t`Gossip key differs from region "${name}" (${fleet.describe(there)}), which this server joins. Federated regions share one pool, and need the same key.`,
        related: [{ at: there, message: other.key === undefined ? t`no key here` : t`another key` }],
        ...(server.key !== undefined && other.key !== undefined
          ? {
              fix: {
                title: t`Use the key of the joined ${PRODUCTS[server.product].clusterNoun}`,
                edits: [copyKey(server.key.setting, other.key.setting, fleet)],
                isSafe: false,
              },
            }
          : {}),
      };
    }
  },
};

/** Servers of other datacenters that this one WAN-joins, or that use the same WAN selector. */
function wanPeers(server: Agent, servers: readonly Agent[], fleet: Fleet): Agent[] {
  if (whyNoWanPool(server) !== undefined) return [];
  const wan = federatingJoins(server);
  const owners = wan.flatMap((join) => fleet.contacts.federatedBy(join, server));
  const selectors = new Set(
    wan.flatMap((join) => (join.target.kind === "autoJoin" ? (seedOf(join, server) ?? []) : [])),
  );
  const alike = (selectors.size === 0 ? [] : servers).filter((peer) =>
    federatingJoins(peer).some((join) => selectors.has(seedOf(join, peer) ?? "")),
  );
  const own = clusterOf(server);
  return [...owners, ...alike].filter((peer) => {
    // Between two environments, the join is the mistake, and the keys keep them apart.
    if (peer.product !== server.product || isStrayWanJoin(server, peer, fleet)) return false;
    const other = clusterOf(peer);
    return peer.isServer === true && own !== undefined && other !== undefined && other !== own;
  });
}

/** `gossip-key-invalid` reports unusable keys, so they don't count here. */
function keysDiffer({ key: one, ...server }: Agent, { key: other, ...peer }: Agent): boolean {
  if (one?.kind === "literal" && other?.kind === "literal") {
    return one.identity !== other.identity && one.problem === undefined && other.problem === undefined;
  }
  const lacksKey = (agent: Pick<Agent, "isClosed" | "hasKeyElsewhere">): boolean =>
    agent.isClosed && !agent.hasKeyElsewhere;
  if (one?.kind === "literal") return other === undefined && lacksKey(peer);
  return other?.kind === "literal" && one === undefined && lacksKey(server);
}

/** `encryption-inconsistent-in-datacenter` reports a server that lacks the key of its own datacenter. */
function hasOddKey(server: Agent, fleet: Fleet): boolean {
  const lane = fleet.laneOf(server);
  const usual = lane && usualKeyOf(lane);
  return usual !== undefined && usual !== usableKey(server)?.identity;
}

const usualKeyOf = memoize(({ agents }: ConfigLane) =>
  majorityOf(agents.flatMap((agent) => usableKey(agent)?.identity ?? [])),
);

function federatingJoins({ product, joins }: Agent): Join[] {
  return joins.filter(({ list }) => list === federationListOf(product));
}

function mayFederate(agent: Agent): boolean {
  return (
    hasRaft(agent.product) && agent.isServer === true && !agent.isDev && federatingJoins(agent).length > 0
  );
}
