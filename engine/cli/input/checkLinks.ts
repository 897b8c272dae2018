/** Adds the links between datacenters to the check of a cluster whose WAN port the user didn't name. */
import { formatAddress, type Address } from "../../base/address.ts";
import { t } from "../../base/message.ts";
import type { CheckRequest } from "../../io/network/checkPool.ts";
import { attachRequest, type PoolAccess } from "../../io/network/access/clusterAccess.ts";
import type { PingRun } from "../../observe/check/checkRun.ts";
import { contactable } from "../../observe/client/connection/ranges.ts";
import { serversOf, wanAddressesOf } from "../../view/cluster/linkedPools.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { resumeProgress, showProgress } from "../progress.ts";
import { warn } from "../../io/log.ts";
import { problemText } from "../../service/advice/problemText.ts";

/** Some may be down. */
const SEEDS_MAX = 3;

export interface LinkCheck {
  /** The host that the user named. */
  readonly host: string;
  readonly options: PoolAccess & Pick<CheckRequest, "isQuick">;
  /** The request for the gossip addresses that the user named. */
  readonly gossip: CheckRequest | undefined;
  /** The pools that APIs have shown, and the WAN addresses that gossip has. */
  readonly cluster: WholeCluster | undefined;
  readonly wanAddresses: readonly Address[] | undefined;
  readonly spentMs: number;
}

/** Undefined if nothing was sent, as when no server is in the confirmed ranges. A tunnel carries no UDP. */
export async function checkLinks(check: LinkCheck, stopped: Promise<void>): Promise<PingRun | undefined> {
  const { host, options, gossip, spentMs } = check;
  const addresses = addressesOf(check).filter(contactable(host, options.cidr)).slice(0, SEEDS_MAX);
  const request = addresses[0] && (gossip ?? (await gossipBesideApi(addresses[0], check)));
  if (request === undefined || request.via !== undefined) return undefined;

  resumeProgress();
  showProgress(t`Waiting for pings between the datacenters`);

  const { checkPool } = await import("../../io/network/checkPool.ts");
  const seeds = addresses.map(({ ip, port }) => ({ host: ip, port }));
  const run = await checkPool(
    { ...request, seeds, plane: "wan", asksServers: false, isQuick: options.isQuick, onlyLinks: { spentMs } },
    stopped,
  );
  if (run.ok) return run.value;

  warn(t`The links between datacenters weren't pinged. ${problemText(run.error)}`);
  return undefined;
}

function addressesOf({ cluster, wanAddresses }: LinkCheck): readonly Address[] {
  const own = wanAddresses ?? (cluster === undefined ? [] : wanAddressesOf(cluster.own));
  const wan = cluster?.pools.find(({ view }) => view.info.plane === "wan")?.view;
  if (wan === undefined) return own;

  // A server that has restarted has forgotten a lost datacenter, which the others' gossip still has.
  if (wanAddresses !== undefined && new Set(serversOf(wan).map(({ datacenter }) => datacenter)).size < 2)
    return own;

  const servers = serversOf(wan).filter(({ state }) => state === "alive");
  if (new Set(servers.map(({ datacenter }) => datacenter)).size < 2) return [];
  return [...own, ...servers];
}

async function gossipBesideApi(
  address: Address,
  { options, cluster }: LinkCheck,
): Promise<Omit<CheckRequest, "seeds"> | undefined> {
  const { http: _http, rpc: _rpc, kube: _kube, ...flags } = options;
  const request = await attachRequest(formatAddress(address), flags);
  if (!request.ok) {
    warn(request.error);
    return undefined;
  }

  // A request without the key would only leave errors in the servers' logs.
  const lacksKey = cluster?.own.info.encrypted === true && request.value.keys.length === 0;
  return lacksKey ? undefined : request.value;
}
