/** Datacenters or regions that were federated while the pool was watched. That may be intended. */
import { msg } from "../../base/message.ts";
import { hasRaft, hasWanPool } from "../../base/products.ts";
import { BEGINNING_MS, firstSeen } from "../evidence/arrivals.ts";
import { isWanSelf, type Member } from "../evidence/member.ts";
import { aboutSidesIn } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { merge } from "../model/finding.ts";
import { byCluster, ownDatacenter, type Pool } from "../model/pools.ts";
import { namedAll } from "../model/words.ts";

export const federation: Detector = {
  *inPool(pool) {
    if (pool.plane !== "wan" || !hasRaft(pool.product)) return;

    // The pool had only dc1 when we began to watch, and now has dc2 too.
    const all = serversByCluster(pool, pool.present);
    // Servers that are gone count too, or dc1 would seem new once all of its servers have been replaced.
    const everSeen = [...pool.members, ...(pool.reaped ?? [])];
    const ever = serversByCluster(pool, everSeen);
    const original = new Map([...all].filter(([name]) => wasThereAtFirst(ever.get(name) ?? [], everSeen)));
    const own = ownDatacenter(pool, original.size === 0 ? all : original);

    for (const [datacenter, members] of all)
      if (datacenter !== own && !original.has(datacenter))
        yield {
          ...merge("federation", own, datacenter),
          subject: aboutSidesIn(own, datacenter),
          certainty: "possible",
          sentence: msg`${datacenter} was federated with ${own} while the pool was observed. If that was intended, nothing is wrong.`,
          evidence: [msg`${pool.from}: ${namedAll(members)}`],
          checks: ["lanes", "wanLists"],
          members,
        };
  },
};

function serversByCluster(pool: Pool, members: readonly Member[]) {
  return byCluster(pool, hasWanPool(pool.product) ? members.filter(isWanSelf) : members);
}

function wasThereAtFirst(servers: readonly Member[], everSeen: readonly Member[]): boolean {
  const seenAfterMs = (firstSeen(servers) ?? 0) - (firstSeen(everSeen) ?? 0);

  // A datacenter may also join in our first seconds. Only the pool's clock shows that.
  const mayBeOriginal = servers.some(({ origin }) => origin === undefined || origin === "inviter");
  return seenAfterMs < BEGINNING_MS && mayBeOriginal;
}
