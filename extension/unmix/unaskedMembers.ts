/**
 * Finds members that the guest may not ask yet. If a pool's ranges were confirmed before it was mixed, they cover only one
 * side, but a runbook needs the lists of both.
 */
import * as vscode from "vscode";
import { rosterOfView, missingRanges } from "../../engine/index.ts";
import type { Sessions } from "../pools/sessions.ts";
import { pickOne } from "../quickInput.ts";

/** Asks whether members in the missing ranges may be asked too; if so, attaches the pool again with them. */
export async function confirmRanges(sessions: Sessions, poolId: string): Promise<void> {
  const session = sessions.get(poolId);
  if (session?.view?.info.attach !== "shadow") return;
  const { pool, view } = session;
  const ranges = missingRanges(
    rosterOfView(view).members.map(({ ip }) => ip),
    pool.confirmedCidrs,
  );
  if (ranges.length === 0) return;
  const ask = {
    label: vscode.l10n.t("Include These Members"),
    detail: vscode.l10n.t("The pool is read again, with these IP ranges."),
  };
  const leave = {
    label: vscode.l10n.t("Leave Them Out"),
    detail: vscode.l10n.t("The runbook still needs their member lists. You have to read them yourself."),
  };
  const placeHolder = vscode.l10n.t(
    "Members in {0} are outside the IP ranges that you allowed. Contact them too?",
    ranges.join(", "),
  );
  const chosen = await pickOne([ask, leave], { placeHolder });
  if (chosen === ask) await sessions.update({ ...pool, confirmedCidrs: [...pool.confirmedCidrs, ...ranges] });
}
