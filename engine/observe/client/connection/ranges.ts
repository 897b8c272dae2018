/** Which addresses may be contacted, and the IP ranges that the user is asked to confirm for the others. */
import {
  addressRange,
  cidrContains,
  formatAddress,
  isLoopback,
  isPrivateIp,
  networkBase,
  parseCidr,
  subnetOf,
  type Address,
  type Cidr,
} from "../../../base/address.ts";
import { t } from "../../../base/message.ts";

/** Why nothing may be sent to an address, whatever ranges were confirmed. */
export function refusalToContact(address: Address, isSeedLoopback: boolean): string | undefined {
  const text = formatAddress(address);
  const range = address.port === 0 || address.ip === "" ? "incomplete" : addressRange(address.ip);
  if (range === "loopback" && !isSeedLoopback)
    return t`${text} is a loopback address, but the first member's isn't`;
  return ["linkLocal", "multicast", "broadcast", "unspecified", "incomplete"].includes(range)
    ? t`${text} is ${range}: nothing is ever sent there`
    : undefined;
}

/**
 * Returns a test for whether an address learned from members may be used as a seed. Seeds bypass the guest's range
 * check, so the ranges are checked here. `seedHost` is the host that the user gave.
 */
export function contactable(seedHost: string, confirmed: readonly string[]): (address: Address) => boolean {
  return (address) =>
    refusalToContact(address, isLoopback(seedHost)) === undefined &&
    missingRanges([address.ip], confirmed).length === 0;
}

/** The most ranges to propose. They are /24 for IPv4 and /64 for IPv6, which a person can still review. */
const RANGES_MAX = 50;

/**
 * The ranges that cover these addresses, in order of appearance. The user confirms them before any member in
 * them is contacted.
 */
export function coveringRanges(ips: readonly string[]): string[] {
  return [...new Set(ips.filter((ip) => ip !== "").map(subnetOf))].slice(0, RANGES_MAX);
}

/** The ranges of the addresses that no confirmed range covers. Members there are never contacted. */
export function missingRanges(ips: readonly string[], confirmed: readonly string[]): string[] {
  return coveringRanges(outsideOf(confirmed, ips));
}

const TYPED_MAX = 3;

/** The same for a command to type. Private networks are widened, up to /16, until the ranges are few. */
export function rangesToType(ips: readonly string[], confirmed: readonly string[] = []): string[] {
  const subnets = [...new Set(outsideOf(confirmed, ips).map(subnetOf))];
  const widened = (subnet: string, bits: number): string => {
    const [ip = ""] = subnet.split("/");
    const mayWiden = !ip.includes(":") && (isPrivateIp(ip) || isLoopback(ip));
    return mayWiden ? `${networkBase(ip, bits)}/${bits}` : subnet;
  };
  const rangesOf = (bits: number): string[] => [...new Set(subnets.map((subnet) => widened(subnet, bits)))];

  const bits = [24, 22, 20, 18].find((each) => rangesOf(each).length <= TYPED_MAX) ?? 16;
  return rangesOf(bits).sort().slice(0, RANGES_MAX);
}

function outsideOf(confirmed: readonly string[], ips: readonly string[]): string[] {
  const cidrs = validCidrs(confirmed);
  return ips.filter((ip) => ip !== "" && !cidrs.some((cidr) => cidrContains(cidr, ip)));
}

export function validCidrs(texts: readonly string[]): Cidr[] {
  return texts.map(parseCidr).flatMap((cidr) => (cidr.ok ? [cidr.value] : []));
}
