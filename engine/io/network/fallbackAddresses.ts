/**
 * Decides which spares of a named cluster may be read in place of an address that is silent. That address can't vouch for
 * them any more, so one gets the token only if, without it, it shows the cluster's ID. Where an ID is
 * missing, it must have that address as a Raft peer.
 */
import { ipOf, withPort } from "../../base/hostPort.ts";
import { isSameId } from "../../view/pool/clusterIds.ts";
import type { AttachRequest, Spares, Way } from "../../view/requests/poolProtocol.ts";
import { ASIDE_TIMEOUT_MS, ConsulHttp } from "./api/consulNomad/consulHttp.ts";
import { readTlsAgain } from "./rotatedSecrets.ts";
import { openTunnel } from "./transport/openTunnel.ts";
import type { Tunnel } from "./transport/tunnel.ts";

/** In the order of the entry. Once a spare is read, the first address is a spare too. */
export async function provedSpares(request: AttachRequest): Promise<Way[]> {
  const { spares, memory } = request;
  const tunnel = spares && (await openTunnel(request));
  if (spares === undefined || tunnel?.ok !== true) return [];

  // A watcher may know an ID that the user has accepted since the entry was written.
  const known = { ...spares, clusterId: memory?.cluster?.id ?? spares.clusterId };
  const others = spares.ways.filter((way) => addressOfWay(way) !== addressOfWay(request));
  const proved = await Promise.all(others.map((way) => isProved(way, known, tunnel.value)));
  return others.filter((_, at) => proved[at]);
}

/** As a user would type it. */
export function addressOfWay({ seed, api }: Way): string {
  if (api !== undefined && "url" in api) return api.url;
  return `${api === undefined ? "" : "rpc://"}${withPort(seed.host, seed.port)}`;
}

async function isProved(
  way: Way,
  { ways: [first], clusterId }: Spares,
  tunnel: Tunnel | undefined,
): Promise<boolean> {
  const { api, seed } = way;
  if (way === first || first === undefined) return true;
  // Serf has neither an ID nor Raft.
  if (api?.kind === "serfRpc") return api.authKey === undefined;
  if (api?.kind !== "consulHttp") return true;
  if (api.token === undefined && clusterId === undefined) return true;
  if (api.token !== undefined && addressOfWay(first).startsWith("https:") && !api.url.startsWith("https:"))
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
