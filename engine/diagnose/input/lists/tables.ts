/**
 * Readers for the standard tables of `consul members`, `serf members`, `nomad server members` and
 * `operator raft list-peers`. `../parser.ts` calls them on cleaned-up lines. For example, this gives one member:
 *
 *     Node   Address        Status  Type    Build   Protocol  DC
 *     web-7  10.1.0.7:8301  alive   client  1.16.0  2         fra
 *
 * Member tables are also read without their header line. Each command has a `TableSyntax`, which `readTable` applies. A
 * row's `form` says which columns it has: "types" as above, "tags" for a last column like `dc=fra,role=node`, "nomad"
 * for Nomad's servers, or "raft" for Raft's peers.
 *
 * Source: consul command/members, command/operator/raft/listpeers; serf cmd/serf/command/members.go; nomad
 * command/server_members.go.
 */
import { parseHostPort, parseIp } from "../../../base/address.ts";
import type { Product } from "../../../base/products.ts";
import {
  agentFacts,
  NO_FACTS,
  partitionName,
  releaseTag,
  type AgentFacts,
  type Role,
} from "../../../protocol/products/agentFacts.ts";
import type { RaftPeer } from "../../../view/pool/poolView.ts";
import type { Member } from "../../evidence/member.ts";
import type { BlockReader, ParsedRow, ParsedRows, TableForm, TableHead } from "../text/block.ts";
import {
  cellsOf,
  columnOf,
  factsOfTruncatedTags,
  hasColumns,
  isMasked,
  listedState,
  NAME,
  rowEnd,
  STATE_CELL,
  tagsOf,
} from "../text/cells.ts";
import { ROW_WITH_PORT, STATE, TABLE_HEADER, TABLE_ROW } from "../text/tokens.ts";

/** The regex source for each kind of cell. */
const CELLS = {
  name: NAME,
  endpoint: String.raw`(?:\[[0-9a-fA-F:.%\w]+\]|[0-9a-fA-F:.]+):\d{1,5}`,
  host: String.raw`\S+:\d{1,5}`,
  address: String.raw`\S+`,
  port: String.raw`\d{1,5}`,
  state: STATE,
  type: "server|client|unknown",
  flag: "true|false",
  version: String.raw`\d+`,
  word: String.raw`\S+`,
  tags: String.raw`\S+=.*`,
  rest: ".*",
};

/**
 * Builds the regex for a row, with a named group for each column. A column is written `group:kind`, or just `kind`,
 * where `kind` is a key of `CELLS`. A `?` makes it optional. `row("name port build:word?")` matches
 * `srv-1  4648  1.6.2`.
 */
function row(columns: string, end = ""): RegExp {
  const cells = columns.split(" ").map((column, at) => {
    const [, name = "", kind = name, optional = ""] = /^(\w+)(?::(\w+))?(\??)$/.exec(column) ?? [];
    const cell = `(?<${name}>${CELLS[kind as keyof typeof CELLS]})`;
    return `(?:${at === 0 ? "" : String.raw`\s+`}${cell})${optional}`;
  });
  return new RegExp(String.raw`^\s{0,12}${cells.join("")}${end}`, "s");
}

type Cells = Readonly<Record<string, string | undefined>>;

interface TableSyntax<Value> {
  readonly header: RegExp;
  /** Derives the table's layout from the words of its header. */
  readonly layoutOf: (words: readonly string[]) => TableHead;
  /** What this command can print. Rows without a header inherit the layout above them only if its `form` is listed here. */
  readonly forms: readonly TableForm[];
  /**
   * Parses one row; undefined if the line isn't one. `layout` comes from the header or from earlier rows, if there are any.
   */
  readonly rowOf: (
    line: string,
    layout: TableHead | undefined,
  ) => (Omit<ParsedRow<Value>, "at"> & { readonly form: TableForm }) | undefined;
}

const DEFAULT_LAYOUT = { hasPartitions: false, hasDatacenters: true };
const LINE_CHARS_MAX = 4_000;

