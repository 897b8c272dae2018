/** What the servers' own answers show: no leader, a server that doesn't follow, or a peer without a server. */
import { ipOf } from "../../base/hostPort.ts";
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { isWanPool, PRODUCTS, raftProductOf } from "../../base/products.ts";
import { noLeaderSentence } from "../../view/pool/raft.ts";
import { isWhole, mayHaveLeader } from "../census/census.ts";
import { expectedServers } from "../evidence/member.ts";
import { isSameServer, peerName, rpcAddressOf, UNKNOWN_NODE } from "../evidence/raft.ts";
import { aboutDatacenter, aboutMembers } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import { namesOf } from "../model/words.ts";
import { hasSettled, outageGoesOn, quorumLost, rpcPort } from "./down.ts";
import { isLoneMovedLeader, serverOf, type RaftCluster } from "./raftCluster.ts";
import { allServers, knownVoters, whyNoLeader, type Servers } from "./servers.ts";
import { placeOf, whoIsDown, whomToStart } from "./serverWords.ts";
import { namesInOrder, type Tally } from "../model/tally.ts";

/** At most one finding per cluster. Reports a lost majority at once, and other causes after time for an election. */
export function noLeader(tally: Tally): NamedDetection[] {
  return allServers(tally.pool).flatMap((servers) => {
    const [found] = [...noLeaderNow(tally, servers), ...outageGoesOn(tally, servers)];
    return found === undefined ? [] : { ...found, isReadFromAfar: isReadFromAfar(tally, servers) };
  });
}

function isReadFromAfar({ pool }: Tally, { raft }: Servers): boolean {
  return isWanPool(pool.kind, pool.plane) || raft?.answers[0]?.forwardedTo !== undefined;
}

function noLeaderNow(tally: Tally, servers: Servers): NamedDetection[] {
  const { raft, running, down } = servers;
  const cause = whyNoLeader(servers);
  if (cause === "majorityGone") return quorumLost(tally, servers);
  if (cause === undefined || raft === undefined || raft.isRecent) return [];

  const { ports } = raftProductOf(tally.pool.kind).api;
  const names = down.map(({ name }) => name);
  const asked = running.filter((server) => !raft.unheard.includes(server));
  const isOnlyNamedAgent = asked.length === 1 && raft.answers.every(({ proof }) => proof !== undefined);
  if (cause === "portBlocked" && raft.mayHaveLeader && isOnlyNamedAgent)
    return [ofOneServer(tally, servers, raft)];

  const haveAllAnswered = running.length > 0 && raft.unheard.length === 0;
  // The list of a server that was removed looks whole, so the one that is down may have the missing vote.
  const mayLackVote = cause === "portBlocked" && raft.missing.length > 0;
  return [
    {
      kind: "noLeader",
      subject: aboutDatacenter(servers.cluster),
      cause,
      certainty: haveAllAnswered && !mayLackVote ? "certain" : "likely",
      members: mayLackVote ? names : [],
      affected: names,
      ...(mayLackVote && { missing: "stopped", ...whomToStart(tally, servers) }),
      about: aboutPeers(servers),
      ...(isReadFromAfar(tally, servers) &&
        !mayLackVote && { others: listed(raft.peers.map(peerName).sort(), Infinity) }),
      sentence: joinMessages([
        SENTENCES[raft.answers[0]?.wrongEntry ? "ownEntry" : cause](servers, raft),
        mayLackVote ? whoIsDown(tally, servers) : "",
        haveAllAnswered || asked.length === 0 ? "" : msg`Only ${namesOf(asked)} answered.`,
      ]),
      evidence: raft.answers
        .slice(0, 5)
        .map(({ from, peers }) => msg`${from}: no leader, and ${peers.length}{one peer|# peers}.`),
      // Without a leader, `list-peers` may fail, and so may every token.
      toBeCertain: msg`Run \`curl 'localhost:${String(ports.http)}/v1/status/leader?stale'\` on each server of ${placeOf(servers)}: one that is cut off knows no leader either.`,
      port: rpcPort(tally, servers),
    },
  ];
}

function aboutPeers({ raft, cluster }: Servers): string {
  return raft?.peers.map(peerName).sort().join(",") || cluster;
}

/** kv-1 knows no leader, and kv-2 and kv-3 run. It may be cut off from them on the RPC port alone. */
function ofOneServer(tally: Tally, servers: Servers, { unheard, answers }: RaftCluster): NamedDetection {
  const asked = servers.running.filter((server) => !unheard.includes(server));
  const who = namesOf(asked);
  const [other = ""] = namesInOrder(unheard);
  return {
    kind: "noLeader",
    subject: aboutMembers(asked),
    cause: "portBlocked",
    areOthersUnasked: true,
    certainty: "likely",
    members: namesInOrder(asked),
    about: aboutPeers(servers),
    who,
    others: other,
    sentence: msg`${who} knows no leader, so writes through it fail. ${namesOf(unheard)} ${unheard.length}{is|are} alive in gossip, but Lanekeeper has no answer from there. Unless they have a leader, every write fails.`,
    evidence: answers.map(
      ({ from, peers }) => msg`${from}: no leader, and ${peers.length}{one peer|# peers}.`,
    ),
    toBeCertain: msg`Ask ${other} who leads. If it knows no leader either, every write fails.`,
    port: rpcPort(tally, servers),
  };
}

