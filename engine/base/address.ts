/** Parses, formats and compares socket addresses and address ranges. ipaddr.js handles the IPs. */
import ipaddr from "ipaddr.js";
import { memoize } from "./collections.ts";
import { HIDDEN } from "./hideSecrets.ts";
import { fail, ok, type Result } from "./result.ts";
import { t } from "./message.ts";

/**
 * Where a socket listens: a canonical IP literal (IPv6 without brackets, v4-mapped shown as IPv4) and a port.
 */
export interface Address {
  readonly ip: string;
  readonly port: number;
}

/** A range such as `10.1.0.0/16`, its base address canonical. */
export interface Cidr {
  readonly base: string;
  readonly prefixBits: number;
}

/** Prints `10.0.0.1:7946` or `[fd00::1]:7946`. */
export function formatAddress({ ip, port }: Address): string {
  return ip.includes(":") ? `[${ip}]:${port}` : `${ip}:${port}`;
}

/**
 * A fast path: nearly all addresses are canonical IPv4, and ipaddr.js takes many times longer to confirm
 * that.
 */
const CANONICAL_IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;

/**
 * Parses an IP literal into its canonical spelling. Brackets are removed, and v4-mapped IPv6 becomes IPv4.
 */
export function parseIp(text: string): Result<string, string> {
  if (CANONICAL_IPV4.test(text)) return ok(text);
  const bare = text.startsWith("[") && text.endsWith("]") ? text.slice(1, -1) : text;
  if (!CANONICAL_IPV4.test(bare) && !ipaddr.IPv6.isValid(bare)) {
    return fail(t`"${text}" is not an IP address; write it like 10.0.0.1 or fd00::1`);
  }
  return ok(ipaddr.process(bare).toString());
}

/** Turns the 4 or 16 bytes of a wire address into its canonical spelling. */
export function ipFromBytes(bytes: Uint8Array): Result<string, string> {
  if (bytes.length !== 4 && bytes.length !== 16) {
    return fail(t`an address has 4 or 16 bytes, this one ${bytes.length}`);
  }
  if (bytes.length === 4) return ok(bytes.join("."));
  return ok(ipaddr.process(ipaddr.fromByteArray([...bytes]).toString()).toString());
}

/** The 4 (IPv4) or 16 (IPv6) bytes of an IP literal that `parseIp` accepted. */
export function ipToBytes(ip: string): Uint8Array {
  return new Uint8Array(bytesOf(ip));
}

function bytesOf(ip: string): number[] {
  return CANONICAL_IPV4.test(ip) ? ip.split(".").map(Number) : ipaddr.parse(ip).toByteArray();
}

/** Splits `host`, `host:port`, `[v6]:port` or a bare IPv6 literal; the host may be a name. */
export function parseHostPort(
  text: string,
  defaultPort: number,
): Result<{ host: string; port: number }, string> {
  const trimmed = text.trim();
  // Count the colons first: ipaddr.js throws and catches for every `ip:port`, which is slow.
  if (trimmed.indexOf(":") < trimmed.lastIndexOf(":") && ipaddr.IPv6.isValid(trimmed))
    return ok({ host: trimmed, port: defaultPort });
  const match = /^(\[[^\]]+\]|[^:[\]\s/;,=]+)(?::(\d{1,5}))?$/.exec(trimmed);
  const host = match?.[1];
  // The text before an @ may be a password.
  if (match === null || host === undefined)
    return fail(t`"${text.replace(/.*@/, `${HIDDEN}@`)}" is not HOST:PORT, such as 10.0.0.1:${defaultPort}`);
  const port = match[2] === undefined ? defaultPort : Number(match[2]);
  if (port < 1 || port > 65_535) return fail(t`port ${port} of "${text}" is not between 1 and 65535`);
  return ok({ host: host.replace(/^\[|\]$/g, ""), port });
}

/**
 * Reads `10.1.0.0/16`; a bare address is a range of one. Host bits that are set are an error, not dropped.
 */
