/**
 * Reads a file of any language as statements: a name, the values that it is given, and the names that those
 * mention. It knows no grammar, only what most languages share, and so never fails.
 */
import { memoize } from "../../base/collections.ts";
import { COMPUTING_ENDINGS, endsIn, PROGRAM_ENDINGS } from "../fileNames.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { SourceText } from "../model/source.ts";
import { environmentWord } from "../model/site.ts";
import type { Span } from "../parse/tree.ts";

export interface ConfigStatement {
  /** In lower case, with `_` for `-`, and without its prefix: `retry_join` for `consul::Retry-Join`. */
  readonly name: string;
  /** Where the name is written. */
  readonly span: Span;
  /** The keys that it stands under, from the outside in. */
  readonly within: readonly string[];
  /** The text of the last condition above it; empty outside of any. */
  readonly branch: string;
  readonly values: StatedValue[];
  /** With `[]`, a name stands for the entries of a map. */
  readonly mentions: Set<string>;
}

export interface StatedValue {
  readonly text: string;
  readonly span: Span;
  /** Whether it has variables, so that the same text may mean another value elsewhere. */
  readonly isComputed: boolean;
  /** The line up to the value. */
  readonly lead: string;
}

/** Flags and commands that name what to join, a label or a datacenter: `-retry-join`, `--cluster.label`, `consul join`. */
export const FLAG =
  /(?<![\w-])--?(?:(?:retry-)?join(?:-wan)?|datacenter|dc|memberlist\.(?:join|cluster-label)|cluster\.(?:peer|label|join-addresses)|cluster-tag-value)(?![\w.-])|(?<![\w/.-])(?:[\w/.]*\/)?(?:consul|serf|nomad server) join(?: -wan)?\b/;

