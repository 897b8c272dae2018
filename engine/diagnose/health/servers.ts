/** The one model of a cluster's servers. What they say about Raft outranks any count from gossip. */
import { nameStem } from "../../base/names.ts";
import { memoize } from "../../base/collections.ts";
import { textOf } from "../../base/message.ts";
import { hasRaft, rpcPortOf } from "../../base/products.ts";
import type { StepFacts } from "../../view/kinds/findingKinds.ts";
import { isGone } from "../../view/members/memberStates.ts";
import {
  isAnswered,
  PROOF_OUTCOMES,
  type RaftAnswer,
  type RaftPeer,
  type ServerSummary,
} from "../../view/pool/raft.ts";
import {
  clusterName,
  expectedServers,
  isClient,
  isOldName,
  isPresent,
  isServer,
} from "../evidence/member.ts";
import { isSameServer } from "../evidence/raft.ts";
import type { HealthMember, PoolSignals, States } from "../evidence/signals.ts";
import { intendedSize } from "./clusterSize.ts";
import { rememberedServers } from "./rememberedServers.ts";
import { haveAllMoved, healthOf, isAnswerOf, raftClusterOf, type RaftCluster } from "./raftCluster.ts";
import { isRetired, rebuiltServers } from "./retired.ts";
import { unreadyServers } from "./unready.ts";

export interface Servers {
  readonly cluster: string;
  /** How many there should be. */
  readonly size: number;
  /** What their tags say of `bootstrap_expect`; 0 if nothing. */
  readonly expected: number;
  readonly running: readonly HealthMember[];
  /** All that have failed or left, including those that were replaced. */
  readonly gone: readonly HealthMember[];
  /** Those of the missing servers that are known by name. None is known to be retired. */
  readonly down: readonly HealthMember[];
  /** Those that are gone, and that the monitor saw replaced or removed. */
  readonly retired: readonly HealthMember[];
  /** Members that are gone, and of which gossip has only the names. Any of them may have been a server. */
  readonly untagged: readonly HealthMember[];
  /** How many more may fail. Negative without a quorum. */
  readonly tolerance: number;
  /** Undefined if no server has said anything. `tolerance` is an estimate then. */
  readonly raft: RaftCluster | undefined;
  /** The answers of the APIs that tried to reach its leader. */
  readonly attempts: readonly RaftAnswer[];
  readonly states: States;
}

/** The clusters that have a running member. Peers without a member list are a cluster too. */
export const allServers = memoize(({ kind, signals }: Pick<PoolSignals, "kind" | "signals">): Servers[] =>
  hasRaft(kind) ? signals.filter((signal) => signal.kind === "states").flatMap(serversIn) : [],
);

export function missingServers(pool: PoolSignals, states?: States): Servers[] {
  return allServers(pool).filter(
    (servers) => servers.running.length < servers.size && (states === undefined || servers.states === states),
  );
}

/** The Raft peers; undefined if they weren't read, or there are none. */
export function peersOf({ raft }: Servers): readonly RaftPeer[] | undefined {
  return raft?.peers.length === 0 ? undefined : raft?.peers;
}

/** Undefined unless an answer says which peers vote. */
export function knownVoters(servers: Servers): RaftPeer[] | undefined {
  return servers.raft?.areVotersRead === true ? peersOf(servers)?.filter(({ voter }) => voter) : undefined;
}

export function lacksLeader({ raft, states }: Servers): boolean {
  return raft?.leader === undefined ? states.isLeaderMissed === true : raft.leader === "";
}

export function summaryOf(servers: Servers): ServerSummary {
  const { cluster, size, running, gone, down, tolerance, raft } = servers;
  const [server] = whyNoLeader(servers) === "portBlocked" ? running : [];
  const unready = unreadyServers(running, servers.expected, raft);
  const rebuilt = rebuiltServers([...running, ...gone], raft);
  const retired = servers.retired.filter(({ state }) => state === "failed").map(({ name }) => name);
  const peerings = servers.attempts.find((answer) => answer.peerings)?.peerings;

  return {
    cluster,
    size,
    running: running.length,
    gone: [...new Set([...gone, ...down])].map(({ name }) => name),
    leader: raft?.leader,
    mayHaveLeader: raft?.mayHaveLeader === true,
    ...(raft?.leader === "" && {
      // Without a majority of the peers, no election can succeed.
      isPastElection: !raft.isRecent || (tolerance < 0 && raft.peers.length > 0),
      suspectPort: server && rpcPortOf(server, server.agent.product),
    }),
    mayFail: raft?.leader && raft.areVotersRead ? tolerance : undefined,
    areFollowersRead: running.length > 0 && raft?.unheard.length === 0,
    isNoneBehind:
      raft?.notFollowing.length === 0 &&
      raft.unheard.every((server) => healthOf(server, raft.answers).includes(true)),
    ...(unready.length > 0 && { unready }),
    ...(rebuilt.length > 0 && { rebuilt }),
    ...(retired.length > 0 && { retired }),
    ...(peerings && { peerings }),
    ...proofOf(servers),
  };
}

