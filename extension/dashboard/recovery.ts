/** Opens the recovery from a lost quorum, or says why peers.json would be unsafe now. It changes nothing. */
import { t } from "../../webview/l10n.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";

export async function openRecovery(
  { statuses, reports }: Services,
  poolId: string,
  datacenter: string,
): Promise<void> {
  const { recoveryPage } = await loadTools();
  const pools = statuses.clusterOf(poolId)?.whole?.pools ?? [];
  const pool = pools.find(({ view }) => view.info.id === poolId);
  if (pool === undefined || pool.isStale)
    throw new Error(t`A recovery needs a current member list. Add the gossip address of a server that runs.`);

  const current = pools.filter(({ isStale }) => !isStale).map(({ view }) => view);
  await reports.open(t`Recovery`, recoveryPage(pool.view, datacenter, current));
}
