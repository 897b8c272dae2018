/**
 * Starts a program that the user has installed, such as `ssh` or `kubectl`. There is no shell, and no value
 * can become an option.
 */
import { spawn, type ChildProcessByStdio, type ChildProcessWithoutNullStreams } from "node:child_process";
import { homedir } from "node:os";
import type { Readable, Writable } from "node:stream";
import { isatty } from "node:tty";
import { t } from "../base/message.ts";
import { fail, ok, type Result } from "../base/result.ts";
import { reasonOf } from "./files/fileReason.ts";

/** `program -o value -v operand`: the options come first. Only an option's name may begin with a dash. */
export interface Invocation {
  /** It is looked for in `PATH`. */
  readonly program: string;
  readonly options: readonly (readonly [name: `-${string}`, value?: string])[];
  readonly operands: readonly string[];
}

export type RunningProgram = ChildProcessByStdio<Writable | null, Readable | null, Readable>;

export interface ProgramOutput {
  /** Undefined if the program was ended: by the time limit, by `signal`, or from outside. */
  readonly code: number | undefined;
  readonly stdout: string;
  /** Long output is cut to its last `STDERR_CHARS_MAX` characters. */
  readonly stderr: string;
}

export interface RunLimits {
  readonly timeoutMs: number;
  readonly stdoutBytesMax: number;
  readonly signal?: AbortSignal | undefined;
}

const STDERR_CHARS_MAX = 4_096;

/** The arguments, or a sentence for users if a value could be an option. */
export function argumentsOf({ program, options, operands }: Invocation): Result<string[], string> {
  const values = [...options.flatMap(([, ...value]) => value), ...operands];
  const unsafe = values.find((value) => value !== undefined && /^-|\p{Cc}/u.test(value));
  return unsafe === undefined
    ? ok([...options.flat().filter((word) => word !== undefined), ...operands])
    : fail(t`"${unsafe}" isn't passed to ${program}: it begins with a dash or has a control character.`);
}

/** Windows looks for a program in the working folder first, which may be a repository that was just cloned. */
const SPAWN = { cwd: process.platform === "win32" ? homedir() : undefined, windowsHide: true };

/** Resolves when the program runs. The caller ends it. The error is a sentence for users. */
export function startProgram(
  invocation: Invocation,
): Promise<Result<ChildProcessWithoutNullStreams, string>> {
  return start(invocation, (args) => spawn(invocation.program, args, SPAWN));
}

/** Like `startProgram`, but passes on our stdin if it is a terminal, so that the user can answer login prompts. */
export function startWithTerminal(
  invocation: Invocation,
  variables: Readonly<Record<string, string>> = {},
): Promise<Result<RunningProgram, string>> {
  const options = { ...SPAWN, env: { ...process.env, ...variables } };
  const input = isatty(0) ? "inherit" : "ignore";
  return start(invocation, (args) =>
    spawn(invocation.program, args, { ...options, stdio: [input, "ignore", "pipe"] }),
  );
}

function start<Child extends RunningProgram>(
  invocation: Invocation,
  spawnWith: (args: readonly string[]) => Child,
): Promise<Result<Child, string>> {
  const { program } = invocation;
  const args = argumentsOf(invocation);
  if (!args.ok) return Promise.resolve(args);

  const child = spawnWith(args.value);
  return new Promise((resolve) => {
    child.on("error", (error: NodeJS.ErrnoException) =>
      resolve(
        fail(
          error.code === "ENOENT"
            ? t`${program} isn't installed, or isn't in PATH.`
            : t`${program} can't be started: ${reasonOf(error)}.`,
        ),
      ),
    );
    child.once("spawn", () => {
      child.stdin?.on("error", () => undefined);
      resolve(ok(child));
    });
  });
}

/** Collects what a program writes to standard error. The returned function gives the end of it. */
export function collectStderr(child: RunningProgram): () => string {
  let text = "";
  child.stderr
    .setEncoding("utf8")
    .on("data", (more: string) => (text = (text + more).slice(-STDERR_CHARS_MAX)));
  return () => text;
}

/** Runs a program to its end, without input. */
export async function runProgram(
  invocation: Invocation,
  { timeoutMs, stdoutBytesMax, signal }: RunLimits,
): Promise<Result<ProgramOutput, string>> {
  const started = await startProgram(invocation);
  if (!started.ok) return started;

  const child = started.value;
  const stderr = collectStderr(child);
  // Close the pipes too: the program's children, such as a login plugin, may keep them open.
  const stop = (): void => {
    child.kill("SIGKILL");
    child.stdout.destroy();
    child.stderr.destroy();
  };

  const chunks: Buffer[] = [];
  let size = 0;
  child.stdout.on("data", (chunk: Buffer) => {
    size += chunk.length;
    if (size > stdoutBytesMax) stop();
    else chunks.push(chunk);
  });
  child.stdin.end();

  const timer = setTimeout(stop, timeoutMs);
  signal?.addEventListener("abort", stop);
  if (signal?.aborted === true) stop();
  const code = await new Promise<number | null>((resolve) => child.once("close", resolve));
  clearTimeout(timer);
  signal?.removeEventListener("abort", stop);

  return size > stdoutBytesMax
    ? fail(t`${invocation.program} printed more than ${stdoutBytesMax} bytes.`)
    : ok({ code: code ?? undefined, stdout: Buffer.concat(chunks).toString("utf8"), stderr: stderr() });
}
