/** Delivers incidents to one receiver. An alert counts as sent only when the receiver has accepted it. */
import { joinMessages, msg, t, type Message } from "../../base/message.ts";
import type { WebhookFailure } from "../../io/network/http/webhook.ts";
import type { Incident, IncidentEvent } from "../../incidents/incident.ts";
import { problemOf } from "../../incidents/track.ts";
import { isSameSymptom, symptomOf } from "../../incidents/symptom.ts";
import { easedSentence, endSentence, unreadSentence, whatEnds, alertText } from "../../incidents/words.ts";
import type { Report } from "../../view/report/report.ts";
import { isUpToUser } from "../../view/separation/knownMerge.ts";
import { alertFinding, labelsOf, type Alert } from "./formats.ts";
import type { Receiver } from "./receivers.ts";
import type { AlertOwner } from "./clusterLabel.ts";
import type { EarlierAlert } from "./earlierAlerts.ts";

/** Pauses after the first failures in a row. */
const PAUSES_MS = [1_000, 5_000, 20_000];
/** The pause after further failures, and between repeats for a receiver that keeps alerts. */
const REPEAT_MS = 60_000;
/** New words reach such a receiver sooner, since somebody may be reading the old advice. */
const REWORD_MS = 5_000;
const RETRY_AFTER_MAX_MS = 3_600_000;
/** Long, so that an alert doesn't look resolved just because Lanekeeper has stopped. */
const LASTS_MS = 24 * 3_600_000;
/** While the receiver is down, older ends are given up. */
const ENDS_MAX = 1_000;
/** An end is repeated for five minutes, so that it reaches every replica. Source: Alertmanager's docs/alerts_api.md. */
const END_REPEATS = { count: 10, everyMs: 30_000 };
/** An inherited alert may be over, and other receivers may know that. By this time we do too. */
const INHERITED_WAIT_MS = 120_000;
/** A receiver that keeps no alerts is told once that an incident waits for vanished members, if it does for this long. */
const WAITING_MS = 60_000;

/** Where and when an event happened. All notifiers get the same, so that their alerts have the same labels. */
export interface EventOrigin {
  readonly owner: AlertOwner;
  /** The name of the pool that shows the event's problem. */
  readonly pool: string;
  readonly atMs: number;
}

interface FiringAlert {
  alert: Alert;
  dueAtMs: number;
  isAccepted: boolean;
  /** The members that no earlier alert of the incident has named, without those that are back. */
  names: readonly string[];
  isWaitTold?: true;
}

interface End {
  readonly alert: Alert;
  dueAtMs: number;
  repeatsLeft: number;
}

type Stored<Entry> = Omit<Entry, "alert"> & { readonly alarm: Alert };

/** What a notifier keeps across a restart. */
export interface StoredAlerts {
  readonly pages: readonly Stored<Omit<FiringAlert, "dueAtMs">>[];
  readonly ends: readonly Stored<End>[];
}

export class Notifier {
  /** By the id of their incident: one for its start, and one for each worsening. */
  private readonly firing = new Map<string, FiringAlert[]>();
  private ends: End[] = [];
  /** The alerts of an earlier process that no cluster has taken back yet. */
  private unclaimed: readonly Omit<FiringAlert, "dueAtMs">[] = [];
  private isSending = false;
  private failures = { count: 0, reason: "", untilMs: 0 };

  constructor(
    private readonly receiver: Omit<Receiver, "list">,
    private readonly warn: (message: string) => void,
    private readonly clock: () => number,
    private readonly clusterName?: string,
    private readonly store: {
      readonly kept?: StoredAlerts | undefined;
      save?(kept: StoredAlerts): void;
    } = {},
  ) {
    this.unclaimed = (store.kept?.pages ?? []).map(({ alarm, ...rest }) => ({ ...rest, alert: alarm }));
    this.ends = (store.kept?.ends ?? []).map(({ alarm, ...rest }) => ({ ...rest, alert: alarm }));
  }

  /** Goes on with the alerts that an earlier process has kept for a cluster, and returns their incidents. */
  restore(isOwn: (incident: Incident) => boolean): Incident[] {
    const incidents = new Map<string, Incident>();
    for (const firing of this.unclaimed) {
      const { incident } = firing.alert;
      if (incident === undefined || !isOwn(incident)) continue;
      incidents.set(incident.id, incident);
      const dueAtMs = firing.isAccepted && this.receiver.ends !== "resolved" ? Infinity : 0;
      this.firing.set(incident.id, [...this.alertsOf(incident), { ...firing, dueAtMs }]);
    }
    this.unclaimed = this.unclaimed.filter(({ alert }) => !incidents.has(alert.incident?.id ?? ""));
    return [...incidents.values()];
  }

  /** Alerts for an open incident that this receiver has never had, as when an earlier watcher had no webhook. */
  catchUp(incident: Incident, report: Report, origin: EventOrigin): void {
    if (this.firing.has(incident.id)) return;
    const problem = problemOf(incident, report);
    const isKnown = problem && incident.symptoms.some((known) => isSameSymptom(known, symptomOf(problem)));
    if (problem && isKnown) this.handle({ kind: "opened", incident, problem }, report, origin);
  }

