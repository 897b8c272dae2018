/** Delivers incidents to the webhook. An alarm counts as sent only when the receiver has accepted it. */
import { t } from "../../../base/message.ts";
import type { Incident, IncidentEvent } from "../../../view/incidents/incident.ts";
import { problemOf } from "../../../view/incidents/track.ts";
import { endSentence, unreadSentence, withStep } from "../../../view/incidents/words.ts";
import type { Problem, Report } from "../../../view/report/report.ts";
import { alarmFinding, labelsOf, type Alarm } from "./alarmFormats.ts";
import type { AlarmReceiver } from "./alarmReceiver.ts";
import type { EarlierAlert } from "./earlierAlerts.ts";

/** Pauses after the first failures in a row. */
const PAUSES_MS = [1_000, 5_000, 20_000];
/** The pause after further failures, and between repeats for a receiver that keeps alarms. */
const REPEAT_MS = 60_000;
/** New words reach such a receiver sooner, since somebody may be reading the old advice. */
const REWORD_MS = 5_000;
const RETRY_AFTER_MAX_MS = 3_600_000;
/** Long, so that an alarm doesn't look resolved just because Lanekeeper has stopped. */
const LASTS_MS = 24 * 3_600_000;
/** While the receiver is down, older ends are given up. */
const ENDS_MAX = 1_000;

interface Page {
  alarm: Alarm;
  dueAtMs: number;
  isAccepted: boolean;
}

export class Pager {
  /** By the id of their incident: one for its start, and one for each worsening. */
  private readonly pages = new Map<string, Page[]>();
  private ends: Alarm[] = [];
  private isSending = false;
  private failures = { count: 0, reason: "", untilMs: 0 };

  constructor(
    private readonly receiver: Omit<AlarmReceiver, "list">,
    private readonly warn: (message: string) => void,
    private readonly clock: () => number,
  ) {}

  /** `pool` is the name of the pool that shows the event's problem. */
  handle(event: IncidentEvent, report: Report, pool: string): void {
    const { incident } = event;
    if (event.kind === "ended") return this.end(event);
    if (event.kind !== "opened" && event.kind !== "worsened") return;
    if (incident.topic !== "merge" && !this.receiver.wantsTrouble) return;

    const finding = alarmFinding(event.problem, report, incident.startedAtMs);
    const labels = this.unusedLabels(labelsOf(pool, finding), incident);
    const text = pageText(pool, event.problem, report);
    const alarm = { pool, text, finding, labels, incident, startsAtMs: this.clock(), endsAtMs: 0 };

    const others = this.pagesOf(incident).filter((page) => !isSameAlert(page.alarm.labels, labels));
    this.pages.set(incident.id, [...others, { alarm, dueAtMs: 0, isAccepted: false }]);
    // An earlier incident's end, sent late, would resolve this one.
    this.ends = this.ends.filter((end) => !isSameAlert(end.labels, labels));
  }

  /** Takes over an alert that an earlier process has left with the receiver. */
  inherit(alarm: EarlierAlert): void {
    const { incident } = alarm;
    this.pages.set(incident.id, [...this.pagesOf(incident), { alarm, dueAtMs: 0, isAccepted: true }]);
  }

  /** Whether an open incident has this alert. */
  has(labels: Alarm["labels"]): boolean {
    return [...this.pages.values()].flat().some(({ alarm }) => isSameAlert(alarm.labels, labels));
  }

  /** Gives an open incident's alerts their current words. */
  reword(incident: Incident, report: Report): void {
    for (const page of this.pagesOf(incident).filter(({ isAccepted }) => isAccepted)) {
      const { pool } = page.alarm;
      const problem = problemOf(incident, report);
      const last = problem === undefined ? page.alarm.text : pageText(pool, problem, report);
      const text = incident.unreadSinceMs === undefined ? last : t`${pool}: ${unreadSentence(incident)}`;
      if (text !== page.alarm.text && this.receiver.ends === "resolved")
        page.dueAtMs = Math.min(page.dueAtMs, this.clock() + REWORD_MS);
      page.alarm = { ...page.alarm, text, incident };
    }
  }

  /** Sends all that is due, one by one, until a request fails. */
  async flush(): Promise<void> {
    if (this.isSending) return;
    this.isSending = true;
    while (this.clock() >= this.failures.untilMs && (await this.sendNext()));
    this.isSending = false;
  }

  private pagesOf({ id }: Incident): Page[] {
    return this.pages.get(id) ?? [];
  }

  /** Alertmanager notifies only for new labels. A merge that becomes certain stays one alert, as it was released. */
  private unusedLabels(labels: Alarm["labels"], incident: Incident): Alarm["labels"] {
    const isOwn = this.pagesOf(incident).some(({ alarm }) => isSameAlert(alarm.labels, labels));
    if (!this.has(labels) || (isOwn && incident.topic === "merge")) return labels;
    return { ...labels, finding: `${labels["finding"]}@${this.clock()}` };
  }

  private end(event: IncidentEvent & { kind: "ended" }): void {
    const { incident } = event;
    const pages = this.pagesOf(incident);
    this.pages.delete(incident.id);

    for (const { alarm } of pages.filter(({ isAccepted }) => !isAccepted))
      this.warn(`an alarm was never delivered, and its cause is over: ${alarm.text}`);

    const told = { resolved: pages, posted: pages.slice(0, 1), untold: [] }[this.receiver.ends];
    const ends = told.map(({ alarm }) => ({
      ...alarm,
      text: t`${alarm.pool}: ${endSentence(event)}`,
      endsAtMs: this.clock(),
    }));
    this.ends = [...this.ends, ...ends].slice(-ENDS_MAX);
  }

  /** Returns whether anything was accepted. Merges come first, and ends last. */
  private async sendNext(): Promise<boolean> {
    const nowMs = this.clock();
    const due = [...this.pages.values()].flat().filter(({ dueAtMs }) => dueAtMs <= nowMs);
    const page = due.find(({ alarm }) => alarm.incident?.topic === "merge") ?? due[0];
    const alarm = page === undefined ? this.ends[0] : { ...page.alarm, endsAtMs: nowMs + LASTS_MS };
    if (alarm === undefined) return false;

    const sent = await this.receiver.send(alarm);
    if (!sent.ok) {
      this.pause(alarm.pool, sent.error.reason, sent.error.retryAfterMs);
      return false;
    }

    if (this.failures.count > 0) this.warn(`the webhook has now accepted the alarm for ${alarm.pool}`);
    this.failures = { count: 0, reason: "", untilMs: 0 };
    this.ends = this.ends.filter((end) => end !== alarm);
    if (page !== undefined) {
      page.isAccepted = true;
      page.dueAtMs = this.receiver.ends === "resolved" ? nowMs + REPEAT_MS : Infinity;
    }
    return true;
  }

  private pause(pool: string, reason: string, retryAfterMs: number): void {
    const { count, reason: before } = this.failures;
    const pauseMs = Math.max(PAUSES_MS[count] ?? REPEAT_MS, Math.min(retryAfterMs, RETRY_AFTER_MAX_MS));
    this.failures = { count: count + 1, reason, untilMs: this.clock() + pauseMs };
    if (reason !== before)
      this.warn(`the webhook didn't accept the alarm for ${pool}: ${reason}. Lanekeeper keeps trying.`);
  }
}

function pageText(pool: string, problem: Problem, report: Report): string {
  return t`${pool}: ${withStep(problem, report)}`;
}

function isSameAlert(a: Alarm["labels"], b: Alarm["labels"]): boolean {
  return a["pool"] === b["pool"] && a["finding"] === b["finding"];
}
