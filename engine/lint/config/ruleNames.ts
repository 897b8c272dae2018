/**
 * Looks up rules by id or code, and defines the rules that have no `check` function: syntax, suppressions, live
 * pools, changes, and joins that can't be followed.
 */
import { msg, t } from "../../base/message.ts";
import type { LintFinding } from "../finding.ts";
import type { SourceText } from "../model/source.ts";
import type { Span } from "../parse/tree.ts";
import type { ReportedRule } from "../report/report.ts";

export interface NamedRule {
  readonly id: string;
  readonly code: string;
}

export class RuleNames {
  private readonly idOf = new Map<string, string>();

  constructor(rules: readonly NamedRule[]) {
    for (const { id, code } of rules) this.idOf.set(id, id).set(code.toLowerCase(), id);
  }

  /** The id of a rule named by id or code (codes in any case); undefined when there is no such rule. */
  find(name: string): string | undefined {
    return this.idOf.get(name) ?? this.idOf.get(name.toLowerCase());
  }

  /** `there is no rule "x"`, with the one that was probably meant. */
  unknown(name: string): string {
    const guess = closestName(name, [...new Set(this.idOf.values())]);
    const hint = guess === undefined ? t`for a list, run \`lanekeeper rules\`` : t`did you mean "${guess}"?`;
    return t`there is no rule "${name}"; ${hint}`;
  }
}

/** A suggestion that is more edits away than this is unlikely to be what was meant. */
const CHANGES_MAX = 3;

/** The candidate with the smallest edit distance, or undefined if none is close. */
export function closestName(
  text: string,
  candidates: readonly string[],
  changesMax = CHANGES_MAX,
): string | undefined {
  const written = text.toLowerCase();
  let best: string | undefined;
  let bestChanges = Math.min(changesMax, Math.floor(text.length / 2)) + 1;
  for (const candidate of candidates) {
    // Names that differ much in length take at least that many changes.
    if (Math.abs(candidate.length - text.length) >= bestChanges) continue;
    const changes = changesBetween(written, candidate.toLowerCase());
    if (changes < bestChanges) {
      best = candidate;
      bestChanges = changes;
    }
  }
  return best;
}

/** The edit distance: insertions, deletions and replacements of single characters, and swaps of two neighbors. */
function changesBetween(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  let earlier = row;
  for (let i = 1; i <= a.length; i += 1) {
    const next = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const replaced = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swapped = isSwap ? (earlier[j - 2] ?? 0) + 1 : Infinity;
      next.push(Math.min(replaced, swapped, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    [earlier, row] = [row, next];
  }
  return row[b.length] ?? 0;
}

export const SYNTAX: ReportedRule = {
  id: "syntax",
  code: "GM001",
  summary: msg`The agent can't parse this file`,
  severity: "error",
};

export const UNUSED_SUPPRESSION: ReportedRule = {
  id: "unused-suppression",
  code: "GM011",
  summary: msg`A comment disables a rule that finds nothing here`,
  severity: "information",
};

export const INVALID_SUPPRESSION: ReportedRule = {
  id: "invalid-suppression",
  code: "GM012",
  summary: msg`A comment that should disable a rule has no effect`,
  severity: "warning",
};

export const DIFFERS_FROM_LIVE_POOL: ReportedRule = {
  id: "differs-from-live-pool",
  code: "GM021",
  summary: msg`A join address or gossip key doesn't match the live pool`,
  severity: "warning",
};

export const VALUE_COPIED: ReportedRule = {
  id: "value-copied-from-other-environment",
  code: "GM022",
  summary: msg`A changed value that leads to a join is now the same as another environment's`,
  severity: "warning",
};

export const JOIN_HARD_CODED: ReportedRule = {
  id: "join-hard-coded",
  code: "GM023",
  summary: msg`A join that was computed is now the same for every environment`,
  severity: "warning",
};

export const JOIN_NOT_CHECKED: ReportedRule = {
  id: "join-not-checked",
  code: "GM024",
  summary: msg`A join can't be followed, and may lead into another cluster`,
  severity: "information",
};

/** Whether the finding comes from the comparison with the base commit. */
export function isAboutChange({ rule }: LintFinding): boolean {
  return rule === VALUE_COPIED.id || rule === JOIN_HARD_CODED.id;
}

/** Such a finding can be accepted like any other, but is reported as “can't tell”. */
export function isUncheckedJoin({ rule }: LintFinding): boolean {
  return rule === JOIN_NOT_CHECKED.id;
}

export const HOUSEKEEPING: readonly ReportedRule[] = [
  SYNTAX,
  UNUSED_SUPPRESSION,
  INVALID_SUPPRESSION,
  DIFFERS_FROM_LIVE_POOL,
  VALUE_COPIED,
  JOIN_HARD_CODED,
  JOIN_NOT_CHECKED,
];

export function findingAt(
  source: SourceText,
  { id, code, severity }: ReportedRule,
  span: Span,
  message: string,
): LintFinding {
  return { ...source.locate(span), rule: id, code, severity, message, related: [] };
}