function proofOf({
  attempts,
}: Servers): Pick<ServerSummary, "proof" | "isProofOwn" | "isForwarded" | "isAutopilotRead" | "failure"> {
  const [worst] = PROOF_OUTCOMES.flatMap((outcome) =>
    attempts.flatMap(({ proof }) => (proof?.outcome === outcome ? proof : [])),
  );
  if (worst === undefined) return {};

  const autopilots = attempts.flatMap(({ autopilot }) => autopilot ?? []);
  const isAutopilotRead = autopilots.some(({ failure }) => failure === undefined);
  const hasFailed = worst.outcome === "broken" || worst.outcome === "failed";
  const failure = hasFailed ? worst.reason : autopilots.find((each) => each.failure)?.failure;
  return {
    // Only the leader answers for Autopilot.
    proof: isAutopilotRead && !hasFailed ? "reached" : worst.outcome,
    ...(attempts.every(({ proof }) => proof?.isOwn) && { isProofOwn: true }),
    ...(attempts.every(({ forwardedTo }) => forwardedTo !== undefined) && { isForwarded: true }),
    isAutopilotRead,
    ...(failure !== undefined && { failure: textOf(failure) }),
  };
}

/** Undefined unless a leader is missing. Without an answer of a server, only a lost majority can be detected. */
export function whyNoLeader({ raft, tolerance, running, down, states }: Servers): StepFacts["cause"] {
  if (raft?.leader !== "") return tolerance < 0 ? "majorityGone" : undefined;

  // kv-1's own log has it among its peers at another address or ID, or not at all.
  const wrongEntry = raft.answers[0]?.wrongEntry;
  if (wrongEntry !== undefined) return wrongEntry.fault === "ip" ? "oldAddresses" : "ownEntry";

  // There are no peers: a new cluster, or an empty replacement beside dead servers.
  if (raft.peers.length === 0) return tolerance < 0 && down.length > 0 ? "majorityGone" : "neverElected";

  // Without a member list, peers that have all moved would pass for peers that are down.
  if (states.members.length === 0 && haveAllMoved(raft)) return "oldAddresses";
  if (tolerance < 0) return "majorityGone";

  // Raft has a wrong ID or port for every server. One with a correct entry could still win an election.
  if (running.length > 0 && running.every((server) => raft.mismatched.includes(server))) return "ownEntry";

  // Consul's list of peers doesn't mark a leader that it has at an old address.
  const mayHideLeader = raft.answers.every(({ leader }) => leader === undefined);
  if (mayHideLeader && raft.moved.some(({ agent }) => agent.product === "consul")) return "oldAddresses";

  // If the servers that kept their addresses are a majority, the move isn't the cause.
  return raft.moved.length > tolerance ? "oldAddresses" : "portBlocked";
}

export function serversIn(states: States): Servers[] {
  if (states.members.length === 0) return [withoutMembers("", states.raft, states)];
  // An observer has no datacenter, and would pass for a cluster without servers.
  const agents = states.members.filter(({ agent }) => agent.isObserver !== true);
  const byName = Map.groupBy(agents, clusterName);
  const allUntagged = (byName.get("") ?? []).filter(
    (member) => member.ip === "" && !isPresent(member) && states.nonVoters?.has(member.name) !== true,
  );
  const clusters = [...byName].filter(([, members]) => members.some(isPresent));

  const listed = clusters.map(([cluster, members]) => {
    // A stray agent has no datacenter either, but the dead without tags aren't its servers.
    const areStrays = cluster === "" && clusters.length > 1 && !members.some(isServer);
    const untagged = areStrays ? [] : allUntagged;
    const own = states.raft
      .filter(({ forwardedTo }) => forwardedTo === undefined)
      .filter((answer) => (answer.member === "" && clusters.length === 1) || isAnswerOf(answer, members));
    const forwarded = states.raft.filter(({ forwardedTo }) => forwardedTo === cluster);
    const isOwn = own.some(isAnswered);
    const servers = [...members.filter((member) => !isClient(member)), ...untagged];
    const raft = raftClusterOf(
      (isOwn ? own : forwarded).filter(isAnswered),
      servers,
      states.isComplete && isOwn,
    );
    const attempts = [...own, ...forwarded].filter(({ proof }) => proof);
    return { ...countServers(cluster, likelyVoters(members, untagged), untagged, raft, states), attempts };
  });

  // A LAN pool has no member of the datacenters that it is federated with.
  const federated = states.raft.flatMap((answer) => {
    const { forwardedTo } = answer;
    const isUnlisted = forwardedTo !== undefined && !listed.some(({ cluster }) => cluster === forwardedTo);
    return isUnlisted ? withoutMembers(forwardedTo, [answer], states) : [];
  });
  return [...listed, ...federated];
}

function withoutMembers(cluster: string, answers: States["raft"], states: States): Servers {
  const raft = raftClusterOf(answers.filter(isAnswered), [], false);
  return { ...countServers(cluster, [], [], raft, states), attempts: answers.filter(({ proof }) => proof) };
}

