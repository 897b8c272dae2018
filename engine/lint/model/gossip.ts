/** An agent's gossip encryption, and the address that it gossips from. */
import { addressRange, cidrContains, parseHostPort, type Cidr } from "../../base/address.ts";
import type { Agent } from "./agent.ts";
import { memoize } from "../../base/collections.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { LiteralKey } from "./gossipKey.ts";
import { ipOfHost, isLoopbackHost, isUnspecified } from "./host.ts";
import { known, located, type Known, type Located } from "./source.ts";

// Encryption. Source: memberlist net.go, readStream and sendMsgStream.

/** `any`: the key isn't in the files, so it may match any other. */
export type GossipEncryption =
  | { readonly kind: "none" }
  | { readonly kind: "any" }
  | {
      readonly kind: "key";
      readonly identity: string;
      /** Whether it refuses what is not encrypted. */
      readonly verifiesIncoming: boolean;
      /** Whether it encrypts what it sends. */
      readonly encryptsOutgoing: boolean;
    };

/**
 * The agent's encryption. If its key may be in a missing file, assumes the key that its `mates` agree on, or else
 * `any`.
 */
export function encryptionOf(agent: Agent, mates: readonly Agent[] = []): GossipEncryption {
  const isHidden = isKeyHidden(agent);
  const identity = usableKey(agent)?.identity ?? (isHidden ? onlyKey(mates) : undefined);
  if (identity === undefined) return { kind: isHidden ? "any" : "none" };
  const isOn = (key: string): boolean => String(known(agent.settings.scalar(key))) !== "false";
  return {
    kind: "key",
    identity,
    verifiesIncoming: isOn("encrypt_verify_incoming"),
    encryptsOutgoing: isOn("encrypt_verify_outgoing"),
  };
}

/** Whether `to` accepts what `from` sends. */
function canRead(to: GossipEncryption, from: GossipEncryption): boolean {
  if (to.kind === "any" || from.kind === "any") return true;
  const isEncrypted = from.kind === "key" && from.encryptsOutgoing;
  if (!isEncrypted) return to.kind === "none" || !to.verifiesIncoming;
  return to.kind === "key" && to.identity === from.identity;
}

/** Whether the joined agent accepts the joiner's first message. If not, the join fails. */
export function acceptsJoin(joined: Agent, joiner: Agent): boolean {
  return canRead(ownEncryption(joined), ownEncryption(joiner));
}

const ownEncryption = memoize((agent: Agent) => encryptionOf(agent));

/** Whether each agent accepts the other's messages, as members of one pool must. */
export function canGossipTogether(one: Agent, other: Agent): boolean {
  return acceptsJoin(one, other) && acceptsJoin(other, one);
}

/** Whether both keys are in the files and differ. That suggests two clusters, even if verification is off. */
export function haveDifferentKeys({ key: one }: Agent, { key: other }: Agent): boolean {
  return one?.kind === "literal" && other?.kind === "literal" && one.identity !== other.identity;
}

/** Whether the agent may have a key that the files don't show. Memberlist systems have none unless configured. */
function isKeyHidden({ key, hasKeyElsewhere, isClosed, product }: Agent): boolean {
  if (product === "memberlist") return key?.kind === "unknown";
  return key?.kind === "unknown" || hasKeyElsewhere || !isClosed;
}

export function usableKey({ key }: Agent): LiteralKey | undefined {
  return key?.kind === "literal" && key.problem === undefined && !key.isPlaceholderWord ? key : undefined;
}

function onlyKey(agents: readonly Agent[]): string | undefined {
  const keys = new Set(agents.flatMap((agent) => usableKey(agent)?.identity ?? []));
  return keys.size === 1 ? [...keys][0] : undefined;
}

// Gossip addresses.

/** The address that members use, if a setting names it: the advertised one, else the bound one. */
export function gossipAddress(agent: Agent): Located<string> | undefined {
  return advertisedAddress(agent) ?? boundAddress(agent);
}

export function advertisedAddress(agent: Agent): Located<string> | undefined {
  return firstSetting(agent, PRODUCTS[agent.product].addressKeys.advertise);
}

/** The first bound address other than 0.0.0.0 and ::, which count only if there is no other. */
export const boundAddress = memoize((agent: Agent): Located<string> | undefined => {
  const bound = PRODUCTS[agent.product].addressKeys.bind.flatMap((key) => firstSetting(agent, [key]) ?? []);
  return bound.find((address) => !isUnspecified(ipOfSetting(address) ?? "")) ?? bound[0];
});

/** The gossip address as a literal IP that others can reach: neither 0.0.0.0 or :: nor loopback. */
export const reachableIp = memoize((agent: Agent) => ifReachable(gossipAddress(agent)));

/** The literal IP that a Consul server's own WAN settings give it. Without them, it uses that of the LAN pool. */
export function ownWanIp(agent: Agent): Known<string> | undefined {
  const address = firstSetting(agent, [
    "advertise_addr_wan",
    "advertise_addr_wan_ipv4",
    "advertise_addr_wan_ipv6",
  ]);
  return agent.product === "consul" && agent.isServer === true ? ifReachable(address) : undefined;
}

function ifReachable(address: Located<string> | undefined): Known<string> | undefined {
  const ip = ipOfSetting(address);
  if (address === undefined || ip === undefined || isUnspecified(ip) || isLoopbackHost(ip)) return undefined;
  return located(ip, address);
}

/** The canonical IP of a value such as `10.0.0.1`, `[fd00::1]` or `10.0.0.1:7946`. */
export function ipOfSetting(address: Located<string> | undefined): string | undefined {
  const text = known(address);
  if (text === undefined) return undefined;
  const plain = ipOfHost(text);
  if (plain !== undefined) return plain;
  const split = parseHostPort(text, 1);
  return split.ok ? ipOfHost(split.value.host) : undefined;
}

const DOCUMENTATION: readonly Cidr[] = [
  { base: "192.0.2.0", prefixBits: 24 },
  { base: "198.51.100.0", prefixBits: 24 },
  { base: "203.0.113.0", prefixBits: 24 },
  { base: "2001:db8::", prefixBits: 32 },
];

/** All that the Internet routes in IPv6; the rest is reserved. Source: IANA's IPv6 address space. */
const GLOBAL_IPV6: Cidr = { base: "2000::", prefixBits: 3 };

/** Routed on the Internet. Documentation ranges count: in an example they stand for such an address. */
export function isPublicIp(ip: string): boolean {
  const range = addressRange(ip);
  if (range === "reserved") return DOCUMENTATION.some((cidr) => cidrContains(cidr, ip));
  return range === "unicast" && (!ip.includes(":") || cidrContains(GLOBAL_IPV6, ip));
}

function firstSetting(agent: Agent, keys: readonly string[]): Located<string> | undefined {
  for (const key of keys) {
    const setting = agent.settings.scalar(key);
    if (setting === undefined || known(setting) === "") continue;
    return setting.known ? located(String(setting.value), setting) : setting;
  }
  return undefined;
}
