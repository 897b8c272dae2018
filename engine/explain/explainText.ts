/** Prints explanations as text for a terminal and as Markdown for an editor: what matters first, routine lines last. */
import { markdownText } from "../base/markdown.ts";
import { headline, PIPE, wrapped, type Terminal } from "../base/terminal.ts";
import { visible } from "../base/visible.ts";
import type { Explained, ExplainedText } from "./explain.ts";
import { NOTHING, type Explanation } from "./explanation.ts";

interface Group {
  readonly holds: (one: Explained) => boolean;
  readonly heading: string;
  /** Follows the number of messages in the summary. */
  readonly counted: string;
  /** Kinds of messages that a long text lists. */
  readonly listedMax: number;
}

/** In the order in which they are printed. Each message is in the first group that holds it. */
const GROUPS: readonly Group[] = [
  {
    holds: (one) => weightOf(one) === "act",
    heading: "Look into",
    counted: "to look into",
    listedMax: Infinity,
  },
  {
    holds: ({ answer, causes }) => answer.kind === "unknown" && causes.length > 0,
    heading: "Unknown line with a known reason",
    counted: "with only the reason known",
    listedMax: Infinity,
  },
  {
    holds: (one) => weightOf(one) === "watch",
    heading: "Look into if it repeats",
    counted: "to look into if they repeat",
    listedMax: Infinity,
  },
  {
    holds: ({ answer, causes }) =>
      answer.kind === "known" && (answer.explanation.of.todo !== NOTHING || causes.length > 0),
    heading: "Normal if expected",
    counted: "normal if expected",
    listedMax: Infinity,
  },
  {
    holds: ({ answer }) => answer.kind === "unknown",
    heading: "Unknown: Lanekeeper has no explanation",
    counted: "unknown",
    listedMax: 10,
  },
  { holds: () => true, heading: "Routine", counted: "routine", listedMax: 0 },
];
/** A text with so few kinds of messages is explained as a whole. */
const FEW_KINDS = 3;
const SHOWN_CHARS_MAX = 300;

interface Marks {
  readonly heading: (text: string) => string;
  readonly line: (text: string) => string;
  readonly item: (name: string, text: string) => string;
  readonly foreign: (text: string) => string;
}

function terminalMarks(terminal: Terminal): Marks {
  return {
    heading: (text) => headline(text.toUpperCase(), terminal),
    line: (text) => wrapped("> ", text, terminal),
    item: (name, text) => wrapped(`  ${name.padEnd(7)} `, text, terminal),
    foreign: visible,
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

export function explainMarkdown(text: ExplainedText): string {
  return `# Log lines explained\n\n${report(text, MARKDOWN, true)}`;
}

function report(text: ExplainedText, marks: Marks, all: boolean): string {
  const { explained, messages } = text;
  if (messages === 0) return "Nothing to explain: the text is empty.\n";
  const groups = GROUPS.map((group) => ({
    ...group,
    kinds: explained.filter((one) => GROUPS.find(({ holds }) => holds(one)) === group),
  })).filter(({ kinds }) => kinds.length > 0);
  const parts = messages > 1 ? [summary(text, groups.map(countText))] : [];
  const left: string[] = [];
  for (const { heading, counted, listedMax, kinds } of groups) {
    const listed = all || explained.length <= FEW_KINDS ? kinds : kinds.slice(0, listedMax);
    const rest = kinds.slice(listed.length);
    if (listed.length > 0) parts.push(marks.heading(heading));
    parts.push(...listed.map((one) => section(one, marks, { all, isAlone: messages === 1 }).join("\n")));
    if (rest.length > 0) left.push(countText({ counted, kinds: rest }));
  }
  if (left.length > 0) parts.push(`Not listed: ${left.join(", ")}. To list them, add --all.`);
  return `${parts.join("\n\n")}\n`;
}

function countText({ counted, kinds }: Pick<Group, "counted"> & { kinds: readonly Explained[] }): string {
  return `${kinds.reduce((sum, { count }) => sum + count, 0)} ${counted}`;
}

function summary(
  { explained, messages, unknown, isCutOff }: ExplainedText,
  counts: readonly string[],
): string {
  return isCutOff
    ? `${messages} messages, ${unknown} unknown. Incomplete: only the first ${explained.length} kinds of messages are explained.`
    : `${messages} messages: ${counts.join(", ")}.`;
}

function weightOf({ answer }: Explained): Explanation["weight"] | undefined {
  return answer.kind === "known" ? answer.explanation.of.weight : undefined;
}

function section(
  { entry, count, others, answer, causes }: Explained,
  { foreign, item, line }: Marks,
  { all, isAlone }: { readonly all: boolean; readonly isAlone: boolean },
): string[] {
  const about = others.length === 0 ? "" : `, also about ${others.map(foreign).join(", ")}`;
  const more = count > 1 ? ` and ${count - 1} more like it${about}` : "";
  const place = isAlone ? "" : ` (line ${entry.line}${more})`;
  const title = line(`${foreign(shown(entry.message))}${place}`);
  const reasons = causes.map(({ means, todo }) =>
    item("Reason", `${foreign(means)} ${foreign(todo)}`.trim()),
  );
  if (answer.kind === "unknown") {
    const similar = answer.nearest.map(({ example }) => foreign(shown(example)));
    // Not their meaning, because they may mean the contrary.
    return [title, ...reasons, ...similar.map((example) => item("Similar", example))];
  }
  const { of, means, todo } = answer.explanation;
  return [
    title,
    item("Means", foreign(means)),
    ...reasons,
    item("Do", foreign(todo)),
    ...(all ? [item("Source", foreign(of.source))] : []),
  ];
}

function shown(text: string): string {
  return text.length > SHOWN_CHARS_MAX ? `${text.slice(0, SHOWN_CHARS_MAX)}…` : text;
}
