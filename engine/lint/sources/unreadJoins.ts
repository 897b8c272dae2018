/** A safety net that finds the join lists that no reader understood. They prevent an all-clear. */
import { flattened } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import type { ConfigDocument } from "../model/assignments.ts";
import type { FileFacts, Fragment, UnreadLocation } from "../model/facts.ts";
import type { SourceText } from "../model/source.ts";
import { findBelow, nodeAt, overlaps, stringOf, type Span } from "../parse/tree.ts";
import { withoutCommentLines, type Script } from "./shell.ts";

const JOIN_LIST = new RegExp(
  [
    /-(?:retry-join(?:-wan)?|memberlist\.join|cluster\.(?:peer|join-addresses))(?:=| +(?:\\?["'$]|\d)|\\?["']\s*,\s*\\?["']|["']?\n\s*- )/, // -retry-join=…
    /\b(?:retry|start)_join(?:_wan)?\\?["']?[ \t]*\+?[:=][ \t]*(?:\[(?!\s*(?:\]|\{(?![{%])))|\$)/, // retry_join = […]
    /\b(?:join_members|additionalPeers):(?![ \t]*\[\s*\])/, // in YAML, unless empty
    /\/v1\/agent\/join\b/, // through the API
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);

/** `kubectl apply` keeps a copy of each object in an annotation. */
const APPLIED = /\blast-applied-configuration"?: (?:\|\n)?.*/g;

const SIGN_OF_JOIN =
  /\b(?:consul|nomad|serf)\b(?!-template)|(?:retry|start)[-_]?join|memberlist|join_members|cluster\.(?:peer|join)|ha_peers|additionalPeers/i;

/** Whether the file might contain a join. If not, its unread parts don't matter. */
export function mayHoldJoin({ text }: SourceText): boolean {
  return SIGN_OF_JOIN.test(text);
}

/** The first join list in the file that is neither among its settings nor in a comment. */
export function unreadJoins(
  { source, fragments, launches }: FileFacts,
  { comments, tooDeep }: Script,
): UnreadLocation[] {
  if (tooDeep[0] !== undefined && mayHoldJoin(source))
    return [{ at: tooDeep[0], what: t`this script is nested too deeply` }];

  const settings = [
    ...flattened(fragments, ({ assignments }) => assignments),
    ...launches.flatMap(({ lines, embedded }) => [
      ...embedded,
      ...lines.flatMap(({ lists, scalars }) => [...lists, ...scalars]),
    ]),
  ].filter(({ key }) => key.includes("join"));

  // Sorted backwards, so that `pop` drops the spans that the search has passed.
  const accounted: Span[] = [
    ...[...comments, ...settings.flatMap(({ at, entry }) => [at, entry])].map(({ span }) => span),
    ...[...source.text.matchAll(APPLIED)].map(({ 0: text, index }) => ({
      start: index,
      end: index + text.length,
    })),
  ].sort((a, b) => b.start - a.start);

  for (const { 0: text, index } of withoutCommentLines(source.text).matchAll(JOIN_LIST)) {
    const at = source.where(index, index + text.length);
    while ((accounted.at(-1)?.end ?? Infinity) < at.span.start) accounted.pop();
    // The value of a flag begins where the match ends.
    if ((accounted.at(-1)?.start ?? Infinity) > at.span.end)
      return [{ at, what: t`this join list has a form that Lanekeeper can't read`, join: "computed" }];
  }

  return [];
}

/** `command: agent -server oops -datacenter=fra`, of a container whose image doesn't say which program it runs. */
const AGENT_COMMAND =
  /(?<=^[ \t]{0,40}command:[ \t["']{1,9})agent\b.{0,1000}?[ "']--?(?:datacenter|bootstrap-expect|encrypt)\b/gm;

export function unreadCommands({ source, launches }: FileFacts): UnreadLocation[] {
  if (!source.text.includes("command:")) return [];
  const what = t`this command may start an agent, but couldn't be read`;
  return [...source.text.matchAll(AGENT_COMMAND)]
    .map(({ 0: text, index }) => ({
      at: source.where(index, index + text.length),
      what,
      isSkipped: true as const,
    }))
    .filter(({ at }) => !launches.some(({ lines }) => lines.some((line) => overlaps(line.at.span, at.span))));
}

/** Signs that a file in a computed language configures an agent. */
const SETS_UP = new RegExp(
  [
    /\bjsonencode\("(?:retry|start)_join"\)|\bformat\("--cluster\.peer=/, // Terraform
    /\b(?:retry_join|start_join|server_join|join_members)\b(?![ \t]*=[ \t]*(?:var|local)\.|(?<=retry_join)[ \t]*\{)/, // any language
    /services\.(?:consul|nomad|serf)(?![\w-])/, // Nix
    /\bclass[ \t]*\{[ \t]*['"]::?(?:consul|nomad)/, // Puppet
  ]
    .map(({ source }) => source)
    .join("|"),
);

/** The first match of `SETS_UP`, if nothing in the file could be read. */
export function unreadIn(source: SourceText, ...found: readonly (readonly unknown[])[]): UnreadLocation[] {
  const match = SETS_UP.exec(withoutCommentLines(source.text));
  // Terraform's modules have many variables of such names.
  if (source.path.endsWith(".tf") && !/^(?:jsonencode|format)/.test(match?.[0] ?? "")) return [];
  if (match === null || found.some((each) => each.length > 0)) return [];
  const at = source.where(match.index, match.index + match[0].length);
  const what = t`the settings of an agent are computed here`;
  return [/join|peer/.test(match[0]) ? { at, what, join: "computed" } : { at, what }];
}

/** Ansible's modules that change a part of a file. */
const EDITING_MODULE = /(?:^|\.)(?:win_)?(?:lineinfile|blockinfile|replace)$/;
const JOIN_SETTING = /(?:retry|start|server)[-_]join|join_members|memberlist\.join|cluster\.peer/;

/** Finds tasks that edit a join. Their text may be readable, but the agent that ends up with it is unknown. */
export function joinsInEdits(source: SourceText, document: ConfigDocument): readonly UnreadLocation[] {
  return findBelow(document.root, (task) => {
    const edits = task.entries.some(({ keys }) => EDITING_MODULE.test(keys[0]?.text ?? ""));
    if (!edits || !JOIN_SETTING.test(source.slice(task.span))) return undefined;

    const what = t`this task edits a join in an existing file`;
    return [{ at: document.locate(task.span), what, join: "computed" } as const];
  });
}

/** Finds unread join lists that are passed to a Terraform module outside the workspace. */
export function joinsOfRemoteModules(
  document: ConfigDocument,
  fragments: readonly Fragment[],
): UnreadLocation[] {
  return document.root.entries.flatMap(({ keys, value }) => {
    if (
      keys[0]?.text !== "module" ||
      value.kind !== "object" ||
      /^\.|vault/.test(stringOf(nodeAt(value, "source")) ?? "")
    )
      return [];

    const list = value.entries.find((entry) =>
      /(?:retry|start|auto)_join|join_members/.test(entry.keys[0]?.text ?? ""),
    );
    if (list === undefined || fragments.some(({ home }) => overlaps(home.span, list.span))) return [];

    return [
      {
        at: document.locate(list.span),
        what: t`this join list goes to a module that isn't in these files`,
        join: "computed",
      },
    ];
  });
}
