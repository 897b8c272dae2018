/**
 * A unix socket in a folder that only this user can enter, and the program that serves it, such as `ssh -M`. Both
 * end with this thread, even if it is killed, and neither keeps it alive. Windows has no such sockets.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { RunningProgram } from "./programs.ts";

export const HAS_SOCKETS = process.platform !== "win32" && existsSync("/bin/sh");

/** A socket's path has at most 104 bytes on macOS, and ssh adds 17 to it. */
const FOLDER_LENGTH_MAX = 55;
const POLL_MS = 20;

/**
 * A watchdog script. When we exit, in any way, its stdin closes. It then kills the last PID that it read and all its
 * descendants, such as a login plugin. A process group would also work, but would cut them off from the terminal.
 */
const GUARD = `PATH=$PATH:/usr/bin:/bin
end() {
  set -- $1 $(cat /proc/$1/task/*/children || pgrep -P $1)
  kill $1; shift
  for child; do end $child; done
}
id=
while read -r line; do id=$line; done
[ -z "$id" ] || end $id
rm -rf "$1"`;

const open = new Set<PrivateSocket>();

/** Ends all sockets and their programs. A command that is told to stop needs this: it may be waiting for a login. */
export function endPrivateSockets(): void {
  for (const socket of open) socket.end();
}

export class PrivateSocket {
  readonly folder = mkdtempSync(
    path.join(Buffer.byteLength(tmpdir()) <= FOLDER_LENGTH_MAX ? tmpdir() : "/tmp", "lanekeeper-"),
  );
  readonly path = path.join(this.folder, "socket");
  private readonly guard = spawn("/bin/sh", ["-c", GUARD, "lanekeeper-guard", this.folder], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });

  constructor() {
    open.add(this);
    this.guard.on("error", () => this.end()).stdin.on("error", () => undefined);
    unref(this.guard);
  }

  get hasEnded(): boolean {
    return !open.has(this);
  }

  /** Takes over a program that was just started. Resolves with true when it listens, or with false if it ends first. */
  async servedBy(program: RunningProgram, timeoutMs = Infinity): Promise<boolean> {
    if (this.hasEnded) program.kill();
    else this.guard.stdin.write(`${program.pid ?? ""}\n`);
    let isRunning = true;
    program.once("exit", () => {
      isRunning = false;
      // Make the guard forget the PID, which the system may reuse.
      if (!this.hasEnded) this.guard.stdin.write("\n");
      rmSync(this.path, { force: true });
    });
    // Pause once more at the end, so that the program's final output arrives.
    for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += POLL_MS) {
      const isOver = !isRunning || existsSync(this.path);
      await pause(POLL_MS);
      if (isOver) break;
    }
    unref(program);
    return existsSync(this.path);
  }

  end(): void {
    if (!open.delete(this)) return;
    this.guard.stdin.end();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function unref(child: ChildProcess): void {
  child.unref();
  for (const pipe of child.stdio) if (pipe instanceof Socket) pipe.unref();
}
