/**
 * Parses shell scripts into commands. It is lenient, because scripts come with template tags, as batch files, and as
 * lines of other languages, all of which the libraries for Bash reject.
 */
import { addTo } from "../../base/collections.ts";
import { matchesAt, type Span } from "./tree.ts";

/** A run of characters, without quotes and escapes. */
export interface ShellText {
  readonly text: string;
  readonly span: Span;
  /** Where the shell replaces variables: `bare` also splits their values into words. */
  readonly expands?: "bare" | "quoted";
}

export interface ShellWord {
  readonly parts: ShellText[];
  readonly span: { start: number; end: number };
}

/** An `if` or `case` branch, or a loop or function body. Later branches lie between `end` and `block.end`. */
export interface ShellBranch {
  end: number;
  readonly block: { end: number };
}

export interface ShellCommand {
  /** Without redirections and reserved words. */
  readonly words: ShellWord[];
  /** The file after `>` or `>>`. */
  output?: ShellWord;
  /** Set after `>>`. */
  appends?: true;
  heredoc?: ShellText[];
  /** `|`, `&&` or `||`, if one links it to the command before. */
  after?: string | undefined;
  branch?: ShellBranch | undefined;
}

export interface Dialect {
  /** If only some lines are commands: a global pattern, whose match ends where they begin. */
  readonly starts?: RegExp;
  /** A sticky pattern for the line breaks that don't end a command. */
  readonly folds?: RegExp;
  readonly ignoresHeredocs?: boolean;
}

