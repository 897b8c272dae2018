/**
 * A runbook is the guided procedure that separates two merged gossip pools. This file prints its current step for a
 * terminal, as `lanekeeper unmix next` shows it: one instruction, what is still missing, and the commands. The input is the
 * runbook's saved state (the journal) and its status from `../runbook.ts`. The text is a title such as "Step 1 of 8: Copy
 * Raft, now", labeled rows such as "do", "now" and "missing", and a section "To run". The Markdown document and the
 * dashboard reuse some of the pieces.
 */
import {
  detail,
  list,
  paragraph,
  rows,
  script,
  subtitle,
  title,
  unbroken,
  warning,
  type Block,
  type Document,
  type Row,
} from "../../../base/document.ts";
import { PIPE, toTerminal, type Terminal } from "../../../base/terminal.ts";
import { t, textOf, type Message } from "../../../base/message.ts";
import { utcText } from "../../../base/time.ts";
import { lineText } from "../../firewall/plainText.ts";
import { isShortCure } from "../state/case.ts";
import { remainingOf } from "../commands/commands.ts";
import { reopeningOf, type Journal } from "../state/journal.ts";
import type { Observation } from "../state/observation.ts";
import { stepNumber, type RunbookStatus } from "../runbook.ts";
import { dataLine } from "../shortCure/sideData.ts";
import {
  currentInstruction,
  instructionOf,
  type ActionCommands,
  type StepCheck,
  type RunbookContext,
  type RunbookStep,
} from "../state/step.ts";
import { waitText } from "../../waitTimes.ts";

export interface StepTextOptions {
  /** The commands that were just offered. */
  readonly commands?: readonly ActionCommands[];
  /** Gives the path at which a file of the commands was saved. */
  readonly pathOf?: (name: string) => string;
  /** Also show the reasons, the way back, and everything that is missing. */
  readonly why?: boolean;
  readonly terminal?: Terminal;
}

/** Without `why`, at most this many sentences about what is missing are shown. */
const MISSING_MAX = 3;
const SENTENCE_LENGTH_MAX = 1_000;
const NAME_WIDTH = 11;

/** What a new runbook is about, above its first step. */
export function openingText({ case: { kind, names, pool, members } }: Journal, terminal = PIPE): string {
  const side = (key: "a" | "b"): string =>
    t`${names[key]} (${members.filter((member) => member.side === key).length}{one member|# members})`;
  const opening =
    kind === "lan-wan"
      ? t`Runbook to separate the LAN and WAN pools of ${pool}. Nothing was run.`
      : t`Runbook to separate ${side("a")} and ${side("b")}. Nothing was run.`;
  return `${toTerminal([title(opening)], terminal)}\n`;
}

export function stepText(
  context: RunbookContext,
  status: RunbookStatus,
  { commands = [], pathOf, why = false, terminal = PIPE }: StepTextOptions = {},
): string {
  const { current, alarm, steps, actions, check } = status;
  const { journal } = context;
  if (current === undefined) return toTerminal(doneDocument(journal), terminal);

  // These rows are replaced by the warning during an alarm, when the only commands are those that fix the problem.
  const orders: Row[] = [
    ...reopenedRows(journal),
    ...(check.isStopped === true ? missingOf(check) : []).map((each): Row => [
      t`STOP`,
      lineText(each, SENTENCE_LENGTH_MAX),
    ]),
    [t`OUTAGE`, current.outage?.(journal) ?? ""],
    // If commands are printed below, use the step's own instruction. `currentInstruction` would tell the user to wait,
    // because commands drop out of `actions` once they are shown.
    [
      t`do`,
      commands.length > 0 ? instructionOf(current, journal) : currentInstruction(current, journal, actions),
    ],
  ];

  // How to undo the step is shown on request. The runbook that uses the script `cure.sh` (`isShortCure`) always shows it,
  // except in steps that wait for the script's output (`report`).
  const showsWayBack = why || (isShortCure(journal.case) && current.report === undefined);
  const facts: Row[] = [
    [t`data found`, dataLine(journal)],
    ...progressRows(context, status, why),
    [t`takes`, windowText(journal, current)],
    ...(why ? reasonRows(current) : []),
    [t`to undo`, showsWayBack ? current.goBack : ""],
  ];

  const step = [
    title(t`Step ${stepNumber(journal)} of ${steps.length}: ${current.title}`),
    alarm === "" ? rows(orders, NAME_WIDTH) : warning(t`STOP: ${lineText(alarm, SENTENCE_LENGTH_MAX)}`),
    rows(facts, NAME_WIDTH),
  ];
  return toTerminal([step, ...commands.map((each) => toRunBlocks(each, pathOf))], terminal);
}

