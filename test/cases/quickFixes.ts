/** The quick fixes that a SARIF report offers, each applied alone. */
import path from "node:path";
import * as v from "valibot";

const Replacement = v.object({
  deletedRegion: v.object({ charOffset: v.number(), charLength: v.number() }),
  insertedContent: v.object({ text: v.string() }),
});
const Change = v.object({
  artifactLocation: v.object({ uri: v.string() }),
  replacements: v.array(Replacement),
});
const Fix = v.object({ artifactChanges: v.array(Change) });
const Sarif = v.object({
  runs: v.array(v.object({ results: v.array(v.object({ fixes: v.optional(v.array(Fix), []) })) })),
});

/** For each fix, the text after it of the files that it changes, by their path from the linted place on. */
export function quickFixes(
  sarif: string,
  place: string,
  read: (path: string) => string,
): Record<string, string>[] {
  const { runs } = v.parse(Sarif, JSON.parse(sarif));
  const fixes = runs.flatMap(({ results }) => results.flatMap((result) => result.fixes));
  return fixes.map(({ artifactChanges }) =>
    Object.fromEntries(
      artifactChanges.map(({ artifactLocation, replacements }) => {
        const file = decodeURIComponent(artifactLocation.uri);
        return [path.relative(place, file), replaced(read(file), replacements)];
      }),
    ),
  );
}

function replaced(text: string, replacements: readonly v.InferOutput<typeof Replacement>[]): string {
  const lastFirst = replacements.toSorted((a, b) => b.deletedRegion.charOffset - a.deletedRegion.charOffset);
  return lastFirst.reduce((now, { deletedRegion: { charOffset, charLength }, insertedContent }) => {
    return now.slice(0, charOffset) + insertedContent.text + now.slice(charOffset + charLength);
  }, text);
}
