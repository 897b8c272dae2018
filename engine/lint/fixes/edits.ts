/**
 * Builds and applies the text edits of quick fixes, in the syntax of the edited file: HCL, JSON, YAML or a
 * command line. Comments, whitespace and commas elsewhere stay unchanged. Each edit declares what it changes,
 * and `verifyFixes.ts` rejects a fix that changes anything else.
 */
import { withoutPort } from "../../base/hostPort.ts";
import { unreachable } from "../../base/assert.ts";
import type { Fix, SettingChange, TextEdit } from "../finding.ts";
import type { Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import type { Scalar, SettingLocation, Location } from "../model/source.ts";
import type { Texts } from "../rule.ts";

interface Range {
  readonly start: number;
  readonly end: number;
}

/** The value of a setting or of a join entry, with its location. */
type Written = Pick<SettingLocation, "at"> & ({ readonly value: unknown } | { readonly text: string });

/** Replaces the value. */
export function setValue(written: Written, value: Scalar, texts: Texts): TextEdit {
  const { path, span } = written.at;
  const from = "value" in written ? String(written.value) : written.text;
  return {
    path,
    span,
    text: formatValue(String(value), written.at, texts),
    changes: [{ kind: "values", from: [from], to: [String(value)] }],
  };
}

/** Replaces a gossip key with the one in another setting. */
export function copyKey(
  to: SettingLocation,
  from: SettingLocation,
  fleet: Pick<Fleet, "text" | "textAt">,
): TextEdit {
  return setValue({ at: to.at, text: fleet.textAt(to.at) }, fleet.textAt(from.at), fleet);
}

/** Gives the address another port, or none. */
export function setPort(join: Join, port: number | undefined): TextEdit {
  const { path, span } = join.at;
  const host = withoutPort(join.text);
  const behind = port === undefined ? "" : `:${port}`;
  return {
    path,
    span: { start: span.end - (join.text.length - host.length), end: span.end },
    text: behind,
    changes: [{ kind: "values", from: [join.text], to: [`${host}${behind}`] }],
  };
}

/** Renames a setting or flag. `flag` is the new name in its flag form. */
export function rename(origin: SettingLocation, key: string, texts: Texts, flag = key): TextEdit {
  const where = nameOf(origin, texts);
  const isFlag = texts.text(where.path)[where.span.start - 1] === "-";
  return { ...where, text: isFlag ? flag : key, changes: [{ kind: "renamed", key }] };
}

/** Removes a whole setting or flag with its comma, and with its line if nothing else is on it. */
export function removeEntry({ entry: { path, span } }: SettingLocation, texts: Texts): TextEdit {
  return { path, span: removal(texts.text(path), span), text: "", changes: [{ kind: "removed" }] };
}

/** Removes one address from its list, or the whole setting or flag if it holds no other. */
export function removeJoin(join: Join, texts: Texts): TextEdit {
  const { path, span } = isAllOfEntry(join, texts) ? join.entry : join.at;
  const changes: SettingChange[] = [{ kind: "values", from: [join.text], to: [] }];
  return { path, span: removal(texts.text(path), span), text: "", changes };
}

/** Whether the address is the only value of its setting or flag. */
function isAllOfEntry({ at, inList }: Join, texts: Texts): boolean {
  if (inList === undefined) return true;
  const text = texts.text(at.path);
  const others = text.slice(inList.span.start, at.span.start) + text.slice(at.span.end, inList.span.end);
  return /^[\s,[\]"'-]*$/.test(others);
}

/**
 * Inserts a new setting before another one: HCL or JSON, with a line of its own or without; or a flag before
 * a flag.
 */
export function addBefore(
  { entry, written }: SettingLocation,
  key: string,
  value: string,
  texts: Texts,
): TextEdit {
  const { path, span } = entry;
  const text = texts.text(path);
  const { start } = withQuotes(text, span);
  const before = text.slice(text.lastIndexOf("\n", start - 1) + 1, start);

  const changes: SettingChange[] = [{ kind: "values", from: [], to: [value], key }];
  const insert = (added: string): TextEdit => ({ path, span: { start, end: start }, text: added, changes });

  if (written.startsWith("-")) {
    const flag = `-${key}`;
    if (/^[ \t]*-[ \t]+$/.test(before)) return insert(`"${flag}=${value}"\n${before}`);
    return insert(`${flag}=${/^[\w.:/@+=-]+$/.test(value) ? value : `"${value}"`} `);
  }

  const isJson = /^"[^"]*"\s*:/.test(text.slice(span.start, span.end));
  const setting = isJson ? `"${key}": ${JSON.stringify(value)},` : `${key} = ${JSON.stringify(value)}`;
  const gap = isJson && before.trim() !== "" ? " " : `\n${/^\s*/.exec(before)?.[0] ?? ""}`;
  return insert(`${setting}${gap}`);
}

/**
 * Inserts settings before the given one, each on its own line, and nested in `newParents`. No edits if the given
 * setting doesn't start a line.
 */
export function addYamlSettings(
  { path, span }: Location,
  settings: readonly (readonly [key: string, value: string])[],
  texts: Texts,
  newParents: readonly string[] = [],
): TextEdit[] {
  const text = texts.text(path);
  const indent = text.slice(text.lastIndexOf("\n", span.start - 1) + 1, span.start);
  if (indent.trim() !== "" || settings.length === 0) return [];

  const line = (depth: number, entry: string): string => `${"  ".repeat(depth)}${entry}\n${indent}`;
  const lines = [
    ...newParents.map((key, depth) => line(depth, `${key}:`)),
    ...settings.map(([key, value]) =>
      line(newParents.length, `${key}: ${isPlain(value) ? value : JSON.stringify(value)}`),
    ),
  ];

  const at = { start: span.start, end: span.start };
  const changes = settings.map(([key, value]) => ({ kind: "values", from: [], to: [value], key }) as const);
  return [{ path, span: at, text: lines.join(""), changes }];
}

/**
 * Rules that may report after a WAN join is added, because the two datacenters aren't ready for federation.
 */
export const REVEALED_BY_WAN_JOIN: readonly string[] = [
  "encryption-key-differs-in-federation",
  "primary-datacenter-mismatch",
  "allowed-cidrs-exclude-own-pool",
];

type JoinKey = "retry_join" | "retry_join_wan";

/**
 * Moves a join entry to the other pool's list, next to `beside` if that is in the same file. Without a port,
 * the default port applies.
 */
export function moveJoin(
  join: Join,
  to: JoinKey,
  { port, beside }: { readonly port?: number | undefined; readonly beside?: Location | undefined },
  texts: Texts,
): TextEdit[] {
  const { path } = join.at;
  const address = port === undefined ? withoutPort(join.text) : `${withoutPort(join.text)}:${port}`;
  const moved = (key: string): SettingChange[] => [{ kind: "values", from: [join.text], to: [address], key }];
  const ported = address === join.text ? [] : [{ ...setPort(join, port), changes: [] }];

  switch (join.source) {
    case "command": {
      const { start } = join.entry.span;
      const edit = { path, span: { start, end: start }, text: "-wan ", changes: moved("start_join_wan") };
      return [edit, ...ported];
    }
    case "flag":
      return [{ ...rename(join, to, texts, to.replaceAll("_", "-")), changes: moved(to) }, ...ported];
    case "setting": {
      if (beside === undefined || beside.path !== path) {
        if (isAllOfEntry(join, texts)) return [{ ...rename(join, to, texts), changes: moved(to) }, ...ported];
        return [addList(join, to, address, texts), removeJoin(join, texts)];
      }

      const start = beside.span.start + 1;
      const changes: SettingChange[] = [{ kind: "values", from: [], to: [address], key: to }];
      // If the other items are on separate lines, the new one gets its own line too.
      const line = /^\n[ \t]*/.exec(texts.text(path).slice(start))?.[0];
      const item = JSON.stringify(address);
      const isEmpty = /^\[\s*\]$/.test(texts.text(path).slice(beside.span.start, beside.span.end));
      const withSeparator = line === undefined ? `${item}, ` : `${line}${item},`;
      const text = isEmpty ? item : withSeparator;
      return [{ path, span: { start, end: start }, text, changes }, removeJoin(join, texts)];
    }
    default:
      return unreachable(join.source);
  }
}

/** The agent's list of that name in the join's file, even if it is empty. */
export function listBeside(join: Join, key: JoinKey, { settings }: Agent): Location | undefined {
  return settings.history(key).findLast(({ node, at }) => node.kind === "list" && at.path === join.at.path)
    ?.at;
}

function addList(origin: SettingLocation, key: string, address: string, texts: Texts): TextEdit {
  const edit = addBefore(origin, key, address, texts);
  const item = JSON.stringify(address);
  return { ...edit, text: edit.text.replace(item, () => `[${item}]`) };
}

/** Writes several addresses, or one, in place of a join entry; a setting that must be a list becomes one. */
export function replaceJoin(join: Join, addresses: readonly string[], texts: Texts): TextEdit | undefined {
  const { path, span } = join.at;
  const text = texts.text(path);
  const changes: SettingChange[] = [{ kind: "values", from: [join.text], to: addresses }];
  const whole = withQuotes(text, span);
  const isQuoted = whole.start < span.start;
  if (join.source !== "setting" || (join.inList !== undefined && addresses.length === 1))
    return addresses.length === 1 ? { path, span, text: addresses.join(), changes } : undefined;
  if (!isQuoted) return undefined;
  const quote = text.charAt(whole.start);
  const items = addresses.map((address) => `${quote}${address}${quote}`);
  if (join.inList === undefined) return { path, span: whole, text: `[${items.join(", ")}]`, changes };
  const line = text.slice(text.lastIndexOf("\n", whole.start - 1) + 1, whole.start);
  const isYamlItem = /^[ \t]*-[ \t]+$/.test(line);
  return { path, span: whole, text: items.join(isYamlItem ? `\n${line}` : ", "), changes };
}

/** The name of the setting or flag, without quotes and dashes. */
function nameOf({ entry: { path, span } }: SettingLocation, texts: Texts): Location {
  const raw = texts.text(path).slice(span.start, span.end);
  const [before = "", name = ""] = /^(\\?["']?-{0,2})([\w-]+)/.exec(raw)?.slice(1) ?? [];
  const start = span.start + before.length;
  return { path, span: { start, end: start + name.length } };
}

/** Whether the value needs no quoting or escaping in any supported syntax. */
function isPlain(value: string): boolean {
  return /^[\w./][\w.:/@+=-]*$/.test(value) && !value.endsWith(":");
}

/** The value as it must be written at this location: quoted if it needs quotes and there are none yet. */
function formatValue(value: string, { path, span }: Location, texts: Texts): string {
  if (isPlain(value)) return value;
  const text = texts.text(path);
  const before = text.slice(text.lastIndexOf("\n", span.start - 1) + 1, span.start);
  const quote = openQuote(before);
  if (quote === '"') return JSON.stringify(value).slice(1, -1);
  // A flag that is an item of a YAML list is one argument, even if it contains spaces.
  return quote !== undefined || /^[ \t]*-[ \t]+-[\w-]+=$/.test(before) ? value : JSON.stringify(value);
}

/** The quote character that is still open at the end of `before`, if any. */
function openQuote(before: string): string | undefined {
  let open: string | undefined;
  for (const [token] of before.matchAll(/\\.|["']/g)) {
    if (open === undefined && token.length === 1) open = token;
    else if (open === token) open = undefined;
  }
  return open;
}

function withQuotes(text: string, { start, end }: Range): Range {
  const quote = text[start - 1];
  const isQuoted = (quote === '"' || quote === "'") && text[end] === quote;
  return isQuoted ? { start: start - 1, end: end + 1 } : { start, end };
}

/**
 * The range to delete for an item, setting or flag: with its quotes, its comma, and its line if nothing else
 * is on it.
 */
function removal(text: string, range: Range): Range {
  const { start, end } = withItemDash(text, withQuotes(text, range));
  const item = withComma(text, start, end);
  const lines = withLine(text, item);
  if (lines !== item || item.start !== start || item.end !== end) return lines;
  // Between other words, remove one of the two surrounding spaces.
  const isBetweenWords = /[ \t]$/.test(text.slice(0, start)) && /^(?:\s|["']|$)/.test(text.slice(end));
  return isBetweenWords ? { start: start - 1, end } : item;
}

/** Extends the range by the `- ` of a YAML item. */
function withItemDash(text: string, { start, end }: Range): Range {
  const line = text.lastIndexOf("\n", start - 1) + 1;
  const token = /^[ \t]*(-[ \t]+)$/.exec(text.slice(line, start))?.[1] ?? "";
  return { start: start - token.length, end };
}

/** Extends the range by the comma after it, or by the one before it at the end of a list. */
function withComma(text: string, start: number, end: number): Range {
  const behind = /^[ \t]*,[ \t]*/.exec(text.slice(end, end + 80))?.[0].length;
  if (behind !== undefined) return { start, end: end + behind };
  const isLast = /^\s*[\]}]/.test(text.slice(end));
  const before = isLast ? /,\s*$/.exec(text.slice(0, start))?.[0].length : undefined;
  return before === undefined ? { start, end } : { start: start - before, end };
}

/**
 * Extends the range to whole lines if they contain only whitespace and a comment besides. If the last line of
 * a continued command is removed, the `\` before it is removed too.
 */
function withLine(text: string, range: Range): Range {
  const { start, end } = range;
  const line = text.lastIndexOf("\n", start - 1) + 1;
  const after = /^[ \t]*(?:\\|(?:#|\/\/)[^\n]*)?(?:\n|$)/.exec(text.slice(end))?.[0];
  if (text.slice(line, start).trim() !== "" || after === undefined) return range;
  const token = /[ \t]*\\\n$/.exec(text.slice(Math.max(0, line - 80), line))?.[0];
  if (token !== undefined && !after.includes("\\")) return { start: line - token.length, end };
  return { start: line, end: end + after.length };
}

// Applies quick fixes to texts. A fix is applied whole or not at all; of two that overlap, the first wins.

export interface FixedTexts {
  /** Only the files that changed. */
  readonly texts: ReadonlyMap<string, string>;
  readonly applied: readonly Fix[];
  /** Fixes that overlap an applied fix, and wait for the next round. */
  readonly postponed: number;
}

/** `textOf` gives a file's present text; a fix for a missing file is postponed. */
export function applyFixes(fixes: readonly Fix[], textOf: (path: string) => string | undefined): FixedTexts {
  const accepted = new Map<string, TextEdit[]>();
  const applied: Fix[] = [];

  for (const fix of fixes) {
    const { edits } = fix;
    const fresh = edits.filter(
      (edit) => !(accepted.get(edit.path) ?? []).some((other) => isSame(edit, other)),
    );
    const fits = fresh.every((edit) => {
      const text = textOf(edit.path);
      if (text === undefined || edit.span.end > text.length) return false;
      return !(accepted.get(edit.path) ?? []).some((other) => collides(edit, other));
    });
    if (!fits) continue;

    applied.push(fix);
    for (const edit of fresh) accepted.set(edit.path, [...(accepted.get(edit.path) ?? []), edit]);
  }

  const texts = new Map<string, string>();
  for (const [path, edits] of accepted) texts.set(path, applyEdits(textOf(path) ?? "", edits));
  return { texts, applied, postponed: fixes.length - applied.length };
}

/** Applies edits that do not overlap, in any order. */
export function applyEdits(text: string, edits: readonly TextEdit[]): string {
  let result = text;
  const fromTheEnd = edits.toSorted((a, b) => b.span.start - a.span.start || b.span.end - a.span.end);
  for (const { span, text: inserted } of fromTheEnd) {
    result = result.slice(0, span.start) + inserted + result.slice(span.end);
  }
  return result;
}

/** Two findings may ask for the very same change, such as deleting one line. */
function isSame(a: TextEdit, b: TextEdit): boolean {
  return a.span.start === b.span.start && a.span.end === b.span.end && a.text === b.text;
}

/** Two insertions at the same offset collide too, because their order would be arbitrary. */
function collides({ span: a }: TextEdit, { span: b }: TextEdit): boolean {
  return (a.start < b.end && b.start < a.end) || a.start === b.start;
}
