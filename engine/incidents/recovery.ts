/**
 * Decides whether a symptom is over. A symptom is a problem of an earlier health report that an open incident
 * remembers. `track.ts` asks for every new report.
 *
 * That a report no longer has the problem proves nothing, because Lanekeeper may have lost the pool or API (the
 * "source") that showed it. So each symptom remembers which "facts" were being read when it appeared, and all of them
 * must be read again. For example, "ams has no leader" needs `["leader", "ams"]`: it can't end while no server of ams
 * says who leads.
 *
 * A report's `survey` says what was read.
 */
import { lastAnswerMs, RETURNED_WITHIN_MS } from "../view/members/poolFacts.ts";
import { isKind, isLeftovers, isPeering, PROBLEMS } from "../view/kinds/problemKinds.ts";
import type { Check } from "../view/kinds/reportParts.ts";
import { placesOf } from "../view/report/places.ts";
import { hasProblem, isOrWasMerge, trackedIn, type Problem, type Report } from "../view/report/report.ts";
import { leadershipOf, type Survey } from "../view/cluster/survey.ts";
import { areFollowersKnown, isLeaderRead, type Leadership } from "../view/pool/raft.ts";
import { currentRaftAnswers } from "../view/cluster/wholeCluster.ts";
import { stateOf } from "../view/pool/poolView.ts";
import {
  areAllFailed,
  failedStrangers,
  fateOf,
  unlistedDatacenters,
  type ClientCount,
  type Fate,
  type SeenRemovals,
} from "./missing.ts";
import {
  areOfOtherServers,
  arePlacedAlike,
  isOneTrouble,
  isOutage,
  isSameSymptom,
  isWaveKind,
  symptomOf,
  type Symptom,
} from "./symptom.ts";

/**
 * What can be read of a cluster:
 * - `list`: the member list of a LAN pool. `wholeList`: one that lacks no members. `gossip`: one read on the gossip
 *   port.
 * - `wan`: the member list of the WAN pool. `links`: pings between datacenters.
 * - `rings`: the hash rings of Loki, Mimir or Tempo, with every page that was read before.
 * - `leader`: who leads. `followers`: whether the other servers follow. `requests`: whether requests reach the leader.
 * - `peerings`: the state of Consul's cluster peerings.
 */
export const FACTS = [
  "list",
  "wholeList",
  "gossip",
  "wan",
  "links",
  "rings",
  "leader",
  "followers",
  "requests",
  "peerings",
] as const;
type Fact = (typeof FACTS)[number];

/**
 * Says that a fact was read in a datacenter, whatever the result. The datacenter is "" for a fact about the whole
 * cluster.
 */
export type FactReading = readonly [fact: Fact, datacenter: string];

/** For each check of the report, such as "servers", the facts that can show a problem there. */
const NEEDED: Readonly<Record<Check, readonly Fact[]>> = {
  members: ["list", "wholeList", "gossip"],
  network: ["list", "gossip"],
  merges: ["list", "wholeList", "gossip"],
  rings: ["list", "rings"],
  servers: ["list", "leader", "followers"],
  leader: ["leader", "followers", "requests"],
  wan: ["wan", "links", "requests"],
};

/**
 * What must be read again before the problem can count as over: the facts that bear on it, and that this report has
 * read.
 */
export function readingsBehind(
  { kind, finding, check, subject, status, live }: Problem,
  { survey }: Report,
): FactReading[] {
  // The problem is itself that a source can't be read. It is over as soon as the report no longer has it.
  if (status === "unchecked" && subject.kind === "source") return [];
  if (isPeering({ kind })) return [["peerings", ""]];

  const facts = [...NEEDED[finding === undefined ? check : PROBLEMS[kind].check], live?.view.info.plane];
  // If a datacenter can forward requests to no other one, the facts of all datacenters are needed.
  const places = kind === "forwardingFails" && subject.kind !== "link" ? [] : placesOf(subject);
  return readingsIn(survey).filter(
    ([fact, place]) =>
      facts.includes(fact) && (place === "" || places.length === 0 || places.includes(place)),
  );
}

/**
 * What the report says about the symptom:
 * - `bad`: it still shows the symptom.
 * - `good`: it doesn't, and all facts that the symptom `needs` were read.
 * - `unread`: it can't tell, because a needed fact wasn't read, or the symptom's members have vanished from the lists.
 */
