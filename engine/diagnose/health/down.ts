/** The plainest troubles, which one member list shows: servers or a whole network are down. */
import { ipOf } from "../../base/hostPort.ts";
import { joinMessages, msg, term, type Message } from "../../base/message.ts";
import { isWanPool, raftProductOf, rpcPortOf } from "../../base/products.ts";
import { withoutDatacenter } from "../../view/kinds/subject.ts";
import { noLeaderSentence } from "../../view/pool/raft.ts";
import type { ExpectedServers } from "../../view/pool/serverList.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import { isClient, isPresent, isWanSelf } from "../evidence/member.ts";
import { isPeer } from "../evidence/raft.ts";
import type { HealthMember } from "../evidence/signals.ts";
import { aboutDatacenter, aboutMembers } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import { cutOff } from "./cutOff.ts";
import { failedNetworks, type FailedNetwork } from "./failedNetworks.ts";
import { isOver } from "./outages.ts";
import {
  headCount,
  placeOf,
  signsOfMissing,
  whatIsLeft,
  whoHasNoVote,
  whoIsDown,
  whomToStart,
} from "./serverWords.ts";
import {
  isStillVoter,
  knownVoters,
  lacksLeader,
  missingServers,
  peersOf,
  summaryOf,
  type Servers,
} from "./servers.ts";
import { namesInOrder, type Tally } from "../model/tally.ts";

export function hasSettled({ forMs = Infinity }: { readonly forMs?: number | undefined }): boolean {
  return forMs >= SETTLED_MS;
}

/** kv-1 runs, and kv-2 and kv-3 have failed. Reported at once, even if another finding explains why they failed. */
export function quorumLost(tally: Tally, servers: Servers): NamedDetection[] {
  const { states, down } = servers;
  const arePeersRead = peersOf(servers) !== undefined;

  // Gossip lists only kv-1 of three, and none as failed: the others may be starting, or behind a closed WAN port.
  const mayBeStarting = down.length === 0 && !isLasting(servers);
  if (!arePeersRead && (areOutsideWan(servers) || mayBeStarting)) return [];

  const found = aboutServers(tally, servers);
  const network = failedNetworks(states).find((each) => holdsAny(each, servers));
  const lost = arePeersRead
    ? msg`${placeOf(servers)} has lost its quorum, so writes fail: ${headCount(servers)}.`
    : msg`The quorum of ${placeOf(servers)} is probably lost: ${headCount(servers)}.`;
  const isReporterAlone = states.members.filter(isPresent).length <= 1;

  return [
    {
      ...found,
      kind: "quorumLost",
      isClientAlone:
        servers.running.length === 0 && servers.raft === undefined && states.members.some(isRunningClient),
      toBeCertain: joinMessages([
        found.missing === "majority" && network === undefined
          ? msg`That command also shows which servers vote.`
          : (found.toBeCertain ?? ""),
        isReporterAlone ? msg`The member that was asked may instead be cut off.` : "",
      ]),
      members: [...new Set([...found.members, ...namesInOrder(network?.members ?? [])])],
      sentence: joinMessages([
        lost,
        network === undefined ? whoIsDown(tally, servers) : allGone(tally, network),
        whoHasNoVote(tally, servers),
      ]),
      ...(network && { scope: "network", host: network.range }),
    },
  ];
}

function isRunningClient(member: HealthMember): boolean {
  return isClient(member) && isPresent(member);
}

/** kv-2 gossips again after a lost quorum, but no leader has been seen since. The outage keeps its finding. */
export function outageGoesOn(tally: Tally, servers: Servers): NamedDetection[] {
  const { cluster, running, size, states } = servers;
  const outage = states.outages?.find((each) => each.cluster === cluster);
  if (outage === undefined || isOver(outage, summaryOf(servers))) return [];

  const isAnyMissing = running.length < size;
  return [
    {
      ...aboutServers(tally, servers),
      id: outage.id,
      kind: outage.kind,
      certainty: "likely",
      sentence: joinMessages([
        msg`No leader has been seen in ${placeOf(servers)} since the outage began.`,
        isAnyMissing ? msg`${whoIsDown(tally, servers)} A server that came back may have lost its vote.` : "",
      ]),
      missing: isAnyMissing ? "stopped" : undefined,
      port: rpcPort(tally, servers),
    },
  ];
}

