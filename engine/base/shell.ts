/** Quotes words for a shell. Names come from the network and may contain quotes, newlines or `$()`. */
import { bytesFromText } from "./bytes.ts";
import { escapeControlChars } from "./controlChars.ts";

/** For a command that is printed to be copied: quoted only if the shell needs it. */
export function quoteIfNeeded(text: string): string {
  return /^[\w./:@%+=,-]+$/.test(text) ? text : shellWord(text);
}

/**
 * Quotes a word so that any POSIX shell takes it literally. NUL is dropped, since no argument can contain it.
 * Invisible and direction-changing characters are written as octal bytes.
 */
export function shellWord(text: string): string {
  const word = text.replaceAll("\0", "");
  // `$(…)` would strip a trailing newline.
  if (escapeControlChars(word) === word || word.endsWith("\n")) return `'${word.replaceAll("'", "'\\''")}'`;
  const written = Array.from(word, (character) => {
    if (character === "'") return "'\\''";
    if (character === "%" || character === "\\") return character + character;
    return escapeControlChars(character) === character ? character : octal(character);
  });
  return `"$(printf '${written.join("")}')"`;
}

function octal(character: string): string {
  return Array.from(bytesFromText(character), (byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");
}
