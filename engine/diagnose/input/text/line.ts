/** The line that goes through the stages of `../paste.ts`. No stage changes the lines that it gets. */
import { hideSecretsOf } from "../../../base/hideSecrets.ts";
import { copyText } from "../../../base/collections.ts";
import type { PoolType } from "../../../view/pool/poolView.ts";
import type { TextLine } from "../../evidence/evidence.ts";
import type { AgentLog } from "../../evidence/logFact.ts";

export interface Line {
  readonly text: string;
  /** Its number in the text, from 1, and that of the last line that was joined to it. */
  readonly number: number;
  readonly lastNumber: number;
  /** Its length before any prefix was stripped. A screen wraps lines by that. */
  readonly width: number;
  /** A screen or a viewer dropped its end without leaving a mark. */
  readonly isTruncated: boolean;
  /** The prefix that was stripped from a row, which may have the time at which a recorder saw it. */
  readonly prefix?: string;
  /** Its log messages, once it is classified. An export may have a whole log in one line. */
  readonly messages: readonly LogLine[];
}

/** One log message, out of its envelope. */
export interface LogLine {
  /** Host or container that the envelope names, "" without one. */
  readonly host: string;
  /** A text that has the time in it, for `timeIn`: few messages need theirs. */
  readonly time: string;
  /** Nomad's client, worker and HTTP loggers can't be distinguished from Consul's. */
  readonly product: AgentLog["product"];
  /** From the logger's name, such as `…serf.lan`. */
  readonly poolType: PoolType | undefined;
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

/** One line in place of these. */
export function joinLines(parts: readonly Line[], text: string): Line {
  return newLine(text, parts[0]?.number ?? 0, parts.at(-1)?.lastNumber);
}

/** Replaces each run of neighboring lines that pass the test. */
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

/** How many items to look back for a list's name, which may mark them as secrets. */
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

  /** Counts the lines that reach the parser, over all parts: neighbors differ by one. */
  get index(): number {
    return this.part.offset + this.at;
  }

  moveTo(at: number): PartCursor {
    return new PartCursor(this.part, at);
  }

  /** The context that may mark this line as secret: the line above, or all lines back to the name of its list. */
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
/** More than is shown, so that shortening leaves no half of a secret. */
const SEARCHED_CHARS_MAX = 2_000;
