/** Tells the sentences of a ticket from the messages that programs print without a time and a level. */
import { findEntry, withLibrary, type Meaning } from "../../catalog/lookup.ts";
import { HEAD_CHARS } from "./tokens.ts";

const FIRST_PERSON = /(?:^|\s)(?:I|[Ww]e|[Mm]y|[Oo]ur)(?:'\w+)?\s/;
/** A program joins the parts of an error with colons, or writes fields. */
const MACHINE_MARK = /: \S|\w=/;
const SENTENCE_WORDS_MIN = 8;

const QUOTED = /`([^`]+)`|"([^"]+)"/g;

export function isProse(line: string, { match, causes }: Meaning): boolean {
  if (match !== undefined || causes.some(({ of }) => line.search(of.words) === 0)) return false;

  const own = line.slice(0, HEAD_CHARS).replace(QUOTED, "…");
  if (FIRST_PERSON.test(own.split(": ", 1)[0] ?? "")) return true;
  return /^[A-Za-z]/.test(own) && !MACHINE_MARK.test(own) && own.split(" ").length >= SENTENCE_WORDS_MIN;
}

/** The known messages that a sentence quotes whole. */
export function messagesQuotedIn(sentence: string): string[] {
  return [...sentence.slice(0, 2 * HEAD_CHARS).matchAll(QUOTED)]
    .map(([, inBackticks, inQuotes = ""]) => withLibrary((inBackticks ?? inQuotes).trim()))
    .filter((text) => text.includes(" ") && findEntry(text) !== undefined);
}
