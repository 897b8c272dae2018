/** Words for a shell. Names come from the network and may hold quotes, newlines or `$()`. */
import { bytesFromText } from "./bytes.ts";
import { escapeControlChars } from "./controlChars.ts";

/** For a command that is printed to be copied: quoted only if the shell needs it. */
export function quoteIfNeeded(text: string): string {
  return /^[\w./:@%+=,-]+$/.test(text) ? text : shellWord(text);
}

/**
 * A word that any POSIX shell takes literally, between single quotes. NUL, which no argument can hold, is refused. What
 * would turn the line around, or not be seen in it, is written as its bytes.
 */
export function shellWord(text: string): string {
  const word = text.replaceAll("\0", "");
  // `$(…)` takes line ends away.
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
