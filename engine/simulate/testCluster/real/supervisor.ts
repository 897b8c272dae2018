/** Starts programs that can't outlive this thread, even if it is killed while they are paused. */
import { spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";

/**
 * Each line of input lists the process groups that run. The input ends when its owner does, in whatever way. The script
 * then kills those groups, and deletes their folder.
 */
const SUPERVISOR = `PATH=$PATH:/usr/bin:/bin
groups=
while read -r line; do groups=$line; done
for group in $groups; do kill -s KILL -- "-$group"; done
rm -rf "$1" || { sleep 1; rm -rf "$1"; }`;

/** Holds a program back until the supervisor knows of it. */
const GATE = 'read -r go && exec "$@"';

export interface Supervised {
  readonly hasEnded: boolean;
  readonly ended: Promise<void>;
  /** Reaches the whole process group, because the program may be a version manager's wrapper. */
  signal(signal: NodeJS.Signals): void;
}

export class Supervisor {
  private readonly running = new Map<number, Supervised>();
  private readonly script;
  private readonly ended: Promise<unknown>;

  /** `folder` is deleted at the end. `variables` are the whole environment of each program. */
  constructor(
    folder: string,
    private readonly variables: NodeJS.ProcessEnv,
  ) {
    this.script = spawn("/bin/sh", ["-c", SUPERVISOR, "lanekeeper-supervisor", folder], {
      detached: true,
      env: variables,
      stdio: ["pipe", "ignore", "ignore"],
    });
    this.script.stdin.on("error", () => undefined);
    this.ended = new Promise((resolve) => this.script.once("exit", resolve).once("error", resolve));
  }

  /** Appends the program's output to `logFile`. */
  start(command: readonly string[], logFile: string): Supervised {
    const log = openSync(logFile, "a");
    const child = spawn("/bin/sh", ["-c", GATE, "sh", ...command], {
      detached: true,
      env: this.variables,
      stdio: ["pipe", log, log],
    });
    closeSync(log);

    const { pid } = child;
    const exited = new Promise((resolve) => child.once("exit", resolve).once("error", resolve));
    const program = {
      hasEnded: false,
      signal: (signal: NodeJS.Signals): void => {
        if (pid !== undefined && !program.hasEnded) signalGroup(pid, signal);
      },
      ended: exited.then(() => {
        // A wrapper may have ended before its child.
        program.signal("SIGKILL");
        program.hasEnded = true;
        if (pid !== undefined) this.running.delete(pid);
        void this.sendGroups();
      }),
    };

    if (pid !== undefined) this.running.set(pid, program);
    child.stdin?.on("error", () => undefined);
    void this.sendGroups().then((isSent) => child.stdin?.end(isSent ? "go\n" : ""));
    return program;
  }

  /** Resolves when all programs have ended, and the folder is gone. */
  async end(): Promise<void> {
    const programs = [...this.running.values()];
    for (const program of programs) program.signal("SIGKILL");
    await Promise.all(programs.map(({ ended }) => ended));

    this.script.stdin.end();
    await this.ended;
  }

  private sendGroups(): Promise<boolean> {
    const line = `${[...this.running.keys()].join(" ")}\n`;
    return new Promise((resolve) => this.script.stdin.write(line, (error) => resolve(!error)));
  }
}

function signalGroup(group: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-group, signal);
  } catch {
    // The group has just ended.
  }
}
