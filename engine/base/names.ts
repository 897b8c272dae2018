/** What the names of members, files and folders say by convention. */

/** `web-` of `web-12` and of `web-0a1f`. Members of one set usually share it. */
export function nameStem(name: string): string {
  return name.replace(/(?<=[-.])\d\w*|\d+/g, "");
}

/** The spellings of each environment, the usual one first. */
const ENVIRONMENTS = [
  ["dev", "devel", "develop", "development"],
  ["test", "tst", "testing"],
  ["uat", "acc", "acceptance"],
  ["int", "integration"],
  ["staging", "stg", "stag", "stage"],
  ["preprod", "preproduction"],
  ["prod", "prd", "production", "live"],
  ["nonprod"],
  ["sandbox", "sbx"],
  ["perf", "loadtest"],
  ["qa"],
  ["demo"],
  ["lab"],
];
const USUAL_SPELLING = new Map(
  ENVIRONMENTS.flatMap((spellings) => spellings.map((each) => [each, spellings[0]])),
);

/** In a repository, `live/` holds all of Terragrunt's environments, `develop` is a branch, and `integration/` has tests. */
const AMBIGUOUS_IN_FILES = new Set([
  "live",
  "devel",
  "develop",
  "acc",
  "int",
  "integration",
  "perf",
  "loadtest",
]);

/** `prod` for `production`, as a word of a path or a config. */
export function environmentInFiles(word: string): string | undefined {
  return AMBIGUOUS_IN_FILES.has(word) ? undefined : USUAL_SPELLING.get(word);
}

/** The same for a word of a member's name or tags. */
export function environmentInMembers(word: string): string | undefined {
  // Servers of `nonprod` serve the clients of several environments.
  if (word === "nonprod") return undefined;
  const usual = USUAL_SPELLING.get(word);
  // The released ids of findings have `stage`.
  return usual === "staging" ? "stage" : usual;
}
