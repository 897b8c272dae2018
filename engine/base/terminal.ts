/** Text that fits a terminal. In a pipe or file, each statement stays one plain line, for `grep`. */

export interface Terminal {
  readonly colours: boolean;
  /** Columns; undefined for a pipe or file. */
  readonly width?: number | undefined;
}

export const PIPE: Terminal = { colours: false };

/** With fewer columns left for the text, the terminal wraps it by itself. */
const COLUMNS_MIN = 40;
/** A word and the spaces before it. A command in backticks is one word, so that it can be copied. */
const WORD = / *(?:`[^`]*`|[^ ])+/g;

/** `label` and `text`, wrapped with a hanging indent. Not for commands, which a line break would end. */
export function wrapped(label: string, text: string, { width }: Terminal): string {
  const columns = (width ?? 0) - label.length;
  if (columns < COLUMNS_MIN) return `${label}${text}`;
  const rows: string[] = [];
  let row = "";
  for (const [word] of text.matchAll(WORD)) {
    if (row === "" || row.length + word.length <= columns) row += word;
    else {
      rows.push(row);
      row = word.trimStart();
    }
  }
  return `${label}${[...rows, row].join(`\n${" ".repeat(label.length)}`)}`;
}

/** Formats the line that has the answer: wrapped, and bold in a terminal. */
export function headline(text: string, terminal: Terminal): string {
  const rows = wrapped("", text, terminal);
  return terminal.colours ? `\u001b[1m${rows}\u001b[0m` : rows;
}
