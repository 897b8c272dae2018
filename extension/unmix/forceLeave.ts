/**
 * The command *Force-Leave…*: the dashboard's list of commands for failed clients, one line for a member that
 * needs more thought, scripts for two sides, or the reason why it can't work yet.
 */
import * as vscode from "vscode";
import {
  memberRow,
  rosterOfView,
  stateOf,
  type MemberState,
  type MemberRef,
  type PoolView,
} from "../../engine/index.ts";
import { suspectedMerge } from "../../engine/view/report/report.ts";
import { refusalText } from "../../engine/view/separation/mayForceLeave.ts";
import { isTest } from "../../engine/view/pool/poolView.ts";
import { t, textOf } from "../../webview/l10n.ts";
import type { SheetSubject } from "../../webview/protocol.ts";
import { COMMANDS, REMEDY_COMMANDS, UNMIX_COMMANDS } from "../contributions.ts";
import { openDocument } from "../workbench/documents.ts";
import { NeedsFirst } from "../workbench/log.ts";
import { pickOne, showStatusMessage } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../workbench/settings.ts";
import { showInformation } from "../workbench/showMessage.ts";
import { loadTools } from "../tools.ts";
import { onlyMerge, type Click } from "./click.ts";
import { chooseSides, chooseView, onClick, withAllAssigned } from "./sides.ts";
import type { TestCluster } from "../testClusters/testCluster.ts";

export function registerForceLeave(services: Services): void {
  onClick(REMEDY_COMMANDS.generateForceLeave, (click) => generateForceLeave(services, click));
}

async function generateForceLeave(services: Services, click: Click): Promise<void> {
  const view = await chooseView(services, click);
  if (view === undefined) return;
  if (rosterOfView(view).kind === "ring") throw new Error(textOf((await loadTools()).RING_WAY));

  const sheet = await cleanUpFor(services, view, click);
  if (sheet !== undefined)
    return vscode.commands.executeCommand(COMMANDS.openDashboard, { poolId: view.info.id, sheet });

  const place = await chooseMember(services, view, click);
  if (place === "sides")
    await openScripts(services, "poolId" in click ? click : { kind: "pool", poolId: view.info.id });
  else if (place !== undefined) await offerLine(services, place);
}

/** Undefined unless this is an ordinary cleanup: of a selection, or of clients that get a command without a question. */
async function cleanUpFor(
  { statuses }: Services,
  view: PoolView,
  click: Click,
): Promise<SheetSubject | undefined> {
  const poolId = view.info.id;
  const { whole, report } = statuses.clusterOf(poolId) ?? {};
  if (whole === undefined || report === undefined || suspectedMerge(report) !== undefined) return undefined;
  if (click.kind !== "members" && click.kind !== "pool" && click.kind !== "palette") return undefined;

  const members =
    click.kind === "members"
      ? [...click.members.map((member) => ({ poolId, member })), ...(click.elsewhere ?? [])]
      : undefined;
  const sheet: SheetSubject = { kind: "cleanUp", ...(members && { members }) };
  if (members !== undefined && members.length > 1) return sheet;

  // In a test cluster, the line for one member comes with a button that applies it.
  if (isTest(view)) return undefined;
  return (await loadTools()).cleanUpSheet(whole, report, members).groups.length > 0 ? sheet : undefined;
}

/** The member that was clicked, or a failing one that the user picks. Undefined if the user cancelled. */
async function chooseMember(
  services: Services,
  view: PoolView,
  click: Click,
): Promise<MemberRef | "sides" | undefined> {
  if (click.kind === "members") {
    const [id, ...more] = click.members;
    return id === undefined || more.length > 0 ? "sides" : { view, id };
  }
  if ((click.kind !== "pool" && click.kind !== "palette") || onlyMerge(view) !== undefined) return "sides";

  const whole = services.statuses.clusterOf(view.info.id)?.whole;
  const isWhole = whole?.own.info.id === view.info.id;
  const inCluster = (isWhole ? placesOf(whole.view, "failed").map(({ id }) => whole.placeOf(id)) : []).filter(
    (place) => !place.view.info.isForwarded,
  );
  const candidates = [inCluster, placesOf(view, "failed"), placesOf(view, "suspect")];
  const failed = candidates.find((places) => places.length > 0) ?? [];
  if (failed.length <= 1) return failed[0] ?? "sides";

  const items = failed.map((place) => {
    const { name, address } = memberRow(place.view, place.id);
    return { label: name, description: address, place };
  });
  const side = { label: t`All Members of One Side…`, place: "sides" as const };
  return (await pickOne([side, ...items], { placeHolder: t`Which failed member is gone for good?` }))?.place;
}

