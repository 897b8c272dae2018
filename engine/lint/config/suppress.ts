/**
 * Applies suppression comments, which switch rules off or on in any language that has comments:
 *
 *     lanekeeper-disable-next-line <rule>[, <rule>…] [-- reason]
 *     lanekeeper-disable-line      <rule>[, <rule>…] [-- reason]
 *     lanekeeper-disable           <rule>[, <rule>…] [-- reason]    until the next enable, or the end
 *     lanekeeper-enable            [<rule>[, <rule>…]]              without a rule: all
 *
 * A rule is named by its id or its code.
 */
import { t } from "../../base/message.ts";
import type { LintFinding, ResolvedFix, TextEdit } from "../finding.ts";
import type { SourceText } from "../model/source.ts";
import type { Comment, Span } from "../parse/tree.ts";
import type { LintedFile } from "../session.ts";
import type { CommentPolicy } from "./config.ts";
import {
  DIFFERS_FROM_LIVE_POOL,
  findingAt,
  INVALID_SUPPRESSION,
  JOIN_NOT_CHECKED,
  UNUSED_SUPPRESSION,
  type RuleNames,
} from "./ruleNames.ts";

export type DirectiveKind = "disable-next-line" | "disable-line" | "disable" | "enable";

export interface Directive {
  readonly kind: DirectiveKind;
  /** The rule names, as written. */
  readonly rules: readonly DirectiveRule[];
  /** `undefined` when there is none, or an empty one. */
  readonly reason: string | undefined;
  /** The whole comment. */
  readonly span: Span;
}

export interface DirectiveRule {
  readonly name: string;
  readonly span: Span;
}

const FORM = /^(\W*lanekeeper-(disable-next-line|disable-line|disable|enable)(?=\s|\*|$))([\s\S]*)$/;

