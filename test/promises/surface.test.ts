/** Commands, options, JSON fields, rules, metrics, and what the extension contributes: what was offered is still there. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { Commands, type Printed } from "../cases/commands.ts";
import { OFFERED } from "./offered.ts";
import { surface } from "./surface.ts";

const commands = new Commands();
const folder = mkdtempSync(path.join(tmpdir(), "lk-surface-"));
afterAll(() => {
  commands.end();
  rmSync(folder, { recursive: true });
});

function run(line: string): Promise<Printed> {
  return commands.run(folder, line.split(/ +/).slice(1));
}

/** The kinds that `surface` lists; other tests of this folder ask for the rest. */
const LISTED = /^(?:lanekeeper|json|rule|setting|command|view|language|color|metric|tool|action)\b/;

it("still offers all that a release offered; UPDATE=1 adds what is new, before a release", async () => {
  const now = await surface(run);
  const text = readFileSync(OFFERED, "utf8");
  const before = text.split("\n").filter((line) => LISTED.test(line));
  const missing = before.filter((line) => !now.has(line));
  const gone: string[] = [];
  for (const line of missing) if (!(await isKeptQuietly(line))) gone.push(line);
  expect(gone).toEqual([]);
  if (process.env["UPDATE"] !== "1") return;
  const rest = text.split("\n").filter((line) => !LISTED.test(line));
  writeFileSync(OFFERED, [...[...new Set([...before, ...now])].sort(), ...rest].join("\n"));
});

/** Whether something still works that no list shows, such as the old name of a renamed option or rule. */
async function isKeptQuietly(line: string): Promise<boolean> {
  const [kind, code, id] = line.split(" ");
  if (kind === "rule")
    return (
      (await run(`lanekeeper rules ${code}`)).exit === 0 && (await run(`lanekeeper rules ${id}`)).exit === 0
    );
  if (kind !== "lanekeeper") return false;
  // Nobody has the last option, so the command does nothing but name the first word that it doesn't know.
  const required = REQUIRED[line.replace(/ -.*/, "")] ?? "";
  const { errors } = await run(`${line} ${line.includes("=") ? "" : "value"} ${required} --no-such-option`);
  // An option that refuses this value exists.
  return errors.includes("'--no-such-option'") || errors.includes("argument 'value' is invalid");
}

/** A missing option is reported before an unknown one. */
const REQUIRED: Readonly<Record<string, string>> = {
  "lanekeeper firewall": "--a a --b b",
  "lanekeeper sim paper": "--figure lifeguard",
  "lanekeeper unmix plan": "--a a --b b -o plan",
};
