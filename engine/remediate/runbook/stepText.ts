/**
 * The open step of a runbook as text for a terminal: one instruction, its commands, and what is still
 * missing.
 */
import { escapeControlChars } from "../../base/controlChars.ts";
import { t, textOf, type Message } from "../../base/message.ts";
import { headline, PIPE, wrapped, type Terminal } from "../../base/terminal.ts";
import { lineText } from "../firewall/plainText.ts";
import { isShortCure } from "./case.ts";
import { remainingOf } from "./commands.ts";
import type { Journal } from "./journal.ts";
import type { Observation } from "./observation.ts";
import { stepNumber, type RunbookStatus } from "./runbook.ts";
import { progressText, windowText } from "./runbookText.ts";
import {
  currentInstruction,
  instructionOf,
  type ActionCommands,
  type Check,
  type Context,
  type Step,
} from "./step.ts";
import { waitText } from "./windows.ts";

export interface StepTextOptions {
  /** The commands that were just offered. */
  readonly commands?: readonly ActionCommands[];
  /** Where their files are. */
  readonly pathOf?: (name: string) => string;
  /** Also show the reasons, the way back, and everything that is missing. */
  readonly why?: boolean;
  readonly terminal?: Terminal;
}

/** Without `why`, so many sentences say what is missing. */
const MISSING_MAX = 3;
const SENTENCE_LENGTH_MAX = 1_000;

type Row = readonly [label: string, text: Message | undefined];

/** What a new runbook is about, above its first step. */
export function openingText({ case: { kind, names, pool, members } }: Journal, terminal = PIPE): string {
  const side = (key: "a" | "b"): string =>
    t`${names[key]} (${members.filter((member) => member.side === key).length}{one member|# members})`;
  const opening =
    kind === "lan-wan"
      ? t`Runbook to separate the LAN and WAN pools of ${pool}. Nothing was run.`
      : t`Runbook to separate ${side("a")} and ${side("b")}. Nothing was run.`;
  return `${headline(opening, terminal)}\n\n`;
}

export function stepText(
  context: Context,
  status: RunbookStatus,
  { commands = [], pathOf = (name) => name, why = false, terminal = PIPE }: StepTextOptions = {},
): string {
  const { current, alarm, steps, actions, check } = status;
  const { journal } = context;
  if (current === undefined) return doneText(journal, terminal);
  const format = (rows: readonly Row[]): string[] =>
    rows.flatMap(([label, text = ""]) =>
      text === "" ? [] : [wrapped(`  ${label.padEnd(11)}`, escapeControlChars(textOf(text)), terminal)],
    );
  // During an alarm, the only commands are those that mend it.
  const orders: Row[] = [
    [t`WENT BACK`, reopenedReason(journal)],
    ...(check.isStopped === true ? missingOf(check) : []).map((each): Row => [
      t`STOP`,
      lineText(each, SENTENCE_LENGTH_MAX),
    ]),
    [t`OUTAGE`, current.outage?.(journal)],
    // Commands that were just offered are no longer among the actions.
    [
      t`do`,
      commands.length > 0 ? instructionOf(current, journal) : currentInstruction(current, journal, actions),
    ],
  ];
  return `${[
    headline(t`Step ${stepNumber(journal)} of ${steps.length}: ${current.title}`, terminal),
    ...(alarm === ""
      ? format(orders)
      : [headline(t`ALARM: ${lineText(alarm, SENTENCE_LENGTH_MAX)}`, terminal)]),
    ...format(progressRows(context, status, why)),
    ...format([[t`takes`, windowText(journal, current)], ...(why ? reasonRows(current) : [])]),
    ...format([
      [t`to undo`, why || (isShortCure(journal.case) && current.report === undefined) ? current.goBack : ""],
    ]),
    ...commands
      .flatMap((each) => commandLines(each, pathOf))
      .flatMap((text) => text.split("\n").map(escapeControlChars)),
  ].join("\n")}\n`;
}

