/**
 * Lints the configs that `diagnose` found in pasted text, such as the two in a ticket about two sites. Each is taken
 * for an agent of its own. The command line and the editor hand this function to `diagnose`, which can't import it.
 */
import type { PastedConfig } from "../diagnose/answer/configGaps.ts";
import type { ConfigMistake } from "../diagnose/answer/gaps.ts";
import { filterFindings } from "./config/filterFindings.ts";
import { SYNTAX } from "./config/ruleNames.ts";
import { isErrorOrWarning } from "./finding.ts";
import { RULES } from "./rules/index.ts";
import { createSession } from "./session.ts";

/** How people black out a value or leave out lines: `encrypt = "xxxx"`, `"<ip>"`, `10.x.x.1`, `...`. */
const BLACKED_OUT = /x{3}|\bx+\.x|\.x+\b|\*{3}|\.{3}|…|<[\w -]+>|redacted|hidden|removed|secret/i;

export function lintPasted(configs: readonly PastedConfig[]): ConfigMistake[] {
  const byPath = new Map(configs.map((config, at) => [`${at}/agent.${formatOf(config.source)}`, config]));
  // Empty lines in front give each setting the line number that it has in the paste.
  const files = [...byPath].map(
    ([path, { line, source }]) => [path, "\n".repeat(line - 1) + source] as const,
  );
  const shownPath = (path: string): string => byPath.get(path)?.from ?? path;
  const session = createSession(files, { rules: RULES, named: new Set(byPath.keys()), shownPath });
  const { all } = filterFindings(session, [], { refine: (_, findings) => findings, baseline: [] });

  return all.filter(isErrorOrWarning).flatMap(({ path, line, rule, severity, message }) => {
    const config = byPath.get(path);
    if (config === undefined || BLACKED_OUT.test(config.source.split("\n")[line - config.line] ?? ""))
      return [];

    // Inside a ticket, a missing brace may only mean that a part of the file was pasted.
    if (rule === SYNTAX.id && !config.isWhole) return [];
    return { from: config.from, line, message, isError: severity === "error" };
  });
}

function formatOf(source: string): string {
  if (/^\s*[{"]/.test(source)) return "json";
  return /^\w+:/.test(source) ? "yaml" : "hcl";
}
