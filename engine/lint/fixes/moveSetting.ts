/** The fixes for a wrong name: rename the setting, or move it into the block where the agent reads it. */
import { t } from "../../base/message.ts";
import type { Fix, SettingChange, TextEdit } from "../finding.ts";
import type { Agent, GossipProduct } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import { stringOf } from "../parse/tree.ts";
import type { RuleReport, Texts } from "../rule.ts";
import { flagOf } from "../settings/flags.ts";
import { movedTo, type WrongName } from "../settings/names.ts";
import { blockOf, nameOf } from "../settings/setting.ts";
import { removeEntry, rename } from "./edits.ts";

const FIXES_MAX = 4;

export function wrongNameFixes(
  { kind, assignment, meant }: WrongName,
  agent: Agent,
  texts: Texts,
): Pick<RuleReport, "fix" | "choices"> {
  // A removed setting's successor takes another kind of value.
  if (kind === "removed") return {};
  const [fix, ...choices] = meant
    .slice(0, FIXES_MAX)
    .flatMap((path) => fixOf(assignment, path, agent, texts) ?? []);
  return fix === undefined ? {} : { fix, choices };
}

/** No fix if the flag's value, or its lack of one, doesn't suit the flag that was meant. */
export function wrongFlagFix(
  wrong: Assignment,
  product: GossipProduct,
  meant: string,
  texts: Texts,
): Pick<RuleReport, "fix"> {
  const { key, kind } = flagOf(product, meant) ?? { key: "", kind: "unread" };
  const value = stringOf(wrong.node) ?? "";
  if ((kind === "switch") !== /^(?:true|false)$/.test(value)) return {};

  const changes: SettingChange[] = key === "" ? [] : [{ kind: "values", from: [], to: [value], key }];
  const edits = [{ ...rename(wrong, meant, texts), changes }];
  return { fix: { title: t`Change it to -${meant}`, edits, isSafe: false, reveals: "any" } };
}

function fixOf(setting: Assignment, path: string, { settings }: Agent, texts: Texts): Fix | undefined {
  const neighbors = settings.all.filter(
    ({ document, from }) => document === setting.document && from === "file",
  );
  // An agent may refuse a name that is written twice.
  if (neighbors.some(({ key }) => key === path)) return undefined;

  const isRenamed = blockOf(path) === blockOf(setting.key);
  const [edit, ...more] = isRenamed
    ? [rename(setting, nameOf(path), texts)]
    : moveEdits(setting, path, neighbors, texts);
  if (edit === undefined) return undefined;

  const changes = movedTo(path, setting, neighbors)
    .filter(({ node }) => node.kind !== "object")
    .map(({ key }): SettingChange => ({ kind: "renamed", key }));
  const move = blockOf(path) === "" ? t`Move it to the top level` : t`Move it into ${blockOf(path)}`;
  return {
    title: isRenamed ? t`Change it to ${nameOf(path)}` : move,
    edits: [{ ...edit, changes }, ...more],
    isSafe: false,
    reveals: "any",
  };
}

/** Uses as much of the path as the file already has, because Consul refuses a block that is written twice. */
function moveEdits(
  setting: Assignment,
  path: string,
  neighbors: readonly Assignment[],
  texts: Texts,
): TextEdit[] {
  const { path: file, span } = setting.entry;
  const text = texts.text(file);
  if (setting.isVerbatim !== true) return [];

  const block = neighbors.findLast(({ key, node }) => node.kind === "object" && path.startsWith(`${key}.`));
  const missing = path.split(".").slice(block?.key.split(".").length ?? 0, -1);
  const isJson = /^\s*\{/.test(setting.document.text);
  const entry = text.slice(span.start, span.end).replaceAll(`\n${indentAt(text, span.start)}`, "\n");
  const wrapped = missing.reduceRight(
    (inner, name) => `${isJson ? `"${name}":` : name} {${indented(`\n${inner}`, "  ")}\n}`,
    entry,
  );

  if ((block?.key ?? "") === blockOf(setting.key))
    return [{ path: file, span, text: indented(wrapped, indentAt(text, span.start)) }];

  const insertAt = (start: number, added: string): TextEdit[] => [
    { path: file, span: { start, end: start }, text: indented(added, indentAt(text, start)) },
    { ...removeEntry(setting, texts), changes: [] },
  ];
  const first = neighbors.find(({ key }) => blockOf(key) === (block?.key ?? ""));
  if (first !== undefined) return insertAt(first.entry.span.start, `${wrapped}${isJson ? "," : ""}\n`);
  return block === undefined ? [] : insertAt(block.at.span.start + 1, indented(`\n${wrapped}`, "  "));
}

function indentAt(text: string, offset: number): string {
  return /^[ \t]*/.exec(text.slice(text.lastIndexOf("\n", offset - 1) + 1, offset))?.[0] ?? "";
}

/** Indents all lines but the first. */
function indented(text: string, indent: string): string {
  return text.replaceAll("\n", `\n${indent}`);
}
