/** Writes the transcript of a story line by line, as far as `show` asks for it. */
import type { Delivery } from "../../../engine/simulate/world/network.ts";
import { wordsOfPacket } from "./transcript.ts";

/** What the transcript needs to know of a member. */
interface Reporter {
  readonly name: string;
  readonly isRunning: boolean;
}

export class Narrator {
  private lines: string[] = [];
  private startedAt = 0;
  private names: () => readonly string[] = () => [];

  constructor(private shown: ReadonlySet<string>) {}

  /** Starts the transcript: times count from `now`, and `names` gives the members that exist. */
  begin(now: number, names: () => readonly string[]): void {
    this.startedAt = now;
    this.names = names;
  }

  show(words: readonly string[]): void {
    this.shown = new Set(words);
  }

  /** Whether the transcript shows this kind of news about this node; `show … n1` shows only what concerns n1. */
  shows(what: string, node: Reporter): boolean {
    return this.shown.has(what) && this.concerns(node);
  }

  /** Whether to tell successful probes too; by default they are left out. */
  get showsCalm(): boolean {
    return this.shown.has("calm");
  }

  say(line: string): void {
    this.lines.push(line);
  }

  sayOf(now: number, node: Reporter, words: string): void {
    this.lines.push(`${this.at(now)}  ${node.name}  ${words}`);
  }

  packet(now: number, from: Reporter, to: Reporter | undefined, bytes: Uint8Array, fate: Delivery): void {
    if (!this.shown.has("packets")) return;
    if (!this.concerns(from) && (to === undefined || !this.concerns(to))) return;
    const words = wordsOfPacket(bytes);
    const lost =
      to?.isRunning === false ? "  lost: nobody listens" : fate.kind === "lost" ? `  lost: ${fate.why}` : "";
    if (lost === "" && /^(ping|ack) \d+$/.test(words) && !this.showsCalm) return;
    this.lines.push(`${this.at(now)}  ${from.name} → ${to?.name ?? "?"}  ${words}${lost}`);
  }

  take(): string[] {
    return this.lines.splice(0);
  }

  at(instant: number): string {
    return ((instant - this.startedAt) / 1_000).toFixed(3);
  }

  private concerns({ name }: Reporter): boolean {
    return this.shown.has(name) || !this.names().some((each) => this.shown.has(each));
  }
}
