/**
 * The delays that keep incidents from flapping: how long a problem must last before it opens or joins an incident, and
 * how long it must be gone before it counts as over. `track.ts` applies them.
 *
 * For example, a finding (a conclusion of the diagnosis) that a server is down counts after 5 s. But trouble of members
 * that appears just after an outage was repaired must last 90 s, because the member lists may still be catching up
 * ("aftermath").
 *
 * A `Symptom` is what an incident remembers of a problem. Its topic is `blind` if a pool or an API that we read (a
 * "source") has stopped answering.
 */
import { countsServers } from "../view/kinds/findingKinds.ts";
import type { Problem, Report } from "../view/report/report.ts";
import { leadershipOf } from "../view/cluster/survey.ts";
import { whereIs } from "../view/kinds/subject.ts";
import { RESTART_MS } from "../view/members/namedPeers.ts";
import { memberName } from "../view/pool/poolView.ts";
import type { Incident } from "./incident.ts";
import { recoveryOf } from "./recovery.ts";
import { arePlacedAlike, isOutage, isWaveKind, type Symptom } from "./symptom.ts";

/**
 * How long a problem must last, by its type:
 * - `merge`: two pools that should be separate have joined, or are about to.
 * - `lostQuorum`: most servers are listed as down, and the rest confirm that there is no leader. No election ends that.
 * - `finding`: only briefly, because the diagnosis has already waited out an election or a restart.
 * - `state`: a bare state from a member list, which hasn't had such a wait.
 * - `lostSource`: a source, or a part of its data, can't be read. A restarted agent needs some seconds to know its tokens.
 */
export const WAIT_MS = {
  merge: 0,
  lostQuorum: 0,
  finding: 5_000,
  state: 20_000,
  lostSource: 25_000,
  /** For a lost source whose cause may be about to be found, so that the two make one incident. */
  cause: 45_000,
  aftermath: 90_000,
} as const;

/**
 * How long a symptom must be seen to be gone. One that is `inherited` from an earlier process waits longest, because
 * after a start, the diagnosis may need a minute to find the trouble again.
 */
export const GOOD_MS = { trouble: 30_000, merge: 60_000, inherited: 90_000 } as const;

/** Whether the problem could come from member lists that are still catching up. Never true of a merge or an outage. */
export function mayBeAftermath(problem: Problem, symptom: Symptom): boolean {
  if (symptom.topic === "servers") return isOfWanGossip(problem) && !isOutage(symptom);
  return symptom.topic === "members" || symptom.topic === "blind";
}

/**
 * Whether an outage in the same datacenter has just ended. If the outage was a network failure (`cut`), this is also true
 * of a problem in the WAN pool that is about any other datacenter, except `notFollowing`, which is about Raft.
 */
export function followsRepair(
  problem: Problem,
  symptom: Symptom,
  incidents: readonly Incident[],
  report: Report,
): boolean {
  const isNear = (known: Symptom): boolean =>
    arePlacedAlike(known, symptom) ||
    (known.harms.includes("cut") && isOfWanGossip(problem) && problem.kind !== "notFollowing");
  // Member lists lag from the moment that a leader is back, even if its followers can't be read yet.
  const mayBeOver = (state: string): boolean =>
    state === "good" || (state === "unread" && symptom.topic === "members");
  return incidents.some(({ symptoms }) => {
    const outages = symptoms.filter((known) => isOutage(known) && isNear(known));
    return outages.length > 0 && outages.every((known) => mayBeOver(recoveryOf(known, report)));
  });
}

/** Whether an agent with outdated lists would report this symptom: members seem down, or other datacenters unreachable. */
export function mayBeStaleList({ kind }: Symptom): boolean {
  return ["serversDown", "forwardingFails", "wanUnreachable"].includes(kind) || isWaveKind(kind);
}

/**
 * Whether an open incident says that the agent whose API we ask is cut off, or doesn't follow the leader. That agent's
 * lists stay wrong for a minute or two after the repair.
 */