function doneDocument(journal: Journal): Document {
  const [notes = [], ...commands] = remainingBlocks(journal);
  return [[paragraph(doneText(journal)), ...notes], ...commands];
}

export function doneText(journal: Journal): string {
  const remaining = remainingOf(journal);
  if (remaining === undefined) return t`Done: all steps are done. The two pools are separate.`;
  return t`Done: ${remaining.headline ?? t`the two clusters are separate`}. This is left to do:`;
}

/** What is left to do after the last step: its notes, then its commands. May be empty. */
export function remainingBlocks(journal: Journal): Block[][] {
  const remaining = remainingOf(journal);
  if (remaining === undefined) return [];
  return [[list(remaining.notes)], ...(remaining.commands ? [toRunBlocks(remaining.commands)] : [])];
}

function reopenedRows(journal: Journal): Row[] {
  const entry = reopeningOf(journal);
  if (entry?.reopenedFor === undefined) return [];
  return [[entry.isNewRunbook ? t`CHANGED` : t`WENT BACK`, lineText(entry.reopenedFor, SENTENCE_LENGTH_MAX)]];
}

/** What is missing, except the request to confirm, which is shown after the commands. */
function missingOf({ missing, confirm }: StepCheck): Message[] {
  return missing.filter((each) => each !== confirm);
}

function progressRows(
  { journal, seen, nowMs }: RunbookContext,
  status: RunbookStatus,
  isComplete: boolean,
): Row[] {
  const awaitsFirstReport = status.current?.report !== undefined && (journal.reports ?? []).length === 0;
  if (status.check.isStopped === true || awaitsFirstReport) return [];
  const missing = missingOf(status.check);
  const shown = isComplete ? missing : missing.slice(0, MISSING_MAX);
  const hidden = missing.length - shown.length;
  return [
    [t`now`, status.check.isManual === true ? "" : progressText(status, nowMs)],
    ...shown.map((each): Row => [t`missing`, lineText(each, SENTENCE_LENGTH_MAX)]),
    [t`missing`, hidden === 0 ? "" : t`${hidden} more, which --why shows.`],
    [t`last read`, ageText(seen, nowMs)],
  ];
}

/** How long ago the agents were read: `8 member lists, 3 s ago; Raft of 6 agents, 2 s to 1 min 5 s ago`. */
function ageText({ lists, raft }: Observation, nowMs: number): string {
  const summary = (readings: readonly (readonly [agent: number | undefined, atMs: number])[]) => {
    const newest = new Map(readings.toSorted(([, one], [, other]) => one - other));
    const least = waitText(nowMs - Math.max(...newest.values()));
    const most = waitText(nowMs - Math.min(...newest.values()));
    return { count: newest.size, age: least === most ? t`${least} ago` : t`${least} to ${most} ago` };
  };
  const ofLists = summary(lists.map(({ agent, atMs }) => [agent, atMs]));
  const ofRaft = summary(raft.map(({ server, atMs }) => [server, atMs]));
  return [
    ...(ofLists.count === 0 ? [] : [t`${ofLists.count}{one member list|# member lists}, ${ofLists.age}`]),
    ...(ofRaft.count === 0 ? [] : [t`Raft of ${ofRaft.count}{one agent|# agents}, ${ofRaft.age}`]),
  ].join("; ");
}

function reasonRows({ why, doneWhen, otherwise }: RunbookStep): Row[] {
  return [
    [t`why`, why],
    [t`done when`, doneWhen],
    [t`if not`, otherwise],
  ];
}

/** The "To run" section, for both the terminal and the runbook's page. */
export function toRunBlocks(commands: ActionCommands, pathOf = (name: string) => name): Block[] {
  const { where, files, lines, afterwards, notes } = commands;
  const paths = files.map(({ name }) => pathOf(name)).join(" ");
  return [
    subtitle(unbroken(commands.title === "" ? t`To run:` : t`To run: ${commands.title}`)),
    detail(where),
    detail(paths === "" ? "" : unbroken(t`Files: ${paths}`)),
    script(lines),
    detail(afterwards?.check ?? ""),
    script(afterwards?.lines ?? []),
    ...notes.map((note) => detail(t`note: ${note}`)),
  ];
}

/** How long a step takes, such as `12 s to 1 min 3 s`; "" if that can't be computed. */
export function windowText(journal: Journal, { window }: RunbookStep): string {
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
