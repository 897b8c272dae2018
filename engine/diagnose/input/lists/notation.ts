/**
 * A lenient parser for values as programs print them: JSON, Python's and Ruby's literals, Go's `%+v` and `%#v`, and
 * HCL. It returns plain objects and arrays, in which `records.ts` looks for members, and it accepts a text that was cut
 * off. For example, Go's `[{Name:web-7 Port:8301}]` gives `[{ Name: "web-7", Port: 8301 }]`.
 *
 * Source: fmt's documentation for Go; the others as their interpreters print them.
 */

export interface Notation {
  readonly value: unknown;
  /** The index of the first character after the value. */
  readonly end: number;
  /** The text ends before the value does. The unfinished item is dropped unless it is or contains a list. */
  readonly isTruncated: boolean;
}

/**
 * A type name before a bracket, which is skipped: `&api.AgentMember{`, `[]*api.AgentMember{`, `map[string]string{`,
 * `map[`, `Member(`.
 */
const TYPE = /(?:&|(?:\[\]|map\[\w+\])?\*?[A-Za-z_][\w.]*(?=[{([])|(?:\[\]|map\[\w+\])\*?[\w.]*(?=\{))+/y;
/** The type and length that Go's dumps write before each value, such as `(string) (len=5) `. They are skipped too. */
const CAST = /(?:\((?:\*?[\w.*[\]{}]+|len=\d+(?: cap=\d+)?)\)\s*)+(?=["'\w({[])/y;
const IPV6 = /\[[0-9a-f]*:[0-9a-f:.]+\]:\d{1,5}/iy;
const KEY = /:?([A-Za-z_][\w-]*)\s*(?:=>|=|:)\s*/y;
const SEPARATOR = /\s*(?:=>|=|:)\s*/y;
const WORD = /[^\s,;()[\]{}"']+/y;
const GAP = /[\s,;]*/y;
const CLOSING: Readonly<Record<string, string>> = { "[": "]", "{": "}", "(": ")" };
const DEPTH_MAX = 40;

/** Parses the value at the offset `from`, where there must be an opening bracket, or a type name and a bracket. */
export function readNotation(text: string, from = 0): Notation {
  return new Reader(text, from).read();
}

class Reader {
  private isTruncated = false;

  constructor(
    private readonly text: string,
    private at: number,
  ) {}

  read(): Notation {
    const value = this.value(0);
    return { value, end: this.at, isTruncated: this.isTruncated };
  }

  private value(depth: number): unknown {
    const address = this.take(IPV6)?.[0];
    if (address !== undefined) return address;
    this.take(CAST);
    this.take(TYPE);
    const first = this.text.charAt(this.at);
    const closing = CLOSING[first];
    if (closing !== undefined && depth < DEPTH_MAX) return this.items(closing, depth);
    if (first === '"' || first === "'") return this.quoted(first);
    const word = this.take(WORD)?.[0];
    if (word === undefined) this.at += 1;
    return wordValue(word ?? "");
  }

  /**
   * Reads the items between two brackets of any kind. The result is an object if any item has a key, and else an array.
   */
  private items(closing: string, depth: number): unknown {
    this.at += 1;
    const list: unknown[] = [];
    const record = Object.create(null) as Record<string, unknown>;
    let isRecord = false;

    for (;;) {
      this.take(GAP);
      if (this.at >= this.text.length) {
        this.isTruncated = true;
        break;
      }
      if (this.text.charAt(this.at) === closing) {
        this.at += 1;
        break;
      }

      let key = this.take(KEY)?.[1];
      let value = this.value(depth + 1);
      if (key === undefined && typeof value === "string" && this.take(SEPARATOR) !== undefined) {
        key = value;
        value = this.value(depth + 1);
      }
      if (this.isTruncated && !hasList(value)) break;

      if (key === undefined) list.push(value);
      else record[key] = value;
      isRecord ||= key !== undefined;
    }

    return isRecord ? record : list;
  }

  private quoted(quote: string): string {
    let text = "";
    for (this.at += 1; this.at < this.text.length; this.at += 1) {
      const character = this.text.charAt(this.at);
      if (character === quote) {
        this.at += 1;
        return text;
      }
      if (character === "\\") this.at += 1;
      text += this.text.charAt(this.at);
    }
    this.isTruncated = true;
    return text;
  }

  /** Consumes the match of a sticky pattern at the current position, if there is one. */
  private take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text);
    if (found === null) return undefined;
    this.at = pattern.lastIndex;
    return found;
  }
}

function hasList(value: unknown): boolean {
  if (Array.isArray(value)) return value.length > 0;
  return typeof value === "object" && value !== null && Object.values(value).some(hasList);
}

/** Converts an unquoted word to a boolean, null or number where possible. */
export function wordValue(word: string): unknown {
  if (/^(?:true|yes)$/i.test(word)) return true;
  if (/^(?:false|no)$/i.test(word)) return false;
  if (/^(?:null|nil|None|<nil>|~|)$/.test(word)) return null;
  return /^\d{1,9}$/.test(word) ? Number(word) : word;
}
