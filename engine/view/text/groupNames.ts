/**
 * Finds short names for groups of members, from what the members' names have in common. They label the "sides": two
 * pools that have merged by mistake, or the halves of a pool that has split. For example, prod-s1 and prod-web1 against
 * stage-s1 and stage-web1 become `prod-*` and `stage-*`, or just `prod` and `stage`.
 */
import { flattened } from "../../base/collections.ts";
import { sortedNames } from "./nameOrder.ts";

/** Matches a word in a name. Includes the number in `env1-web`, but not a trailing host number as in `blue1`. */
const WORD = /(?<![a-z\d])[a-z]+(?:\d*[-_.]|(?=\d*$))/gi;

type Names = readonly string[];

/** A pattern per group, such as `prod-*` or `*prod*`. Undefined unless each group has a unique prefix or word. */
export function groupNames(groups: readonly Names[]): string[] | undefined {
  const patterns = groups.flatMap(
    (own) =>
      patternOf(
        own,
        flattened(groups, (group) => (group === own ? [] : group)),
      ) ?? [],
  );
  return groups.length > 1 && patterns.length === groups.length ? patterns : undefined;
}

/** Matches a selector that makes a poor name: a pattern, a list or an IP address or range. It doesn't match `dc1`. */
const NO_NAME = /[*?,:]|^\d+\.\d+\./;
const ADDRESS = /:|^\d+\.\d+\./;
const FIRST_AND_MORE = / and \d+ more$/;
/** The generated firewall rules and separation instructions truncate a longer name. */
const NAME_MAX = 40;

/**
 * One name for each side, in the given order. `selector` is the text that picks the side's members, such as `dc1` or
 * `10.1.0.0/24`. The first rule that applies decides:
 * - A selector that is a name already, such as `dc1`, is kept.
 * - A side with one member gets that member's name.
 * - A side whose members share a word gets that word: `prod` for prod-1 and prod-2.
 * - A single pattern or range is kept, and a list of hosts becomes "side A (node-1 and 3 more)".
 *
 * If two sides would get the same name, all sides fall back to the last rule.
 */
export function nameSides(
  sides: readonly { readonly selector: string; readonly members: Names }[],
): string[] {
  const plain = sides.map(({ selector, members }, at) =>
    isListOf(selector, members) ? lettered(at, members) : selector,
  );
  const names = sides.map((side, at) => {
    const others = flattened(sides, (other) => (other === side ? [] : other.members));
    const isPoor = NO_NAME.test(side.selector) || plain[at] !== side.selector;
    return (isPoor ? commonName(side.members, others) : undefined) ?? plain[at] ?? side.selector;
  });
  return new Set(names).size === names.length ? names : plain;
}

/**
 * Whether the selector is a list of hosts (`web-1,web-2`), its summary (`web-1 and 3 more`), or several patterns
 * (`fra-*,web-*`). False for `dc1,dc2`.
 */
export function isListOf(selector: string, members: Names): boolean {
  const terms = selector.split(selector.includes(",") ? "," : " ").map((term) => term.trim());
  const names = new Set(terms.length > 1 ? members : []);
  const isHost = (term: string): boolean => ADDRESS.test(term) || names.has(term);
  const isList = terms.length > 1 && (selector.includes(",") ? terms.some(isHost) : terms.every(isHost));
  const hasManyPatterns = terms.filter((term) => term.includes("*")).length > 1;
  return members.length > 0 && (isList || hasManyPatterns || FIRST_AND_MORE.test(selector));
}

/**
 * `node-1 and 3 more`. Stays English: the id of a set of firewall rules is derived from the
 * names of its sides, and must not change with the user's language.
 */
export function firstAndMore(members: Names): string {
  const [first = "", ...others] = sortedNames(new Set(members));
  const host = first.replace(/(?<=[a-z].*)\..*/i, "");
  return others.length === 0 ? host : `${host} and ${others.length} more`;
}

/** `side A (node-1 and 3 more)`. Stays English, for the same reason. */
function lettered(at: number, members: Names): string {
  const side = `side ${String.fromCodePoint("A".charCodeAt(0) + at)}`;
  const name = `${side} (${firstAndMore(members)})`;
  return name.length > NAME_MAX ? side : name;
}

/** For headlines and titles: `side A` of `side A (node-1 and 3 more)`. Rules and runbooks store it in square brackets. */
export function shortSideName(name: string): string {
  return /^side [A-Z](?= [([])/.exec(name)?.[0] ?? name;
}

/** `prod | stage` */
export function sidesTitle({ a, b }: { readonly a: string; readonly b: string }): string {
  return `${shortSideName(a)} | ${shortSideName(b)}`;
}

function commonName(own: Names, others: Names): string | undefined {
  if (own.length > 0 && own.every((name) => name === own[0])) return own[0];
  // Once the other side has left, any word would seem to tell the two apart.
  if (others.length === 0) return undefined;

  // A side called `a` would be mistaken for side A, or for a word of the sentence.
  const word = patternOf(own, others)?.replace(/^\*|[-_.]?\*$/g, "");
  return word?.length === 1 ? undefined : word;
}

/**
 * A pattern that matches all names in `own` and none in `others`: the shortest such prefix (`prod-*`), or else a word
 * (`*prod*`).
 */
function patternOf(own: Names, others: Names): string | undefined {
  const isTelling = (fits: (name: string) => boolean): boolean => own.every(fits) && !others.some(fits);
  const [first = ""] = own;
  const words = [...first.matchAll(WORD)];
  const start = words
    .map((word) => first.slice(0, word.index + word[0].length))
    .find((each) => isTelling((name) => name.startsWith(each)));
  if (start !== undefined) return `${start}*`;
  const inner = words
    .map(([word]) => word.replace(/[-_.]$/, ""))
    // Skip single letters: they are zones, or parts of random names.
    .find((each) => each.length > 1 && isTelling((name) => name.includes(each)));
  return inner === undefined ? undefined : `*${inner}*`;
}
