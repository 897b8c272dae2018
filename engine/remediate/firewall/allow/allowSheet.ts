/** The answer to "which ports must be open?", for a whole cluster or for one path: the rules for each kind of host. */
import { formatCidr, parseIp } from "../../../base/address.ts";
import { series, t, textOf } from "../../../base/message.ts";
import { familyOf, PRODUCTS, type ProductId } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { isOneWay, type ClosedPath } from "../../../view/kinds/closedPath.ts";
import type { AllowFormat, CommandGroup, CommandSheet } from "../../../view/separation/commandSheet.ts";
import { lineText } from "../plainText.ts";
import { acceptRules, HOW_LONG_RULES_LAST, type AcceptRules } from "./acceptRules.ts";
import type { AllowedSources, Layout } from "./layout.ts";
import { openingsOf, type Opening } from "./openings.ts";
import { groupsOnPath, hostsOf, pathTitle, type EndGroup } from "./pathRules.ts";
import { callersOf, sourceWarnings } from "./sources.ts";

export interface AllowSheet extends CommandSheet {
  readonly groups: readonly HostAcceptRules[];
}

/** `name` stands for the hosts in the name of a file. */
export type HostAcceptRules = CommandGroup & AcceptRules & { readonly name: string };
type Role = "members" | "servers" | "clients";

/** Without a format, the sheet has only the table. Fails if the sources don't fit the cluster. */
export function allowSheet(
  layout: Layout,
  sources: AllowedSources,
  format?: AllowFormat,
): Result<AllowSheet, string> {
  const callers = callersOf(layout, sources);
  if (!callers.ok) return callers;

  const openings = openingsOf(layout, callers.value, sources.watchers);
  const others =
    sources.watchers.length > 0
      ? t`Nor are SSH, loopback, outgoing traffic, and ports that containers publish.`
      : t`Nor are SSH, loopback, outgoing traffic, ports that containers publish, and checks from a machine that isn't a member.`;
  return ok({
    summary: t`${PRODUCTS[layout.product].name} needs these ports open:`,
    table: { head: [t`To`, t`Port`, t`From`, t`Why`], rows: openings.map(tableRow) },
    warnings: [...layout.warnings, ...sourceWarnings(layout, callers.value)],
    groups: format === undefined ? [] : rulesByHosts(openings, format),
    notes: [
      ...(format === undefined ? [] : [textOf(HOW_LONG_RULES_LAST[format])]),
      t`Not covered: ${otherPorts(layout)}. ${others}`,
      t`Opening only these ports doesn't prevent a merge: a member can still join another cluster that admits it.`,
    ],
  });
}

/** The same for one path, whose ends `layout` has marked. */
export function pathSheet(
  path: ClosedPath,
  layout: Layout,
  sources: AllowedSources,
  format?: AllowFormat,
): Result<AllowSheet, string> {
  const callers = callersOf(layout, sources);
  if (!callers.ok) return callers;

  const all = openingsOf(layout, callers.value, sources.watchers);
  const groups = groupsOnPath(path, layout, all, sources.watchers);
  if (!groups.some(({ end }) => end === "near"))
    return fail(t`These members need no such port between them.`);

  return ok({
    summary: pathTitle(path, groups),
    warnings: layout.warnings,
    groups: format === undefined ? [] : groups.map((group) => rulesAtEnd(path, group, all, format)),
    notes: [
      ...(format === undefined ? [] : [textOf(HOW_LONG_RULES_LAST[format])]),
      t`They don't cover outgoing traffic, routers, or a cloud's security groups.`,
    ],
  });
}

function rulesAtEnd(
  path: ClosedPath,
  group: EndGroup,
  all: readonly Opening[],
  format: AllowFormat,
): HostAcceptRules {
  const { end, hosts, openings } = group;
  // A host that drops all of the cluster's packets also drops the answers to its own requests.
  const calledPorts = isOneWay(path) ? [] : tcpPortsOf(all);

  const address = parseIp(hosts[0]?.ip ?? "");

  // Where the problem names one end, that one is more likely at fault.
  const isFallback = end === "far" && path.to.length === 0;
  return {
    name: `${encodeURIComponent(hosts[0]?.name ?? "")}${hosts.length > 1 ? "-and-others" : ""}`,
    where: isFallback
      ? t`If that doesn't help, on ${hostsOf(group)}, as root`
      : t`On ${hostsOf(group)}, as root`,
    ...(isFallback && { isFallback }),
    ...acceptRules(
      format,
      openings,
      calledPorts,
      address.ok && hosts.length === 1 ? address.value : undefined,
    ),
  };
}

function tcpPortsOf(openings: readonly Opening[]): number[] {
  const ports = openings.flatMap((each) => (each.protocols.includes("tcp") ? each.ports : []));
  return [...new Set(ports)].sort((a, b) => a - b);
}

function tableRow({ to, datacenter, ports, protocols, from, fromWhom, why }: Opening): string[] {
  return [
    hostsText(to, datacenter),
    `${ports.join(", ")} ${protocols.join("+").toUpperCase()}`,
    `${fromWhom} (${textOf(
      series(
        from.map((range) => formatCidr(range).replace(/(?<=\.\d+)\/32$|\/128$/, "")),
        2,
      ),
    )})`,
    why,
  ];
}

function hostsText(role: Role, datacenter: string): string {
  const hosts = { members: t`all members`, servers: t`the servers`, clients: t`the clients` }[role];
  return datacenter === "" ? hosts : t`${hosts} of ${lineText(datacenter, 64)}`;
}

/** Each host is in exactly one group, so a server's group repeats what all members need. */
function rulesByHosts(all: readonly Opening[], format: AllowFormat): HostAcceptRules[] {
  const calledPorts = tcpPortsOf(all);

  return [...Map.groupBy(all, ({ datacenter }) => datacenter)].flatMap(([datacenter, openings]) => {
    const group = (role: Role, own: readonly Opening[]): HostAcceptRules => ({
      name: datacenter === "" ? role : `${encodeURIComponent(datacenter)}-${role}`,
      where: t`On ${hostsText(role, datacenter)}, as root`,
      ...acceptRules(format, own, calledPorts),
    });

    const forAll = openings.filter(({ to }) => to === "members");
    if (forAll.length === openings.length) return [group("members", openings)];
    return [group("servers", openings), ...(forAll.length === 0 ? [] : [group("clients", forAll)])];
  });
}

/** What else the product listens on. Only the user knows who may call it. */
function otherPorts({ product, datacenters }: Layout): string {
  const hasGrpc = datacenters.some(({ listeners }) => listeners.some(({ purpose }) => purpose === "grpc"));
  const byProduct: Partial<Record<ProductId, string>> = {
    consul: t`the HTTP API, DNS, gRPC, proxies and gateways`,
    nomad: t`the HTTP API, and the ports of jobs`,
    serf: t`the agents' RPC port, and mDNS`,
    ring: hasGrpc
      ? t`the HTTP API`
      : t`the HTTP API, and gRPC, which the members need among themselves (usually 9095 TCP)`,
  };
  return byProduct[familyOf(product)] ?? t`the HTTP API`;
}
