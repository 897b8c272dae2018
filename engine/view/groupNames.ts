/** Names the sides of a merge or split as people do: by what their members' names have in common. */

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
    // A single letter is a zone, or a part of a random name.
    .find((each) => each.length > 1 && isTelling((name) => name.includes(each)));
  return inner === undefined ? undefined : `*${inner}*`;
}