/**
 * Reads a table from `lines[at]` up to the first line that isn't a row, whose index is `next`. `layoutAbove` is that of
 * the table read last, which these rows may continue, for example after a blank line.
 */
function readTable<Value>(
  { header, layoutOf, forms, rowOf }: TableSyntax<Value>,
  lines: readonly string[],
  at: number,
  layoutAbove: TableHead | undefined,
): { readonly next: number; readonly rest?: string; readonly table: ParsedRows<Value> } | undefined {
  const first = (lines[at] ?? "").slice(0, 1_000);
  const hasHeader = header.test(first);
  const above = layoutAbove !== undefined && forms.includes(layoutAbove.form) ? layoutAbove : undefined;
  const layout = hasHeader ? layoutOf(first.trim().split(/\s+/)) : above;

  const rows: ParsedRow<Value>[] = [];
  let form = hasHeader ? layout?.form : undefined;
  let rest: string | undefined;
  let next = hasHeader ? at + 1 : at;
  for (; next < lines.length; next += 1) {
    const line = lines[next] ?? "";
    const end = rowEnd(line);
    const read = rowOf(line.slice(0, Math.min(end, LINE_CHARS_MAX)), layout);
    // Stop at a line that isn't a row. Also stop if a row with tags follows rows with a Type column, or the reverse:
    // that is another command's output.
    if (read === undefined || (form !== undefined && read.form !== form)) break;

    form = read.form;
    rows.push({ at: next, value: read.value, ...(read.isTruncated === true ? { isTruncated: true } : {}) });
    if (end === line.length) continue;
    // The output lacked its final newline, so the next table's header follows in this line. Hand that text back as `rest`.
    rest = line.slice(end);
    break;
  }
  if (form === undefined) return undefined;

  const column = columnOf(lines[at] ?? "");
  const isAligned = column >= 0 && rows.every((one) => columnOf(lines[one.at] ?? "") === column);
  const { hasPartitions, hasDatacenters } = layout ?? DEFAULT_LAYOUT;
  const table = { form, hasHeader, hasPartitions, hasDatacenters, column, isAligned, rows };
  return rest === undefined ? { next, table } : { next, rest, table };
}

/** A row of `consul members` or `serf members`. Its `rest` is either the tags, or the columns that `TYPED` matches. */
const AGENT = row("name endpoint state rest?", "$");
const TYPED = row("type build:word? protocol:word? datacenter:word? partition:word? segment:word?");

const AGENTS: TableSyntax<Member> = {
  header: /^\s{0,12}Node\s+Address\s+Status\s+(?:Type|Tags)\b/,
  layoutOf: (words) => ({
    form: words.includes("Type") ? "types" : "tags",
    hasDatacenters: words.includes("DC"),
    hasPartitions: words.includes("Partition"),
  }),
  forms: ["types", "tags"],
  rowOf: (line, layout) => {
    const cells: Cells | undefined = AGENT.exec(line)?.groups;
    if (cells === undefined) return maskedAgent(line, layout);
    const { name = "", endpoint = "", state = "", rest = "" } = cells;
    const address = parseHostPort(endpoint, 0);
    const ip = address.ok ? parseIp(address.value.host) : address;
    if (!address.ok || !ip.ok) return maskedAgent(line, layout);
    return agentOf({ name, ip: ip.value, port: address.value.port, state }, rest, layout);
  },
};

/** A row of `nomad server members`. `flag` is the Leader column. */
const SERVER = row(
  "name address? port state flag? version protocol:version? build:word datacenter:word region:word tags?",
  "$",
);
const TRUNCATED_SERVER = row("name address? port state", String.raw`\s`);

