/**
 * Readers for the single lines around tables and logs in a pasted text: typed commands, headings, notes about omitted
 * rows, an agent's startup banner, and lines to ignore. `../parser.ts` calls them, and what they return is the context
 * for the lines below. For example, `ops@srv-1:~$ consul members -wan | grep fra` tells that the next table is srv-1's
 * list of the WAN pool, and that it is incomplete.
 */
import { parseHostPort } from "../../../base/address.ts";
import { NO_COMMAND, type ParsedBlock, type TypedCommand, type TableHead } from "./block.ts";
import { hasColumns } from "./cells.ts";
import { isRemark, promptOf } from "./terminal.ts";
import { isDated, STATE, TABLE_ROW } from "./tokens.ts";

/**
 * Wrappers that may precede a command, such as `sudo`, `watch`, `ssh srv-1` or `kubectl exec consul-0 --`. Only `ssh`
 * gives us the `host` that the output comes from.
 */
const ELSEWHERE = `(?:${[
  String.raw`sudo (?:-\w \w+ |-\w+ )*`,
  String.raw`time |date [^;&|]{0,40}(?:;|&&) ?|[A-Z_]+=\S* |watch (?:-\S+ |\d+ )*`,
  String.raw`ssh (?:-[bcDEeFIiJLlmOopQRSWw] [^\s-]\S* |-\S+ )*(?:[^\s@]+@)?(?<host>\w[\w.-]*) `,
  String.raw`docker (?:compose )?exec (?:-\S+ )*\S+ `,
  String.raw`kubectl (?:(?!-- )\S+ ){2,12}-- `,
  String.raw`ip netns exec \S+ `,
].join("|")})*`;
/** A command that may print members or logs. `words` are its arguments, with any pipeline behind them. */
const PROGRAM = new RegExp(
  String.raw`^${ELSEWHERE}["']?(?:\S*\/)?(?<program>consul|serf|nomad|curl|journalctl|docker|kubectl|z?cat|head|tail|[ez]?grep|rg|awk|sed|wget|http) (?<words>[!-~].*)$`,
);

/** Distinguishes the command `# consul members -wan`, typed by root, from the comment `# consul of dc1`. */
const ARGUMENT = /(?:^|\s)(?:-\w|\/|\|)|\b(?:members|list-peers)$/;

