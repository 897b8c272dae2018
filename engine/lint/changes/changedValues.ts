/**
 * Compares the values that lead to a join with those of a base commit. It finds the edit that gives one
 * environment another's value, or all environments the same one, and the new environment that keeps another's.
 * What it doesn't find proves nothing.
 */
import { addTo, changeBetween, memoize } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import { findingAt, JOIN_HARD_CODED, VALUE_COPIED } from "../config/ruleNames.ts";
import type { FindingLocation, LintFinding, ResolvedFix } from "../finding.ts";
import { isPlaceholderAddress } from "../model/placeholder.ts";
import { environmentWord } from "../model/site.ts";
import { SourceText } from "../model/source.ts";
import { statementsOf, type StatedValue, type ConfigStatement } from "./statements.ts";
import {
  areCounterparts,
  asWords,
  environmentOf,
  environmentOfPath,
  isTelling,
  type PlacedStatement,
} from "./counterparts.ts";
import { keptValues, type KeptValue } from "./newEnvironments.ts";
import { findChains, linksAfter, type ChainLink } from "./referenceChains.ts";

/** A statement as it is now, and what it said in the base commit. */
interface Edited extends PlacedStatement {
  readonly before: readonly StatedValue[];
}

/** A Terraform reference, which has the same value throughout a file. */
const REFERENCE = /^(?:var|local|module|data)\.[\w.-]+$/;

export class ChangedValues {
  private readonly edits = memoize((source: SourceText): ReadonlyMap<ConfigStatement, Edited> => {
    const before = this.sourceBefore(source.path);
    return before === undefined
      ? new Map()
      : compare(source, before.saved === source.saved ? source : before);
  });
  private readonly ofNewEnvironments = memoize((source: SourceText): readonly ConfigStatement[] => {
    if (this.base.size === 0 || this.base.get(source.path) === source.saved) return [];
    const before = this.sourceBefore(source.path);
    if (before === undefined && this.isInOldEnvironment(source.path)) return [];

    const environmentsIn = (file: SourceText) =>
      statementsOf(file).map((statement) => environmentOf({ source: file, statement }));
    const old = new Set([undefined, ...(before === undefined ? [] : environmentsIn(before))]);
    const now = environmentsIn(source);
    // In a new file outside of any environment, a key such as `prod` may have moved here.
    const isPlaced = before !== undefined || environmentOfPath(source.path) !== undefined;
    return isPlaced ? statementsOf(source).filter((_, index) => !old.has(now[index])) : [];
  });
  private readonly sources = new Map<string, SourceText>();

  /** `base` has the texts of the base commit, by path. */
  constructor(
    readonly base: ReadonlyMap<string, string>,
    private readonly shownPath = (path: string) => path,
  ) {}

  find(sources: readonly SourceText[]): LintFinding[] {
    const changed = sources
      .filter(({ path, saved }) => (this.base.get(path) ?? saved) !== saved)
      .flatMap((source) => [...this.edits(source).values()])
      .filter((edited) => addedBy(edited).length > 0);
    const added = new Set(sources.flatMap(this.ofNewEnvironments));

    const chains = changed.length === 0 ? new Map<ConfigStatement, ChainLink>() : findChains(sources);
    const byValue = new Map<string, ChainLink[]>();
    for (const link of chains.values())
      for (const { text } of link.statement.values) addTo(byValue, text, link);
    const edited = changed.flatMap((own) => {
      const chain = chains.get(own.statement);
      if (chain === undefined) return [];
      return this.firstCopy(own, chain, byValue) ?? hardCodedJoin(own, chain) ?? [];
    });

    // A cluster's name may lead to the datacenter by a shorter chain than to the tag.
    const joins = added.size === 0 ? [] : [...findChains(sources, "join").values()];
    const kept = keptValues(joins, ({ statement }) => added.has(statement));
    return [...edited, ...kept.map((each) => keptFinding(each, this.shownPath))];
  }

  /** Whether the lines are in a new file, or between the first and the last change of their file. */
  mayHaveChanged(source: SourceText, { line, endLine }: FindingLocation): boolean {
    const before = this.sourceBefore(source.path)?.text ?? "";
    const upToEnd = source.text.slice(0, source.offset(endLine + 1, 1));
    const fromStart = source.text.slice(source.offset(line, 1));
    return !before.startsWith(upToEnd) && !`\n${before}`.endsWith(`\n${fromStart}`);
  }

  private firstCopy(
    own: Edited,
    chain: ChainLink,
    byValue: ReadonlyMap<string, readonly ChainLink[]>,
  ): LintFinding | undefined {
    for (const value of addedBy(own))
      for (const link of byValue.get(value.text) ?? []) {
        if (!areCounterparts(chain, link)) continue;
        const { source, statement } = link;
        const theirs = statement.values.find(({ text }) => text === value.text);
        const other = theirs && this.edits(source).get(statement);
        if (!theirs || !other || !differed(own, other)) continue;
        const isOneReference = own.source === other.source && REFERENCE.test(value.text);
        if (!value.isComputed || isOneReference || namesEnvironmentOf(value.text, other))
          return findingOf(own, value, source.locate(theirs.span), chain, this.shownPath);
      }
    return undefined;
  }

  /** Whether the commit has the folder that names the file's environment: `envs/prod/` of `envs/prod/eu/a.tf`. */
  private isInOldEnvironment(path: string): boolean {
    const folders = [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index + 1));
    const top = folders.find((folder) => environmentOfPath(folder) === environmentOfPath(path));
    return top !== undefined && this.base.keys().some((each) => each.startsWith(top));
  }

  private sourceBefore(path: string): SourceText | undefined {
    const text = this.base.get(path);
    if (text !== undefined && !this.sources.has(path)) this.sources.set(path, new SourceText(path, text));
    return this.sources.get(path);
  }
}

