/** A Consul or Nomad pool has members that are agents of another product. One in two pools is a bridge. */
import { listed, msg, term, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { Member } from "../evidence/member.ts";
import { factsOf } from "../evidence/memberEvents.ts";
import { aboutSides, aboutSidesInLog } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { merge } from "../model/finding.ts";
import { byDatacenter, otherProducts, type Pool } from "../model/pools.ts";
import { namedAll } from "../model/words.ts";

const CONSUL_ROLES = ["consul", "node"];

export const otherProduct: Detector = {
  *inPool(pool) {
    const members = otherProducts(pool);
    if (members[0] === undefined) return;

    const own = pool.present.filter(({ agent }) => agent.product === pool.product);
    const datacenters = [...byDatacenter(own).keys()].sort();
    const isBridge = pool.product === "consul" && pool.plane === "lan" && datacenters.length > 1;
    yield {
      ...merge("bridge", ...datacenters),
      subject: aboutSides(own, members),
      certainty: "certain",
      sentence: isBridge ? bridgeSentence(members, datacenters) : productSentence(pool, members),
      evidence: [
        msg`${pool.from}: ${members[0].name} is of type unknown: its role is neither server nor client`,
        isBridge
          ? msg`the same list names members of ${listed(datacenters)}, which do not list each other`
          : "",
      ],
      members,
    };
  },
  // Source: consul leader.go, shouldHandleMember; nomad serf.go, nodeJoin.
  *inLog(log) {
    const skipped = new Map(
      factsOf(log, "notReconciled")
        .reverse()
        .map((fact) => [fact.name, fact]),
    );
    for (const { name, ip, role, line, atMs } of skipped.values())
      if (!CONSUL_ROLES.includes(role))
        yield {
          ...merge("bridge", name),
          subject: aboutSidesInLog(log),
          certainty: "certain",
          sentence: msg`${name} (${ip}) in this Consul pool isn't a Consul agent.`,
          evidence: [
            role === ""
              ? msg`${log.from}, line ${line}: the leader skips it, its role is not set`
              : msg`${log.from}, line ${line}: the leader skips it, its role is ${role}`,
          ],
          sinceMs: atMs,
        };

    for (const { member, pool, line, atMs } of factsOf(log, "nonServer"))
      if (pool === "nomad")
        yield {
          ...merge("bridge", member),
          subject: aboutSidesInLog(log),
          certainty: "likely",
          sentence: msg`${member} in this Nomad pool isn't a Nomad server.`,
          evidence: [msg`${log.from}, line ${line}: the agent warns of it`],
          checks: ["members"],
          program: "nomad",
          sinceMs: atMs,
        };
  },
};

function bridgeSentence(bridges: readonly Member[], datacenters: readonly string[]): Message {
  const count = bridges.length;
  const names = namedAll(bridges);
  const pools = listed(datacenters);
  return bridges.every(({ agent }) => agent.isObserver)
    ? msg`${count}{One member|# members} (${names}) ${count}{is|are} Lanekeeper itself, joined as a member, and ${count}{is|are} in the LAN pools of ${pools}, which connects them.`
    : msg`${count}{One member|# members} (${names}) ${count}{is not a Consul agent and is|are not Consul agents and are} in the LAN pools of ${pools}, which connects them.`;
}

function productSentence({ product, present }: Pool, others: readonly Member[]): Message {
  const owner = term(PRODUCTS[product].name);
  const count = others.length;
  const own = present.length - count;
  if (count < own)
    return msg`${count}{One member|# members} of ${owner}'s pool (${namedAll(others)}) ${count}{is not a|are not} ${owner} ${count}{agent|agents}.`;
  return others.some(({ agent }) => agent.product === "nomad")
    ? msg`Two products share one pool: ${own}{one|#} ${owner} ${own}{agent|agents} and ${count}{one Nomad server|# Nomad servers}.`
    : msg`Two products share one pool: ${own}{one|#} ${owner} ${own}{agent|agents} and ${count}{one agent|# agents} without ${owner}'s tags.`;
}
