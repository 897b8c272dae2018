/**
 * The tool that compares our engine with recorded runs of the real memberlist: what it accepts, and what it reports.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { runCell, type CellSample } from "../../engine/simulate/world/experiment.ts";
import { compare, describe as described, problemsOf } from "../bench/fidelity/comparison.ts";
import { readCells } from "../bench/fidelity/recorded.ts";
import { itInLongRun } from "../support/longRun.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-samples-"));
afterAll(() => rmSync(folder, { recursive: true }));

const KILL = {
  config: "lg46",
  mode: "kill",
  n: 8,
  C: 1,
  D: 0,
  I: 0,
  alpha: 4,
  beta: 6,
  S: 8,
  buddy: true,
} as const;
const runs = (from: number, to: number): CellSample[] =>
  Array.from({ length: to - from }, (_, index) => runCell(KILL, from + index));

function readBack(lines: readonly unknown[], warnings: string[] = []): ReturnType<typeof readCells> {
  const text = lines.map((line) => (typeof line === "string" ? line : JSON.stringify(line))).join("\n");
  writeFileSync(path.join(folder, "runs.jsonl"), text);
  return readCells(folder, (warning) => warnings.push(warning));
}

itInLongRun("accepts runs of one engine whatever their seeds, and not those with another setting", () => {
  const [cell] = readBack(runs(1, 41));
  expect(cell?.name).toBe("lg46 kill n=8 C=1");
  const same = compare("same", runs(41, 81), cell?.runs ?? []);
  expect(problemsOf(same, 0.5)).toEqual([]);
  expect(described(same)).toContain("declared 40 / 40");
  const slower = Array.from({ length: 40 }, (_, seed) => runCell({ ...KILL, alpha: 5 }, seed));
  expect(problemsOf(compare("slower", slower, cell?.runs ?? []), 0)).toContain("the medians differ");
});

it("simulates as long as the recorded run lasted", () => {
  const [cell] = readBack([runCell({ ...KILL, virt_s: 20 }, 1)]);
  expect(cell?.cell.virt_s).toBe(20);
});

it("passes where nobody is declared dead on either side, and fails where only one side declares", () => {
  const quiet: CellSample = { ...runCell(KILL, 1), first: [], full: [] };
  expect(problemsOf(compare("quiet", [quiet], [quiet]), undefined)).toEqual([]);
  const loud = Array.from({ length: 20 }, () => ({ ...quiet, first: [5] }));
  expect(problemsOf(compare("loud", loud, Array(20).fill(quiet) as CellSample[]), undefined)).toEqual([
    "only one side declares members dead",
  ]);
});

it("names the line and the field of an invalid sample, and ignores unknown fields with a warning", () => {
  const good = runCell(KILL, 1);
  expect(() => readBack([good, "{"])).toThrow("runs.jsonl:2 is no JSON");
  expect(() => readBack([{ ...good, mode: "sleep" }])).toThrow("runs.jsonl:1: mode: ");
  expect(() => readBack([{ ...good, C: 8 }])).toThrow("nobody is left to see it");
  expect(() => readBack([])).toThrow("there are no samples");
  const warnings: string[] = [];
  expect(readBack([{ ...good, host: "a" }], warnings)).toHaveLength(1);
  expect(warnings.join()).toContain("host");
});
