/** The command *Force-Leave…*: finds out which members are meant, and shows their commands on the dashboard. */
import * as vscode from "vscode";
import {
  memberRow,
  rosterOfView,
  stateOf,
  type MemberState,
  type MemberRef,
  type PoolView,
} from "../../engine/index.ts";
import { toChosen } from "../../engine/view/cluster/chosenMembers.ts";
import { allIds } from "../../engine/view/pool/poolView.ts";
import { suspectedMerge } from "../../engine/view/report/report.ts";
import { t, textOf } from "../../webview/l10n.ts";
import type { Params } from "../../webview/protocol.ts";
import { COMMANDS, REMEDY_COMMANDS } from "../contributions.ts";
import { pickOne } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";
import { showSheetOfSides } from "./chosenSides.ts";
import { onlyMerge, type Click } from "./click.ts";
import { chooseSides, chooseView, onClick, withAllAssigned } from "./sides.ts";

type Subject = Params<"cleanUpCommands">;

export function registerForceLeave(services: Services): void {
  onClick(REMEDY_COMMANDS.generateForceLeave, (click) => generateForceLeave(services, click));
}

async function generateForceLeave(services: Services, click: Click): Promise<void> {
  const view = await chooseView(services, click);
  if (view === undefined) return;
  if (rosterOfView(view).kind === "ring") throw new Error(textOf((await loadTools()).RING_WAY));

  const cleanUp = await cleanUpFor(services, view, click);
  if (cleanUp !== undefined) return showSheet(view, cleanUp);

  const place = await chooseMember(services, view, click);
  if (place === "sides")
    await showSides(services, "poolId" in click ? click : { kind: "pool", poolId: view.info.id });
  else if (place !== undefined) await showSheet(view, { members: [toChosen(place)] });
}

async function showSheet({ info }: PoolView, subject: Subject): Promise<void> {
  const sheet = { kind: "cleanUp", ...subject };
  await vscode.commands.executeCommand(COMMANDS.openDashboard, { poolId: info.id, sheet });
}

/** Undefined unless this is an ordinary cleanup: of a selection, or of clients that get a command without a question. */
async function cleanUpFor(
  { statuses }: Services,
  view: PoolView,
  click: Click,
): Promise<Subject | undefined> {
  const poolId = view.info.id;
  const { whole, report } = statuses.clusterOf(poolId) ?? {};
  if (whole === undefined || report === undefined || suspectedMerge(report) !== undefined) return undefined;

  if (click.kind === "members")
    return { members: [...click.members.map((member) => ({ poolId, member })), ...(click.elsewhere ?? [])] };
  if (click.kind !== "pool" && click.kind !== "palette") return undefined;
  return (await loadTools()).membersSheet(whole, report).groups.length > 0 ? {} : undefined;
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
  return allIds(view).flatMap((id) => (stateOf(view.columns.state[id]) === state ? [{ view, id }] : []));
}

async function showSides(services: Services, click: Click): Promise<void> {
  const chosen = await chooseSides(services, click);
  if (chosen === undefined) return;

  const { view } = chosen;
  const sides = await withAllAssigned(rosterOfView(view), chosen.sides);
  const session = services.sessions.get(view.info.id);
  if (sides !== undefined && session !== undefined) await showSheetOfSides(session, sides, "cleanUp");
}
