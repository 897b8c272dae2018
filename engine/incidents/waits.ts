/** How long a problem must last before it counts as a part of an incident, and how long it must be gone. */
import { countsServers } from "../view/kinds/findingKinds.ts";
import type { Problem, Report } from "../view/report/report.ts";
import { leadershipOf } from "../view/cluster/survey.ts";
import { whereIs } from "../view/kinds/subject.ts";
import type { Incident } from "./incident.ts";
import { recoveryOf } from "./recovery.ts";
import { arePlacedAlike, isOutage, isWaveKind, type Symptom } from "./symptom.ts";

/** A detector has already waited out an election or a restart; a bare state hasn't. */
export const WAIT_MS = {
  merge: 0,
  finding: 5_000,
  state: 20_000,
  silence: 15_000,
  lostSource: 25_000,
  /** A lost source waits for what may explain it. */
  cause: 45_000,
  aftermath: 90_000,
} as const;

/** How long a symptom must be read as good. After a start, some detectors need a minute to find theirs again. */
export const GOOD_MS = { trouble: 30_000, merge: 60_000, inherited: 90_000 } as const;

/** Whether lists that are still catching up could show this. A merge or a new outage never waits. */
export function mayBeAftermath(problem: Problem, symptom: Symptom): boolean {
  if (symptom.topic === "servers") return isOfWanGossip(problem) && !isOutage(symptom);
  return symptom.topic === "members" || symptom.topic === "blind";
}

/** Whether an outage in the same place has just ended. A cut also leaves its traces in all of the WAN pool, but not in Raft. */
export function followsRepair(
  problem: Problem,
  symptom: Symptom,
  incidents: readonly Incident[],
  report: Report,
): boolean {
  const isNear = (known: Symptom): boolean =>
    arePlacedAlike(known, symptom) ||
    (known.harms.includes("cut") && isOfWanGossip(problem) && problem.kind !== "notFollowing");
  return incidents.some(({ symptoms }) => {
    const outages = symptoms.filter((known) => isOutage(known) && isNear(known));
    return outages.length > 0 && outages.every((known) => recoveryOf(known, report) === "good");
  });
}

/** What an agent's outdated lists look like: it misses other members, and can't reach other datacenters. */
export function mayBeStaleList({ kind }: Symptom): boolean {
  return kind === "serversDown" || kind === "forwardingFails" || isWaveKind(kind);
}

/** Whether an open incident has the asked agent as cut off. Its lists stay wrong for a minute or two after the repair. */
export function wasAskedAgentCutOff({ live }: Problem, incidents: readonly Incident[]): boolean {
  const asked = (live?.view.raftAnswers ?? []).filter(({ proof }) => proof).map(({ member }) => member);
  return incidents
    .flatMap(({ symptoms }) => symptoms)
    .some(
      ({ kind, names }) =>
        ["cutOff", "notFollowing"].includes(kind) && names.some((name) => asked.includes(name)),
    );
}

export function isOfWanGossip({ kind, live }: Problem): boolean {
  return kind === "offWan" || live?.view.info.poolType === "wan";
}

export function waitFor(
  problem: Problem,
  { topic }: Symptom,
  own: Incident | undefined,
  report: Report,
): number {
  const { kind, status, finding, live } = problem;
  if (topic === "merge" || topic === "nearMerge") return WAIT_MS.merge;
  if (kind === "silent") return WAIT_MS.silence;
  if (status === "unchecked")
    return topic === "blind" && mayHaveCause(problem, report) ? WAIT_MS.cause : WAIT_MS.lostSource;

  // The WAN pool loses the servers of a dead datacenter one by one, so its first count is too high.
  const isRecount =
    own?.symptoms.some(isOutage) && live?.view.info.poolType === "wan" && countsServers(live.finding);
  if (isRecount) return WAIT_MS.state;
  return finding !== undefined || kind === "election" ? WAIT_MS.finding : WAIT_MS.state;
}

/** Whether the source is lost beside a trouble that explains it, or in a datacenter to which requests have begun to fail. */
function mayHaveCause({ explainedBy, subject }: Problem, { survey }: Report): boolean {
  return (
    explainedBy !== undefined ||
    whereIs(subject).some((name) => leadershipOf(name, survey).failure !== undefined)
  );
}
