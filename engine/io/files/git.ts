/**
 * The only place that runs Git. It may fetch nothing, and callers ask it only about stored objects: a command that
 * looks at the work tree or the index would run the repository's filters and hooks.
 */
import { execFile, type ExecFileException } from "node:child_process";
import path from "node:path";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { quoteIfNeeded } from "../../base/shell.ts";

const OUTPUT_BYTES_MAX = 256 * 1_048_576;
const WAIT_MS_MAX = 20_000;

/** Git's output, or why there is none. */
export function git(folder: string, args: readonly string[], input = ""): Promise<Result<Buffer, string>> {
  // A hook inherits variables such as GIT_DIR, which describe the repository that runs it.
  const inherited = Object.entries(process.env).filter(([name]) => !/^GIT_(?!CONFIG_)/.test(name));
  const options = {
    // Older Git ignores GIT_NO_LAZY_FETCH. The empty GIT_ALLOW_PROTOCOL makes its fetch fail instead.
    env: { ...Object.fromEntries(inherited), GIT_NO_LAZY_FETCH: "1", GIT_ALLOW_PROTOCOL: "" },
    // Windows looks for a program in the working folder first.
    cwd: path.dirname(process.execPath),
    encoding: "buffer",
    maxBuffer: OUTPUT_BYTES_MAX,
    timeout: WAIT_MS_MAX,
    windowsHide: true,
  } as const;
  const guards = ["--no-pager", "-c", "core.fsmonitor=", "-C", folder];

  return new Promise((resolve) => {
    const child = execFile("git", [...guards, ...args], options, (error, stdout, stderr) =>
      resolve(error ? fail(whyFailed(error, stderr.toString(), folder)) : ok(stdout)),
    );
    child.stdin?.on("error", () => undefined).end(input);
  });
}

function whyFailed({ code, killed }: ExecFileException, stderr: string, folder: string): string {
  if (code === "ENOENT") return t`Git isn't installed.`;
  if (killed === true) return t`Git didn't answer within ${WAIT_MS_MAX / 1_000} seconds.`;
  if (!stderr.includes("safe.directory")) return t`Git says "${stderr.trim().split("\n").at(-1) ?? ""}".`;
  // Stays English: it is a command.
  const command = `git config --global --add safe.directory ${quoteIfNeeded(folder)}`;
  return t`Git refuses this checkout, because another user owns it. If you trust it, run: ${command}`;
}
