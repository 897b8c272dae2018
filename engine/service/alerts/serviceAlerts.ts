/**
 * Alerts about Lanekeeper itself, such as that it falls behind. Call `raise` while a trouble lasts, as often as you like, and
 * `end` once it is over. Each receiver gets one alert and one end, also across a restart.
 */
import { joinMessages, msg, textOf, type Message } from "../../base/message.ts";
import type { AlertSeverity } from "../../incidents/severity.ts";
import { AlertOutbox, type AlertStores, type Entry, type OutboxOptions, type Undelivered } from "./outbox.ts";
import type { Receiver } from "./receivers.ts";

/** A restarted service has found its troubles again by this time. */
const FOUND_AGAIN_MS = 120_000;
/** In place of a pool's name. */
const SENDER = "Lanekeeper";

type Addressee = Omit<Receiver, "list">;

export interface ServiceTrouble {
  /** The label `kind`, such as `fallsBehind`. */
  readonly kind: string;
  /** The label `finding`, such as `fallsBehind/ops-1`. It tells this trouble from those of other services. */
  readonly id: string;
  readonly sentence: Message;
  /** What to do about it. */
  readonly step: Message;
  /** Critical, unless it says otherwise. */
  readonly severity?: AlertSeverity;
  /** Which receivers get it, if not all. */
  readonly isFor?: (receiver: Addressee) => boolean;
}

export class ServiceAlerts {
  private readonly outboxes: readonly AlertOutbox[];
  private readonly troubles = new Map<string, ServiceTrouble>();

  constructor(
    receivers: readonly Addressee[],
    private readonly options: Pick<OutboxOptions, "clock" | "warn">,
    stores?: AlertStores,
  ) {
    this.outboxes = receivers
      .filter(({ wantsTrouble }) => wantsTrouble)
      .map((receiver) => new AlertOutbox(receiver, { ...options, store: stores?.storeOf(receiver) }));
  }

  get current(): ServiceTrouble[] {
    return [...this.troubles.values()];
  }

  get undelivered(): Undelivered[] {
    return this.outboxes.flatMap(({ undelivered }) => undelivered);
  }

  /** Also writes it to the log. */
  raise(trouble: ServiceTrouble): void {
    if (!this.troubles.has(trouble.id))
      this.options.warn(textOf(joinMessages([trouble.sentence, trouble.step])));
    this.troubles.set(trouble.id, trouble);
  }

  /** `words` are the whole message, such as "Over: Lanekeeper keeps up again." */
  end(id: string, words: Message): void {
    if (this.troubles.delete(id)) this.options.warn(textOf(words));
    for (const outbox of this.outboxes) {
      const over = alertsOf(outbox, id);
      if (over.length > 0) outbox.end(over, words);
    }
  }

  /** Whether this process sends its own alerts to that receiver, and not another watcher. */
  sendsTo({ id }: Addressee): boolean {
    return this.outboxes.some(({ receiver, isSender }) => receiver.id === id && isSender);
  }

  /** Sends all that is due. */
  flush(): void {
    for (const outbox of this.outboxes) {
      outbox.checkLock();
      if (!outbox.isSender) continue;
      for (const trouble of this.troubles.values()) this.tell(outbox, trouble);

      const now = this.options.clock.now();
      for (const entry of outbox.firing)
        if (entry.isUnclaimed && now - entry.addedAt >= FOUND_AGAIN_MS)
          outbox.end(
            [entry],
            msg`Not seen since Lanekeeper restarted: ${entry.alert.finding?.sentence ?? ""}`,
          );
      void outbox.flush();
    }
  }

  private tell(
    outbox: AlertOutbox,
    { id, kind, sentence, step, severity = "critical", isFor }: ServiceTrouble,
  ): void {
    const { receiver } = outbox;
    if (isFor?.(receiver) === false || (severity === "warning" && receiver.wantsWarnings === false)) return;

    const text = outbox.textAbout(SENDER, joinMessages([sentence, step]));
    const alerts = alertsOf(outbox, id);
    for (const entry of alerts) {
      entry.isUnclaimed = false;
      outbox.reword(entry, { ...entry.alert, text });
    }
    if (alerts.some(({ alert }) => [severity, "critical"].includes(alert.labels["severity"] ?? ""))) return;

    const nowMs = this.options.clock.dateMs();
    const words = { sentence, firstStep: step, evidence: [], toBeCertain: "" };
    outbox.fire({
      pool: SENDER,
      text,
      finding: { id, kind, certainty: "certain", ...words, members: [], sinceMs: nowMs },
      incidentId: `${id} ${nowMs}`,
      labels: { alertname: ALERT_NAMES[severity], severity, kind, finding: id },
      startsAtMs: nowMs,
      endsAtMs: 0,
    });
  }
}

const ALERT_NAMES = { critical: "LanekeeperTrouble", warning: "LanekeeperWarning" } as const;

function alertsOf({ firing }: AlertOutbox, id: string): Entry[] {
  return firing.filter(({ alert }) => alert.labels["finding"] === id);
}
