/**
 * Delivers alerts to one receiver. A message counts as sent only when the receiver has accepted it, and is stored until
 * then. If the receiver is down, all messages wait. If it refuses one, only that one does.
 */
import { t, withoutTechnical, type Message } from "../../base/message.ts";
import { utcText, type Instant } from "../../base/time.ts";
import type { AlertSeverity } from "../../incidents/severity.ts";
import type { SystemClock } from "../../io/clock.ts";
import type { WebhookFailure } from "../../io/network/http/webhook.ts";
import { fingerprintOf, incidentIdOf, isSameAlert, lastsMsOf, type Alert } from "./alert.ts";
import type { Receiver } from "./receivers.ts";

/** Pauses after the first failures in a row. */
const PAUSES_MS = [1_000, 5_000, 20_000];
/** The pause after further failures, and between repeats for Alertmanager. */
const REPEAT_MS = 60_000;
/** A message without an answer may have arrived, and a chat would show each copy. After these pauses, it waits for a sign of life. */
const UNANSWERED_PAUSES_MS = [1, 2, 5, 15, 60].map((minutes) => minutes * 60_000);
const RETRY_AFTER_MAX_MS = 3_600_000;
/** New words reach Alertmanager sooner than a repeat, since somebody may be reading the old advice. */
const REWORD_MS = 5_000;
/** While the receiver is down, older messages are given up. */
const QUEUE_MAX = 1_000;
/** An end is repeated for five minutes, so that it reaches every replica. Source: Alertmanager's docs/alerts_api.md. */
const END_REPEATS = { count: 10, everyMs: 30_000 };
/** Alertmanager notifies nobody of an alert that ends within `group_wait`. So a late one fires for this long. */
const LATE_FIRES_MS = 120_000;
/**
 * A retry that fails right after the receiver has accepted another message is a "strike": the fault is in this message.
 * One with this many strikes is given up once it is this old.
 */
const HOPELESS = { strikes: 3, ageMs: 3_600_000 };

/** What a notifier notes about an alert that fires. It is stored with the alert. */
export interface AlertNotes {
  /** The members that no earlier alert of the incident has named, without those that are back. */
  names: readonly string[];
  isWaitTold?: true;
  /** The symptom that keeps coming back, if the alert says so. */
  flapping?: { readonly key: string; readonly names: readonly string[] };
  /** The end of a flapping alert, which is held back until the symptom has stayed away. */
  heldEnd?: Message | undefined;
}

export interface Entry {
  alert: Alert;
  readonly notes: AlertNotes;
  isAccepted: boolean;
  /** It was read from the store, and isn't sent until a notifier has matched it to a trouble of this process. */
  isUnclaimed: boolean;
  dueAt: Instant;
  repeatsLeft: number;
  readonly order: number;
  readonly addedAt: Instant;
  /** `count`: its failures in a row. `isRetriedEarly`: its next failure is a strike (see `HOPELESS`). */
  failure?: { reason: string; count: number; strikes: number; isRetriedEarly?: true } | undefined;
}

/** The keys are those of the stored format, which calls an alert `alarm`. */
export interface StoredAlerts {
  /** The alerts that fire. */
  readonly pages: readonly (AlertNotes & { readonly alarm: Alert; readonly isAccepted: boolean })[];
  /** The queue: ends, late alerts and notices. */
  readonly ends: readonly { readonly alarm: Alert; readonly repeatsLeft: number }[];
}

export interface AlertStore {
  /** False while another watcher sends to this receiver, and once this one has ended. */
  isSender(): boolean;
  read(): StoredAlerts | undefined;
  write(alerts: StoredAlerts): void;
}

export interface AlertStores {
  storeOf(receiver: Pick<Receiver, "id" | "name">): AlertStore;
}

/** A message that the receiver hasn't accepted. */
export interface Undelivered {
  readonly receiver: Pick<Receiver, "id" | "name" | "format">;
  readonly alert: Alert;
  /** A notice counts as a warning. */
  readonly severity: AlertSeverity;
  readonly reason: string;
  readonly waitedMs: number;
}

export interface OutboxOptions {
  readonly clock: SystemClock;
  readonly warn: (message: string) => void;
  /** Every text begins with it, or else with the pool's name. */
  readonly clusterName?: string | undefined;
  readonly store?: AlertStore | undefined;
  /** Called when the receiver has accepted a message for the first time. */
  readonly onDelivered?: ((alert: Alert) => void) | undefined;
}