/** Pairs each statement with its version in the base commit. New statements are left out. */
function compare(source: SourceText, base: SourceText): Map<ConfigStatement, Edited> {
  const byKey = (each: SourceText) =>
    Map.groupBy(statementsOf(each), ({ name, within, branch }) => [...within, branch, name].join("\n"));
  const old = byKey(base);
  const pairs = [...byKey(source)].flatMap(([key, now]) => {
    const was = old.get(key) ?? [];
    // Among equal keys, such as those of a list's items, only the values tell which is which.
    const { removed, added } = changeBetween(was.map(saidBy), now.map(saidBy));
    const isAligned = removed.length === added.length;
    return now.flatMap((statement, index) => {
      const before = isAligned ? was[index] : was.find((each) => saidBy(each) === saidBy(statement));
      return before === undefined ? [] : [[statement, { source, statement, before: before.values }] as const];
    });
  });
  return new Map(pairs);
}

function saidBy({ values }: ConfigStatement): string {
  return values.map(({ text }) => text).join("\n");
}

function addedBy({ statement, before }: Edited): StatedValue[] {
  return without(statement.values, before).filter(isTelling);
}

function without(values: readonly StatedValue[], others: readonly StatedValue[]): StatedValue[] {
  const texts = new Set(others.map(({ text }) => text));
  return values.filter(({ text }) => !texts.has(text));
}

/** Whether each had a value that the other lacked. */
function differed(one: Edited, other: Edited): boolean {
  return (
    without(other.before, one.before).some(isTelling) &&
    (one.before.length === 0 || without(one.before, other.before).length > 0)
  );
}

function namesEnvironmentOf(text: string, other: Edited): boolean {
  const word = environmentWord(asWords(text));
  return word !== undefined && word === environmentOf(other);
}

/** The finding for a copied value. It quotes no values, since any of them may be a secret. */
function findingOf(
  own: Edited,
  value: StatedValue,
  other: FindingLocation,
  chain: ChainLink,
  shownPath: (path: string) => string,
): LintFinding {
  const last = linksAfter(chain).at(-1);
  const describe = ({ path, line }: FindingLocation): string => `${shownPath(path)}:${line}`;
  const same = t`\`${writtenName(chain)}\` now says what ${describe(other)} says`;
  const setting = last?.source.locate(last.statement.span);
  const message =
    setting === undefined
      ? t`${same}. Before this change, they differed.`
      : t`${same}, and it leads to the ${chain.goal} at ${describe(setting)}.`;

  return {
    ...findingAt(own.source, VALUE_COPIED, value.span, message),
    related: relatedTo(chain, other),
    choices: restoring(own, value),
  };
}

function keptFinding({ own, value, original }: KeptValue, shownPath: (path: string) => string): LintFinding {
  const other = original.source.locate(original.statement.span);
  const there = `${shownPath(other.path)}:${other.line}`;
  const message = t`This environment is new, and its \`${writtenName(own)}\` says what ${there} says. The agents of both would join the same members. Give it a value of its own.`;
  return { ...findingAt(own.source, VALUE_COPIED, value.span, message), related: relatedTo(own, other) };
}

/** The other environment's value, and the way from the variable to the setting. */
function relatedTo(chain: ChainLink, other: FindingLocation): LintFinding["related"] {
  const way = linksAfter(chain).map((link) => ({
    ...link.source.locate(link.statement.span),
    message: t`goes into \`${writtenName(link)}\``,
  }));
  return [{ ...other, message: t`the other environment's value` }, ...way];
}

/** Reports a variable replaced by a literal, if environments share the join or the literal names another one. */
function hardCodedJoin(own: Edited, chain: ChainLink): LintFinding | undefined {
  const isComputed = (value: StatedValue): boolean => value.isComputed || isPlaceholderAddress(value.text);
  const removed = without(own.before, own.statement.values);
  if (chain.goal !== "join" || !removed.some(isComputed)) return undefined;
  const isSharedJoin = chain.next === undefined && environmentOf(own) === undefined;
  const isLiteral = !addedBy(own).some(isComputed);
  const expected = [
    undefined,
    environmentOf(own),
    ...removed.map(({ text }) => environmentWord(asWords(text))),
  ];
  const value = addedBy(own).find(
    ({ text }) => (isSharedJoin && isLiteral) || !expected.includes(environmentWord(asWords(text))),
  );
  if (value === undefined) return undefined;
  const message = t`This change replaces a variable in \`${writtenName(chain)}\` with a fixed value. Every environment that uses this line now joins the same members. Restore the variable.`;
  return { ...findingAt(own.source, JOIN_HARD_CODED, value.span, message), choices: restoring(own, value) };
}

/** A fix that restores the old value, if just one was replaced. A variable's quotes and brackets must be intact. */
function restoring(own: Edited, { span, lead }: StatedValue): ResolvedFix[] {
  const [old, ...more] = without(own.before, own.statement.values);
  if (old === undefined || more.length > 0 || addedBy(own).length > 1) return [];
  if (old.isComputed && old.lead !== lead) return [];
  const edits = [own.source.edit({ path: own.source.path, span, text: old.text })];
  return [{ title: t`Restore the committed value`, edits, isSafe: false }];
}

function writtenName({ source, statement }: ChainLink): string {
  return /[\w.:-]+(?=\W*$)/.exec(source.slice(statement.span))?.[0] ?? statement.name;
}
