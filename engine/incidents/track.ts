/**
 * Turns the successive health reports of one cluster into incidents, so that one trouble alerts once and not with every
 * report. Call `track` with each new report. It returns the next state, and the events from which alerts,
 * notifications and the output of `lanekeeper observe` are made:
 *
 *     the report says            event
 *     srv-1 of ams is down       opened
 *     ams has no leader          worsened
 *     ams has lost its quorum    changed
 *     only srv-1 is still down   eased, for the server that is back
 *     our certificate expired    unread; a second incident opens, with the topic `blind`
 *     ams is healthy again       ended
 *
 * Each problem that an incident remembers is a `Symptom` (`symptom.ts`). `unread` means that we can't tell whether the
 * incident goes on, and `blind` that a pool or an API that we read (a "source") has stopped answering. `waits.ts` says how
 * long a problem must last before it counts, and `recovery.ts` when it is over.
 */
import { msg } from "../base/message.ts";
import type { DeadClient } from "../view/cluster/deadClients.ts";
import type { Background, Condition } from "../view/report/background.ts";
import { countsServers } from "../view/kinds/findingKinds.ts";
import { hasNature } from "../view/kinds/problemKinds.ts";
import type { Check } from "../view/kinds/reportParts.ts";
import {
  isAboutArrival,
  isAdvanceWarning,
  isOrWasMerge,
  isWordOfCutOffAgent,
  trackedIn,
  type Problem,
  type Report,
} from "../view/report/report.ts";
import { leadershipOf } from "../view/cluster/survey.ts";
import { fullName, whereIs } from "../view/kinds/subject.ts";
import { LISTED_MS } from "../view/members/timings.ts";
import { withProgress, withoutLapsed, type Acceptance } from "./acceptances.ts";
import { deadClientsAfter } from "./deadClients.ts";
import type { Incident, IncidentEvent, Tracked } from "./incident.ts";
import { clientCountOf, fateOf, removedOf, serverListOf } from "./missing.ts";
import { readingsBehind, recoveryOf } from "./recovery.ts";
import { serversBack, withReturns } from "./returns.ts";
import {
  isOneTrouble,
  isOutage,
  isSameSymptom,
  isWaveKind,
  isWorse,
  symptomOf,
  type Symptom,
} from "./symptom.ts";
import {
  followsRepair,
  GOOD_MS,
  isRefusalOfCutOffAgent,
  mayBeAftermath,
  mayBeStaleList,
  WAIT_MS,
  waitFor,
  wasAskedAgentCutOff,
} from "./waits.ts";
import type { KnownMerge } from "../view/separation/knownMerge.ts";
import { rearmAfterSeparation, distinctMerges, isGivenUp, mergesAfter } from "./merges.ts";
import { whatRemains } from "./words.ts";

/** The state that `track` carries from one report to the next. It is plain data, so it can be stored. */
export interface Tracking {
  /** An id for the watched cluster that stays the same after a restart. */
  readonly watch: string;
  readonly open: readonly Incident[];
  /** The symptoms that haven't lasted long enough yet to open or join an incident. */
  readonly pending: readonly Pending[];
  /**
   * The report's status lines, such as "servers" or "leader", that were fully checked at least once. If we could read the
   * leader yesterday and can't today, that opens an incident. If we never could, it doesn't.
   */
  readonly rowsRead: readonly Check[];
  /** What the user has accepted as known. Absent in the state that release 0.2 has stored. */
  readonly accepted?: readonly Acceptance[];
  /** The accidental merges of two pools that aren't undone yet. Absent in what releases up to 0.4 have stored. */
  readonly merges?: readonly KnownMerge[];
  /** Absent in what releases up to 0.6 have stored. */
  readonly deadClients?: readonly DeadClient[];
}

interface Pending extends Symptom {
  readonly sinceMs: number;
  /** The symptom began just after an outage or a network cut was repaired, so it may pass by itself, and waits longer. */
  readonly isAftermath?: boolean;
  /** The symptom began while the agent that we ask was cut off, so it may come from an outdated list, and waits longer. */
  readonly isStaleList?: boolean;
}

