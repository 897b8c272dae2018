/** Makes untrusted text safe to show: names, tags and log lines come from the network. */

/**
 * Control characters, line separators, characters that are invisible or change the writing direction, lone
 * surrogates.
 */
const UNPRINTABLE =
  /[\u0000-\u001f\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2066-\u2069\ufeff]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;

/** Replaces each character that must not reach a terminal or a document with "\ufffd". */
export function escapeControlChars(text: string): string {
  return text.replace(UNPRINTABLE, "\ufffd");
}

/** The same for a text that may have several lines. */
export function escapeLines(text: string): string {
  return text.replace(/[^\n]+/g, (line) => escapeControlChars(line));
}
