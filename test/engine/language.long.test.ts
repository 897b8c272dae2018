/** No decision, id or command depends on the wording of a sentence: in a language without one English word, all are the same. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { ENGLISH, setBundle, textOf } from "../../engine/base/message.ts";
import { clusterSides } from "../../engine/diagnose/census/sides.ts";
import { explain } from "../../engine/diagnose/explain/explain.ts";
import { explainText } from "../../engine/diagnose/explain/explainText.ts";
import { diagnose } from "../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisMarkdown } from "../../engine/diagnose/answer/diagnosisText.ts";
import { RULES } from "../../engine/lint/rules/index.ts";
import { FIREWALL_FORMAT_IDS } from "../../engine/remediate/firewall/format.ts";
import { openCase } from "../../engine/remediate/runbook/state/case.ts";
import { commandsOf } from "../../engine/remediate/runbook/commands/commands.ts";
import { openJournal, withOffer } from "../../engine/remediate/runbook/state/journal.ts";
import { NOTHING_SEEN } from "../../engine/remediate/runbook/state/observation.ts";
import type { Action } from "../../engine/remediate/runbook/state/step.ts";
import { outcomeOf } from "../../engine/view/report/verdicts.ts";
import { allPatterns } from "../buildScripts/words.ts";
import { lintFleet } from "../support/lint/lintFleet.ts";
import { withSlashes } from "../support/system.ts";
import { mergedRoster } from "./remediate/firewall/rosters.ts";
import { Play } from "./remediate/runbook/model/play.ts";

const FOREIGN = Object.fromEntries(allPatterns().map((key) => [key, key.replace(/[a-z]/gi, "ж")]));

function inForeign<Answer>(ask: () => Answer): Answer {
  setBundle(FOREIGN);
  try {
    return ask();
  } finally {
    setBundle(ENGLISH);
  }
}

function textsIn(folder: string): [name: string, text: string][] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.join(entry.parentPath, entry.name))
    .map((file) => [withSlashes(path.relative(folder, file)), readFileSync(file, "utf8")]);
}

const PASTES = [...textsIn("test/fixtures/outputs"), ...textsIn("test/fixtures/logs")];

it("diagnoses the same", () => {
  const answers = () =>
    PASTES.map(([name, text]) => {
      const { report, sides, findings, gaps } = diagnose([{ name, text }]);
      const found = findings.map(({ id, kind, certainty, step }) => [id, kind, certainty, step]);
      return { verdict: outcomeOf(report), sides, found, asked: gaps.map(({ ask }) => ask.command) };
    });
  expect(inForeign(answers)).toEqual(answers());
  expect(new Set(answers().map(({ verdict }) => verdict)).size).toBeGreaterThan(2);
});

it("leaves no English word of ours in a diagnosis or an explanation", () => {
  const text = readFileSync("test/fixtures/logs/consul-1.8.7-same-dc-merge-winner.log", "utf8");
  const wordsOf = (all: string): string[] => all.toLowerCase().match(/[a-z]+/g) ?? [];
  const ofAgents = new Set(wordsOf(text));
  const { explained, ...counts } = explain(text);
  const known = explained.filter(({ answer }) => answer.kind === "known");
  const withoutCommands = (markdown: string): string => markdown.replace(/\n\n {4}.*/g, "");
  const shown = inForeign(
    () =>
      withoutCommands(diagnosisMarkdown(diagnose([{ name: "1", text }]))) +
      explainText({ explained: known, ...counts }),
  );
  expect(shown).toContain("ж");
  // Commands are the same in every language.
  expect(wordsOf(shown.replace(/`[^`]*`/g, "")).filter((word) => !ofAgents.has(word))).toEqual([]);
});

it("leads through a runbook in the same way", () => {
  const outcomes = () =>
    (["pools", "raft"] as const).flatMap((kind) => [1, 2, 3].map((seed) => new Play(seed, kind).run(150)));
  expect(inForeign(outcomes)).toEqual(outcomes());
});

const ACTIONS: readonly Action[] = [
  ...(["gossip", "gossipAndRpc"] as const).map((ports) => ({ kind: "block", ports }) as const),
  ...(["saveSnapshots", "forgetWan", "readSnapshots", "lift", "rollBack"] as const).map((kind) => ({ kind })),
  ...(["stopAll", "clean", "startServers", "startClients"] as const).map((kind) => ({ kind })),
  ...(["saveAgain", "guardRpc", "recoverPeers", "restoreSnapshot"] as const).map(
    (kind) => ({ kind, on: "b" }) as const,
  ),
  { kind: "forceLeave", on: "a", members: [4, 5], prune: false },
  { kind: "rejoin", members: [1] },
  { kind: "resetServer", member: 0 },
  { kind: "restart", round: "setLabels" },
  { kind: "forget", on: "a", instances: ["b1"] },
];

it.each(FIREWALL_FORMAT_IDS)(
  "writes the same commands and rules for %s, but for their comments",
  (firewallFormat) => {
    const withoutComments = (lines: readonly string[]) => lines.filter((line) => !/^\s*#/.test(line));
    const commands = () => {
      const opened = openCase(mergedRoster(), clusterSides(["dc1"], ["dc2"]), {
        firewallFormat,
        findings: [],
        kind: "raft",
        nowMs: 1,
      });
      if (!opened.ok) throw new Error(opened.error);
      const journal = withOffer(openJournal(opened.value, 1), "cut gossipAndRpc", 2);
      return ACTIONS.map((action) => {
        const made = commandsOf({ journal, seen: NOTHING_SEEN, nowMs: 3 }, action);
        if (!made.ok) throw new Error(made.error);
        const files = made.value.files.filter(({ languageId }) => languageId !== "markdown");
        return [made.value.lines, ...files.map(({ text }) => text.split("\n"))].map(withoutComments);
      });
    };
    expect(inForeign(commands)).toEqual(commands());
  },
);

it("lints the same, and says all of it in that language", () => {
  const folders = ["test/fixtures/pools", "test/fixtures/fleets"].flatMap((parent) =>
    readdirSync(parent, { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? [textsIn(path.join(parent, entry.name))] : [],
    ),
  );
  const findings = () => folders.flatMap((files) => lintFleet(files, { rules: RULES }));
  const decided = (all: ReturnType<typeof findings>) =>
    all.map(({ rule, path: file, span, severity, fix }) => [rule, file, span, severity, fix?.edits]);
  const foreign = inForeign(findings);
  expect(decided(foreign)).toEqual(decided(findings()));
  expect(foreign.length).toBeGreaterThan(100);
  expect(foreign.map(({ message }) => textOf(message)).filter((message) => !message.includes("ж"))).toEqual(
    [],
  );
});
