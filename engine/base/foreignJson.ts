/**
 * Reads untrusted JSON field by field. A value of an unexpected type counts as absent, and nothing throws.
 */
import { fail, ok, type Result } from "./result.ts";
import { t } from "./message.ts";

export type JsonRecord = Readonly<Record<string, unknown>>;

/** Parses a body. The error never repeats the text, which may hold secrets. */
export function parseJson(text: string): Result<unknown, string> {
  try {
    return ok(JSON.parse(text) as unknown);
  } catch {
    return fail(t`the body is not JSON`);
  }
}

/** The value if it is an object but not an array. */
export function asRecord(value: unknown): JsonRecord | undefined {
  const isRecord = typeof value === "object" && value !== null && !Array.isArray(value);
  return isRecord ? (value as JsonRecord) : undefined;
}

export function asList(value: unknown): readonly unknown[] | undefined {
  return Array.isArray(value) ? value : undefined;
}

export function asText(value: unknown): string | undefined {
  return typeof value === "string" ? value : undefined;
}

/** An integer from 0 to `max`; 0 for anything else. */
export function asUint(value: unknown, max: number): number {
  return typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= max ? value : 0;
}

/** The record's own field, never one of its prototype. */
export function field(record: JsonRecord | undefined, name: string): unknown {
  return record !== undefined && Object.hasOwn(record, name) ? record[name] : undefined;
}
