/**
 * The commands of a generated rule set: open it, verify it, copy its undo script, or remove it from the list.
 */
import { sidesTitle } from "../../engine/view/text/groupNames.ts";
import * as vscode from "vscode";
import {
  fromStoredMember,
  namesOfSplit,
  rosterOfView,
  splitMembers,
  type SideKey,
} from "../../engine/index.ts";
import { knownMergesIn } from "../../engine/view/report/report.ts";
import { isClean } from "../../engine/view/separation/knownMerge.ts";
import { t } from "../../webview/l10n.ts";
import { REMEDY_COMMANDS } from "../contributions.ts";
import { NeedsFirst } from "../workbench/log.ts";
import type { Sessions } from "../pools/sessions.ts";
import { chooseOne, askInDialog, showStatusMessage } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";
import type { Click } from "./click.ts";
import { confirmRanges } from "./grantAccess.ts";
import type { RuleSetRecord, RuleSets } from "./ruleSets.ts";
import { chooseSides, chooseView, onClick, withAllAssigned, type Observed } from "./sides.ts";
import { verifyIsolation } from "./verifyIsolation.ts";

export function registerRuleSetCommands({ sessions, statuses, ruleSets, reports }: Services): void {
  onClick(REMEDY_COMMANDS.verifyIsolation, (click) =>
    click.kind === "ruleSet"
      ? verifySet(sessions, ruleSets, find(ruleSets, click.id))
      : verifySides({ sessions, statuses }, click),
  );

  onClick(REMEDY_COMMANDS.openSetFile, async (click) => {
    const set = await pick(ruleSets, click);
    const wanted = click.kind === "ruleSet" ? click.file : undefined;
    const file = set?.files.find(({ name }) => wanted === undefined || name === wanted);
    if (file !== undefined) await reports.openFile(file);
  });

  onClick(REMEDY_COMMANDS.copyUndo, async (click) => {
    const set = await pick(ruleSets, click);
    if (set === undefined) return;
    const undo = set.files.find(({ name }) => name === "undo.sh");
    if (undo === undefined)
      throw new Error(t`There is no undo script for ${set.firewallFormat}. Remove the added rules by hand.`);
    if (!(await mayUndo(statuses, set))) return;
    await vscode.env.clipboard.writeText(undo.text);
    showStatusMessage(t`Copied undo.sh of ${set.policyId}`);
  });

  onClick(REMEDY_COMMANDS.removeSet, async (click) => {
    const set = await pick(ruleSets, click);
    if (set !== undefined) await forget(ruleSets, set);
  });
}

/** Asks first while the pool's merge isn't known to be undone. */
async function mayUndo(statuses: Services["statuses"], { poolId }: RuleSetRecord): Promise<boolean> {
  const report = statuses.clusterOf(poolId)?.report;
  const isUnclean = (report === undefined ? [] : knownMergesIn(report)).some(
    ({ separation, isSaidClean, cure }) =>
      isSaidClean !== true && cure?.isCleaned !== true && ![separation.near, separation.far].every(isClean),
  );
  if (!isUnclean) return true;

  const detail = t`Without the rules, the pools merge again, unless each side has force-left the other.`;
  return askInDialog(t`The two sides aren't known to be clean.`, detail, t`Copy Undo Anyway`);
}

/** Verifies the sides that were clicked or chosen. The result isn't stored. */
async function verifySides(observed: Observed, click: Click): Promise<void> {
  const { sessions } = observed;
  const poolId = (await chooseView(observed, click))?.info.id;
  if (poolId === undefined) return;
  // Observing the pool again changes member ids, so clicked members would be lost.
  if (click.kind !== "members") await confirmRanges(sessions, poolId);
  const subject = await chooseSides(observed, "poolId" in click ? click : { kind: "pool", poolId });
  const session = subject === undefined ? undefined : sessions.get(subject.view.info.id);
  const sides = subject && (await withAllAssigned(rosterOfView(subject.view), subject.sides));
  if (subject === undefined || session === undefined || sides === undefined) return;
  const { members, kind } = rosterOfView(subject.view);
  const split = splitMembers(members, sides);
  const names = namesOfSplit(sides, split, kind);
  const verification = (await loadTools()).poolVerification(() => session.view ?? subject.view, split);
  await verifyIsolation(session, verification, { names, hasTimer: false });
}

async function verifySet(sessions: Sessions, ruleSets: RuleSets, set: RuleSetRecord): Promise<void> {
  if (set.poolId === "")
    throw new Error(
      t`These rules were written from config files. To verify them, observe the pool, then verify isolation between its two sides.`,
    );

  await confirmRanges(sessions, set.poolId);
  const session = sessions.get(set.poolId);
  if (session === undefined) throw new Error(t`Observe ${set.pool} first. Its members have to be asked.`);

  const { planIsolation } = await loadTools();
  const membersOf = (side: SideKey) =>
    set.members[side].map((member) => fromStoredMember(member, session.pool.kind));
  const plan = planIsolation({
    a: membersOf("a"),
    b: membersOf("b"),
    apart: [],
    unassigned: [],
    contested: [],
  });

  await verifyIsolation(
    session,
    { plan },
    {
      ...set,
      record: (results, isConfirmed) => ruleSets.recordVerification(set.id, results, isConfirmed),
    },
  );
}

async function forget(ruleSets: RuleSets, { id, policyId }: RuleSetRecord): Promise<void> {
  const question = t`Remove rule set ${policyId} from this list?`;
  const detail = t`Rules on hosts and saved files stay as they are. undo.sh still removes the rules.`;
  if (await askInDialog(question, detail, t`Remove`)) await ruleSets.remove(id);
}

/** The rule set that was clicked, the only one, or the one that the user picks. */
async function pick(ruleSets: RuleSets, click: Click): Promise<RuleSetRecord | undefined> {
  if (click.kind === "ruleSet") return find(ruleSets, click.id);
  const all = ruleSets.list();
  if (all.length === 0)
    throw new NeedsFirst(t`No rule sets yet.`, t`Block Traffic…`, REMEDY_COMMANDS.generateFirewall);
  return chooseOne(all, t`Which rule set?`, ({ names, firewallFormat, pool }) => ({
    label: sidesTitle(names),
    description: firewallFormat,
    detail: pool,
  }));
}

function find(ruleSets: RuleSets, id: string): RuleSetRecord {
  const set = ruleSets.get(id);
  if (set === undefined) throw new Error(t`This rule set was removed.`);
  return set;
}
