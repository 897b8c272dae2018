/** Delivers incidents to one webhook. An alarm counts as sent only when the receiver has accepted it. */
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
/** The pause after further failures, and between repeats for a receiver that keeps alarms. */
const REPEAT_MS = 60_000;
/** New words reach such a receiver sooner, since somebody may be reading the old advice. */
const REWORD_MS = 5_000;
const RETRY_AFTER_MAX_MS = 3_600_000;
/** Long, so that an alarm doesn't look resolved just because Lanekeeper has stopped. */
const LASTS_MS = 24 * 3_600_000;
/** While the receiver is down, older ends are given up. */
const ENDS_MAX = 1_000;
/** An end is repeated for five minutes, so that it reaches every replica. Source: Alertmanager's docs/alerts_api.md. */
const END_REPEATS = { count: 10, everyMs: 30_000 };
/** An inherited alert may be over, and other receivers may know that. By this time we do too. */
const INHERITED_WAIT_MS = 120_000;
/** A receiver that keeps no alarms is told once that an incident waits for vanished members, if it does for this long. */
const WAITING_MS = 60_000;

/** Where and when an event happened. All pagers get the same, so that their alerts have the same labels. */
export interface EventOrigin {
  readonly owner: AlertOwner;
  /** The name of the pool that shows the event's problem. */
  readonly pool: string;
  readonly atMs: number;
}

interface Page {
  alarm: Alert;
  dueAtMs: number;
  isAccepted: boolean;
  /** The members that no earlier page of the incident has named, without those that are back. */
  names: readonly string[];
  isWaitTold?: true;
}

interface End {
  readonly alarm: Alert;
  dueAtMs: number;
  repeatsLeft: number;
}

/** What a pager keeps across a restart. */
export interface StoredAlerts {
  readonly pages: readonly Omit<Page, "dueAtMs">[];
  readonly ends: readonly End[];
}