export function recoveryOf(
  symptom: Symptom & ClientCount & SeenRemovals & { readonly needs: readonly FactReading[] },
  report: Report,
  assumedFate?: Fate,
): "bad" | "unread" | "good" {
  // No member answers, or none has answered yet.
  const isSilent = hasProblem(report, "silent", "waiting");
  if (symptom.topic !== "blind" && isSilent) return "unread";
  if (symptom.topic === "expiry") return renewalOf(symptom, report);
  if (isSilent || report.problems.some((problem) => keepsOpen(problem, symptom))) return "bad";
  // The symptom is still there if the report only lists it as the effect of another problem.
  if (report.explained.some((problem) => isSameSymptom(symptom, symptomOf(problem)))) return "bad";
  if (doRequestsFail(symptom, report)) return "bad";

  if (report.problems.some((problem) => mayHide(problem, symptom, report))) return "unread";
  if (failedStrangers(symptom, report).length > 0) return "unread";

  const fate = assumedFate ?? fateOf(symptom, report);
  if (fate === "forgotten") return "unread";

  // Don't wait for facts about a datacenter that was removed or accepted as gone. Don't wait for pings between datacenters
  // then either, since only one datacenter may be left.
  const gone = fate === "accounted" ? [] : unlistedDatacenters(symptom, report);
  const needs = symptom.needs.filter(
    ([fact, place]) => !gone.includes(place) && !(fact === "links" && gone.length > 0),
  );
  return areRead(needs, report) ? "good" : "unread";
}

/** It takes a new date, or a server that is gone and isn't missed. One that is down shows no certificate. */
function renewalOf(symptom: Symptom, report: Report): "bad" | "unread" | "good" {
  if (trackedIn(report).some((problem) => isOneTrouble(symptom, symptomOf(problem)))) return "bad";

  const answers = report.whole ? currentRaftAnswers(report.whole) : [];
  const states =
    symptom.names.length === 0
      ? answers.flatMap(({ clientCertificate }) => clientCertificate?.state ?? [])
      : answers
          .flatMap(({ certificates = [] }) => certificates)
          .flatMap(({ name, state }) => (symptom.names.includes(name) ? state : []));
  if (states.includes("expired")) return "bad";

  const isMissed = report.problems.some(({ names }) => names.some((name) => symptom.names.includes(name)));
  const isRead = answers.some(({ proof }) => proof?.outcome === "reached");
  return isRead && !isMissed && !states.includes("untested") ? "good" : "unread";
}

/**
 * Whether the problem could mask the symptom. An agent that is cut off lists every other member as failed, which also looks
 * like a lost quorum. Its list can't show that a merge has ended, or another cut, or its own cut.
 */
function mayHide(problem: Problem, symptom: Symptom, report: Report): boolean {
  if (!isKind(problem, "quorumLost", "cutOff")) return false;
  const isOfWan = problem.kind === "cutOff" && problem.live?.view.info.plane === "wan";
  if (isOfWan && symptom.harms.includes("cut")) return areAllFailed(symptom, report);
  if (problem.check === "wan") return false;

  const mayBeSameCut = problem.kind === "quorumLost" && symptom.kind === "cutOff";
  return symptom.topic === "merge" || (mayBeSameCut && arePlacedAlike(symptom, symptomOf(problem)));
}

export function areRead(needs: readonly FactReading[], report: Report): boolean {
  const current = hasProblem(report, "silent", "waiting") ? [] : readingsIn(report.survey);
  return needs.every(([fact, place]) =>
    current.some(([other, at]) => other === fact && (place === "" || at === place)),
  );
}

/** A LAN pool waits this long for the answer to a ping. Source: memberlist config.go, DefaultLANConfig. */
const LATE_MS = 500;

/**
 * For a diagnosis (`finding`) that members are slow or flapping: since when they have been alive without a suspicion.
 * Undefined for any other problem, and until that has lasted `RETURNED_WITHIN_MS`.
 *
 * The diagnosis looks at the last ten minutes, so it still calls web-7 slow well after the repair. Screens show that time
 * as recovering, but the incident stays open.
 */
export function steadySinceMs(problem: Problem | undefined): number | undefined {
  if (problem?.live === undefined) return undefined;
  const { view, finding } = problem.live;
  if (finding.kind !== "flapping" && finding.kind !== "slowMember") return undefined;

  const { state, stateSinceMs, rttMs } = view.columns;
  const isAnyUnwell = finding.members.some(
    (id) => stateOf(state[id]) !== "alive" || (rttMs[id] ?? 0) > LATE_MS,
  );
  const sinceMs = Math.max(...finding.members.map((id) => stateSinceMs[id] ?? 0));

  // A quiet time shows a recovery only if the trouble had shown as suspicions. A member can be slow without any.
  const wasSuspected = finding.kind === "flapping" ? sinceMs > 0 : sinceMs >= finding.sinceMs;
  return !isAnyUnwell && wasSuspected && lastAnswerMs(view) - sinceMs >= RETURNED_WITHIN_MS
    ? sinceMs
    : undefined;
}