export function rpcPort({ pool }: Tally, { running: [server] }: Servers): number {
  return rpcPortOf(server, pool.kind);
}

/** All members in 10.1.3.0/24 have failed, and those in 10.1.1.0/24 are alive. */
export function networkDown(tally: Tally): NamedDetection[] {
  return tally.all("states").flatMap((states) => {
    const members = states.members.filter((member) => isPresent(member) || !tally.explained.has(member.name));
    return failedNetworks({ members })
      .filter((network) => network.members.some(hasSettled))
      .map((network): NamedDetection => {
        const servers = missingServers(tally.pool, states).find((each) => holdsAny(network, each));
        return {
          kind: "networkDown",
          certainty: "likely",
          about: network.range,
          members: namesInOrder(network.members),
          sentence: joinMessages([allGone(tally, network), servers === undefined ? "" : whatIsLeft(servers)]),
          evidence: [msg`Members in other networks are alive.`],
          toBeCertain: msg`Gossip can't tell whether they are down, out of reach, or were all terminated.`,
          host: network.range,
        };
      });
  });
}

export function serversDown(tally: Tally): NamedDetection[] {
  return missingServers(tally.pool).flatMap((servers) => {
    const { raft, tolerance, down, size, running } = servers;
    // Of another datacenter, a LAN pool knows the peers, but not which of them run.
    if (running.length + down.length === 0 || !isLasting(servers)) return [];

    // A load balancer passed the request for the list to a server that is cut off from the leader.
    if (raft?.answers.some(({ isOfSeveral }) => isOfSeveral) && down.some(({ name }) => name === raft.leader))
      return [];

    // The WAN pool has kv-1.dc2, which expects three servers, and has never had the other two.
    if (areOutsideWan(servers)) return outsideWan(tally, servers);

    // kv-3 has failed, and kv-1 and kv-2 carry on.
    const isOutage = tolerance < 0 || (raft?.leader === "" && !raft.isRecent);
    const explained = down.filter(({ name }) => tally.explained.has(name));
    const areAllExplained = explained.length >= size - running.length;
    if (isOutage || areAllExplained) return [];

    // kv-1 lists kv-2 and kv-3 as failed, but kv-2 is named as the leader.
    if (isListOfMinority(tally, servers)) return minorityCutOff(tally, servers);

    return isPlannedWork(servers) ? restarting(tally, servers) : tooFew(tally, servers);
  });
}

/** Whether the list has at least half of the voters as down, and the leader is one of those. */
function isListOfMinority({ pool }: Tally, { running, down, raft }: Servers): boolean {
  const voters = down.filter((server) => isStillVoter(server, raft));
  if (running.length === 0 || running.length > voters.length || isWanPool(pool.kind, pool.plane))
    return false;
  return down.some(({ name }) => name === raft?.leader);
}

/**
 * A follower names a dead leader for a few more seconds, and gossip finds one that is back only after Raft has. So the cut is
 * in doubt until it has lasted, and a request reaches the leader: through the asked agent, or at the leader's own API.
 */
function minorityCutOff(tally: Tally, { running, down, attempts, raft }: Servers): NamedDetection {
  const names = namesInOrder(running);
  const isReached =
    attempts.some(({ proof }) => proof?.outcome === "reached") ||
    raft?.answers.some(({ apiHost, leader }) => leader && ipOf(leader) === apiHost);
  const hasLasted =
    raft?.isRecent === false && down.some((server) => server.name === raft.leader && hasSettled(server));
  const evidence = msg`${names.length}{It lists|They list} the other servers as failed, but one of those is the leader.`;

  return {
    ...cutOff(tally, names[0] ?? "", evidence),
    ...(isReached && hasLasted ? { affected: namesInOrder(down) } : { certainty: "possible" }),
    ...(names.length > 1 && {
      members: names,
      sentence: msg`${tally.described(names)} run, but are probably cut off from the other servers.`,
    }),
  };
}

