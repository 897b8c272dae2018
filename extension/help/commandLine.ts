/**
 * Runs the `lanekeeper` command line that ships with the extension as a child process, and returns its output. Editor
 * commands use it for work that the command line already does, such as `lanekeeper diagnose` on an archive.
 *
 * No VS Code here: this file doesn't import `vscode`, so plain unit tests can load it.
 */

interface Options {
  /** Gossip encryption keys. They are passed on standard input, so that no file or process list shows them. */
  readonly keys?: readonly Uint8Array[];
  readonly signal?: AbortSignal;
}

/**
 * Runs the script at the path `program`, and resolves with its exit code and standard output, even if the code isn't
 * 0. If the standard output is empty, it rejects with the text of the standard error.
 */
export async function runCommandLine(
  program: string,
  args: readonly string[],
  { keys = [], signal }: Options,
): Promise<{ readonly code: number; readonly text: string }> {
  const input = keys.map((key) => `${Buffer.from(key).toString("base64")}\n`).join("");
  // The first variable makes VS Code's executable act as plain Node. The second makes the printed advice name editor
  // commands ("Check Pool Health") instead of shell commands (`lanekeeper check-pool`).
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: "1", LANEKEEPER_IN_EDITOR: "1" };

  // Imported on demand, because a static import would slow the extension's activation down by a tenth.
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
