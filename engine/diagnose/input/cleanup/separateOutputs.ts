/**
 * A stage of `../paste.ts` that takes apart tables whose rows are interleaved: the two sides of a `diff`, or the
 * answers of several hosts to a parallel shell. For example, these lines of pdsh become two outputs, one for each host:
 *
 *     srv-1: web-7  10.1.0.7:8301  alive   client  1.16.0  2  fra
 *     srv-2: web-7  10.1.0.7:8301  failed  client  1.16.0  2  fra
 */
import { newLine, type Line } from "../text/line.ts";
import { HEAD_CHARS, IPV4, isTableLine, startsMessage } from "../text/tokens.ts";

/** What one command printed. It is read as a text of its own. */
export interface Output {
  /** The host that printed it; "" if not known. */
  readonly host: string;
  readonly lines: readonly Line[];
  /** Rows may be missing, as on either side of a `diff`. */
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

/** The line that begins a hunk of a diff: `3,4c3` or `@@ -3,4 +3,3 @@`. */
const HUNK = /^(?:\d+(?:,\d+)?[acd]\d+(?:,\d+)?$|@@ -\d)/;

/** Splits a `diff` of two member lists into the old and the new rows. Context rows, which have no sign, go to both. */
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

/**
 * The host prefix of pdsh (`srv-1: `), Compose (`srv-1 | `), Fabric (`[srv-1] out: `) and `parallel --tag` (a tab). It
 * doesn't match if an address follows, because the first word is then a member's name.
 */
const HOST = new RegExp(
  String.raw`^\[?([a-z][\w.@-]*|${IPV4})(?:: | +\| |\](?: out:)? |\t(?=.* {2}))(?!\s*(?:\S*:\d{1,5}|[\d.]+)\s)`,
  "i",
);
const HOSTS_MAX = 1_000;

/** The host in the line's prefix. Undefined for a log line, whose prefix `../logs/envelope.ts` reads later. */
function hostOf({ text }: Line): string | undefined {
  const [prefix = "", host] = HOST.exec(text.slice(0, HEAD_CHARS)) ?? [];
  return host === undefined || startsMessage(text.slice(prefix.length)) ? undefined : host;
}

/** Groups the lines by their host prefix, but only if at least two hosts have printed table lines. */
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
