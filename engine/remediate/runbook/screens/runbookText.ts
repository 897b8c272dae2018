/**
 * Writes a whole runbook, the steps that separate two merged pools, as a Markdown document for the command line and the
 * editor. It is made from the journal, the runbook's saved state, and has these sections:
 *
 *     Now       the current step, what is missing, and the commands that were shown
 *     Steps     all steps as a checklist, with their reasons and how to undo them
 *     Evidence  the members, which of the two pools (sides) each belongs to, and the last test of the firewall rules
 *     Record    the journal's log
 */
import {
  list,
  literal,
  pageTitle,
  paragraph,
  stressed,
  table,
  task,
  title,
  warning,
  type Block,
  type Text,
} from "../../../base/document.ts";
import { toMarkdown } from "../../../base/markdown.ts";
import { utcText } from "../../../base/time.ts";
import { joinMessages, msg, t, textOf, type Sentence } from "../../../base/message.ts";
import { hasRaft } from "../../../base/products.ts";
import { lineText } from "../../firewall/plainText.ts";
import { KINDS, type Certainty } from "../../../view/kinds/findingKinds.ts";
import { capital } from "../../../view/text/formatting.ts";
import type { RunbookCase } from "../state/case.ts";
import type { Journal } from "../state/journal.ts";
import type { RunbookStatus, StepProgress } from "../runbook.ts";
import { dataLine } from "../shortCure/sideData.ts";
import { instructionOf, type ActionCommands } from "../state/step.ts";
import { toRunBlocks, progressText, remainingBlocks, windowText } from "./stepText.ts";

export function kindTitle({ kind, poolKind }: Pick<RunbookCase, "kind" | "poolKind">): Sentence {
  return kind === "pools" && !hasRaft(poolKind) ? msg`merged pools` : KINDS[kind].runbook.title;
}

const CERTAINTY_TEXT: Readonly<Record<Certainty, Sentence>> = {
  certain: msg`certain`,
  likely: msg`likely: make sure of the kind before you apply firewall rules`,
  possible: msg`not certain: make sure of the kind before you apply firewall rules`,
};

/** `commands` are those that were shown for the current step. `through` is a sentence such as "Read through dc1 LAN." */
export function runbookMarkdown(
  journal: Journal,
  status: RunbookStatus,
  commands: readonly ActionCommands[],
  nowMs: number,
  through = "",
): string {
  return toMarkdown([
    ...header(journal),
    ...nowSection(journal, status, commands, nowMs, through),
    title(t`Steps`),
    ...status.steps.map((step, index) => stepTask(journal, status, step, index + 1)),
    ...evidenceSection(journal),
    title(t`Record`),
    list(journal.log.map(({ atMs, text }) => `${utcText(atMs)} ${lineText(text, 2_000)}`)),
  ]);
}

function header(journal: Journal): Block[] {
  const runbookCase = journal.case;
  const data = dataLine(journal);
  const { kind, certainty, pool, names, members, findings, openedAtMs } = runbookCase;
  const count = (side: string): number => members.filter((member) => member.side === side).length;
  const sides =
    kind === "lan-wan"
      ? t`${members.length} names of one datacenter`
      : msg`**${names.a}** (side A, ${count("a")}) and **${names.b}** (side B, ${count("b")})`;
  const leftOut = count("apart") === 0 ? "" : t`${count("apart")} left out`;
  const summary = msg`**${capital(textOf(kindTitle(runbookCase)))}** (${CERTAINTY_TEXT[certainty]}). Pool ${pool}, opened ${utcText(openedAtMs)}: ${joinMessages([sides, leftOut], "; ")}.`;
  return [
    pageTitle(t`Unmix runbook ${runbookCase.id}`),
    paragraph(literal(summary)),
    paragraph(
      t`Nothing here runs by itself. You run the commands, and a step is done when an observation shows it.`,
    ),
    list(findings),
    paragraph(data === "" ? "" : literal(msg`Data found on ${data}.`)),
  ];
}

function nowSection(
  journal: Journal,
  status: RunbookStatus,
  commands: readonly ActionCommands[],
  nowMs: number,
  through: string,
): Block[] {
  const { current, check, alarm } = status;
  if (current === undefined)
    return [title(t`Now`), paragraph(t`All steps are done.`), ...remainingBlocks(journal).flat()];

  const takes = windowText(journal, current);
  return [
    title(t`Now: ${current.title}`),
    warning(alarm === "" ? "" : stressed(t`Stop.`, lineText(alarm, 1_000))),
    paragraph(t`Seen: ${progressText(status, nowMs)}.`, through, takes === "" ? "" : t`It takes ${takes}.`),
    list(check.missing.map((each) => t`missing: ${lineText(each, 1_000)}`)),
    paragraph(commands.length === 0 ? nothingShown(status) : ""),
    ...commands.flatMap((each) => toRunBlocks(each)),
  ];
}

/** The text in place of commands. They appear only on request, so that the journal can record when they were shown. */
function nothingShown({ actions }: RunbookStatus): string {
  return actions.length === 0
    ? t`Nothing to run now.`
    : t`There are commands for this step. They are shown when you ask for the next step.`;
}

function stepTask(
  journal: Journal,
  status: RunbookStatus,
  { step, state, verifiedAtMs }: StepProgress,
  number: number,
): Block {
  const name = msg`**${number}. ${step.title}**`;
  const open = state === "current" ? msg`${name}, now` : name;
  const takes = windowText(journal, step);
  const outage = step.outage?.(journal);
  const heading = verifiedAtMs === undefined ? open : msg`${name}, done ${utcText(verifiedAtMs)}`;

  return task(state === "done", literal(heading), [
    outage === undefined ? "" : stressed(t`Outage:`, outage),
    t`Why: ${step.why}`,
    t`Do: ${instructionOf(step, journal)}`,
    t`Done when: ${step.doneWhen}`,
    takes === "" ? "" : t`Takes: ${takes}`,
    state === "current" ? t`Seen: ${status.check.progress}` : "",
    t`If not: ${step.otherwise}`,
    t`To go back: ${step.goBack}`,
  ]);
}

function evidenceSection({ case: { members, kind, names }, isolation, survivor, raftIds }: Journal): Block[] {
  const blocked = isolation?.rows.filter(({ verdict }) => verdict === "blocked").length ?? 0;
  const ifRaft = (cell: Text): Text[] => (kind === "raft" ? [cell] : []);
  const body = members.map(({ id, name, side, ip, port, state }) => [
    literal(lineText(name, 60)),
    side === "apart" ? t`left out` : side.toUpperCase(),
    ip === "" ? t`unknown` : ip,
    port,
    ...ifRaft(literal(lineText(raftIds[String(id)] ?? t`not read`))),
    state,
  ]);

  return [
    title(t`Evidence`),
    paragraph(
      isolation === undefined
        ? ""
        : t`Isolation, ${utcText(isolation.atMs)}: ${blocked} of ${isolation.rows.length} pairs are blocked.`,
    ),
    paragraph(survivor === undefined ? "" : literal(msg`Raft is kept on **${names[survivor]}**.`)),
    table(
      [t`member`, t`side`, t`address`, t`gossip port`, ...ifRaft(t`Raft id`), t`state when opened`],
      body,
    ),
  ];
}
