/** Chooses the parser of a file by its name and text, and runs it. */
import { LANGUAGES } from "../fileNames.ts";
import { parseHcl1 } from "./hcl1.ts";
import { parseJsonConfig, type JsonReader } from "./json.ts";
import { hasStatements, isTemplateName, markTemplated, maskTags, withoutTemplateEnding } from "./template.ts";
import type { Parsed, Span } from "./tree.ts";
import { parseYaml } from "./yaml.ts";

export type Language = "hcl" | "json" | "yaml";

/**
 * What replaces the characters of a tag that produces text: in each language, the result is a valid value.
 */
const FILLERS: Readonly<Record<Language, string>> = { hcl: "\uE000", json: "1", yaml: "x" };

/** HCL also reads a text that is JSON. */
function fillerFor(text: string, language: Language): string {
  return FILLERS[language === "hcl" && /^\s*\{\s*"/.test(text) ? "json" : language];
}

/**
 * Blocks of HCL 2 in Terraform, Terragrunt, Packer and Nomad jobs, which looks like HCL 1 but isn't an agent
 * config.
 */
const FOREIGN_BLOCK =
  /^[ \t]*(?:(?:resource|data|source)[ \t]+"[^"\n]*"[ \t]+"[^"\n]*"|(?:variable|module|provider|output|job|include|dependency|generate|pack|build|run|mock_provider)[ \t]+"[^"\n]*"|locals|terraform|moved|import|remote_state|build)[ \t]*\{/m;

/** The language of a file; undefined if the linter has no parser for it. */
export function languageOf(path: string, text: string): Language | undefined {
  const ending = /\.([^./]+)$/.exec(withoutTemplateEnding(path).toLowerCase())?.[1] ?? "";
  const language = LANGUAGES.get(ending);
  return language === "hcl" && isForeignHcl(text) ? undefined : language;
}

/** Whether the text is HCL of a tool that runs no gossip. */
export function isForeignHcl(text: string): boolean {
  return FOREIGN_BLOCK.test(text);
}

/**
 * A template tag that contains quotes, which would end the string around it: `["{{ hosts | join('", "')
 * }}"]`. Tags with `Get…` are go-sockaddr templates.
 */
const QUOTING_TAG = /"\{\{(?!\s*Get[A-Z])[^{}\n\\]{0,400}"[^{}\n\\]{0,400}\}\}"/;

/** Reads a file of that language, whether it is a template or not. */
export function parseConfig(
  path: string,
  text: string,
  language: Language,
  reader: JsonReader = "go",
  replaced: readonly string[] = [],
): Parsed {
  // In a text that a script quotes, each inner quote is escaped with a backslash.
  if (language === "hcl" && text.includes('\\"') && /^[ \t]*\w+[ \t]*=[ \t]*\[?[ \t]*\\"/m.test(text)) {
    const plain = text.replace(/\\"([^"\\\n]*)\\"/g, ' "$1" ');
    if (plain !== text) return parseConfig(path, plain, language, reader, replaced);
  }
  if (replaced.length > 0) return parseReplaced(path, text, language, reader, replaced);
  if (isTemplateName(path) || (language === "yaml" ? hasBareTag(text) : QUOTING_TAG.test(text)))
    return parseTemplate(text, language, reader);
  const parsed = parseText(text, language, reader);
  return maybeTemplate(parsed, text, language) ? parseTemplate(text, language, reader) : parsed;
}

/** Parses a file in which a script replaces these words. Values that contain one are unknown. */
function parseReplaced(
  path: string,
  text: string,
  language: Language,
  reader: JsonReader,
  words: readonly string[],
): Parsed {
  const tags = findOccurrences(text, words);
  const masked = tags.reduceRight(
    (rest, { start, end }) =>
      rest.slice(0, start) + fillerFor(text, language).repeat(end - start) + rest.slice(end),
    text,
  );

  const isTemplate = isTemplateName(path) || hasStatements(text);
  const parsed = isTemplate
    ? parseTemplate(masked, language, reader)
    : parseText(masked, language, reader, FILLERS.hcl);
  return {
    ...markTemplated(parsed, text, { text: masked, tags, conditional: [] }),
    problems: parsed.problems,
  };
}

/** The spans of all occurrences of the words, in order. Of two that overlap, the first wins. */
function findOccurrences(text: string, words: readonly string[]): Span[] {
  const found = words.flatMap((word) => {
    const spans: Span[] = [];
    for (let at = text.indexOf(word); at !== -1; at = text.indexOf(word, at + word.length))
      spans.push({ start: at, end: at + word.length });
    return spans;
  });
  const sorted = found.sort((one, other) => one.start - other.start);
  return sorted.filter(({ start }, index) => start >= (sorted[index - 1]?.end ?? 0));
}

function parseText(text: string, language: Language, reader: JsonReader, paint?: string): Parsed {
  if (language === "hcl") return parseHcl1(text, paint);
  return language === "json" ? parseJsonConfig(text, reader) : parseYaml(text);
}

/** A text that parses only after its tags were masked is a template, whatever its name. */
function maybeTemplate({ problems }: Parsed, text: string, language: Language): boolean {
  if (problems.length === 0) return false;
  if (hasStatements(text)) return true;
  const masked = maskTags(text, fillerFor(text, language));
  return masked.tags.length > 0 && parseText(masked.text, language, "hcl", FILLERS.hcl).problems.length === 0;
}

/**
 * YAML reads `key: {{ x }}` as a mapping whose key is a mapping. That is valid, but it is meant as a template
 * tag.
 */
function hasBareTag(text: string): boolean {
  const matches = [...text.matchAll(/(?<![^\n])[^#"'\n]*?(?=\{[{%])/g)];
  const starts = new Set(matches.map((match) => match.index + match[0].length));
  return starts.size > 0 && maskTags(text, "x").tags.some(({ start }) => starts.has(start));
}

function parseTemplate(text: string, language: Language, reader: JsonReader): Parsed {
  const masked = maskTags(text, fillerFor(text, language));
  return markTemplated(parseText(masked.text, language, reader, FILLERS.hcl), text, masked);
}
