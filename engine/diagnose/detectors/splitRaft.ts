/**
 * Servers that belong together, but each began a Raft of its own: all were told to elect themselves, or one came back with
 * an empty disk. It is no mix, and there is no other side to cut off.
 */
import { listed, msg } from "../../base/message.ts";
import type { RaftConfiguration, SeenMember } from "../evidence/evidence.ts";
import { firstSeen, type Finding } from "../verdict/finding.ts";
import { isInLane } from "../verdict/lane.ts";
import { raftGroups, type Pool, type Pools, type RaftGroup } from "../verdict/pools.ts";
import { namesOf } from "../verdict/words.ts";
import { nameFamilyOf, namedSets } from "./serverNames.ts";
import { peerKeys, raftState } from "./raftState.ts";

export function* splitRaft(pools: Pools): Generator<Finding> {
  for (const pool of pools.pools) {
    for (const group of raftGroups(pool, pool.present)) {
      const alone = electedThemselves(pools, group.servers);
      if (alone.length > 0) yield findingOf(pool, group, alone, pools.evidence.raft);
    }
  }
}

/** The servers whose Raft consists of themselves, while others of their cluster have another one. */
export function electedThemselves(
  { evidence, lanes }: Pools,
  servers: readonly SeenMember[],
): readonly SeenMember[] {
  if (namedSets(servers)?.areEnvironments === true) return [];
  if (lanes.filter((lane) => servers.some((server) => isInLane(lane, server))).length > 1) return [];
  const rafts = distinctRafts(evidence.raft).map(({ peers }) => ({
    peers,
    members: servers.filter((server) => raftState({ peers }).has(server)),
  }));
  const whole = rafts.filter(({ peers, members }) => peers.length > 1 && members.length > 0);
  const single = rafts.filter(({ peers, members }) => peers.length === 1 && members.length === 1);
  // An older reading of a Raft that has grown since.
  const current = single.filter(
    ({ peers: [own] }) => !whole.some(({ peers }) => peers.some(({ id }) => id === own?.id)),
  );
  const alone = current.flatMap(({ members }) => members);
  // Two of them may just as well be two clusters of one server each: `serverSets` reports those.
  if (whole.length === 0) return alone.length > 2 ? alone : [];
  const [kept] = whole;
  if (kept === undefined || whole.length > 1) return [];
  const families = new Set(kept.members.map(({ name }) => nameFamilyOf(name)));
  const isOwn = alone.every(
    ({ name, ip }) =>
      kept.peers.some(({ address }) => ip !== "" && address.startsWith(`${ip}:`)) ||
      families.has(nameFamilyOf(name)),
  );
  return isOwn ? alone : [];
}

/** Each Raft once, however many of its servers were asked. */
function distinctRafts(raft: readonly RaftConfiguration[]): RaftConfiguration[] {
  return [
    ...new Map(
      raft.filter(({ peers }) => peers.length > 0).map((one) => [peerKeys(one).join(" "), one]),
    ).values(),
  ];
}

function findingOf(
  pool: Pool,
  { name, servers }: RaftGroup,
  alone: readonly SeenMember[],
  raft: readonly RaftConfiguration[],
): Finding {
  const isNomad = pool.product === "nomad";
  const isAllRead = servers.every((server) => raft.some((one) => raftState(one).has(server)));
  return {
    id: `raft/split/${name}`,
    kind: "splitRaft",
    certainty: isAllRead ? "certain" : "likely",
    sentence:
      alone.length === 1
        ? msg`${namesOf(alone)} has a Raft of its own: it elected itself instead of joining the other servers of ${name}.`
        : msg`${namesOf(alone)} each have a Raft of their own: they elected themselves instead of joining the other servers of ${name}.`,
    evidence: [
      msg`Raft was read as ${listed(
        distinctRafts(raft).map(
          ({ peers, from }) => `${peers.map(({ node, address }) => node || address).join(" + ")} (${from})`,
        ),
      )}`,
    ],
    checks: isAllRead ? [] : [isNomad ? "nomadRaftEach" : "raftEach"],
    step: isNomad ? "keepOneNomadRaft" : "keepOneRaft",
    members: alone,
    sinceMs: firstSeen(alone),
  };
}
