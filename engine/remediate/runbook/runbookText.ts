/**
 * Writes a runbook as Markdown: what to run now, the steps, and the record of all that was offered, seen and
 * said.
 */
import { utcText } from "../../base/time.ts";
import { markdownSentence, markdownText } from "../../base/markdown.ts";
import { joinMessages, msg, t, textOf, type Sentence } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { lineText } from "../firewall/plainText.ts";
import { KINDS, type Certainty } from "../../view/findingKinds.ts";
import { capital } from "../../view/formatting.ts";
import type { RunbookCase } from "./case.ts";
import { remainingOf } from "./commands.ts";
import type { Journal } from "./journal.ts";
import type { RunbookStatus, StepProgress } from "./runbook.ts";
import { instructionOf, type ActionCommands, type Step } from "./step.ts";
import { waitText } from "./windows.ts";

export function kindTitle({ kind, poolKind }: Pick<RunbookCase, "kind" | "poolKind">): Sentence {
  return kind === "pools" && !hasRaft(poolKind) ? msg`merged pools` : KINDS[kind].runbook.title;
}

const CERTAINTY_TEXT: Readonly<Record<Certainty, Sentence>> = {
  certain: msg`certain`,
  likely: msg`likely: make sure of the kind before you apply firewall rules`,
  possible: msg`not certain: make sure of the kind before you apply firewall rules`,
};

/** `commands` are those that were shown for the open step. `through` says which pools were read. */
export function runbookMarkdown(
  journal: Journal,
  status: RunbookStatus,
  commands: readonly ActionCommands[],
  nowMs: number,
  through = "",
): string {
  return `${[
    ...header(journal),
    ...nowSection(journal, status, commands, nowMs, through),
    `## ${t`Steps`}`,
    "",
    ...status.steps.flatMap((step, index) => stepLines(journal, status, step, index + 1)),
    ...evidenceSection(journal),
    `## ${t`Record`}`,
    "",
    ...journal.log.map(({ atMs, text }) => `- ${utcText(atMs)} ${markdownSentence(lineText(text, 2_000))}`),
  ].join("\n")}\n`;
}

function header({ case: runbookCase }: Journal): string[] {
  const { kind, certainty, pool, names, members, findings, openedAtMs } = runbookCase;
  const count = (side: string): number => members.filter((member) => member.side === side).length;
  const sides =
    kind === "lan-wan"
      ? t`${members.length} names of one datacenter`
      : t`**${markdownText(names.a)}** (side A, ${count("a")}) and **${markdownText(names.b)}** (side B, ${count("b")})`;
  const leftOut = count("apart") === 0 ? "" : t`${count("apart")} left out`;
  return [
    `# ${t`Unmix runbook ${runbookCase.id}`}`,
    "",
    t`**${capital(textOf(kindTitle(runbookCase)))}** (${CERTAINTY_TEXT[certainty]}). Pool ${markdownText(pool)}, opened ${utcText(openedAtMs)}: ${joinMessages([sides, leftOut], "; ")}.`,
    "",
    t`Nothing here runs by itself. You run the commands, and a step is done when an observation shows it.`,
    "",
    ...findings.map((finding) => `- ${markdownSentence(finding)}`),
    ...(findings.length === 0 ? [] : [""]),
  ];
}

function nowSection(
  journal: Journal,
  status: RunbookStatus,
  commands: readonly ActionCommands[],
  nowMs: number,
  through: string,
): string[] {
  const { current, check, alarm } = status;
  if (current === undefined)
    return [`## ${t`Now`}`, "", t`All steps are done.`, "", ...remainingLines(journal)];
  return [
    `## ${t`Now: ${current.title}`}`,
    "",
    ...(alarm === "" ? [] : [`> ${t`**Stop.** ${markdownSentence(lineText(alarm, 1_000))}`}`, ""]),
    t`Seen: ${markdownSentence(progressText(status, nowMs))}.`,
    ...(through === "" ? [] : [markdownSentence(through)]),
    ...takesLines(journal, status).map((text) => t`It takes ${text}.`),
    "",
    ...check.missing.map((each) => `- ${t`missing: ${markdownSentence(lineText(each, 1_000))}`}`),
    ...(check.missing.length === 0 ? [] : [""]),
    ...(commands.length === 0 ? [nothingShown(status), ""] : commands.flatMap(commandLines)),
  ];
}

function remainingLines(journal: Journal): string[] {
  const remaining = remainingOf(journal);
  if (remaining === undefined) return [];
  return [
    ...remaining.notes.map((note) => `- ${markdownSentence(note)}`),
    "",
    ...commandLines(remaining.commands),
  ];
}

