/** Decides from where each datacenter may call: from the ranges that the user gave, or else from its members' addresses. */
import { cidrContains, parseCidr, rangesContain, type Cidr } from "../../../base/address.ts";
import { addTo } from "../../../base/collections.ts";
import { listed, t } from "../../../base/message.ts";
import { hasRaft, PRODUCTS } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { splitList } from "../../../base/shell.ts";
import { CLI } from "../../../view/text/commandWords.ts";
import { coverAddresses } from "../cidrs.ts";
import type { AllowedSources, DatacenterHosts, Layout } from "./layout.ts";

/** A datacenter, with the addresses from which it may call. Given ranges stand for its servers too. */
export interface Caller extends DatacenterHosts {
  readonly all: readonly Cidr[];
  readonly servers: readonly Cidr[];
  readonly hasGivenRanges: boolean;
}

/** Anything else is a member's name. A mistyped range must not pass for one. */
const LIKE_A_RANGE = /^[\d.]*$|[/:]/;

/** Stands in the place of a datacenter's name. */
const WATCHER = "watcher";

/** Reads values such as `fra=10.1.0.0/16,10.9.0.0/24`, `10.1.0.0/16`, `web-3,web-4` and `watcher=10.9.0.5`. */
export function parseSources(values: readonly string[]): Result<AllowedSources, string> {
  const ranges = new Map<string, Cidr[]>();
  const members: string[] = [];

  for (const value of values) {
    let datacenter = "";
    for (const item of splitList(value)) {
      const at = item.indexOf("=");
      if (at >= 0) datacenter = item.slice(0, at);

      const text = item.slice(at + 1);
      const range = parseCidr(text);
      if (range.ok) addTo(ranges, datacenter, range.value);
      else if (LIKE_A_RANGE.test(text)) return range;
      else members.push(text);
    }
  }

  const watchers = ranges.get(WATCHER) ?? [];
  ranges.delete(WATCHER);
  return ok({ ranges, members, watchers });
}

export function callersOf(
  { product, datacenters }: Layout,
  { ranges }: AllowedSources,
): Result<Caller[], string> {
  const names = datacenters.map(({ name }) => name);
  if (ranges.has("") && names.length > 1)
    return fail(t`Say whose range it is, as in ${CLI.allowFrom}. The cluster has ${listed(names, 10)}.`);

  // A pool without a name takes its ranges under any name.
  const isNameless = names.length === 1 && names[0] === "";
  const rangesOf = (name: string): Cidr[] =>
    [...ranges].flatMap(([key, given]) => (isNameless || key === "" || key === name ? given : []));
  const known = datacenters.map((datacenter) => toCaller(datacenter, rangesOf(datacenter.name)));

  // Another name is a datacenter that has yet to join. But while a known one has no ranges, it is probably a typo.
  const others = [...ranges].filter(([name]) => !isNameless && name !== "" && !names.includes(name));
  if (others.length > 0 && (!hasRaft(product) || known.some(({ hasGivenRanges }) => !hasGivenRanges)))
    return fail(
      t`You gave ranges for ${listed(others.map(([name]) => name))}, but the cluster has ${listed(names, 10)}.`,
    );

  return ok([
    ...known,
    ...others.map(([name, given]) => toCaller({ name, listeners: [], hosts: [] }, given)),
  ]);
}

function toCaller(datacenter: DatacenterHosts, given: readonly Cidr[]): Caller {
  if (given.length > 0) return { ...datacenter, all: given, servers: given, hasGivenRanges: true };

  const { hosts } = datacenter;
  return {
    ...datacenter,
    all: coverAddresses(hosts.map(({ ip }) => ip)),
    servers: coverAddresses(hosts.filter(({ isServer }) => isServer).map(({ ip }) => ip)),
    hasGivenRanges: false,
  };
}

/** Where these sources admit too little or too much. */
export function sourceWarnings({ product, areFederated }: Layout, callers: readonly Caller[]): string[] {
  const { onlyServersGossip } = PRODUCTS[product];
  const given = callers.filter(({ hasGivenRanges }) => hasGivenRanges);
  const warnings: string[] = [];

  for (const [at, { name, hosts, listeners, all }] of given.entries()) {
    const outside = new Set(
      hosts.filter(({ ip }) => !rangesContain(all, ip)).map((host) => `${host.name} (${host.ip})`),
    );
    if (outside.size > 0)
      warnings.push(
        t`${listed([...outside])} ${outside.size}{is|are} outside the ranges that you gave for ${name || t`the pool`}, and would be shut out.`,
      );
    if (listeners.length === 0)
      warnings.push(
        callers.some((other) => other.name !== name && areFederated(other.name, name))
          ? t`No running agent of ${name} is known. Its servers are admitted, but its own hosts get no rules.`
          : t`No running agent of ${name} is known, so its hosts get no rules.`,
      );

    const overlapping = given.slice(at + 1).filter((other) => overlap(all, other.all));
    for (const other of onlyServersGossip ? [] : overlapping)
      warnings.push(
        t`The ranges of ${name} and ${other.name} overlap, so these rules open LAN gossip between the two.`,
      );
  }

  if (given.length < callers.length)
    warnings.push(
      onlyServersGossip
        ? t`Clients don't gossip, so their addresses are unknown, and they aren't admitted.${CLI.allowRange}`
        : t`A new member needs new rules, because these name today's addresses.${CLI.allowRange}`,
    );
  return warnings;
}

function overlap(some: readonly Cidr[], others: readonly Cidr[]): boolean {
  return some.some((a) => others.some((b) => cidrContains(a, b.base) || cidrContains(b, a.base)));
}
