/**
 * Turns the reports of one cluster into incidents. Pages, notifications and a watch's lines are its events.
 *
 *     srv-1 of ams is down       opened
 *     ams has no leader          worsened
 *     ams has lost its quorum    changed
 *     our certificate expires    unread, and a second incident opens: we are blind
 *     ams is read as good        ended
 */
import type { Message } from "../../base/message.ts";
import { countsServers } from "../findingKinds.ts";
import type { Check } from "../report/parts.ts";
import type { Problem, Report } from "../report/report.ts";
import { readingsBehind, recoveryOf, type Reading } from "./recovery.ts";
import {
  arePlacedAlike,
  isOneTrouble,
  isOutage,
  isSame,
  isWorse,
  symptomOf,
  type Symptom,
  type Topic,
} from "./symptom.ts";

export interface Incident {
  readonly id: string;
  /** The `Tracking.watch` that opened it. */
  readonly watch: string;
  /** That of its first symptom. */
  readonly topic: Topic;
  /** The worst that it has been, such as `Quorum lost in ams`. */
  readonly label: Message;
  readonly startedAtMs: number;
  /** It ends with the last of them. */
  readonly symptoms: readonly Tracked[];
  /** Set while nothing shows it, but what would isn't read. */
  readonly unreadSinceMs?: number | undefined;
}

export interface Tracked extends Symptom {
  readonly needs: readonly Reading[];
  readonly goodSinceMs?: number | undefined;
  /** An earlier process saw it, and this one hasn't yet. */
  readonly isInherited?: boolean;
}

export type IncidentEvent =
  | {
      readonly kind: "opened" | "worsened" | "changed";
      readonly incident: Incident;
      readonly problem: Problem;
    }
  | { readonly kind: "unread"; readonly incident: Incident }
  /** `endedAtMs` is when it was first read as good. */
  | { readonly kind: "ended"; readonly incident: Incident; readonly endedAtMs: number };

export interface Tracking {
  /** Tells this cluster from others, also after a restart. */
  readonly watch: string;
  readonly open: readonly Incident[];
  /** What hasn't lasted long enough to count. */
  readonly pending: readonly Pending[];
  /** The rows that were once read without a gap. A gap in any other is a limit of the source, and no loss. */
  readonly rowsRead: readonly Check[];
}

interface Pending extends Symptom {
  readonly sinceMs: number;
}

/** How long a problem must last. A detector has already waited out an election or a restart; a bare state hasn't. */
const WAIT_MS = { merge: 0, finding: 5_000, state: 20_000, silence: 15_000, lostSource: 25_000 } as const;
/** How long a symptom must be read as good. After a start, some detectors need a minute to find theirs again. */
const GOOD_MS = { trouble: 30_000, merge: 60_000, inherited: 90_000 } as const;
/** While a source is unread, symptoms can only add up. */
const SYMPTOMS_MAX = 50;

