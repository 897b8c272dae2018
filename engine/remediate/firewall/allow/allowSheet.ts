/** The answer to "which ports does this cluster need?": a table, and the rules for each kind of host. */
import { formatCidr } from "../../../base/address.ts";
import { groupBy } from "../../../base/collections.ts";
import { series, t, textOf } from "../../../base/message.ts";
import { familyOf, PRODUCTS, type ProductId } from "../../../base/products.ts";
import { ok, type Result } from "../../../base/result.ts";
import {
  refusedSheet,
  type AllowFormat,
  type CommandGroup,
  type CommandSheet,
} from "../../../view/commandSheet.ts";
import type { Report } from "../../../view/report/report.ts";
import type { WholeCluster } from "../../../view/wholeCluster.ts";
import { lineText } from "../plainText.ts";
import { acceptRules, HOW_LONG_RULES_LAST, type AcceptRules } from "./acceptRules.ts";
import type { AllowedSources, Layout } from "./layout.ts";
import { liveLayout } from "./liveLayout.ts";
import { openingsOf, type Opening } from "./openings.ts";
import { callersOf, sourceWarnings } from "./sources.ts";

export interface AllowSheet extends Required<CommandSheet> {
  readonly groups: readonly HostRules[];
}

export type HostRules = CommandGroup & AcceptRules & { readonly datacenter: string; readonly role: Role };
type Role = "members" | "servers" | "clients";

/** Without a format, the sheet has only the table. Fails if the sources don't fit the cluster. */
export function allowSheet(
  layout: Layout,
  sources: AllowedSources,
  format?: AllowFormat,
): Result<AllowSheet, string> {
  const callers = callersOf(layout, sources);
  if (!callers.ok) return callers;

  const openings = openingsOf(layout, callers.value);
  return ok({
    summary: t`${PRODUCTS[layout.product].name} needs these ports open:`,
    table: { head: [t`To`, t`Port`, t`From`, t`Why`], rows: openings.map(tableRow) },
    warnings: [...layout.warnings, ...sourceWarnings(layout, callers.value)],
    groups: format === undefined ? [] : rulesByHosts(openings, format),
    notes: [
      ...(format === undefined ? [] : [textOf(HOW_LONG_RULES_LAST[format])]),
      t`Not covered: ${otherPorts(layout)}. Nor are SSH, loopback, outgoing traffic, ports that containers publish, and checks from a machine that isn't a member.`,
      t`Opening only these ports doesn't prevent a merge: a member can still join another cluster that admits it.`,
    ],
  });
}

/** For a dashboard, which shows a refusal in the same place. `members` count even if they have failed. */
export function liveAllowSheet(
  whole: WholeCluster,
  report: Report,
  { members, format }: { readonly members: readonly string[]; readonly format: AllowFormat },
): CommandSheet {
  const sources = { ranges: new Map(), members };
  const layout = liveLayout(whole, report, sources);
  const sheet = layout.ok ? allowSheet(layout.value, sources, format) : layout;
  return sheet.ok ? sheet.value : refusedSheet(sheet.error);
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
function rulesByHosts(all: readonly Opening[], format: AllowFormat): HostRules[] {
  const calledPorts = [...new Set(all.flatMap(({ ports }) => ports))].sort((a, b) => a - b);

  return [...groupBy(all, ({ datacenter }) => datacenter)].flatMap(([datacenter, openings]) => {
    const group = (role: Role, own: readonly Opening[]): HostRules => ({
      datacenter,
      role,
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
