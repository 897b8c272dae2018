/**
 * Lets one long-running process at a time write a folder, or a part of it. The lock is a file that names its holder, who
 * keeps touching it. So a killed process's lock runs out.
 */
import { randomUUID } from "node:crypto";
import { readFileSync, readlinkSync, rmSync, statSync, utimesSync } from "node:fs";
import { hostname } from "node:os";
import path from "node:path";
import { now } from "../clock.ts";
import { replaceFile } from "./replaceFile.ts";

const CHECK_MS = 1_000;
const RENEW_MS = 10_000;
const LASTS_MS = 30_000;

/** Containers may share a host name, and each has a process 1. Only a random token tells them apart. */
const TOKEN = randomUUID();

export class WriterLock {
  private readonly file: string;
  private isHeld = false;
  private checkedAt = -Infinity;
  private renewedAt = -Infinity;
  /** The file's date when it was last seen to change. */
  private seen: { readonly dateMs: number; readonly at: number } | undefined;

  constructor(folder: string, name = "writer") {
    this.file = path.join(folder, name);
  }

  /** Takes or renews the lock. False while another process has it. In a folder that can't be written, nobody has. */
  hold(): boolean {
    if (now() - this.checkedAt < CHECK_MS) return this.isHeld;
    this.checkedAt = now();

    const holder = this.holder();
    const wasHeld = this.isHeld;
    this.isHeld = holder !== "another";
    if (this.isHeld && (!wasHeld || now() - this.renewedAt >= RENEW_MS)) this.renew(holder === "self");
    return this.isHeld;
  }

  release(): void {
    if (this.isHeld && this.holder() === "self") attempt(() => rmSync(this.file));
  }

  isAnothers(): boolean {
    return this.holder() === "another";
  }

  private renew(isOwn: boolean): void {
    this.renewedAt = now();
    const date = new Date();
    if (!isOwn)
      attempt(() => replaceFile(this.file, `${hostname()} ${process.pid} ${processSpace()} ${TOKEN}\n`));
    attempt(() => utimesSync(this.file, date, date));
  }

  private holder(): "self" | "another" | "nobody" {
    const [host, pid, space, token] = attempt(() => readFileSync(this.file, "utf8").trim().split(" ")) ?? [];
    if (token === TOKEN) return "self";
    if (host === undefined || !this.isRenewed()) return "nobody";

    const isVisible = host === hostname() && space === processSpace();
    return isVisible && (Number(pid) === process.pid || !isRunning(Number(pid))) ? "nobody" : "another";
  }

  /** Clocks jump, and differ between machines. So the file's date is believed only at the first look. */
  private isRenewed(): boolean {
    const dateMs = attempt(() => statSync(this.file).mtimeMs) ?? 0;
    const ageMs = this.seen === undefined && !this.isHeld ? Math.abs(Date.now() - dateMs) : 0;
    if (this.seen?.dateMs !== dateMs) this.seen = { dateMs, at: now() - ageMs };
    return now() - this.seen.at < LASTS_MS;
  }
}

let ownSpace: string | undefined;

/** Equal for the processes of a host that see each other's numbers. On Linux, that takes one boot and one PID namespace. */
function processSpace(): string {
  const read = (): string =>
    `${readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim()}/${readlinkSync("/proc/self/ns/pid")}`;
  return (ownSpace ??= process.platform === "linux" ? (attempt(read) ?? TOKEN) : process.platform);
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
