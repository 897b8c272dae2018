/** A child process whose output is kept. It is killed when this process exits. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";

export interface Launched {
  readonly pid: number;
  /** All output so far. */
  log(): string;
  runs(): boolean;
  signal(signal: NodeJS.Signals): void;
  readonly exited: Promise<void>;
  /** Resolves when it has ended. By default it is killed. */
  stop(signal?: NodeJS.Signals): Promise<void>;
  /** Rejects with the end of its output if it ends first, or takes too long. */
  untilPrinted(wanted: RegExp): Promise<void>;
  /** Calls `hear` with each further line of its standard output. */
  onLine(hear: (line: string) => void): void;
}

const PATIENCE_MS = 120_000;
const OUTPUT_SHOWN = 3_000;

const running = new Set<ChildProcess>();
process.on("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});

/** Errors call the process by `name`. */
export function launch(name: string, command: readonly string[], cwd?: string): Launched {
  const child = spawn("env", command, { stdio: ["ignore", "pipe", "pipe"], cwd });
  running.add(child);
  const exited = once(child, "exit").then(() => void running.delete(child));

  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => (output += text));

  // Its last words can arrive after its exit.
  let ending: string | undefined;
  child.once("close", (code, signal) => (ending = `ended with ${signal ?? `exit code ${code}`}`));

  return {
    pid: child.pid ?? -1,
    log: () => output,
    runs: () => running.has(child),
    signal: (signal) => void child.kill(signal),
    exited,
    onLine: (hear) => void createInterface({ input: child.stdout }).on("line", hear),

    async stop(signal = "SIGKILL") {
      child.kill(signal);
      await exited;
    },

    async untilPrinted(wanted) {
      for (const end = Date.now() + PATIENCE_MS; !wanted.test(output); await pause(50)) {
        if (ending === undefined && Date.now() < end) continue;
        const fate = ending ?? `didn't print ${String(wanted)} within ${PATIENCE_MS / 1_000} s`;
        throw new Error(`${name} ${fate}:\n${output.slice(-OUTPUT_SHOWN)}`);
      }
    },
  };
}

/** The same command in a network namespace, if one is given. */
export function inNamespace(namespace: string | undefined, command: readonly string[]): readonly string[] {
  return namespace === undefined ? command : ["ip", "netns", "exec", namespace, ...command];
}