/**
 * Whether the servers that have been missing for a while have all just left gracefully, and most still run. A lost leader
 * has a finding of its own.
 */
function isPlannedWork(servers: Servers): boolean {
  const { down, running, size } = servers;
  const left = justLeft(servers);
  if (left.length === 0 || running.length + down.length < size || 2 * running.length <= size) return false;
  return down.every((server) => left.includes(server) || !hasSettled(server));
}

/** The monitor's list decides. It knows of gaps in the watch, and outlasts a restart and a move to another agent. */
function justLeft(servers: Servers): HealthMember[] {
  return servers.down.filter((server) => {
    const name = withoutDatacenter(server.name, [servers.cluster]);
    return (listOf(servers)?.servers.find((each) => each.name === name) ?? server).mayBeRestarting;
  });
}

function listOf({ cluster, states }: Servers): ExpectedServers | undefined {
  return states.expectedServers?.find(({ datacenter }) => datacenter === cluster);
}

/** A finding that is only possible is a warning, and alerts nobody. */
function restarting(tally: Tally, servers: Servers): NamedDetection {
  const left = namesInOrder(justLeft(servers));
  const count = left.length;
  return {
    ...tooFew(tally, servers),
    certainty: "possible",
    sentence: joinMessages([
      msg`${count}{Server|Servers} ${tally.described(left)} ${count}{has|have} left, and may be restarting.`,
      whatIsLeft(servers),
    ]),
    evidence: [msg`${count}{It was|They were} seen to leave without failing first.`],
    toBeCertain: msg`It counts as down once it has been away for five minutes.`,
  };
}

function tooFew(tally: Tally, servers: Servers): NamedDetection {
  // It may still run and vote in its datacenter.
  const isWan = isWanPool(tally.pool.kind, tally.pool.plane);
  const isOneOffWan = isWan && servers.down.length === 1;
  return {
    ...aboutServers(tally, servers),
    ...(isOneOffWan && { subject: aboutMembers(servers.down) }),
    kind: "serversDown",
    sentence: joinMessages([
      lacksLeader(servers) ? noLeaderSentence(placeOf(servers), servers.raft?.mayHaveLeader) : "",
      whoIsDown(tally, servers),
      mayBeNew(servers)
        ? msg`In ${placeOf(servers)}, ${headCount(servers)}. A new cluster has no leader until all have joined.`
        : whatIsLeft(servers, isWan),
    ]),
  };
}

/** A server that the WAN pool has never listed may run, and vote, behind a closed port. */
function areOutsideWan(servers: Servers): boolean {
  return servers.running.some(isWanSelf) && mayBeNew(servers);
}

function outsideWan(tally: Tally, servers: Servers): NamedDetection {
  const { running, size } = servers;
  return {
    ...aboutServers(tally, servers),
    kind: "serversDown",
    certainty: "likely",
    sentence: msg`The WAN pool lists only ${running.length} of the ${size} servers of ${placeOf(servers)}.
      ${size - running.length}{The other is|The others are} down, or out of reach over the WAN.`,
    scope: "datacenter",
    host: servers.cluster,
  };
}

/** Whether the shortage of servers has lasted long enough to rule out a restart or a cluster that is starting. */
function isLasting(servers: Servers): boolean {
  const { down, running, size } = servers;
  if (down.length > 0) return down.some(hasSettled);

  // An agent that has restarted has forgotten a server that is restarting too.
  const recent = listOf(servers)?.servers.filter(({ isLongGone }) => !isLongGone) ?? [];
  return running.every(hasSettled) && recent.length < size;
}

