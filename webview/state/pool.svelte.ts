/** The pool as the page knows it, as state that pages react to, and the moment that all of them show. */
import { NO_EVENTS, type EventLog } from "../../engine/view/pool/event.ts";
import type { Playback } from "../../engine/view/requests/playback.ts";
import { PoolMirror } from "../../engine/view/pool/poolMirror.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";
import type { RoundTripSample } from "../../engine/view/pool/roundTrips.ts";
import { decodeView } from "../channel.ts";
import { t } from "../l10n.ts";
import type { PostedPush } from "../protocol.ts";
import { MomentQueue, unknownOf, withLater } from "../recording/playback.ts";
import { IS_BROWSER } from "../vscodeApi.ts";

/** An update that is this much later than others no longer shows the present. */
const BEHIND_MS = 30_000;

export class PoolState {
  view = $state.raw<PoolView | undefined>();
  /** The events; a new object after each change. */
  log = $state.raw<EventLog>(NO_EVENTS);
  /** Round-trip times, one sample every few seconds. */
  roundTrips = $state.raw<readonly RoundTripSample[]>([]);
  /** For a recording: the moment that is shown. */
  playback = $state.raw<Playback | undefined>();
  /** For a live pool: the past moment that is shown, ms since 1970; undefined while it is live. */
  pastMs = $state<number | undefined>();
  /** The latest moment of which anything is known, ms since 1970. */
  lastMs = $state(0);
  /** Why there is no current view, if there is none. */
  lack = $state.raw<Extract<PostedPush, { kind: "detached" | "waiting" }> | undefined>();
  /** Updates arrive late, because a machine on their way is overloaded. */
  isBehind = $state(false);
  /** The least time that an update took to get here, by the two clocks, ms. */
  private leastDelayMs: number | undefined;
  private knownUntilMs = -Infinity;
  private readonly mirror: PoolMirror;

  constructor(askSnapshot: () => void) {
    this.mirror = new PoolMirror(askSnapshot);
  }

  handle(push: PostedPush): void {
    if (push.kind === "snapshot") {
      this.pastMs = push.pastMs;
      this.leastDelayMs = undefined;
      this.isBehind = false;
      const { log, untilMs } = withLater(push.log, this.playback === undefined ? NO_EVENTS : this.log);
      this.knownUntilMs = untilMs;
      this.log = log;
      this.mirror.resume(decodeView(push.view), log, push.roundTrips);
      this.show();
    } else if (push.kind === "delta") {
      if (this.mirror.handle(push) === undefined) return;
      this.show();
      this.noteDelay(Math.max(0, Date.now() - this.lastMs));
    } else if (push.kind === "events") {
      this.mirror.handle({ ...push, events: unknownOf(push.events, this.knownUntilMs) });
      this.log = this.mirror.events.log();
    } else if (push.kind === "detached" || push.kind === "waiting") this.lack = push;
    else if (push.kind === "offline") this.lack = { kind: "detached", reason: t`Lanekeeper doesn't answer.` };
    else if (push.kind === "playback") this.playback = push.playback;
  }

  /** How far this browser's clock is ahead of the observer's, which may run on another machine, ms. */
  get clockAheadMs(): number {
    return this.leastDelayMs ?? 0;
  }

  /** Set while there is no current view because the user has ended it, which is no trouble. */
  get stopped(): { readonly reason: string; readonly again: string } | undefined {
    const { lack } = this;
    if (lack?.kind !== "detached" || lack.stopped === undefined) return undefined;
    return { reason: lack.reason, again: lack.stopped === "cluster" ? t`Start Again` : t`Observe Again` };
  }

  get isLive(): boolean {
    return this.playback === undefined && this.pastMs === undefined;
  }

  /** The moment at which the pages stand still, ms since 1970; undefined while they are live, or play. */
  get shownMs(): number | undefined {
    if (this.playback === undefined) return this.pastMs;
    return this.playback.speed > 0 ? undefined : this.playback.atMs;
  }

  /** An update that took longer than others is old, and must look old. Only a simulated clock can fall behind. */
  private noteDelay(delayMs: number): void {
    const isSimulated = this.view?.info.attach === "simulation";
    this.leastDelayMs = isSimulated ? delayMs : Math.min(delayMs, this.leastDelayMs ?? Infinity);
    this.isBehind = delayMs - this.leastDelayMs > BEHIND_MS;
  }

  private show(): void {
    this.lack = undefined;
    this.view = this.mirror.view;
    this.roundTrips = this.mirror.roundTrips;
    this.lastMs = Math.max(this.lastMs, this.view?.atMs ?? 0);
  }
}

export class MomentState {
  /** The moment that was requested last, until it is shown. */
  private wantedMs = $state<number | undefined>();
  private readonly queue: MomentQueue;

  /**
   * `ask` requests a moment from the extension, and rejects if there is none; `live` requests the present.
   */
  constructor(
    private readonly pool: PoolState,
    ask: (atMs: number) => Promise<unknown>,
    private readonly live: () => void,
  ) {
    this.queue = new MomentQueue((atMs) => void ask(atMs).catch(() => this.finishRequest()));
  }

  /** ms since 1970; undefined while the pages are live, or a recording plays. */
  get atMs(): number | undefined {
    return this.wantedMs ?? this.pool.shownMs;
  }

  /** Only VS Code keeps the past moments. */
  moveTo(atMs: number): void {
    if (IS_BROWSER) return;
    const { playback, log, lastMs } = this.pool;
    const latestMs = playback?.toMs ?? Math.max(lastMs, log.events.at(-1)?.atMs ?? 0);
    this.wantedMs = Math.min(latestMs, Math.max(playback?.fromMs ?? log.fromMs, atMs));
    this.queue.want(this.wantedMs);
  }

  /** Back to live. Does nothing for a recording. */
  goLive(): void {
    if (IS_BROWSER || this.pool.playback !== undefined) return;
    this.wantedMs = undefined;
    this.live();
  }

  /** To the event after the moment (1), or to the one before it (-1). */
  step(by: 1 | -1): void {
    const fromMs = this.atMs ?? Infinity;
    const { events } = this.pool.log;
    const next =
      by === 1 ? events.find(({ atMs }) => atMs > fromMs) : events.findLast(({ atMs }) => atMs < fromMs);
    if (next !== undefined) this.moveTo(next.atMs);
    else if (by === 1) this.goLive();
  }

  /** Call when a view came, or when none will: sends the next request. */
  finishRequest(): void {
    this.queue.shown(this.pool.shownMs ?? this.pool.playback?.atMs ?? 0);
    if (!this.queue.isWaiting) this.wantedMs = undefined;
  }
}
