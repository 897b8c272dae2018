/**
 * Shows a VS Code notification when an observed gossip pool has accidentally merged with another, is about to, or has an
 * outage, even if that began before Lanekeeper started observing. An outage reads "Outage in ams. First signs at 10:36:02."
 *
 * It listens to the events of incidents (troubles that are tracked from first symptom to recovery), and
 * `interruptions.ts` decides which of them deserve a notification. Test clusters and pools that the user has muted
 * get none.
 */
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
import { startIn } from "../../engine/incidents/journal.ts";
import { problemOf } from "../../engine/incidents/track.ts";
import { isCompared } from "../../engine/view/report/places.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { REMEDY_COMMANDS, STATUS_CLICK, UNMIX_COMMANDS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { interruptionFor, outageText, unannounced } from "./interruptions.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../workbench/settings.ts";
import { showWarning, withoutLinks } from "../workbench/showMessage.ts";

/**
 * How long a merge's notification is delayed, so that its count includes the other pool's members that are still
 * arriving.
 */
const SETTLE_MS = 2_000;
/** The key in the workspace state for the ids of the pools that the user has muted with "Don't Show for This Pool". */
const QUIET_POOLS = "lanekeeper.quietPools";

export function registerNotices(services: Services, dashboards: Dashboards): vscode.Disposable {
  const { statuses, workspaceState: memento } = services;
  /** The merge incidents whose notification is waiting for `SETTLE_MS` to pass. */
  const settling: Incident[] = [];
  /** The open merge incidents that have had their notification, by incident id. */
  const announced = new Map<string, Incident>();

  const isWanted = (view: PoolView): boolean =>
    !isTest(view) && !memento.get<readonly string[]>(QUIET_POOLS, []).includes(view.info.id);
  /**
   * Looks the incident up in its cluster's latest health report. Returns a list of one, with the diagnosis (`finding`) and
   * the pool's state (`view`), or an empty list if the report doesn't have it.
   */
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
    // Skip events without a problem, and those of test clusters and muted pools. Skip all if notifications are off.
    if (!("problem" in event) || readSettings().mergeNotices !== "notify" || !whole || !isWanted(whole.own))
      return;

    const { incident, problem } = event;
    const interruption = interruptionFor(event);
    if (interruption === "merge" && settling.push(incident) === 1) setTimeout(announceMerges, SETTLE_MS);
    if (interruption === "nearMerge" && problem.live !== undefined)
      void warnBeforeMerge(problem.live.view, problem.live.finding, dashboards);
    if (interruption === "outage") {
      const { name = main.pool.name } = statuses.get(main.pool.id) ?? {};
      // Without a member list, only the asked pool is known to be out, and not each datacenter in its cluster's name.
      const place = whole.own.count === 0 ? main.pool.name : name;
      announceOutage(outageText(problem, place, startIn(statuses.logOf(main.pool.id).open, incident)));
    }
  });
}

/** "Show" is a link in the text, because a button would keep the notification on screen until it is dismissed. */
function announceOutage(message: string): void {
  void vscode.window.showErrorMessage(`${withoutLinks(message)} [${t`Show`}](command:${STATUS_CLICK})`);
}

async function warnBeforeMerge({ info }: PoolView, { sentence }: FindingRow, dashboards: Dashboards) {
  const show = t`Show`;
  const chosen = await showWarning(`${info.name}: ${textOf(sentence)}`, show);
  if (chosen === show) await dashboards.open(info.id, { page: "overview" });
}

/**
 * Shows the notification for a merge, with the config line that caused it if that is known, and runs the chosen
 * button.
 */
async function notify(
  view: PoolView,
  merge: FindingRow,
  { statuses, remediations: { causes }, workspaceState: memento }: Services,
  dashboards: Dashboards,
): Promise<void> {
  const show = t`Show`;
  // Offer firewall rules only if blocking traffic is safe now and the two sides are known. Otherwise offer the
  // runbook, which separates the pools step by step.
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
