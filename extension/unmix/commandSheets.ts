/** The dashboard's requests for commands that concern the whole cluster: cleaning up, and opening ports. */
import { ALLOW_FORMATS, refusedSheet } from "../../engine/view/separation/commandSheet.ts";
import { t } from "../../webview/l10n.ts";
import type { Handlers } from "../../webview/protocol.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";
import { usualFirewallFormat } from "./firewall.ts";

export function sheetHandlers(
  { statuses, remediations, globalState }: Services,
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
    cleanUpCommands: async ({ members }) => {
      const { whole, report, refusal } = await read();
      return refusal ?? (await loadTools()).cleanUpSheet(whole, report, members);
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