/** The most symptoms per incident. While a source can't be read, none of them ends, so they could pile up without limit. */
const SYMPTOMS_MAX = 50;
/** Sources that fail in the same way within this time are one incident. */
const LOST_TOGETHER_MS = 120_000;

export function startTracking(watch: string, accepted: readonly Condition[] = []): Tracking {
  return {
    watch,
    open: [],
    pending: [],
    rowsRead: [],
    accepted: withProgress(
      accepted.map((condition) => ({ condition })),
      [],
    ),
  };
}

/** What `makeReport` must know of the past: the accepted conditions, and the clients of ongoing mass failures ("waves"). */
export function backgroundOf({ open, accepted = [], merges = [], deadClients = [] }: Tracking): Background {
  const waves = open.flatMap(({ symptoms }) => symptoms).filter(({ kind }) => isWaveKind(kind));
  const namesIn = (some: readonly Symptom[]): string[] => [
    ...new Set(
      some.flatMap(({ names, subject }) => names.map((name) => fullName(name, whereIs(subject)[0]))),
    ),
  ];
  const samples = namesIn(waves.filter(({ sampleOf }) => sampleOf !== undefined));
  return {
    accepted: accepted.map(({ condition }) => condition),
    inWaves: namesIn(waves),
    ...(samples.length > 0 && { samples }),
    ...(merges.length > 0 && { merges }),
    ...(deadClients.length > 0 && { deadClients }),
  };
}

/** Advances the tracking by one report. `opens` says which problems are serious enough for an incident. */
export function track(
  before: Tracking,
  report: Report,
  nowMs: number,
  opens = opensIncident,
): { tracking: Tracking; events: IncidentEvent[] } {
  const { watch } = before;
  const open = new Map(before.open.map((incident) => [incident.id, incident]));
  const pending: Pending[] = [];
  const events: IncidentEvent[] = [];

  // Each new problem opens an incident, joins an open one (`joined`), or stays pending until it has lasted.
  for (const problem of outagesFirst(trackedIn(report).filter((each) => opens(each, before.rowsRead)))) {
    const symptom = symptomOf(problem);
    const incidents = [...open.values()];
    if (incidents.some(({ symptoms }) => symptoms.some((known) => isSameSymptom(known, symptom)))) continue;

    const earlier = before.pending.filter((each) => isOneTrouble(each, symptom));
    const sinceMs = Math.min(nowMs, ...earlier.map((each) => each.sinceMs));
    const joined =
      incidentFor(problem, symptom, sinceMs, incidents) ??
      incidentOfEffect(problem, sinceMs, report, incidents);
    const isEffect = isExplained(problem, incidents, pending);
    if (joined === undefined && (isEffect || isRefusalOfCutOffAgent(problem, incidents, report))) continue;

    // Wait longer if the problem may only come from member lists that lag behind a repair (see `Pending`).
    const isAftermath =
      joined === undefined &&
      mayBeAftermath(problem, symptom) &&
      (earlier.some((each) => each.isAftermath) || followsRepair(problem, symptom, incidents, report));
    const isStaleList =
      mayBeStaleList(symptom) &&
      (earlier.some((each) => each.isStaleList) || wasAskedAgentCutOff(problem, incidents, report));
    if (
      nowMs - sinceMs <
      (isAftermath || isStaleList ? WAIT_MS.aftermath : waitFor(problem, symptom, joined, report))
    ) {
      pending.push({ ...symptom, sinceMs, isAftermath, isStaleList });
      continue;
    }

    const tracked = { ...symptom, ...clientCountOf(symptom, report), needs: readingsBehind(problem, report) };
    const start = { id: `${watch} ${nowMs}-${open.size}`, watch, startedAtMs: sinceMs };
    const event =
      joined === undefined ? openIncident(start, tracked, problem) : addSymptom(joined, tracked, problem);
    open.set(event.incident.id, event.incident);
    // Announce an incident only once per report: two servers that fail together must not alert twice.
    const isTold = events.some(({ kind, incident }) => kind !== "changed" && incident.id === joined?.id);
    events.push(isTold ? { kind: "changed", incident: event.incident, problem } : event);
  }

  const { lasting, ends } = endRecovered([...open.values()], { ...before, pending }, report, nowMs);
  return {
    tracking: {
      watch,
      open: lasting,
      pending,
      rowsRead: withRowsRead(before.rowsRead, report),
      accepted: withoutLapsed(before.accepted ?? [], report, nowMs),
      merges: mergesAfter(before.merges ?? [], report, nowMs),
      deadClients: deadClientsAfter(before.deadClients ?? [], report, nowMs),
    },
    // An event's incident has all that this report has added to it.
    events: [
      ...events.map((event) => ({ ...event, incident: open.get(event.incident.id) ?? event.incident })),
      ...ends,
    ],
  };
}

