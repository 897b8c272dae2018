/**
 * Decides which fallbacks of a named cluster may be read in place of an address that is silent. That address can't vouch for
 * them any more, so one gets the token only if, without it, it shows the cluster's ID. Where an ID is
 * missing, it must have that address as a Raft peer.
 */
import { ipOf, withPort } from "../../base/hostPort.ts";
import { isSameId } from "../../view/pool/clusterIds.ts";
import type { AttachRequest, Fallbacks, ReachableAgent } from "../../view/requests/poolProtocol.ts";
import { ASIDE_TIMEOUT_MS, ConsulHttp } from "./api/consulNomad/consulHttp.ts";
import { readTlsAgain } from "./rotatedSecrets.ts";
import { openTunnel } from "./transport/openTunnel.ts";
import type { Tunnel } from "./transport/tunnel.ts";

/** In the order of the entry. Once a spare is read, the first address is a spare too. */
export async function provedFallbacks(request: AttachRequest): Promise<ReachableAgent[]> {
  const { fallbacks, memory } = request;
  const tunnel = fallbacks && (await openTunnel(request));
  if (fallbacks === undefined || tunnel?.ok !== true) return [];

  // A watcher may know an ID that the user has accepted since the entry was written.
  const known = { ...fallbacks, clusterId: memory?.cluster?.id ?? fallbacks.clusterId };
  const others = fallbacks.addresses.filter((address) => addressText(address) !== addressText(request));
  const proved = await Promise.all(others.map((address) => isProved(address, known, tunnel.value)));
  return others.filter((_, at) => proved[at]);
}

/** As a user would type it. */
export function addressText({ seed, api }: ReachableAgent): string {
  if (api !== undefined && "url" in api) return api.url;
  return `${api === undefined ? "" : "rpc://"}${withPort(seed.host, seed.port)}`;
}

async function isProved(
  address: ReachableAgent,
  { addresses: [first], clusterId }: Fallbacks,
  tunnel: Tunnel | undefined,
): Promise<boolean> {
  const { api, seed } = address;
  if (address === first || first === undefined) return true;
  // Serf has neither an ID nor Raft.
  if (api?.kind === "serfRpc") return api.authKey === undefined;
  if (api?.kind !== "consulHttp") return true;
  if (api.token === undefined && clusterId === undefined) return true;
  if (api.token !== undefined && addressText(first).startsWith("https:") && !api.url.startsWith("https:"))
    return false;

  const tls = await readTlsAgain(api.tls, api.tlsFiles);
  const http = new ConsulHttp(new URL(api.url), undefined, tls, { tunnel });
  try {
    const product = await http.product();
    if (!product.ok) return false;
    const id = await http.clusterId(product.value ?? "consul");
    // Servers of two merged clusters can be Raft peers, so an ID outranks that.
    if (id.ok && clusterId !== undefined) return isSameId(id.value.id, clusterId);

    const status = await http.status(ASIDE_TIMEOUT_MS);
    const peers = status.ok ? status.value.peers.map(ipOf) : [];
    return first.seed.host !== seed.host && peers.includes(first.seed.host);
  } finally {
    http.end();
  }
}
