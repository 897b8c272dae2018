/**
 * Serf's snapshot: a text file that grows line by line. It tells a restarted member whom to join again and
 * which events it has already seen. The format is upstream's, byte for byte; the file itself is a port.
 *
 *     alive: NAME IP:PORT      a member to join again; its address follows the last space, since names may have spaces
 *     not-alive: NAME
 *     clock: N                 highest Lamport time seen; event-clock and query-clock likewise
 *     leave                    left on purpose: forget all of the above
 *
 * Source: serf snapshot.go.
 */
import { formatAddress, type Address } from "../../base/address.ts";
import { bytesFromText } from "../../base/bytes.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { SerfEvent } from "./events.ts";
import type { LamportTime } from "./lamport.ts";

/** Where the text is written. The host reports failures; the member goes on without a snapshot. */
export interface SnapshotFile {
  /** Adds whole lines at the end. */
  append(lines: string): void;
  /** Replaces the whole content by `text`, or leaves it unchanged. */
  replace(text: string): void;
}

export interface SnapshotState {
  /** Name → `ip:port`. */
  readonly alive: ReadonlyMap<string, string>;
  readonly clock: LamportTime;
  readonly eventClock: LamportTime;
  readonly queryClock: LamportTime;
}

/** Source: snapshot.go. */
export const SNAPSHOT = {
  flushIntervalMs: 500,
  sizeBytesMin: 128 * 1_024,
  bytesPerNode: 128,
  compactionThreshold: 2,
} as const;

export interface ReadSnapshot {
  readonly state: SnapshotState;
  /** Lines that could not be read, with their number. */
  readonly problems: readonly string[];
}

/** Replays a file. Ignores a last line without a line break: the process died while it was being written. */
export function readSnapshot(text: string, rejoinAfterLeave = false): ReadSnapshot {
  const replay = new Replay(rejoinAfterLeave);
  const lines = text.split("\n").slice(0, -1);
  for (const [index, line] of lines.entries()) replay.handle(line, index + 1);
  return replay;
}

class Replay implements ReadSnapshot {
  private alive = new Map<string, string>();
  private readonly clocks = { clock: 0, "event-clock": 0, "query-clock": 0 };
  readonly problems: string[] = [];

  constructor(private readonly rejoinAfterLeave: boolean) {}

  get state(): SnapshotState {
    const { clock, "event-clock": eventClock, "query-clock": queryClock } = this.clocks;
    return { alive: this.alive, clock, eventClock, queryClock };
  }

  handle(line: string, number: number): void {
    const [, key = "", rest = ""] = /^([a-z-]+): (.*)$/.exec(line) ?? [];
    if (key === "alive") return this.handleAlive(rest, number);
    if (key === "not-alive") this.alive.delete(rest);
    else if (key === "clock" || key === "event-clock" || key === "query-clock")
      this.handleClock(key, rest, number);
    else if (line === "leave") this.handleLeave();
    else if (key !== "coordinate" && !line.startsWith("#")) this.complain(number, "is no line of a snapshot");
  }

  private handleAlive(rest: string, number: number): void {
    const space = rest.lastIndexOf(" ");
    if (space === -1) return this.complain(number, "has no address");
    this.alive.set(rest.slice(0, space), rest.slice(space + 1));
  }

  private handleClock(key: "clock" | "event-clock" | "query-clock", rest: string, number: number): void {
    const time = Number(rest);
    if (!/^\d+$/.test(rest) || !Number.isSafeInteger(time)) return this.complain(number, "has no clock time");
    this.clocks[key] = time;
  }

  private handleLeave(): void {
    if (this.rejoinAfterLeave) return;
    this.alive = new Map();
    Object.assign(this.clocks, { clock: 0, "event-clock": 0, "query-clock": 0 });
  }

  private complain(number: number, what: string): void {
    if (this.problems.length < PROBLEMS_MAX) this.problems.push(`line ${number} ${what}`);
  }
}

const PROBLEMS_MAX = 20;

/**
 * Records changes: gathers lines for half a second before it writes them, and rewrites the file when it has
 * grown too long.
 */
export class Snapshotter {
  private readonly alive: Map<string, string>;
  private readonly clocks: { clock: LamportTime; eventClock: LamportTime; queryClock: LamportTime };
  private pending = "";
  private hasLeft = false;
  /** When the gathered lines are to be written. */
  deadline: Instant = NEVER;
  private sizeBytes: number;