/** Matches a command that may hide members: an option such as `-status`, or a pipe to a program that may drop rows. */
const FILTER =
  /\|(?!\|| *$| *(?:jq(?![^|]*select)|yq|less|more|cat|tee|sort|column|cut|tr|awk (?:-\S+ )*'\{ ?print)\b)|-status|-filter|[?&]filter=|-segment|-name|-tag/;
/** Programs that show a part of a saved list. */
const PICKS = /(?:^|[;&|] *)(?:head|tail(?! -n ?\+1\b)|grep) /;
/**
 * A filter that may drop a log's lines about members, such as `grep ERROR`. It doesn't match `grep consul` or
 * `grep -v DEBUG`, which keep all of them.
 */
const PICKS_LINES =
  /(?:^|[;&|] *)(?:[ez]?grep|rg|awk|sed -n|findstr|select-string) (?!(?:-[^\sv]+ )*["']?(?:consul|nomad|serf|info|(?:event)?member)(?![\w.-])|(?:-\w+ )+["'\\[]*(?:debug|trace)\b)| --grep| -p (?:warn|err)/i;
/** `-http-addr=oak-1:8500`, `http://oak-1`, or `oak-1:8500/v1/…`. */
const ASKED_HOST =
  /-(?:http|rpc)-addr[= ](?:https?:\/\/)?([\w.-]+)|(?:https?:\/\/|\s(?!localhost)(?=[a-z][\w.-]*:\d+\/))([\w.-]+)/;
/** Matches a `jq` filter, so that its pipes aren't mistaken for shell pipes. */
const JQ = /\bjq (?:-\S+ )*'(?![^']*(?:select|\[-?\d))([^']*)'/;

/**
 * Reads a typed command: the host whose output follows, which pool it asks for, and whether its output is filtered. A
 * prompt with an unrelated command, such as `$ ls`, gives a `prompt` block.
 */
export function readCommand(
  lines: readonly string[],
  at: number,
  command: TypedCommand = NO_COMMAND,
  open?: TableHead,
): ParsedBlock | undefined {
  const line = (lines[at] ?? "").slice(0, 1_000).trimStart();
  // `curl -i` prints this header above a list from which ACLs have removed members. Source: consul agent/http.go,
  // setMeta.
  if (/^x-consul-results-filtered-by-acls: *true\b/i.test(line))
    return { kind: "command", next: at + 1, command: { ...command, isPartial: true } };

  const prompt = promptOf(line);
  const typed = PROGRAM.exec(prompt?.typed ?? line)?.groups;
  const { program = "", words = "", host: elsewhere } = typed ?? {};
  if (typed === undefined || (prompt === undefined && !/^(?:consul|serf|nomad|curl) /.test(line))) {
    // Below a table, a line of text that begins with `> ` is taken for the next prompt, not for a quote.
    const isBelow = open !== undefined && line.startsWith("> ") && !hasColumns(line);
    return prompt?.isSure === true || isBelow
      ? { kind: "prompt", next: at + 1, host: prompt?.host }
      : undefined;
  }
  if (line.startsWith("#") && !ARGUMENT.test(words)) return undefined;

  const isMembers = /\bmembers\b/.test(words);
  const isWan = / -wan\b|[?&]wan\b/.test(` ${words}`);
  const defaultPool = isMembers && program !== "serf" ? "lan" : undefined;
  const [, hostInOption, hostInUrl] = ASKED_HOST.exec(words) ?? [];
  const wholeCommand = `${program} ${words}`;
  const picks = /log|journal|monitor/.test(wholeCommand) ? PICKS_LINES : PICKS;
  const columns = JQ.exec(words)?.[1]?.match(/(?<=\.)\w+(?![\w.[])/g) ?? [];

  return {
    kind: "command",
    next: at + 1,
    command: {
      ...(isMembers && columns.length > 1 ? { columns } : {}),
      host: hostInOption ?? hostInUrl ?? elsewhere ?? prompt?.host ?? "",
      plane: isWan ? "wan" : defaultPool,
      isMembers,
      isPartial: (isMembers && FILTER.test(words.replace(JQ, "jq"))) || picks.test(wholeCommand),
    },
  };
}

/** The suffix of a rotated log: `consul.log.1` and `consul-1712345678.log` both count as `consul.log`. */
const ROTATED = /(\.log)[.-]\d+$|-\d{10,}(\.log)$/;

/** Reads a heading, below which another agent's output may follow: `==> a.log <==`, `# host b1`, `--- dc2 ---`. */
export function readHeading(lines: readonly string[], at: number): ParsedBlock | undefined {
  const line = (lines[at] ?? "").slice(0, 300);
  const text =
    /^==> (\S.*?) <==$/.exec(line)?.[1] ??
    // Ansible, and `pssh`
    /^(\S+) \| [A-Z]+!? \| rc=\d+ >>$/.exec(line)?.[1] ??
    /^\[\d+\] [\d:]+ \[(?:SUCCESS|FAILURE)\] (\S+)/.exec(line)?.[1] ??
    /^(?:#+|\/\/|[-=*_]{2,}(?!>))\s*([^\s#=*_>-].*?)\s*(?:[-=*_#]{2,})?$/.exec(line)?.[1];
  // A line with columns isn't a heading: it may be the row of a member called `#1`.
  if (text === undefined || hasColumns(text)) return undefined;
  const around = [lines[at - 1] ?? "", lines[at + 1] ?? ""];
  const isOneLog = around.every(isDated) && new Set(around.map((one) => one.slice(0, 10))).size === 1;
  const isInside = isOneLog || around.every((one) => TABLE_ROW.test(one));
  return { kind: "heading", name: text.replace(ROTATED, "$1$2"), isInside, next: at + 1 };
}

/** Notes that rows are missing, such as `...`, `[snip]` or `40 more nodes`, and a pager's `:` or `--More--`. */
const LEFT_OUT = new RegExp(
  [
    String.raw`^\W*(?:\.{3}|\u2026|\u22ee|\. \. \.)\W*$|^\s*:$|^\W*more\b\W*(?:\d+%\W*)?$|^lines \d+-\d+(?!.*\(END\))`,
    String.raw`\b(?:snip|snipped|truncated|omitted|skipped|trimmed|shortened|abridged|abbreviated|elided|for brevity|and so on)\b`,
    String.raw`\b(?:\d+|many|lots?|dozens?|hundreds?|some|several|few)(?: of)? (?:more|others?|further|similar)(?:\W*$| (?:nodes|members|clients|servers|agents|hosts|like)\b)`,
    String.raw`\b(?:more|other|further|remaining|rest of(?: the)?) (?:\d+ )?(?:rows|lines|entries|output|list|of the same)\b`,
    String.raw`^\W*(?:etc|cut|rest|(?:more|other) (?:nodes|members|clients|agents|hosts))\W*$`,
  ].join("|"),
  "i",
);

export function isLeftOut(line: string): boolean {
  return line !== "" && line.length <= 100 && LEFT_OUT.test(line);
}

const HAS_STATE = new RegExp(String.raw`\b${STATE}\b`);

/** Reads a note that replaces rows of the table above it. It may look like a heading or a ruler: `--- snip ---`. */
export function readLeftOut(
  lines: readonly string[],
  at: number,
  _command: TypedCommand,
  open: TableHead | undefined,
): ParsedBlock | undefined {
  const line = lines[at] ?? "";
  if (open === undefined || !isLeftOut(line)) return undefined;
  const isRow = hasColumns(line) && /\d/.test(line) && HAS_STATE.test(line);
  return isRow ? undefined : { kind: "leftOut", next: at + 1 };
}

/** Skips empty lines, rulers, code fences, and messages of shells and commands that say nothing about a pool. */
export function readIgnorable(lines: readonly string[], at: number): ParsedBlock | undefined {
  const line = (lines[at] ?? "").slice(0, 300);
  const isIgnorable =
    /^[\s\-=*_.~`#>|+\u2026\u2500-\u257f]*$/.test(line) ||
    isRemark(line) ||
    /^(?:Force leaving|\d+ (?:nodes|members)|Keyring)/.test(line);
  return isIgnorable ? { kind: "ignorable", next: at + 1 } : undefined;
}

/**
 * Reads one line of an agent's startup banner: `==> Starting Serf agent...`, or an indented field below it, such as
 * `Node name: 'srv-1'`. The fields give the agent's own name, address and node ID.
 */
export function readBanner(lines: readonly string[], at: number): ParsedBlock | undefined {
  const line = (lines[at] ?? "").slice(0, 500);
  const banner = { kind: "banner", next: at + 1, name: "", ip: "" } as const;
  if (line.startsWith("==> Starting")) {
    const named = (["consul", "nomad"] as const).find((product) => line.toLowerCase().includes(product));
    return { ...banner, started: named ?? "serf" };
  }
  if (line.startsWith("==> ")) return banner;
  const [, label, value = ""] = /^ {4,}([A-Za-z][\w .()/-]{2,40}): '?([^' ]*)/.exec(line) ?? [];
  if (label === undefined) return undefined;
  if (/^Node ID$/i.test(label)) return { ...banner, nodeId: value };
  if (label === "Cluster Addr") return { ...banner, ip: value };
  const address = label === "Bind addr" ? parseHostPort(value, 1) : undefined;
  const ip = address?.ok === true ? address.value.host : "";
  return { ...banner, name: /^Node name$/i.test(label) ? value : "", ip };
}