function placesOf(view: PoolView, state: MemberState): MemberRef[] {
  return [...Array(view.count).keys()].flatMap((id) =>
    stateOf(view.columns.state[id]) === state ? [{ view, id }] : [],
  );
}

function needsRunbook(text: string, { info }: PoolView): NeedsFirst {
  return new NeedsFirst(text, t`Separate Pools…`, UNMIX_COMMANDS.start, [{ poolId: info.id }]);
}

async function openScripts(services: Services, click: Click): Promise<void> {
  const chosen = await chooseSides(services, click);
  if (chosen === undefined) return;

  const { view } = chosen;
  const roster = rosterOfView(view);
  const tools = await loadTools();
  const sides = await withAllAssigned(roster, chosen.sides);
  if (sides === undefined) return;

  const { leaveBatchSize: batchSize, leavePauseSeconds: pauseSeconds } = readSettings();
  const { plan, sets, obstacle } = tools.requestForceLeave(
    { roster, view, report: services.statuses.clusterOf(view.info.id)?.report },
    sides,
    {
      batchSize,
      pauseSeconds,
    },
  );
  const ready = sets.filter(({ targets }) => targets.length > 0);

  const cluster = testClusterAround(services, view);
  if (cluster !== undefined && sides.rest !== undefined && ready.length > 0) {
    const names = ready.flatMap(({ targets }) => targets.map(({ name }) => name));
    return offerToApply(cluster, view, names, t`Force-leave ${names.join(", ")}?`);
  }

  if (obstacle !== "") throw needsRunbook(obstacle, view);
  const [refused] = sets.flatMap((set) => set.refused);
  if (ready.length === 0 && refused !== undefined) throw new Error(refusalText(refused.name, refused));

  // The script to run first is opened last, so that it is in front.
  for (const file of ready.flatMap((set) => tools.forceLeaveFiles(plan, set)).reverse())
    await openDocument(file);
}

async function offerLine(services: Services, { view, id }: MemberRef): Promise<void> {
  const leave = (await loadTools()).leaveOne({ view, id }, services.statuses.clusterOf(view.info.id));
  if (!leave.ok) {
    const { text, kind } = leave.error;
    const isForRunbook = kind === "runs" || kind === "serverRuns" || kind === "sharedRaft";
    throw isForRunbook ? needsRunbook(text, view) : new Error(text);
  }

  const { advice, line } = leave.value;
  const cluster = testClusterAround(services, view);
  if (cluster !== undefined)
    return offerToApply(cluster, view, [memberRow(view, id).name], `${advice} ${line}`);

  if ((await showInformation(`${advice} ${line}`, t`Copy Command`)) === undefined) return;
  await vscode.env.clipboard.writeText(line);
  showStatusMessage(t`Copied the force-leave command`);
}

function testClusterAround({ clusters }: Services, { info }: PoolView): TestCluster | undefined {
  return info.poolType === "lan" ? clusters.ofPool(info.id) : undefined;
}

/** A test cluster gets a button. A copied command would go to whichever agent the user's shell names. */
async function offerToApply(
  cluster: TestCluster,
  view: PoolView,
  names: readonly string[],
  question: string,
): Promise<void> {
  if ((await showInformation(question, t`Apply to Test Cluster`)) === undefined) return;
  const alive = placesOf(view, "alive").map(({ id }) => memberRow(view, id).name);
  await cluster.forceLeave(alive, names);
}