/**
 * Of the problems that join one incident at once, only the first is announced. That must not be a lesser one, nor come
 * before the cut that explains it.
 */
function outagesFirst(problems: readonly Problem[]): Problem[] {
  const outages = problems.filter((problem) => isOutage(symptomOf(problem)) && !isWordOfCutOffAgent(problem));
  return [...new Set([...outages, ...problems])];
}

/** Ends the incidents without any symptom left, unless a pending symptom may be about to continue them. */
function endRecovered(
  open: readonly Incident[],
  { pending, merges = [] }: Tracking,
  report: Report,
  nowMs: number,
): { lasting: Incident[]; ends: IncidentEvent[] } {
  const lasting: Incident[] = [];
  const ends: IncidentEvent[] = [];

  for (const known of open) {
    const { incident: eased, ...settled } = withReturns(
      downgradeOutage(rearmAfterSeparation(known, report), report),
      report,
      nowMs,
    );
    if (settled.names.length > 0) ends.push({ kind: "eased", incident: eased, ...settled });

    // A return is announced with a new label.
    const incident = dropRecoveredSymptoms(
      settled.names.length > 0 ? { ...eased, isOutageOver: false } : eased,
      report,
      nowMs,
    );
    if (isGivenUp(known, merges, report, nowMs))
      ends.push({ kind: "ended", incident: known, endedAtMs: nowMs, isUnlisted: true });
    else if (incident.symptoms.length > 0) lasting.push(incident);
    else if (pending.some((each) => belongsTo(known, each))) lasting.push(known);
    else ends.push(endIncident(known, report, nowMs));

    if (incident.unreadSinceMs !== undefined && known.unreadSinceMs === undefined)
      ends.push({ kind: "unread", incident });
  }
  return { lasting, ends };
}

/** The worst of the report's problems that are part of the incident. */
export function problemOf(incident: Incident, report: Report, opens = opensIncident): Problem | undefined {
  return trackedIn(report).find((problem) => opens(problem) && belongsTo(incident, symptomOf(problem)));
}

/**
 * Whether the incident is missing from the report because the user has accepted it, and not because it is over. If it has
 * an outage, that decides.
 */
export function isAccepted({ symptoms }: Incident, report: Report): boolean {
  return areAccepted(symptoms.some(isOutage) ? symptoms.filter(isOutage) : symptoms, report);
}

/** An outage is repaired once its datacenter has a leader, even if the absence of one of its servers is accepted. */
export function areAccepted(symptoms: readonly Tracked[], report: Report): boolean {
  const accepted = report.accepted.flatMap(({ problems }) => problems).map(symptomOf);
  return symptoms.some(
    (known) =>
      accepted.some((each) => isSameSymptom(known, each)) ||
      (fateOf(known, report) === "accepted" && !(isOutage(known) && hasLeader(known, report))),
  );
}

function hasLeader({ subject }: Symptom, { survey }: Report): boolean {
  return Boolean(leadershipOf(whereIs(subject).join(), survey).leader);
}

/** Whether the incident's members have only dropped out of the member lists, without being seen to recover. */
export function isUnlisted({ symptoms }: Incident, report: Report): boolean {
  return symptoms.some((symptom) => ["removed", "forgotten"].includes(fateOf(symptom, report)));
}

