/**
 * Nomad's servers may send their clients to another address than the one at which they gossip. Servers don't use it among
 * themselves, and no pool lists the clients, so a wrong one looks just like NAT or a balancer.
 */
import { listed, msg } from "../../base/message.ts";
import { serversOf } from "../../view/cluster/linkedPools.ts";
import type { Report } from "../../view/report/report.ts";
import { placeOf } from "../../view/cluster/survey.ts";
import type { PoolView } from "../../view/pool/poolView.ts";

/** Names such addresses in a headline that would otherwise say "healthy". */
export function withUntriedAddresses(report: Report, view: PoolView): Report {
  if (report.status !== "ok" || report.survey.kind !== "nomad") return report;

  const addresses = serversOf(view)
    .filter(({ state }) => state === "alive")
    .flatMap(({ ip, tags: { rpc_addr: rpcIp = ip } }) => (rpcIp === ip ? [] : rpcIp));
  if (addresses.length === 0) return report;

  const untried = listed([...new Set(addresses)].sort());
  return {
    ...report,
    headline: msg`No problem found in ${placeOf(report.survey)}; not checked: whether clients reach the servers at ${untried}`,
  };
}
