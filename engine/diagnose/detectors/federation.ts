/** Datacenters or regions that were federated while the pool was watched. That may be intended. */
import { msg } from "../../base/message.ts";
import { hasRaft, hasWanPool } from "../../base/products.ts";
import { BEGINNING_MS, firstSeen } from "../evidence/arrivals.ts";
import { isWanSelf, type Member } from "../evidence/member.ts";
import { merge, type Detector } from "../verdict/finding.ts";
import { byCluster, ownDatacenter } from "../verdict/pools.ts";
import { namedAll } from "../verdict/words.ts";

export const federation: Detector = {
  *inPool(pool) {
    if (pool.poolType !== "wan" || !hasRaft(pool.product)) return;
    const groups = byCluster(pool, hasWanPool(pool.product) ? pool.present.filter(isWanSelf) : pool.present);
    const beginningMs = (firstSeen(pool.members) ?? 0) + BEGINNING_MS;
    // In the first seconds, only the pool's clock shows who was there before.
    const wasThere = (members: readonly Member[]): boolean =>
      (firstSeen(members) ?? 0) < beginningMs &&
      members.some(({ origin }) => origin === undefined || origin === "inviter");
    const first = new Map([...groups].filter(([, members]) => wasThere(members)));
    const own = ownDatacenter(pool, first.size === 0 ? groups : first);
    for (const [datacenter, members] of groups)
      if (datacenter !== own && !first.has(datacenter))
        yield {
          ...merge("federation", own, datacenter),
          certainty: "possible",
          sentence: msg`${datacenter} was federated with ${own} while the pool was observed. If that was intended, nothing is wrong.`,
          evidence: [msg`${pool.from}: ${namedAll(members)}`],
          checks: ["lanes", "wanLists"],
          members,
        };
  },
};
