/**
 * The rows of the *Remediation* view: runbooks with their steps, rule sets with their documents and members.
 * No VS Code here.
 */
import type { RunbookStatus, Journal } from "../../engine/index.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { CERTAINTY_LABELS, countText } from "../../webview/words.ts";
import type { RuleSetRecord } from "../unmix/ruleSets.ts";
import { KIND_LABELS } from "../unmix/runbookTexts.ts";
import type { BaseRow } from "./treeRow.ts";

/** What the row of a runbook is made from. */
export interface RunbookRowFacts {
  readonly journal: Journal;
  readonly status: RunbookStatus;
  readonly isAttached: boolean;
}

export interface RemediationRow extends BaseRow<
  "runbook" | "finished" | "alarm" | "done" | "current" | "ahead" | "rules" | "file" | "side" | "member"
> {
  readonly runbookId?: string;
  readonly ruleSetId?: string;
  /** Name of a file in the rule set. */
  readonly file?: string;
}

export function runbookRow({ journal, status, isAttached }: RunbookRowFacts): RemediationRow {
  const { id, kind, names, pool, certainty } = journal.case;
  const { current, alarm, steps } = status;
  const at = steps.findIndex(({ state }) => state === "current") + 1;
  const description =
    current === undefined
      ? t`done`
      : [
          ...(alarm === "" ? [] : [t`stop`]),
          t`${at} of ${steps.length}: ${current.title}`,
          ...(isAttached ? [] : [t`pool not observed`]),
        ].join(" · ");
  const label = kind === "lan-wan" ? pool : `${names.a} | ${names.b}`;
  return {
    id,
    runbookId: id,
    label,
    description,
    icon: current === undefined ? "finished" : alarm === "" ? "runbook" : "alarm",
    contextValue: current === undefined ? "runbook.finished" : "runbook.open",
    expansion: current === undefined ? "collapsed" : "expanded",
    tooltip: [
      t`Runbook ${id} of ${pool}: ${KIND_LABELS[kind]} (${CERTAINTY_LABELS[certainty]})`,
      ...(alarm === "" ? [] : [alarm]),
    ].join("\n"),
    children: steps.map((_, index) => stepRow(id, status, index)),
  };
}

function stepRow(runbookId: string, { steps, check, alarm }: RunbookStatus, index: number): RemediationRow {
  const found = steps[index];
  const state = found?.state ?? "ahead";
  const isCurrent = state === "current";
  const title = found?.step.title ?? "";
  const missing = isCurrent ? check.missing.slice(0, 10) : [];
  return {
    id: `${runbookId}/${index}`,
    runbookId,
    label: `${index + 1} ${textOf(title)}`,
    description: isCurrent ? textOf(check.progress) : state === "done" ? t`done` : "",
    icon: isCurrent && alarm !== "" ? "alarm" : state,
    contextValue: `runbookStep.${state}`,
    tooltip: [
      `${textOf(title)}: ${textOf(found?.step.why ?? "")}`,
      t`Done when ${found?.step.doneWhen ?? ""}`,
      ...(isCurrent && alarm !== "" ? [alarm] : []),
      ...missing.map((each) => textOf(each)),
    ].join("\n\n"),
  };
}

/** At most this many members of a side get a row. */
const MEMBERS_MAX = 100;

export function ruleSetRow(set: RuleSetRecord): RemediationRow {
  const { id, names, firewallFormat, policyId, revision, statements, pool, folder } = set;
  const label = `${names.a} | ${names.b}`;
  return {
    id: `set/${id}`,
    ruleSetId: id,
    label,
    description: `${firewallFormat} · ${stateText(set)}`,
    icon: isHolding(set) ? "finished" : (set.isolation?.open ?? 0) > 0 ? "alarm" : "rules",
    contextValue: set.files.some(({ name }) => name === "undo.sh") ? "ruleSet.undo" : "ruleSet",
    expansion: "collapsed",
    tooltip: [
      t`Rule set ${policyId}, revision ${revision}, of ${pool}: ${statements} rules`,
      ...(folder === "" ? [] : [t`saved in ${folder}`]),
      t`Lanekeeper doesn't know whether these rules are active. Run Verify Isolation to check.`,
    ].join("\n\n"),
    children: [
      ...set.files.map(({ name }) => fileRow(id, name)),
      ...(["a", "b"] as const).map((side) => sideRow(set, side)),
    ],
  };
}

/** Such as `draft`, `exported`, or `verified, 118 of 120 blocked`. */
function stateText({ folder, isolation }: RuleSetRecord): string {
  if (isolation === undefined) return folder === "" ? t`draft` : t`exported`;
  const { blocked, pairs, isConfirmed } = isolation;
  return isConfirmed
    ? t`verified, ${blocked} of ${pairs} blocked`
    : t`doesn't count yet, ${blocked} of ${pairs} blocked`;
}

function isHolding({ isolation }: RuleSetRecord): boolean {
  return isolation?.isConfirmed === true && isolation.pairs > 0 && isolation.blocked === isolation.pairs;
}

function fileRow(ruleSetId: string, name: string): RemediationRow {
  return {
    id: `set/${ruleSetId}/file/${name}`,
    ruleSetId,
    file: name,
    label: name,
    description: "",
    icon: "file",
    contextValue: "ruleSetFile",
    tooltip: t`Open ${name}`,
  };
}

function sideRow({ id, names, members }: RuleSetRecord, side: "a" | "b"): RemediationRow {
  const all = members[side];
  const shown = all.slice(0, MEMBERS_MAX).map((member, index): RemediationRow => ({
    id: `set/${id}/${side}/${index}`,
    ruleSetId: id,
    label: member.name,
    description: member.ip === "" ? t`no known address, so not blocked` : member.ip,
    icon: "member",
    contextValue: "ruleSetMember",
    tooltip: member.name,
  }));
  return {
    id: `set/${id}/${side}`,
    ruleSetId: id,
    label: names[side],
    description:
      all.length > MEMBERS_MAX
        ? t`${all.length} members, first ${MEMBERS_MAX} shown`
        : countText(all.length, "member"),
    icon: "side",
    contextValue: "ruleSetSide",
    expansion: "collapsed",
    tooltip: t`Side ${side.toUpperCase()}`,
    children: shown,
  };
}
