/** Prints explanations for a terminal or as Markdown: what matters first, routine lines last. */
import {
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
import { joinMessages, series, t, textOf, type Message } from "../../base/message.ts";
import type { Explained, ExplainedText } from "./explain.ts";
import { NOTHING } from "../catalog/entry.ts";
import { inOneLine } from "../input/logs/failures.ts";
import { WARNING_LEVEL } from "../input/logs/messageGroups.ts";

/** In the order in which they are listed. */
const RANK = { act: 0, watch: 1, unknown: 2, ended: 3, normal: 4 };

/** A line without a level ranks like a warning, because the user has picked it out. */
function rankOf({ answer, causes, first: { level }, count, end }: Explained, isWell: boolean): number {
  const weight = answer.kind === "known" ? answer.explanation.of.weight : undefined;
  const isWarning = level === "" || WARNING_LEVEL.test(level);
  if (end !== undefined) return RANK.ended;
  if (isWell && !isWarning) return RANK.normal;
  if (weight === "act" || causes.length > 0) return RANK.act;
  if (weight === "watch" && (isWarning || count > 2)) return RANK.watch;
  return weight === undefined && isWarning ? RANK.unknown : RANK.normal;
}

const LISTED_MAX = 5;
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
  return toTerminal([...answer, ...explanations(text, all, answer)], terminal);
}

export function explainMarkdown(text: ExplainedText, answer: Document = []): string {
  return toMarkdown([pageTitle(t`Log lines explained`), ...answer, ...explanations(text, true, answer)]);
}

function explanations(
  { explained, messages, isCutOff, isWell }: ExplainedText,
  all: boolean,
  answer: Document,
): Document {
  if (messages === 0) return [paragraph(t`Nothing to explain: the text is empty.`)];

  const sorted = explained.toSorted((a, b) => rankOf(a, isWell) - rankOf(b, isWell));
  const logged = sorted.filter(({ isFrame }) => !isFrame);
  const unusual = logged.filter((one) => rankOf(one, isWell) < RANK.normal);
  // Routine lines are listed only if nothing is unusual, and banners only if nothing was logged.
  const chosen = [unusual, logged].find(({ length }) => length > 0) ?? sorted;
  const listed = all ? sorted : chosen.slice(0, LISTED_MAX);

  const hasSeveralTexts = new Set(explained.map(({ from }) => from)).size > 1;
  const layout = { all, isAlone: messages === 1, hasSeveralTexts, hasAnswer: answer.length > 0 };
  const dropRepeats = repeatFilter(toTerminal(answer));
  const rest = messages - listed.reduce((sum, { count }) => sum + count, 0);
  return [
    ...listed.map((one) => explanation(one, layout, dropRepeats)),
    paragraph(
      isCutOff ? t`Incomplete: only the first ${explained.length} kinds of messages are explained.` : "",
    ),
    paragraph(
      all || rest === 0 ? "" : t`Not listed: ${rest} of ${messages} messages. To list them, add --all.`,
    ),
  ];
}

/** Returns a filter that drops each sentence that the answer or an earlier explanation has already said. */
function repeatFilter(answer: string): (words: Message) => string {
  const said = new Set([NOTHING]);
  const isNew = (sentence: string): boolean => {
    if (answer.includes(sentence) || said.has(sentence)) return false;
    said.add(sentence);
    return true;
  };
  return (words) =>
    textOf(words)
      .split(/(?<=\.) /)
      .filter(isNew)
      .join(" ");
}

interface Layout {
  readonly all: boolean;
  /** The text has one message. */
  readonly isAlone: boolean;
  readonly hasSeveralTexts: boolean;
  readonly hasAnswer: boolean;
}

function placeOf({ first, from, count, others }: Explained, { hasSeveralTexts }: Layout): string {
  const where = hasSeveralTexts ? t`${from}, line ${first.line}` : t`line ${first.line}`;
  if (count === 1) return where;
  if (others.length === 0) return t`${where} and ${count - 1} more like it`;
  return t`${where} and ${count - 1} more like it, also about ${series(others)}`;
}

function explanation(explained: Explained, layout: Layout, dropRepeats: (words: Message) => string): Block[] {
  const { first, answer, causes, usually, end } = explained;
  const { all, isAlone, hasAnswer } = layout;
  const place = isAlone ? "" : ` (${placeOf(explained, layout)})`;
  // An unknown message may say little without its error, as `module failed` does.
  const text = inOneLine(answer.kind === "unknown" ? [first.text, ...first.more] : [first.text]);
  const line = logLine(literal(`${text}${place}`));
  const row = (name: string, words: Message): Row => [name, literal(dropRepeats(words))];

  if (answer.kind === "unknown" && causes.length === 0) {
    // Similar lines are quoted but not explained, because they may mean the opposite.
    const similar = answer.nearest.map(({ example }) => row(t`Similar`, inOneLine([example])));
    return [line, rows([[t`Unknown`, t`Lanekeeper has no explanation.`], ...similar], NAME_WIDTH)];
  }

  const entry = answer.kind === "known" ? answer.explanation : undefined;
  const parts = entry === undefined ? causes : [entry, ...causes];
  // For failed connections, the answer above has better advice: it knows the product and the platform.
  const isAnswered =
    hasAnswer && !all && causes.length > 0 && causes.every(({ of }) => of.fails !== undefined);
  const means = row(t`Means`, joinMessages([...parts.map((part) => part.means), usually]));
  const advice = isAnswered ? "" : joinMessages(parts.map((part) => part.todo));
  const todo: Row = end === undefined ? row(t`Do`, advice) : [t`Over`, literal(t`That ended when ${end}.`)];
  const source = all && entry !== undefined ? entry.of.source : "";
  return [line, rows([means, todo, [t`Source`, literal(source)]], NAME_WIDTH)];
}