export function startTracking(watch: string): Tracking {
  return { watch, open: [], pending: [], rowsRead: [] };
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

    const own = incidents.find((incident) => belongsTo(incident, symptom));
    if (own === undefined && (isExplained(problem, incidents) || isAftermath(symptom, incidents, report)))
      continue;

    const earlier = before.pending.filter((each) => isOneTrouble(each, symptom));
    const sinceMs = Math.min(nowMs, ...earlier.map((each) => each.sinceMs));
    if (nowMs - sinceMs < waitFor(problem, symptom, own)) {
      pending.push({ ...symptom, sinceMs });
      continue;
    }

    const tracked = { ...symptom, needs: readingsBehind(problem, report) };
    const start = { id: `${watch} ${nowMs}-${open.size}`, watch, startedAtMs: sinceMs };
    const event = own === undefined ? begin(start, tracked, problem) : addTo(own, tracked, problem);
    open.set(event.incident.id, event.incident);
    // Two servers that fail together are one piece of news.
    const isTold = events.some(({ kind, incident }) => kind !== "changed" && incident.id === own?.id);
    events.push(isTold ? { kind: "changed", incident: event.incident, problem } : event);
  }

  const lasting: Incident[] = [];
  for (const known of open.values()) {
    const incident = readAgain(known, report, nowMs);
    if (incident.symptoms.length > 0) lasting.push(incident);
    else if (pending.some((each) => belongsTo(known, each))) lasting.push(known);
    else events.push(end(known, nowMs));

    if (incident.unreadSinceMs !== undefined && known.unreadSinceMs === undefined)
      events.push({ kind: "unread", incident });
  }

  return {
    tracking: { watch, open: lasting, pending, rowsRead: withRowsRead(before.rowsRead, report) },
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

/** Takes over the incidents of an earlier process, or of a source that has turned out to be of this cluster. */
export function inherit(tracking: Tracking, incidents: readonly Incident[]): Tracking {
  const unknown = incidents.filter(({ id }) => !tracking.open.some((known) => known.id === id));
  const inherited = unknown.map((incident) => ({
    ...incident,
    symptoms: incident.symptoms.map((each) => ({ ...each, goodSinceMs: undefined, isInherited: true })),
  }));
  return { ...tracking, open: [...tracking.open, ...inherited] };
}

/** Every error does, any merge that is at least likely, and a source that doesn't answer. */
export function opensIncident(
  { kind, subkind, status, check, finding }: Problem,
  rowsRead: readonly Check[] = [],
): boolean {
  if (status === "unchecked")
    return (
      kind === "silent" ||
      kind === "unheard" ||
      subkind === "unreached" ||
      (kind !== "waiting" && rowsRead.includes(check))
    );
  return status === "error" || (kind === "merge" && finding?.certainty !== "possible");
}

function withRowsRead(known: readonly Check[], { rows }: Report): Check[] {
  const read = rows.filter((row) => [row, ...row.problems].every(({ status }) => status !== "unchecked"));
  return [...new Set([...known, ...read.map(({ check }) => check)])];
}

function belongsTo({ symptoms }: Incident, symptom: Symptom): boolean {
  return symptoms.some((known) => isOneTrouble(known, symptom));
}

/** Whether the problem's cause is an open incident. The effect then gets its own only if it outlasts that. */
function isExplained({ explainedBy }: Problem, incidents: readonly Incident[]): boolean {
  return explainedBy !== undefined && incidents.some((each) => belongsTo(each, symptomOf(explainedBy)));
}

/** Whether an outage in the same place has only just ended. Its clients and our sources need time to catch up. */
function isAftermath(symptom: Symptom, incidents: readonly Incident[], report: Report): boolean {
  if (symptom.topic !== "members" && symptom.topic !== "blind") return false;
  return incidents.some(({ symptoms }) => {
    const outages = symptoms.filter((known) => isOutage(known) && arePlacedAlike(known, symptom));
    return outages.length > 0 && outages.every((known) => recoveryOf(known, report) === "good");
  });
}

function waitFor(
  { kind, status, finding, live }: Problem,
  { topic }: Symptom,
  own: Incident | undefined,
): number {
  if (topic === "merge" || topic === "nearMerge") return WAIT_MS.merge;
  if (status === "unchecked") return kind === "silent" ? WAIT_MS.silence : WAIT_MS.lostSource;

  // The WAN pool loses the servers of a dead datacenter one by one, so its first count is too high.
  const isRecount =
    own?.symptoms.some(isOutage) && live?.view.info.poolType === "wan" && countsServers(live.finding);
  if (isRecount) return WAIT_MS.state;
  return finding !== undefined || kind === "election" ? WAIT_MS.finding : WAIT_MS.state;
}

function begin(
  start: Pick<Incident, "id" | "watch" | "startedAtMs">,
  symptom: Tracked,
  problem: Problem,
): IncidentEvent {
  const incident = { ...start, topic: symptom.topic, label: problem.label, symptoms: [symptom] };
  return { kind: "opened", incident, problem };
}

function addTo(known: Incident, symptom: Tracked, problem: Problem): IncidentEvent {
  const kind = isWorse(symptom, known.symptoms) ? "worsened" : "changed";
  // "Quorum lost" says more than "no leader", but the last server to come back doesn't rename the outage.
  const saysMore =
    isOutage(symptom) && known.symptoms.every(({ names }) => names.length < symptom.names.length);
  const label = kind === "worsened" || saysMore ? problem.label : known.label;
  const symptoms = [...known.symptoms.slice(0, SYMPTOMS_MAX - 1), symptom];
  return { kind, incident: { ...known, label, symptoms }, problem };
}

function end(incident: Incident, nowMs: number): IncidentEvent {
  const endedAtMs = Math.max(...incident.symptoms.map(({ goodSinceMs = nowMs }) => goodSinceMs));
  return { kind: "ended", incident, endedAtMs };
}

/** Drops the symptoms that have been good for long enough. One that returns after that is news again. */
function readAgain(incident: Incident, report: Report, nowMs: number): Incident {
  const states = incident.symptoms.map((symptom) => recoveryOf(symptom, report));
  const symptoms = incident.symptoms.flatMap((symptom, at): Tracked | [] => {
    if (states[at] === "bad") return { ...symptom, goodSinceMs: undefined, isInherited: false };
    if (states[at] === "unread") return { ...symptom, goodSinceMs: undefined };

    const { goodSinceMs = nowMs, isInherited, topic } = symptom;
    const usualMs = topic === "merge" ? GOOD_MS.merge : GOOD_MS.trouble;
    return nowMs - goodSinceMs >= (isInherited ? GOOD_MS.inherited : usualMs)
      ? []
      : { ...symptom, goodSinceMs };
  });

  const isUnread = states.includes("unread") && !states.includes("bad");
  return { ...incident, symptoms, unreadSinceMs: isUnread ? (incident.unreadSinceMs ?? nowMs) : undefined };
}
