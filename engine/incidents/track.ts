/**
 * Turns the reports of one cluster into incidents. Pages, notifications and a watch's lines are its events.
 *
 *     srv-1 of ams is down       opened
 *     ams has no leader          worsened
 *     ams has lost its quorum    changed
 *     our certificate expires    unread, and a second incident opens: we are blind
 *     ams is read as good        ended
 */
import { msg } from "../base/message.ts";
import type { Background, Condition } from "../view/report/background.ts";
import { hasNature } from "../view/kinds/problemKinds.ts";
import type { Check } from "../view/kinds/reportParts.ts";
import { isOrWasMerge, type Problem, type Report } from "../view/report/report.ts";
import { leadershipOf } from "../view/cluster/survey.ts";
import { fullName, whereIs } from "../view/kinds/subject.ts";
import { LISTED_MS } from "../view/members/timings.ts";
import { withConditions, withoutLapsed, type Acceptance } from "./acceptances.ts";
import type { Incident, IncidentEvent, Tracked } from "./incident.ts";
import { fateOf, headcountOf } from "./missing.ts";
import { readingsBehind, recoveryOf } from "./recovery.ts";
import { isOneTrouble, isOutage, isSame, isWaveKind, isWorse, symptomOf, type Symptom } from "./symptom.ts";
import {
  followsRepair,
  GOOD_MS,
  mayBeAftermath,
  mayBeStaleList,
  WAIT_MS,
  waitFor,
  wasAskedAgentCutOff,
} from "./waits.ts";

export interface Tracking {
  /** Tells this cluster from others, also after a restart. */
  readonly watch: string;
  readonly open: readonly Incident[];
  /** What hasn't lasted long enough to count. */
  readonly pending: readonly Pending[];
  /** The rows that were once read without a gap. A gap in any other is a limit of the source, and no loss. */
  readonly rowsRead: readonly Check[];
  /** Absent in what release 0.2 has stored. */
  readonly accepted?: readonly Acceptance[];
}

interface Pending extends Symptom {
  readonly sinceMs: number;
  /** It began while an outage or a cut was being repaired. */
  readonly isAftermath?: boolean;
  /** It began while an incident about the asked agent was open. */
  readonly isStaleList?: boolean;
}

/** While a source is unread, symptoms can only add up. */
const SYMPTOMS_MAX = 50;
/** Sources that fail in the same way within this time are one incident. */
const LOST_TOGETHER_MS = 120_000;

export function startTracking(watch: string, accepted: readonly Condition[] = []): Tracking {
  return { watch, open: [], pending: [], rowsRead: [], accepted: withConditions([], accepted) };
}

/** What the next report has to know of the earlier ones. */
export function backgroundOf({ open, accepted = [] }: Tracking): Background {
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
  };
}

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

  for (const problem of report.problems.filter((each) => opens(each, before.rowsRead))) {
    const symptom = symptomOf(problem);
    const incidents = [...open.values()];
    if (incidents.some(({ symptoms }) => symptoms.some((known) => isSame(known, symptom)))) continue;

    const earlier = before.pending.filter((each) => isOneTrouble(each, symptom));
    const sinceMs = Math.min(nowMs, ...earlier.map((each) => each.sinceMs));
    const own =
      incidentFor(problem, symptom, sinceMs, incidents) ?? incidentOfEffect(problem, report, incidents);
    if (own === undefined && isExplained(problem, incidents)) continue;

    const isAftermath =
      own === undefined &&
      mayBeAftermath(problem, symptom) &&
      (earlier.some((each) => each.isAftermath) || followsRepair(problem, symptom, incidents, report));
    const isStaleList =
      mayBeStaleList(symptom) &&
      (earlier.some((each) => each.isStaleList) || wasAskedAgentCutOff(problem, incidents));
    if (
      nowMs - sinceMs <
      (isAftermath || isStaleList ? WAIT_MS.aftermath : waitFor(problem, symptom, own, report))
    ) {
      pending.push({ ...symptom, sinceMs, isAftermath, isStaleList });
      continue;
    }

    const tracked = { ...symptom, ...headcountOf(symptom, report), needs: readingsBehind(problem, report) };
    const start = { id: `${watch} ${nowMs}-${open.size}`, watch, startedAtMs: sinceMs };
    const event = own === undefined ? begin(start, tracked, problem) : addTo(own, tracked, problem);
    open.set(event.incident.id, event.incident);
    // Two servers that fail together are one piece of news.
    const isTold = events.some(({ kind, incident }) => kind !== "changed" && incident.id === own?.id);
    events.push(isTold ? { kind: "changed", incident: event.incident, problem } : event);
  }

  const lasting: Incident[] = [];
  for (const known of open.values()) {
    const incident = readAgain(afterOutage(known, report), report, nowMs);
    if (incident.symptoms.length > 0) lasting.push(incident);
    else if (pending.some((each) => belongsTo(known, each))) lasting.push(known);
    else events.push(end(known, report, nowMs));

    if (incident.unreadSinceMs !== undefined && known.unreadSinceMs === undefined)
      events.push({ kind: "unread", incident });
  }

  return {
    tracking: {
      watch,
      open: lasting,
      pending,
      rowsRead: withRowsRead(before.rowsRead, report),
      accepted: withoutLapsed(before.accepted ?? [], report, nowMs),
    },
    events,
  };
}

