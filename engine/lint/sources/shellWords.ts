/** Splits a command line, a shell script or a YAML list into words, each with its location. */
import { innerSpan, type Document } from "../model/assignments.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { Source, Location } from "../model/source.ts";
import { entryOf, stringOf, type ConfigNode, type Span } from "../parse/tree.ts";
import { embeddedText } from "./embedded.ts";

export interface Word {
  /** Quotes and escapes removed. */
  readonly text: string;
  readonly at: Location;
  /** Without the quotes around it. */
  readonly innerAt: Location;
  /** The location of the text after the first `=`, without quotes; of the whole word if it has no `=`. */
  readonly valueAt: Location;
  /** In the script's own text, without quotes. */
  readonly inner: Span;
}

export interface Script {
  readonly text: string;
  locate(span: Span): Location;
  /** In a folded YAML block a newline is a space; in a script it ends a command. */
  readonly newlineEnds: boolean;
}

/** How deeply quoted scripts may be nested. */
const DEPTH_MAX = 3;

/** All commands of a script, those in `sh -c "…"` too. */
export function splitAllCommands(script: Script, depth = 0): Word[][] {
  const commands = splitCommands(script);
  if (depth >= DEPTH_MAX) return commands;
  const inside = commands
    .filter((words) => !isMessage(words))
    .flat()
    .filter(({ text }) => /\b(?:consul|serf|nomad)(?:\.exe)?\s+(?:agent|join|server)\b/.test(text));
  return [...commands, ...inside.flatMap(({ inner }) => splitAllCommands(part(script, inner), depth + 1))];
}

/**
 * Whether the command prints a message, as in `echo "Next: consul join …"`. An echoed agent command may be
 * written to a unit file, so it isn't one.
 */
function isMessage([first, ...words]: readonly Word[]): boolean {
  return (
    /^@?(?:echo|printf|logger|log)$/.test(first?.text ?? "") &&
    !words.some(({ text }) => /^>(?!$)|\bagent\s+-/.test(text))
  );
}

function part(script: Script, { start, end }: Span): Script {
  const locate = (span: Span): Location =>
    script.locate({ start: start + span.start, end: start + span.end });
  return { text: script.text.slice(start, end), locate, newlineEnds: script.newlineEnds };
}

/**
 * The tokens of a script, tried in this order. Each consumes text and the last takes any character, so no
 * input can stall the reader.
 */
const PARTS = new RegExp(
  [
    // Line continuations: `\\` in a shell, `^` in a batch file, a backtick after a space in PowerShell.
    /(?<continued>\\(?:\n|$)|(?<![^\s;&|])[\^`]\n)/,
    /(?<newline>\n)/,
    /(?<blank>[^\S\n]+)/,
    // Subshell parentheses end a command, and so does the comma after a string in a list of commands.
    /(?<end>[;&|]|(?<![^\s;&|])\((?!\()|(?<=[\w"'])\)(?![^\s;&|])|(?<=["'])[,\]]+\}*(?![^\s]))/,
    /(?<comment>(?<![^\s;&|])#[^\n]*)/,
    /(?<tag>\{\{.{0,400}?\}\}|\$\{.{0,400}?\}|\$\([^()]{0,400}\)|\{%.{0,400}?%\}|<%.{0,400}?%>)/,
    /"(?<double>[^"\\]*(?:\\[^][^"\\]*)*)(?:"|\\?$)/,
    /'(?<single>[^']*)(?:'|$)/,
    // A backslash before a letter is part of a Windows path, not an escape.
    /\\(?<escaped>\W)/,
    /(?<plain>[\w./:=,@%+-]+|[^])/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);

/**
 * The commands of a script, each as its words. Ends at `;`, `&`, `|` and, in a script, at the end of the
 * line.
 */
export function splitCommands(script: Script): Word[][] {
  const commands: Word[][] = [[]];
  let word: { text: string; readonly start: number } | undefined;
  const endWord = (end: number): void => {
    if (word !== undefined)
      commands.at(-1)?.push({ text: word.text, ...locationsOf(script, { start: word.start, end }) });
    word = undefined;
  };
  for (const { index, groups = {} } of script.text.matchAll(PARTS)) {
    const text = wordPart(groups);
    if (text !== undefined) {
      word ??= { text: "", start: index };
      word.text += text;
      continue;
    }
    endWord(index);
    const isEnd = groups["end"] !== undefined || (groups["newline"] !== undefined && script.newlineEnds);
    if (isEnd) commands.push([]);
  }
  endWord(script.text.length);
  return commands.filter((words) => words.length > 0);
}

/** The words of a list in brackets, `["agent", "-server"]`, as one command. */
export function quotedWords(script: Script): Word[] {
  return [...script.text.matchAll(/"((?:[^"\\]|\\[^])*)"/g)].map(({ 0: raw, 1: text = "", index }) => ({
    text: text.replace(/\\([^])/g, "$1"),
    ...locationsOf(script, { start: index, end: index + raw.length }),
  }));
}

/** The text that a token adds to a word; undefined for separators. */
function wordPart(groups: Readonly<Record<string, string | undefined>>): string | undefined {
  const { double, single, escaped, tag, plain } = groups;
  return double?.replace(/\\(["\\$`])/g, "$1") ?? single ?? escaped ?? tag ?? plain;
}

