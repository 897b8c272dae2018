/** Words to and from a shell. Names come from the network and may contain quotes, newlines or `$()`. */
import { bytesFromText } from "./bytes.ts";
import { escapeRegExp } from "./escape.ts";
import { escapeControlChars } from "./controlChars.ts";

/** `C:\My Repo\unmix`, without anything that a shell interprets between double quotes. */
const WINDOWS_PATH = /^[\p{L}\w ./:~()-]*(?:\\[\p{L}\w ./~()-]+)+$/u;

/** For a command that is printed to be copied: quoted only if the shell needs it. */
export function quoteIfNeeded(text: string): string {
  // zsh replaces `=ls` by the path of that program.
  if (/^(?!=)[\w./:@%+=,-]+$/.test(text)) return text;

  // cmd.exe knows only double quotes.
  return WINDOWS_PATH.test(text) && escapeControlChars(text) === text ? `"${text}"` : shellWord(text);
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

/** The items of `a,b`. Blanks separate them too, because PowerShell passes that on as `a b`. */
export function splitList(text: string): string[] {
  return text.trim().split(/\s*,\s*|\s+/);
}

/** `*` stands for any text and `?` for one character. */
export function wildcardPattern(word: string): RegExp {
  const parts = word.split(/\*+/).map((part) => part.split("?").map(escapeRegExp).join("."));
  return new RegExp(`^${parts.join(".*")}$`, "i");
}

/** The URLs in one variable, with blanks or commas between them. A URL may have commas of its own. */
export function splitUrls(text: string): string[] {
  return text.trim().split(/[\s,]+(?=https?:\/\/)/i);
}
