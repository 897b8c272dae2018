/**
 * Which of the servers that a pool lists may be asked, also outside the ranges that the user has allowed. In a pool
 * without servers, such as a ring, every peer counts as one.
 *
 * An address in a list means the same host to us as to the members only if we are in their network. We know that if the
 * user has named a member at its listed address. Through a tunnel or a load balancer, a listed 10.1.0.5 is some other host.
 */
import { formatAddress, isLoopback, isPrivateIp, subnetOf, type Address } from "../../../base/address.ts";
import { memberRow, type PoolView } from "../../../view/pool/poolView.ts";
import { contactable, refusalToContact } from "./ranges.ts";

export interface NamedRoute {
  /** What the host that the user gave resolves to. Empty if only a tunnel or a proxy resolves it. */
  readonly ips: readonly string[];
  /** This machine's addresses, if that host is loopback. The local agent is listed at one of them. */
  readonly ownIps: readonly string[];
}

/** The address at which a list has the API that the user named, if it does. `selfIp` is that of the agent that answered. */
export function listedIpOfApi(
  { ips, ownIps }: NamedRoute,
  memberIps: readonly string[],
  selfIp = "",
): string | undefined {
  return ownIps.includes(selfIp) ? selfIp : ips.find((ip) => memberIps.includes(ip));
}

/** The same for the gossip address through which this view was read. */
export function listedIpOfGuest(view: PoolView): string | undefined {
  const { member, address } = view.reporters[0] ?? {};
  const asked = member === undefined ? undefined : memberRow(view, member);
  return asked !== undefined && formatAddress(asked) === address ? asked.ip : undefined;
}

/** Whether a server is asked by default, beside the named member at `listedIp`. */
export function isAskedByDefault(server: Address, listedIp: string | undefined): boolean {
  if (listedIp === undefined || refusalToContact(server, isLoopback(listedIp)) !== undefined) return false;
  if (isLoopback(listedIp)) return isLoopback(server.ip);
  return isPrivateIp(server.ip) || subnetOf(server.ip) === subnetOf(listedIp);
}

/** Returns a test for whether a listed server may be asked: by default, or in the `confirmed` ranges. */
export function askableServers(
  seedHost: string,
  confirmed: readonly string[],
  listedIp: string | undefined,
): (server: Address) => boolean {
  const isConfirmed = contactable(seedHost, confirmed);
  return (server) => isAskedByDefault(server, listedIp) || isConfirmed(server);
}