/** Takes over the incidents and merges of an earlier process, or of a source that has turned out to be of this cluster. */
export function takeOverIncidents(
  tracking: Tracking,
  incidents: readonly Incident[],
  merges: readonly KnownMerge[] = [],
): Tracking {
  const unknown = incidents.filter(({ id }) => !tracking.open.some((known) => known.id === id));
  const inherited = unknown.map((incident) => ({
    ...incident,
    symptoms: incident.symptoms.map((each) => ({
      ...each,
      goodSinceMs: undefined,
      isInherited: true,
    })),
    awaited: undefined,
  }));
  return {
    ...tracking,
    open: [...tracking.open, ...inherited],
    merges: distinctMerges([...(tracking.merges ?? []), ...merges]),
  };
}

/**
 * Whether a problem is serious enough for an incident. These are:
 * - every error, and a certificate that will expire;
 * - a merge that is at least likely, or a second set of servers that has arrived in the pool (`isAboutArrival`);
 * - a source or another datacenter that doesn't answer;
 * - a row of the report that was checked before (it is in `rowsRead`), but can't be any more.
 */
export function opensIncident(
  { kind, status, check, finding, names }: Problem,
  rowsRead: readonly Check[] = [],
): boolean {
  if (isAboutArrival({ kind, names }) || isAdvanceWarning({ kind })) return true;
  if (status === "unchecked")
    return (
      kind === "silent" ||
      kind === "unheard" ||
      kind === "unreached" ||
      (kind === "requestFailed" && check === "wan") ||
      (kind !== "waiting" && rowsRead.includes(check))
    );
  return status === "error" || (hasNature({ kind }, "merge") && finding?.certainty !== "possible");
}

function withRowsRead(known: readonly Check[], { rows }: Report): Check[] {
  const read = rows.filter((row) => [row, ...row.problems].every(({ status }) => status !== "unchecked"));
  return [...new Set([...known, ...read.map(({ check }) => check)])];
}

export function belongsTo({ symptoms }: Incident, symptom: Symptom): boolean {
  return symptoms.some((known) => isOneTrouble(known, symptom));
}

/** The open incident that the problem is a part of. */
function incidentFor(
  problem: Problem,
  symptom: Symptom,
  sinceMs: number,
  incidents: readonly Incident[],
): Incident | undefined {
  // A mass failure of clients gets an incident of its own, even if one of its clients already has one.
  const fits = ({ symptoms }: Incident): boolean =>
    symptom.kind !== "clientsDown" || symptoms.some(({ kind }) => isWaveKind(kind));
  const isLostTogether = ({ topic, failure, startedAtMs }: Incident): boolean =>
    topic === "blind" &&
    symptom.topic === "blind" &&
    failure === failureOf(problem) &&
    sinceMs - startedAtMs < LOST_TOGETHER_MS;
  return (
    incidents.find((incident) => belongsTo(incident, symptom) && fits(incident)) ??
    incidents.find(isLostTogether)
  );
}

/**
 * The open incident that consists only of effects of `cause`. A lost source or an unhealthy hash ring often alerts
 * before its cause is found. The cause then joins that incident instead of opening a second one.
 */
function incidentOfEffect(
  cause: Problem,
  sinceMs: number,
  report: Report,
  incidents: readonly Incident[],
): Incident | undefined {
  if (isOrWasMerge(cause)) return undefined;

  const effectsOf = (problem: Problem): Problem[] =>
    [...report.problems, ...report.explained].filter(
      ({ explainedBy }) =>
        explainedBy !== undefined && isOneTrouble(symptomOf(explainedBy), symptomOf(problem)),
    );
  // Follow two levels: an unhealthy ring instance explains a missing peer, which in turn explains a lost source.
  const effects = effectsOf(cause).flatMap((effect) => [effect, ...effectsOf(effect)]);
  const ofRings = effects.filter(({ check }) => check === "rings").map(symptomOf);

  const isEffect = (known: Symptom): boolean =>
    known.topic === "blind"
      ? effects.some((each) => isSameSymptom(known, symptomOf(each)))
      : ofRings.some((each) => isOneTrouble(known, each));
  // A source that was lost long before has another cause. It would keep this trouble's alert open after the repair.
  const isEarlier = ({ topic, startedAtMs }: Incident): boolean =>
    topic === "blind" && sinceMs - startedAtMs >= LOST_TOGETHER_MS;
  return incidents.find((incident) => !isEarlier(incident) && incident.symptoms.every(isEffect));
}

