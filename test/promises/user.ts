/** Runs the built command line as users do: by its name, from a shell, in a folder with files of an earlier release. */
import { spawn, type ChildProcess } from "node:child_process";
import { chmodSync, cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo, Server } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";

/** Files and values as release 0.1.0 stored them. */
export const STORED = path.resolve("test/fixtures/stored/v1");

export interface Ended {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

type Variables = Readonly<Record<string, string>>;

export class User {
  /** The user's folder, at first a copy of `STORED`. */
  readonly folder: string;
  private readonly home = mkdtempSync(path.join(tmpdir(), "lanekeeper-user-"));
  private readonly running = new Set<ChildProcess>();

  constructor() {
    this.folder = path.join(this.home, "work");
    cpSync(STORED, this.folder, { recursive: true });
    const program = path.join(this.home, "lanekeeper");
    const built = path.resolve("dist/lanekeeper.cjs");
    writeFileSync(program, `#!/bin/sh\nexec "${process.execPath}" "${built}" "$@"\n`);
    chmodSync(program, 0o755);
  }

  /** Runs a line of shell to its end, with nothing on standard input. */
  async run(line: string, variables: Variables = {}): Promise<Ended> {
    const child = this.start(line, variables);
    let [out, err] = ["", ""];
    child.stdout?.on("data", (text: string) => (out += text));
    child.stderr?.on("data", (text: string) => (err += text));
    const code = await ended(child);
    return { code, out, err };
  }

  /** Starts a line that runs until it is interrupted. */
  start(line: string, variables: Variables = {}): ChildProcess {
    const { PATH = "" } = process.env;
    const child = spawn("sh", ["-c", line], {
      cwd: this.folder,
      env: {
        PATH: `${this.home}:${PATH}`,
        TMPDIR: this.home,
        XDG_STATE_HOME: `${this.home}/state`,
        XDG_CONFIG_HOME: `${this.home}/config`,
        LANEKEEPER_NO_LOCAL_AGENT: "1",
        ...variables,
      },
      stdio: ["ignore", "pipe", "pipe"],
      // Ctrl-C reaches all that a line started.
      detached: true,
    });
    child.stdout.setEncoding("utf8");
    child.stderr.setEncoding("utf8");
    this.running.add(child);
    child.once("close", () => this.running.delete(child));
    return child;
  }

  /** Interrupts what still runs, waits for its end, and deletes the folder. */
  async leave(): Promise<void> {
    await Promise.all([...this.running].map(interrupted));
    rmSync(this.home, { recursive: true });
  }
}

/** Starts to listen on a port of this machine that is free; gives its address. */
export async function listening(server: Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** As Ctrl-C does; gives the exit code. */
export function interrupted(child: ChildProcess): Promise<number | null> {
  const end = ended(child);
  if (child.pid !== undefined) process.kill(-child.pid, "SIGINT");
  return end;
}

/** The first match in what a running program prints. */
export function printed(child: ChildProcess, wanted: RegExp): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = "";
    const read = (more: string): void => {
      text += more;
      const found = wanted.exec(text);
      if (found !== null) resolve(found[1] ?? found[0]);
    };
    child.stdout?.on("data", read);
    child.stderr?.on("data", read);
    child.once("close", () => reject(new Error(`it ended without printing ${wanted}:\n${text}`)));
  });
}

function ended(child: ChildProcess): Promise<number | null> {
  if (child.exitCode !== null) return Promise.resolve(child.exitCode);
  return new Promise((resolve) => child.once("close", (code) => resolve(code)));
}

/** Ends a line that `User.start` has started with `exec`, and leaves it no time to clean up. */
export async function killed(child: ChildProcess): Promise<void> {
  const end = ended(child);
  child.kill("SIGKILL");
  await end;
}
