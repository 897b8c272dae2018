/**
 * Keeps the headline from calling a Nomad cluster healthy when its clients may be unable to reach the servers.
 * `makeReport` applies this to the finished report.
 *
 * A Nomad server can advertise an RPC address for clients (the tag `rpc_addr`) that differs from its gossip address.
 * The servers don't use that address among themselves, and clients don't gossip, so we can't tell a wrong address from
 * that of a NAT or a load balancer. "east is healthy" then becomes "No problem found in east; not checked: whether
 * clients reach the servers at 10.9.9.9".
 */
import { listed, msg } from "../../base/message.ts";
import { serversOf } from "../../view/cluster/linkedPools.ts";
import type { Report } from "../../view/report/report.ts";
import { placeOf } from "../../view/cluster/survey.ts";
import type { PoolView } from "../../view/pool/poolView.ts";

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
