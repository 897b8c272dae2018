/**
 * The text of a file, and values that carry their location in it. Readers and rules see only line feeds,
 * whatever line endings the file has, and no byte order mark. Findings and edits are mapped back to the file as it was saved.
 */
import type { FindingLocation, ResolvedEdit, TextEdit } from "../finding.ts";
import type { Span } from "../parse/tree.ts";

/** `$NAME`, `${NAME}` and `${NAME:-fallback}`; `$$` is a dollar. */
export const VARIABLE = /(?<!\$)\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?::?-([^{}\n]{0,400}))?\})/g;

/** A run of a derived text, and the span that it stands for. */
export interface SourceRun {
  readonly text: string;
  readonly span: Span;
  /** Set if the text is a variable's value. A span that starts in this part is located at that value. */
  readonly value?: SourceText;
}

/** The index of the last of the ascending `starts` that isn't after `offset`. */
export function indexAt(starts: readonly number[], offset: number): number {
  let low = 0;
  let high = starts.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if ((starts[middle] ?? 0) <= offset) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Files by path, as the session has read them. */
export type SourceOf = (path: string) => SourceText | undefined;

export class SourceText {
  /** `saved` without a byte order mark, with line feeds as line endings, and a space for any other carriage return. */
  readonly text: string;
  readonly hasMark: boolean;
  private readonly lineEnd: "\n" | "\r\n" | "\r";
  private lineStarts: number[] | undefined;
  private savedStarts: number[] | undefined;
  private found: Map<string, RegExpExecArray | null> | undefined;

  constructor(
    readonly path: string,
    /** The text as it is in the file. */
    readonly saved: string,
    /** Finds where a span was written, if this text has substitutions. */
    private readonly originOf?: (span: Span) => Location,
  ) {
    this.lineEnd = lineEndOf(saved);
    this.hasMark = saved.startsWith("\uFEFF");
    this.text = withoutMark(saved).replaceAll(this.lineEnd, "\n").replaceAll("\r", " ");
  }

  /** The first match in the text. Cached, because each of a file's thousands of documents may ask for it. */
  find(pattern: RegExp): RegExpExecArray | null {
    this.found ??= new Map();
    if (!this.found.has(pattern.source)) this.found.set(pattern.source, pattern.exec(this.text));
    return this.found.get(pattern.source) ?? null;
  }

  where(start: number, end: number): Location {
    return this.at({ start, end });
  }

  at(span: Span): Location {
    return this.originOf?.(span) ?? { path: this.path, span };
  }

  /** The text of these parts. Its locations still refer to the original file. */
  derive(parts: readonly SourceRun[]): SourceText {
    let length = 0;
    const starts = parts.map(({ text }) => {
      const start = length;
      length += text.length;
      return start;
    });

    const offsetIn = (index: number, offset: number, side: keyof Span): number => {
      const { text, span } = parts[index] ?? { text: "", span: { start: 0, end: 0 } };
      return text.length === span.end - span.start ? span.start + offset - (starts[index] ?? 0) : span[side];
    };

    return new SourceText(this.path, parts.map(({ text }) => text).join(""), ({ start, end }) => {
      const first = indexAt(starts, start);
      const last = indexAt(starts, Math.max(start, end - 1));
      const value = parts[first]?.value;
      const from = starts[first] ?? 0;
      if (value === undefined) return this.where(offsetIn(first, start, "start"), offsetIn(last, end, "end"));
      const at = { ...value.where(start - from, Math.min(end - from, value.text.length)), isIndirect: true };
      if (first === last) return at;
      const lastValue = parts[last]?.value;
      const ending =
        lastValue?.where(0, lastValue.text.length) ??
        this.where(parts[last]?.span.start ?? 0, offsetIn(last, end, "end"));
      return { ...at, ending };
    });
  }

  part(start: number, end = this.text.length): SourceText {
    return this.derive([{ text: this.text.slice(start, end), span: { start, end } }]);
  }

  /** Splits a span into parts, replacing each match for which `valueOf` returns a value. */
  replaceIn(
    { start, end }: Span,
    pattern: RegExp,
    valueOf: (match: RegExpExecArray) => SourceText | string | undefined,
  ): SourceRun[] {
    const parts: SourceRun[] = [];
    let at = start;
    const keepUpTo = (to: number): number =>
      parts.push({ text: this.text.slice(at, to), span: { start: at, end: to } });

    for (const match of this.text.slice(start, end).matchAll(pattern)) {
      const value = valueOf(match);
      if (value === undefined) continue;
      keepUpTo(start + match.index);
      const span = { start: start + match.index, end: start + match.index + match[0].length };
      at = span.end;
      parts.push(typeof value === "string" ? { text: value, span } : { text: value.text, span, value });
    }

    keepUpTo(end);
    return parts;
  }

  replace(pattern: RegExp, valueOf: (match: RegExpExecArray) => SourceText | string | undefined): SourceText {
    return this.derive(this.replaceIn({ start: 0, end: this.text.length }, pattern, valueOf));
  }

  slice({ start, end }: Span): string {
    return this.text.slice(start, end);
  }

  /** Line and column from 1. */
  position(offset: number): { line: number; column: number } {
    const starts = (this.lineStarts ??= lineStarts(this.text));
    const low = indexAt(starts, offset);
    return { line: low + 1, column: offset - (starts[low] ?? 0) + 1 };
  }

  /** The offset of a line and column, both counted from 1; at most the end of the text. */
  offset(line: number, column: number): number {
    const starts = (this.lineStarts ??= lineStarts(this.text));
    return Math.min((starts[line - 1] ?? this.text.length) + column - 1, this.text.length);
  }

  locate(span: Span): FindingLocation {
    const start = this.position(span.start);
    const end = this.position(span.end);
    return {
      path: this.path,
      span: { start: this.savedOffset(start), end: this.savedOffset(end) },
      line: start.line,
      column: start.column,
      endLine: end.line,
      endColumn: end.column,
    };
  }

  /** The edit for the file as it was saved, with its line ends. */
  edit({ span, text, changes = [] }: TextEdit): ResolvedEdit {
    return { text: text.replaceAll("\n", this.lineEnd), changes, ...this.locate(span) };
  }

  /** The reverse of `edit`: converts an edit of the saved file into an edit of `text`. */
  toTextEdit(edit: ResolvedEdit): TextEdit {
    const span = {
      start: this.offset(edit.line, edit.column),
      end: this.offset(edit.endLine, edit.endColumn),
    };
    return { ...edit, span, text: edit.text.replaceAll(this.lineEnd, "\n") };
  }

  private savedOffset({ line, column }: { readonly line: number; readonly column: number }): number {
    if (this.lineEnd === "\n" && !this.hasMark) this.savedStarts ??= this.lineStarts;
    const starts = (this.savedStarts ??= lineStarts(this.saved, this.lineEnd === "\r" ? "\r" : "\n"));
    return (starts[line - 1] ?? 0) + column - 1 + (this.hasMark && line === 1 ? 1 : 0);
  }

  /** The location for findings about the file as a whole. */
  firstLine(): Location {
    const end = this.text.indexOf("\n");
    return this.where(0, end === -1 ? this.text.length : end);
  }
}

export function withoutMark(saved: string): string {
  return saved.replace(/^\uFEFF/, "");
}

function lineEndOf(text: string): SourceText["lineEnd"] {
  if (text.includes("\r\n")) return "\r\n";
  return text.includes("\r") && !text.includes("\n") ? "\r" : "\n";
}

function lineStarts(text: string, end = "\n"): number[] {
  const starts = [0];
  for (let at = text.indexOf(end); at !== -1; at = text.indexOf(end, at + 1)) starts.push(at + 1);
  return starts;
}

export type Scalar = string | number | boolean;

/** A range in a file of the workspace. */
export interface Location {
  /** Relative to the workspace, with `/`. */
  readonly path: string;
  readonly span: Span;
  /** A template makes the setting from what is written here, so no fix can tell what an edit would do. */
  readonly isIndirect?: boolean;
  /** Where the end of a value is written, if that is elsewhere: `:4646` of `{{ address }}:4646`. */
  readonly ending?: Location;
}

/** The location of a setting's value, and of its whole entry, which a fix may remove. */
export interface SettingLocation {
  /** The value itself, without quotes where there are some. */
  readonly at: Location;
  /** From the first letter of the key or flag to the end of the value. */
  readonly entry: Location;
  /** As written: `retry_join`, `-retry-join`, `server.extraConfig › retry_join`. */
  readonly written: string;
}

export interface Known<T> extends SettingLocation {
  readonly known: true;
  readonly value: T;
}

/** The setting is there, but only a template engine, a shell or an operator knows its value. */
export interface UnknownValue extends SettingLocation {
  readonly known: false;
  /** The text as written, such as `${datacenter}`. */
  readonly text: string;
}

export type Located<T> = Known<T> | UnknownValue;

/** The value if it is there and known. */
export function known<T>(located: Located<T> | undefined): T | undefined {
  return located?.known === true ? located.value : undefined;
}

/** Another value at the same location. */
export function located<T>(value: T, { at, entry, written }: SettingLocation): Known<T> {
  return { known: true, value, at, entry, written };
}

/** Whether both start at the same offset of one file. Several agents may read the same file. */
export function isSameLocation(one: Location, other: Location): boolean {
  return one.path === other.path && one.span.start === other.span.start;
}
