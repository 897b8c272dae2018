/** Runs Lanekeeper's own command line. No VS Code here. */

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
  // Makes VS Code's executable run the script as Node, and the advice name the editor's commands.
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: "1", LANEKEEPER_IN_EDITOR: "1" };

  // Imported here, because it would slow activation down by a tenth.
  const { spawn } = await import("node:child_process");
  const child = spawn(process.execPath, [program, ...args], { env, signal });

  let text = "";
  let problem = "";
  child.stdout.setEncoding("utf8").on("data", (chunk: string) => (text += chunk));
  child.stderr.setEncoding("utf8").on("data", (chunk: string) => (problem += chunk));
  child.stdin.on("error", () => undefined).end(input);

  const code = await new Promise<number | null>((resolve, reject) =>
    child.once("close", resolve).once("error", reject),
  );
  if (text.trim() === "") throw new Error(problem.trim());
  return { code: code ?? 1, text: text.trim() };
}
