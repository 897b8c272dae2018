/** Runs other programs: Lanekeeper's own command line, and Git. No VS Code here. */
import type { SpawnOptionsWithoutStdio } from "node:child_process";
import path from "node:path";
import { t } from "../webview/l10n.ts";

interface Options {
  /** Keys are passed on standard input, so that no file or process list shows them. */
  readonly keys?: readonly Uint8Array[];
  readonly signal?: AbortSignal;
}

/** Rejects with the command's error output if it printed no result. */
export async function runCommandLine(
  program: string,
  args: readonly string[],
  { keys = [], signal }: Options,
): Promise<{ readonly code: number; readonly text: string }> {
  const input = keys.map((key) => `${Buffer.from(key).toString("base64")}\n`).join("");
  // Makes VS Code's executable run the script as Node.
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: "1" };
  const { code, text, problem } = await run(process.execPath, [program, ...args], input, { env, signal });
  if (text === "") throw new Error(problem);
  return { code, text };
}

/** Who last changed a line of a file, counted from 1, whose text is now `text`. */
export async function whoChanged(file: string, line: number, text: string): Promise<string> {
  // Disable the helper programs that the repository's Git config may name.
  const git = [
    "-c",
    "core.fsmonitor=false",
    "-C",
    path.dirname(file),
    "blame",
    "--porcelain",
    "--no-textconv",
  ];
  const args = [...git, "-L", `${line},${line}`, "--contents", "-", "--", path.basename(file)];
  const blame = await run("git", args, text, { timeout: BLAME_MS_MAX }).catch(() => undefined);
  if (blame?.code !== 0) return t`Unknown: Git has no history of this file, or isn't installed.`;
  const commit = blame.text.slice(0, 8);
  if (Number.parseInt(commit, 16) === 0) return t`This line isn't committed yet.`;
  const field = (name: string): string => new RegExp(`^${name} (.*)$`, "m").exec(blame.text)?.[1] ?? "";
  const day = new Date(1_000 * Number(field("author-time"))).toISOString().slice(0, 10);
  // A shallow clone blames its oldest commit for all that came before.
  return /^boundary$/m.test(blame.text)
    ? t`Unchanged since the oldest commit of this clone, ${commit} by ${field("author")} on ${day}.`
    : t`Changed by ${field("author")} on ${day} in ${commit}: ${field("summary")}`;
}

const BLAME_MS_MAX = 20_000;

async function run(
  program: string,
  args: readonly string[],
  input: string,
  options: SpawnOptionsWithoutStdio,
) {
  // Imported here, because it would slow activation down by a tenth.
  const { spawn } = await import("node:child_process");
  const child = spawn(program, args, options);
  let [text, problem] = ["", ""];
  child.stdout.setEncoding("utf8").on("data", (chunk: string) => (text += chunk));
  child.stderr.setEncoding("utf8").on("data", (chunk: string) => (problem += chunk));
  child.stdin.on("error", () => undefined).end(input);
  const code = await new Promise<number | null>((resolve, reject) =>
    child.once("close", resolve).once("error", reject),
  );
  return { code: code ?? 1, text: text.trim(), problem: problem.trim() };
}
