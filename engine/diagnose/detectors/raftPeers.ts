/** What Raft's peers show: servers of two pools in one configuration, or peers that aren't members. */
import { listed, msg } from "../../base/message.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import { isServer, type Member } from "../evidence/member.ts";
import { ipOf, isPeer, isSameServer } from "../evidence/raft.ts";
import { merge, type Detection, type Detector } from "../verdict/finding.ts";
import { isInLane, peerPlace } from "../census/sides.ts";
import { byCluster, isComplete, type Pools } from "../verdict/pools.ts";

/** The servers of one Raft that have a lane, a datacenter or a region in common. */
interface Side {
  readonly name: string;
  readonly servers: readonly string[];
  readonly members: readonly Member[];
}

export const sharedRaft: Detector = {
  *inRaft(raft, all) {
    const byLane = sidesByLane(raft, all);
    const sides = byLane.length > 1 ? byLane : sidesByTags(raft, all);
    const [own, ...others] = sides.sort((a, b) => b.servers.length - a.servers.length);
    if (own === undefined) return;
    for (const { name, servers, members } of others)
      yield {
        ...merge("raft", own.name, name),
        certainty: "certain",
        sentence: msg`One Raft cluster has servers of ${own.name} and of ${name}.`,
        evidence: [msg`${raft.from}: ${listed(own.servers)} of ${own.name}, ${listed(servers)} of ${name}`],
        raft: "merged",
        members,
      };
  },
};

function sidesByLane(raft: RaftConfiguration, { lanes, pools }: Pools): Side[] {
  return lanes.flatMap((lane) => {
    const members = pools.flatMap((pool) =>
      pool.members.filter((member) => isInLane(lane, member) && isPeer(member, raft)),
    );
    const servers = raft.peers
      .filter((peer) => isInLane(lane, peerPlace(peer)) || members.some(({ name }) => name === peer.node))
      .map(({ node, address }) => node || address);
    return servers.length === 0 ? [] : [{ name: lane.name, servers, members }];
  });
}

/** By the datacenters of Consul's servers or the regions of Nomad's, as one list has them. */
function sidesByTags(raft: RaftConfiguration, { pools }: Pools): Side[] {
  for (const pool of pools) {
    const peers = pool.members.filter((member) => member.agent.role !== "client" && isPeer(member, raft));
    const sides = byCluster(pool, peers);
    if (sides.size > 1)
      return [...sides].map(([name, own]) => ({ name, servers: own.map((one) => one.name), members: own }));
  }
  return [];
}

/** A peer that isn't in the pool costs Raft a vote. */
export const strayRaftPeer: Detector = {
  *inRaft({ from, peers }, { pools }) {
    if (!pools.every(isComplete)) return;
    const unlisted = peers.filter((peer) => {
      const isIt = (member: Member): boolean =>
        isSameServer(peer, member) || (member.name === peer.node && member.ip === ipOf(peer.address));
      return !pools.some(({ members }) => members.some(isIt));
    });
    const voters = unlisted.filter(({ voter }) => voter);
    if (unlisted.length === peers.length || voters.length === 0) return;
    const addresses = voters.map(({ address }) => address);
    yield {
      ...strayPeer(addresses),
      sentence: msg`Raft counts on ${listed(addresses)}, but no member is there. This is an old address of one of your own servers, or a server of another cluster.`,
      evidence: [
        msg`${from}: ${voters.map(({ node, id, address }) => `${node || "(unknown)"} ${id} ${address}`).join(", ")}`,
      ],
      checks: [
        msg`ask the people who run that host which cluster its server belongs to; if the host is no longer run, the address is old`,
      ],
    };
  },
  *inPool({ from, members, present }, { evidence }) {
    for (const server of members.filter((member) => isServer(member) && member.state === "left")) {
      const { name, ip } = server;
      const call = evidence.warnings.find(
        ({ id, first }) => id === "raft-heartbeat-failed" && first.text.includes(` ${ip}:`),
      )?.first;
      if (call === undefined || present.some((member) => member.ip === ip)) continue;
      yield {
        ...strayPeer([ip]),
        sentence: msg`${name} has left the pool, but the leader still calls it as a Raft peer.`,
        evidence: [msg`${from}: ${name} has left`, msg`${call.from}, line ${call.line}: ${call.text}`],
        checks: ["raftEach"],
        members: [server],
      };
    }
  },
};

function strayPeer(addresses: readonly string[]): Omit<Detection, "sentence" | "evidence"> {
  const id = `raft/stranger/${[...addresses].sort().join("/")}`;
  return { id, kind: "raftStranger", certainty: "likely" };
}