export function wasAskedAgentCutOff(
  { live }: Problem,
  incidents: readonly Incident[],
  { whole }: Report,
): boolean {
  // An agent gives its WAN list too, but is asked about Raft only with its LAN list.
  const isWanList = live?.view.info.plane === "wan" && live.view.info.attach === "api";
  const view = isWanList ? whole?.own : live?.view;
  // Only an answer from an API has a `proof` (a test request to the leader), so these are the agents whose APIs we ask.
  const asked = (view?.raftAnswers ?? []).filter(({ proof }) => proof).map(({ member }) => member);
  return isAnyCutOff(asked, incidents);
}

/**
 * Whether the problem is that an agent gives no list for want of a leader, while an open incident says that it is cut off.
 * Once such an agent has restarted, it can't look up our token.
 */
export function isRefusalOfCutOffAgent(
  { cause }: Problem,
  incidents: readonly Incident[],
  { whole }: Report,
): boolean {
  if (cause?.cause !== "noLeader" || whole === undefined) return false;
  const asked = whole.own.reporters[0]?.member;
  return asked !== undefined && isAnyCutOff([memberName(whole.own, asked)], incidents);
}

function isAnyCutOff(asked: readonly (string | undefined)[], incidents: readonly Incident[]): boolean {
  return incidents
    .flatMap(({ symptoms }) => symptoms)
    .some(
      ({ kind, names }) =>
        ["cutOff", "notFollowing"].includes(kind) && names.some((name) => asked.includes(name)),
    );
}

/** Whether the problem was seen in the WAN pool. `offWan`: a server runs, but that pool doesn't list it as alive. */
export function isOfWanGossip({ kind, live }: Problem): boolean {
  return kind === "offWan" || live?.view.info.plane === "wan";
}

/** How long the problem must last before it counts, ms. `own` is the open incident that it would join, if any. */
export function waitFor(
  problem: Problem,
  { topic }: Symptom,
  own: Incident | undefined,
  report: Report,
): number {
  const { kind, status, finding, live } = problem;
  if (topic === "merge" || topic === "nearMerge") return WAIT_MS.merge;
  // With one owner for each partition, queries fail during every restart. The diagnosis doesn't wait that out.
  if (kind === "ownerlessPartition") return RESTART_MS.unannounced;
  if (kind === "silent") return WAIT_MS.lostSource;
  if (status === "unchecked")
    return topic === "blind" && mayHaveCause(problem, report) ? WAIT_MS.cause : WAIT_MS.lostSource;

  if (isConfirmedQuorumLoss(problem, report)) return WAIT_MS.lostQuorum;

  // The WAN pool notices the servers of a dead datacenter one by one, so during an outage, wait longer for its number of
  // dead servers to settle.
  const isRecount =
    own?.symptoms.some(isOutage) && live?.view.info.plane === "wan" && countsServers(live.finding);
  if (isRecount) return WAIT_MS.state;
  return finding !== undefined || kind === "election" ? WAIT_MS.finding : WAIT_MS.state;
}

/** A server that has just started lists no other, so the missing ones must be known by name. */
function isConfirmedQuorumLoss(problem: Problem, { survey }: Report): boolean {
  const { kind, names, subject } = problem;
  if (kind !== "quorumLost" || names.length === 0 || isOfWanGossip(problem)) return false;
  return whereIs(subject).some((name) => {
    const { leader, running = 0, size = 0 } = leadershipOf(name, survey);
    return leader === "" && running + names.length >= size;
  });
}

/**
 * Whether a lost source may have a cause in the cluster: another problem explains it, or requests to its datacenter
 * fail.
 */
function mayHaveCause({ explainedBy, subject }: Problem, { survey }: Report): boolean {
  return (
    explainedBy !== undefined ||
    whereIs(subject).some((name) => leadershipOf(name, survey).failure !== undefined)
  );
}
