/**
 * Finds short names for groups of members, from what the members' names have in common. Reports and runbooks use them
 * for the two sides of a merged or split pool: prod-s1 and prod-web1 against stage-s1 and stage-web1 become `prod-*`
 * and `stage-*`, or just `prod` and `stage`.
 */

/** Matches a word in a name. Includes the number in `env1-web`, but not a trailing host number as in `blue1`. */
const WORD = /(?<![a-z\d])[a-z]+(?:\d*[-_.]|(?=\d*$))/gi;

type Names = readonly string[];

/** A pattern per group, such as `prod-*` or `*prod*`. Undefined unless each group has a unique prefix or word. */
export function groupNames(groups: readonly Names[]): string[] | undefined {
  const patterns = groups.flatMap(
    (own) => patternOf(own, groups.filter((group) => group !== own).flat()) ?? [],
  );
  return groups.length > 1 && patterns.length === groups.length ? patterns : undefined;
}

/** Matches a selector that makes a poor name: a pattern, a list or an IP address or range. It doesn't match `dc1`. */
const NO_NAME = /[*?,:]|^\d+\.\d+\./;

/**
 * One name for each side. `selector` is what picks the side's members, such as `dc1` or `10.1.0.0/24`.
 *
 * A selector that is a name already is kept. Any other gives way to the members' common word (`prod` for prod-1 and
 * prod-2), or to the name of the only member. If there is no such word, or two sides would get one name, the selectors
 * stay.
 */
export function nameSides(
  sides: readonly { readonly selector: string; readonly members: Names }[],
): string[] {
  const names = sides.map((side) => {
    const others = sides.flatMap((other) => (other === side ? [] : other.members));
    return (NO_NAME.test(side.selector) && commonName(side.members, others)) || side.selector;
  });
  return new Set(names).size === names.length ? names : sides.map(({ selector }) => selector);
}

function commonName(own: Names, others: Names): string | undefined {
  if (new Set(own).size === 1) return own[0];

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
