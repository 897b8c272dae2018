/** The dashboard's requests for commands that concern the whole cluster: cleaning up, and opening ports. */
import { refusedSheet } from "../../engine/view/commandSheet.ts";
import { t } from "../../webview/l10n.ts";
import type { Handlers } from "../../webview/protocol.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";

export function sheetHandlers(
  { statuses, remediations }: Services,
  poolId: string,
): Pick<Handlers, "cleanUpCommands" | "allowRules"> {
  async function read() {
    const { whole, report } = statuses.clusterOf(poolId) ?? {};
    if (whole === undefined || report === undefined)
      throw new Error(t`This pool isn't being observed, so its members may have changed. Observe it again.`);

    const { isSeparating } = await remediations.of(poolId);
    const refusal = isSeparating
      ? refusedSheet(t`This cluster has an open runbook. Finish or remove it first.`)
      : undefined;
    return { whole, report, refusal };
  }

  return {
    cleanUpCommands: async ({ members }) => {
      const { whole, report, refusal } = await read();
      return refusal ?? (await loadTools()).cleanUpSheet(whole, report, members);
    },
    allowRules: async (asked) => {
      const { whole, report, refusal } = await read();
      return refusal ?? (await loadTools()).liveAllowSheet(whole, report, asked);
    },
  };
}
