/** Takes apart interleaved outputs: the two sides of a `diff`, or the answers of several hosts. */
import { newLine, type Line } from "../text/line.ts";
import { HEAD_CHARS, IPV4, isTableLine, startsMessage } from "../text/tokens.ts";

/** What one command printed. It is read as a text of its own. */
export interface Output {
  /** "" if not known. */
  readonly host: string;
  readonly lines: readonly Line[];
  readonly isPartial: boolean;
}

export interface Separated {
  readonly outputs: readonly Output[];
  /** The lines that belong to none of them. */
  readonly rest: readonly Line[];
}

export function separateOutputs(lines: readonly Line[]): Separated {
  const diff = separateDiff(lines);
  const hosts = separateHosts(diff.rest);
  return { outputs: [...diff.outputs, ...hosts.outputs], rest: hosts.rest };
}

const HUNK = /^(?:\d+(?:,\d+)?[acd]\d+(?:,\d+)?$|@@ -\d)/;

/** A `diff` of two lists shows a part of each. Rows without a sign are in both. */
function separateDiff(lines: readonly Line[]): Separated {
  const first = lines.findIndex(({ text }) => HUNK.test(text));
  if (first < 0) return { outputs: [], rest: lines };
  const end = lines.findIndex(({ text }, at) => at > first && !HUNK.test(text) && !/^[-+<> ]/.test(text));
  const rows = new Set(lines.slice(first, end < 0 ? undefined : end).filter(({ text }) => isTableLine(text)));
  const outputs = [/^[+>]/, /^[-<]/].map((otherSide) => ({
    host: "",
    lines: [...rows]
      .filter(({ text }) => !otherSide.test(text))
      .map(({ text, number }) => newLine(text.slice(1), number)),
    isPartial: true,
  }));
  return { outputs, rest: lines.filter((line) => !rows.has(line)) };
}

/** The prefix of pdsh, Compose, Fabric and `parallel --tag`. An address would follow a member's name. */
const HOST = new RegExp(
  String.raw`^\[?([a-z][\w.@-]*|${IPV4})(?:: | +\| |\](?: out:)? |\t(?=.* {2}))(?!\s*(?:\S*:\d{1,5}|[\d.]+)\s)`,
  "i",
);
const HOSTS_MAX = 1_000;

/** Log lines stay where they are: their reader knows such prefixes. */
function hostOf({ text }: Line): string | undefined {
  const [prefix = "", host] = HOST.exec(text.slice(0, HEAD_CHARS)) ?? [];
  return host === undefined || startsMessage(text.slice(prefix.length)) ? undefined : host;
}

function separateHosts(lines: readonly Line[]): Separated {
  const byHost = new Map<string, Line[]>();
  for (const line of lines) {
    const host = hostOf(line);
    if (host !== undefined && byHost.size < HOSTS_MAX && isTableLine(line.text)) byHost.set(host, []);
  }
  if (byHost.size < 2) return { outputs: [], rest: lines };
  const rest: Line[] = [];
  for (const line of lines) {
    const own = byHost.get(hostOf(line) ?? "");
    if (own === undefined) rest.push(line);
    else own.push(newLine(line.text.replace(HOST, ""), line.number));
  }
  return { outputs: [...byHost].map(([host, own]) => ({ host, lines: own, isPartial: false })), rest };
}
