/** Takes `host:port` apart without checking it. Unlike `address.ts`, it needs no library, so the webview may use it. */

const PORT = /:\d+$/;
const BARE_IPV6 = /^[\da-f]*:[\da-f]*:[\da-f:]*$/i;

/** For a text that may have no port. The last group of `fd00::1` isn't one, and `[fd00::1]` keeps its brackets. */
export function withoutPort(text: string): string {
  return BARE_IPV6.test(text) ? text : text.replace(PORT, "");
}

/** Like `withoutPort`, but without brackets too, as a member list has the host. */
export function hostIn(text: string): string {
  return withoutPort(text).replace(/^\[|\]$/g, "");
}

/** The port that `withoutPort` removes. */
export function portIn(text: string): number | undefined {
  const digits = text.slice(withoutPort(text).length + 1);
  return digits === "" ? undefined : Number(digits);
}

/** The IP of `ip:port`, without brackets. Logs also print IPv6 as `fd00::1:8301`. */
export function ipOf(address: string): string {
  return address.replace(PORT, "").replace(/^\[|\]$/g, "");
}

/** A host as it stands before a port: an IPv6 address is in brackets. */
export function inBrackets(host: string): string {
  return host.includes(":") ? `[${host}]` : host;
}

/** `host:port`, with an IPv6 address in brackets. */
export function withPort(host: string, port: number): string {
  return `${inBrackets(host)}:${port}`;
}

/** Whether the host is written as an IP address, and not as a name. */
export function looksLikeIp(host: string): boolean {
  return /^\d+(?:\.\d+){3}$|^\[.*\]$/.test(host) || (BARE_IPV6.test(host) && /::|(?::.*){7}/.test(host));
}
