/** The rules that open ports in a live cluster, for the command line and for a dashboard. */
import type { Address } from "../../../base/address.ts";
import { t, textOf } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { HERE, type ClosedPath, type SavedBlock } from "../../../view/kinds/closedPath.ts";
import { BLOCKED_ON_PURPOSE, crossesBlock, endsOf, type Ends } from "../../../view/cluster/pathEnds.ts";
import {
  refusedSheet,
  type AllowFormat,
  type PortsRequest,
  type PortsSheet,
} from "../../../view/separation/commandSheet.ts";
import { hasMeshGateways } from "../../../view/cluster/linkedPools.ts";
import { isByGossip } from "../../../view/members/poolFacts.ts";
import { forbidsOpening, type Report } from "../../../view/report/report.ts";
import type { WholeCluster } from "../../../view/cluster/wholeCluster.ts";
import { coverAddresses } from "../cidrs.ts";
import { allowSheet, pathSheet, type AllowSheet } from "./allowSheet.ts";
import { throughGateways, type AllowedSources, type Layout } from "./layout.ts";
import { liveLayout } from "./liveLayout.ts";

export interface LiveCluster {
  readonly whole: WholeCluster;
  readonly report: Report;
  readonly blocks?: readonly SavedBlock[] | undefined;
  /** The address of this machine from which packets to that one leave. */
  readonly addressTowards: (peer: Address) => Promise<string>;
}

export interface Wanted {
  /** `HERE` among its members admits this machine. */
  readonly sources: AllowedSources;
  /** Without it, the rules are for the whole cluster. */
  readonly only?: ClosedPath | undefined;
  readonly format?: AllowFormat | undefined;
}

/** `isRefused`: the request is in order, but the rules could do harm. */
export interface NoSheet {
  readonly text: string;
  readonly isRefused: boolean;
}

/** `ownAddress` is "" if this machine has no route to the members. */
export async function liveSheet(
  cluster: LiveCluster,
  { sources: given, only, format }: Wanted,
): Promise<Result<AllowSheet & { readonly ownAddress: string }, NoSheet>> {
  const members = given.members.filter((name) => name !== HERE);
  const ends = only && endsToOpen(only, cluster);
  const layout =
    ends?.ok === false ? ends : liveLayout(cluster.whole, cluster.report, { ...given, members }, ends?.value);
  if (!layout.ok) return fail({ text: layout.error, isRefused: true });

  const ownAddress = await ownAddressIn(layout.value, cluster);
  const isAdmitted = [...given.members, ...(only?.to ?? [])].includes(HERE);
  if (isAdmitted && ownAddress === "")
    return fail({
      text: t`This machine has no route to the members, so its address there is unknown.`,
      isRefused: true,
    });

  const watchers = [...given.watchers, ...coverAddresses(isAdmitted ? [ownAddress] : [])];
  const sources = { ...given, members, watchers };
  const sheet = only
    ? pathSheet(only, layout.value, sources, format)
    : allowSheet(layout.value, sources, format);
  if (!sheet.ok) return fail({ text: sheet.error, isRefused: false });

  const aboutOwn = t`This machine is admitted as ${ownAddress}. Behind NAT or a bastion, the members see another address.`;
  return ok({ ...sheet.value, notes: [...(isAdmitted ? [aboutOwn] : []), ...sheet.value.notes], ownAddress });
}

function whyDivided(report: Report): string | undefined {
  const division = forbidsOpening(report);
  return division && t`No ports are opened, because that could merge two pools. ${division.sentence}`;
}

function endsToOpen(path: ClosedPath, { whole, report, blocks = [] }: LiveCluster): Result<Ends, string> {
  const division = whyDivided(report);
  if (division !== undefined) return fail(division);
  if (path.traffic === "wan" && !path.to.includes(HERE) && hasMeshGateways(whole))
    return fail(throughGateways([]));

  const ends = endsOf(path, whole);
  return ends.ok && crossesBlock(ends.value, blocks, whole) ? fail(textOf(BLOCKED_ON_PURPOSE)) : ends;
}

function ownAddressIn({ datacenters }: Layout, { addressTowards }: LiveCluster): Promise<string> {
  const hosts = datacenters.flatMap((datacenter) => datacenter.hosts);
  const { ip = "" } = hosts.find(({ end }) => end === "near") ?? hosts[0] ?? {};
  return addressTowards({ ip, port: 1 }).catch(() => "");
}

/** Rules for the whole cluster would undo a separation. Only dashboards ask: scripts rely on `firewall --allow` printing them. */
function whyNotForAll({ whole, report, blocks = [] }: LiveCluster): string | undefined {
  const everyone = { near: [...Array(whole.view.count).keys()], far: [] };
  return crossesBlock(everyone, blocks, whole) ? textOf(BLOCKED_ON_PURPOSE) : whyDivided(report);
}

/** For a dashboard, which shows a refusal in the same place. */
export async function portsSheet(
  cluster: LiveCluster,
  { members, only, format }: PortsRequest & { readonly format: AllowFormat },
): Promise<PortsSheet> {
  const obstacle = only === undefined ? whyNotForAll(cluster) : undefined;
  if (obstacle !== undefined) return { ...refusedSheet(obstacle), format };

  const sheet = await liveSheet(cluster, {
    sources: { ranges: new Map(), members, watchers: [] },
    only,
    format,
  });
  if (!sheet.ok) return { ...refusedSheet(sheet.error.text), format };

  // An API is read on a port that these rules don't cover.
  const sendsGossip = cluster.whole.pools.some(({ view }) => isByGossip(view));
  return { ...sheet.value, format, ownAddress: sendsGossip ? sheet.value.ownAddress : "" };
}