export function parseCidr(text: string): Result<Cidr, string> {
  const [addressText = "", bitsText, ...rest] = text.trim().split("/");
  const ip = parseIp(addressText);
  if (!ip.ok) return fail(ip.error);
  const bitsMax = ip.value.includes(":") ? 128 : 32;
  const prefixBits = bitsText === undefined ? bitsMax : Number(bitsText);
  if (!/^\d{1,3}$/.test(bitsText ?? "0") || prefixBits > bitsMax || rest.length > 0) {
    return fail(t`"${text}": the prefix after the slash is not 0 to ${bitsMax}`);
  }
  const base = networkBase(ip.value, prefixBits);
  if (base !== ip.value) return fail(t`"${text}" has host bits set; did you mean ${base}/${prefixBits}?`);
  return ok({ base, prefixBits });
}

export function formatCidr({ base, prefixBits }: Cidr): string {
  return `${base}/${prefixBits}`;
}

/** Whether the range covers the address. An IPv4 range never covers an IPv6 address, nor the reverse. */
export function cidrContains(cidr: Cidr, ip: string): boolean {
  if (cidr.base.includes(":") !== ip.includes(":")) return false;
  return networkBase(ip, cidr.prefixBits) === cidr.base;
}

const basesByPrefix = memoize((ranges: readonly Cidr[]) =>
  [...Map.groupBy(ranges, ({ prefixBits }) => prefixBits)].map(
    ([prefixBits, same]) => [prefixBits, new Set(same.map(({ base }) => base))] as const,
  ),
);

/** Whether any of the ranges covers the address. The time doesn't grow with their number. */
export function rangesContain(ranges: readonly Cidr[], ip: string): boolean {
  return basesByPrefix(ranges).some(([prefixBits, bases]) => bases.has(networkBase(ip, prefixBits)));
}

/** The narrowest range that covers all these addresses; undefined if there are none, or IPv4 and IPv6 are mixed. */
export function rangeAround(ips: readonly string[], ipv4BitsMax: number): Cidr | undefined {
  const [first] = ips;
  if (first === undefined || ips.some((ip) => ip.includes(":") !== first.includes(":"))) return undefined;
  let prefixBits = first.includes(":") ? 64 : ipv4BitsMax;
  for (const ip of ips)
    while (networkBase(ip, prefixBits) !== networkBase(first, prefixBits)) prefixBits -= 1;
  return { base: networkBase(first, prefixBits), prefixBits };
}

/** The first address of the range of `prefixBits` that `ip` lies in. A masked or broken one, as logs may have, stays. */
export function networkBase(ip: string, prefixBits: number): string {
  if (!CANONICAL_IPV4.test(ip) && !ipaddr.isValid(ip)) return ip;

  const bytes = bytesOf(ip);
  for (let i = 0; i < bytes.length; i += 1) {
    const kept = Math.min(8, Math.max(0, prefixBits - 8 * i));
    bytes[i] = (bytes[i] ?? 0) & (0xff << (8 - kept)) & 0xff;
  }
  return bytes.length === 4 ? bytes.join(".") : ipaddr.fromByteArray(bytes).toString();
}

/**
 * The kind of network that an address belongs to, as ipaddr.js names it: `private`, `loopback`, `linkLocal`,
 * … It is "" for a text that is no address.
 */
export function addressRange(ip: string): string {
  if (CANONICAL_IPV4.test(ip)) return new ipaddr.IPv4(bytesOf(ip)).range();
  return ipaddr.isValid(ip) ? ipaddr.parse(ip).range() : "";
}

/** Whether an IP literal or a host name means this machine. */
export function isLoopback(host: string): boolean {
  const ip = parseIp(host);
  return ip.ok ? ip.value.startsWith("127.") || ip.value === "::1" : /(^|\.)localhost\.?$/i.test(host);
}

/** Whether this is the wildcard address, which a socket can listen on but nobody can send to. */
export function isUnspecified(ip: string): boolean {
  return ip === "0.0.0.0" || ip === "::";
}

export function isPrivateIp(ip: string): boolean {
  return ["private", "uniqueLocal", "carrierGradeNat"].includes(addressRange(ip));
}

/** The /24 or /64 of an address, as text. A broken IPv6 address, as logs may have, is returned unchanged. */
export function subnetOf(ip: string): string {
  if (ip === "") return "";
  if (!ip.includes(":")) return `${ip.slice(0, ip.lastIndexOf("."))}.0/24`;
  return parseIp(ip).ok ? `${networkBase(ip, 64)}/64` : ip;
}

/** Docker's default bridge network. Every host has the same range, and can't reach it on another host. */
export function isDockerBridge(ip: string): boolean {
  return /^172\.17\.0\.\d+$/.test(ip);
}
