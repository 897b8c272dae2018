/**
 * Watches the service itself: whether it judges, keeps up, reaches any cluster, and gets its alerts delivered. What is wrong
 * becomes an alert at the receivers that work. For the case that none does, it calls a dead man's switch while all is well.
 */
import { listed, msg, type Message } from "../../base/message.ts";
import type { Instant } from "../../base/time.ts";
import type { AlertStores, OutboxOptions, Undelivered } from "./outbox.ts";
import type { Heartbeat, Receiver } from "./receivers.ts";
import { ServiceAlerts } from "./serviceAlerts.ts";
import { SilentClusters, type Reachability } from "./silentClusters.ts";

export const TICK_MS = 1_000;
const HEARTBEAT_MS = 60_000;
/** A cluster is judged each second. After this long without, judging has stalled. */
const STALLED_MS = 60_000;
/** A shorter failure of a receiver is a restart or a rate limit. By this time, it has failed four times. */
const UNDELIVERED_MS = 30_000;
/**
 * The service is behind if its ticks were late by `lostMs` within `windowMs`. Of one tick, only `tickMsMax` count, so that a
 * single pause, as of a suspended machine, doesn't. The alert ends after `calmMs`.
 */
const BEHIND = { windowMs: 60_000, lostMs: 15_000, tickMsMin: 500, tickMsMax: 10_000, calmMs: 300_000 };

/** What one round of judging has shown of a cluster. */
export interface ClusterRound extends Reachability {
  readonly undelivered: readonly Undelivered[];
  /** Other watchers send all its alerts. */
  readonly isStandby: boolean;
}

export interface WatchdogOptions extends Pick<OutboxOptions, "clock" | "warn"> {
  /** The name of this machine. */
  readonly host: string;
  readonly stores?: AlertStores | undefined;
  readonly heartbeat?: Heartbeat | undefined;
}

export class Watchdog {
  readonly alerts: ServiceAlerts;
  /** When a receiver last took an alert. */
  deliveredAtMs: number | undefined;
  private readonly silent: SilentClusters;
  private readonly rounds = new Map<string, ClusterRound & { readonly at: Instant }>();
  private tickedAt: Instant | undefined;
  private lateTicks: readonly { readonly at: Instant; readonly lostMs: number }[] = [];
  private behindAt: Instant | undefined;
  /** The ids of the receivers that others are told of. */
  private readonly failing = new Set<string | undefined>();
  private heartbeat: { readonly at: Instant; readonly failure?: string | undefined } = { at: -Infinity };

  constructor(
    readonly receivers: readonly Receiver[],
    private readonly options: WatchdogOptions,
  ) {
    this.alerts = new ServiceAlerts(receivers, options, options.stores);
    this.silent = new SilentClusters(this.alerts);
  }

  get isStalled(): boolean {
    const now = this.options.clock.now();
    return this.rounds.values().some(({ at }) => now - at >= STALLED_MS);
  }

  get undelivered(): Undelivered[] {
    return [...this.rounds.values().flatMap(({ undelivered }) => undelivered), ...this.alerts.undelivered];
  }

  /** For the dashboard, which shows a failed delivery at once. */
  get troubles(): Message[] {
    const byReceiver = Map.groupBy(this.undelivered, ({ receiver }) => receiver.id);
    const others = this.alerts.current.filter(({ kind }) => kind !== "undelivered");
    return [...byReceiver.values().map(undeliveredSentence), ...others.map(({ sentence }) => sentence)];
  }

  noteRound(round: ClusterRound): void {
    this.rounds.set(round.name, { ...round, at: this.options.clock.now() });
  }

  /** For a cluster that is no longer watched. */
  forget(name: string): void {
    this.rounds.delete(name);
  }

  /** Whether an alert about the service tells this receiver that the cluster isn't read, so that no agent is blamed. */
  isSilenceTold(name: string, receiver: Receiver): boolean {
    return (this.isBehind && this.alerts.sendsTo(receiver)) || this.silent.covers(name, receiver);
  }

