/** The header of every generated file: what it does, where it runs, what stays open, what to know. */
import { formatCidr, type Cidr } from "../../../base/address.ts";
import { chunks } from "../../../base/collections.ts";
import { comments, commentText } from "../plainText.ts";
import type { Policy, Side } from "../policy.ts";
import { trafficText } from "../ports.ts";

/** The header names this many members of a side, and counts the rest. */
const NAMED_MAX = 12;
const RANGES_SHOWN_MAX = 3;
const NOTHING_TRIED = "this format was never used on a real cluster";

export interface HeaderParts {
  readonly title: string;
  readonly isTested: boolean;
  /** For a format that was not tested on real clusters: what was checked instead. */
  readonly tried?: string;
  /** The machines that run this file and then drop packets; undefined if the file is used in another way. */
  readonly runsOn: "hosts" | "routers" | undefined;
  /** What to know about the format. */
  readonly notes: readonly string[];
}

/** The header as comment lines. */
export function header(
  policy: Policy,
  { title, isTested, tried = NOTHING_TRIED, runsOn, notes }: HeaderParts,
): string[] {
  const { a, b, pool, id, revision, statements, warnings, written } = policy;
  return comments([
    `Lanekeeper rule set ${id}, revision ${revision}, ${title}`,
    ...(written === "" ? [] : [`Written ${written}.`]),
    `Pool ${pool}: keeps ${a.name} (side A) and ${b.name} (side B) from gossiping with each other.`,
    isTested
      ? "Tested: rules in this format were applied to real clusters."
      : `NOT TESTED: ${tried}. Review this file before you use it, and verify isolation afterwards.`,
    "",
    ...(warnings.length === 0
      ? []
      : ["Know before you apply:", ...warnings.map((each) => `  ! ${each}`), ""]),
    WHAT[runsOn ?? "elsewhere"],
    ...statements.map(
      ({ number, on, from, traffic, reason }) =>
        `  ${number}. ${runsOn === "routers" ? "to" : "on"} side ${on.toUpperCase()}: drop ${trafficText(traffic)} from ${rangesText(from)}. ${reason}`,
    ),
    ...(runsOn === undefined ? [] : [leftAlone(policy)]),
    ...[a, b].flatMap(sideLines),
    ...(notes.length === 0 ? [] : ["", ...notes]),
  ]);
}

const WHAT = {
  hosts:
    "Drops incoming packets. Apply it on the hosts of BOTH sides. On one side alone it doesn't separate the pools:",
  routers:
    "Drops forwarded packets. Apply it on EVERY router between the two sides. Members that reach each other without these routers (in one subnet, through a tunnel) are not separated:",
  elsewhere: "Blocks the following. Apply it on BOTH sides. On one side alone it doesn't separate the pools:",
} as const;

function rangesText(ranges: readonly Cidr[]): string {
  const shown = ranges.slice(0, RANGES_SHOWN_MAX).map(formatCidr).join(", ");
  return ranges.length <= RANGES_SHOWN_MAX ? shown : `${shown} and ${ranges.length - RANGES_SHOWN_MAX} more`;
}

function leftAlone({ statements }: Policy): string {
  return statements.some(({ traffic }) => traffic === "everything")
    ? "Doesn't change: other addresses, what a host sends, the default policy. SSH between the two sides is dropped too."
    : "Doesn't change: SSH, other ports and addresses, what a host sends, the default policy.";
}

/** Created on first use, because that takes milliseconds. */
let collator: Intl.Collator | undefined;

function compareNames(a: string, b: string): number {
  collator ??= new Intl.Collator("en", { numeric: true });
  return collator.compare(a, b);
}

function sideLines({ key, name, members }: Side): string[] {
  const shown = members
    .toSorted((a, b) => compareNames(a.name, b.name))
    .slice(0, NAMED_MAX)
    .map(
      ({ name, ip, system = "", roles = "" }) =>
        `    ${[commentText(name, 60), ip === "" ? "no address" : ip, commentText(system, 20), commentText(roles)].filter((word) => word !== "").join("  ")}`,
    );
  const more = members.length > NAMED_MAX ? [`    and ${members.length - NAMED_MAX} more`] : [];
  const count = members.length === 1 ? "one member" : `${members.length} members`;
  // A side that was picked by hand may be named after its size.
  return [`  Side ${key.toUpperCase()}${name === count ? "" : `, ${name}`}: ${count}`, ...shown, ...more];
}

/** A shell function. An empty body becomes `:`, since no shell accepts an empty one. */
export function fn(name: string, body: readonly string[]): string[] {
  return [`${name}() {`, ...(body.length === 0 ? [":"] : body).map((line) => `  ${line}`), "}"];
}

/** A function that prints `content`, taken literally by the shell. */
export function heredoc(name: string, content: readonly string[]): string[] {
  return [...withInput(`${name}() { cat`, content), "}"];
}

/** A command that gets `content` as its input. */
export function withInput(command: string, content: readonly string[]): string[] {
  return [`${command} <<'LANEKEEPER_END'`, ...content, "LANEKEEPER_END"];
}

/** A variable with a list of words, a few to a line. Words are addresses and ranges, never names. */
export function wordList(name: string, words: readonly string[]): string[] {
  const rows = chunks(words, 6).map((row) => row.join(" "));
  return `${name}='${rows.join("\n")}'`.split("\n");
}

/** One command for each value of `$side`. */
export function caseOf(branches: readonly (readonly [value: string, command: string])[]): string[] {
  return ['case "$side" in', ...branches.map(([value, command]) => `  ${value}) ${command} ;;`), "esac"];
}