const SENTENCES = {
  neverElected(servers: Servers, { mayHaveLeader }: RaftCluster): Message {
    if (mayHaveLeader)
      return msg`No server that answered has ever had a leader in ${placeOf(servers)}. Unless the others have one, every write fails.`;
    const { running, expected } = servers;
    const never = msg`The servers of ${placeOf(servers)} have never elected a leader, so every write fails.`;
    if (running.length < expected)
      return msg`${never} They wait for ${expected} servers, and ${running.length} ${running.length}{runs|run}.`;
    const isUnset = running.every((server) => server.known === "tags" && expectedServers(server) === 0);
    return isUnset ? msg`${never} None of them has \`bootstrap_expect\`.` : never;
  },
  oldAddresses(servers: Servers, { peers, moved }: RaftCluster): Message {
    const old = peers
      .map(({ address }) => address)
      .filter((address) => !servers.running.some(({ ip }) => ip === ipOf(address)));
    const lost = msg`Raft shows no leader in ${placeOf(servers)}, and has its peers at old addresses: ${listed(old.sort())}.`;
    return moved.length === 0
      ? lost
      : msg`${lost} ${namesOf(moved)} now ${moved.length}{runs|run} at ${listed(moved.map(({ ip }) => ip))}.`;
  },
  ownEntry(servers: Servers, { answers, peers, mismatched, mayHaveLeader }: RaftCluster): Message {
    const wrongEntry = answers[0]?.wrongEntry;
    if (wrongEntry === undefined)
      return msg`${noLeaderSentence(placeOf(servers), mayHaveLeader)} Raft has a wrong node ID or RPC port for ${namesOf(mismatched)}.`;
    const { address } = wrongEntry;
    if (wrongEntry.fault === "missing")
      return msg`This server, ${address}, isn't among its own Raft peers, ${listed(peers.map(peerName))}: it had left, or its address has changed.`;
    const { fault, entry } = wrongEntry;
    return fault === "id"
      ? msg`Raft knows this server as ${entry.id}, not by its node ID, so it holds no election.`
      : msg`Raft has this server at ${entry.address}, but it runs at ${address}.`;
  },
  portBlocked(_: Servers, { answers, peers, missing, mayHaveLeader }: RaftCluster): Message {
    const names = listed(peers.map(peerName));
    const forwardedTo = answers[0]?.forwardedTo;
    if (forwardedTo !== undefined) return msg`${forwardedTo} has no leader, so writes there fail.`;
    if (!mayHaveLeader && missing.length > 0)
      return msg`There is no leader among ${names}, so every write fails. Those that run may not all have a vote, or reach each other.`;
    return mayHaveLeader
      ? msg`No server that answered knows a leader among ${names}. The others are down, or out of reach on the RPC port. Unless they have a leader, every write fails.`
      : msg`There is no leader among ${names}, so every write fails. Their RPC port is blocked, or more of them are down than gossip shows yet.`;
  },
};

/** kv-3 gossips, but knows no leader, or its Raft log stands still behind the leader's. */
export function notFollowing(tally: Tally): NamedDetection[] {
  return allServers(tally.pool).flatMap((servers) => {
    const { raft } = servers;
    const names = (raft?.notFollowing ?? [])
      .filter((server) => server.state === "alive" && hasSettled(server) && !tally.explained.has(server.name))
      .map(({ name }) => name);
    if (!raft?.leader || names.length === 0) return [];

    const count = names.length;
    const who = tally.described(names);
    // Nomad gossips at the pace of a WAN pool, so its Raft misses a crashed server first.
    const behind = PRODUCTS[tally.pool.kind].onlyServersGossip
      ? msg`${count}{Server|Servers} ${who} ${count}{doesn't|don't} follow the leader, ${raft.leader}. If ${count}{it has|they have} just crashed, gossip takes about a minute to show that.`
      : msg`${count}{Server|Servers} ${who} ${count}{gossips, but doesn't|gossip, but don't} follow the leader, ${raft.leader}.`;
    const found: NamedDetection = {
      kind: "notFollowing",
      certainty: "likely",
      members: names,
      sentence: joinMessages([behind, riskToQuorum(servers)]),
      evidence: signsOfNotFollowing(raft, count),
      toBeCertain: msg`Look again in a minute: a server that has just started needs time to catch up.`,
      port: rpcPort(tally, servers),
      ...(mayBeAnotherCluster(servers) && { otherExplanation: "ownLeader" }),
    };
    if (!names.includes(raft.leader)) return found;

    // Servers are asked at different moments, so an election can fall between two answers.
    const sentence = msg`The answers disagree on whether ${raft.leader} leads. An election may be under way.`;
    return { ...found, certainty: "possible", sentence };
  });
}

