/**
 * Helpers for the rows of pasted member tables: they split a line into cells, guess whether a damaged line is a row,
 * and read a member's state and tags. `../lists/tables.ts` needs the cells when a row doesn't match its usual pattern,
 * as in `web-7  [removed]:8301  alive  client`, where somebody masked the address.
 */
import { productOfRole } from "../../../base/products.ts";
import { NO_FACTS, type AgentFacts } from "../../../protocol/products/agentFacts.ts";
import type { MemberState } from "../../../view/pool/poolView.ts";
import { STATE } from "./tokens.ts";

/** A member's name. It may have single spaces, since two or more separate the columns. */
export const NAME = String.raw`[^ \t]+(?: [^ \t]+){0,20}?`;

/** A cell of a row, with its offset in the line. */
export interface PastedCell {
  readonly start: number;
  readonly text: string;
}

export const STATE_CELL = new RegExp(`^${STATE}$`);

/** A port and a state with no-break spaces between them, in a file that isn't UTF-8. */
const LOST_GAP = new RegExp(String.raw`:\d{4,5} *\ufffd[ \ufffd]*${STATE}`);

const LINE_CHARS_MAX = 4_000;
/** What people put in place of an address, or of a part of it. */
const MASK = /[*#•█…?<>[\]()]|x{2}|\bx\b|\.\.\.|redact|remov|hidden|mask/i;

/** Whether the line has columns with more than a single space between them. */
export function hasColumns(line: string): boolean {
  return /\S(?: {2,}|\t)\s*\S/.test(line.slice(0, LINE_CHARS_MAX));
}

/**
 * A cell that begins like an IPv4 address or ends with a port. It excludes a time since boot (`12.345678`) and a source
 * location (`net.go:123`).
 */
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

/**
 * The offset at which the second column begins. It is -1 if only one space precedes that column, or if the first cell
 * has non-ASCII characters, whose width on screen may differ.
 */
export function columnOf(line: string): number {
  const [first, second] = cellsOf(line);
  if (first === undefined || second === undefined) return -1;
  const hasColumnGap = second.start - first.start - first.text.length > 1;
  return hasColumnGap && !/[^\x20-\x7e]/.test(first.text) ? second.start : -1;
}

/**
 * Lines that look like a member's name but aren't: a reStructuredText comment, or a sentence in Chinese, Japanese or
 * Korean, which may have no spaces.
 */
const NO_NAME = /^\.\.\s|[\u3040-\u30ff\u3400-\u9fff\uac00-\ud7af]/;
/** The line above a message that was copied from a chat, such as `Maria  10:42 AM`. */
const SPEAKER = /^@?\p{L}[\p{L}\d .'_-]{0,40}\s[[(—-]? ?(?:\w+ at )?\d{1,2}:\d\d(?: ?[AP]M)?[\])]?$/iu;
/** The header of a table that isn't a member list, such as `ID  DC  Name  Class` of `nomad node status`. */
const OTHER_HEAD = /^\s*(?:ID|Name|Node|Service|Job)\s{2,}(?:[A-Z][\w ]*\s{2,}){1,9}[A-Z][\w ]*$/;

const HEAD_INSIDE = /\S(?=(?:Node\s+Address\s+Status|Name\s+Address\s+Port)\s)/;

/**
 * The offset at which a row ends. That is the end of the line, unless an output lacked its final newline and the next
 * table's header follows directly: `…role=nodeNode  Address  Status …`.
 */
export function rowEnd(line: string): number {
  const found = HEAD_INSIDE.exec(line.slice(0, LINE_CHARS_MAX));
  return found === null ? line.length : found.index + 1;
}

/** Whether another kind of table begins here. */
export function isOtherHead(line: string): boolean {
  return OTHER_HEAD.test(line.slice(0, 300)) && !/\b(?:Address|Addr|IP)\b/.test(line);
}

/**
 * Whether a line that no reader understood may be a damaged row of a member list, or a fragment of one. `above`
 * describes the table above the line:
 * - `columns`: its cells are aligned in columns
 * - `words`: its cells are separated by single spaces
 * - `nothing`: there is no table, so the line must have columns, and a state or an address among them
 */
export function mayBeRow(line: string, above: "columns" | "words" | "nothing"): boolean {
  const text = line.trim();
  if (NO_NAME.test(text) || SPEAKER.test(text) || (above === "nothing" && / with: /.test(text))) return false;
  // Dots stand for rows that were left out.
  if (/^(?:\.{3,}|…|\[(?:\.{3}|…|snip)\])$/.test(text)) return above !== "nothing";
  if (LOST_GAP.test(text)) return true;
  const cells = cellsOf(text);
  const hasState = cells.some(({ text: cell }, index) => index > 0 && STATE_CELL.test(cell));
  if (hasColumns(text)) return above !== "nothing" || hasState || ADDRESS.test(cells[1]?.text ?? "");
  // Below a table, a line that isn't punctuated like a sentence may be a member's name, or its beginning.
  if (above === "words") return !/^\D*, \D*$/.test(text);
  return above === "columns" && /[\p{L}\p{N}█]/u.test(text) && !/(?: .*\.|[?!:,;])$/.test(text);
}

/**
 * Converts a status word of Serf, or our own `suspect`, to a state. Any other word, such as Serf's `none`, is unknown.
 */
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

/** Tags whose value never has a comma. In `dc=fra,ro`, the `ro` is the truncated next tag, not part of the datacenter. */
const LOCATION_TAGS: ReadonlySet<string> = new Set(["dc", "datacenter", "region"]);
/** Tags that are typical of Consul and Nomad agents. These agents always have a `role` tag as well. */
const AGENT_TAG = /(?:^|,)(?:acls|ap|bootstrap|build|expect|ft_\w+|raft_vsn|segment|vsn|vsn_max|vsn_min)=/g;

/**
 * Reads what it can from tags whose end was cut off; undefined if the tags look complete. Tags count as cut off if they
 * are typical of Consul or Nomad but lack a valid `role`, or if not even one `=` is left. The last tag may be
 * incomplete, so its value is ignored: `acls=0,build=1.16.0,dc=fra,ft_f` gives Consul in fra, but
 * `acls=0,build=1.16.0,dc=fr` gives no datacenter.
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
