/** A temporary folder in which a test runs shell commands, with the built `lanekeeper` as one of them. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { onTestFinished } from "vitest";

export class ShellFolder {
  readonly path = mkdtempSync(path.join(tmpdir(), "lk-shell-"));

  constructor(files: Readonly<Record<string, string>> = {}) {
    onTestFinished(() => rmSync(this.path, { recursive: true, force: true }));
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(this.path, name)), { recursive: true });
      writeFileSync(path.join(this.path, name), text);
    }
  }

  /** Runs the script in bash with `pipefail`, as CI systems do. */
  run(script: string): { code: number | null; out: string; err: string } {
    const { status, stdout, stderr } = spawnSync(
      "bash",
      ["-o", "pipefail", "-c", `lanekeeper() { "$NODE" "$LANEKEEPER" "$@"; }\n${script}`],
      {
        cwd: this.path,
        encoding: "utf8",
        timeout: 60_000,
        env: { ...process.env, NODE: process.execPath, LANEKEEPER: path.resolve("dist/lanekeeper.cjs") },
      },
    );
    return { code: status, out: stdout, err: stderr };
  }

  /** The text of every file, by its path in the folder. */
  files(): Record<string, string> {
    const names = readdirSync(this.path, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => path.join(entry.parentPath, entry.name));
    return Object.fromEntries(
      names.map((name) => [path.relative(this.path, name), readFileSync(name, "utf8")]),
    );
  }
}

/** A Consul config with this many errors. */
export function configWithErrors(count: number): string {
  const joins = Array.from({ length: count }, (_, i) => `  "10.1.${i >> 7}.${(i % 128) + 1}:8302",\n`);
  return `datacenter = "dc1"\nretry_join = [\n${joins.join("")}]\n`;
}

/** What `serf members` prints in a pool that has members of dc1 and dc2. */
export function mergedMembers(count: number): string {
  const row = (i: number): string =>
    `n${i}  10.${1 + (i % 2)}.${i >> 7}.${(i % 128) + 1}:7946  alive  dc=dc${1 + (i % 2)}\n`;
  return Array.from({ length: count }, (_, i) => row(i)).join("");
}
