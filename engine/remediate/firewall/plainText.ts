/** Makes text from the network safe to print: names and tags may hold quotes, newlines or `$()`. */
import { textOf, type Message } from "../../base/message.ts";
import { wrapRows } from "../../base/terminal.ts";
import { escapeControlChars } from "../../base/controlChars.ts";

/** Columns of a comment line. */
const WIDTH = 110;
const LOOK_ALIKES: Readonly<Record<string, string>> = { "'": "’", "`": "’", ";": ",", "(": "[", ")": "]" };

/** One printable line, for a person. Longer text is truncated with "…". */
export function lineText(text: Message, lengthMax = 80): string {
  const line = escapeControlChars(textOf(text));
  // Don't leave half of a surrogate pair at the end.
  return line.length <= lengthMax ? line : `${line.slice(0, lengthMax - 1).replace(/[\ud800-\udbff]$/, "")}…`;
}

/**
 * One line for a comment that may be pasted. Interactive zsh has no comments, and takes `#` for a command. So nothing
 * is left that starts another command, redirects, or opens a quote, which would unquote the names in later lines.
 */
export function commentText(text: Message, lengthMax = Infinity): string {
  return lineText(text, lengthMax).replace(/[!"$&'();<>\\`{|}]/g, (sign) => LOOK_ALIKES[sign] ?? "\ufffd");
}

/** Comment lines of a readable width, with the rest of a long line indented. Names in them need `commentText`. */
export function comments(lines: readonly Message[]): string[] {
  return lines.flatMap((line) => {
    const text = lineText(line, 1_000);
    const indent = `${/^ */.exec(text)?.[0] ?? ""}  `;
    return line === "" ? ["#"] : wrapRows(text, WIDTH, indent).map((row) => `# ${row}`);
  });
}

/** Keeps only ASCII letters, digits and `._:|-`, so the result is safe between double quotes in a ruleset. */
export function tagText(text: string, lengthMax: number): string {
  return text.replace(/[^A-Za-z0-9._:|-]/g, "_").slice(0, lengthMax);
}

/** Lower-case identifier of a name: letters, digits and `_`, never empty, never beginning with a digit. */
export function slug(text: string, lengthMax: number): string {
  const words = text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "_")
    .replace(/^_+|_+$/g, "");
  return (/^[a-z]/.test(words) ? words : `x${words}`).slice(0, lengthMax).replace(/_+$/, "");
}

/** FNV-1a, 32 bit, as eight hex digits. It distinguishes rule sets, but doesn't protect against tampering. */
export function fingerprint(text: string): string {
  let hash = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(text)) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  return hash.toString(16).padStart(8, "0");
}