const SERVERS: TableSyntax<Member> = {
  header: /^\s{0,12}Name\s+Addr(?:ess)?\s+Port\s+Status\s+(?:Leader|Proto)\b/,
  layoutOf: () => ({ form: "nomad", ...DEFAULT_LAYOUT }),
  forms: ["nomad"],
  rowOf: (line, layout) => {
    const whole = SERVER.exec(line)?.groups;
    // Without a table above it, a row must have the Leader column (Nomad 0.3 and later), or it could be anything.
    if (whole?.["flag"] === undefined && layout === undefined) return undefined;
    const cells: Cells | undefined = whole ?? TRUNCATED_SERVER.exec(`${line} `)?.groups;
    if (cells === undefined) return undefined;

    const { name = "", address = "", port, state = "", tags } = cells;
    const { build = "", datacenter = "", region = "" } = cells;
    const ip = parseIp(address);
    const typed = { ...NO_FACTS, product: "nomad", role: "server", build, datacenter, region } as const;
    const value: Member = {
      name,
      ip: ip.ok ? ip.value : "",
      port: Number(port),
      state: listedState(state),
      agent: tags === undefined ? typed : agentFacts(tagsOf(tags)),
      known: tags === undefined ? "type" : "tags",
      ...(whole?.["flag"] === "true" && { isLeader: true }),
    };
    return { form: "nomad", value, isTruncated: whole === undefined };
  },
};

/** A row of `operator raft list-peers`. Newer versions of Consul add the commit index, after the Raft protocol. */
const PEER = row("name id:word host role:word voter:flag", String.raw`\b(?:\s+\S+\s+(?<index>\d+))?`);

const PEERS: TableSyntax<RaftPeer> = {
  header: /^\s{0,12}Node\s+ID\s+Address\s+State\b/,
  layoutOf: () => ({ form: "raft", ...DEFAULT_LAYOUT }),
  forms: ["raft"],
  rowOf: (line, layout) => {
    const cells: Cells | undefined = layout && PEER.exec(line)?.groups;
    if (cells === undefined) return undefined;
    const { name: node = "", id = "", host: address = "", role, voter, index } = cells;
    if (!parseHostPort(address, 0).ok) return undefined;
    const peer = { node, id, address, voter: voter === "true", leader: role === "leader" };
    return { form: "raft", value: !peer.voter && Number(index) > 0 ? { ...peer, hasEntries: true } : peer };
  },
};

export const readMembers: BlockReader = (lines, at, _command, layoutAbove) => {
  const read = readTable(AGENTS, lines, at, layoutAbove) ?? readTable(SERVERS, lines, at, layoutAbove);
  return read && { kind: "members", ...read };
};

export const readPeers: BlockReader = (lines, at, _command, layoutAbove) => {
  const read = readTable(PEERS, lines, at, layoutAbove);
  return read && { kind: "peers", ...read };
};

const SINGLE_SPACE_BEFORE_STATE = new RegExp(String.raw` (?=${STATE} {2})(?<=\S {2,}\S+ )`);

/**
 * Reads a row whose address was masked or removed, such as `web-7  10.x.x.7:8301  alive  client`. The member gets no IP
 * address, but its name and state still count.
 */
function maskedAgent(whole: string, layout: TableHead | undefined): ReturnType<typeof agentOf> | undefined {
  // A mask that is wider than the address may leave only one space before the state. Restore the column gap.
  const line = whole.replace(SINGLE_SPACE_BEFORE_STATE, "  ");
  const cells = cellsOf(line);
  const stateAt = cells.findIndex(({ text }, index) => index > 0 && STATE_CELL.test(text));
  const [name] = cells;
  const address = stateAt > 1 ? (cells[1]?.text ?? "") : "";
  // Tell a row from a sentence that has a word such as "failed". With column gaps, the line needs a table above it or
  // an address that looks masked. With single spaces, it needs a port before the state.
  const isRow = hasColumns(line) ? layout !== undefined || isMasked(address) : /:\d{1,5}$/.test(address);
  if (name === undefined || stateAt < 1 || stateAt > 2 || !isRow) return undefined;
  const port = Number(/:(\d{1,5})$/.exec(address)?.[1] ?? 0);
  const found = { name: name.text, ip: "", port, state: cells[stateAt]?.text ?? "" };
  return agentOf(found, line.slice(cells[stateAt + 1]?.start ?? line.length), layout);
}