  constructor(private readonly snapshot: SerfSnapshot) {
    const { state } = snapshot;
    this.sizeBytes = snapshot.sizeBytes;
    this.alive = new Map(state.alive);
    const { clock, eventClock, queryClock } = state;
    this.clocks = { clock, eventClock, queryClock };
  }

  /** `clock` is the pool's. Source: snapshot.go, stream. */
  handle(now: Instant, event: SerfEvent, clock: LamportTime): void {
    if (event.kind === "memberJoined") this.joined(now, event.name, event.member);
    else if (event.kind === "memberLeft" || event.kind === "memberFailed") this.gone(now, event.name);
    else if (event.kind === "userEvent") return this.userEvent(now, event.time);
    else if (event.kind === "query") return this.query(now, event.time);
    else return;
    this.clock(now, clock);
  }

  /** Records the clock, and writes the gathered lines when they are due. */
  due(now: Instant, clock: LamportTime): void {
    this.clock(now, clock);
    if (now >= this.deadline) this.flush();
  }

  /**
   * Does not record a name with a line break, because the name could add lines of its own. Differs from serf,
   * which writes it.
   */
  joined(now: Instant, name: string, address: Address): void {
    if (name.includes("\n")) return;
    const text = formatAddress(address);
    this.alive.set(name, text);
    this.add(now, `alive: ${name} ${text}\n`);
  }

  gone(now: Instant, name: string): void {
    if (!this.alive.delete(name)) return;
    this.add(now, `not-alive: ${name}\n`);
  }

  /** Records the pool's clock; the last time seen is one less. */
  clock(now: Instant, time: LamportTime): void {
    if (time - 1 <= this.clocks.clock) return;
    this.clocks.clock = time - 1;
    this.add(now, `clock: ${time - 1}\n`);
  }

  userEvent(now: Instant, time: LamportTime): void {
    if (time <= this.clocks.eventClock) return;
    this.clocks.eventClock = time;
    this.add(now, `event-clock: ${time}\n`);
  }

  query(now: Instant, time: LamportTime): void {
    if (time <= this.clocks.queryClock) return;
    this.clocks.queryClock = time;
    this.add(now, `query-clock: ${time}\n`);
  }

  /** Records that we leave on purpose, and nothing after that. */
  leave(now: Instant): void {
    if (this.snapshot.rejoinAfterLeave !== true) this.alive.clear();
    this.add(now, "leave\n");
    this.flush();
    this.hasLeft = true;
  }

  /** Writes the gathered lines. */
  flush(): void {
    this.deadline = NEVER;
    if (this.pending === "") return;
    this.snapshot.file.append(this.pending);
    this.pending = "";
  }

  private add(now: Instant, line: string): void {
    if (this.hasLeft) return;
    this.pending += line;
    this.sizeBytes += bytesFromText(line).length;
    this.deadline = Math.min(this.deadline, now + SNAPSHOT.flushIntervalMs);
    if (this.sizeBytes > this.sizeBytesMax) this.compact();
  }

  private get sizeBytesMax(): number {
    const estimate = this.alive.size * SNAPSHOT.bytesPerNode * SNAPSHOT.compactionThreshold;
    return Math.max(SNAPSHOT.sizeBytesMin, estimate);
  }

  private compact(): void {
    const { clock, eventClock, queryClock } = this.clocks;
    const lines = [...this.alive].map(([name, address]) => `alive: ${name} ${address}\n`);
    const text = `${lines.join("")}clock: ${clock}\nevent-clock: ${eventClock}\nquery-clock: ${queryClock}\n`;
    this.pending = "";
    this.deadline = NEVER;
    this.snapshot.file.replace(text);
    this.sizeBytes = bytesFromText(text).length;
  }
}

/** A snapshot that was read, and the file to continue it in. */
export interface SerfSnapshot {
  readonly state: SnapshotState;
  readonly file: SnapshotFile;
  /** Of the file that `state` was read from. */
  readonly sizeBytes: number;
  /** Whether a member that left on purpose comes back to the same pool. */
  readonly rejoinAfterLeave?: boolean;
}

/** A snapshot whose file is a text in memory. */
export function snapshotIn(memory: { text: string }, rejoinAfterLeave = false): SerfSnapshot {
  const file: SnapshotFile = {
    append: (lines) => void (memory.text += lines),
    replace: (text) => void (memory.text = text),
  };
  const { state } = readSnapshot(memory.text, rejoinAfterLeave);
  return { state, file, sizeBytes: memory.text.length, rejoinAfterLeave };
}
