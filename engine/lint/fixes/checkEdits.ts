/**
 * Checks the edits of a fix against one file: the file must still parse, the agent's settings must change
 * exactly as declared, and the surrounding text must mean the same as before.
 */
import { readFacts } from "../sources/readFacts.ts";
import { applyEdits } from "./edits.ts";
import { folderOf } from "../fileNames.ts";
import type { SettingChange, TextEdit } from "../finding.ts";
import type { Agent } from "../model/agent.ts";
import { Assignments, type Assignment } from "../model/assignments.ts";
import type { FileFacts } from "../model/facts.ts";
import type { Fleet } from "../model/fleet.ts";
import { SourceText } from "../model/source.ts";
import { languageOf, parseConfig } from "../parse/language.ts";
import { parseShell, wordText } from "../parse/shell.ts";
import { overlaps, type ConfigNode, type Span } from "../parse/tree.ts";

/** A parsed file before any edit, reused for all fixes that are tried on it. */
export interface ParsedFile {
  readonly source: SourceText;
  /** Whether the file, and every config embedded in it, parses without errors. */
  readonly isWhole: boolean;
  readonly settings: readonly Setting[];
  /** Two views of the file: the scalars of its tree, and its words as a shell splits them. */
  readonly parts: readonly (readonly Part[])[];
}

interface Setting {
  readonly key: string;
  readonly value: string;
}

/** A scalar with the keys above it, or a shell word with the command that it belongs to. */
interface Part {
  readonly text: string;
  readonly span: Span;
  readonly keys: readonly Span[];
  readonly within: string;
  readonly command: number;
}

export function readForEdits(source: SourceText): ParsedFile {
  const { facts, isBroken } = readFacts(source);
  const assignments = allAssignments(facts);
  return {
    source,
    isWhole: !isBroken && embeddedTexts(assignments, source).every(parses),
    settings: settingsOf(assignments),
    parts: [scalarsOf(source), wordsOf(source)],
  };
}

/** Whether the edits, all in this file, make the declared changes and no others. */
export function changesAsDeclared(before: ParsedFile, edits: readonly TextEdit[], isTyping = false): boolean {
  if (!before.isWhole && !(isTyping && suitsBrokenFile(before.source, edits))) return false;
  const after = readForEdits(new SourceText(before.source.path, applyEdits(before.source.text, edits)));
  if (before.isWhole && !after.isWhole) return false;
  const changes = edits.flatMap((edit) => edit.changes ?? []);
  const removed = without(before.settings, after.settings);
  const added = without(after.settings, before.settings);
  if (!accountForChanges(changes, removed, added)) return false;
  return before.parts.every((parts, index) => keepsOtherParts(edits, parts, after.parts[index] ?? []));
}

/** A broken file may hide a setting, so none is added. And only in HCL does the parser read on reliably. */
function suitsBrokenFile({ path, text }: SourceText, edits: readonly TextEdit[]): boolean {
  return languageOf(path, text) === "hcl" && edits.every((edit) => newKeys(edit).length === 0);
}

function allAssignments({ fragments, launches }: FileFacts): Assignment[] {
  return [
    // What a chart adds by itself isn't written in the file.
    ...fragments.flatMap(({ assignments }) => assignments).filter(({ written }) => written !== "chart"),
    ...launches.flatMap(({ lines, embedded }) => [
      ...lines.flatMap(({ lists, scalars }) => [...lists, ...scalars]),
      ...embedded,
    ]),
  ];
}

/** The configs that are embedded in strings of the file. */
function embeddedTexts(assignments: readonly Assignment[], source: SourceText): string[] {
  const texts = new Set(assignments.map(({ document }) => document.text));
  return [...texts].filter((text) => text !== "" && text !== source.text);
}