/** Commands appear only on request, so that the record has the time when they were shown. */
function nothingShown({ actions }: RunbookStatus): string {
  return actions.length === 0
    ? t`Nothing to run now.`
    : t`There are commands for this step. They are shown when you ask for the next step.`;
}

function commandLines({ title, where, files, lines, afterwards, notes }: ActionCommands): string[] {
  return [
    ...(title === "" ? [] : [`### ${markdownSentence(title)}`, ""]),
    ...(where === "" ? [] : [markdownSentence(where), ""]),
    ...(files.length === 0 ? [] : [t`Files: ${files.map(({ name }) => `\`${name}\``).join(", ")}.`, ""]),
    // No line of shell begins with a tilde, so none can close this fence.
    ...(lines.length === 0 ? [] : ["~~~sh", ...lines, "~~~", ""]),
    ...(afterwards === undefined ? [] : [afterwards.check, "", "~~~sh", ...afterwards.lines, "~~~", ""]),
    ...notes.map((note) => `- ${markdownSentence(note)}`),
    ...(notes.length === 0 ? [] : [""]),
  ];
}

function stepLines(
  journal: Journal,
  status: RunbookStatus,
  { step, state, verifiedAtMs }: StepProgress,
  at: number,
): string[] {
  const mark = state === "done" ? "x" : " ";
  const title = `**${at}. ${textOf(step.title)}**`;
  const now = state === "current" ? t`${title}, now` : title;
  const takes = windowText(journal, step);
  const outage = step.outage?.(journal);
  const rows = [
    ...(outage === undefined ? [] : [t`**Outage:** ${markdownSentence(outage)}`]),
    t`Why: ${step.why}`,
    t`Do: ${markdownSentence(instructionOf(step, journal))}`,
    t`Done when: ${step.doneWhen}`,
    ...(takes === "" ? [] : [t`Takes: ${takes}`]),
    ...(state === "current" ? [t`Seen: ${markdownSentence(status.check.progress)}`] : []),
    t`If not: ${step.otherwise}`,
    t`To go back: ${step.goBack}`,
  ];
  return [
    `- [${mark}] ${verifiedAtMs === undefined ? now : t`${title}, done ${utcText(verifiedAtMs)}`}`,
    ...rows.map((row) => `  - ${row}`),
    "",
  ];
}

function evidenceSection({
  case: { members, kind },
  isolation,
  survivor,
  raftIds,
  case: { names },
}: Journal): string[] {
  const blocked = isolation?.rows.filter(({ verdict }) => verdict === "blocked").length ?? 0;
  return [
    `## ${t`Evidence`}`,
    "",
    ...(isolation === undefined
      ? []
      : [
          t`Isolation, ${utcText(isolation.atMs)}: ${blocked} of ${isolation.rows.length} pairs are blocked.`,
          "",
        ]),
    ...(survivor === undefined ? [] : [t`Raft is kept on **${markdownText(names[survivor])}**.`, ""]),
    kind === "raft"
      ? t`| member | side | address | gossip port | Raft id | state when opened |`
      : t`| member | side | address | gossip port | state when opened |`,
    `| --- | --- | --- | --- | ${kind === "raft" ? "--- | " : ""}--- |`,
    ...members.map(
      ({ id, name, side, ip, port, state }) =>
        `| ${markdownText(lineText(name, 60))} | ${side === "apart" ? t`left out` : side.toUpperCase()} | ${ip === "" ? t`unknown` : ip} | ${port} | ${kind === "raft" ? `${markdownText(lineText(raftIds[String(id)] ?? t`not read`))} | ` : ""}${state} |`,
    ),
    "",
  ];
}

function takesLines(journal: Journal, { current }: RunbookStatus): string[] {
  const takes = current === undefined ? "" : windowText(journal, current);
  return takes === "" ? [] : [takes];
}

/** `12 s to 1 min 3 s`; "" where it can't be computed. */
export function windowText(journal: Journal, { window }: Step): string {
  const span = window?.(journal);
  if (span === undefined) return "";
  const { fromMs, toMs } = span;
  return fromMs === toMs ? waitText(toMs) : t`${waitText(fromMs)} to ${waitText(toMs)}`;
}

export function progressText({ check: { progress, untilMs } }: RunbookStatus, nowMs: number): string {
  return untilMs === undefined || untilMs <= nowMs
    ? textOf(progress)
    : t`${progress}; not before ${utcText(untilMs)} (${waitText(untilMs - nowMs)} more)`;
}
