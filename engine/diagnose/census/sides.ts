/** The pairs of sides that a pool's census suggests. */
import { quoteIfNeeded } from "../../base/shell.ts";
import { takeCensus, type Group, type Grouping } from "./census.ts";
import type { CensusMember } from "./member.ts";
import { selectorFor } from "./selector.ts";

export interface SidePair<Member> extends Pick<Grouping<Member>, "by" | "unplaced"> {
  readonly a: Group<Member>;
  readonly b: Group<Member>;
}

/** The most telling first. Of more than two groups, each is paired with all the others together. */
export function sidePairs<Member extends CensusMember>(
  members: readonly Member[],
  raft?: Parameters<typeof takeCensus>[1],
): SidePair<Member>[] {
  const pairs = takeCensus(members, raft).flatMap(({ by, groups, unplaced }) =>
    groups.slice(groups.length === 2 ? 1 : 0).map((b) => {
      const others = groups.filter((group) => group !== b);
      const rest = others.flatMap((group) => group.members);
      const isWhole = others.some((group) => group.isWhole);
      return { by, unplaced, a: { selector: selectorFor(rest, members, by), members: rest, isWhole }, b };
    }),
  );
  const key = ({ a, b }: SidePair<Member>): string => [a.selector, b.selector].sort().join("\n");
  return pairs.filter((pair, index) => pairs.findIndex((other) => key(other) === key(pair)) === index);
}

/** `--a dc1 --b 'qa-*'`, ready for a shell. */
export function sideArguments({ a, b }: SidePair<unknown>): string {
  return `--a ${quoteIfNeeded(a.selector)} --b ${quoteIfNeeded(b.selector)}`;
}

/**
 * The pair that fits a merge: the members that its finding names are all on one side, which becomes side B.
 * Sides that couldn't be clusters fit only if the finding names all of side B. Failing that, two whole groups
 * fit.
 */
export function sidesOfMerge<Member>(
  pairs: readonly SidePair<Member>[],
  isNamed: (member: Member) => boolean,
): SidePair<Member> | undefined {
  return (
    pairs
      .flatMap((pair) => [pair, { ...pair, a: pair.b, b: pair.a }])
      .find(
        ({ a, b }) =>
          !a.members.some(isNamed) &&
          b.members.some(isNamed) &&
          (b.members.every(isNamed) || (a.isWhole && b.isWhole)),
      ) ?? pairs.find(({ a, b }) => a.isWhole && b.isWhole)
  );
}