  handle(event: IncidentEvent, report: Report, { owner, pool, atMs }: EventOrigin): void {
    const { incident } = event;
    if (event.kind === "ended") return this.end(event);
    if (event.kind === "eased") return this.ease(event);
    if (event.kind !== "opened" && event.kind !== "worsened") return;
    // Replaced data may be all that shows of a merge with a lone server.
    const isOfMerge = incident.topic === "merge" || event.problem.kind === "replacedData";
    if (!isOfMerge && !this.receiver.wantsTrouble) return;

    const finding = alertFinding(event.problem, report, incident.startedAtMs);
    const labels = this.unusedLabels(labelsOf(owner.label, pool, finding), incident, atMs);
    const text = this.textAbout(pool, alertText(event.problem, report));
    const alert = { pool, text, finding, labels, owner, incident, startsAtMs: atMs, endsAtMs: 0 };

    const others = this.alertsOf(incident).filter((firing) => !isSameAlert(firing.alert.labels, labels));
    const told = new Set(others.flatMap(({ names }) => names));
    const names = symptomOf(event.problem).names.filter((name) => !told.has(name));
    this.firing.set(incident.id, [...others, { alert, dueAtMs: 0, isAccepted: false, names }]);
    // An earlier incident's end, sent late, would resolve this one.
    this.ends = this.ends.filter((end) => !isSameAlert(end.alert.labels, labels));
    this.save();
  }

  /** Sends a message that belongs to no incident, once. */
  announce(alert: Alert): void {
    if (!this.receiver.wantsTrouble) return;
    this.ends = [...this.ends, { alert, dueAtMs: 0, repeatsLeft: 0 }].slice(-ENDS_MAX);
    this.save();
  }

  /** Takes over an alert that an earlier process has left with any of the receivers. */
  inherit(alert: EarlierAlert): void {
    const { incident } = alert;
    const dueAtMs = this.receiver.ends === "resolved" ? this.clock() + INHERITED_WAIT_MS : Infinity;
    this.firing.set(incident.id, [
      ...this.alertsOf(incident),
      { alert, dueAtMs, isAccepted: true, names: [] },
    ]);
  }

  /** Whether an open incident has this alert. */
  has(labels: Alert["labels"]): boolean {
    return [...this.firing.values(), this.unclaimed]
      .flat()
      .some(({ alert }) => isSameAlert(alert.labels, labels));
  }

  /** Gives an open incident's alerts their current words, and the current marks of their cluster. */
  reword(incident: Incident, report: Report, owner: AlertOwner): void {
    const ending = incident.unreadSinceMs === undefined ? undefined : whatEnds(incident, report);
    const unread = joinMessages([msg`${unreadSentence(incident)}.`, ending ?? ""]);
    if (ending !== undefined && this.clock() - (incident.unreadSinceMs ?? Infinity) >= WAITING_MS)
      this.tellOfWait(incident, unread);
    const problem = problemOf(incident, report);
    if (problem?.merge && isUpToUser(problem.merge.separation))
      this.tellOfWait(incident, alertText(problem, report));

    for (const firing of this.alertsOf(incident).filter(({ isAccepted }) => isAccepted)) {
      const { pool } = firing.alert;
      const last =
        problem === undefined ? firing.alert.text : this.textAbout(pool, alertText(problem, report));
      const text = incident.unreadSinceMs === undefined ? last : this.textAbout(pool, unread);
      if (text !== firing.alert.text && this.receiver.ends === "resolved")
        firing.dueAtMs = Math.min(firing.dueAtMs, this.clock() + REWORD_MS);
      firing.alert = { ...firing.alert, text, incident, ...(owner.marks.length > 0 && { owner }) };
    }
  }

  /** Sends all that is due, one by one, until a request fails. */
  async flush(): Promise<void> {
    if (this.isSending) return;
    this.isSending = true;
    while (this.clock() >= this.failures.untilMs && (await this.sendNext())) this.save();
    this.isSending = false;
  }

  private textAbout(pool: string, words: Message): string {
    return t`${this.clusterName ?? pool}: ${words}`;
  }

  private alertsOf({ id }: Incident): FiringAlert[] {
    return this.firing.get(id) ?? [];
  }

  /** Alertmanager notifies only for new labels. A merge that becomes certain stays one alert, as it was released. */
  private unusedLabels(labels: Alert["labels"], incident: Incident, atMs: number): Alert["labels"] {
    const isOwn = this.alertsOf(incident).some(({ alert }) => isSameAlert(alert.labels, labels));
    if (!this.has(labels) || (isOwn && incident.topic === "merge")) return labels;
    return { ...labels, finding: `${labels["finding"]}@${atMs}` };
  }

  private end(event: IncidentEvent & { kind: "ended" }): void {
    const { incident } = event;
    const alerts = this.alertsOf(incident);
    this.firing.delete(incident.id);

    for (const { alert } of alerts.filter(({ isAccepted }) => !isAccepted))
      this.warn(
        `an alert was never delivered to ${this.receiver.name}, and its cause is over: ${alert.text}`,
      );

    this.tell(endSentence(event), alerts, alerts[0], true);
  }

