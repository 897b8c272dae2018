/** What a `case.yaml` holds, and how the answer of a command is held against it. `README.md` has the format. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import * as v from "valibot";
import { parse } from "yaml";

const strings = v.optional(v.array(v.string()), []);

const ExitCode = v.picklist([0, 1, 2, 3]);

const Run = v.strictObject({
  run: v.string(),
  /** What this input stands for beside the others, such as "the healthy twin". */
  as: v.optional(v.string(), ""),
  /** Several where more than one answer is right, such as the finding and an honest "can't tell". */
  exit: v.union([ExitCode, v.pipe(v.array(ExitCode), v.minLength(2))]),
  finds: v.optional(v.array(v.string())),
  says: strings,
  never: strings,
  writes: v.optional(v.record(v.string(), v.string()), {}),
  fixes: v.optional(v.array(v.record(v.string(), v.string()))),
  /** Why the answer is still wrong. Such a run has to fail until somebody takes this line away. */
  known: v.optional(v.string()),
});
export type Run = v.InferOutput<typeof Run>;

const Case = v.strictObject({ stands: v.string(), runs: v.array(Run) });

const CASES = path.resolve("test/fixtures/cases");

/** `name` is `TOPIC/NAME`. */
export function readCases(): (v.InferOutput<typeof Case> & { name: string; folder: string })[] {
  return readdirSync(CASES)
    .flatMap((topic) => readdirSync(path.join(CASES, topic)).map((name) => `${topic}/${name}`))
    .map((name) => {
      const folder = path.join(CASES, name);
      return { name, folder, ...v.parse(Case, parse(readFileSync(path.join(folder, "case.yaml"), "utf8"))) };
    });
}

/** The words of a command line, where quotes keep blanks together. */
export function wordsOf(line: string): string[] {
  return [...line.matchAll(/'([^']*)'|"([^"]*)"|(\S+)/g)].map((word) => word.slice(1).join(""));
}

export interface Answer {
  readonly exit: number;
  readonly out: string;
  /** Files that the command changed or made, by their path in the case's folder. */
  readonly written: ReadonlyMap<string, string>;
  /** What each quick fix would make of the files, by their path. */
  readonly fixes: readonly Readonly<Record<string, string>>[];
}

const place = v.object({ path: v.string(), line: v.number() });
const Printed = v.union([
  v.object({ findings: v.array(v.object({ ...place.entries, severity: v.string(), rule: v.string() })) }),
  v.object({ findings: v.array(v.object({ kind: v.string(), certainty: v.string(), step: v.string() })) }),
  v.object({
    merges: v.array(v.object({ pools: v.array(v.string()) })),
    crossings: v.array(v.object({ place: v.string(), outcome: v.string(), barriers: v.array(v.string()) })),
  }),
  v.object({ explained: v.array(v.object({ id: v.optional(v.string(), "unknown"), line: v.number() })) }),
]);

/** Each finding in a line of words that no rewording touches: ids, places, kinds. */
function findingsOf(out: string): string[] {
  // On one line or over several; other lines may stand before and after it.
  const json = /^\{(?:.*|$[^]*?^)\}$/m.exec(out)?.[0] ?? "";
  const printed = v.parse(Printed, JSON.parse(json));
  if ("merges" in printed) {
    const held = printed.crossings.filter(({ outcome }) => outcome === "held");
    return [
      ...printed.merges.map(({ pools }) => `merge ${pools.join(" + ")}`),
      ...held.map(({ place, barriers }) => `held ${place} ${barriers.join(", ")}`),
    ];
  }
  if ("explained" in printed) return printed.explained.map(({ id, line }) => `${id} ${line}`);
  return printed.findings.map((finding) =>
    "kind" in finding
      ? `${finding.kind} ${finding.certainty} ${finding.step}`
      : `${finding.severity} ${finding.rule} ${finding.path}:${finding.line}`,
  );
}

/** Where the answer differs from what is right; empty if it is right. */
export function differences({ exit, finds, fixes, says, never, writes }: Run, answer: Answer): string[] {
  return [
    ...([exit].flat().some((right) => right === answer.exit)
      ? []
      : [`exit code ${answer.exit}, not ${[exit].flat().join(" or ")}`]),
    ...(finds === undefined ? [] : compared(finds, findingsOf(answer.out), "found")),
    ...(fixes === undefined ? [] : compared(fixes.map(textOf), answer.fixes.map(textOf), "offered")),
    ...says.filter((text) => !answer.out.includes(text)).map((text) => `not said: ${text}`),
    ...never.filter((text) => answer.out.includes(text)).map((text) => `said: ${text}`),
    ...[...answer.written]
      .filter(([file, text]) => writes[file] !== text && writes[file] !== "*")
      .map(([file, text]) => `wrote ${file}:\n${text}`),
    ...Object.keys(writes)
      .filter((file) => !answer.written.has(file))
      .map((file) => `did not write ${file}`),
  ];
}

/** What is wanted and isn't there, and what is there and not wanted. `*` stands for any text within a line. */
function compared(wanted: readonly string[], found: readonly string[], verb: string): string[] {
  const fits = (pattern: string, text: string): boolean =>
    new RegExp(`^${pattern.split("*").map(escaped).join(".*")}$`).test(text);
  return [
    ...wanted
      .filter((pattern) => !found.some((text) => fits(pattern, text)))
      .map((text) => `not ${verb}: ${text}`),
    ...found
      .filter((text) => !wanted.some((pattern) => fits(pattern, text)))
      .map((text) => `${verb}: ${text}`),
  ];
}

function textOf(files: Readonly<Record<string, string>>): string {
  const paths = Object.keys(files).sort();
  return paths.map((path) => `${path}:\n${files[path] ?? ""}`).join("\n");
}

function escaped(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
}
