/**
 * The command *Force-Leave Commands…*: one line for one failed member, a script for more, or the reason why
 * it can't work yet.
 */
import * as vscode from "vscode";
import { rosterOfView } from "../../engine/index.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { REMEDY_COMMANDS, UNMIX_COMMANDS } from "../contributions.ts";
import { openDocument } from "../documents.ts";
import { NeedsFirst } from "../log.ts";
import { askInNotification, showStatusMessage } from "../quickInput.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../settings.ts";
import { loadTools } from "../tools.ts";
import type { Click } from "./click.ts";
import { chooseSides, onClick, withAllAssigned } from "./sides.ts";

export function registerForceLeave(services: Services): void {
  onClick(REMEDY_COMMANDS.generateForceLeave, (click) => generateForceLeave(services, click));
}

async function generateForceLeave({ sessions }: Services, click: Click): Promise<void> {
  const chosen = await chooseSides(sessions, click);
  if (chosen === undefined) return;
  const { view } = chosen;
  const roster = rosterOfView(view);
  const tools = await loadTools();
  if (roster.kind === "ring") throw new Error(textOf(tools.RING_WAY));
  const sides = await withAllAssigned(roster, chosen.sides);
  if (sides === undefined) return;
  const { leaveBatchSize: batchSize, leavePauseSeconds: pauseSeconds } = readSettings();
  const { plan, sets, onlyName, obstacle } = tools.requestForceLeave({ roster, view }, sides, {
    batchSize,
    pauseSeconds,
  });
  const ready = sets.filter(({ targets }) => targets.length > 0);
  if (obstacle !== "")
    throw new NeedsFirst(obstacle, t`Separate Pools…`, UNMIX_COMMANDS.start, [{ poolId: view.info.id }]);
  const [refused] = sets.flatMap((set) => set.refused);
  if (ready.length === 0 && refused !== undefined)
    throw new Error(t`${refused.name} can't be force-left: ${refused.reason}. ${refused.advice}`);
  if (onlyName !== undefined) return offerLine(tools.forceLeaveLine(plan, onlyName));
  // The script to run first is opened last, so that it is in front.
  for (const file of ready.flatMap((set) => tools.forceLeaveFiles(plan, set)).reverse())
    await openDocument(file);
}

async function offerLine(line: string): Promise<void> {
  // A notification turns `[text](command:…)` into a link, and the line has a name from the network.
  const shown = line.replaceAll("](", "] (");
  if (
    !(await askInNotification(
      t`If the member is gone for good, run this on a live agent: ${shown}`,
      t`Copy Command`,
    ))
  )
    return;
  await vscode.env.clipboard.writeText(line);
  showStatusMessage(t`Copied the force-leave command`);
}
