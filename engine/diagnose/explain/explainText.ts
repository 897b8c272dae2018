/** Prints explanations for a terminal or as Markdown: what matters first, routine lines last. */
import {
  category,
  literal,
  logLine,
  pageTitle,
  paragraph,
  rows,
  type Block,
  type Document,
  type Row,
} from "../../base/document.ts";
import { toMarkdown } from "../../base/markdown.ts";
import { toTerminal, type Terminal } from "../../base/terminal.ts";
import { joinMessages, msg, series, t, textOf, type Message } from "../../base/message.ts";
import type { Explained, ExplainedText } from "./explain.ts";
import { NOTHING, type CatalogEntry } from "../catalog/entry.ts";

interface Group {
  readonly holds: (one: Explained) => boolean;
  readonly heading: Message;
  /** Its messages in the summary. */
  readonly counted: (count: number) => Message;
  /** Kinds of messages that a long text lists. */
  readonly listedMax: number;
}

/** In the order in which they are printed. Each message is in the first group that holds it. */
const GROUPS: readonly Group[] = [
  {
    holds: (one) => weightOf(one) === "act",
    heading: msg`Look into`,
    counted: (count) => msg`${count} to look into`,
    listedMax: Infinity,
  },
  {
    holds: ({ answer, causes }) => answer.kind === "unknown" && causes.length > 0,
    heading: msg`Unknown line with a known reason`,
    counted: (count) => msg`${count} with only the reason known`,
    listedMax: Infinity,
  },
  {
    holds: (one) => weightOf(one) === "watch",
    heading: msg`Look into if it repeats`,
    counted: (count) => msg`${count} to look into if they repeat`,
    listedMax: Infinity,
  },
  {
    holds: ({ answer, causes }) =>
      answer.kind === "known" && (answer.explanation.of.todo !== NOTHING || causes.length > 0),
    heading: msg`Normal if expected`,
    counted: (count) => msg`${count} normal if expected`,
    listedMax: Infinity,
  },
  {
    holds: ({ answer }) => answer.kind === "unknown",
    heading: msg`Unknown: Lanekeeper has no explanation`,
    counted: (count) => msg`${count} unknown`,
    listedMax: 10,
  },
  { holds: () => true, heading: msg`Routine`, counted: (count) => msg`${count} routine`, listedMax: 0 },
];
/** A text with so few kinds of messages is explained as a whole. */
const FEW_KINDS = 3;
const SHOWN_CHARS_MAX = 300;
const NAME_WIDTH = 8;

interface ExplainOptions {
  /** Also lists routine lines, every unknown one, and the upstream source of each line. */
  readonly all?: boolean;
  /** What comes before the explanations. */
  readonly answer?: Document;
  readonly terminal?: Terminal;
}

export function explainText(
  text: ExplainedText,
  { all = false, answer = [], terminal }: ExplainOptions = {},
): string {
  return toTerminal([...answer, ...explanations(text, all)], terminal);
}

export function explainMarkdown(text: ExplainedText, answer: Document = []): string {
  return toMarkdown([pageTitle(t`Log lines explained`), ...answer, ...explanations(text, true)]);
}

function explanations(text: ExplainedText, all: boolean): Document {
  const { explained, messages } = text;
  if (messages === 0) return [paragraph(t`Nothing to explain: the text is empty.`)];
  const groups = GROUPS.map((group) => ({
    ...group,
    kinds: explained.filter((one) => GROUPS.find(({ holds }) => holds(one)) === group),
  })).filter(({ kinds }) => kinds.length > 0);
  const parts: (Block | Block[])[] = messages > 1 ? [paragraph(summary(text, groups.map(countText)))] : [];
  const hasSeveralTexts = new Set(explained.map(({ from }) => from)).size > 1;
  const options = { all, isAlone: messages === 1, hasSeveralTexts };
  const left: Message[] = [];
  for (const { heading, counted, listedMax, kinds } of groups) {
    const listed = all || explained.length <= FEW_KINDS ? kinds : kinds.slice(0, listedMax);
    const rest = kinds.slice(listed.length);
    if (listed.length > 0) parts.push(category(heading));
    parts.push(...listed.map((one) => explanation(one, options)));
    if (rest.length > 0) left.push(countText({ counted, kinds: rest }));
  }
  if (left.length > 0) parts.push(paragraph(t`Not listed: ${series(left)}. To list them, add --all.`));
  return parts;
}

function countText({ counted, kinds }: Pick<Group, "counted"> & { kinds: readonly Explained[] }): Message {
  return counted(kinds.reduce((sum, { count }) => sum + count, 0));
}

function summary(
  { explained, messages, unknown, isCutOff }: ExplainedText,
  counts: readonly Message[],
): string {
  return isCutOff
    ? t`${messages} messages, ${unknown} unknown. Incomplete: only the first ${explained.length} kinds of messages are explained.`
    : t`${messages} messages: ${series(counts)}.`;
}

function weightOf({ answer }: Explained): CatalogEntry["weight"] | undefined {
  return answer.kind === "known" ? answer.explanation.of.weight : undefined;
}

function explanation(
  { first, from, count, others, answer, causes }: Explained,
  { all, isAlone, hasSeveralTexts }: Readonly<Record<"all" | "isAlone" | "hasSeveralTexts", boolean>>,
): Block[] {
  const where = hasSeveralTexts ? t`${from}, line ${first.line}` : t`line ${first.line}`;
  const more =
    others.length === 0
      ? t`${where} and ${count - 1} more like it`
      : t`${where} and ${count - 1} more like it, also about ${series(others)}`;
  const place = isAlone ? "" : ` (${count > 1 ? more : where})`;
  // An unknown message may say little without its error, as `module failed` does.
  const text = answer.kind === "unknown" ? [first.text, ...first.more].join(": ") : first.text;
  const line = logLine(literal(`${shown(text)}${place}`));
  const row = (name: string, words: Message): Row => [name, literal(textOf(words))];
  const mainTodo = answer.kind === "known" ? answer.explanation.todo : undefined;
  const reasons = causes.map(({ means, todo }) =>
    row(t`Reason`, joinMessages([means, todo === mainTodo ? "" : todo])),
  );
  if (answer.kind === "unknown") {
    // Not their meaning, because they may mean the contrary.
    const similar = (causes.length > 0 ? [] : answer.nearest).map(({ example }) =>
      row(t`Similar`, shown(example)),
    );
    return [line, rows([...reasons, ...similar], NAME_WIDTH)];
  }
  const { of, means, todo } = answer.explanation;
  const source = row(t`Source`, all ? of.source : "");
  return [line, rows([row(t`Means`, means), ...reasons, row(t`Do`, todo), source], NAME_WIDTH)];
}

function shown(text: string): string {
  return text.length > SHOWN_CHARS_MAX ? `${text.slice(0, SHOWN_CHARS_MAX)}…` : text;
}
