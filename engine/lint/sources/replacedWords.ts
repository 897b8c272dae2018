/** Words that a script replaces in a block of YAML, which may hold a whole config. */
import { escapeRegExp } from "../../base/escape.ts";
import type { SourceText } from "../model/source.ts";

/** `key: |`, and the lines that are indented below it. */
const BLOCK = /^( *)\S.*[:-] +\|[-+]?\n(?:\1 .*\n?|[ \t]*\n)*/gm;

/** Writes each such word as a variable, so that the block's reader takes its value for unknown, and no other. */
export function withPlaceholders(source: SourceText, words: readonly string[]): SourceText {
  const plain = words.filter((word) => !/[{}]|<%/.test(word));
  if (plain.length === 0) return source;

  const blocks = [...source.text.matchAll(BLOCK)];
  const isInBlock = (at: number): boolean =>
    blocks.some(({ index, 0: text }) => at > index + text.indexOf("\n") && at < index + text.length);
  const anyWord = new RegExp(plain.map(escapeRegExp).join("|"), "g");
  return source.replace(anyWord, ({ index, 0: word }) =>
    isInBlock(index) ? `\${${word.replace(/\W/g, "")}}` : undefined,
  );
}
