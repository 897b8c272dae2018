/** Notifies of merges and outages, even if they began before observing did. */
import * as vscode from "vscode";
import {
  copyNotice,
  edgeOfFinding,
  isIsolationNext,
  isTest,
  type FindingRow,
  type PoolView,
} from "../../engine/index.ts";
import type { Incident } from "../../engine/incidents/incident.ts";
import { startIn } from "../../engine/incidents/story.ts";
import { problemOf } from "../../engine/incidents/track.ts";
import { isCompared } from "../../engine/view/report/places.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { REMEDY_COMMANDS, STATUS_CLICK, UNMIX_COMMANDS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { interruptionFor, outageText, unannounced } from "./interruptions.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../workbench/settings.ts";
import { showWarning, withoutLinks } from "../workbench/showMessage.ts";

/** How long to wait before notifying, ms, so that the count includes all members of the other pool as they appear. */
const SETTLE_MS = 2_000;
/** Workspace state entry: ids of the pools with "Don't Show for This Pool". */
const QUIET_POOLS = "lanekeeper.quietPools";

export function registerNotices(services: Services, dashboards: Dashboards): vscode.Disposable {
  const { statuses, workspaceState: memento } = services;
  /** The merges that wait for their notification, and those that had one, by the id of their incident. */
  const settling: Incident[] = [];
  const announced = new Map<string, Incident>();

  const isWanted = (view: PoolView): boolean =>
    !isTest(view) && !memento.get<readonly string[]>(QUIET_POOLS, []).includes(view.info.id);
  const currentOf = (incident: Incident) => {
    const report = statuses.clusterOf(incident.watch)?.report;
    const live = report && problemOf(incident, report)?.live;
    return live === undefined ? [] : [{ incident, ...live }];
  };

  const announceMerges = (): void => {
    const merges = settling
      .splice(0)
      .flatMap(currentOf)
      .filter(({ view }) => isWanted(view));
    for (const { incident, view, finding } of unannounced(
      merges,
      [...announced.values()].flatMap(currentOf),
    )) {
      announced.set(incident.id, incident);
      void notify(view, finding, services, dashboards);
    }
  };

  return statuses.onIncident(({ cluster: { main, whole }, event }) => {
    if (event.kind === "ended") announced.delete(event.incident.id);
    if (!("problem" in event) || readSettings().mergeNotices !== "notify" || !whole || !isWanted(whole.own))
      return;

    const { incident, problem } = event;
    const interruption = interruptionFor(event);
    if (interruption === "merge" && settling.push(incident) === 1) setTimeout(announceMerges, SETTLE_MS);
    if (interruption === "nearMerge" && problem.live !== undefined)
      void warnBeforeMerge(problem.live.view, problem.live.finding, dashboards);
    if (interruption === "outage") {
      const { name = main.pool.name, story = [] } = statuses.get(main.pool.id) ?? {};
      announceOutage(outageText(problem, name, startIn(story, incident)));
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
  const act = isRulesNext ? t`Block Traffic…` : t`Separate Pools…`;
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