function parses(text: string): boolean {
  return parseConfig("", text, /^\s*\{/.test(text) ? "json" : "hcl").problems.length === 0;
}

/** Each value once, though several agents may read it. */
function settingsOf(assignments: readonly Assignment[]): Setting[] {
  const found = new Map<string, Setting>();
  for (const assignment of assignments) {
    const { key, entry } = assignment;
    for (const { value } of new Assignments([assignment]).list(key)) {
      const text = value.known ? String(value.value) : value.text;
      found.set(`${key}\n${entry.span.start}\n${value.at.span.start}\n${text}`, { key, value: text });
    }
  }
  return [...found.values()];
}

function without(settings: readonly Setting[], others: readonly Setting[]): Setting[] {
  const left = [...others];
  return settings.filter((setting) => take(left, setting) === undefined);
}

/** Removes and returns the first setting with that value, and with that key if one is given. */
function take(
  settings: Setting[],
  { key, value }: { readonly key?: string | undefined; readonly value: string },
): Setting | undefined {
  const at = settings.findIndex(
    (setting) => setting.value === value && (key === undefined || setting.key === key),
  );
  return at === -1 ? undefined : settings.splice(at, 1)[0];
}

/** Whether the declared changes account for every removed and every added setting. */
function accountForChanges(changes: readonly SettingChange[], removed: Setting[], added: Setting[]): boolean {
  const rest = changes.filter((change) => change.kind !== "values");
  for (const change of changes) {
    if (change.kind !== "values") continue;
    let { key } = change;
    // A value that is in both `from` and `to` was neither removed nor added.
    for (const value of change.from.filter((each) => key !== undefined || !change.to.includes(each))) {
      const found = take(removed, { value });
      if (found === undefined) return false;
      key ??= found.key;
    }
    for (const value of change.to.filter((each) => change.key !== undefined || !change.from.includes(each)))
      if (take(added, { key, value }) === undefined) return false;
  }

  for (const change of rest) {
    const key = removed[0]?.key;
    const own = removed.filter((setting) => setting.key === key);
    for (const { value } of own) {
      take(removed, { key, value });
      if (change.kind === "renamed" && take(added, { key: change.key, value }) === undefined) return false;
    }
  }

  return removed.length === 0 && added.length === 0;
}

function scalarsOf({ path, text }: SourceText): Part[] {
  const language = languageOf(path, text);
  if (language === undefined) return [];

  const found: Part[] = [];
  const visit = (node: ConfigNode, within: string, keys: readonly Span[]): void => {
    if (node.kind === "list") for (const item of node.items) visit(item, within, keys);
    else if (node.kind === "object") {
      for (const entry of node.entries) {
        const names = entry.keys.map((key) => key.text).join(" ");
        // Without its last setting, a chart's block is empty, and the chart's own join list applies.
        if (entry.value.kind === "null" && names === "memberlistConfig") continue;
        visit(entry.value, `${within}/${names}`, [...keys, ...entry.keys.map(({ span }) => span)]);
      }
    } else {
      let value = "";
      if (node.kind === "unknown") value = node.text;
      else if (node.kind !== "null") value = `${node.kind} ${node.value}`;
      found.push({ text: value, span: node.span, keys, within, command: 0 });
    }
  };

  parseConfig(path, text, language).roots.forEach((root, index) => visit(root, String(index), []));
  return found;
}

function wordsOf(source: SourceText): Part[] {
  return parseShell(source.text, { ignoresHeredocs: true }).commands.flatMap(({ words, output }, command) =>
    words
      .concat(output ?? [])
      .map((word) => ({ text: wordText(word), span: word.span, keys: [], within: "", command })),
  );
}

/**
 * Whether every part outside the edits is unchanged, under the same keys or in the same command, and no part
 * was added.
 */
function keepsOtherParts(
  edits: readonly TextEdit[],
  before: readonly Part[],
  after: readonly Part[],
): boolean {
  const sorted = edits.toSorted((a, b) => a.span.start - b.span.start || a.span.end - b.span.end);
  const written: Span[] = [];
  let shift = 0;
  for (const { span, text } of sorted) {
    written.push({ start: span.start + shift, end: span.start + shift + text.length });
    shift += text.length - (span.end - span.start);
  }

  const offsetAfter = (offset: number): number =>
    sorted.reduce(
      (now, { span, text }) => (span.end <= offset ? now + text.length - (span.end - span.start) : now),
      offset,
    );

  const afterByStart = new Map(after.map((part) => [part.span.start, part]));
  const originals = new Map<Part, Part>();
  for (const part of before) {
    if (sorted.some(({ span }) => overlaps(part.span, span))) continue;
    const now = afterByStart.get(offsetAfter(part.span.start));
    if (now?.text === part.text && now.within === part.within) originals.set(now, part);
    else if (!sorted.some(({ span }) => [part.span, ...part.keys].some((own) => touches(own, span))))
      return false;
  }

  const isNew = (part: Part): boolean =>
    !originals.has(part) &&
    !written.some((span) => [part.span, ...part.keys].some((own) => touches(own, span)));
  if (after.some(isNew)) return false;

  // Neighbors must share a command exactly if they did before.
  const pairs = [...originals];
  return pairs.every(([now, part], index) => {
    const [previousNow, previous] = pairs[index - 1] ?? [now, part];
    return (previousNow.command === now.command) === (previous.command === part.command);
  });
}

function touches(one: Span, other: Span): boolean {
  return one.start <= other.end && other.start <= one.end;
}

/** Whether the edit adds a setting that the agent already has. */
export function isSettingTaken(
  edit: TextEdit,
  fleet: Fleet,
  filesIn: (folder: string) => readonly ParsedFile[],
): boolean {
  const keys = newKeys(edit);
  if (keys.length === 0) return false;

  const owners = fleet.agents.filter((agent) => isIn(edit, agent));
  const taken = owners.flatMap(({ settings }) => keys.flatMap((key) => settings.history(key)));
  if (taken.some(({ from }) => from !== "intended")) return true;

  const beside = filesIn(folderOf(edit.path));
  const own = keysOf(beside.find(({ source }) => source.path === edit.path));
  return beside.some((file) => {
    const { path } = file.source;
    const others = keysOf(file);
    if (path === edit.path || !keys.some((key) => others.has(key))) return false;

    // The files of one agent don't repeat settings, so a file that does belongs to another agent.
    const isOthers = fleet.agents.some(({ files, isClosed }) => isClosed && files.includes(path));
    return !isOthers && own.isDisjointFrom(others);
  });
}

/** List settings are merged, so adding one again is no duplicate. */
const LIST = /join|cidrs$/;

function newKeys({ changes = [] }: TextEdit): string[] {
  return changes.flatMap((change) => {
    const isNew = change.kind === "renamed" || (change.kind === "values" && change.from.length === 0);
    return isNew && change.key !== undefined && !LIST.test(change.key) ? [change.key] : [];
  });
}

function isIn({ path, span }: TextEdit, { files, settings }: Agent): boolean {
  if (!files.includes(path)) return false;
  return [...settings.keys()]
    .flatMap((key) => settings.history(key))
    .some(({ entry }) => entry.path === path && touches(entry.span, span));
}

function keysOf(file: ParsedFile | undefined): ReadonlySet<string> {
  return new Set(file?.settings.map(({ key }) => key));
}
