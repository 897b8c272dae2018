/** Kind `bridge`: a Consul or Nomad pool has members that are agents of another product. */
import { listed, msg, term, type Message } from "../../base/message.ts";
import type { SeenMember } from "../evidence/evidence.ts";
import { firstSeen, type Finding } from "../verdict/finding.ts";
import { byDatacenter, sureness, type Pool, type Pools } from "../verdict/pools.ts";
import { namedAll } from "../verdict/words.ts";

/** One finding per list, about all members of another product. */
export function* plainMember({ pools }: Pools): Generator<Finding> {
  for (const pool of pools) {
    const strangers = strangersOf(pool);
    if (strangers.length > 0) yield findingOf(pool, strangers);
  }
}

/** Members of a Consul pool whose role Consul does not know. */
export function plainMembersOf({ product, present }: Pick<Pool, "product" | "present">): SeenMember[] {
  return product === "consul" ? strangersOf({ product, present }) : [];
}

/** Members of another product than the pool's. A plain Serf pool has none: anybody may be in it. */
function strangersOf({ product, present }: Pick<Pool, "product" | "present">): SeenMember[] {
  if (product === "serf") return [];
  const own = present.filter(({ agent }) => agent.product === product);
  // Lanekeeper belongs to nobody, but harms only where it is in two pools.
  const isBridged = product === "consul" && byDatacenter(own).size > 1;
  return present.filter(({ agent }) => agent.product !== product && (isBridged || agent.isObserver !== true));
}

function findingOf(pool: Pool, strangers: readonly SeenMember[]): Finding {
  const [first] = strangers;

  const datacenters = [
    ...byDatacenter(pool.present.filter(({ agent }) => agent.product === pool.product)).keys(),
  ];
  const isBridge = pool.product === "consul" && pool.poolType === "lan" && datacenters.length > 1;

  return {
    id: `mix/B/${datacenters.sort().join("/")}`,
    kind: "bridge",
    ...sureness(pool, "certain", []),
    sentence: isBridge ? bridgeSentence(strangers, datacenters) : strangersSentence(pool, strangers),
    evidence: [
      msg`${pool.from}: ${first?.name ?? ""} is of type unknown: its role is neither server nor client`,
      ...(isBridge
        ? [msg`the same list names members of ${listed(datacenters)}, which do not list each other`]
        : []),
    ],
    step: "stopBridge",
    members: strangers,
    sinceMs: firstSeen(strangers),
  };
}

function bridgeSentence(bridges: readonly SeenMember[], datacenters: readonly string[]): Message {
  const [count, names, pools] = [bridges.length, namedAll(bridges), listed(datacenters)];
  return bridges.every(({ agent }) => agent.isObserver)
    ? msg`${count}{One member|# members} (${names}) ${count}{is|are} Lanekeeper itself, joined as a member, and ${count}{is|are} in the LAN pools of ${pools}, which connects them.`
    : msg`${count}{One member|# members} (${names}) ${count}{is not a Consul agent and is|are not Consul agents and are} in the LAN pools of ${pools}, which connects them.`;
}

function strangersSentence({ product, present }: Pool, strangers: readonly SeenMember[]): Message {
  const owner = term(product === "consul" ? "Consul" : "Nomad");
  const [count, own] = [strangers.length, present.length - strangers.length];
  if (count < own)
    return msg`${count}{One member|# members} of ${owner}'s pool (${namedAll(strangers)}) ${count}{is not a|are not} ${owner} ${count}{agent|agents}.`;
  return strangers.some(({ agent }) => agent.product === "nomad")
    ? msg`Two products share one pool: ${own}{one|#} ${owner} ${own}{agent|agents} and ${count}{one Nomad server|# Nomad servers}.`
    : msg`Two products share one pool: ${own}{one|#} ${owner} ${own}{agent|agents} and ${count}{one agent|# agents} without ${owner}'s tags.`;
}
