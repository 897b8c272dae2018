/** The dashboard's requests for commands that concern the whole cluster: force-leaves, and opening ports. */
import { ALLOW_FORMATS, refusedSheet } from "../../engine/view/separation/commandSheet.ts";
import { t } from "../../webview/l10n.ts";
import type { Handlers } from "../../webview/protocol.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";
import { readSettings } from "../workbench/settings.ts";
import { keptSides } from "./chosenSides.ts";
import { usualFirewallFormat } from "./firewall.ts";

export function sheetHandlers(
  { sessions, statuses, remediations, globalState }: Services,
  poolId: string,
): Pick<Handlers, "cleanUpCommands" | "allowRules"> {
  async function read() {
    const { whole, report } = statuses.clusterOf(poolId) ?? {};
    if (whole === undefined || report === undefined)
      throw new Error(t`This pool isn't being observed, so its members may have changed. Observe it again.`);

    const { isSeparating, blocks } = await remediations.of(poolId);
    const refusal = isSeparating
      ? refusedSheet(t`This cluster has an open runbook. Finish or remove it first.`)
      : undefined;
    return { whole, report, refusal, blocks };
  }

  return {
    cleanUpCommands: async ({ members, choice }) => {
      const { whole, report, refusal } = await read();
      if (refusal !== undefined) return { ...refusal, needsRunbook: true };

      const { membersSheet, sidesSheet } = await loadTools();
      const session = sessions.get(poolId);
      if (choice === undefined || session?.view === undefined) return membersSheet(whole, report, members);

      const { leaveBatchSize: batchSize, leavePauseSeconds: pauseSeconds } = readSettings();
      return sidesSheet(session.view, report, keptSides(session, choice), { batchSize, pauseSeconds });
    },
    allowRules: async (asked) => {
      const { refusal, ...cluster } = await read();
      const usual = await usualFirewallFormat(globalState, asked.format);
      const format = ALLOW_FORMATS.find((each) => each === usual.id) ?? ALLOW_FORMATS[0];
      if (refusal !== undefined) return { ...refusal, format };

      const { portsSheet, addressTowards } = await loadTools();
      return portsSheet({ ...cluster, addressTowards }, { ...asked, format });
    },
  };
}