/** Tags of templates. They may have blanks and quotes, so they are masked before a line is split. */
const TAG =
  /[$%#]\{[^{}]*\}|\{\{.{0,200}?\}\}|\{%.{0,200}?%\}|<%.{0,200}?%>|\$\([^()]*\)|%\(\w+\)\d*[sd]|\(\([\w.-]+\)\)/g;
const VARIABLE = new RegExp(`${TAG.source}|\\$[\\w:]+`, "g");
const TOKEN = new RegExp(
  [
    /(?<comment>(?<!\S)(?:#|\/\/).*)/,
    new RegExp(`(?<flag>${FLAG.source})=?`),
    // A name and what assigns to it, such as `a =`, `$a +=`, `'a' =>`, `a:` or `"a" :`.
    /(?<key>\$?[A-Za-z_](?:[\w.-]|::)*|"[\w.:-]+"|'[\w.:-]+')(?:\]?\s*[?+:]?=(?![=~])>?|\+?::?(?=[\s"'[{]|$)|(?<=^\s*"[^"]*")\s+:)/,
    /(?<quoted>"(?:\\.|[^"\\])*"|'[^']*')/,
    /(?<bare>(?:[\w$./@*+-]|:(?=[\w$:]))+)/,
    /(?<sign>[[\]{}:]|[=!]=)/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);
/** `{% set a = b %}` and the like, whose inside is a line of code. */
const CODE_TAG = /^(\s*(?:\{%-?\s*set|\{\{-?(?=\s*\$\w+\s*:?=)))(.*?)(?:-?[%}]\})?\s*$/;
/** `variable "a" {`, `locals {`, and a section of an INI file. */
const HEADING = /^\s*(\w+)((?:\s+"?[\w-]+"?)*)\s*\{|^\[([\w.-]+)(?::\w+)?\]\s*$/;
/** Other ways to give a name its value: a loop, `list.append(…)`, and a placeholder that `sed` replaces. */
const GIVING =
  /\bfor (?:\w+, *)?(\w+) in |\b(\w+)\.(?:append|extend|push)\(|\bsed\b.{0,40}?\bs[/|#@][{_@%<$ ]*(\w+)[}_@%> ]*[/|#@]/d;
/** `pools[stage]`: any entry of the map may be meant. */
const INDEXED = /([\w-]+)(?:["']\])?\[(?![\d"'\]])|\blookup\((?:var|local)\.(\w+)/g;
/** The start of a branch: `if …`, a shell's `prod)`, or Puppet's `'prod': {`. */
const CONDITION =
  /^\W*(?:if|elif|elsif|elseif|else|when|case)\b(?!\s*[:=])|^\s*["']?[\w|*-]+["']?\)|^\s*'[\w-]+'\s*:\s*\{/;
const CONDITION_END = /^\W*(?:end|endif|fi|esac)\b/;
/** Keys whose value belongs to the parent key. */
const WRAPPER_KEY = /^(?:default|value|hosts|children)$/;
/** In these languages, a word without quotes is a name. */
const CODE = endsIn([...COMPUTING_ENDINGS, ...PROGRAM_ENDINGS, "hcl"]);
/** Beyond this depth, each key replaces the previous one. Otherwise, unclosed brackets would nest the whole file. */
const DEPTH_MAX = 40;
/** The rest of a longer line is data, such as a certificate. */
const LINE_CHARS_MAX = 1_000;

/** A key whose value is being read. */
interface OpenKey {
  readonly written: string;
  readonly indent: number;
  /** The offset of its line. */
  readonly line: number;
  statement: ConfigStatement;
  /** How many of its brackets are open. */
  depth: number;
  /** Whether the value starts on the key's line. If so, it ends with that line, or when its brackets close. */
  hasValue: boolean;
}

export const statementsOf = memoize((source: SourceText): readonly ConfigStatement[] =>
  new Reader(source).read(),
);

function nameOf(written: string): string {
  return (written.match(/[\w-]+/g)?.at(-1) ?? "").toLowerCase().replaceAll("-", "_");
}

class Reader {
  private readonly statements: ConfigStatement[] = [];
  private readonly open: OpenKey[] = [];
  private branch = "";
  private line = 0;

  constructor(private readonly source: SourceText) {}

  read(): ConfigStatement[] {
    for (const { 0: line, index } of this.source.text.matchAll(/^[^\S\n]*[^\s#;].*/gm))
      this.readLine(line.slice(0, LINE_CHARS_MAX), index);
    return this.statements;
  }

  private readLine(line: string, offset: number): void {
    this.line = offset;
    const indent = line.search(/\S/);
    const [, opening, code] = CODE_TAG.exec(line) ?? [];
    if (CONDITION.test(line)) this.branch = line.replace(/(?:\)|\bthen\b|%\}).*/, "").trim();
    else if (CONDITION_END.test(line)) this.branch = "";

    // The loops of templates are rarely indented, and neither are the items of lists in YAML.
    const isInner = code === undefined && /^\s*(?:\{%|<%|\{\{-? *(?:range|if|end))/.test(line);
    const level = indent + Number(/^\s*- /.test(line));
    this.closeWhile((key) => key.depth === 0 && (key.hasValue || (!isInner && key.indent >= level)));
    this.readGiving(line, offset);

    const [heading = "", kind = "", labels = "", section] = HEADING.exec(line) ?? [];
    const span = { start: offset + indent, end: offset + heading.length };
    if (section !== undefined) {
      this.open.length = 0;
      return this.openKey(section, span, -1);
    }
    if (heading !== "")
      for (const name of [kind, ...(labels.match(/[\w-]+/g)?.slice(-1) ?? [])])
        this.openKey(name, span, indent);

    const start = opening?.length ?? Math.max(0, heading.length - 1);
    const isCode = code !== undefined || CODE.test(this.source.path);
    this.readTokens(code ?? line.slice(start), offset + start, line.search(/[^\s-]/), isCode);

    const key = this.open.at(-1);
    if (key !== undefined) addIndexed(key.statement, line);
    if (key !== undefined && /(?:[\\?]|[|>][+-]?)\s*$/.test(line)) key.hasValue = false;
  }

  private readGiving(line: string, offset: number): void {
    const match = GIVING.exec(line);
    const [start, end] = match?.indices?.slice(1).find((range) => range !== undefined) ?? [];
    if (match === null || start === undefined || end === undefined) return;
    const statement = this.add(
      { name: nameOf(line.slice(start, end)), span: { start: offset + start, end: offset + end } },
      [],
    );
    const rest = line.slice(match.index + match[0].length);
    for (const word of rest.match(/[A-Za-z_]\w+/g) ?? []) statement.mentions.add(nameOf(word));
    addIndexed(statement, rest);
  }

  private readTokens(text: string, offset: number, indent: number, isCode: boolean): void {
    let isCompared = false;
    const masked = text.replace(TAG, (tag) => "$".repeat(tag.length));

    for (const { 0: match, index, groups = {} } of masked.matchAll(TOKEN)) {
      const token = text.slice(index, index + match.length);
      const { key = groups["flag"], quoted, bare, sign } = groups;
      const start = offset + index;

      if (key !== undefined) {
        this.closeWhile(({ depth, hasValue }) => depth === 0 && hasValue);
        this.openKey(key, { start, end: start + key.length }, indent);
      } else if (sign !== undefined) this.readSign(sign);
      else if (quoted !== undefined && (FLAG.test(quoted) || /_join\W+[:=]/.test(quoted)))
        this.readTokens(unescapeQuotes(token.slice(1, -1)), start + 1, indent, false);
      else if (quoted !== undefined) {
        const isArgument = /(?:[\w\]]\[|\()$/.test(text.slice(Math.max(0, index - 2), index));
        if (!isCompared)
          this.addValue(token.slice(1, -1), start + 1, false, isArgument || /^"[A-Z_]+"$/.test(token));
      } else if (bare !== undefined && bare !== "-") {
        // Outside of code, a row of words is a sentence or a command, and only its variables matter.
        const isInRow =
          /^ +[\w$-]/.test(masked.slice(index + match.length)) ||
          /\w +$/.test(masked.slice(Math.max(0, index - 2), index));
        const isOfFlag = this.open.at(-1)?.statement.values.length === 0 && FLAG.test(masked.slice(0, index));
        const isOfHost = /^\s*\S+ +\w+=/.test(masked) && masked.trimStart().startsWith(match);
        if (isCode || !isInRow || isOfFlag || isOfHost || match.includes("$"))
          this.addValue(token, start, isCode, isCode || /^\w+_\w+$/.test(token));
      }

      isCompared = /^[=!]=$/.test(token);
    }
  }

  private readSign(sign: string): void {
    if (sign === "]" || sign === "}")
      this.closeWhile(({ depth }) => depth === 0 && this.open.some((key) => key.depth > 0));
    const key = this.open.at(-1);
    if (key === undefined) return;
    if (sign === "[" || sign === "{") {
      key.depth += 1;
      key.hasValue ||= key.line === this.line;
    } else if (sign === "]" || sign === "}") key.depth = Math.max(0, key.depth - 1);
    else if (sign === ":") key.statement = this.add(key.statement, key.statement.within, "else");
  }

  private openKey(written: string, span: Span, indent: number): void {
    if (this.open.length >= DEPTH_MAX) this.open.pop();
    const outer = this.open.at(-1);
    const name = nameOf(written);
    const within = this.open.map((key) => key.written);
    let statement: ConfigStatement;
    if (outer?.written === "hosts") {
      // The hosts of a group are its values.
      this.addValue(written, span.start, false, false);
      statement = this.add({ name, span }, within);
    } else if (outer !== undefined && (WRAPPER_KEY.test(name) || isEnvironment(name))) {
      // `- name: A` with `value: b` is a variable too.
      const before = this.statements.at(-1);
      const [named] = name === "value" && before?.name === "name" ? before.values : [];
      const owner = named === undefined ? outer.statement : { name: nameOf(named.text), span: named.span };
      statement = this.add(owner, isEnvironment(name) ? [...within, name] : outer.statement.within);
    } else statement = this.add({ name, span }, within);
    this.open.push({ written: name, indent, line: this.line, statement, depth: 0, hasValue: false });
  }

  private add(
    { name, span }: Pick<ConfigStatement, "name" | "span">,
    within: readonly string[],
    branch = this.branch,
  ): ConfigStatement {
    const statement = { name, span, within, branch, values: [], mentions: new Set<string>() };
    this.statements.push(statement);
    return statement;
  }

  private addValue(text: string, start: number, isName: boolean, mayBeName: boolean): void {
    const key = this.open.at(-1);
    if (key === undefined) return;
    const { values, mentions } = key.statement;
    const tags = text.match(VARIABLE) ?? [];
    const textWithNames = tags.length === 0 && mayBeName ? text : tags.join(" ");
    for (const word of textWithNames.match(/[A-Za-z_][\w-]*/g) ?? [])
      mentions.add(nameOf(word.replace(/^ENV_/, "")));
    values.push({
      text,
      span: { start, end: start + text.length },
      isComputed: isName || hasPlaceholder(text),
      lead: this.source.text.slice(this.line, start),
    });
    key.hasValue ||= key.line === this.line;
  }

  private closeWhile(isOver: (key: OpenKey) => boolean): void {
    for (let key = this.open.at(-1); key !== undefined && isOver(key); key = this.open.at(-1))
      this.open.pop();
  }
}

/** Unescapes quotes, and pads with spaces so that the text's length and each value's offset stay the same. */
function unescapeQuotes(text: string): string {
  return text.replace(/\\"([\w-]+)\\":/g, '  "$1":').replace(/\\"(.*?)\\"/g, ' "$1" ');
}

function addIndexed({ mentions }: ConfigStatement, text: string): void {
  for (const [, indexed, name = indexed ?? ""] of text.matchAll(INDEXED)) mentions.add(`${nameOf(name)}[]`);
}

/** Whether the key is nothing but an environment's name. */
function isEnvironment(name: string): boolean {
  return !name.includes("_") && environmentWord(name) !== undefined;
}
