/** Plays a recording: reads it once to build an index, then shows any moment or plays from it. */
import { t } from "../../base/message.ts";
import type { LineCursor } from "./lineCursor.ts";
import { Player, type Move } from "../../observe/recording/player.ts";
import { RecordingIndex } from "../../observe/recording/recordingIndex.ts";
import type { RecordingReply } from "../../observe/recording/recordingProtocol.ts";

/** Lines that are read between two checks of the clock. */
const LINES_AT_ONCE = 20;
/** Longest time that reading may block the thread, ms. */
const READ_MS = 50;
/** Memory limit for the full views that the index keeps. */
const INDEX_BYTES_MAX = 64 * 1_048_576;

export class PlayedRecording {
  private player: Player | undefined;
  private speed = 0;
  private timer: NodeJS.Timeout | undefined;
  private tickedAtMs = 0;
  private hadOtherPools = false;

  constructor(
    private readonly lines: LineCursor,
    private readonly path: string,
    private readonly everyMs: number,
    private readonly reply: (message: RecordingReply) => void,
  ) {
    this.read(new RecordingIndex(lines, INDEX_BYTES_MAX));
  }

  moveTo(atMs: number): void {
    this.show((player) => player.moveTo(atMs));
  }

  step(by: 1 | -1): void {
    this.speed = 0;
    this.show((player) => player.step(by));
  }

  /** Plays from the current position, or from the start if that is the end. */
  play(speed: number): void {
    const { player } = this;
    if (player === undefined) return;
    const { atMs, fromMs, toMs } = player.playback(speed);
    const isAgain = speed > 0 && atMs >= toMs;
    this.speed = speed;
    this.tickedAtMs = performance.now();
    clearInterval(this.timer);
    if (speed > 0) this.timer = setInterval(() => this.tick(), this.everyMs);
    this.show((each) => each.moveTo(isAgain ? fromMs : atMs));
  }

  sendView(): void {
    const { player } = this;
    if (player === undefined) return;
    this.sendOtherPools(player);
    this.reply({ kind: "jump", view: player.view, past: player.past });
  }

  private sendOtherPools({ otherPools: pools }: Player): void {
    if (pools.length > 0 || this.hadOtherPools) this.reply({ kind: "otherPools", pools });
    this.hadOtherPools = pools.length > 0;
  }

  private tick(): void {
    const { player } = this;
    if (player === undefined) return;
    const nowMs = performance.now();
    const atMs = player.atMs + (nowMs - this.tickedAtMs) * this.speed;
    this.tickedAtMs = nowMs;
    if (atMs >= player.playback(0).toMs) this.speed = 0;
    this.show(() => player.moveTo(atMs));
  }

  private show(move: (player: Player) => Move): void {
    const { player, reply } = this;
    if (player === undefined) return;
    const { deltas, events, isJump, hasOtherNews } = move(player);
    if (isJump) this.sendView();
    else {
      if (hasOtherNews) this.sendOtherPools(player);
      if (deltas === undefined) reply({ kind: "pool", reply: { kind: "snapshot", view: player.view } });
      else for (const delta of deltas) reply({ kind: "pool", reply: { kind: "delta", delta } });
      if (events.length > 0) reply({ kind: "pool", reply: { kind: "events", events } });
    }
    if (this.speed === 0) clearInterval(this.timer);
    reply({ kind: "playback", playback: player.playback(this.speed) });
  }

  private read(index: RecordingIndex): void {
    const until = performance.now() + READ_MS;
    let isMore = true;
    while (isMore && performance.now() < until) isMore = index.readSome(LINES_AT_ONCE);
    this.reply({ kind: "reading", part: this.lines.offset / Math.max(1, this.lines.sizeBytes) });
    if (isMore) setImmediate(() => this.read(index));
    else this.showFirstView(index);
  }

  private showFirstView(index: RecordingIndex): void {
    if (index.checkpoints.length === 0) {
      const why = index.report ?? t`It has no view of a pool.`;
      return this.reply({ kind: "failed", message: `${this.path}: ${why}` });
    }
    this.player = new Player(this.lines, index);
    this.reply({ kind: "journal", log: index.log });
    this.sendView();
    this.reply({ kind: "playback", playback: this.player.playback(0) });
  }
}
