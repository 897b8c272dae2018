/** Lets tests compare what the engine says with plain text. */
import { isSentence, textOf, type Sentence } from "../../engine/base/message.ts";

export type Worded<Value> = Value extends Sentence
  ? string
  : Value extends ((...words: never[]) => unknown) | ArrayBufferView | ReadonlyMap<unknown, unknown>
    ? Value
    : { [Key in keyof Value]: Worded<Value[Key]> };

/** A copy of plain objects and arrays, with each sentence as its text. */
export function worded<Value>(value: Value): Worded<Value> {
  if (isSentence(value)) return textOf(value) as Worded<Value>;
  if (Array.isArray(value)) return value.map(worded) as Worded<Value>;
  const isPlain = typeof value === "object" && value !== null && value.constructor === Object;
  if (!isPlain) return value as Worded<Value>;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, worded(part)])) as Worded<Value>;
}
