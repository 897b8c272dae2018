/** The programs of other platforms that judge what is written for them. `npm run test:full` installs them. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import path from "node:path";
import { skip } from "../support/agents/agents.ts";

const FOLDERS = [
  ".vscode-test/agents/platforms/bin",
  ".vscode-test/agents/deployment/bin",
  ".vscode-test/agents/prometheus/usr/bin",
  ".vscode-test/agents/nginx/usr/sbin",
  ...(process.env["PATH"] ?? "").split(":"),
];

/** Where a program is, or undefined when it is not on this machine. */
export function findProgram(name: string): string | undefined {
  return FOLDERS.map((folder) => path.resolve(folder, name)).find((place) => existsSync(place));
}

export function isMissing(...names: readonly string[]): boolean {
  const name = names.find((each) => findProgram(each) === undefined);
  return skip("platforms", name === undefined, `${name ?? ""} is not installed`);
}

/** What a program says to a text on its standard input. */
export function ask(
  name: string,
  args: readonly string[],
  input = "",
): { readonly code: number | null; readonly stdout: string; readonly stderr: string } {
  const { status, stdout, stderr } = spawnSync(findProgram(name) ?? name, args, { input, encoding: "utf8" });
  return { code: status, stdout, stderr };
}