/** Parses a suppression comment; undefined for any other comment. */
export function parseDirective(text: string, { span }: Comment): Directive | undefined {
  const match = FORM.exec(text.slice(span.start, span.end));
  if (match === null) return undefined;
  const [, head = "", kind = "", rest = ""] = match;
  const [list = "", ...reasons] = rest.replace(/\s*(?:\*\/|-?#\})\s*$/, "").split(/(?:^|\s)--(?:\s|$)/);
  const reason = reasons.join(" -- ").trim();
  return {
    kind: kind as DirectiveKind,
    rules: ruleNames(list, span.start + head.length),
    reason: reason === "" ? undefined : reason,
    span,
  };
}

function ruleNames(list: string, offset: number): DirectiveRule[] {
  return [...list.matchAll(/[^\s,]+/g)].map((match) => ({
    name: match[0],
    span: { start: offset + match.index, end: offset + match.index + match[0].length },
  }));
}

/** The rules that don't run every time: two need a live pool or DNS, and the editor leaves out the third. */
const OCCASIONAL = new Set([DIFFERS_FROM_LIVE_POOL.id, "join-name-unresolved", JOIN_NOT_CHECKED.id]);

/** One rule that one comment disables, on the lines from `first` to `last`. */
interface Suppression {
  readonly rule: string;
  readonly first: number;
  last: number;
  isUsed: boolean;
  readonly directive: Directive;
  readonly written: DirectiveRule;
}

/** Looks at the comments only: this runs for every file after every edit. */
export function hasDirective({ comments }: LintedFile): boolean {
  return comments.some(({ text }) => text.includes("lanekeeper-"));
}

/** Removes suppressed findings, and adds findings about the comments themselves. The result is unordered. */
export function suppress(
  file: LintedFile,
  findings: readonly LintFinding[],
  policy: CommentPolicy,
  names: RuleNames,
): readonly LintFinding[] {
  if (policy.noInlineConfig || !hasDirective(file)) return findings;
  const comments = new SuppressionComments(file, policy, names);
  const left = findings.filter((finding) => !comments.excuses(finding));
  return [...left, ...comments.invalid, ...(policy.reportUnusedDisables ? comments.unused() : [])];
}

class SuppressionComments {
  readonly invalid: LintFinding[] = [];
  private readonly suppressions: Suppression[] = [];
  private readonly source: SourceText;

  constructor(
    private readonly file: LintedFile,
    private readonly policy: CommentPolicy,
    private readonly names: RuleNames,
  ) {
    this.source = file.source;
    for (const comment of file.comments) {
      const directive = parseDirective(file.source.text, comment);
      if (directive !== undefined) this.read(directive);
    }
  }

  excuses(finding: LintFinding): boolean {
    const fitting = this.suppressions.filter(
      ({ rule, first, last }) => rule === finding.rule && first <= finding.line && finding.line <= last,
    );
    for (const suppression of fitting) suppression.isUsed = true;
    return fitting.length > 0;
  }

  unused(): LintFinding[] {
    return this.suppressions
      .filter(({ isUsed, rule }) => !isUsed && !OCCASIONAL.has(rule))
      .map((suppression) => {
        const message = t`"${suppression.written.name}" finds nothing here, so this comment has no effect. Remove it.`;
        const { directive, written } = suppression;
        const removal = removalOf(this.file, directive, written, this.isUsedWith(suppression));
        const fix: ResolvedFix = {
          title: t`Remove the unused rule from the comment`,
          edits: [this.source.edit(removal)],
          // The rule may depend on files that were not linted this time, and deleting the comment loses its
          // reason.
          isSafe: false,
        };

        return {
          ...findingAt(this.source, UNUSED_SUPPRESSION, suppression.written.span, message),
          fix,
          tags: ["unnecessary"],
        };
      });
  }

  private read(directive: Directive): void {
    if (directive.kind === "enable") {
      this.enable(directive);
      return;
    }

    if (directive.rules.length === 0) {
      this.complain(
        directive.span,
        t`This comment has no effect because it names no rule. Write the rule after lanekeeper-${directive.kind}.`,
      );
      return;
    }
    if (directive.reason === undefined && this.policy.requireReason) {
      this.complain(
        directive.span,
        t`This comment has no effect because it gives no reason. Write one after \` -- \`.`,
      );
      return;
    }

    for (const written of directive.rules) this.disable(directive, written);
  }

  private disable(directive: Directive, written: DirectiveRule): void {
    const rule = this.names.find(written.name);
    if (rule === undefined) {
      this.complain(written.span, t`This comment has no effect: ${this.names.unknown(written.name)}.`);
      return;
    }
    const { first, last } = this.linesOf(directive);
    this.suppressions.push({ rule, first, last, isUsed: false, directive, written });
  }

  private linesOf({ kind, span }: Directive): { first: number; last: number } {
    const first = this.source.position(span.start).line;
    const last = this.source.position(Math.max(span.start, span.end - 1)).line;
    if (kind === "disable-next-line") return { first: last + 1, last: last + 1 };
    return kind === "disable-line" ? { first, last } : { first, last: Infinity };
  }

  private enable({ rules, span }: Directive): void {
    const { line } = this.source.position(span.start);
    const ids = rules.map(({ name }) => this.names.find(name));
    for (const suppression of this.suppressions) {
      const isNamed = ids.length === 0 || ids.includes(suppression.rule);
      if (isNamed && suppression.last === Infinity) suppression.last = line;
    }
  }

  /** Whether another rule in the same comment suppresses a finding. */
  private isUsedWith({ directive }: Suppression): boolean {
    return this.suppressions.some((other) => other.directive === directive && other.isUsed);
  }

  private complain(span: Span, message: string): void {
    this.invalid.push(findingAt(this.source, INVALID_SUPPRESSION, span, message));
  }
}

/**
 * Removes only the rule's name if the comment is needed for other rules. Otherwise removes the comment, and
 * its line if nothing else is on it.
 */
export function removalOf(
  { path, source: { text } }: LintedFile,
  { span }: Directive,
  written: DirectiveRule,
  isCommentNeeded: boolean,
): TextEdit {
  return { path, span: isCommentNeeded ? nameIn(text, written.span) : commentIn(text, span), text: "" };
}

function commentIn(text: string, { start, end }: Span): Span {
  const lineStart = text.lastIndexOf("\n", start - 1) + 1;
  const before = text.slice(lineStart, start);
  const after = /^[ \t]*(\n|$)/.exec(text.slice(end));
  if (after === null) return { start, end };
  if (before.trim() === "") return { start: lineStart, end: end + after[0].length };
  return { start: start - (before.length - before.trimEnd().length), end };
}

/** A name in a list, with the comma and spaces that separate it from the next. */
function nameIn(text: string, { start, end }: Span): Span {
  const after = /^\s*,\s*/.exec(text.slice(end))?.[0];
  if (after !== undefined) return { start, end: end + after.length };
  const before = /\s*,?\s*$/.exec(text.slice(0, start))?.[0] ?? "";
  return { start: start - before.length, end };
}
