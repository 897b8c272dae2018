/** Commands, options, JSON fields, rules, metrics, and what the extension contributes: what the last release documents is still there. */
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
const LISTED = /^(?:lanekeeper|json|rule|setting|command|view|metric|tool|action)\b/;

it("still offers all that the last release documents; UPDATE=1 adds what is new, before a release", async () => {
  const now = await surface(run);
  const text = readFileSync(OFFERED, "utf8");
  const before = text.split("\n").filter((line) => LISTED.test(line));
  expect(before.filter((line) => !now.has(line))).toEqual([]);
  if (process.env["UPDATE"] !== "1") return;
  const rest = text.split("\n").filter((line) => !LISTED.test(line));
  writeFileSync(OFFERED, [...[...new Set([...before, ...now])].sort(), ...rest].join("\n"));
});
