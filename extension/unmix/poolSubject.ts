/** Finds the pool and the two sides that a command is about. */
import * as vscode from "vscode";
import type { PoolView, SidesRule } from "../../engine/index.ts";
import type { RemedyRequest } from "../dashboard/handlers.ts";
import { noPool, poolItem } from "../pools/poolPick.ts";
import { chooseSides } from "./sideQuestions.ts";
import { requestOfRows, sidesOfRequest } from "./clickedSides.ts";
import type { Sessions } from "../pools/sessions.ts";
import type { TreeRow } from "../trees/treeRow.ts";
import { pickOne } from "../quickInput.ts";

export type RemedyArgument = RemedyRequest | TreeRow;

/** The arguments of a row's command: the row that was clicked, and all selected rows. */
export type Clicked = readonly [what?: RemedyArgument, rows?: readonly TreeRow[]];

/** The pool and the sides in the arguments, or those that the user picks; undefined if they picked nothing. */
export async function subjectOf(
  sessions: Sessions,
  [what, rows]: Clicked,
): Promise<{ view: PoolView; sides: SidesRule } | undefined> {
  const request = what !== undefined && "contextValue" in what ? requestOfRows(what, rows ?? [what]) : what;
  const view = await viewOf(sessions, request?.poolId);
  if (view === undefined) return undefined;
  const sides =
    (request === undefined ? undefined : sidesOfRequest(view, request)) ?? (await chooseSides(view));
  return sides === undefined ? undefined : { view, sides };
}

async function viewOf(sessions: Sessions, poolId: string | undefined): Promise<PoolView | undefined> {
  const attached = sessions.list().filter(({ view }) => view !== undefined);
  if (poolId !== undefined) {
    const view = sessions.get(poolId)?.view;
    if (view === undefined) throw new Error(vscode.l10n.t("This pool has not answered yet."));
    return view;
  }
  if (attached.length === 0) throw noPool();
  const shown = sessions.get(sessions.inFront ?? "")?.view;
  if (shown !== undefined) return shown;
  if (attached.length === 1) return attached[0]?.view;
  const items = attached.map(({ pool, view }) => ({ ...poolItem(pool), view }));
  return (
    await pickOne(items, {
      placeHolder: vscode.l10n.t("Which pool?"),
    })
  )?.view;
}
