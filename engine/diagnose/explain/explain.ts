/** Explains each log line or error of a text. For an unknown one, names the most similar known ones. */
import type { Message } from "../../base/message.ts";
import { isNothingFound } from "../../view/report/verdicts.ts";
import { CATALOG } from "../catalog/catalog.ts";
import type { CatalogEntry, Cause } from "../catalog/entry.ts";
import type { LogMessage, LogMessageGroup, MessageSummary } from "../input/logs/messageGroups.ts";
import { readPaste } from "../input/paste.ts";
import type { Diagnosis } from "../answer/diagnosis.ts";
import { adviceFor, usuallyOf, type Filled } from "../steps/fillIn.ts";

/** What we know of a message. Only a whole match is `known`, because a similar line may mean the contrary. */
export type MessageAnswer =
  | { readonly kind: "known"; readonly explanation: Filled<CatalogEntry> }
  | { readonly kind: "unknown"; readonly nearest: readonly CatalogEntry[] };

/** One message, or several with the same meaning. */
export interface Explained {
  readonly first: LogMessage;
  /** The name of the text that the first message is in. */
  readonly from: string;
  readonly count: number;
  /** Members that only the other messages name, as many as fit into a line. */
  readonly others: readonly string[];
  readonly answer: MessageAnswer;
  /** The message comes from a startup banner or from systemd. */
  readonly isFrame: boolean;
  /** What ended these messages, if a diagnosis has found them to be over. */
  readonly end: Message | undefined;
  readonly causes: readonly Filled<Cause>[];
  readonly usually: Message;
}

export interface ExplainedText {
  readonly explained: readonly Explained[];
  readonly messages: number;
  readonly unknown: number;
  /** The text has more kinds of messages than we keep. */
  readonly isCutOff: boolean;
  /** A diagnosis has found no open problem in it. */
  readonly isWell: boolean;
}

/** Explains all messages of a text, in the order in which their kinds appear. Never throws. */
export function explain(text: string, diagnosis?: Diagnosis): ExplainedText {
  return explainMessages(readPaste(text, "").messages, diagnosis);
}

export function explainMessages(
  { groups, count, unknown, isCutOff }: MessageSummary,
  diagnosis?: Diagnosis,
): ExplainedText {
  const ends = new Map(diagnosis?.warnings.map(({ key, end }) => [key, end]));
  const explained = groups.map((group) => explainGroup(group, ends.get(group.key)));
  return {
    explained,
    messages: count,
    unknown,
    isCutOff,
    isWell: diagnosis !== undefined && isNothingFound(diagnosis.report),
  };
}

function explainGroup(group: LogMessageGroup, end: Message | undefined): Explained {
  const { first, lines, count, members, match } = group;
  const { entry, causes } = adviceFor(group);
  return {
    first,
    from: lines[0]?.from ?? "",
    count,
    end,
    isFrame: group.isFrame,
    others: members.slice(match?.names["member"] ? 1 : 0),
    answer:
      entry === undefined
        ? { kind: "unknown", nearest: nearestTo(first.text) }
        : { kind: "known", explanation: entry },
    causes,
    usually: usuallyOf(group),
  };
}

const NEAREST_MAX = 3;
/** At least half of the words in common (Dice's coefficient); below that, a similarity is chance. */
const SIMILARITY_MIN = 0.5;
const WORDS_MAX = 60;

const EXAMPLES = CATALOG.map((entry) => ({ entry, words: fixedWords(entry.example) }));

/** The entries whose examples share most words with the message: a hint, never an answer. */
function nearestTo(message: string): readonly CatalogEntry[] {
  const words = fixedWords(message);
  if (words.size < 2) return [];
  return EXAMPLES.map((example) => ({ entry: example.entry, score: similarity(words, example.words) }))
    .filter(({ score }) => score >= SIMILARITY_MIN)
    .sort((a, b) => b.score - a.score)
    .slice(0, NEAREST_MAX)
    .map(({ entry }) => entry);
}

/** The words of a text, except those with digits: these are names or numbers that vary between messages. */
function fixedWords(text: string): ReadonlySet<string> {
  const words = text.toLowerCase().match(/[a-z][a-z'/-]*(?![\w.:]*\d)/g) ?? [];
  return new Set(words.slice(0, WORDS_MAX));
}

function similarity(one: ReadonlySet<string>, other: ReadonlySet<string>): number {
  let common = 0;
  for (const word of one) if (other.has(word)) common += 1;
  return (2 * common) / (one.size + other.size);
}