/** Whether there may be an extra server, added as a replacement: the expected number run, and none was seen to go. */
function isOneTooMany(servers: Servers): boolean {
  const { running, expected, down } = servers;
  if (listOf(servers) !== undefined) return false;
  const isOld = ({ state, forMs }: HealthMember): boolean => state === "left" && forMs === undefined;
  return running.length >= Math.max(3, expected) && expected > 0 && down.every(isOld);
}

/** Nothing shows that the missing servers have ever run. */
function mayBeNew({ down, untagged, raft }: Servers): boolean {
  return (raft?.peers.length ?? 0) === 0 && down.length + untagged.length === 0;
}

function holdsAny({ members }: FailedNetwork, { down }: Servers): boolean {
  return down.some((server) => members.includes(server));
}

/** What all findings about missing servers have in common. */
function aboutServers(tally: Tally, servers: Servers): Omit<NamedDetection, "kind" | "sentence"> {
  const { cluster, down } = servers;
  const areVotersKnown = knownVoters(servers) !== undefined;
  const certainty = areVotersKnown ? "certain" : "likely";
  const { listPeers } = raftProductOf(tally.pool.kind).raft;

  return {
    certainty: isOneTooMany(servers) ? "possible" : certainty,
    subject: aboutDatacenter(cluster),
    members: namesInOrder(down),
    ...whomToStart(tally, servers),
    deadPeer: peerToRemove(tally, servers),
    missing: standingOfMissing(servers),
    isNoneLeft: servers.running.length === 0 && down.length > 0,
    host: namesInOrder(servers.running)[0] ?? "",
    // The same in the LAN and the WAN pool, where the names end with the datacenter.
    about:
      down.length === 0 ? cluster : String(down.map(({ name }) => name.replace(`.${cluster}`, "")).sort()),
    evidence: signsOfMissing(tally, servers),
    toBeCertain: areVotersKnown
      ? ""
      : msg`Run \`${term(listPeers)} -stale\` on a server of ${placeOf(servers)}.`,
  };
}

/** None if the list can't be trusted: a server that the WAN pool misses may still vote, and a leader isn't down. */
function peerToRemove({ pool }: Tally, { raft, down }: Servers): NamedDetection["deadPeer"] {
  if (!raft?.leader || isWanPool(pool.kind, pool.plane)) return undefined;
  return down.some(({ name }) => name === raft.leader) ? undefined : raft.missing[0];
}

/** What Raft makes of the missing servers. The advice depends on it: only a peer's return brings its vote back. */
function standingOfMissing(servers: Servers): NamedDetection["missing"] {
  const { down, running, size, tolerance } = servers;
  const peers = peersOf(servers);

  // There is only gossip to go by.
  if (peers === undefined) {
    const isLeaderless = servers.raft?.leader === "" && !servers.raft.mayHaveLeader;
    if (tolerance < 0 && running.length > 0 && !isLeaderless) return "majority";
    return mayBeNew(servers) ? "neverSeen" : "stopped";
  }

  // kv-2 is down and still a peer. If gossip has forgotten its address, the numbers have to match instead.
  const stillPeers = down.filter((server) => isPeer(server, { peers }));
  const arePeers = stillPeers.length === down.length;
  const areForgottenPeers =
    tolerance < 0 && down.length === servers.raft?.missing.length && down.every(({ ip }) => ip === "");
  if ((arePeers || areForgottenPeers) && peers.length >= size) return "peers";

  // kv-2 and kv-3 were removed from Raft one after the other, and kv-1 has a quorum by itself.
  const hasRaftShrunk = tolerance >= 0 && stillPeers.length === 0 && 2 * running.length <= size;
  return hasRaftShrunk ? "removed" : "stopped";
}

function allGone(tally: Tally, { range, members }: FailedNetwork): Message {
  return msg`All members in ${range} are gone: ${tally.names(namesInOrder(members))}.`;
}
