/** Opens the recovery from a lost quorum, or says why peers.json would be unsafe now. It changes nothing. */
import { t } from "../../webview/l10n.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";
import { ownDatacenter } from "../../engine/view/members/datacenters.ts";

export async function openRecovery(
  { statuses, reports }: Services,
  poolId: string,
  datacenter: string,
): Promise<void> {
  const { recoveryPage } = await loadTools();
  const pools = statuses.clusterOf(poolId)?.whole?.pools ?? [];
  const current = pools.filter(({ isStale }) => !isStale).map(({ view }) => view);

  // A client's API or the WAN pool may have found the outage, but a guest of the LAN pool has each server's answer.
  const guest = current.find(
    (view) => view.info.attach !== "api" && view.info.plane === "lan" && ownDatacenter(view) === datacenter,
  );
  const view = guest ?? current.find(({ info }) => info.id === poolId);
  if (view === undefined)
    throw new Error(t`A recovery needs a current member list. Add the gossip address of a server that runs.`);

  await reports.open(t`Recovery`, recoveryPage(view, datacenter, current));
}