export class AlertOutbox {
  firing: readonly Entry[] = [];
  /** False while another watcher sends to this receiver. */
  isSender = false;
  private queue: readonly Entry[] = [];
  private added = 0;
  private isSending = false;
  /** Set while the receiver is down. */
  private outage: { readonly count: number; readonly reason: string; readonly until: Instant } | undefined;

  constructor(
    readonly receiver: Omit<Receiver, "list">,
    private readonly options: OutboxOptions,
  ) {
    this.checkLock();
  }

  /** Takes over the stored messages once no other watcher sends, and leaves them to one that has taken over. */
  checkLock(): void {
    const { store } = this.options;
    const isSender = store?.isSender() ?? true;
    if (isSender === this.isSender) return;
    this.isSender = isSender;

    const { pages = [], ends = [] } = (isSender ? store?.read() : undefined) ?? {};
    // Up to 0.6.0, the end of an alert for single servers had no mark but its date.
    const stored = ends.map(({ alarm, repeatsLeft }) => ({
      ...this.entryOf(
        this.isAlertmanager && alarm.incident && alarm.endsAtMs > 0 ? { ...alarm, isEnd: true } : alarm,
      ),
      repeatsLeft,
    }));
    this.queue = isSender ? [...stored, ...this.queue] : [];
    this.firing = pages.map(({ alarm, isAccepted, ...notes }) => ({
      ...this.entryOf(alarm, notes),
      isAccepted,
      isUnclaimed: true,
      dueAt: isAccepted && !this.isAlertmanager ? Infinity : 0,
    }));
  }

  textAbout(pool: string, words: Message): string {
    return t`${this.options.clusterName ?? pool}: ${words}`;
  }

  fire(alert: Alert, notes?: AlertNotes): void {
    const others = this.firing.filter((entry) => !isSameAlert(entry.alert.labels, alert.labels));
    this.firing = [...others, this.entryOf(alert, notes)];
    this.save();
  }

  /** Takes over an alert that the receiver has already. Alertmanager gets its first repeat after `waitMs`. */
  inherit(alert: Alert, waitMs: number): void {
    const dueAt = this.isAlertmanager ? this.options.clock.now() + waitMs : Infinity;
    this.firing = [...this.firing, { ...this.entryOf(alert), isAccepted: true, dueAt }];
  }

  reword(entry: Entry, alert: Alert): void {
    if (alert.text !== entry.alert.text && this.isAlertmanager)
      entry.dueAt = Math.min(entry.dueAt, this.options.clock.now() + REWORD_MS);
    entry.alert = alert;
  }

  /** Sends a message once. */
  post(alert: Alert): void {
    this.enqueue([this.entryOf(alert)]);
  }

  /** Tells a chat how the trouble of this alert goes on. Other receivers have no place for that. */
  followUp({ alert }: Entry, words: Message): void {
    if (this.receiver.kind === "chat") this.post({ ...alert, text: this.textAbout(alert.pool, words) });
  }

  /** Ends some alerts of a trouble that goes on. Only Alertmanager and PagerDuty keep them one by one. */
  endSome(over: readonly Entry[], words: Message): void {
    this.firing = this.firing.filter((entry) => !over.includes(entry));
    this.enqueue(this.deduplicatesByLabels ? over.map((entry) => this.endOf(entry, words)) : []);
  }

  /** Ends all alerts of a trouble. Those that the receiver has missed are still sent, unless `wasTold` elsewhere. */
  end(over: readonly Entry[], words: Message, wasTold?: (alert: Alert) => boolean): void {
    const missed = over.filter(({ isAccepted, alert }) => !isAccepted && wasTold?.(alert) !== true);
    const threads = Map.groupBy(over, ({ alert }) => this.threadOf(alert));
    const ends = [...threads.values()].flatMap(([first]) => (first ? this.endOf(first, words) : []));

    for (const entry of missed) entry.alert = this.late(entry.alert);
    this.firing = this.firing.filter((entry) => !over.includes(entry));
    this.enqueue([...missed, ...(this.receiver.kind === "chat" ? ends.slice(0, 1) : ends)]);
  }

  get isEmpty(): boolean {
    return this.entries.length === 0;
  }

  get undelivered(): Undelivered[] {
    const { receiver, outage } = this;
    const now = this.options.clock.now();
    return this.entries.flatMap(({ alert, isAccepted, failure, addedAt }) => {
      const reason = (outage ?? failure)?.reason;
      const severity = alert.labels["severity"] === "critical" ? "critical" : "warning";
      return isAccepted || reason === undefined
        ? []
        : { receiver, alert, severity, reason, waitedMs: now - addedAt };
    });
  }