/** The worst of the report's problems that are part of the incident. */
export function problemOf(
  incident: Incident,
  { problems }: Report,
  opens = opensIncident,
): Problem | undefined {
  return problems.find((problem) => opens(problem) && belongsTo(incident, symptomOf(problem)));
}

/** Whether the incident is missing from the report because the user has accepted it, and not because it is over. */
export function isAccepted({ symptoms }: Incident, report: Report): boolean {
  const accepted = report.accepted.flatMap(({ problems }) => problems).map(symptomOf);
  return symptoms.some(
    (known) => accepted.some((each) => isSame(known, each)) || fateOf(known, report) === "accepted",
  );
}

/** Whether its members have only dropped out of the lists. That is no recovery. */
export function isUnlisted({ symptoms }: Incident, report: Report): boolean {
  return symptoms.some((symptom) => ["removed", "forgotten"].includes(fateOf(symptom, report)));
}

/** Takes over the incidents of an earlier process, or of a source that has turned out to be of this cluster. */
export function inherit(tracking: Tracking, incidents: readonly Incident[]): Tracking {
  const unknown = incidents.filter(({ id }) => !tracking.open.some((known) => known.id === id));
  const inherited = unknown.map((incident) => ({
    ...incident,
    symptoms: incident.symptoms.map((each) => ({ ...each, goodSinceMs: undefined, isInherited: true })),
  }));
  return { ...tracking, open: [...tracking.open, ...inherited] };
}

