/** Lets one long-running process at a time write a folder. It renews a file there, so a killed one's lock runs out. */
import { readFileSync, rmSync } from "node:fs";
import { hostname } from "node:os";
import path from "node:path";
import { replaceFile } from "./stateFolder.ts";

const RENEW_MS = 10_000;
const LASTS_MS = 30_000;

export class WriterLock {
  private readonly file: string;
  private readonly self = `${hostname()} ${process.pid}`;
  private state = { atMs: -Infinity, isHeld: false };

  constructor(folder: string) {
    this.file = path.join(folder, "writer");
  }

  /** Takes or renews the lock. False while another process has it. In a folder that can't be written, nobody has. */
  hold(): boolean {
    const nowMs = Date.now();
    if (Math.abs(nowMs - this.state.atMs) < RENEW_MS) return this.state.isHeld;

    this.state = { atMs: nowMs, isHeld: !this.isAnothers(nowMs) };
    if (this.state.isHeld) attempt(() => replaceFile(this.file, `${this.self} ${nowMs}\n`));
    return this.state.isHeld;
  }

  release(): void {
    if (this.state.isHeld && !this.isAnothers()) attempt(() => rmSync(this.file));
  }

  isAnothers(nowMs = Date.now()): boolean {
    const [host, pid, atMs] = attempt(() => readFileSync(this.file, "utf8").split(" ")) ?? [];
    if (`${host} ${pid}` === this.self || !(Math.abs(nowMs - Number(atMs)) < LASTS_MS)) return false;
    return host !== hostname() || isRunning(Number(pid));
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** The store that this lock guards says what is wrong with the folder. */
function attempt<Value>(work: () => Value): Value | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