  /** Sends all that is due, one by one. */
  async flush(): Promise<void> {
    if (this.isSending) return;
    this.isSending = true;
    try {
      for (let next = this.nextDue(); next !== undefined; next = this.nextDue()) await this.sendInOrder(next);
    } finally {
      this.isSending = false;
    }
  }

  save(): void {
    if (!this.isSender) return;
    this.options.store?.write({
      pages: this.firing.map(({ alert, isAccepted, notes }) => ({ alarm: alert, isAccepted, ...notes })),
      ends: this.queue.map(({ alert, repeatsLeft }) => ({ alarm: alert, repeatsLeft })),
    });
  }

  private get isAlertmanager(): boolean {
    return this.receiver.kind === "alertmanager";
  }

  /** Whether the receiver knows an alert by its labels, so that a copy does no harm. */
  private get deduplicatesByLabels(): boolean {
    return this.isAlertmanager || this.receiver.kind === "pagerduty";
  }

  private get entries(): Entry[] {
    return [...this.firing.filter(({ isUnclaimed }) => !isUnclaimed), ...this.queue];
  }

  /** The messages of one thread must arrive in their order, or an end would close the wrong alert, or none. */
  private threadOf(alert: Alert): string {
    return (this.deduplicatesByLabels ? undefined : incidentIdOf(alert)) ?? fingerprintOf(alert.labels);
  }

  private entryOf(alert: Alert, notes: AlertNotes = { names: [] }): Entry {
    const addedAt = this.options.clock.now();
    const order = (this.added += 1);
    return { alert, notes, isAccepted: false, isUnclaimed: false, dueAt: 0, repeatsLeft: 0, order, addedAt };
  }

  private endOf({ alert }: Entry, words: Message): Entry {
    const text = this.textAbout(alert.pool, words);
    const end = this.entryOf({ ...alert, text, isEnd: true, endsAtMs: this.options.clock.dateMs() });
    return { ...end, repeatsLeft: this.isAlertmanager ? END_REPEATS.count : 0 };
  }

  /** Without its advice, which may be harmful by now. */
  private late(alert: Alert): Alert {
    const what = withoutTechnical(alert.finding?.sentence ?? alert.text);
    const words = t`This alert is late, and its end follows. At ${utcText(alert.startsAtMs)}: ${what}`;
    return { ...alert, isLate: true, text: this.textAbout(alert.pool, words) };
  }

  private enqueue(entries: readonly Entry[]): void {
    this.queue = [...this.queue, ...entries];
    for (const entry of this.queue.slice(0, -QUEUE_MAX)) this.drop(entry);
    this.save();
  }

  private drop(entry: Entry): void {
    if (!this.queue.includes(entry)) return;
    this.queue = this.queue.filter((other) => other !== entry);
    if (!entry.isAccepted)
      this.options.warn(`a message was never delivered to ${this.receiver.name}: ${entry.alert.text}`);
  }

  /** News comes before retries and repeats. Of news, merges come first, and ends last. */
  private nextDue(): Entry | undefined {
    const now = this.options.clock.now();
    const hasLostLock = this.isSender && this.options.store?.isSender() === false;
    if (hasLostLock || now < (this.outage?.until ?? 0)) return undefined;

    const rankOf = ({ alert, isAccepted, failure }: Entry): number => {
      if (isAccepted) return 3;
      return failure === undefined ? Number(alert.incident?.topic !== "merge" || alert.isEnd === true) : 2;
    };
    return this.entries.filter(({ dueAt }) => dueAt <= now).sort((a, b) => rankOf(a) - rankOf(b))[0];
  }

  /**
   * Sends a message after the earlier ones of its thread, such as an alert before its end. If the receiver refuses an earlier
   * one and accepts this one, the earlier one is given up.
   */
  private async sendInOrder(last: Entry): Promise<void> {
    const thread = this.threadOf(last.alert);
    const isQueued = this.queue.includes(last);
    const earlier = (isQueued ? this.entries : this.queue)
      .filter(
        ({ order, isAccepted, alert }) =>
          order < last.order && !isAccepted && this.threadOf(alert) === thread,
      )
      .sort((a, b) => a.order - b.order);

    for (const entry of earlier) {
      const failure = await this.send(entry);
      if (this.outage !== undefined) return;
      if (isQueued && failure?.cause === "unanswered" && entry.dueAt !== Infinity) {
        last.dueAt = entry.dueAt;
        last.failure ??= { reason: failure.reason, count: 0, strikes: 0 };
      }
      if (last.dueAt > this.options.clock.now()) return;
    }
    if (this.entries.includes(last)) await this.send(last);
  }

