/** Warnings to read before a rule set is applied, one sentence each. */
import { cidrContains } from "../../base/address.ts";
import { joinMessages, listed, t, textOf } from "../../base/message.ts";
import { isAlertmanager } from "../../view/members/ringRoles.ts";
import type { Roster } from "./roster.ts";
import type { RosterMember } from "../../diagnose/evidence/member.ts";
import { hasWanPool, PRODUCTS } from "../../base/products.ts";
import { commentText } from "./plainText.ts";
import { portsOf } from "./ports.ts";
import type { PolicyOptions, Side } from "./policy.ts";
import { isFederation, NAME_OTHER_ADDRESSES, namesText } from "./refusal.ts";
import type { Split } from "../../diagnose/census/sides.ts";

/** With more ranges than this, a chain that is checked rule by rule slows down every packet. */
const RANGES_MAX = 500;

export function warningsOf(roster: Roster, split: Split, a: Side, b: Side, options: PolicyOptions): string[] {
  return [
    ...(roster.notes ?? []),
    ...hiddenMembers(roster),
    ...rings(roster),
    ...federation(roster, split, a, b),
    ...everything(roster, a, b, options),
    ...[a, b].flatMap((side) => [
      ...observer(side, side === a ? b : a, options),
      ...sharedAddresses(side),
      ...movedMembers(side),
      ...addressless(side),
      ...wanPortInGossip(roster, side, options),
      ...defaults(side),
      ...tooManyRanges(side),
    ]),
    ...otherFamilies(a, b),
    ...apart(split, a, b),
  ];
}

/** Warns of a list that ACLs filtered: one missing member keeps two pools connected. */
function hiddenMembers({ isPartial }: Roster): string[] {
  if (isPartial !== true) return [];
  return [
    t`These rules may be incomplete, because ACLs hid some members. Generate them again with a token that can read every node. A single missing member keeps the pools connected.`,
  ];
}

/**
 * Warns that rings keep the other side's instances after memberlist has dropped them. Source: dskit
 * ring/lifecycler.go.
 */
function rings({ kind, members }: Roster): string[] {
  if (kind !== "ring") return [];
  if (isAlertmanager(members))
    return [
      t`Alertmanager reconnects to lost peers for 6 hours. Give each cluster its own \`--cluster.label\` before you remove any firewall rules.`,
    ];
  return [
    t`When the pools are separate, each side still has instances of the other in its rings, and writes fail. Forget them on each page that shows a ring: \`curl -d forget=NAME http://MEMBER/PAGE\`.`,
  ];
}

function federation(roster: Roster, split: Split, a: Side, b: Side): string[] {
  if (!isFederation(roster, split)) return [];
  return [
    PRODUCTS[roster.kind].clusterNoun === "region"
      ? t`Servers of ${a.name} and ${b.name} may be in this pool of all regions on purpose. These rules end the federation of the two regions.`
      : t`Servers of ${a.name} and ${b.name} may be in this WAN pool on purpose. These rules end the federation of the two datacenters.`,
  ];
}

/** Warns of the side effects of blocking whole addresses. */
function everything({ kind, plane }: Roster, a: Side, b: Side, { ports }: PolicyOptions): string[] {
  if (!ports.everything) return [];
  const federation =
    hasWanPool(kind) && plane === "lan" ? t`WAN federation between their servers ends too.` : "";
  return [
    textOf(
      joinMessages([
        t`These rules block whole addresses: hosts of ${a.name} and ${b.name} lose every connection to each other, including SSH, DNS, HTTP APIs, databases and monitoring.`,
        federation,
      ]),
    ),
  ];
}

function observer(side: Side, there: Side, { observerIps, ports }: PolicyOptions): string[] {
  const own = observerIps.filter((ip) => side.ranges.some((range) => cidrContains(range, ip)));
  if (own.length === 0) return [];
  return [
    ports.everything
      ? t`The address of your machine, ${own.join(", ")}, is in ${side.name}: you lose SSH to the hosts of ${there.name} when the rules are loaded there, and can't confirm them. Use another machine for these hosts.`
      : t`The address of your machine, ${own.join(", ")}, is in ${side.name}: what you send to the gossip ports of ${there.name} is dropped too. SSH still works.`,
  ];
}