/**
 * kv-4 and kv-5 expect three, and have no vote beside kv-1 to kv-3. They may be new, and blocked. Or they are what is
 * left of another cluster, and only that block keeps one from overwriting the other.
 */
function mayBeAnotherCluster(servers: Servers): boolean {
  const voters = knownVoters(servers) ?? [];
  const outsiders = (servers.raft?.notFollowing ?? []).filter(
    (server) => !voters.some((peer) => isSameServer(peer, server)),
  );
  const others = [...servers.running, ...servers.gone].filter((server) => !outsiders.includes(server));
  return mayHaveLeader(outsiders, others) && isWhole(others, others);
}

function riskToQuorum(servers: Servers): Message {
  const { raft, tolerance } = servers;
  const voters = knownVoters(servers);
  if (raft === undefined || voters === undefined || tolerance > 0) return "";

  const lost = voters.filter(
    (peer) => raft.missing.includes(peer) || raft.notFollowing.some((server) => isSameServer(peer, server)),
  );
  if (2 * lost.length >= voters.length) return msg`Too few follow for a quorum, so writes may fail.`;

  // Autopilot's list leaves out a server that may be falling behind too.
  const mayBeMore = raft.answers.some(
    ({ health, autopilot }) => autopilot && health && health.length < voters.length,
  );
  return mayBeMore ? "" : msg`One more failure would cost the quorum.`;
}

export function signsOfNotFollowing({ answers }: RaftCluster, count: number): Message[] {
  const { health = [] } = answers.find((answer) => answer.health !== undefined) ?? {};
  const stuck = health.flatMap(({ address, stuckAt }) =>
    stuckAt === undefined
      ? []
      : msg`The log of ${address} stands still at index ${stuckAt}, behind the leader's.`,
  );
  return stuck.length > 0
    ? stuck
    : [msg`${count}{It knows|They know} no leader, or Autopilot calls ${count}{it|them} unhealthy.`];
}

/**
 * kv-1 runs at 10.1.5.1, and Raft has it at 10.1.0.1. A leader corrects the address of a follower within seconds, but never
 * its own.
 */
export function movedVoters(tally: Tally): NamedDetection[] {
  return allServers(tally.pool).flatMap(({ cluster, raft, running }) => {
    if (!raft?.leader || raft.isRecent) return [];

    // Nomad may advertise another address for RPC than for gossip.
    const ips = running.flatMap((server) => [server.ip, ipOf(rpcAddressOf(server))]);
    const old = raft.peers
      .filter(({ voter, address }) => voter && !ips.includes(ipOf(address)))
      .filter((peer) =>
        raft.areVotersRead ? peer.node === UNKNOWN_NODE && serverOf(peer, raft.moved) : true,
      )
      .map(({ address }) => address);
    const moved = raft.moved.filter(hasSettled);
    if (old.length === 0 || moved.length === 0) return [];

    const isLeader = moved.some(({ name }) => name === raft.leader);
    return {
      id: `raft/moved/${old.toSorted().join("/")}`,
      kind: "raftStranger",
      subject: aboutDatacenter(cluster),
      cause: "oldAddresses",
      certainty: isLeader ? "likely" : "possible",
      members: namesInOrder(moved),
      sentence: msg`Raft knows ${namesOf(moved)} at ${listed(old)}, but ${moved.length}{it runs|they run} at ${listed(moved.map(({ ip }) => ip))}.`,
      evidence: [msg`${raft.answers[0]?.from ?? ""}: no member has the address of this voter.`],
      toBeCertain: msg`Look again in a minute: a leader corrects the addresses of its followers.`,
      isOnlyVoter: isLoneMovedLeader(raft),
    };
  });
}

/** A peer that isn't in the pool costs Raft a vote. Only a leader can remove it. */
export function deadPeers(tally: Tally): NamedDetection[] {
  return allServers(tally.pool).flatMap(({ cluster, raft, down }) => {
    if (raft === undefined || raft.leader === "" || raft.isRecent) return [];

    const dead = raft.unlisted.filter(({ voter, leader }) => voter && !leader);
    // These are the peers of servers that have moved, or whose addresses gossip has forgotten.
    const accounted = raft.areVotersRead ? 0 : raft.moved.length + down.filter(({ ip }) => ip === "").length;
    if (dead.length <= accounted || dead.length === raft.peers.length) return [];

    const addresses = dead.map(({ address }) => address).sort();
    return {
      id: `raft/stranger/${addresses.join("/")}`,
      kind: "raftStranger",
      subject: aboutDatacenter(cluster),
      certainty: "likely",
      members: [],
      sentence: msg`Raft counts on ${listed(addresses)}, but no member is there. This is an old address of one of your own servers, or a server of another cluster.`,
      evidence: [
        msg`${raft.answers[0]?.from ?? ""}: ${dead.map(({ node, id, address }) => `${node || UNKNOWN_NODE} ${id} ${address}`).join(", ")}`,
      ],
      toBeCertain: msg`ask the people who run that host which cluster its server belongs to; if the host is no longer run, the address is old`,
      deadPeer: dead[0],
    };
  });
}
