/** Prints explanations for a terminal or as Markdown: what matters first, routine lines last. */
import { markdownText } from "../../base/markdown.ts";
import { msg, series, t, textOf, type Message } from "../../base/message.ts";
import { headline, PIPE, wrapped, type Terminal } from "../../base/terminal.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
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

interface Marks {
  readonly heading: (text: string) => string;
  readonly line: (text: string) => string;
  readonly item: (name: string, text: string) => string;
  readonly foreign: (words: Message) => string;
}

function terminalMarks(terminal: Terminal): Marks {
  return {
    heading: (text) => headline(text.toUpperCase(), terminal),
    line: (text) => wrapped("> ", text, terminal),
    item: (name, text) => wrapped(`  ${name.padEnd(7)} `, text, terminal),
    foreign: (words) => escapeControlChars(textOf(words)),
  };
}

const MARKDOWN: Marks = {
  heading: (text) => `## ${text}`,
  line: (text) => `### ${text}\n`,
  item: (name, text) => `- **${name}:** ${text}`,
  foreign: markdownText,
};

/** With `all`, also lists routine lines, every unknown one, and the upstream source of each line. */
export function explainText(text: ExplainedText, all = false, terminal = PIPE): string {
  return report(text, terminalMarks(terminal), all);
}

export function explainMarkdown(text: ExplainedText, firstAnswer = ""): string {
  return `# ${t`Log lines explained`}\n\n${firstAnswer}${report(text, MARKDOWN, true)}`;
}

function report(text: ExplainedText, marks: Marks, all: boolean): string {
  const { explained, messages } = text;
  if (messages === 0) return `${t`Nothing to explain: the text is empty.`}\n`;
  const groups = GROUPS.map((group) => ({
    ...group,
    kinds: explained.filter((one) => GROUPS.find(({ holds }) => holds(one)) === group),
  })).filter(({ kinds }) => kinds.length > 0);
  const parts = messages > 1 ? [summary(text, groups.map(countText))] : [];
  const hasSeveralTexts = new Set(explained.map(({ from }) => from)).size > 1;
  const options = { all, isAlone: messages === 1, hasSeveralTexts };
  const left: Message[] = [];
  for (const { heading, counted, listedMax, kinds } of groups) {
    const listed = all || explained.length <= FEW_KINDS ? kinds : kinds.slice(0, listedMax);
    const rest = kinds.slice(listed.length);
    if (listed.length > 0) parts.push(marks.heading(textOf(heading)));
    parts.push(...listed.map((one) => section(one, marks, options).join("\n")));
    if (rest.length > 0) left.push(countText({ counted, kinds: rest }));
  }
  if (left.length > 0) parts.push(t`Not listed: ${series(left)}. To list them, add --all.`);
  return `${parts.join("\n\n")}\n`;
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

function section(
  { first, from, count, others, answer, causes }: Explained,
  { foreign, item, line }: Marks,
  { all, isAlone, hasSeveralTexts }: Readonly<Record<"all" | "isAlone" | "hasSeveralTexts", boolean>>,
): string[] {
  const where = hasSeveralTexts ? t`${foreign(from)}, line ${first.line}` : t`line ${first.line}`;
  const more =
    others.length === 0
      ? t`${where} and ${count - 1} more like it`
      : t`${where} and ${count - 1} more like it, also about ${series(others.map(foreign))}`;
  const place = isAlone ? "" : ` (${count > 1 ? more : where})`;
  // An unknown message may say little without its error, as `module failed` does.
  const text = answer.kind === "unknown" ? [first.text, ...first.more].join(": ") : first.text;
  const title = line(`${foreign(shown(text))}${place}`);
  const mainTodo = answer.kind === "known" ? answer.explanation.todo : undefined;
  const reasons = causes.map(({ means, todo }) =>
    item(t`Reason`, `${foreign(means)} ${todo === mainTodo ? "" : foreign(todo)}`.trim()),
  );
  if (answer.kind === "unknown") {
    const similar = (causes.length > 0 ? [] : answer.nearest).map(({ example }) => foreign(shown(example)));
    // Not their meaning, because they may mean the contrary.
    return [title, ...reasons, ...similar.map((example) => item(t`Similar`, example))];
  }
  const { of, means, todo } = answer.explanation;
  return [
    title,
    item(t`Means`, foreign(means)),
    ...reasons,
    item(t`Do`, foreign(todo)),
    ...(all ? [item(t`Source`, foreign(of.source))] : []),
  ];
}

function shown(text: string): string {
  return text.length > SHOWN_CHARS_MAX ? `${text.slice(0, SHOWN_CHARS_MAX)}…` : text;
}
