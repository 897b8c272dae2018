/** Kind `raft`, by Raft's peers: one configuration names servers of two datacenters, two regions, or two declared lanes. */
import { parseIp } from "../../base/address.ts";
import { listed, msg } from "../../base/message.ts";
import { NO_FACTS } from "../../protocol/products/agentFacts.ts";
import type { RaftConfiguration, SeenMember } from "../evidence/evidence.ts";
import { firstSeen, type Finding } from "../verdict/finding.ts";
import { isInLane } from "../verdict/lane.ts";
import { byDatacenter, byRegion, type Pools } from "../verdict/pools.ts";
import type { FirstStep } from "../verdict/steps.ts";
import { ipOf, isOfNomad, raftState } from "./raftState.ts";
import { namedSets } from "./serverNames.ts";

/** The servers of one Raft that have a lane, a datacenter or a region in common. */
interface Part {
  readonly name: string;
  readonly servers: readonly string[];
  readonly members: readonly SeenMember[];
}

export function* mergedRaft(pools: Pools): Generator<Finding> {
  for (const raft of pools.evidence.raft) {
    const parts = lanesIn(raft, pools);
    yield* findingsOf(raft, parts.length > 1 ? parts : placesIn(raft, pools));
  }
}

function lanesIn(raft: RaftConfiguration, { lanes, pools }: Pools): Part[] {
  const known = pools.flatMap(({ members }) => members.filter((member) => raftState(raft).has(member)));
  return lanes
    .map((lane) => {
      const members = known.filter((member) => isInLane(lane, member));
      const peers = raft.peers.filter(({ node, address }) => {
        const ip = parseIp(ipOf(address));
        const placed = { name: node, ip: ip.ok ? ip.value : "" };
        return isInLane(lane, placed) || members.some(({ name }) => name === node);
      });
      return { name: lane.name, servers: peers.map(({ node, address }) => node || address), members };
    })
    .filter(({ servers }) => servers.length > 0);
}

/** By the datacenters of Consul's servers or the regions of Nomad's, as one list has them. */
function placesIn(raft: RaftConfiguration, { pools }: Pools): Part[] {
  for (const { members, product } of pools) {
    const known = members.filter((member) => raftState(raft).has(member));
    const places = product === "nomad" ? byRegion(known) : byDatacenter(known);
    if (places.size > 1)
      return [...places].map(([name, own]) => ({ name, servers: own.map((one) => one.name), members: own }));
  }
  return [];
}

function* findingsOf({ from, peers }: RaftConfiguration, parts: readonly Part[]): Generator<Finding> {
  const [own, ...others] = [...parts].sort((a, b) => b.servers.length - a.servers.length);
  if (own === undefined) return;
  for (const { name, servers, members } of others) {
    yield {
      id: `mix/R/${[own.name, name].sort().join("/")}`,
      kind: "raft",
      certainty: "certain",
      sentence: msg`One Raft cluster has servers of ${own.name} and of ${name}.`,
      evidence: [msg`${from}: ${listed(own.servers)} of ${own.name}, ${listed(servers)} of ${name}`],
      checks: [],
      step: saveStep(peers),
      members,
      sinceMs: firstSeen(members),
    };
  }
}

/** Raft alone, whose servers' names are those of two whole sets. Beside a list, `serverSets` tells. */
export function* namedInRaft({ pools, lanes, evidence }: Pools): Generator<Finding> {
  for (const { from, peers } of pools.length + lanes.length > 0 ? [] : evidence.raft) {
    const named = namedSets(peers.map(({ node }) => ({ name: node, agent: NO_FACTS })));
    if (named === undefined) continue;
    const words = named.sets.map(({ word }) => word);
    yield {
      id: `mix/R/${[...words].sort().join("/")}`,
      kind: "raft",
      certainty: named.areEnvironments ? "likely" : "possible",
      sentence: msg`One Raft cluster has servers of ${listed(words)}, by name. Each may be a whole set.`,
      evidence: named.sets.map(({ servers }) => msg`${from}: ${listed(servers.map(({ name }) => name))}`),
      checks: [msg`find out whether one set is meant to replace the other`],
      step: saveStep(peers),
      members: [],
      sinceMs: undefined,
    };
  }
}

function saveStep(peers: RaftConfiguration["peers"]): FirstStep {
  return isOfNomad({ peers }) ? "saveNomadRaft" : "saveRaft";
}

/** A voter of Raft that no member list has: an own server's old address, or a stranger. Either costs Raft a vote. */
export function* raftStrangers({ pools, evidence }: Pools): Generator<Finding> {
  const isWhole = pools.every(({ isPartial, coverage }) => !isPartial && coverage.unread.length === 0);
  if (!isWhole || evidence.raft.length === 0) return;
  const members = pools.flatMap((pool) => pool.members);
  for (const { from, peers } of evidence.raft) {
    const known = peers.filter((peer) => {
      const one = raftState({ peers: [peer] });
      return members.some(
        (member) => one.has(member) || (member.name === peer.node && member.ip === ipOf(peer.address)),
      );
    });
    const strangers = peers.filter((peer) => peer.voter && !known.includes(peer));
    if (known.length === 0 || strangers.length === 0) continue;
    const places = strangers.map(({ address }) => address);
    yield {
      id: `raft/stranger/${[...places].sort().join("/")}`,
      kind: "raftStranger",
      certainty: "likely",
      sentence: msg`Raft counts on ${listed(places)}, but no member is there. This is an old address of one of your own servers, or a server of another cluster.`,
      evidence: [
        msg`${from}: ${strangers.map(({ node, id, address }) => `${node || "(unknown)"} ${id} ${address}`).join(", ")}`,
      ],
      checks: [
        msg`ask the people who run that host which cluster its server belongs to; if the host is no longer run, the address is old`,
      ],
      step: "askRaftPeer",
      members: [],
      sinceMs: undefined,
    };
  }
}
