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

/** A selector that is a pattern, a list, a range or an address. Any other is a name already, such as `dc1`. */
const NO_NAME = /[*?,:]|^\d+\.\d+\./;

/** What reports and runbooks call the sides: `prod` for prod-1 and prod-2, `laptop` for that one member, or else the selector. */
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