  private async send(entry: Entry): Promise<WebhookFailure | undefined> {
    const { alert } = entry;
    const sent = await this.receiver.send(dated(alert, this.options.clock.dateMs()));
    if (sent.ok) this.noteAccepted(entry, alert);
    else this.noteFailed(entry, sent.error);
    return sent.ok ? undefined : sent.error;
  }

  private noteAccepted(entry: Entry, sent: Alert): void {
    const { clock, warn } = this.options;
    const now = clock.now();
    if ((this.outage ?? entry.failure) !== undefined)
      warn(`${this.receiver.name} has now accepted the alert for ${sent.pool}`);
    this.outage = undefined;
    entry.failure = undefined;
    if (!entry.isAccepted) this.options.onDelivered?.(sent);
    entry.isAccepted = true;

    if (this.firing.includes(entry)) entry.dueAt = this.isAlertmanager ? now + REPEAT_MS : Infinity;
    else if (entry.repeatsLeft === 0) this.drop(entry);
    else {
      entry.repeatsLeft -= 1;
      entry.dueAt = now + END_REPEATS.everyMs;
    }

    // The receiver works, so what it has failed at is worth another try now.
    for (const other of this.entries) {
      if (other.failure === undefined) continue;
      if (other.failure.strikes < HOPELESS.strikes) {
        other.failure.isRetriedEarly = true;
        other.dueAt = now;
      } else if (now - other.addedAt >= HOPELESS.ageMs) this.drop(other);
    }

    const thread = this.queue.filter(({ alert }) => this.threadOf(alert) === this.threadOf(sent));
    for (const earlier of thread.filter(({ order }) => order < entry.order)) this.drop(earlier);

    // Of several late alerts with the same labels, it is enough that the last one fires.
    const [end, further] = thread.filter(({ order }) => order > entry.order);
    if (sent.isLate && this.isAlertmanager && end !== undefined && further === undefined)
      Object.assign(end, { dueAt: now + LATE_FIRES_MS, failure: undefined });
    this.save();
  }

  private noteFailed(entry: Entry, failure: WebhookFailure): void {
    const { clock, warn } = this.options;
    const { cause, reason, answer, advice = "", retryAfterMs } = failure;
    if (reason !== (this.outage ?? entry.failure)?.reason) {
      const why = answer === undefined ? reason : `${reason}, “${answer}”`;
      const next = this.isFinal(failure) ? "" : "Lanekeeper keeps trying. ";
      warn(
        `${this.receiver.name} didn't accept the alert for ${entry.alert.pool}: ${why}. ${next}${advice}`.trimEnd(),
      );
    }

    if (cause === "down" || (cause === "unanswered" && this.deduplicatesByLabels)) {
      const count = this.outage?.count ?? 0;
      const pauseMs = Math.max(PAUSES_MS[count] ?? REPEAT_MS, Math.min(retryAfterMs, RETRY_AFTER_MAX_MS));
      this.outage = { count: count + 1, reason, until: clock.now() + pauseMs };
      return;
    }

    const {
      count = 0,
      strikes = 0,
      isRetriedEarly = false,
    } = entry.failure?.reason === reason ? entry.failure : {};
    const pauseMs = cause === "unanswered" ? UNANSWERED_PAUSES_MS[count] : (PAUSES_MS[count] ?? REPEAT_MS);
    this.outage = undefined;
    entry.failure = { reason, count: count + 1, strikes: strikes + Number(isRetriedEarly) };
    entry.dueAt = pauseMs === undefined || this.isFinal(failure) ? Infinity : clock.now() + pauseMs;
  }

  /** Source: PagerDuty's Events API v2 Overview, "Response Codes & Retry Logic". */
  private isFinal({ status }: WebhookFailure): boolean {
    return this.receiver.kind === "pagerduty" && status === 400;
  }
}

/** The clock may have been set back since the alert was made. Alertmanager refuses an end before its start. */
function dated(alert: Alert, nowMs: number): Alert {
  const lastsMs = lastsMsOf(alert);
  const endsAtMs = lastsMs > 0 ? nowMs + lastsMs : Math.min(alert.endsAtMs, nowMs);
  return { ...alert, startsAtMs: Math.min(alert.startsAtMs, nowMs, endsAtMs), endsAtMs };
}
