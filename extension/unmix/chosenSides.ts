/** The sides that commands have asked the user for. A dashboard names them by their index, the `choice`. */
import * as vscode from "vscode";
import type { SidesRule } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import type { SheetSubject } from "../../webview/protocol.ts";
import { COMMANDS } from "../contributions.ts";
import type { PoolSession } from "../pools/poolSession.ts";

/** By session, because members get new ids when their pool is observed again. */
const chosen = new WeakMap<PoolSession, readonly SidesRule[]>();

/** On the Separate page, because any other would be that of the cluster's main pool. */
export async function showSheetOfSides(
  session: PoolSession,
  sides: SidesRule,
  kind: "block" | "cleanUp",
): Promise<void> {
  const before = chosen.get(session) ?? [];
  chosen.set(session, [...before, sides]);

  const sheet: SheetSubject = { kind, choice: before.length };
  await vscode.commands.executeCommand(COMMANDS.openDashboard, {
    poolId: session.pool.id,
    page: "separate",
    sheet,
  });
}

export function keptSides(session: PoolSession, choice: number): SidesRule {
  const sides = chosen.get(session)?.[choice];
  if (sides === undefined) throw new Error(t`This pool was observed again. Choose the two sides again.`);
  return sides;
}
