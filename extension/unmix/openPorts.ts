/** The command *Open Ports…*: shows the rules for what was clicked, on the cluster's dashboard. */
import * as vscode from "vscode";
import type { ClosedPath } from "../../engine/view/kinds/closedPath.ts";
import { endName } from "../../engine/view/cluster/pathEnds.ts";
import { placesOf, rowsNamedBy } from "../../engine/view/report/places.ts";
import type { Report } from "../../engine/view/report/report.ts";
import type { WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
import type { SheetSubject } from "../../webview/protocol.ts";
import { COMMANDS, REMEDY_COMMANDS } from "../contributions.ts";
import type { Services } from "../services.ts";
import type { Click } from "./click.ts";
import { chooseView, onClick } from "./sides.ts";

export function registerOpenPorts(services: Services): void {
  onClick(REMEDY_COMMANDS.openPorts, async (click) => {
    const view = await chooseView(services, click);
    if (view === undefined) return;

    const { whole, report } = services.statuses.clusterOf(view.info.id) ?? {};
    const sheet: SheetSubject = { kind: "allow", only: whole && report && pathOf(click, whole, report) };
    await vscode.commands.executeCommand(COMMANDS.openDashboard, { poolId: view.info.id, sheet });
  });
}

/** The path of the worst problem there. Without one, a member gets the rules for its gossip, and a cluster all of them. */
function pathOf(click: Click, whole: WholeCluster, { problems }: Report): ClosedPath | undefined {
  const withPath = problems.filter(({ closed }) => closed !== undefined);
  if (click.kind === "dc")
    return withPath.find(({ subject }) => placesOf(subject).includes(click.name))?.closed;
  if (click.kind !== "members") return withPath[0]?.closed;

  const { view } = whole.pools.find((pool) => pool.view.info.id === click.poolId) ?? { view: whole.own };
  const rows = click.members.flatMap((id) => whole.rowOf({ view, id }) ?? []);
  const own = withPath.find((problem) => rowsNamedBy(problem, whole).some((row) => rows.includes(row)));
  return own?.closed ?? { traffic: "gossip", at: rows.map((row) => endName(whole, row)), to: [] };
}