/** Completes a member from `rest`, the cells after its state: either Consul's Type, Build, Protocol and DC, or tags. */
function agentOf(
  { name, ip, port, state: written }: Pick<Member, "name" | "ip" | "port"> & { readonly state: string },
  rest: string,
  layout: TableHead | undefined,
): Omit<ParsedRow<Member>, "at"> & { readonly form: TableForm } {
  const state = listedState(written);
  const typed: Cells | undefined = TYPED.exec(rest)?.groups;
  if (typed !== undefined) {
    // Every Consul agent has a datacenter, so a row without one was cut off, unless the table has no such column.
    const isTruncated =
      layout?.hasDatacenters !== false && typed["type"] !== "unknown" && typed["datacenter"] === undefined;
    const agent = typeFacts(typed, layout?.hasPartitions === true);
    return { form: "types", value: { name, ip, port, state, agent, known: "type" }, isTruncated };
  }

  if (layout?.form === "types" && !rest.includes("="))
    return {
      form: "types",
      value: { name, ip, port, state, agent: { ...NO_FACTS, product: "consul" }, known: "type" },
      isTruncated: true,
    };

  const truncated = factsOfTruncatedTags(rest);
  const agent = truncated ?? agentFacts(tagsOf(rest));
  const isTruncated = truncated?.datacenter === "";
  return { form: "tags", value: { name, ip, port, state, agent, known: "tags" }, isTruncated };
}

/**
 * Reads the Type, Build, DC and Partition cells. The type `unknown` is a plain Serf agent, which has none of the
 * others.
 */
function typeFacts(
  { type = "", build = "", datacenter = "", partition = "" }: Cells,
  hasPartitions: boolean,
): AgentFacts {
  const product: Product = type === "unknown" ? "serf" : "consul";
  const role: Role = type === "server" || type === "client" ? type : "unknown";
  return {
    ...NO_FACTS,
    product,
    role,
    build: releaseTag({ build }, "build"),
    datacenter,
    partition: hasPartitions ? partitionName(partition) : "",
  };
}

/**
 * Finds where to split rows that were joined into one line: before each run of name, address, port and state. Nomad's
 * port is a column of its own.
 */
const BEFORE_ROW = new RegExp(String.raw`(?<!\s)\s+(?=\S+\s+\S+:\d{1,5}\s+${STATE}(?:\s|$))`);
const BEFORE_NOMAD_ROW = new RegExp(String.raw`(?<!\s)\s+(?=\S+\s+\S+\s+\d{1,5}\s+${STATE}(?:\s|$))`);
const JOINED_CHARS_MAX = 1_000_000;

/**
 * Restores a table that has lost its line structure: a chat joined all rows into one line, the line breaks are written
 * as `\n`, or every cell is on its own line. The parser then reads the restored table as a text of its own.
 */
export const readJoinedRows: BlockReader = (lines, at) => {
  let next = at + 1;
  if (lines[at] === "Node" && lines[next] === "Address") while (/^\S+$/.test(lines[next] ?? "")) next += 1;
  const line = lines.slice(at, next).join("  ");
  // Values in JSON and other notations have a reader of their own.
  if (line.length > JOINED_CHARS_MAX || !TABLE_ROW.test(line) || /["{]/.test(line)) return undefined;
  const between = ROW_WITH_PORT.test(line) ? BEFORE_ROW : BEFORE_NOMAD_ROW;
  const rows = line.includes("\\n") ? line.split(/(?:\\r)?\\n/) : line.trim().split(between);
  const count = rows.filter((one) => TABLE_ROW.test(one)).length;
  const hasHeader = TABLE_HEADER.test(rows[0] ?? "") && rows.length > 1;
  if (count < (hasHeader ? 1 : 2)) return undefined;
  return { kind: "outputs", next, texts: [rows.join("\n")], unreadAt: [] };
};