export class Notifier {
  /** By the id of their incident: one for its start, and one for each worsening. */
  private readonly pages = new Map<string, Page[]>();
  private ends: End[] = [];
  /** The pages of an earlier process that no cluster has taken back yet. */
  private unclaimed: StoredAlerts["pages"] = [];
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
    this.unclaimed = store.kept?.pages ?? [];
    this.ends = [...(store.kept?.ends ?? [])];
  }

  /** Goes on with the pages that an earlier process has kept for a cluster, and returns their incidents. */
  restore(isOwn: (incident: Incident) => boolean): Incident[] {
    const incidents = new Map<string, Incident>();
    for (const page of this.unclaimed) {
      const { incident } = page.alarm;
      if (incident === undefined || !isOwn(incident)) continue;
      incidents.set(incident.id, incident);
      const dueAtMs = page.isAccepted && this.receiver.ends !== "resolved" ? Infinity : 0;
      this.pages.set(incident.id, [...this.pagesOf(incident), { ...page, dueAtMs }]);
    }
    this.unclaimed = this.unclaimed.filter(({ alarm }) => !incidents.has(alarm.incident?.id ?? ""));
    return [...incidents.values()];
  }

  /** Pages for an open incident that this receiver has never had, as when an earlier watcher had no webhook. */
  catchUp(incident: Incident, report: Report, origin: EventOrigin): void {
    if (this.pages.has(incident.id)) return;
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
    const alarm = { pool, text, finding, labels, owner, incident, startsAtMs: atMs, endsAtMs: 0 };

    const others = this.pagesOf(incident).filter((page) => !isSameAlert(page.alarm.labels, labels));
    const told = new Set(others.flatMap(({ names }) => names));
    const names = symptomOf(event.problem).names.filter((name) => !told.has(name));
    this.pages.set(incident.id, [...others, { alarm, dueAtMs: 0, isAccepted: false, names }]);
    // An earlier incident's end, sent late, would resolve this one.
    this.ends = this.ends.filter((end) => !isSameAlert(end.alarm.labels, labels));
    this.save();
  }

  /** Sends a message that belongs to no incident, once. */
  announce(alarm: Alert): void {
    if (!this.receiver.wantsTrouble) return;
    this.ends = [...this.ends, { alarm, dueAtMs: 0, repeatsLeft: 0 }].slice(-ENDS_MAX);
    this.save();
  }

  /** Takes over an alert that an earlier process has left with any of the receivers. */
  inherit(alarm: EarlierAlert): void {
    const { incident } = alarm;
    const dueAtMs = this.receiver.ends === "resolved" ? this.clock() + INHERITED_WAIT_MS : Infinity;
    this.pages.set(incident.id, [...this.pagesOf(incident), { alarm, dueAtMs, isAccepted: true, names: [] }]);
  }

  /** Whether an open incident has this alert. */
  has(labels: Alert["labels"]): boolean {
    return [...this.pages.values(), this.unclaimed]
      .flat()
      .some(({ alarm }) => isSameAlert(alarm.labels, labels));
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

    for (const page of this.pagesOf(incident).filter(({ isAccepted }) => isAccepted)) {
      const { pool } = page.alarm;
      const last = problem === undefined ? page.alarm.text : this.textAbout(pool, alertText(problem, report));
      const text = incident.unreadSinceMs === undefined ? last : this.textAbout(pool, unread);
      if (text !== page.alarm.text && this.receiver.ends === "resolved")
        page.dueAtMs = Math.min(page.dueAtMs, this.clock() + REWORD_MS);
      page.alarm = { ...page.alarm, text, incident, ...(owner.marks.length > 0 && { owner }) };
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

  private pagesOf({ id }: Incident): Page[] {
    return this.pages.get(id) ?? [];
  }

  /** Alertmanager notifies only for new labels. A merge that becomes certain stays one alert, as it was released. */
  private unusedLabels(labels: Alert["labels"], incident: Incident, atMs: number): Alert["labels"] {
    const isOwn = this.pagesOf(incident).some(({ alarm }) => isSameAlert(alarm.labels, labels));
    if (!this.has(labels) || (isOwn && incident.topic === "merge")) return labels;
    return { ...labels, finding: `${labels["finding"]}@${atMs}` };
  }

  private end(event: IncidentEvent & { kind: "ended" }): void {
    const { incident } = event;
    const pages = this.pagesOf(incident);
    this.pages.delete(incident.id);

    for (const { alarm } of pages.filter(({ isAccepted }) => !isAccepted))
      this.warn(
        `an alarm was never delivered to ${this.receiver.name}, and its cause is over: ${alarm.text}`,
      );

    this.tell(endSentence(event), pages, pages[0], true);
  }

  /** Ends the pages that were only about these servers. One page always stays for the rest of the incident. */
  private ease(event: IncidentEvent & { kind: "eased" }): void {
    const pages = this.pagesOf(event.incident);
    const named = pages.filter(({ names }) => names.length > 0);
    for (const page of named) page.names = page.names.filter((name) => !event.names.includes(name));

    const over = named
      .filter(({ names, isAccepted }) => isAccepted && names.length === 0)
      .slice(0, pages.length - 1);
    if (over.length > 0)
      this.pages.set(
        event.incident.id,
        pages.filter((page) => !over.includes(page)),
      );
    this.tell(easedSentence(event), over, pages[0]);
  }

  /** Says once that an incident may not end unless the user answers. */
  private tellOfWait({ id }: Incident, words: Message): void {
    const [first] = this.pages.get(id) ?? [];
    if (first === undefined || first.isWaitTold) return;

    first.isWaitTold = true;
    this.tell(words, [], first);
  }

  /** A receiver that keeps alarms resolves those that are `over`. Another gets one message, as a sequel to `first`. */
  private tell(words: Message, over: readonly Page[], first: Page | undefined, isEnd?: true): void {
    const sequel = first ? [first] : [];
    const told = {
      resolved: over,
      posted: sequel,
      marked: isEnd && over.some(({ isAccepted }) => isAccepted) ? sequel : [],
    }[this.receiver.ends];
    const ends = told.map(({ alarm }) => ({
      alarm: {
        ...alarm,
        text: this.textAbout(alarm.pool, words),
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
    const pages = [...this.pages.values()].flat().map(({ dueAtMs: _due, ...page }) => page);
    this.store.save?.({ pages: [...this.unclaimed, ...pages], ends: this.ends });
  }

  /** Returns whether anything was accepted. Merges come first, and ends last. */
  private async sendNext(): Promise<boolean> {
    const nowMs = this.clock();
    const due = [...this.pages.values()].flat().filter(({ dueAtMs }) => dueAtMs <= nowMs);
    const page = due.find(({ alarm }) => alarm.incident?.topic === "merge") ?? due[0];
    if (page !== undefined) return this.sendPage(page, nowMs);

    const end = this.ends.find(({ dueAtMs }) => dueAtMs <= nowMs);
    return end !== undefined && this.sendEnd(end, nowMs);
  }

  private async sendPage(page: Page, nowMs: number): Promise<boolean> {
    if (!(await this.send({ ...page.alarm, endsAtMs: nowMs + LASTS_MS }))) return false;

    page.isAccepted = true;
    page.dueAtMs = this.receiver.ends === "resolved" ? nowMs + REPEAT_MS : Infinity;
    return true;
  }

  private async sendEnd(end: End, nowMs: number): Promise<boolean> {
    if (!(await this.send(end.alarm))) return false;

    if (end.repeatsLeft === 0) this.ends = this.ends.filter((other) => other !== end);
    end.repeatsLeft -= 1;
    end.dueAtMs = nowMs + END_REPEATS.everyMs;
    return true;
  }

  private async send(alarm: Alert): Promise<boolean> {
    const sent = await this.receiver.send(alarm);
    if (!sent.ok) {
      this.pause(alarm.pool, sent.error);
      return false;
    }

    if (this.failures.count > 0)
      this.warn(`${this.receiver.name} has now accepted the alarm for ${alarm.pool}`);
    this.failures = { count: 0, reason: "", untilMs: 0 };
    return true;
  }

  private pause(pool: string, { reason, advice = "", retryAfterMs }: WebhookFailure): void {
    const { count, reason: before } = this.failures;
    const pauseMs = Math.max(PAUSES_MS[count] ?? REPEAT_MS, Math.min(retryAfterMs, RETRY_AFTER_MAX_MS));
    this.failures = { count: count + 1, reason, untilMs: this.clock() + pauseMs };
    if (reason === before) return;

    const refusal = `${this.receiver.name} didn't accept the alarm for ${pool}: ${reason}.`;
    this.warn(`${refusal} Lanekeeper keeps trying. ${advice}`.trimEnd());
  }
}

export function isSameAlert(a: Alert["labels"], b: Alert["labels"]): boolean {
  return ["cluster", "pool", "finding"].every((name) => a[name] === b[name]);
}
