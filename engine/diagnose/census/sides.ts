/** A lane: the members that the user declares to be one pool, by range, datacenter or name. */
import { cidrContains, parseCidr, parseIp, type Cidr } from "../../base/address.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { t } from "../../base/message.ts";
import type { RaftPeer } from "../../view/view.ts";
import { ipOf } from "../evidence/raft.ts";

export interface Lane {
  readonly name: string;
  readonly ranges: readonly Cidr[];
  /** Datacenters of Consul and Nomad, regions of Nomad, or exact names of members. */
  readonly datacenters: readonly string[];
  /** Patterns of members' names, such as `dev-*`. */
  readonly names: readonly RegExp[];
  /** This lane has every member that isn't in that one. */
  readonly allBut?: Lane;
}

/** A member, a Raft peer, or an agent that a log names. What isn't known is "" or absent. */
export interface Placed {
  readonly name?: string;
  readonly ip: string;
  readonly datacenter?: string;
  /** Product of a member of a ring. */
  readonly system?: string;
  readonly agent?: { readonly datacenter: string; readonly region: string };
}

export function peerPlace({ node, address }: RaftPeer): Placed & { readonly name: string } {
  const ip = parseIp(ipOf(address));
  return { name: node, ip: ip.ok ? ip.value : "" };
}

/** A single lane implies a second one: all other members. */
export function withOthers(lanes: readonly Lane[]): readonly Lane[] {
  const [only] = lanes;
  if (only === undefined || lanes.length > 1) return lanes;
  return [only, { name: t`outside ${only.name}`, ranges: [], datacenters: [], names: [], allBut: only }];
}

/** A datacenter may be called `eu/west`, but hardly like an address. */
const LIKE_RANGE = /^(?:\d[\d.]*(?:\/|\.\d+$)|[\da-f]*:[\da-f:.]*(?:\/|$))/i;

/** Reads `10.1.0.0/16,10.2.0.0/16`, `dc1,dc2` or `dev-*`; the whole text is the lane's name. */
export function parseLane(text: string): Result<Lane, string> {
  const ranges: Cidr[] = [];
  const datacenters: string[] = [];
  const names: RegExp[] = [];
  for (const word of text.split(",").map((part) => part.trim())) {
    if (word === "") continue;
    if (LIKE_RANGE.test(word)) {
      const range = parseCidr(word);
      if (!range.ok) return range;
      ranges.push(range.value);
    } else if (/[*?]/.test(word)) names.push(patternOf(word));
    else datacenters.push(word);
  }
  if (ranges.length + datacenters.length + names.length === 0) {
    return fail(
      t`"${text}" names no lane; write ranges such as 10.1.0.0/16, datacenters such as dc1, or names such as 'dev-*'`,
    );
  }
  return ok({ name: text.trim(), ranges, datacenters, names });
}

export function isInLane(
  lane: Lane,
  { name = "", ip, datacenter = "", system = "", agent }: Placed,
): boolean {
  const { allBut, ranges, datacenters, names } = lane;
  const places = [datacenter, system, agent?.datacenter ?? "", agent?.region ?? ""].filter(
    (place) => place !== "",
  );
  if (allBut !== undefined) {
    const isKnown =
      (allBut.ranges.length === 0 || ip !== "") &&
      (allBut.datacenters.length === 0 || places.length > 0) &&
      (allBut.names.length === 0 || name !== "");
    return (
      isKnown &&
      !isInLane(allBut, { name, ip, datacenter, system, ...(agent === undefined ? {} : { agent }) })
    );
  }
  return (
    [...places, name].some((place) => datacenters.includes(place)) ||
    isAddressInLane(ranges, ip) ||
    isNamed(names, name)
  );
}

/** Whether the user has declared that all these members belong to one pool. */
export function areInOneLane(lanes: readonly Lane[], members: readonly Placed[]): boolean {
  return lanes.some((lane) => lane.allBut === undefined && members.every((member) => isInLane(lane, member)));
}

export function isAddressInLane(ranges: readonly Cidr[], ip: string): boolean {
  return ip !== "" && ranges.some((range) => cidrContains(range, ip));
}

/** Whether one of the patterns fits a member's name, or the part of it before the first dot. */
export function isNamed(patterns: readonly RegExp[], name: string): boolean {
  const host = name.split(".", 1)[0] ?? "";
  return name !== "" && patterns.some((pattern) => pattern.test(name) || pattern.test(host));
}

/** `*` stands for any text and `?` for one character. */
function patternOf(word: string): RegExp {
  const plain = word.replace(/[\\^$.+()|{}[\]]/g, "\\$&");
  return new RegExp(`^${plain.replace(/\*+/g, ".*").replaceAll("?", ".")}$`, "i");
}