/** Every server may vote unless its tag denies it, and so may a member without tags that is named like the servers. */
function likelyVoters(members: readonly HealthMember[], untagged: readonly HealthMember[]): HealthMember[] {
  const all = members.filter((member) => isServer(member) && member.agent.isNonVoter !== true);
  const servers = all.filter((server) => !isOldName(server, all));
  if (untagged.length === 0) return servers;
  const stems = new Set(servers.map(({ name }) => nameStem(name)));
  for (const other of members) if (!servers.includes(other)) stems.delete(nameStem(other.name));
  return [...servers, ...untagged.filter((member) => stems.has(nameStem(member.name)))];
}

function countServers(
  cluster: string,
  servers: readonly HealthMember[],
  allUntagged: readonly HealthMember[],
  raft: RaftCluster | undefined,
  states: States,
): Omit<Servers, "attempts"> {
  const { isComplete } = states;
  const running = servers.filter(isPresent);
  const voters = raft?.peers.filter(({ voter }) => voter) ?? [];
  const known = rememberedServers(cluster, [...servers, ...allUntagged], states);
  const gone = [
    ...new Set([...servers.filter(({ state }) => isGone(state)), ...known.missing, ...known.retired]),
  ];

  // A server that Raft has as a voter counts, whatever is remembered.
  const isKnownVoter = (server: HealthMember): boolean => voters.some((peer) => isSameServer(peer, server));
  const knownRetired = known.retired.filter((server) => !isKnownVoter(server));
  const hasGoneAgain = (server: HealthMember): boolean =>
    states.goneAgain?.includes(server.name) === true && !isStillVoter(server, raft);
  const needed = known.missing.filter((server) => !hasGoneAgain(server));
  const retired = gone.filter(
    (server) =>
      hasGoneAgain(server) ||
      knownRetired.includes(server) ||
      (!needed.includes(server) && isRetired(server, servers, raft)),
  );
  const missed = gone.filter((server) => !retired.includes(server));
  const untagged = allUntagged.filter((member) => !retired.includes(member));
  const goneVoters = missed.filter((server) => isStillVoter(server, raft));
  const removed = missed.filter((server) => !goneVoters.includes(server));

  // How many there should be. A filtered list says nothing about that.
  const expected = isComplete ? Math.max(0, ...running.map(expectedServers)) : 0;
  const left = new Set([...removed, ...(running.length < 3 ? untagged : [])]).size;
  const guessed = isComplete ? intendedSize({ running, gone, failed: goneVoters.length, left, expected }) : 0;
  const intended = known.size === undefined ? guessed : known.size - (known.missing.length - needed.length);
  const surelyDown = [...new Set([...goneVoters, ...needed])];
  const size = Math.max(
    intended,
    running.length + surelyDown.length,
    raft?.leader === "" ? voters.length : 0,
  );

  // Which are missing: those that surely are, else all that aren't retired, else as many members without tags.
  const missing = size - running.length;
  const knownDown = surelyDown.length < missing ? missed : surelyDown;
  const down = knownDown.length === 0 && untagged.length === missing ? untagged : knownDown;

  // How many more may fail. A filtered list may lack the servers that run, so it can't show a lost quorum.
  const silent = Math.max(goneVoters.length, missing - removed.length);
  const spare = spareVotes(running.length + silent, silent);
  const estimate = isComplete && size > 0 ? spare : Math.max(0, spare);
  const tolerance = raft === undefined || voters.length === 0 ? estimate : toleranceOf(raft);

  return {
    cluster,
    size,
    expected,
    running,
    gone,
    down,
    retired: knownRetired,
    untagged,
    tolerance,
    raft,
    states,
  };
}

/** Whether a server that is gone still counts for the quorum. Autopilot marks those that it removes as left. */
export function isStillVoter(server: HealthMember, raft: RaftCluster | undefined): boolean {
  const voters = raft?.peers.filter(({ voter }) => voter) ?? [];
  const mayBeUnlisted = server.ip === "" && raft?.areVotersRead === false && raft.unlisted.length > 0;
  if (voters.length === 0 || mayBeUnlisted) return server.state === "failed";
  return voters.some((peer) => isSameServer(peer, server));
}

function toleranceOf({ answers, peers, leader, missing, moved, notFollowing }: RaftCluster): number {
  const voters = peers.filter(({ voter }) => voter);
  const isVoter = (server: HealthMember): boolean => voters.some((peer) => isSameServer(peer, server));

  // Without IDs, a server that has moved can't be matched with its peer, which then looks missing.
  const unmatched = moved.filter((server) => !isVoter(server)).length;
  const silent = Math.max(0, missing.filter(({ voter }) => voter).length - unmatched);
  if (!leader) return spareVotes(voters.length, silent);

  // Below 0 would mean that the leader is lost. One that too few follow is a finding of its own.
  const counted = spareVotes(voters.length, silent + notFollowing.filter(isVoter).length);
  return Math.max(0, Math.min(counted, ...answers.flatMap(({ autopilot }) => autopilot?.mayFail ?? [])));
}

/** How many more of `votes` may be lost, if `silent` already are. */
export function spareVotes(votes: number, silent: number): number {
  return votes - silent - (Math.floor(votes / 2) + 1);
}