/**
 * Whether the problem shows that the symptom goes on. It may be the symptom itself, or another sign of the same
 * trouble: a likely merge is now only possible, or the slow member has now failed.
 */
function keepsOpen(problem: Problem, symptom: Symptom & SeenRemovals): boolean {
  // "Leftovers" are clients that failed long ago and are still listed. A few of them are no sign of anything.
  if (isLeftovers(problem) && problem.status !== "error") return false;

  const other = symptomOf(problem);
  if (isSameSymptom(symptom, other)) return true;
  // A datacenter has one merge of Rafts. Which side's servers it names depends on the sign that shows it.
  if (symptom.kind === "raft" && other.kind === "raft" && arePlacedAlike(symptom, other)) return true;
  if (isOrWasMerge(problem)) return isOneTrouble(symptom, other) || namesEitherSide(symptom, problem);
  // A different error doesn't prolong this symptom. Nor does any other problem prolong that a source is lost (`blind`).
  if (problem.status === "error" || symptom.topic === "blind") return false;

  // An outage isn't over while requests to the leader of that datacenter still fail. Raft keeps a removed one on record.
  if (problem.status === "unchecked") {
    const isExpected =
      problem.subject.kind === "datacenter" && !symptom.removed?.includes(problem.subject.name);
    return isExpected && isOutage(symptom) && arePlacedAlike(symptom, other);
  }
  // While the user is still being asked whether the members are one pool or two, a merge of two pools isn't over.
  if (problem.kind === "question") return symptom.topic === "merge";
  // That members have just come back, or were just suspected, doesn't keep a symptom open. `fateOf` judges forgotten ones.
  if (isKind(problem, "returned", "unsteady", "forgotten") || !isOneTrouble(symptom, other)) return false;

  // After a mass failure, the clients stay listed as failed for days, even once replaced. That doesn't keep it open.
  if (isWaveKind(symptom.kind)) return false;
  // The planned restart of srv-2 doesn't prolong the crash of srv-1.
  if (other.kind === symptom.kind) return !areOfOtherServers(symptom, other);
  if (isOutage(symptom)) return isOutage(other);
  // The diagnosis has ended, but a member list still shows all of the symptom's members in trouble.
  return problem.finding === undefined && symptom.names.every((name) => other.names.includes(name));
}

/**
 * For a broken link between two datacenters: whether requests to the far one still fail. The report may describe the
 * same failure as another problem by now, such as that no other datacenter is reached.
 */
function doRequestsFail({ subject, harms }: Symptom, { survey }: Report): boolean {
  const far = subject.kind === "link" && harms.includes("cut") ? subject.between[1] : undefined;
  return far !== undefined && leadershipOf(far, survey).proof === "broken";
}

/** All facts that a report's survey has read. */
function readingsIn(survey: Survey): FactReading[] {
  const { lists = [], links, rings, unreadRings = [], servers } = survey;
  const ofAll = {
    wan: lists.some(({ plane }) => plane === "wan"),
    links: links !== undefined && links.passing + links.failing > 0,
    rings: rings === "read" && survey.hasLoneIngester !== true && !unreadRings.some(({ isLost }) => isLost),
    peerings: servers.some(({ peerings }) => peerings !== undefined),
  };
  return [
    ...readAt("", ofAll),
    ...lists
      .filter(({ plane }) => plane === "lan")
      .flatMap((each) =>
        readAt(each.datacenter, { list: true, wholeList: each.isWhole, gossip: each.isByGossip }),
      ),
    ...[...new Set(servers.map(({ cluster }) => cluster))].flatMap((name) =>
      serverFacts(leadershipOf(name, survey)),
    ),
  ];
}

function serverFacts(servers: Leadership): FactReading[] {
  const { cluster, proof } = servers;
  return readAt(cluster, {
    leader: isLeaderRead(servers),
    followers: areFollowersKnown(servers),
    requests: proof === "reached" || proof === "broken",
  });
}

function readAt(datacenter: string, facts: Partial<Record<Fact, boolean>>): FactReading[] {
  return FACTS.filter((fact) => facts[fact]).map((fact) => [fact, datacenter]);
}

/** Each side's source names the other side's members as the merged ones. Both still mean the same merge. */
function namesEitherSide({ topic, names }: Symptom, { merge }: Problem): boolean {
  const members = merge?.sides.flatMap((side) => side.members) ?? [];
  return topic === "merge" && names.some((name) => members.includes(name));
}
