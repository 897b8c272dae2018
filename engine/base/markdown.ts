/** Escapes untrusted text for Markdown: a name or a log line must not become a link, an image or HTML. */
import { textOf, type Message } from "./message.ts";
import { escapeControlChars } from "./controlChars.ts";

/** Escapes text so that Markdown shows it literally, also inside a table. */
export function markdownText(message: Message): string {
  return escapeControlChars(textOf(message)).replace(/[\\`*_{}[\]<>#|~$&!]/g, "\\$&");
}

/** For our own sentences: keeps code spans, where escapes would be visible, and escapes everything else. */
export function markdownSentence(message: Message): string {
  const parts = textOf(message).split(/((?<!`)`[^`]+`(?!`))/);
  return parts.map((part, i) => (i % 2 === 1 ? escapeControlChars(part) : markdownText(part))).join("");
}

/**
 * Makes a code span. Escapes would be visible in it, so a longer fence protects the backticks of the text.
 */
export function markdownCode(text: string): string {
  const runs = text.match(/`+/g) ?? [];
  const fence = "`".repeat(1 + Math.max(0, ...runs.map((run) => run.length)));
  const gap = runs.length === 0 ? "" : " ";
  return `${fence}${gap}${escapeControlChars(text)}${gap}${fence}`;
}
