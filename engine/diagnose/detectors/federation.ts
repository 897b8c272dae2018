/** Kind `federation`: federated datacenters of Consul, or regions of Nomad. This is normal unless the user says otherwise. */
import { msg } from "../../base/message.ts";
import type { SeenMember } from "../evidence/evidence.ts";
import { firstSeen, type Finding } from "../verdict/finding.ts";
import { byDatacenter, byRegion, isWanSelf, ownDatacenter, type Pools } from "../verdict/pools.ts";
import { namedAll } from "../verdict/words.ts";
import { BEGINNING_MS, beganAtMs } from "./waves.ts";

/** The pool's clock gives an origin to everybody who came while the pool was watched, and to one of ours that joined them. */
function cameLater({ origin }: SeenMember): boolean {
  return origin !== undefined && origin !== "inviter";
}

/** Reports a federation only if it began while the pool was watched. */
export function* federation({ pools }: Pools): Generator<Finding> {
  for (const pool of pools) {
    if (pool.poolType !== "wan" || pool.product === "serf") continue;
    const isNomad = pool.product === "nomad";
    const groups = isNomad ? byRegion(pool.present) : byDatacenter(pool.present.filter(isWanSelf));
    const beginningMs = beganAtMs(pool.members) + BEGINNING_MS;
    // Early on, only the pool's clock tells who was there before.
    const wasThere = (members: readonly SeenMember[]): boolean =>
      (firstSeen(members) ?? 0) < beginningMs && !members.every(cameLater);
    const first = new Map([...groups].filter(([, members]) => wasThere(members)));
    const own = ownDatacenter(pool, first.size === 0 ? groups : first);
    for (const [datacenter, members] of groups) {
      const since = firstSeen(members);
      if (datacenter === own || since === undefined || wasThere(members)) continue;
      yield {
        id: `mix/W/${[own, datacenter].sort().join("/")}`,
        kind: "federation",
        certainty: "possible",
        sentence: msg`${datacenter} was federated with ${own} while the pool was observed. If that was intended, nothing is wrong.`,
        evidence: [msg`${pool.from}: ${namedAll(members)}`],
        checks: ["lanes", isNomad ? "nomadBothSides" : "wanLists"],
        step: isNomad ? "removeNomadJoins" : "removeWanJoins",
        members,
        sinceMs: since,
      };
    }
  }
}
