/** Where the address that the user gave leads, as far as this machine can know. */
import { isLoopback, parseIp } from "../../base/address.ts";
import { ok } from "../../base/result.ts";
import type { NamedRoute } from "../../observe/client/connection/listedServers.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import { proxyFor } from "./http/proxy.ts";
import { ownAddresses, resolveHost } from "./transport/addresses.ts";

/** Behind a tunnel or a proxy, the far end resolves a host name. */
export function isResolvedHere({ seed, via, api }: AttachRequest): boolean {
  const proxy = api !== undefined && "url" in api ? proxyFor(new URL(api.url)) : ok(undefined);
  return parseIp(seed.host).ok || (via === undefined && proxy.ok && proxy.value === undefined);
}

export async function namedRoute(request: AttachRequest): Promise<NamedRoute> {
  const { seed, via } = request;
  const resolved = isResolvedHere(request) ? await resolveHost(seed.host) : undefined;
  return {
    ips: resolved?.ok ? resolved.value : [],
    ownIps: via === undefined && isLoopback(seed.host) ? ownAddresses() : [],
  };
}
