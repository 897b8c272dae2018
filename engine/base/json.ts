/** The type of JSON values, and JSON text that is safe for terminals and files. */
import { isSentence, textOf } from "./message.ts";

export type Json = null | boolean | number | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json;
}

/** A deep copy, so that its strings no longer keep alive the large text that they were sliced from. */
export function detached<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value)) as Value;
}

/** Invisible and direction-changing characters that `JSON.stringify` doesn't escape. */
const UNSEEN = /[\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g;

/** JSON with invisible characters escaped, and with each `Sentence` as its text. */
export function jsonText(value: unknown, indent?: number): string {
  const escaped = (character: string): string =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const worded = (_key: string, part: unknown): unknown => (isSentence(part) ? textOf(part) : part);
  return JSON.stringify(value, worded, indent).replace(UNSEEN, escaped);
}
