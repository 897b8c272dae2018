/**
 * Reads pasted status output of Loki, Tempo, Mimir and Alertmanager, for `../parser.ts`:
 * - the page /memberlist and the page of a ring (a hash ring, whose entries are "instances"), as HTML or as copied text
 * - Prometheus metrics, for the keys in the key-value store that the members gossip
 * - `amtool cluster show`, and Alertmanager's `--cluster.peer` flags
 *
 * For example, below a ring's header, `ingester-0  ACTIVE  10.1.0.7:9095` gives one alive instance. Rows become plain
 * objects, which `records.ts` turns into members.
 */
import type { ParsedBlock, TypedCommand } from "../text/block.ts";
import { findRecords } from "./records.ts";
import { promptOf } from "../text/terminal.ts";

const PAGE = /^\s*<(?:!DOCTYPE html|html)\b/i;
const TITLE = /<title>(?:Memberlist|[\w ]{0,40}Ring Status)/;
/** How many lines at the top of an HTML page are searched for its title. */
const HEAD_LINES = 15;
const METRIC = /^(?:# (?:HELP|TYPE) \w|\w+(?:\{.*\})? [-+\d.eINafn]+(?: \d+)?$)/;
/** A metric of one of the products that this file reads. */
const OWN_METRIC = /^(?:# \w{4} )?(?:loki|tempo|cortex|pyroscope|alertmanager|memberlist_client)_/;
/**
 * A row of the key-value table on /memberlist, copied from a browser: `collectors/ring  ringDesc …`. Captures the key.
 */
const KEY_ROW = /^([\w./-]{1,200})\s+(?:(?:partitionR|r)ingDesc|version: \d)/;

/**
 * The header of a ring's table whose tabs have become spaces or bars. An empty zone cell vanishes in such a copy, so
 * `INSTANCE` finds the cells by the state word, not by their position.
 */
const RING_HEADER = /^[ |]*Instance ID[ |]+(?:Availability Zone[ |]+)?State[ |]+Address\b/;
const INSTANCE =
  /^[ |]*([^ |]+)[ |]+(?:[^ |]+[ |]+)?(ACTIVE|JOINING|PENDING|LEAVING|LEFT|UNHEALTHY)[ |]+([^ |]+)/i;
/** `amtool cluster show -o extended`. */
const PEERS_HEADER = /^Address +Name *$/;
const PEER_ROW = /^(\S+:\d+) +(\S+) *$/;
/**
 * A `--cluster.peer` flag that names one machine or pod (`10.1.0.7`, `alertmanager-1.…`), not a DNS name for all of
 * them.
 */
const PEER_FLAG = /--cluster\.peer[= ]"?(?:\d+\.\d|[\w-]+-\d+[.:])/g;

/**
 * Reads any of these outputs if it begins at `lines[at]`. `command` is the shell command above it. The result has what was
 * found, the index of the `next` line, and the indexes of lines that may be rows but couldn't be parsed (`unreadAt`).
 */
export function readRingPage(
  lines: readonly string[],
  at: number,
  command: TypedCommand,
): ParsedBlock | undefined {
  const line = lines[at] ?? "";
  if (OWN_METRIC.test(line) && METRIC.test(line)) return readMetrics(lines, at);
  if (PAGE.test(line) && lines.slice(at, at + HEAD_LINES).some((each) => TITLE.test(each)))
    return readSource(lines, at, command);
  if (PEERS_HEADER.test(line)) return readPeers(lines, at, command);
  const rows = RING_HEADER.test(line) ? readInstances(lines, at, command) : readDeployed(lines, at);
  if (rows !== undefined) return rows;
  const keys: string[] = [];
  for (let row = KEY_ROW.exec(line); row !== null; row = KEY_ROW.exec(lines[at + keys.length] ?? ""))
    keys.push(row[1] ?? "");
  return keys.length === 0 ? undefined : storeBlock(keys, "", at + keys.length);
}

function readInstances(lines: readonly string[], at: number, command: TypedCommand): ParsedBlock | undefined {
  const records: unknown[] = [];
  const unreadAt: number[] = [];
  let next = at + 1;
  const isEnd = (line = ""): boolean =>
    line === "" ||
    promptOf(line) !== undefined ||
    RING_HEADER.test(line) ||
    /\bmsg\W{1,3}\w|\[[A-Z]{3,5}\] /.test(line);
  for (; !isEnd(lines[next]); next += 1) {
    const line = (lines[next] ?? "").slice(0, 1_000);
    const [, instanceId, state, address] = INSTANCE.exec(line) ?? [];
    if (instanceId !== undefined) records.push({ instanceId, state, address });
    else if (/\d\.\d+\.\d|ACTIVE|^\W*\.{3}/.test(line)) unreadAt.push(next);
  }
  return records.length === 0
    ? undefined
    : { kind: "found", next, ...findRecords(records, command), unreadAt };
}

function readPeers(lines: readonly string[], at: number, command: TypedCommand): ParsedBlock | undefined {
  const peers: unknown[] = [];
  let next = at + 1;
  for (; PEER_ROW.test(lines[next] ?? ""); next += 1) {
    const [, address, name] = PEER_ROW.exec(lines[next] ?? "") ?? [];
    peers.push({ name, address });
  }
  const unreadAt = (lines[next] ?? "") === "" || promptOf(lines[next] ?? "") !== undefined ? [] : [next];
  return peers.length === 0
    ? undefined
    : { kind: "found", next, ...findRecords({ peers }, command), unreadAt };
}

/** Estimates from two or more `--cluster.peer` flags in consecutive lines how many Alertmanagers are deployed. */
function readDeployed(lines: readonly string[], at: number): ParsedBlock | undefined {
  const countIn = (line = ""): number => line.match(PEER_FLAG)?.length ?? 0;
  let next = at;
  let count = 0;
  for (; countIn(lines[next]) > 0; next += 1) count += countIn(lines[next]);
  if (count < 2) return undefined;
  // Add one, because the flags may list only the other Alertmanagers.
  const counts = [{ plane: "lan", members: count + 1, isDeployed: true }] as const;
  return { kind: "found", next, lists: [], raft: [], counts, stores: [], unreadAt: [] };
}

/** Reads one program's consecutive metrics, and returns the keys of its key-value store and the product's name. */
function readMetrics(lines: readonly string[], at: number): ParsedBlock {
  const keys = new Set<string>();
  let system = "";
  let next = at;
  for (; METRIC.test(lines[next] ?? ""); next += 1) {
    const line = lines[next] ?? "";
    // The prefix `cortex_` doesn't identify the product: Mimir has it, but so do older versions of Loki and Tempo.
    const own = /^(loki|tempo|alertmanager)_(?:memberlist_client|cluster)_/.exec(line)?.[1];
    // Stop where the metrics of another program begin.
    if (own !== undefined && system !== "" && own !== system) break;
    system = own ?? system;
    // Accept a metric only if `key` is its sole label, as on a member's own /metrics. With more labels, the lines may
    // come from several pools.
    const key = /memberlist_client_kv_store_value_\w{1,40}\{key="([^"]{1,200})"\}/.exec(line)?.[1];
    if (key !== undefined && (own ?? "") === system) keys.add(key);
  }
  return storeBlock([...keys], system, next);
}

function storeBlock(keys: readonly string[], system: string, next: number): ParsedBlock {
  return { kind: "found", next, lists: [], raft: [], counts: [], stores: [{ keys, system }], unreadAt: [] };
}

/** Reads the HTML source of a status page, up to `</html>` or the next prompt. A page without its end is partial. */
function readSource(lines: readonly string[], at: number, command: TypedCommand): ParsedBlock | undefined {
  const tables: PageTable["records"][] = [];
  const isEnd = (line = "</html>"): boolean => line.includes("</html>") || promptOf(line)?.isSure === true;
  let end = at;
  while (!isEnd(lines[end])) {
    const table = readPageTable(lines, end);
    if (table !== undefined) tables.push(table.records);
    end = table?.next ?? end + 1;
  }
  if (end === at) return undefined;

  // The page ends without a newline, so the next prompt or page follows in its last line.
  const [, rest] = /<\/html>(.*)/.exec(lines[end] ?? "") ?? [];
  const isTruncated = rest === undefined && lines[end - 1]?.includes("</html>") !== true;

  const found = findRecords(
    tables.map((SortedMembers) => ({ SortedMembers })),
    { ...command, isPartial: command.isPartial || isTruncated },
  );
  const keys = tables.flat().flatMap((record) => record["Key"] ?? []);
  const block: ParsedBlock = {
    kind: "found",
    next: end,
    ...found,
    stores: [{ keys, system: "" }],
    unreadAt: [],
  };
  return rest === undefined ? block : { ...block, rest };
}

const TOKEN = /<\/?([a-z][\w-]*)[^>]*>|[^<]+|</gi;
const BEGINNING = /<(?:table|thead|tbody|tr)\b/i;
const LINES_MAX = 200_000;
const TAG_LINES_MAX = 5;
const ENTITIES = new Map(
  Object.entries({ lt: "<", gt: ">", amp: "&", quot: '"', nbsp: " ", "#34": '"', "#39": "'", "#x27": "'" }),
);

export interface PageTable {
  readonly records: readonly Readonly<Record<string, string>>[];
  readonly next: number;
}

/**
 * Reads an HTML table that begins at `lines[at]`. Each row becomes a record, whose keys are the cells of the first row.
 */
export function readPageTable(lines: readonly string[], at: number): PageTable | undefined {
  if (!BEGINNING.test(lines[at] ?? "")) return undefined;

  const rows: string[][] = [];
  let next = at;
  for (let isOpen = true; isOpen && next < lines.length && next < at + LINES_MAX; next += 1) {
    let line = lines[next] ?? "";
    // The attributes of a tag may continue in the next lines.
    const lastOfTag = Math.min(next + TAG_LINES_MAX, lines.length - 1);
    while (next < lastOfTag && line.lastIndexOf("<") > line.lastIndexOf(">")) {
      next += 1;
      line += ` ${lines[next] ?? ""}`;
    }

    for (const [token, tag = ""] of line.matchAll(TOKEN)) {
      const name = tag.toLowerCase();
      if (name === "") {
        const cells = rows.at(-1);
        if (cells !== undefined && cells.length > 0) cells.push(`${cells.pop() ?? ""}${token}`);
      } else if (name === "tr" && !token.startsWith("</")) rows.push([]);
      else if ((name === "td" || name === "th") && !token.startsWith("</")) rows.at(-1)?.push("");
      else if (name === "table" && token.startsWith("</")) isOpen = false;
    }
  }

  const [header = [], ...others] = rows.map((cells) => cells.map((cell) => decodeEntities(cell).trim()));
  const records = others.map((cells) =>
    Object.fromEntries(header.map((name, index) => [name, cells[index] ?? ""])),
  );
  return { records, next };
}

export function decodeEntities(text: string): string {
  return text.replace(/&(#?\w+);/g, (entity, name: string) => ENTITIES.get(name) ?? entity);
}
