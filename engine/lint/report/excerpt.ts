/** The source line of a finding, with the place marked below it. */
import { memoize } from "../../base/collections.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import { HIDDEN, hideSecrets, hideSecretsOf, isSecretName } from "../../base/hideSecrets.ts";
import type { FindingLocation } from "../finding.ts";
import type { Agent } from "../model/agent.ts";
import { isSameLocation, type Location, type SourceText } from "../model/source.ts";
import { wrongNamesOf } from "../settings/names.ts";
import { WRONG_FLAG } from "../sources/commandLine.ts";
import { STRAY_WORD } from "../sources/strayWord.ts";

/** A line, and the offsets of its marked part. */
export interface Excerpt {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/**
 * The line up to its first secret, because in a broken line no pattern can tell where a secret ends. Undefined if the
 * place comes after that, or if the line is part of a longer secret.
 */
export function excerptOf(
  { line, column, endLine, endColumn }: FindingLocation,
  source: SourceText,
  agents: readonly Agent[],
): Excerpt | undefined {
  const whole = source.text.split("\n", line)[line - 1]?.trimEnd() ?? "";
  const { hide, hiddenText } = secretsOf(source);

  const keys = agents
    .filter(({ files, key }) => files.includes(source.path) || key?.setting.at.path === source.path)
    .flatMap(secretPlacesOf)
    .flatMap((at) => (at.path === source.path ? source.position(at.span.start) : []))
    .flatMap((position) => (position.line === line ? position.column - 1 : []));
  const cut = Math.min(firstDifference(whole, hide(whole)), ...new Set(keys), ...possibleSecrets(whole));
  if (whole === "" || column - 1 > cut || !hiddenText.includes(`\n${whole.slice(0, cut)}`)) return undefined;

  const quote = /["']$/.exec(whole.slice(0, cut))?.[0] ?? "";
  const text = cut < whole.length ? whole.slice(0, cut) + HIDDEN : whole;
  const end = endLine === line && endColumn - 1 <= cut ? endColumn - 1 : text.length;
  return {
    text: escapeControlChars(text.replaceAll("\t", " ")) + (text === whole ? "" : quote),
    start: column - 1,
    end,
  };
}

/** The gossip key, and the values that no pattern would know as secrets: under a wrong name, or in a wrong form. */
const secretPlacesOf = memoize((agent: Agent): Location[] => {
  const misnamed = wrongNamesOf(agent).map(({ assignment }) => assignment);
  // A flag without a value is located at its name.
  const misshapen = agent.settings.all
    .filter(({ from, key }) => from === "intended" || key === WRONG_FLAG)
    .filter(({ at, entry }) => !isSameLocation(at, entry));
  const stray = agent.settings.history(STRAY_WORD);
  return [agent.key?.setting ?? [], misnamed, misshapen, stray].flat().map(({ at }) => at);
});

const secretsOf = memoize(({ text }: SourceText) => ({
  hide: hideSecretsOf([text]),
  hiddenText: `\n${hideSecrets(text)}`,
}));

function firstDifference(one: string, other: string): number {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  return at;
}

/** Where a secret may begin even if its line is mistyped: after a secret's name, and at a long run of base64. */
function possibleSecrets(line: string): number[] {
  const name = line.matchAll(/([\w-]+)[\s"'=:]*/g).find(([, word = ""]) => isSecretName(word));
  const run = line.matchAll(/[A-Za-z\d+/]{16,}/g).find(([word]) => /\d/.test(word));
  return [name && name.index + name[0].length, run?.index].filter((at) => at !== undefined);
}

/** The line and its marks, without indentation. A long line is cut to `width` around the place. */
export function excerptRows({ text, start, end }: Excerpt, width: number): [line: string, marks: string] {
  const indentation = Math.min(start, text.length - text.trimStart().length);
  const from = end - indentation < width ? indentation : Math.max(indentation, start - Math.floor(width / 4));

  const rest = from > indentation ? `…${text.slice(from + 1)}` : text.slice(from);
  const line = rest.length > width ? `${rest.slice(0, width - 1)}…` : rest;
  return [line, " ".repeat(start - from) + "^".repeat(Math.max(1, Math.min(end, from + width) - start))];
}
