/** The cells of a table's row, for rows that no pattern of a whole row matches. */
import { productOfRole } from "../../../base/products.ts";
import { NO_FACTS, type AgentFacts } from "../../../protocol/products/agentFacts.ts";
import type { MemberState } from "../../../view/pool/poolView.ts";
import { STATE } from "./tokens.ts";

/** A member's name. It may have single spaces, since two or more separate the columns. */
export const NAME = String.raw`[^ \t]+(?: [^ \t]+){0,20}?`;

export interface PastedCell {
  readonly start: number;
  readonly text: string;
}

export const STATE_CELL = new RegExp(`^${STATE}$`);

const LINE_CHARS_MAX = 4_000;
/** What people put in place of an address, or of a part of it. */
const MASK = /[*#•█…?<>[\]()]|x{2}|\bx\b|\.\.\.|redact|remov|hidden|mask/i;

/** Whether the line has columns with more than a single space between them. */
export function hasColumns(line: string): boolean {
  return /\S(?: {2,}|\t)\s*\S/.test(line.slice(0, LINE_CHARS_MAX));
}

/** The beginning of an IPv4 address, or a port at the end; not a time since boot, nor a place in a source. */
const ADDRESS = /^\d{1,3}\.(?!\d{4})[\dx*]|^\S*(?: \S+)?:\d{4,5}$/i;

/** The cells of a row; a row whose columns have a single space between them is split at each. */
export function cellsOf(line: string): PastedCell[] {
  const text = line.slice(0, LINE_CHARS_MAX);
  return [...text.matchAll(hasColumns(text) ? /[^ \t]+(?: [^ \t]+)*/g : /\S+/g)].map((match) => ({
    start: match.index,
    text: match[0],
  }));
}

/** Whether this may be a masked address: `10.x.x.4:8301`, `[removed]:7946`, `█████`, `:8301`. */
export function isMasked(text: string): boolean {
  return MASK.test(text) || /:\d{1,5}$/.test(text);
}

/** Where the second column begins; -1 after a single space, or after characters of another width. */
export function columnOf(line: string): number {
  const [first, second] = cellsOf(line);
  if (first === undefined || second === undefined) return -1;
  const hasColumnGap = second.start - first.start - first.text.length > 1;
  return hasColumnGap && !/[^\x20-\x7e]/.test(first.text) ? second.start : -1;
}

/** A comment of reStructuredText, or Chinese, Japanese or Korean text, which has no spaces. */
const NO_NAME = /^\.\.\s|[\u3040-\u30ff\u3400-\u9fff\uac00-\ud7af]/;
/** Who wrote the next message of a chat, and when. */
const SPEAKER = /^@?\p{L}[\p{L}\d .'_-]{0,40}\s[[(—-]? ?(?:\w+ at )?\d{1,2}:\d\d(?: ?[AP]M)?[\])]?$/iu;
/** Columns that no list of members has: what `nomad node status` and others print below one. */
const OTHER_HEAD = /^\s*(?:ID|Name|Node|Service|Job)\s{2,}(?:[A-Z][\w ]*\s{2,}){1,9}[A-Z][\w ]*$/;

const HEAD_INSIDE = /\S(?=(?:Node\s+Address\s+Status|Name\s+Address\s+Port)\s)/;

/** Where a row ends: before the header of a further output, if the text above had no newline at its end. */
export function rowEnd(line: string): number {
  const found = HEAD_INSIDE.exec(line.slice(0, LINE_CHARS_MAX));
  return found === null ? line.length : found.index + 1;
}

/** Whether another kind of table begins here. */
export function isOtherHead(line: string): boolean {
  return OTHER_HEAD.test(line.slice(0, 300)) && !/\b(?:Address|Addr|IP)\b/.test(line);
}

/**
 * Whether a line that was not understood may be a row, or a part of one. `above` is what separates the cells
 * of the table above it; without a table, it must look like a row by itself.
 */
export function mayBeRow(line: string, above: "columns" | "words" | "nothing"): boolean {
  const text = line.trim();
  if (NO_NAME.test(text) || SPEAKER.test(text) || (above === "nothing" && / with: /.test(text))) return false;
  // Dots stand for rows that were left out.
  if (/^(?:\.{3,}|…|\[(?:\.{3}|…|snip)\])$/.test(text)) return above !== "nothing";
  const cells = cellsOf(text);
  const hasState = cells.some(({ text: cell }, index) => index > 0 && STATE_CELL.test(cell));
  if (hasColumns(text)) return above !== "nothing" || hasState || ADDRESS.test(cells[1]?.text ?? "");
  // Below a table, a line that isn't punctuated like a sentence may be a member's name, or its beginning.
  if (above === "words") return !/^\D*, \D*$/.test(text);
  return above === "columns" && /[\p{L}\p{N}█]/u.test(text) && !/(?: .*\.|[?!:,;])$/.test(text);
}

/** The state for Serf's word, or for our own `suspect`. Serf's `none` means unknown. */
export function listedState(status: string): MemberState {
  const states: readonly MemberState[] = ["alive", "suspect", "leaving", "left", "failed"];
  return states.find((state) => state === status) ?? "unknown";
}

/** `a=b,c=d` as a record. A comma separates tags only if a `=` follows; otherwise it belongs to the value. */
export function tagsOf(text: string): Readonly<Record<string, string>> {
  const tags = Object.create(null) as Record<string, string>;
  const plain = text.replace(/\s+Protocol Version: .*$/, "");
  let key = "";
  for (const part of plain.split(",").slice(0, 200)) {
    const equals = part.indexOf("=");
    if (equals > 0) {
      key = part.slice(0, equals).trim();
      tags[key] = part.slice(equals + 1);
    } else if (key !== "" && !LOCATION_TAGS.has(key)) tags[key] = `${tags[key] ?? ""},${part}`;
  }
  return tags;
}

/** Tags whose value has no comma: what follows one there is the next tag, truncated. */
const LOCATION_TAGS: ReadonlySet<string> = new Set(["dc", "datacenter", "region"]);
/** Tags of Consul's and Nomad's agents, which all name their role too. */
const AGENT_TAG = /(?:^|,)(?:acls|ap|bootstrap|build|expect|ft_\w+|raft_vsn|segment|vsn|vsn_max|vsn_min)=/g;

/**
 * What is left of an agent's tags if their end is truncated; undefined if they are whole. The last tag may be
 * half, and counts for nothing.
 */
export function factsOfTruncatedTags(text: string): AgentFacts | undefined {
  if (text !== "" && !text.includes("=")) return NO_FACTS;
  const found = text.match(AGENT_TAG) ?? [];
  // Newer Consuls print `ap` and `segment` for every member, even for a plain Serf agent.
  const isAgent = found.length > 1 && found.some((tag) => !/^,?(?:ap|segment)=/.test(tag));
  const tags = tagsOf(text);
  if (!isAgent || productOfRole(tags["role"]) !== undefined) return undefined;
  const { dc = "", region = "" } = tagsOf(text.slice(0, text.lastIndexOf(",") + 1));
  return { ...NO_FACTS, product: "region" in tags ? "nomad" : "consul", datacenter: dc, region };
}