  /** Ends the alerts that were only about these servers. One alert always stays for the rest of the incident. */
  private ease(event: IncidentEvent & { kind: "eased" }): void {
    const alerts = this.alertsOf(event.incident);
    const named = alerts.filter(({ names }) => names.length > 0);
    for (const firing of named) firing.names = firing.names.filter((name) => !event.names.includes(name));

    const over = named
      .filter(({ names, isAccepted }) => isAccepted && names.length === 0)
      .slice(0, alerts.length - 1);
    if (over.length > 0)
      this.firing.set(
        event.incident.id,
        alerts.filter((firing) => !over.includes(firing)),
      );
    this.tell(easedSentence(event), over, alerts[0]);
  }

  /** Says once that an incident may not end unless the user answers. */
  private tellOfWait({ id }: Incident, words: Message): void {
    const [first] = this.firing.get(id) ?? [];
    if (first === undefined || first.isWaitTold) return;

    first.isWaitTold = true;
    this.tell(words, [], first);
  }

  /** A receiver that keeps alerts resolves those that are `over`. Another gets one message, as a sequel to `first`. */
  private tell(
    words: Message,
    over: readonly FiringAlert[],
    first: FiringAlert | undefined,
    isEnd?: true,
  ): void {
    const sequel = first ? [first] : [];
    const told = {
      resolved: over,
      posted: sequel,
      marked: isEnd && over.some(({ isAccepted }) => isAccepted) ? sequel : [],
    }[this.receiver.ends];
    const ends = told.map(({ alert }) => ({
      alert: {
        ...alert,
        text: this.textAbout(alert.pool, words),
        endsAtMs: this.clock(),
        ...(isEnd && { isEnd }),
      },
      dueAtMs: 0,
      repeatsLeft: this.receiver.ends === "resolved" ? END_REPEATS.count : 0,
    }));
    this.ends = [...this.ends, ...ends].slice(-ENDS_MAX);
    this.save();
  }

  private save(): void {
    const alerts = [...this.firing.values()].flat().map(({ dueAtMs: _due, ...firing }) => firing);
    this.store.save?.({
      pages: [...this.unclaimed, ...alerts].map(({ alert, ...rest }) => ({ ...rest, alarm: alert })),
      ends: this.ends.map(({ alert, ...rest }) => ({ ...rest, alarm: alert })),
    });
  }

  /** Returns whether anything was accepted. Merges come first, and ends last. */
  private async sendNext(): Promise<boolean> {
    const nowMs = this.clock();
    const due = [...this.firing.values()].flat().filter(({ dueAtMs }) => dueAtMs <= nowMs);
    const firing = due.find(({ alert }) => alert.incident?.topic === "merge") ?? due[0];
    if (firing !== undefined) return this.sendAlert(firing, nowMs);

    const end = this.ends.find(({ dueAtMs }) => dueAtMs <= nowMs);
    return end !== undefined && this.sendEnd(end, nowMs);
  }

  private async sendAlert(firing: FiringAlert, nowMs: number): Promise<boolean> {
    if (!(await this.send({ ...firing.alert, endsAtMs: nowMs + LASTS_MS }))) return false;

    firing.isAccepted = true;
    firing.dueAtMs = this.receiver.ends === "resolved" ? nowMs + REPEAT_MS : Infinity;
    return true;
  }

  private async sendEnd(end: End, nowMs: number): Promise<boolean> {
    if (!(await this.send(end.alert))) return false;

    if (end.repeatsLeft === 0) this.ends = this.ends.filter((other) => other !== end);
    end.repeatsLeft -= 1;
    end.dueAtMs = nowMs + END_REPEATS.everyMs;
    return true;
  }

  private async send(alert: Alert): Promise<boolean> {
    const sent = await this.receiver.send(alert);
    if (!sent.ok) {
      this.pause(alert.pool, sent.error);
      return false;
    }

    if (this.failures.count > 0)
      this.warn(`${this.receiver.name} has now accepted the alert for ${alert.pool}`);
    this.failures = { count: 0, reason: "", untilMs: 0 };
    return true;
  }

  private pause(pool: string, { reason, advice = "", retryAfterMs }: WebhookFailure): void {
    const { count, reason: before } = this.failures;
    const pauseMs = Math.max(PAUSES_MS[count] ?? REPEAT_MS, Math.min(retryAfterMs, RETRY_AFTER_MAX_MS));
    this.failures = { count: count + 1, reason, untilMs: this.clock() + pauseMs };
    if (reason === before) return;

    const refusal = `${this.receiver.name} didn't accept the alert for ${pool}: ${reason}.`;
    this.warn(`${refusal} Lanekeeper keeps trying. ${advice}`.trimEnd());
  }
}

export function isSameAlert(a: Alert["labels"], b: Alert["labels"]): boolean {
  return ["cluster", "pool", "finding"].every((name) => a[name] === b[name]);
}
