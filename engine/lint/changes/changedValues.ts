/**
 * Compares the values that lead to a join with those of a base commit. It finds the edit that gives one
 * environment another's value, or all environments the same one. What it doesn't find proves nothing.
 */
import { addTo, changeBetween, groupBy, memoize, memoizeByText } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import { findingAt, JOIN_HARD_CODED, VALUE_COPIED } from "../config/ruleNames.ts";
import type { FindingLocation, LintFinding, ResolvedFix } from "../finding.ts";
import { isPlaceholderAddress } from "../model/placeholder.ts";
import { environmentWord, siteOf } from "../model/site.ts";
import { SourceText } from "../model/source.ts";
import { statementsOf, type StatedValue, type ConfigStatement } from "./statements.ts";
import { findChains, type ChainLink } from "./referenceChains.ts";

type Placed = Pick<ChainLink, "source" | "statement">;

/** A statement as it is now, and what it said in the base commit. */
interface Edited extends Placed {
  readonly before: readonly StatedValue[];
}

/** Folders, files and keys that tell the machines of one cluster apart, not environments. */
const MACHINE = /server|client|agent|worker|master|node|host|leader|follower|bootstrap|^\d+$/i;

/** These run side by side in one environment, and refuse each other's members. */
const NEIGHBOR = /^(?:consul|nomad|vault)$/i;

/** Files that are for one host or one job, so that their names say nothing of environments. */
const NOT_OF_ENVIRONMENT = /(?:^|\/)(?:host_vars|playbooks|tasks|handlers|bin|scripts)\//;

/** A Terraform reference, which has the same value throughout a file. */
const REFERENCE = /^(?:var|local|module|data)\.[\w.-]+$/;

export class ChangedValues {
  private readonly edits = memoize((source: SourceText): ReadonlyMap<ConfigStatement, Edited> => {
    const before = this.sourceBefore(source.path);
    return before === undefined
      ? new Map()
      : compare(source, before.saved === source.saved ? source : before);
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
    const chains = changed.length === 0 ? new Map<ConfigStatement, ChainLink>() : findChains(sources);
    const byValue = new Map<string, ChainLink[]>();
    for (const link of chains.values())
      for (const { text } of link.statement.values) addTo(byValue, text, link);
    return changed.flatMap((own) => {
      const chain = chains.get(own.statement);
      if (chain === undefined) return [];
      return this.firstCopy(own, chain, byValue) ?? hardCodedJoin(own, chain) ?? [];
    });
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

  private sourceBefore(path: string): SourceText | undefined {
    const text = this.base.get(path);
    if (text !== undefined && !this.sources.has(path)) this.sources.set(path, new SourceText(path, text));
    return this.sources.get(path);
  }
}

/** Pairs each statement with its version in the base commit. New statements are left out. */
function compare(source: SourceText, base: SourceText): Map<ConfigStatement, Edited> {
  const byKey = (each: SourceText) =>
    groupBy(statementsOf(each), ({ name, within, branch }) => [...within, branch, name].join("\n"));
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

/** Whether the value could identify a cluster. Booleans, numbers and a machine's own address are alike everywhere. */
function isTelling({ text }: StatedValue): boolean {
  return !/^(?:\W*|\d+|true|false|yes|no|null|none|localhost|127\.0\.0\.1|0\.0\.0\.0)(?::\d+)?$/i.test(text);
}

/** Whether each had a value that the other lacked. */
function differed(one: Edited, other: Edited): boolean {
  return (
    without(other.before, one.before).some(isTelling) &&
    (one.before.length === 0 || without(one.before, other.before).length > 0)
  );
}

/** Whether both are the same variable in two environments. In one file, it is enough that both feed the same name. */
function areCounterparts(one: ChainLink, other: ChainLink): boolean {
  if (withoutEnvironment(one.name) === withoutEnvironment(other.name)) return areTwoEnvironments(one, other);
  if (one.source !== other.source || one.next === undefined || other.next === undefined) return false;
  return one.next.name === other.next.name && areTwoEnvironments(one.next, other.next);
}

function areTwoEnvironments(one: Placed, other: Placed): boolean {
  const own = environmentOf(one);
  const theirs = environmentOf(other);
  if (own !== undefined || theirs !== undefined) return own !== theirs;
  if (one.source === other.source && one.statement.branch !== other.statement.branch)
    return !MACHINE.test(testedValue(one.statement) + testedValue(other.statement));
  // Recognize environments with unfamiliar names, such as `sites/live` and `sites/trial`, by a difference of one word
  // in their paths and keys. Within one file, an extra word counts too, as in `mesh` and `mesh-spare`.
  const here = wordsOfPlace(one);
  const there = wordsOfPlace(other);
  const words = [...here, ...there].filter((word) => here.has(word) !== there.has(word));
  const areValues = one.source === other.source || !NOT_OF_ENVIRONMENT.test(one.source.path);
  const isOneWord =
    here.size === there.size ? words.length === 2 : words.length === 1 && one.source === other.source;
  const areNeighbors = words.every((word) => NEIGHBOR.test(word));
  return areValues && isOneWord && !areNeighbors && !words.some((word) => MACHINE.test(word));
}

const wordsOfPlace = memoize(
  ({ source, statement: { within, name } }: Placed) =>
    new Set([source.path, ...within, name].join(" ").match(/[a-z\d]+/gi)),
);

/** `"qa"` of `stage == "qa"`. */
function testedValue({ branch }: ConfigStatement): string {
  return branch.replace(/.*=(?!\W*(?:true|false|yes|no|\d)\W*$)/i, "");
}

/** The statement's environment. If its name, condition, keys and path name several, the innermost wins. */
const environmentOf = memoize(({ source: { path }, statement }: Placed) => {
  const words = [...statement.within, testedValue(statement), statement.name]
    .reverse()
    .map((each) => environmentWord(asWords(each)));
  const site = siteOf(path, new Set());
  return (
    words.find((word) => word !== undefined) ?? environmentWord(path) ?? (site === "" ? undefined : site)
  );
});

function namesEnvironmentOf(text: string, other: Edited): boolean {
  const word = environmentWord(asWords(text));
  return word !== undefined && word === environmentOf(other);
}

function asWords(text: string): string {
  return text.replace(/\W/g, "-");
}

const withoutEnvironment = memoizeByText(5_000, (name) =>
  name
    .split("_")
    .filter((word) => environmentWord(word) === undefined)
    .join("_"),
);

/** The finding for a copied value. It quotes no values, since any of them may be a secret. */
function findingOf(
  own: Edited,
  value: StatedValue,
  other: FindingLocation,
  chain: ChainLink,
  shownPath: (path: string) => string,
): LintFinding {
  const links: ChainLink[] = [];
  for (let link = chain.next; link !== undefined; link = link.next) links.push(link);
  const last = links.at(-1);

  const describe = ({ path, line }: FindingLocation): string => `${shownPath(path)}:${line}`;
  const same = t`\`${writtenName(chain)}\` now says what ${describe(other)} says`;
  const setting = last?.source.locate(last.statement.span);
  const message =
    setting === undefined
      ? t`${same}. Before this change, they differed.`
      : t`${same}, and it leads to the ${chain.goal} at ${describe(setting)}.`;

  const related = links.map((link) => ({
    ...link.source.locate(link.statement.span),
    message: t`goes into \`${writtenName(link)}\``,
  }));
  return {
    ...findingAt(own.source, VALUE_COPIED, value.span, message),
    related: [{ ...other, message: t`the other environment's value` }, ...related],
    choices: restoring(own, value),
  };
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
