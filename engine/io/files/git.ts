/**
 * The only place that runs Git. It may fetch nothing, and callers ask it only about stored objects: a command that
 * looks at the work tree or the index would run the repository's filters and hooks.
 */
import { execFile } from "node:child_process";
import path from "node:path";

const OUTPUT_BYTES_MAX = 256 * 1_048_576;
const WAIT_MS_MAX = 20_000;

/** Undefined if Git isn't installed, or fails. */
export function git(folder: string, args: readonly string[], input = ""): Promise<Buffer | undefined> {
  // A hook inherits variables such as GIT_DIR, which describe the repository that runs it.
  const inherited = Object.entries(process.env).filter(([name]) => !/^GIT_(?!CONFIG_)/.test(name));
  const options = {
    // Older versions don't know the first variable. Then their fetch finds no protocol that it may use.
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
    const child = execFile("git", [...guards, ...args], options, (error, stdout) =>
      resolve(error ? undefined : stdout),
    );
    child.stdin?.on("error", () => undefined).end(input);
  });
}