/** Every error does, any merge that is at least likely, and a source or another datacenter that doesn't answer. */
export function opensIncident(
  { kind, status, check, finding }: Problem,
  rowsRead: readonly Check[] = [],
): boolean {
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
  // A wave isn't part of the trouble of one of its clients.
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

/** A lost source or an unhealthy ring often pages before its cause is found. That incident then gets the better name. */
function incidentOfEffect(
  cause: Problem,
  report: Report,
  incidents: readonly Incident[],
): Incident | undefined {
  if (isOrWasMerge(cause)) return undefined;

  const effectsOf = (problem: Problem): Problem[] =>
    [...report.problems, ...report.explained].filter(
      ({ explainedBy }) =>
        explainedBy !== undefined && isOneTrouble(symptomOf(explainedBy), symptomOf(problem)),
    );
  // An unhealthy instance explains its missing peer, and that peer its lost source.
  const effects = effectsOf(cause).flatMap((effect) => [effect, ...effectsOf(effect)]);
  const ofRings = effects.filter(({ check }) => check === "rings").map(symptomOf);

  const isEffect = (known: Symptom): boolean =>
    known.topic === "blind"
      ? effects.some((each) => isSame(known, symptomOf(each)))
      : ofRings.some((each) => isOneTrouble(known, each));
  return incidents.find(({ symptoms }) => symptoms.every(isEffect));
}

/** Whether the problem's cause is an open incident. The effect then gets its own only if it outlasts that. A merge can last hours. */
function isExplained({ explainedBy }: Problem, incidents: readonly Incident[]): boolean {
  if (explainedBy === undefined || isOrWasMerge(explainedBy)) return false;
  return incidents.some((each) => belongsTo(each, symptomOf(explainedBy)));
}

function begin(
  start: Pick<Incident, "id" | "watch" | "startedAtMs">,
  symptom: Tracked,
  problem: Problem,
): IncidentEvent {
  const incident = {
    ...start,
    topic: symptom.topic,
    label: problem.label,
    symptoms: [symptom],
    pagedClients: clientsIn(symptom),
    failure: failureOf(problem),
  };
  return { kind: "opened", incident, problem };
}

function addTo(known: Incident, symptom: Tracked, problem: Problem): IncidentEvent {
  const clients = clientsIn(symptom);
  const hasDoubled = clients !== undefined && clients >= 2 * (known.pagedClients ?? clients);
  const pagedClients = hasDoubled ? clients : (known.pagedClients ?? clients);

  const topic = known.topic === "blind" ? symptom.topic : known.topic;
  const kind =
    hasDoubled || topic !== known.topic || isWorse(symptom, known.symptoms) ? "worsened" : "changed";
  // "Quorum lost" says more than "no leader", but the last server to come back doesn't rename the outage.
  const saysMore =
    isOutage(symptom) && known.symptoms.every(({ names }) => names.length < symptom.names.length);
  const label = kind === "worsened" || saysMore ? problem.label : known.label;
  const symptoms = [...known.symptoms.slice(0, SYMPTOMS_MAX - 1), symptom];
  return { kind, incident: { ...known, topic, label, symptoms, pagedClients }, problem };
}

function clientsIn({ kind, names }: Symptom): number | undefined {
  return isWaveKind(kind) ? names.length : undefined;
}

function failureOf({ status, kind, cause }: Problem): string | undefined {
  if (status !== "unchecked") return undefined;
  return kind === "unreached" ? kind : (cause?.kind ?? "");
}

function end(incident: Incident, report: Report, nowMs: number): IncidentEvent {
  const endedAtMs = Math.max(...incident.symptoms.map(({ goodSinceMs = nowMs }) => goodSinceMs));
  return {
    kind: "ended",
    incident,
    endedAtMs,
    isAccepted: isAccepted(incident, report),
    isUnlisted: isUnlisted(incident, report),
  };
}

/** Once a leader is back, all that may be left of an outage is that servers are missing. */
function afterOutage(incident: Incident, report: Report): Incident {
  const placeOf = ({ subject }: Tracked): string => whereIs(subject).join();
  const outage = incident.symptoms.find(
    (each) =>
      isOutage(each) &&
      each.servers !== undefined &&
      Boolean(leadershipOf(placeOf(each), report.survey).leader) &&
      recoveryOf({ ...each, servers: 0 }, report) === "good" &&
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
    symptoms: incident.symptoms.map((each) => (each === outage ? rest : each)),
  };
}

/** Drops the symptoms that have been good for long enough. One that returns after that is news again. */
function readAgain(incident: Incident, report: Report, nowMs: number): Incident {
  const states = incident.symptoms.map((symptom) => recoveryOf(symptom, report));
  // By now, even an agent that had run throughout would have dropped them.
  const isExpired = (symptom: Tracked): boolean =>
    nowMs - incident.startedAtMs >= LISTED_MS && fateOf(symptom, report) === "forgotten";
  const symptoms = incident.symptoms.flatMap((symptom, at): Tracked | [] => {
    if (states[at] === "bad") return { ...symptom, goodSinceMs: undefined, isInherited: false };
    if (states[at] === "unread") return isExpired(symptom) ? [] : { ...symptom, goodSinceMs: undefined };

    const { goodSinceMs = nowMs, isInherited, topic } = symptom;
    const usualMs = topic === "merge" ? GOOD_MS.merge : GOOD_MS.trouble;
    return nowMs - goodSinceMs >= (isInherited ? GOOD_MS.inherited : usualMs)
      ? []
      : { ...symptom, goodSinceMs };
  });

  const isUnread = states.includes("unread") && !states.includes("bad");
  return { ...incident, symptoms, unreadSinceMs: isUnread ? (incident.unreadSinceMs ?? nowMs) : undefined };
}
