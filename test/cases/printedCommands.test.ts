/**
 * Every `lanekeeper …` command that a case prints is accepted by the command it names, and so is every command that
 * this one prints in turn. A command that may use the network is only parsed.
 */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Command } from "commander";
import { afterAll, describe, expect, it } from "vitest";
import { programFor } from "../../engine/cli/cli.ts";
import { readCases, wordsOf } from "./case.ts";
import { Commands } from "./commands.ts";
import { sampleOf } from "../support/longRun.ts";

const commands = new Commands();
const copies = mkdtempSync(path.join(tmpdir(), "lk-printed-"));
afterAll(() => {
  commands.end();
  rmSync(copies, { recursive: true, force: true });
});

/** In backticks, or the rest of a line. Not the start of a message, or a comment in a firewall rule. */
const PRINTED = /`lanekeeper ([^`]+)`|(?:^ +|: |\$ )lanekeeper (.+)$/gm;

function commandsIn(out: string): string[] {
  // A shell puts the name of a pipe in place of `<(…)`.
  return [...out.replace(/<\([^()]*\)/g, "/dev/fd/63").matchAll(PRINTED)].map(
    ([, quoted, rest]) => quoted ?? rest ?? "",
  );
}

/** The command with its options and arguments, which it hasn't acted on; or what is wrong with them. */
async function parsed(words: readonly string[]): Promise<Command | string> {
  const program = await programFor(words[0] ?? "");
  // Only names, as in "follow `lanekeeper unmix plan`".
  const named = words.reduce<Command | undefined>(
    (parent, word) => parent?.commands.find((command) => command.name() === word),
    program,
  );
  if (named !== undefined) return named;
  return new Promise((resolve) => {
    program.hook("preAction", (_, command) => {
      resolve(command);
      throw new Error("Stopped before the action.");
    });
    program.parseAsync(words, { from: "user" }).then(
      () => resolve("no command would act"),
      (error: unknown) => resolve(String(error)),
    );
  });
}

/** With only these options, these commands read nothing but the files that they are given. */
const OFFLINE_COMMANDS = [
  "diagnose",
  "explain",
  "lint",
  "rehearse",
  "rules",
  "unmix",
  "firewall",
  "force-leave",
];
const OFFLINE_OPTIONS = ["a", "b", "lane", "ring", "from", "output", "format", "done", "why"];

function readsOnlyFiles(name: string, command: Command, folder: string): boolean {
  const options = command.opts<{ from?: string | string[] }>();
  const given = Object.keys(options).filter((key) => command.getOptionValueSource(key) === "cli");
  if (!OFFLINE_COMMANDS.includes(name) || given.some((key) => !OFFLINE_OPTIONS.includes(key))) return false;
  if (name === "rules") return true;
  const inputs = [command.args, options.from ?? []].flat().map((input) => path.resolve(folder, input));
  return (
    inputs.length > 0 &&
    inputs.every((input) => input.startsWith(folder) && existsSync(input) && !hasAccess(input))
  );
}

/** A runbook may remember how to reach its pool. */
function hasAccess(runbook: string): boolean {
  const journal = path.join(runbook, "journal.json");
  return existsSync(journal) && /"(?:access|readBy)"/.test(readFileSync(journal, "utf8"));
}

interface Followed {
  readonly ran: string[];
  readonly refused: string[];
}

/** Follows the commands in `out`, each in a copy of the folder as it was when they were printed. */
async function follow(out: string, folder: string, seen = new Set<string>()): Promise<Followed> {
  const followed: Followed = { ran: [], refused: [] };
  for (const line of commandsIn(out)) {
    if (seen.has(line)) continue;
    seen.add(line);
    const words = wordsOf(line);
    const command = await parsed(words);
    if (typeof command === "string") followed.refused.push(`${line}\n${command}`);
    else if (readsOnlyFiles(words[0] ?? "", command, folder)) {
      const copy = copyOf(folder);
      const answer = await commands.run(copy, words);
      // An exit code without a complaint is an answer, such as "merged".
      if (answer.exit !== 0 && answer.errors !== "") followed.refused.push(`${line}\n${answer.errors}`);
      const further = await follow(answer.out, copy, seen);
      followed.ran.push(line, ...further.ran);
      followed.refused.push(...further.refused);
    }
  }
  return followed;
}

function copyOf(folder: string): string {
  const copy = mkdtempSync(path.join(copies, "run-"));
  cpSync(folder, copy, { recursive: true, filter: (file) => path.basename(file) !== "case.yaml" });
  return copy;
}

async function followRun(run: string, folder: string, seen?: Set<string>): Promise<Followed> {
  const copy = copyOf(folder);
  const { out } = await commands.run(copy, wordsOf(run));
  return follow(out, copy, seen);
}

it.each(sampleOf(readCases()))("the commands that $name prints are accepted", async ({ folder, runs }) => {
  const seen = new Set<string>();
  const refused: string[] = [];
  for (const { run } of runs) refused.push(...(await followRun(run, folder, seen)).refused);
  expect(refused).toEqual([]);
});

describe("a printed command", () => {
  const folder = path.resolve("test/fixtures/cases/text/datacenters-of-one-region");

  it("is run if its inputs are the case's files", async () => {
    const { ran } = await followRun("diagnose --lane east --lane west nomad.txt", folder);
    expect(ran).toContainEqual(expect.stringMatching(/^unmix plan --a east --b west --from nomad\.txt /));
  });

  it.each([
    "unmix plan --a north --b west --from nomad.txt --output unmix",
    "diagnose --lanes east nomad.txt",
    "observe --twice 127.0.0.1:1",
    "rules no-such-rule",
  ])("counts as refused: %s", async (line) => {
    expect((await follow(`  lanekeeper ${line}`, folder)).refused).toHaveLength(1);
  });

  it.each([
    "unmix plan --a east --b west --from 127.0.0.1:1 --output unmix",
    "unmix plan --a east --b west --from nomad.txt --http 127.0.0.1:1 --output unmix",
    "observe --once 127.0.0.1:1",
  ])("is only parsed if it names an address: %s", async (line) => {
    expect(await follow(`  lanekeeper ${line}`, folder)).toEqual({ ran: [], refused: [] });
  });
});
