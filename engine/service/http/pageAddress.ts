/** Where the dashboard listens, and under which names browsers may ask for it. */
import { hostname } from "node:os";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { isLocalHost } from "../../io/network/http/metricsServer.ts";
import { parseMetricsAddress, type MetricsAddress } from "../alerts/poolMetrics.ts";

const USUAL_PORT = 9460;

export interface AddressOptions {
  readonly port?: string;
  readonly listen?: string;
  readonly publicUrl?: string;
}

export interface PageAddress extends MetricsAddress {
  /** The user has named no port, so a free one will do if the usual one is taken. */
  readonly mayMove: boolean;
  /** Its path ends with a slash. */
  readonly publicUrl: URL | undefined;
}

export function parsePageAddress({ port, listen, publicUrl }: AddressOptions): Result<PageAddress, string> {
  if (port !== undefined && (!/^\d{1,5}$/.test(port) || Number(port) > 65_535))
    return fail(t`--port: ${port} isn't a port number; 0 lets the system choose`);

  const address = parseMetricsAddress(listen ?? String(USUAL_PORT), USUAL_PORT);
  if (!address.ok) return fail(`--listen: ${address.error}`);
  const url = publicUrl === undefined ? ok(undefined) : parsePublicUrl(publicUrl);
  if (!url.ok) return url;

  return ok({
    ...address.value,
    ...(port !== undefined && { port: Number(port) }),
    mayMove: (port ?? listen ?? publicUrl) === undefined,
    publicUrl: url.value,
  });
}

function parsePublicUrl(text: string): Result<URL, string> {
  const url = /^https?:\/\//i.test(text) && URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined)
    return fail(t`--public-url: give the address that browsers use, such as https://lanekeeper.example.com`);
  if (url.href !== `${url.origin}${url.pathname}`)
    return fail(t`--public-url goes into every alert, so it takes no login, and nothing after its path`);

  url.pathname = url.pathname.replace(/\/*$/, "/");
  return ok(url);
}

/** A web site can point a name of its own at this server, so those don't count. Nor do ports, since a tunnel changes them. */
export function isOwnHost({ isOpen, publicUrl }: PageAddress, host: string): boolean {
  const names = [publicUrl?.hostname, isOpen && hostname().toLowerCase()];
  return isLocalHost(host) || names.includes(host.toLowerCase().replace(/:\d+$/, ""));
}

/** Another port of the same host is another site. */
export function isOwnOrigin({ publicUrl }: PageAddress, origin: string, host: string): boolean {
  // A page without TLS could be forged on its way, so it doesn't stand in for one with TLS.
  const isPublic = publicUrl?.protocol === "https:" && host.toLowerCase() === publicUrl.host;
  return origin === publicUrl?.origin || (!isPublic && origin === `http://${host.toLowerCase()}`);
}

/** The link to an incident, or without one to its cluster. It has no secret. */
export function incidentLink(publicUrl: URL, cluster: string, incident: string | undefined): string {
  return `${publicUrl.href}?${new URLSearchParams({ cluster, ...(incident && { incident }) }).toString()}`;
}
