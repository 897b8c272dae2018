/** Reads `helm install` and `helm upgrade` in scripts: which files of values go together, and into which namespace. */
import type { Install } from "../model/facts.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { Source } from "../model/source.ts";
import { splitCommands, withoutCommentLines } from "./shellWords.ts";

/** A command with its continued lines. */
const COMMAND = /\bhelm[ \t]+(?:install|upgrade)\b(?:\\\n|[^\n]){0,4000}/g;

export function readInstalls(source: Source): Install[] {
  if (!source.text.includes("helm")) return [];
  return [...withoutCommentLines(source.text).matchAll(COMMAND)].map(({ 0: text, index }) => {
    const [command = []] = splitCommands({
      text,
      newlineEnds: true,
      locate: ({ start, end }) => source.where(index + start, index + end),
    });
    const words = command.flatMap((word) => /^(--[a-z]+)=(.*)$/.exec(word.text)?.slice(1) ?? word.text);
    const valuesOf = (...flags: string[]): string[] =>
      words.filter((_, at) => flags.includes(words[at - 1] ?? ""));
    const namespace = valuesOf("-n", "--namespace").at(-1);
    return {
      path: source.path,
      namespace: namespace === undefined || hasPlaceholder(namespace) ? undefined : namespace,
      valueFiles: valuesOf("-f", "--values").flatMap((files) => files.split(",")),
      maySetLabel: /cluster[-_]?label|--reuse-values/i.test(text),
    };
  });
}
