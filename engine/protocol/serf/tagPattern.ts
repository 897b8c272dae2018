/**
 * Matches the regular expression of a query's tag filter as Go does: RE2 syntax, unanchored, in linear time.
 * Any member can send one, and JavaScript's own engine could backtrack for hours.
 */
import { RE2JS, RE2JSException } from "re2js";
import { fail, ok, type Result } from "../../base/result.ts";

const EXPRESSION_LENGTH_MAX = 1_024;
/** Tags are at most 512 bytes together. */
const SUBJECT_LENGTH_MAX = 512;
/** Instructions that we compile, and that we run. Either limit is about a tenth of a second. */
const COMPILED_MAX = 100_000;
const RUN_MAX = 4_000;
/** RE2 refuses repetitions beyond this count, also nested ones. */
const REPEATS_MAX = 1_000;

/** Whether some part of `subject` matches; fails where the expression cannot be read or is too large. */
export function matchesPattern(expression: string, subject: string): Result<boolean, string> {
  if (expression.length > EXPRESSION_LENGTH_MAX) return fail("the expression is too long");
  if (subject.length > SUBJECT_LENGTH_MAX) return fail("the tag's value is too long");
  try {
    const pattern = estimateSize(expression) > COMPILED_MAX ? undefined : RE2JS.compile(expression);
    if (pattern === undefined || pattern.programSize() > RUN_MAX) return fail("the expression is too large");
    return ok(pattern.test(subject));
  } catch (error) {
    if (error instanceof RE2JSException) return fail(error.message);
    throw error;
  }
}

/** The size if every `{n,m}` repeated the whole expression. RE2's own limit allows hundreds of megabytes. */
function estimateSize(expression: string): number {
  let repeats = 1;
  for (const [, least, most] of expression.matchAll(/\{(\d+)(?:,(\d*))?\}/g))
    repeats *= Math.max(1, Number(least), Number(most ?? 0));
  return expression.length * Math.min(repeats, REPEATS_MAX);
}
