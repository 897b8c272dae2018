/** The rows of runbooks and of generated firewall rules. No VS Code here. */
import { sidesTitle } from "../../engine/view/text/groupNames.ts";
import { series, momentText, rulesState, type Journal, type RunbookStatus } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { CERTAINTY_LABELS } from "../../webview/words.ts";
import { REMEDY_COMMANDS, UNMIX_COMMANDS } from "../contributions.ts";
import type { RuleSetRecord } from "../unmix/ruleSets.ts";
import { kindLabel } from "../unmix/runbookTexts.ts";
import type { TreeRow } from "./treeRow.ts";

/** What the row of a runbook is made from. */
export interface RunbookRowFacts {
  readonly journal: Journal;
  readonly status: RunbookStatus;
  readonly isAttached: boolean;
}

export function runbookRow({ journal, status, isAttached }: RunbookRowFacts): TreeRow {
  const { id, kind, names, pool, certainty } = journal.case;
  const { current, alarm, steps } = status;
  const at = steps.findIndex(({ state }) => state === "current") + 1;
  const description =
    current === undefined
      ? t`done`
      : [
          ...(alarm === "" ? [] : [t`stop`]),
          ...(isAttached ? [] : [t`pool not observed`]),
          t`${at} of ${steps.length}: ${current.title}`,
        ].join(" · ");

  return {
    id,
    poolId: "",
    runbookId: id,
    label: kind === "lan-wan" ? t`Separate LAN and WAN of ${pool}` : t`Separate ${sidesTitle(names)}`,
    description,
    icon: current === undefined || alarm === "" ? "runbook" : "problem",
    contextValue: current === undefined ? "runbook.finished" : "runbook.open",
    click: [UNMIX_COMMANDS.openRunbook, { runbookId: id }],
    tooltip: [
      t`Runbook ${id} of ${pool}: ${kindLabel(kind)} (${CERTAINTY_LABELS[certainty]})`,
      ...(alarm === "" ? [] : [alarm]),
    ].join("\n"),
  };
}

/** The rules that a runbook wrote itself, once they are in place. Those that the user brought along have a `ruleSetRow`. */
export function runbookRulesRows({ journal }: RunbookRowFacts): TreeRow[] {
  const { id, names, firewallFormat, givenRules } = journal.case;
  const progress = givenRules === undefined ? rulesText(journal) : undefined;
  if (progress === undefined) return [];

  return [
    {
      id: `${id}/rules`,
      poolId: "",
      label: t`Rules ${sidesTitle(names)}`,
      description: `${progress} · ${firewallFormat}`,
      icon: "rules",
      contextValue: "rules",
      click: [UNMIX_COMMANDS.openRunbook, { runbookId: id }],
      tooltip: t`Their runbook has recorded that they were ${progress}.`,
    },
  ];
}

/** At most this many members of a side are named. */
const MEMBERS_MAX = 100;

export function ruleSetRow(set: RuleSetRecord, runbooks: readonly RunbookRowFacts[], nowMs: number): TreeRow {
  const { id, names, firewallFormat, policyId, revision, statements, pool, folder, files } = set;
  const row = { poolId: "", ruleSetId: id, description: "" };

  const progress = progressOf(set, runbooks);

  const fileRows = files.map(({ name }): TreeRow => ({
    ...row,
    id: `set/${id}/file/${name}`,
    label: name,
    icon: "file",
    contextValue: "file",
    click: [REMEDY_COMMANDS.openSetFile, { ruleSetId: id, file: name }],
  }));
  const sideRows = (["a", "b"] as const).map((side): TreeRow => ({
    ...row,
    id: `set/${id}/${side}`,
    label: names[side],
    description: membersText(set.members[side]),
    icon: "group",
    contextValue: "side",
  }));

  return {
    ...row,
    id: `set/${id}`,
    label: t`Rules ${sidesTitle(names)}`,
    description: `${progress ?? stateText(set, nowMs)} · ${firewallFormat}`,
    icon: (set.isolation?.open ?? 0) > 0 ? "problem" : "rules",
    contextValue: files.some(({ name }) => name === "undo.sh") ? "ruleSet.undo" : "ruleSet",
    expansion: "collapsed",
    tooltip: [
      t`Rule set ${policyId}, revision ${revision}, of ${pool}: ${statements} rules`,
      ...(folder === "" ? [] : [t`saved in ${folder}`]),
      progress === undefined
        ? t`Lanekeeper doesn't know whether these rules are active. Run Verify Isolation to check.`
        : t`Their runbook has recorded that they were ${progress}.`,
    ].join("\n\n"),
    children: [...fileRows, ...sideRows],
  };
}

/** What the runbook that leads on from these very rules has recorded; undefined before they are in place. */
function progressOf({ files }: RuleSetRecord, runbooks: readonly RunbookRowFacts[]): string | undefined {
  const { journal } =
    runbooks.find((each) => JSON.stringify(each.journal.case.givenRules) === JSON.stringify(files)) ?? {};
  return journal && rulesText(journal);
}

function rulesText(journal: Journal): string | undefined {
  const state = rulesState(journal);
  return state && { applied: t`applied`, kept: t`kept`, removed: t`removed` }[state];
}

/** Shows when the rules were verified, because they may have changed since. */
function stateText({ folder, isolation }: RuleSetRecord, nowMs: number): string {
  if (isolation === undefined) return folder === "" ? t`not verified` : t`exported`;
  const { blocked, pairs, isConfirmed, atMs } = isolation;
  return isConfirmed
    ? t`${blocked} of ${pairs} pings blocked at ${momentText(atMs, nowMs)}`
    : t`doesn't count yet, ${blocked} of ${pairs} blocked`;
}

/** Those that the rules can't block come first. */
function membersText(members: RuleSetRecord["members"]["a"]): string {
  const names = [
    ...members.filter(({ ip }) => ip === "").map(({ name }) => t`${name} (no known address, so not blocked)`),
    ...members.filter(({ ip }) => ip !== "").map(({ name }) => name),
  ];
  return t`${series(names, MEMBERS_MAX)}`;
}
