/** Expands `*.log`, which the shells of Windows leave to the program. */
import path from "node:path";
import type { Command } from "commander";
import { escapePath, globSync } from "tinyglobby";

const AS_IN_A_SHELL = {
  caseSensitiveMatch: false,
  expandDirectories: false,
  globstar: false,
  onlyFiles: false,
};

/** Only where the command takes several words, so that `--a dev-*` stays a pattern of names. */
export function expandWildcards(command: Command): void {
  command.processedArgs = command.processedArgs.map(expandEach);

  for (const option of command.options.filter(({ variadic }) => variadic)) {
    const words: unknown = command.getOptionValue(option.attributeName());
    if (words !== undefined) command.setOptionValue(option.attributeName(), expandEach(words));
  }
}

/** As in a POSIX shell, a word that matches no file stays. */
function expandEach(words: unknown): unknown {
  if (!Array.isArray(words)) return words;

  return words.flatMap((word: string) => {
    const files = findMatches(word);
    return files.length > 0 ? files : word;
  });
}

/** Only `*` and `?` are wildcards, since the name of a file on Windows may have any other sign of a glob. */
function findMatches(word: string): string[] {
  const end = word.search(/[*?]/) + 1;
  if (end === 0) return [];

  // The walk starts in the last folder without a wildcard, which may be on another drive.
  const { dir, base } = path.parse(word.slice(0, end));
  const rest = word.slice(end - base.length).replaceAll(path.sep, "/");
  const pattern = rest.replace(/[^*?]+/g, (literal) => escapePath(literal));
  const names = globSync(pattern, { ...AS_IN_A_SHELL, cwd: dir });
  return names.sort().map((name) => path.join(dir, name.replace(/\/$/, "")));
}