/**
 * Whether the problem's cause already has an open incident. The problem then gets its own only if it outlasts the
 * cause. A merge doesn't count as a cause here, because it can last for hours and would hide its effects all that time.
 * What an agent that is cut off says of other datacenters also waits while its own cut is `pending`.
 */
function isExplained(problem: Problem, incidents: readonly Incident[], pending: readonly Symptom[]): boolean {
  const { explainedBy } = problem;
  if (explainedBy === undefined || isOrWasMerge(explainedBy)) return false;

  const cause = symptomOf(explainedBy);
  const isAwaited = isWordOfCutOffAgent(problem) && pending.some((each) => isSameSymptom(each, cause));
  return isAwaited || incidents.some((each) => belongsTo(each, cause));
}

function openIncident(
  start: Pick<Incident, "id" | "watch" | "startedAtMs">,
  symptom: Tracked,
  problem: Problem,
): IncidentEvent {
  const incident = {
    ...start,
    topic: symptom.topic,
    label: problem.label,
    symptoms: [symptom],
    pagedClients: waveSize(symptom),
    failure: failureOf(problem),
  };
  return { kind: "opened", incident, problem };
}

/**
 * Adds a symptom to an open incident. The event is `worsened` if the symptom does new harm, if a mass failure of clients
 * has doubled since the last alert, or if the symptom explains a lost source. Otherwise it is `changed`.
 */
function addSymptom(known: Incident, symptom: Tracked, problem: Problem): IncidentEvent {
  const clients = waveSize(symptom);
  const hasDoubled = clients !== undefined && clients >= 2 * (known.pagedClients ?? clients);
  const pagedClients = hasDoubled ? clients : (known.pagedClients ?? clients);

  const topic = known.topic === "blind" ? symptom.topic : known.topic;
  const kind =
    hasDoubled || topic !== known.topic || isWorse(symptom, known.symptoms) ? "worsened" : "changed";
  // An outage that names more members than any symptom before also renames the incident: "Quorum lost" replaces "No
  // leader". Servers that come back one by one name fewer, and don't.
  const saysMore =
    isOutage(symptom) && known.symptoms.every(({ names }) => names.length < symptom.names.length);
  const label = kind === "worsened" || saysMore ? problem.label : known.label;
  const symptoms = [...known.symptoms.slice(0, SYMPTOMS_MAX - 1), symptom];
  const isOutageOver = known.isOutageOver === true && label === known.label && !isOutage(symptom);
  return { kind, incident: { ...known, topic, label, isOutageOver, symptoms, pagedClients }, problem };
}

function waveSize({ kind, names }: Symptom): number | undefined {
  return isWaveKind(kind) ? names.length : undefined;
}

function failureOf({ status, kind, cause }: Problem): string | undefined {
  if (status !== "unchecked") return undefined;
  return kind === "unreached" ? kind : (cause?.kind ?? "");
}

function endIncident(incident: Incident, report: Report, nowMs: number): IncidentEvent {
  const endedAtMs = Math.max(...incident.symptoms.map(({ goodSinceMs = nowMs }) => goodSinceMs));
  const { isOutageOver = false, outageLabel } = incident;
  const accepted = report.accepted
    .flatMap(({ problems }) => problems)
    .find((problem) => incident.symptoms.some((known) => isOneTrouble(known, symptomOf(problem))));
  return {
    kind: "ended",
    incident,
    endedAtMs,
    isAccepted: !isOutageOver && outageLabel === undefined && isAccepted(incident, report),
    accepted: accepted?.label,
    isUnlisted: isUnlisted(incident, report),
    remains: whatRemains(incident, report),
    back:
      isOutageOver || outageLabel !== undefined || incident.symptoms.some(isOutage)
        ? serversBack(incident, report)
        : [],
  };
}