function doneText(journal: Journal, terminal: Terminal): string {
  const remaining = remainingOf(journal);
  if (remaining === undefined) return `${t`Done: all steps are done. The two pools are separate.`}\n`;
  return `${[
    t`Done: the two clusters are separate. This is left to do:`,
    ...remaining.notes.map((note) => wrapped("  - ", escapeControlChars(textOf(note)), terminal)),
    ...commandLines(remaining.commands, (name) => name).map(escapeControlChars),
  ].join("\n")}\n`;
}

/** Why the runbook went back to the open step, if it did. */
function reopenedReason({ log, stepSinceMs, verified }: Journal): string | undefined {
  const entry = log.find(({ atMs, reopenedFor }) => reopenedFor !== undefined && atMs === stepSinceMs);
  const isStillOpen = Object.values(verified).every((atMs) => atMs <= stepSinceMs);
  return entry?.reopenedFor === undefined || !isStillOpen
    ? undefined
    : lineText(entry.reopenedFor, SENTENCE_LENGTH_MAX);
}

/** Without the question, which follows the commands. */
function missingOf({ missing, confirm }: Check): Message[] {
  return missing.filter((each) => each !== confirm);
}

function progressRows({ journal, seen, nowMs }: Context, status: RunbookStatus, isComplete: boolean): Row[] {
  const awaitsFirstReport = status.current?.report !== undefined && (journal.reports ?? []).length === 0;
  if (status.check.isStopped === true || awaitsFirstReport) return [];
  const missing = missingOf(status.check);
  const shown = isComplete ? missing : missing.slice(0, MISSING_MAX);
  const hidden = missing.length - shown.length;
  return [
    [t`now`, status.check.isManual === true ? "" : progressText(status, nowMs)],
    ...shown.map((each): Row => [t`missing`, lineText(each, SENTENCE_LENGTH_MAX)]),
    [t`missing`, hidden === 0 ? undefined : t`${hidden} more, which --why shows.`],
    [t`last read`, ageText(seen, nowMs)],
  ];
}

/** `8 member lists 3 s ago; Raft of 6 servers 2 s to 1 min 5 s ago`. */
function ageText({ lists, raft }: Observation, nowMs: number): string {
  const summary = (readings: readonly (readonly [agent: number | undefined, atMs: number])[]) => {
    const newest = new Map([...readings].sort(([, one], [, other]) => one - other));
    const [from, to] = [Math.max, Math.min].map((pick) => waitText(nowMs - pick(...newest.values())));
    return {
      count: newest.size,
      age: from === to ? t`${from ?? ""} ago` : t`${from ?? ""} to ${to ?? ""} ago`,
    };
  };
  const ofLists = summary(lists.map(({ agent, atMs }) => [agent, atMs]));
  const ofRaft = summary(raft.map(({ server, atMs }) => [server, atMs]));
  return [
    ...(ofLists.count === 0 ? [] : [t`${ofLists.count}{one member list|# member lists}, ${ofLists.age}`]),
    ...(ofRaft.count === 0 ? [] : [t`Raft of ${ofRaft.count}{one agent|# agents}, ${ofRaft.age}`]),
  ].join("; ");
}

function reasonRows({ why, doneWhen, otherwise }: Step): Row[] {
  return [
    [t`why`, why],
    [t`done when`, doneWhen],
    [t`if not`, otherwise],
  ];
}

function commandLines(
  { title, where, files, lines, afterwards, notes }: ActionCommands,
  pathOf: (name: string) => string,
): string[] {
  const indent = (line: string): string => `    ${line}`;
  return [
    "",
    title === "" ? t`To run:` : t`To run: ${title}`,
    ...(where === "" ? [] : [`  ${where}`]),
    ...(files.length === 0 ? [] : [`  ${t`Files: ${files.map(({ name }) => pathOf(name)).join(" ")}`}`]),
    ...lines.map(indent),
    ...(afterwards === undefined ? [] : [`  ${afterwards.check}`, ...afterwards.lines.map(indent)]),
    ...notes.map((note) => `  ${t`note: ${note}`}`),
  ];
}
