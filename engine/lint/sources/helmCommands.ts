/** Reads `helm install` and `helm upgrade` in scripts: which files of values go together, and into which namespace. */
import type { Install } from "../model/facts.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { ScriptCommand } from "./shell.ts";

/** Global flags, with or without a value, may come before the subcommand. */
const INSTALL = /\bhelm(?: -\S+(?: [^-\s]\S*)?){0,20} (?:install|upgrade)(?: |$)/;

export function readInstalls(path: string, commands: readonly ScriptCommand[]): Install[] {
  return commands.flatMap((command) => {
    const words = command.words.flatMap((word) => /^(--[a-z]+)=(.*)$/.exec(word.text)?.slice(1) ?? word.text);
    if (!INSTALL.test(words.join(" "))) return [];
    const valuesOf = (...flags: string[]): string[] =>
      words.filter((_, at) => flags.includes(words[at - 1] ?? ""));
    const namespace = valuesOf("-n", "--namespace").at(-1);
    return {
      path,
      namespace: namespace === undefined || hasPlaceholder(namespace) ? undefined : namespace,
      valueFiles: valuesOf("-f", "--values").flatMap((files) => files.split(",")),
      maySetLabel: /cluster[-_]?label|--reuse-values/i.test(words.join(" ")),
    };
  });
}
