/** Every rule by name, and its page as it is installed with the command line. */
import { readFileSync } from "node:fs";
import { HOUSEKEEPING, RuleNames } from "../../lint/config/ruleNames.ts";
import type { ReportedRule } from "../../lint/report/report.ts";
import { RULES } from "../../lint/rules/index.ts";

export const ALL_RULES: readonly ReportedRule[] = [...HOUSEKEEPING, ...RULES].sort(
  (a, b) => order(a.code) - order(b.code),
);

export const RULE_NAMES = new RuleNames(ALL_RULES);

/** `GM1001` comes after `GM904`. */
function order(code: string): number {
  return Number(code.replace(/\D/g, ""));
}

/** Where the pages are, relative to the bundle in `dist/` and to this source file. */
const FOLDERS = ["../engine/lint/rules/", "../../lint/rules/"];

/** The rule with its page, if the page is installed. */
export function withPage(rule: ReportedRule): ReportedRule {
  for (const folder of FOLDERS) {
    try {
      return { ...rule, page: readFileSync(new URL(`${folder}${rule.id}.md`, import.meta.url), "utf8") };
    } catch {
      // Not installed there.
    }
  }
  return rule;
}