  /** Call it every `TICK_MS`. */
  tick(): void {
    const now = this.options.clock.now();
    this.checkPace(now);
    // Timeouts of a service that is behind say nothing about the network.
    if (!this.isBehind) this.silent.update([...this.rounds.values()], now);
    this.checkDelivery();
    this.alerts.flush();
    if (now - this.heartbeat.at >= HEARTBEAT_MS && this.isWorking) void this.beat(now);
  }

  private get isBehind(): boolean {
    return this.lateTicks.reduce((sum, { lostMs }) => sum + lostMs, 0) >= BEHIND.lostMs;
  }

  /** A standby's heartbeat would hide that the sender has stopped delivering. */
  private get isWorking(): boolean {
    return (
      this.rounds.values().some(({ isStandby }) => !isStandby) && !this.isStalled && this.failing.size === 0
    );
  }

  private checkPace(now: Instant): void {
    const { host } = this.options;
    const lostMs = Math.min(now - (this.tickedAt ?? now) - TICK_MS, BEHIND.tickMsMax);
    this.tickedAt = now;
    this.lateTicks = [...this.lateTicks, { at: now, lostMs }].filter(
      (tick) => tick.lostMs >= BEHIND.tickMsMin && now - tick.at < BEHIND.windowMs,
    );

    const id = `fallsBehind/${host}`;
    if (this.isBehind) {
      this.behindAt = now;
      this.alerts.raise({
        id,
        kind: "fallsBehind",
        sentence: msg`Lanekeeper on ${host} falls behind. Its alerts are late, and it can't tell whether a silent cluster is down.`,
        step: msg`Give it more CPU or memory, or fewer clusters.`,
      });
    } else if (now - (this.behindAt ?? now) >= BEHIND.calmMs) {
      this.behindAt = undefined;
      this.alerts.end(id, msg`Over: Lanekeeper on ${host} keeps up again.`);
    }
  }

  private checkDelivery(): void {
    const byReceiver = Map.groupBy(this.undelivered, ({ receiver }) => receiver.id);
    for (const { id: failed, name } of this.receivers) {
      const id = `undelivered/${failed}`;
      const waiting = byReceiver.get(failed) ?? [];
      const isOverdue = waiting.some(({ waitedMs }) => waitedMs >= UNDELIVERED_MS);
      if (waiting.length === 0 && this.failing.delete(failed))
        this.alerts.end(id, msg`Over: no alert waits for ${name} any longer.`);
      if (!isOverdue) continue;

      this.failing.add(failed);
      this.alerts.raise({
        id,
        kind: "undelivered",
        severity: waiting.some(({ severity }) => severity === "critical") ? "critical" : "warning",
        sentence: undeliveredSentence(waiting),
        step: msg`Check that receiver and its address. Lanekeeper's log has its answer.`,
        isFor: (receiver) => receiver.id !== failed,
      });
    }
  }

  private async beat(at: Instant): Promise<void> {
    const { heartbeat, warn } = this.options;
    const before = this.heartbeat.failure;
    this.heartbeat = { at, failure: before };
    const sent = await heartbeat?.();
    const failure = sent?.ok === false ? sent.error.reason : undefined;
    this.heartbeat = { at, failure };
    if (failure !== undefined && failure !== before)
      warn(`the heartbeat failed: ${failure}. Lanekeeper keeps trying.`);
  }
}

/** `waiting` are of one receiver. */
function undeliveredSentence(waiting: readonly Undelivered[]): Message {
  const clusters = [...new Set(waiting.map(({ alert }) => alert.labels["cluster"] ?? alert.pool))];
  const [first] = waiting;
  return first
    ? msg`Alerts about ${listed(clusters)} aren't delivered to ${first.receiver.name}: ${first.reason}.`
    : "";
}