/** Tried in order. The last takes any character, so no input can stall the parser. */
const TOKENS = {
  // Line continuations are `\` in a shell, `^` in a batch file, and a backtick in PowerShell.
  blank: /[^\S\n]+|\\(?:\n|$)|(?<![^\s;&|])[\^`]\n/,
  newline: /\n/,
  comment: /(?<![^\s;&|])#[^\n]*/,
  heredoc: /(?<!<)<<[-~]?[ \t]*["'\\]?[A-Za-z_][\w-]*["']?/,
  // Template tags, substitutions, and placeholders such as `<address>`.
  tag: /\{\{(?:(?!\{\{).){0,400}?\}\}|\$?\$\{.{0,400}?\}|\$\([^()<]{0,400}\)|\{%.{0,400}?%\}|<%.{0,400}?%>|<[\w$][^<>\n]{0,80}\w>/,
  redirect: /(?:(?<!\S)\d|&|(?<![=-]))>[>&]?/,
  // The comma after a string ends a command in a list of commands.
  end: /;;|&&|\|\||[;&|]|(?<![^\s;&|])\((?!\()|(?<!\()\)(?![^\s;&|])|(?<=[^\\]["'])[,\]]+\}*(?!\S)/,
  double: /"[^"\\$]*(?:(?:\\[^]|\$\([^()\n]{0,400}\)|\$)[^"\\$]*)*(?:"|\\?$)/,
  single: /'[^']*(?:'|$)/,
  // A backslash before a letter is part of a Windows path.
  escaped: /\\\W/,
  plain: /\${0,2}[\w./:=,@%+-]+|[^]/,
};

const PATTERNS = Object.entries(TOKENS).map(([kind, { source }]) => [kind, new RegExp(source, "y")] as const);

export function parseShell(text: string, dialect: Dialect = {}): Pick<ShellParser, "commands" | "comments"> {
  return new ShellParser(text, dialect);
}

export function wordText({ parts }: { readonly parts: readonly { readonly text: string }[] }): string {
  return parts.reduce((whole, { text }) => whole + text, "");
}

class ShellParser {
  readonly commands: ShellCommand[] = [];
  readonly comments: Span[] = [];
  private at = 0;
  private command: ShellCommand = { words: [] };
  private word: ShellWord | undefined;
  /** The operator whose file is the next word. */
  private redirect: string | undefined;
  private readonly heredocs: { command: ShellCommand; terminator: string; isQuoted: boolean }[] = [];
  private readonly branches: ShellBranch[] = [];
  /** The lines that may end a heredoc, by their word; the last comes first. */
  private terminators: Map<string, Span[]> | undefined;

  constructor(
    private readonly text: string,
    private readonly dialect: Dialect,
  ) {
    this.skipToCommand();
    while (this.at < text.length) this.readToken();
    this.endCommand();
  }

  private readToken(): void {
    const start = this.at;
    const [kind, pattern] = PATTERNS.find(([, each]) => matchesAt(each, this.text, start)) ?? [];
    this.at = pattern?.lastIndex ?? this.text.length;
    const span = { start, end: this.at };
    const text = this.text.slice(start, span.end);

    if (kind === "plain" || kind === "tag") this.addToWord(span, [{ text, span, expands: "bare" }]);
    else if (kind === "double")
      this.addToWord(span, unescape(text.replace(/^"|"$/g, ""), start + 1, /\\["\\$`]|\\\n(?!\n)/g));
    else if (kind === "single") this.addToWord(span, [textAt(text.replace(/^'|'$/g, ""), start + 1)]);
    else if (kind === "escaped") this.addToWord(span, [{ text: text.slice(1), span }]);
    else if (kind === "end") this.endCommand(text);
    else if (kind === "newline" && !this.isFolded(start)) this.endLine();
    else this.endWord();

    if (kind === "comment") this.comments.push(span);
    if (kind === "redirect") this.redirect = text;
    if (kind === "heredoc" && this.dialect.ignoresHeredocs !== true)
      this.heredocs.push({
        command: this.command,
        terminator: /\w[\w-]*/.exec(text)?.[0] ?? "",
        isQuoted: /["'\\]/.test(text),
      });
  }

  private addToWord({ start, end }: Span, parts: readonly ShellText[]): void {
    this.word ??= { parts: [], span: { start, end } };
    this.word.span.end = end;
    for (const part of parts) this.word.parts.push(part);
  }

  private endWord(): void {
    const { word, command, redirect } = this;
    if (word === undefined) return;
    this.word = this.redirect = undefined;
    if (redirect === undefined && !this.takeReserved(word)) command.words.push(word);
    else if (/^[1&]?>>?$/.test(redirect ?? "")) command.output = word;
    if (redirect?.endsWith(">>") === true && command.output === word) command.appends = true;
  }

  /** Opens or closes a block, if the word is a reserved one. */
  private takeReserved({ span }: ShellWord): boolean {
    const { words } = this.command;
    const text = this.text.slice(span.start, span.end);
    const opensFunction =
      text === "{" && words.length <= 2 && /^function|\(\)$/.test(words.map(wordText).join(""));
    if (opensFunction) words.length = 0;
    if (words.length > 0) return false;
    if (/^(?:if|case|for|while|until|\{)$/.test(text)) this.openBranch({ end: this.text.length });
    else if (/^(?:else|elif)$/.test(text)) this.openBranch(this.closeBranch());
    else if (/^(?:fi|esac|done|\})$/.test(text)) this.closeBranch().end = this.at;
    else return /^(?:then|do|!)$/.test(text);
    // `for` sets its variable, like `read`.
    return text !== "for";
  }

  private openBranch(block: ShellBranch["block"]): void {
    this.branches.push({ end: this.text.length, block });
  }

  private closeBranch(): ShellBranch["block"] {
    const branch = this.branches.pop() ?? { end: 0, block: { end: this.text.length } };
    branch.end = this.at;
    return branch.block;
  }

  private endCommand(operator = ""): void {
    this.endWord();
    const { command } = this;
    command.branch = this.branches.at(-1);
    if (command.words.length > 0 || this.heredocs.at(-1)?.command === command) this.commands.push(command);
    if (operator === ";;") this.openBranch(this.closeBranch());
    const after = command.words.length === 0 && operator === "" ? command.after : operator;
    this.command = /^(?:&&|\|\|?)$/.test(after ?? "") ? { words: [], after } : { words: [] };
    this.redirect = undefined;
  }

  private isFolded(at: number): boolean {
    const { folds } = this.dialect;
    return folds !== undefined && this.heredocs.length === 0 && matchesAt(folds, this.text, at);
  }

  private endLine(): void {
    this.endCommand();
    for (const { command, terminator, isQuoted } of this.heredocs.splice(0)) {
      const end = this.findTerminator(terminator);
      // Without a terminator, `<<` may be a shift or Ruby's append operator.
      if (end === undefined) continue;
      const body = this.text.slice(this.at, end.start);
      command.heredoc = isQuoted ? [textAt(body, this.at)] : unescape(body, this.at, /\\[\\$`]/g);
      this.at = end.end;
    }
    this.skipToCommand();
  }

  private findTerminator(word: string): Span | undefined {
    if (this.terminators === undefined) {
      this.terminators = new Map();
      const lines = [...this.text.matchAll(/^[ \t]*([\w-]+)[ \t]*(?=[)"']*$)/gm)].reverse();
      for (const { 0: line, 1: name = "", index } of lines)
        addTo(this.terminators, name, { start: index, end: index + line.length });
    }
    const lines = this.terminators.get(word) ?? [];
    while ((lines.at(-1)?.start ?? Infinity) < this.at) lines.pop();
    return lines.pop();
  }

  private skipToCommand(): void {
    const { starts } = this.dialect;
    if (starts === undefined) return;
    starts.lastIndex = this.at;
    const match = starts.exec(this.text);
    this.at = match === null ? this.text.length : match.index + match[0].length;
  }
}

function textAt(text: string, start: number): ShellText {
  return { text, span: { start, end: start + text.length } };
}

/** The parts of a text in double quotes or in a heredoc. */
function unescape(text: string, start: number, escapes: RegExp): ShellText[] {
  const parts: ShellText[] = [];
  let at = 0;
  const take = (end: number): number =>
    parts.push({ ...textAt(text.slice(at, end), start + at), expands: "quoted" });
  for (const { 0: escape, index } of text.matchAll(escapes)) {
    take(index);
    parts.push({ ...textAt(escape, start + index), text: escape.slice(1).trim() });
    at = index + escape.length;
  }
  take(text.length);
  return parts;
}