/** The locations of the word and of its value, both without quotes. */
function locationsOf(script: Script, { start, end }: Span): Omit<Word, "text"> {
  const raw = script.text.slice(start, end);
  const inner = inQuotes(raw, { start, end }, 0);
  const from = inner.start - start;
  const equals = from + (/^-{0,2}[\w.-]+=/.exec(raw.slice(from))?.[0].length ?? 0);
  const value =
    from > 0 ? { ...inner, start: start + equals } : inQuotes(raw, { start: start + equals, end }, equals);
  return {
    inner,
    at: script.locate({ start, end }),
    innerAt: script.locate(inner),
    valueAt: script.locate(value),
  };
}

function inQuotes(raw: string, span: Span, from: number): Span {
  const quote = raw[from];
  const isQuoted = (quote === '"' || quote === "'") && raw.length - from >= 2 && raw.endsWith(quote);
  return isQuoted ? { start: span.start + 1, end: span.end - 1 } : span;
}

/** The text with comment lines replaced by spaces. */
export function withoutCommentLines(text: string): string {
  return text.replace(/^[ \t]*(?:#|\/\/|;|::|REM ).*$/gm, (line) => " ".repeat(line.length));
}

/**
 * The commands of `command:`, `entrypoint:`, `args:`. A list is one command; its items may hold more, as
 * after `sh -c`.
 */
export function wordsOfNode(source: Source, document: Document, node: ConfigNode): Word[][] {
  if (node.kind === "string") return splitAllCommands(scriptOf(source, node));
  if (node.kind !== "list") return [];
  const words: Word[] = [];
  const inside: Word[][] = [];
  for (const item of node.items) {
    const text = stringOf(item);
    if (text === undefined) continue;
    // `var.key` of Terraform stands without quotes: what it computes is unknown.
    const isComputed = item.kind === "unknown" && !hasPlaceholder(text);
    words.push(wordOf(document, item, isComputed ? `\${${text}}` : text));
    if (item.kind === "string" && /\s(?:agent|join)\b/.test(text))
      inside.push(...splitAllCommands(scriptOf(source, item)));
  }
  return [words, ...inside];
}

/**
 * A container's command line, joined from `command` and `args`, followed by the commands that are quoted in
 * it.
 */
export function containerCommands(
  source: Source,
  document: Document,
  container: ConfigNode,
  keys: readonly string[],
): Word[][] {
  const parts = keys.flatMap((key) => {
    const node = entryOf(container, key)?.value;
    return node === undefined ? [] : [wordsOfNode(source, document, node)];
  });
  const whole = parts.flatMap(([words = []]) => words);
  return whole.length === 0 ? [] : [whole, ...parts.flatMap(([, ...inside]) => inside)];
}

function scriptOf(source: Source, node: ConfigNode & { kind: "string" }): Script {
  const embedded = embeddedText(source, node);
  // Only a literal block keeps its newlines. In other strings YAML turns them into spaces.
  const newlineEnds = source.text[node.span.start] === "|";
  return {
    text: embedded.text,
    newlineEnds,
    locate: ({ start, end }) => source.where(embedded.offsetOf(start), embedded.offsetOf(end)),
  };
}

function wordOf(document: Document, node: ConfigNode, text: string): Word {
  const inner = innerSpan(document.text, node.span);
  const equals = /^-{0,2}[\w.-]+=/.exec(text)?.[0].length ?? 0;
  return {
    text,
    inner,
    at: document.locate(inner),
    innerAt: document.locate(inner),
    valueAt: document.locate({ start: Math.min(inner.start + equals, inner.end), end: inner.end }),
  };
}
