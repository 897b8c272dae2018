/**
 * Goes on although the address that the user gave is down: with a spare of a named cluster, or with another of the servers
 * that a watcher remembers. Such a server gets the token only if it shows the remembered cluster ID without it.
 */
import { formatAddress } from "../../base/address.ts";
import { ipOf } from "../../base/hostPort.ts";
import { joinMessages, t, textOf } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { isTransient } from "../../observe/client/connection/problems.ts";
import { askableServers } from "../../observe/client/connection/listedServers.ts";
import { isSameApi } from "../../observe/client/connection/secretOwners.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import { isSameId } from "../../view/pool/clusterIds.ts";
import { isAnswering, lastAnswerMs } from "../../view/members/poolFacts.ts";
import type { PoolProblem, PoolView } from "../../view/pool/poolView.ts";
import type { AttachRequest, ReachableAgent } from "../../view/requests/poolProtocol.ts";
import { ASIDE_TIMEOUT_MS, ConsulHttp } from "./api/consulNomad/consulHttp.ts";
import { attachPool } from "./attach.ts";
import { readTlsAgain } from "./rotatedSecrets.ts";
import { addressText, provedFallbacks } from "./fallbackAddresses.ts";
import { openTunnel } from "./transport/openTunnel.ts";

/** Longer than a quick restart, and shorter than the silence that pages. */
const MOVE_AFTER_MS = 15_000;

/** Whether a watch should move on. An agent that refuses us isn't gone, and is reported instead. */
export function isAgentGone(view: PoolView, nowMs: number): boolean {
  const problem = view.reporters[0]?.problem;
  if (problem === undefined || !isTransient(problem)) return false;
  return !isAnswering(view) && nowMs - lastAnswerMs(view) >= MOVE_AFTER_MS;
}

export async function attachAtAnyServer(
  request: AttachRequest,
  onMove?: (address: ReachableAgent) => void,
): Promise<Result<PoolSource, PoolProblem>> {
  const attached = await attachPool(request);
  const asked = attached.ok ? attached.value.snapshot().reporters[0] : undefined;
  // A guest goes on with a remembered member by itself, and that may be a spare.
  const found = request.fallbacks?.addresses
    .slice(1)
    .find((address) => !address.api && addressText(address) === asked?.address);
  if (found !== undefined) onMove?.(found);

  const problem = attached.ok ? asked?.problem : attached.error;
  const moved = problem !== undefined && isTransient(problem) ? await attachElsewhere(request) : undefined;
  if (moved === undefined) return attached.ok ? attached : fail(withSilentFallbacks(attached.error, request));

  if (attached.ok) await attached.value.detach();
  onMove?.(moved.address);
  return ok(moved.reader);
}

function withSilentFallbacks(problem: PoolProblem, { fallbacks }: AttachRequest): PoolProblem {
  if (fallbacks === undefined || !isTransient(problem)) return problem;
  const more = t`No spare address answers and proves to be of this cluster.`;
  return { ...problem, message: textOf(joinMessages([problem.message, more])) };
}

/** Undefined if no other address proves to be of the cluster, and gives its members. */
export async function attachElsewhere(
  request: AttachRequest,
): Promise<{ address: ReachableAgent; reader: PoolSource } | undefined> {
  for (const findWays of [provedFallbacks, provedServers])
    for (const address of await findWays(request)) {
      const attached = await attachPool({ ...request, ...address });
      if (attached.ok && attached.value.snapshot().count > 0) return { address, reader: attached.value };
      if (attached.ok) await attached.value.detach();
    }
  return undefined;
}

/** None unless the URL is a server's. The other servers list it as failed, whereas nothing would miss a proxy or a client. */
export async function provedServers(request: AttachRequest): Promise<ReachableAgent[]> {
  const { api, seed, memory, confirmedCidrs, asksServers } = request;
  const { peerIps = [], cluster, listedIp } = memory ?? {};
  if (api?.kind !== "consulHttp" || asksServers === false) return [];
  const tunnel = await openTunnel(request);
  if (!tunnel.ok || ![listedIp, ...peerIps].includes(seed.host)) return [];

  const { logins = [], askFirst: _ask, ...rest } = api;
  const own = logins.find(
    ({ product, homes: [home = api] }) => product === cluster?.product && isSameApi(home, api),
  );
  const { basicAuth: _proxys, ...access } = { ...own?.login, ...rest };

  // A cluster without an ID can only show its peers. That is enough if there is no token to give away.
  const hasToken = [api, ...logins.map(({ login }) => login)].some(({ token }) => token !== undefined);
  const isOurs = async (http: ConsulHttp): Promise<boolean> => {
    if (cluster !== undefined) {
      const shown = await http.clusterId(cluster.product);
      return shown.ok && isSameId(shown.value.id, cluster.id);
    }
    const status = hasToken ? undefined : await http.status(ASIDE_TIMEOUT_MS);
    const others = peerIps.filter((ip) => ip !== http.host);
    return status?.ok === true && status.value.peers.some((peer) => others.includes(ipOf(peer)));
  };

  const mayAsk = askableServers(seed.host, confirmedCidrs, seed.host);
  const ips = peerIps.filter((ip) => ip !== seed.host && mayAsk({ ip, port: seed.port }));
  const tls = await readTlsAgain(api.tls, api.tlsFiles);
  const proved = await Promise.all(
    ips.map(async (ip) => {
      const url = `${new URL(api.url).protocol}//${formatAddress({ ip, port: seed.port })}`;
      const http = new ConsulHttp(new URL(url), undefined, tls, { tunnel: tunnel.value });
      const isProved = await isOurs(http);
      http.end();
      return isProved ? [{ seed: { ...seed, host: ip }, api: { ...access, url } }] : [];
    }),
  );
  return proved.flat();
}
