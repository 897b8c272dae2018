/** Reads a folder of recorded samples of the real memberlist, one run per line of JSON, and sorts them into cells. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import * as v from "valibot";
import type { GridCell, CellSample } from "../../../engine/simulate/world/experiment.ts";

/** Says what is wrong with a folder, and where; the message is shown as it is. */
export class BadSamples extends Error {}

/** The runs of one setting. */
export interface RecordedCell {
  /** Such as "lg46 kill n=128 C=8". */
  readonly name: string;
  readonly cell: GridCell;
  readonly runs: readonly CellSample[];
}

const count = v.pipe(v.number(), v.integer(), v.minValue(0));
const positive = v.pipe(v.number(), v.integer(), v.minValue(1));
const seconds = v.pipe(v.number(), v.finite(), v.minValue(0));
const FIELDS = {
  config: v.pipe(v.string(), v.minLength(1)),
  mode: v.picklist(["kill", "threshold", "interval", "merge", "cut"]),
  n: v.pipe(v.number(), v.integer(), v.minValue(2), v.maxValue(10_000)),
  C: positive,
  D: count,
  I: count,
  alpha: positive,
  beta: positive,
  S: positive,
  buddy: v.boolean(),
  first: v.array(seconds),
  full: v.array(seconds),
  fp: count,
  fpm: count,
  msgs: count,
  bytes: count,
  virt_s: v.pipe(v.number(), v.finite(), v.gtValue(0)),
  conv_s: seconds,
};
const line = v.pipe(
  v.object(FIELDS),
  v.check(({ C, n }) => C < n, "C: as many members ail as there are, so nobody is left to see it"),
  v.check(
    ({ mode, D }) => !["threshold", "interval"].includes(mode) || D > 0,
    "D: a member that blocks needs to do so for some ms",
  ),
);

/**
 * All cells in the `*.jsonl` files of a folder, in the order of their first lines. Unknown fields are ignored and reported
 * to `warn`.
 */
export function readCells(folder: string, warn: (message: string) => void): RecordedCell[] {
  const cells = new Map<string, RecordedCell & { runs: CellSample[] }>();
  const strangers = new Set<string>();
  for (const file of samplesIn(folder)) {
    for (const [index, text] of readFileSync(path.join(folder, file), "utf8").split("\n").entries()) {
      if (text.trim() === "") continue;
      const sample = readLine(text, `${file}:${index + 1}`, strangers);
      const setting = settingOf(sample);
      const known = cells.get(JSON.stringify(setting));
      if (known !== undefined) known.runs.push(sample);
      else {
        const cell = { ...setting, virt_s: sample.virt_s };
        cells.set(JSON.stringify(setting), { name: nameOf(sample), cell, runs: [sample] });
      }
    }
  }
  if (cells.size === 0) throw new BadSamples(`there are no samples in ${folder}`);
  if (strangers.size > 0) warn(`passed over fields that nobody knows here: ${[...strangers].join(", ")}`);
  return [...cells.values()];
}

function samplesIn(folder: string): string[] {
  let files: string[];
  try {
    files = readdirSync(folder).filter((file) => file.endsWith(".jsonl"));
  } catch (error) {
    throw new BadSamples(`${folder} can't be read: ${error instanceof Error ? error.message : "no reason"}`);
  }
  if (files.length === 0) throw new BadSamples(`there is no *.jsonl in ${folder}`);
  return files.sort();
}

function readLine(text: string, where: string, strangers: Set<string>): CellSample {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new BadSamples(`${where} is no JSON: ${text.slice(0, 60)}`);
  }
  const read = v.safeParse(line, value, { abortEarly: true });
  if (!read.success) {
    const [issue] = read.issues;
    const field = v.getDotPath(issue);
    throw new BadSamples(`${where}: ${field === null ? "" : `${field}: `}${issue.message}`);
  }
  for (const field of Object.keys(value as object)) if (!(field in FIELDS)) strangers.add(field);
  return read.output;
}

function settingOf({ config, mode, n, C, D, I, alpha, beta, S, buddy }: CellSample): GridCell {
  return { config, mode, n, C, D, I, alpha, beta, S, buddy };
}

function nameOf({ config, mode, n, C, D, I }: GridCell): string {
  return `${config} ${mode} n=${n} C=${C}${D === 0 ? "" : ` D=${D}`}${mode === "interval" ? ` I=${I}` : ""}`;
}
