/**
 * Distinguishes sentences that a person wrote, as in a pasted ticket, from messages that a program printed without a
 * time and a level. `We keep getting "No cluster leader" since Monday` is prose, and `rpc error: No cluster leader`
 * isn't. `../parser.ts` marks prose, so that it isn't weighed like a line of a log.
 */
import { findEntry, withLibrary, type Meaning } from "../../catalog/lookup.ts";
import { HEAD_CHARS } from "./tokens.ts";

const FIRST_PERSON = /(?:^|\s)(?:I|[Ww]e|[Mm]y|[Oo]ur)(?:'\w+)?\s/;
/** A sign of a program's output: errors chained with colons, or `key=value` fields. */
const MACHINE_MARK = /: \S|\w=/;
const SENTENCE_WORDS_MIN = 8;

const QUOTED = /`([^`]+)`|"([^"]+)"/g;

/**
 * Whether a person wrote the line: outside of its quotes, it is in the first person, or is a long plain sentence. A line is
 * never prose if it is a known log message (`match`), or begins with a known error (one of `causes`).
 */
export function isProse(line: string, { match, causes }: Meaning): boolean {
  if (match !== undefined || causes.some(({ of }) => line.search(of.words) === 0)) return false;

  const own = line.slice(0, HEAD_CHARS).replace(QUOTED, "…");
  if (FIRST_PERSON.test(own.split(": ", 1)[0] ?? "")) return true;
  return /^[A-Za-z]/.test(own) && !MACHINE_MARK.test(own) && own.split(" ").length >= SENTENCE_WORDS_MIN;
}

/** The known log messages that a sentence quotes in full, between double quotes or backticks. */
export function messagesQuotedIn(sentence: string): string[] {
  return [...sentence.slice(0, 2 * HEAD_CHARS).matchAll(QUOTED)]
    .map(([, inBackticks, inQuotes = ""]) => withLibrary((inBackticks ?? inQuotes).trim()))
    .filter((text) => text.includes(" ") && findEntry(text) !== undefined);
}
