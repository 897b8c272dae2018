/**
 * Shows one notification per merge and per outage, however many pools and findings show it, even if it began
 * before observing did.
 */
import * as vscode from "vscode";
import {
  copyNotice,
  edgeOfFinding,
  isIsolationNext,
  isTest,
  type FindingRow,
  type PoolView,
} from "../engine/index.ts";
import { isCompared, liveAmong } from "../engine/view/report/places.ts";
import type { Report } from "../engine/view/report/report.ts";
import { t, textOf } from "../webview/l10n.ts";
import { REMEDY_COMMANDS, STATUS_CLICK, UNMIX_COMMANDS } from "./contributions.ts";
import type { Dashboards } from "./dashboard/dashboards.ts";
import { keyOf, Merges, Outages, outageText } from "./alarms.ts";
import type { Services } from "./services.ts";
import { readSettings } from "./settings.ts";
import { showWarning, withoutLinks } from "./showMessage.ts";

/** How long to wait before notifying, ms, so that the count includes all members of the other pool as they appear. */
const SETTLE_MS = 2_000;
/** Workspace state entry: ids of the pools with "Don't Show for This Pool". */
const QUIET_POOLS = "lanekeeper.quietPools";

export function registerNotices(services: Services, dashboards: Dashboards): vscode.Disposable {
  const { statuses, workspaceState: memento } = services;
  const warned = new Set<string>();
  const merges = new Merges();
  const outages = new Outages();
  let settling: NodeJS.Timeout | undefined;

  const isWanted = (view: PoolView): boolean =>
    !isTest(view) && !memento.get<readonly string[]>(QUIET_POOLS, []).includes(view.info.id);
  const clusters = () => statuses.clusters.filter(({ whole }) => whole !== undefined && isWanted(whole.own));
  const reports = (): Report[] => clusters().map(({ report }) => report);

  const announceReusedAddresses = ({ problems }: Report): void => {
    for (const problem of liveAmong(problems)) {
      const { view, finding } = problem.live;
      const isWarning = finding.kind === "reusedAddress" && finding.certainty !== "possible";
      if (!isWarning || !isWanted(view) || warned.has(keyOf(problem))) continue;
      warned.add(keyOf(problem));
      void warnBeforeMerge(view, finding, dashboards);
    }
  };

  const announceMerges = (): void => {
    settling = undefined;
    for (const { live } of liveAmong(merges.takeNew(reports())))
      if (isWanted(live.view)) void notify(live.view, live.finding, services, dashboards);
  };

  return statuses.onChange(() => {
    if (readSettings().mergeNotices !== "notify") return;
    if (merges.hasUnseen(reports())) settling ??= setTimeout(announceMerges, SETTLE_MS);

    for (const { main, report } of clusters()) {
      announceReusedAddresses(report);
      for (const outage of outages.newIn(main.pool.id, report, Date.now()))
        announceOutage(outageText(outage, main.pool.name, Date.now()));
    }
  });
}

/** It has a link instead of a button, which would keep it on screen. */
function announceOutage(message: string): void {
  void vscode.window.showErrorMessage(`${withoutLinks(message)} [${t`Show`}](command:${STATUS_CLICK})`);
}

async function warnBeforeMerge({ info }: PoolView, { sentence }: FindingRow, dashboards: Dashboards) {
  const show = t`Show`;
  const chosen = await showWarning(`${info.name}: ${textOf(sentence)}`, show);
  if (chosen === show) await dashboards.open(info.id, { page: "overview" });
}

async function notify(
  view: PoolView,
  merge: FindingRow,
  { statuses, remediations: { causes }, workspaceState: memento }: Services,
  dashboards: Dashboards,
): Promise<void> {
  const show = t`Show`;
  // If isolating now would do harm, offer the runbook in place of firewall rules.
  const isRulesNext = isIsolationNext(view, merge) && !isCompared({ view, finding: merge });
  const act = isRulesNext ? t`Firewall Rules…` : t`Separate Pools…`;
  const never = t`Don't Show for This Pool`;
  const isLikely = merge.certainty === "likely";
  const message = isLikely ? t`Likely merged: ${merge.sentence}` : textOf(merge.sentence);

  const [line] = causes.of(view.info.id)?.lines ?? [];
  const cause = line === undefined ? "" : t`${line.path}:${line.line} joins the two.`;
  const text = [message, copyNotice(view), cause].filter((part) => part !== "").join(" ");
  const chosen = await showWarning(text, show, act, never);

  if (chosen === show)
    await dashboards.open(statuses.get(view.info.id)?.partOf ?? view.info.id, { page: "overview" });
  else if (chosen === act) {
    const poolId = view.info.id;
    const edge = edgeOfFinding(view, merge)?.id;
    const sides = edge === undefined ? { members: merge.members } : { edge };
    if (isRulesNext)
      await vscode.commands.executeCommand(REMEDY_COMMANDS.generateFirewall, { poolId, ...sides });
    else await vscode.commands.executeCommand(UNMIX_COMMANDS.start, { poolId });
  } else if (chosen === never) {
    const quiet = memento.get<readonly string[]>(QUIET_POOLS, []);
    await memento.update(QUIET_POOLS, [...new Set([...quiet, view.info.id])]);
  }
}
