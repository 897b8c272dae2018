/**
 * Lets a watcher start although the server at its URL is down, by reading another of the servers that it remembers. That
 * server gets the token only if it shows the remembered cluster ID without it.
 */
import { formatAddress } from "../../base/address.ts";
import type { Result } from "../../base/result.ts";
import { isTransient } from "../../observe/client/connection/problems.ts";
import { contactable } from "../../observe/client/connection/ranges.ts";
import { isSameApi } from "../../observe/client/connection/secretOwners.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import { isSameId } from "../../view/pool/clusterIds.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import { ConsulHttp } from "./api/consulNomad/consulHttp.ts";
import { attachPool } from "./attach.ts";
import { openTunnel } from "./transport/openTunnel.ts";

/** `onMove` is told which URL is read instead. */
export async function attachAtAnyServer(
  request: AttachRequest,
  onMove: (url: string) => void,
): Promise<Result<PoolSource, PoolProblem>> {
  const attached = await attachPool(request);
  const problem = attached.ok ? attached.value.snapshot().reporters[0]?.problem : attached.error;
  if (problem === undefined || !isTransient(problem)) return attached;

  for (const other of await provedServers(request)) {
    const moved = await attachPool(other.request);
    if (!moved.ok) continue;
    if (attached.ok) await attached.value.detach();
    onMove(other.url);
    return moved;
  }
  return attached;
}

/** None unless the URL is a server's. The other servers list it as failed, whereas nothing would miss a proxy or a client. */
async function provedServers(request: AttachRequest): Promise<{ url: string; request: AttachRequest }[]> {
  const { api, seed, memory, confirmedCidrs, asksServers } = request;
  const { peerIps = [], cluster } = memory ?? {};
  if (api?.kind !== "consulHttp" || cluster === undefined || asksServers === false) return [];
  const tunnel = await openTunnel(request);
  if (!tunnel.ok || !peerIps.includes(seed.host)) return [];

  const { logins = [], askFirst: _ask, ...rest } = api;
  const own = logins.find(
    ({ product, homes: [home = api] }) => product === cluster.product && isSameApi(home, api),
  );
  const { basicAuth: _proxys, ...access } = { ...own?.login, ...rest };

  const mayContact = contactable(seed.host, confirmedCidrs);
  const ips = peerIps.filter((ip) => ip !== seed.host && mayContact({ ip, port: seed.port }));
  const proved = await Promise.all(
    ips.map(async (ip) => {
      const url = `${new URL(api.url).protocol}//${formatAddress({ ip, port: seed.port })}`;
      const http = new ConsulHttp(new URL(url), undefined, api.tls, { tunnel: tunnel.value });
      const shown = await http.clusterId(cluster.product);
      http.end();
      const moved = { ...request, seed: { ...seed, host: ip }, api: { ...access, url } };
      return shown.ok && isSameId(shown.value.id, cluster.id) ? [{ url, request: moved }] : [];
    }),
  );
  return proved.flat();
}