function sharedAddresses({ members, name }: Side): string[] {
  return [...Map.groupBy(members, ({ ip }) => ip)]
    .filter(([ip, sharing]) => ip !== "" && sharing.length > 1)
    .slice(0, 10)
    .map(
      ([ip, sharing]) =>
        t`${sharing.length} members of ${name} share ${ip} (${commentText(namesText(sharing, 3))}). If that is NAT, packets may come from other addresses than the advertised one. Verify isolation, or apply the rules before the translation.`,
    );
}

/**
 * Warns of a name with several addresses: lists can't distinguish an agent that moved from a second one with
 * the same name.
 */
function movedMembers({ members, name }: Side): string[] {
  const places = new Map<string, Set<string>>();
  for (const { name: agent, ip } of members) {
    const key = `${ip.includes(":") ? 6 : 4} ${agent}`;
    if (ip !== "") places.set(key, (places.get(key) ?? new Set()).add(ip));
  }
  return [...places]
    .filter(([, ips]) => ips.size > 1)
    .slice(0, 10)
    .map(
      ([key, ips]) =>
        t`${commentText(key.slice(2), 40)} of ${name} is listed at ${listed([...ips], Infinity)}, probably because it moved. If two machines have this name, rename one of them first: no list shows both.`,
    );
}

function addressless({ members, name }: Side): string[] {
  const silent = members.filter(({ ip }) => ip === "");
  if (silent.length === 0) return [];
  return [
    t`These rules don't block ${commentText(namesText(silent))} of ${name}, because no address is known. They may keep the pools connected.`,
  ];
}

/** Warns if one member's WAN gossip port is another's LAN gossip port: closing it blocks both kinds of gossip. */
function wanPortInGossip({ plane }: Roster, side: Side, { ports }: PolicyOptions): string[] {
  if (plane !== "lan" || ports.wan) return [];
  const closed = new Set(side.ports.flatMap(({ traffic }) => portsOf(traffic)));
  const both = side.members.filter(({ agent }) => closed.has(agent.wanJoinPort));
  if (both.length === 0) return [];
  return [
    t`These rules also block WAN gossip to ${commentText(namesText(both))}, because other members of ${side.name} use the same port for LAN gossip.`,
  ];
}

function defaults({ ports, name }: Side): string[] {
  return ports
    .filter(({ isDefault }) => isDefault)
    .map(
      ({ purpose, traffic }) =>
        t`No server of ${name} shows its port for ${purpose}. These rules use the default, ${portsOf(traffic).join()}.`,
    );
}

function tooManyRanges({ ranges, name }: Side): string[] {
  if (ranges.length <= RANGES_MAX) return [];
  return [
    t`${name} has ${ranges.length} ranges. nftables handles that many well. For any other format, accept wider ranges.`,
  ];
}

function apart({ apart: left }: Split, a: Side, b: Side): string[] {
  if (left.length === 0) return [];
  const covered = left.filter(({ ip }) => ip !== "" && [...a.ips, ...b.ips].includes(ip));
  const first = t`${commentText(namesText(left))} ${left.length}{is|are} on neither side, as you chose. A member that gossips with both sides keeps them connected.`;
  return covered.length === 0
    ? [first]
    : [
        first,
        t`${commentText(namesText(covered), 80)} shares an address with a side and is blocked with it.`,
      ];
}

/** Warns of gossip between IPv4-only and IPv6-only members: it comes from addresses that nobody advertises. */
function otherFamilies(a: Side, b: Side): string[] {
  const odd = [...withoutFamilyOf(a, b), ...withoutFamilyOf(b, a)];
  if (odd.length === 0) return [];
  return [
    t`These rules don't block gossip between members that advertise only IPv4 and members that advertise only IPv6 (${commentText(namesText(odd))}): it comes from addresses that the pool doesn't show. ${NAME_OTHER_ADDRESSES}`,
  ];
}

/** Members of a side that have no address family in common with some member of the other side. */
function withoutFamilyOf(side: Side, there: Side): RosterMember[] {
  const own = familiesOf(side);
  const others = new Set(familiesOf(there).values());
  return side.members.filter(({ name }) => {
    const family = own.get(name);
    return (family === "4" && others.has("6")) || (family === "6" && others.has("4"));
  });
}

/**
 * Address families of each member, by name: `4`, `6` or `46`. A list may have one line for each address of a
 * member.
 */
function familiesOf({ members }: Side): ReadonlyMap<string, string> {
  const families = new Map<string, string>();
  for (const { name, ip } of members) {
    const family = ip.includes(":") ? "6" : "4";
    const known = families.get(name) ?? "";
    families.set(name, ip === "" || known.includes(family) ? known : [known, family].sort().join(""));
  }
  return families;
}
