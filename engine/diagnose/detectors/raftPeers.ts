/** What Raft's peers show: servers of two pools in one configuration, peers that aren't members, or mixed IDs. */
import { inBrackets } from "../../base/hostPort.ts";
import { listed, msg } from "../../base/message.ts";
import type { RaftPeer } from "../../view/pool/raft.ts";
import { placeRaft } from "../census/raftBetween.ts";
import { isShared, type ServerSide } from "../census/raftState.ts";
import { isInLane, peerPlace } from "../census/sides.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import type { Member } from "../evidence/member.ts";
import { isNodeId, isPeer, isSameServer, peerName } from "../evidence/raft.ts";
import { aboutMembers, aboutNames, aboutSides } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { merge } from "../model/finding.ts";
import { byCluster, ownSideFirst, type Pools } from "../model/pools.ts";

/** The servers of one Raft that have a lane, a datacenter or a region in common. */
interface Side {
  readonly name: string;
  readonly servers: readonly string[];
  readonly peers: readonly RaftPeer[];
  readonly members: readonly Member[];
}

export const sharedRaft: Detector = {
  *inRaft(raft, all) {
    const byLane = sidesByLane(raft, all);
    const sides = byLane.length > 1 ? byLane : sidesByTags(raft, all);
    const [own, ...others] = sides.sort((a, b) => b.servers.length - a.servers.length);
    if (own === undefined) return;

    for (const { name, servers, members, peers } of others) {
      const groupOf = (peer: RaftPeer): ServerSide => {
        if (own.peers.includes(peer)) return "a";
        return peers.includes(peer) ? "b" : undefined;
      };
      const isMerged = isShared(placeRaft(raft, groupOf));

      yield {
        ...merge("raft", own.name, name),
        subject: aboutSides(own.members, members),
        certainty: isMerged ? "certain" : "likely",
        sentence: isMerged
          ? msg`One Raft cluster has servers of ${own.name} and of ${name}.`
          : msg`Raft lists servers of ${own.name} and of ${name}. Whether they share it is not yet known.`,
        evidence: [msg`${raft.from}: ${listed(own.servers)} of ${own.name}, ${listed(servers)} of ${name}`],
        raft: isMerged ? "merged" : "undecided",
        members,
      };
    }
  },
};

function sidesByLane(raft: RaftConfiguration, { lanes, pools }: Pools): Side[] {
  return lanes.flatMap((lane) => {
    const members = pools.flatMap((pool) =>
      pool.members.filter((member) => isInLane(lane, member) && isPeer(member, raft)),
    );
    const peers = raft.peers.filter(
      (peer) => isInLane(lane, peerPlace(peer)) || members.some(({ name }) => name === peer.node),
    );
    const servers = peers.map(({ node, address }) => node || address);
    return servers.length === 0 ? [] : [{ name: lane.name, servers, peers, members }];
  });
}

/** By the datacenters of Consul's servers or the regions of Nomad's, as one list has them. */
function sidesByTags(raft: RaftConfiguration, { pools }: Pools): Side[] {
  for (const pool of pools) {
    const peers = pool.members.filter((member) => member.agent.role !== "client" && isPeer(member, raft));
    const sides = byCluster(pool, peers);
    if (sides.size > 1)
      return [...sides]
        .sort(([, a], [, b]) => ownSideFirst(a, b))
        .map(([name, own]) => ({
          name,
          servers: own.map((one) => one.name),
          peers: raft.peers.filter((peer) => own.some((server) => isSameServer(peer, server))),
          members: own,
        }));
  }
  return [];
}

/** The same as `deadPeers` of health/raftTroubles.ts, where a log stands in for Raft's peers. */
export const strayRaftPeer: Detector = {
  *inPool({ from, members, present }, { evidence }) {
    if (evidence.raft.length > 0) return;

    for (const server of members.filter(({ state }) => state === "left")) {
      const { name, ip } = server;
      const call = evidence.warnings.find(
        ({ id, first, end }) =>
          end === undefined &&
          id === "raft-heartbeat-failed" &&
          [" ", "="].some((before) => first.text.includes(`${before}${inBrackets(ip)}:`)),
      )?.first;
      if (call === undefined || present.some((member) => member.ip === ip)) continue;

      yield {
        id: `raft/stranger/${ip}`,
        kind: "raftStranger",
        subject: aboutMembers([server]),
        certainty: "likely",
        sentence: msg`${name} has left the pool, but the leader still calls it as a Raft peer.`,
        evidence: [msg`${from}: ${name} has left`, msg`${call.from}, line ${call.line}: ${call.text}`],
        checks: ["raftEach"],
        members: [server],
      };
    }
  },
};

/** Raft protocol 2 uses a server's address as its ID, and protocol 3 its node ID. */
export const mixedPeerIds: Detector = {
  *inRaft({ from, peers, hasOnlyAddresses = false }) {
    if (hasOnlyAddresses) return;
    const byAddress = peers.filter(({ id, address }) => id === address);
    if (byAddress.length === 0 || !peers.some(({ id }) => isNodeId(id))) return;
    const ids = byAddress.map(({ id }) => id).sort();
    yield {
      id: `raft/mixed-ids/${ids.join("/")}`,
      kind: "mixedPeerIds",
      subject: aboutNames(byAddress.map(peerName)),
      certainty: "possible",
      sentence: msg`Raft knows ${listed(byAddress.map(peerName))} by address, and the other servers by node ID. That is normal only during an upgrade from Raft protocol 2.`,
      evidence: [msg`${from}: the peers' IDs include ${listed(ids)}`],
      checks: ["raftEach"],
    };
  },
};
