/** Any JSON value, and its text for terminals and files. */
import { isSentence, textOf } from "./message.ts";

export type Json = null | boolean | number | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json;
}

/** A copy that does not keep the large text in memory from which its strings were cut. */
export function detached<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value)) as Value;
}

/** What `JSON.stringify` leaves as it is though nobody sees it, or it turns the line around. */
const UNSEEN = /[\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g;

/** The value as JSON that shows all of its characters; a parser reads the same value, and sentences as text. */
export function jsonText(value: unknown, indent?: number): string {
  const escaped = (character: string): string =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const worded = (_key: string, part: unknown): unknown => (isSentence(part) ? textOf(part) : part);
  return JSON.stringify(value, worded, indent).replace(UNSEEN, escaped);
}
