/** GM403: one gossip key in unrelated clusters. */
import { memoize } from "../../base/collections.ts";
import { msg, series, t } from "../../base/message.ts";
import { hasRaft, hasWanPool, PRODUCTS } from "../../base/products.ts";
import { misnamedIn } from "../joins/classify.ts";
import { isSerf, isSpellingVariant, type GossipProduct } from "../model/agent.ts";
import { federatedNames, type Fleet } from "../model/fleet.ts";
import { usableKey } from "../model/gossip.ts";
import type { LiteralKey } from "../model/gossipKey.ts";
import type { ConfigLane } from "../model/lane.ts";
import { areOneFleet } from "../model/site.ts";
import type { Rule } from "../rule.ts";

export const encryptionKeySharedByUnrelatedClusters: Rule = {
  code: "GM403",
  id: "encryption-key-shared-by-unrelated-clusters",
  summary: msg`Clusters that aren't federated have the same gossip key`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const uses = usesOf(fleet);
    for (const use of uses) {
      const { key } = use;
      const other = uses.find(
        (candidate) => candidate.key.identity === key.identity && areUnrelated(use, candidate, fleet),
      );
      if (other === undefined) continue;
      const name =
        other.name === use.name && other.site !== "" ? t`${other.name} of ${other.site}` : other.name;
      yield {
        at: key.setting.at,
        severity:
          isCertain([use, other], fleet) && areOneFleet(use.site, other.site) ? "warning" : "information",
        message: t`Same gossip key (${key.fingerprint}) as ${name} (${fleet.describe(other.key.setting.at)}). ${whatIsLeft(use, other)} ${adviceFor(use, other, fleet)}`,
        related: [{ at: other.key.setting.at, message: t`the same key` }],
      };
    }
  },
};

interface KeyUse {
  readonly product: GossipProduct;
  /** As messages show it. */
  readonly name: string;
  /** Undefined for a Serf agent without a cluster name. */
  readonly lane: ConfigLane | undefined;
  readonly site: string;
  readonly key: LiteralKey;
}

/**
 * The key of each lane's first server that has one. Lanes without servers are skipped, because their
 * federation is unknown.
 */
function usesOf(fleet: Fleet): KeyUse[] {
  const named = fleet.lanes.flatMap((lane): KeyUse[] => {
    const { product, servers } = lane;
    if (servers.every((server) => misnamedIn(fleet).has(server))) return [];
    const key = keyOf(lane);
    const name = `${product} ${PRODUCTS[product].clusterNoun} "${lane.name}"`;
    return key === undefined ? [] : [{ product, name, lane, site: lane.site, key }];
  });
  const nameless = fleet.index.filter(isSerf).flatMap((agent): KeyUse[] => {
    const key = fleet.laneOf(agent) === undefined ? usableKey(agent) : undefined;
    return key === undefined
      ? []
      : [{ product: "serf", name: "serf cluster", lane: undefined, site: agent.site, key }];
  });
  return [...named, ...nameless];
}

function areUnrelated(one: KeyUse, other: KeyUse, fleet: Fleet): boolean {
  if (one.product !== other.product) return true;
  const a = one.lane;
  const b = other.lane;
  if (a === undefined || b === undefined) return false;
  // In one environment, an equal name and an equal key mean one cluster, even if no file says how its agents
  // meet.
  if (a.name === b.name) return a.component !== b.component && a.site !== b.site;
  return !fleet.federates(a, b) && !isSpellingVariant(a.name, b.name);
}

/** Describes what still keeps the two pools apart when their keys are equal. */
function whatIsLeft({ lane: a }: KeyUse, { lane: b }: KeyUse): string {
  return a?.name === b?.name && a?.product === b?.product
    ? t`They also have the same name, so one wrong join merges them.`
    : t`Only the names keep the two apart.`;
}

/** Never advises a new key for only part of a federation. Datacenters may be federated by hand, which no file shows. */
function adviceFor({ lane, product }: KeyUse, other: KeyUse, fleet: Fleet): string {
  const names = federatedNames(lane, fleet);
  if (names.length > 1) return t`Give the whole federation of ${series(names)} one new key.`;
  return hasRaft(product) && product === other.product && lane?.name !== other.lane?.name
    ? t`Unless they are federated, give this one its own key.`
    : t`Give this one its own key.`;
}

/**
 * False for a key from a tutorial, which has a rule of its own, and if the lanes may be federated after all.
 */
function isCertain(uses: readonly KeyUse[], fleet: Fleet): boolean {
  return uses.every(
    ({ key, lane }) => !key.isPublished && (lane === undefined || !mayBeFederated(lane, fleet)),
  );
}

/** Whether a server of the lane WAN-joins an address that belongs to no known agent. */
function mayBeFederated({ product, servers }: ConfigLane, fleet: Fleet): boolean {
  return (
    hasWanPool(product) &&
    servers.some((server) =>
      server.joins.some((join) => join.list === "wan" && fleet.ownersOf(join, server).length === 0),
    )
  );
}

const keyOf = memoize(({ servers }: ConfigLane) => servers.map(usableKey).find((key) => key !== undefined));
