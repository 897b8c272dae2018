/** More evidence never makes an answer worse: a longer log of the same trouble keeps its cause. */
import { expect, it } from "vitest";
import { CATALOG } from "../../../../engine/diagnose/catalog/catalog.ts";
import { diagnose, fixtureLogs } from "./answer.ts";

/** Gossip that is refused once may be a failed join. If it goes on, its sender lists this agent: a one-sided merge. */
const SHOWS_MORE_IF_REPEATED =
  /^(?:alive-(?:ignored|blocked)|ping-request-empty|packet-undecodable)$|H-cidrs-closed/;

/** The step that the answer leads with, if that is about a cause, and more than a guess. */
function causeIn(lines: readonly string[]): string | undefined {
  const [finding] = diagnose([{ name: "log", text: `${lines.join("\n")}\n` }]).findings;
  return finding?.certainty === "possible" || finding?.isEffect ? undefined : finding?.step;
}

/** Once one of these beginnings of the log shows a cause, all longer ones lead with it. */
function expectOneCause(lines: readonly string[], lengths: readonly number[]): void {
  const causes = [...new Set(lengths)].map((length) => causeIn(lines.slice(0, length)));
  const shown = causes.slice(Math.max(0, causes.findIndex(Boolean)));
  expect(shown).toEqual(shown.map(() => shown[0]));
}

/** The number of lines after which the log only repeats earlier complaints. */
function lengthOfNews(lines: readonly string[]): number {
  const gists = lines.map(
    (line) => /(?:\[(?:WARN|ERR|ERROR|DEBUG)\]|level=(?:warn|error)).*/.exec(line)?.[0],
  );
  const isRepeat = (at: number): boolean => gists[at] !== undefined && gists.indexOf(gists[at]) < at;

  let length = lines.length;
  while (length > 0 && isRepeat(length - 1)) length -= 1;
  return length;
}

const LOGS = fixtureLogs(100_000)
  .map(([file, text]) => [file, text.trimEnd().split("\n")] as const)
  .filter(([file, lines]) => lengthOfNews(lines) < lines.length && !SHOWS_MORE_IF_REPEATED.test(file));

it.each(LOGS)("%s, as its complaints go on", (_, lines) => {
  const first = lengthOfNews(lines);
  expectOneCause(lines, [first, first + 1, Math.ceil((first + lines.length) / 2), lines.length]);
});

const COMPLAINTS = CATALOG.filter(
  ({ id, weight }) => weight !== "routine" && !SHOWS_MORE_IF_REPEATED.test(id),
);

it.each(COMPLAINTS)("$id, every minute", ({ example }) => {
  const lines = Array.from({ length: 20 }, (_, at) => `2026/05/04 11:${10 + at}:00 [ERR] ${example}`);
  expectOneCause(lines, [1, 3, 20]);
});
