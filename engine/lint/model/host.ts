/** Normalizes host names and IP addresses, so that they can be compared. */
import { parseIp } from "../../base/address.ts";
import { memoizeByText } from "../../base/collections.ts";

/** Canonical IP literal without brackets, or a name in lower case without the dot at its end. `localhost` is an IP. */
export function canonicalHost(text: string): { readonly host: string; readonly isName: boolean } {
  const ip = ipOfHost(text);
  if (ip !== undefined) return { host: ip, isName: false };
  const name = text.trim().toLowerCase().replace(/\.$/, "");
  return name === "localhost" ? { host: "127.0.0.1", isName: false } : { host: name, isName: true };
}

/** The canonical spelling of an IP literal, with brackets or without; `undefined` for names. */
export function ipOfHost(text: string): string | undefined {
  return ipOf(text.trim());
}

/** 127.0.0.0/8, ::1 and the names that mean them. */
export function isLoopbackHost(host: string): boolean {
  if (host === "localhost" || host.endsWith(".localhost") || host === "host.docker.internal") return true;
  return /^(?:127\.|::1$)/.test(ipOf(host) ?? "");
}

/** 0.0.0.0 and ::, which mean every address of the machine. */
export function isUnspecified(host: string): boolean {
  return /^(?:0\.|::$)/.test(ipOf(host) ?? "");
}

export function isLinkLocal(host: string): boolean {
  return /^(?:169\.254\.|fe[89ab][\da-f]:)/.test(ipOf(host) ?? "");
}

/** The first label of a name: `web` of `web.ams.example.net`. */
export function firstLabel(name: string): string {
  return name.split(".", 1)[0] ?? name;
}

/** A name without a dot: it is valid only within one network or project. */
export function isShortName(name: string): boolean {
  return !name.includes(".");
}

/** Begins the name that stands for the address of an Ansible host, which no file gives and no DNS knows. */
export const HOST_ADDRESS_PREFIX = "address-of.";

/** Kubernetes services and pods of a set, and names in Consul's DNS. */
const ANSWERED_NEARBY = /\.svc(?:\.|$)|\.consul$|^([a-z0-9-]+)-\d+\.\1(?:-[a-z]+)?$/;

/** Whether the name means another host in each cluster. */
export function isAnsweredNearby(host: string): boolean {
  return ANSWERED_NEARBY.test(host);
}

/** Memoized, because a fleet has few hosts and names each of them often. */
const ipOf = memoizeByText(20_000, (text) => {
  const ip = /^[0-9a-fA-F:.[\]]+$/.test(text) ? parseIp(text) : undefined;
  return ip?.ok === true ? ip.value : undefined;
});