/**
 * Downgrades an outage to "Too few servers in ams" once ams has a leader again, but some of its servers have vanished
 * from the lists without coming back.
 */
function downgradeOutage(incident: Incident, report: Report): Incident {
  const placeOf = ({ subject }: Tracked): string => whereIs(subject).join();
  const outage = incident.symptoms.find(
    (each) =>
      isOutage(each) &&
      countsServers(each) &&
      hasLeader(each, report) &&
      // All is well apart from the missing servers.
      recoveryOf(each, report, "accounted") === "good" &&
      fateOf(each, report) === "forgotten",
  );
  if (outage === undefined) return incident;

  const rest: Tracked = {
    ...outage,
    kind: "serversDown",
    harms: outage.harms.filter((harm) => harm.startsWith("server/")),
  };
  return {
    ...incident,
    label: msg`Too few servers in ${placeOf(outage)}`,
    outageLabel: incident.outageLabel ?? incident.label,
    symptoms: incident.symptoms.map((each) => (each === outage ? rest : each)),
  };
}

/** When the last of the symptom's servers came back. Undefined unless all have, since the incident began. */
function returnOf(symptom: Tracked, { startedAtMs }: Incident, report: Report): number | undefined {
  const { servers = [] } = serverListOf(symptom, report) ?? {};
  const times = servers.flatMap(({ name, state, sinceMs = -Infinity }) =>
    symptom.names.includes(name) && state === "running" && sinceMs > startedAtMs ? sinceMs : [],
  );
  return times.length > 0 && times.length === symptom.names.length ? Math.max(...times) : undefined;
}

/**
 * Checks an incident's symptoms against a new report, and drops those that have been gone for long enough (`GOOD_MS`).
 * A symptom that returns after that counts as new.
 */
function dropRecoveredSymptoms(incident: Incident, report: Report, nowMs: number): Incident {
  const states = incident.symptoms.map((symptom) => recoveryOf(symptom, report));
  // Stop waiting for vanished members after 72 hours: by then Consul would have dropped them from its list anyway.
  const isExpired = (symptom: Tracked): boolean =>
    nowMs - incident.startedAtMs >= LISTED_MS && fateOf(symptom, report) === "forgotten";
  const symptoms = incident.symptoms.flatMap((known, at): Tracked | [] => {
    const removed = removedOf(known, report);
    const symptom = { ...known, removed: removed.length > 0 ? removed : undefined };
    if (states[at] === "bad") return { ...symptom, goodSinceMs: undefined, isInherited: false };
    if (states[at] === "unread") return isExpired(symptom) ? [] : { ...symptom, goodSinceMs: undefined };

    const { isInherited, topic } = symptom;
    // The clock may have been set back.
    const goodSinceMs = Math.min(symptom.goodSinceMs ?? nowMs, nowMs);
    // The list of servers outlasts a restart, so it shows how long they have been back.
    const backSinceMs = isInherited ? returnOf(symptom, incident, report) : undefined;
    const usualMs = topic === "merge" ? GOOD_MS.merge : GOOD_MS.trouble;
    const isOver =
      nowMs - goodSinceMs >= (isInherited ? GOOD_MS.inherited : usualMs) ||
      nowMs - (backSinceMs ?? nowMs) >= usualMs;
    return isOver ? [] : { ...symptom, goodSinceMs };
  });

  const isUnread = states.includes("unread") && !states.includes("bad");
  const outages = incident.symptoms.filter(isOutage);
  const isRepaired = outages.length > 0 && !symptoms.some(isOutage) && !areAccepted(outages, report);
  return {
    ...incident,
    ...(isRepaired && { isOutageOver: true }),
    symptoms,
    unreadSinceMs: isUnread ? (incident.unreadSinceMs ?? nowMs) : undefined,
  };
}
