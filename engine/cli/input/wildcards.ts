/** Expands `*.log`, which the shells of Windows leave to the program. */
import { readdirSync } from "node:fs";
import path from "node:path";
import type { Command } from "commander";
import { wildcardPattern } from "../../base/shell.ts";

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

function findMatches(pattern: string): string[] {
  const { dir, base } = path.parse(pattern);
  if (base === "" || !/[*?]/.test(pattern)) return [pattern];

  const wanted = wildcardPattern(base);
  const fits = (name: string): boolean => wanted.test(name) && name.startsWith(".") === base.startsWith(".");
  return findMatches(dir).flatMap((folder) =>
    namesIn(folder)
      .filter(fits)
      .map((name) => path.join(folder, name)),
  );
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder || ".").sort();
  } catch {
    return [];
  }
}
