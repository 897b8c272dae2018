/**
 * The types that the stages of `../paste.ts` pass to each other: a `Line` of the input, the `LogLine` messages found in
 * it, and a `PartCursor` that points at a line and can quote it without secrets. Lines are immutable: a stage returns
 * new ones.
 *
 * An "envelope" is whatever a log shipper or viewer put around the agent's own line, such as the prefix
 * `Apr  2 10:00:01 srv-1 consul[7]: `. A "part" is a piece of the text that is read at once; only long logs have
 * several.
 */
import { hideSecretsOf } from "../../../base/hideSecrets.ts";
import { copyText } from "../../../base/collections.ts";
import type { Plane } from "../../../view/pool/poolView.ts";
import type { TextLine } from "../../evidence/evidence.ts";
import type { AgentLog } from "../../evidence/logFact.ts";

export interface Line {
  readonly text: string;
  /** Its number in the text, from 1, and that of the last line that was joined to it. */
  readonly number: number;
  readonly lastNumber: number;
  /** Its length before any prefix was stripped. Comparing widths shows where a screen wrapped the lines. */
  readonly width: number;
  /** A screen or a viewer dropped its end without leaving a mark. */
  readonly isTruncated: boolean;
  /** The prefix that was stripped from a table row. It may have a timestamp, which then tells when the list was read. */
  readonly prefix?: string;
  /** The log messages in this line, filled in by `../logs/logLine.ts`. An export may have a whole log in one line. */
  readonly messages: readonly LogLine[];
}

/** One log message, out of its envelope. */
export interface LogLine {
  /** Host or container that the envelope names, "" without one. */
  readonly host: string;
  /** A text that contains the timestamp. It stays unparsed, since few messages need their time; `timeIn` parses it. */
  readonly time: string;
  /**
   * The product that wrote the line, guessed from its logger or its words. A line of Nomad counts as Consul's if both
   * products have a logger of that name, such as `agent`.
   */
  readonly product: AgentLog["product"];
  /** From the logger's name, such as `…serf.lan`. */
  readonly plane: Plane | undefined;
  /** Such as `INFO` or `WARN`; "" where the line has none. */
  readonly level: string;
  /** Such as `agent.server.memberlist.lan`; "" where the line has none. */
  readonly logger: string;
  /** The line comes from a startup banner or from systemd, not from the log itself. */
  readonly isFrame?: boolean;
  /** A person wrote it, or quoted it in a sentence. */
  readonly isProse?: boolean;
  /** The message. Its further lines, and an error that has a field of its own, follow after line breaks. */
  readonly text: string;
}

const NO_MESSAGES: readonly LogLine[] = [];

export function newLine(text: string, number: number, lastNumber = number): Line {
  return { text, number, lastNumber, width: text.length, isTruncated: false, messages: NO_MESSAGES };
}

/** Makes one line with this `text` that replaces `parts`, and spans their line numbers. */
export function joinLines(parts: readonly Line[], text: string): Line {
  return newLine(text, parts[0]?.number ?? 0, parts.at(-1)?.lastNumber);
}

/** Calls `replace` on each sequence of consecutive lines that pass `isInRun`. The other lines stay as they are. */
export function mapRuns(
  lines: readonly Line[],
  isInRun: (line: Line) => boolean,
  replace: (run: readonly Line[]) => readonly Line[],
): readonly Line[] {
  if (!lines.some(isInRun)) return lines;

  const result: Line[] = [];
  let run: Line[] = [];
  const endRun = (): void => {
    if (run.length === 0) return;
    for (const line of replace(run)) result.push(line);
    run = [];
  };

  for (const line of lines) {
    if (isInRun(line)) run.push(line);
    else {
      endRun();
      result.push(line);
    }
  }
  endRun();

  return result;
}

/** The lines of a text that are parsed together. A long log has many parts. */
export interface InputPart {
  /** The text's name for people. */
  readonly from: string;
  readonly lines: readonly Line[];
  /** How many lines the parts before it had. */
  readonly offset: number;
}

/** How many items of a YAML list `above` goes back to find the list's key, such as `tokens:`. */
const LIST_ITEMS_MAX = 50;

/** Points at one line of a part. */
export class PartCursor {
  readonly line: Line;

  constructor(
    readonly part: InputPart,
    readonly at: number,
  ) {
    this.line = part.lines[at] ?? newLine("", (part.lines.at(-1)?.lastNumber ?? 0) + 1);
  }

  /**
   * The line's position among the lines of all parts. Unlike `line.number`, it has no gaps where lines were joined or
   * dropped, so neighbors always differ by one.
   */
  get index(): number {
    return this.part.offset + this.at;
  }

  moveTo(at: number): PartCursor {
    return new PartCursor(this.part, at);
  }

  /** The first line from here to before `end` that has the text; else this one. */
  find(text: string, end: number): PartCursor {
    const below = this.part.lines.slice(this.at, end).findIndex((line) => line.text.includes(text));
    return this.moveTo(this.at + Math.max(0, below));
  }

  /**
   * The text above this line, which may show that the line holds a secret. It is the previous line or, in a YAML list,
   * all lines back to the list's key, such as `tokens:`.
   */
  above(): string {
    const { lines } = this.part;
    let first = Math.max(0, this.at - 1);
    while (first > 0 && first > this.at - LIST_ITEMS_MAX && /^\s*-\s/.test(lines[first]?.text ?? ""))
      first -= 1;
    const texts = lines.slice(first, this.at).map(({ text }) => text.slice(-SEARCHED_CHARS_MAX));
    return texts.join("\n").slice(-SEARCHED_CHARS_MAX);
  }

  /** Quotes the line, or a value from it, for display: shortened, and with secrets hidden. */
  quote(text = this.line.text): TextLine {
    const searched = text.slice(0, SEARCHED_CHARS_MAX);
    const hide = hideSecretsOf([`${this.above()}\n${searched}`]);
    const shown = hide(searched).slice(0, SHOWN_CHARS_MAX).replaceAll("\t", "  ");
    return { from: this.part.from, line: this.line.number, text: copyText(shown) };
  }
}

const SHOWN_CHARS_MAX = 160;
/**
 * How much of a line is searched for secrets. It is more than is shown, so a secret that spans the cut is still found.
 */
const SEARCHED_CHARS_MAX = 2_000;
