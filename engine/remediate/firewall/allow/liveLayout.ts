/** The ports and addresses that the members of a live cluster advertise. */
import { listed, t } from "../../../base/message.ts";
import { hasRaft, hasWanPool, isWanPool, productNamed, type ProductId } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { clusterName, isServer, type RosterMember } from "../../../diagnose/evidence/member.ts";
import { endName, type Ends } from "../../../view/cluster/pathEnds.ts";
import { CLI } from "../../../view/text/commandWords.ts";
import { shownDatacenter } from "../../../view/members/datacenters.ts";
import { hasMeshGateways } from "../../../view/cluster/linkedPools.ts";
import { isActive } from "../../../view/members/memberStates.ts";
import { exceededLimit, mayLackMembers } from "../../../view/members/poolFacts.ts";
import { suspectedMerge, type Report } from "../../../view/report/report.ts";
import { memberName, stateOf, type MemberId } from "../../../view/pool/poolView.ts";
import type { WholeCluster } from "../../../view/cluster/wholeCluster.ts";
import { rosterOfView } from "../roster.ts";
import {
  throughGateways,
  type AllowedSources,
  type DatacenterHosts,
  type FirewallHost,
  type Layout,
  type Listener,
} from "./layout.ts";

/** A member as one pool lists it, with the name and the state that it has in the whole cluster. */
interface Entry extends RosterMember {
  readonly datacenter: string;
  readonly isInWan: boolean;
  /** What the user may call it, such as `srv-1` and `srv-1.fra`. A datacenter's name stands for its servers. */
  readonly names: readonly string[];
  readonly end: FirewallHost["end"];
}

/** Fails while a merge is suspected, because the rules would then admit the other cluster for good, and if we have cut a list. */
export function liveLayout(
  whole: WholeCluster,
  report: Report,
  sources: AllowedSources,
  ends?: Ends,
): Result<Layout, string> {
  const merge = suspectedMerge(report);
  if (merge !== undefined)
    return fail(
      t`No ports are opened while a merge is suspected, because the rules would admit both sides. ${merge.sentence} ${CLI.checkPool} shows what to do.`,
    );

  const [limit] = whole.pools.flatMap(({ view }) => exceededLimit(view) ?? []);
  if (limit !== undefined)
    return fail(
      t`No rules are written, because they would shut out members. ${limit.message} ${limit.advice}`,
    );

  const entries = entriesOf(whole, ends);
  const unknown = sources.members.filter((name) => !entries.some(({ names }) => names.includes(name)));
  if (unknown.length > 0) return fail(t`No member is named ${listed(unknown)}.`);

  const counts = ({ state, names, end }: Entry): boolean =>
    isActive(state) || end !== undefined || names.some((name) => sources.members.includes(name));
  const counted = entries.filter((entry) => counts(entry) && entry.ip !== "");
  if (counted.length === 0) return fail(t`No member is listed as alive, so the cluster's ports are unknown.`);

  const product = productOf(whole, counted);
  const byDatacenter = Map.groupBy(entries, ({ datacenter }) => (hasRaft(product) ? datacenter : ""));
  const datacenters = [...byDatacenter].map(([name, members]) =>
    toDatacenter(
      name,
      members.filter((entry) => entry.ip !== "" && counts(entry)),
    ),
  );

  const withoutRanges = [...byDatacenter].filter(
    ([name]) => !sources.ranges.has(name) && !sources.ranges.has(""),
  );
  const missed = report.problems.flatMap(({ names }) => names);
  const isDirect = !hasMeshGateways(whole);

  // The rules for a path know its ends, so what is unread elsewhere doesn't concern them.
  const atEnds = entries.filter(({ end }) => end !== undefined);
  const warnings =
    ends === undefined
      ? [
          ...(isDirect ? [] : [throughGateways([])]),
          ...aboutUnread(whole, datacenters),
          ...aboutFailed(
            withoutRanges.flatMap(([, members]) => members),
            counted,
            missed,
          ),
        ]
      : [
          ...aboutHidden(whole),
          ...aboutFailed(
            atEnds.filter(({ ip }) => ip !== ""),
            counted,
            missed,
          ),
        ];
  return ok({ product, datacenters, areFederated: () => isDirect, warnings });
}

function entriesOf(whole: WholeCluster, { near, far }: Ends = { near: [], far: [] }): Entry[] {
  const endOf = new Map<MemberId, FirewallHost["end"]>([
    ...far.map((row) => [row, "far"] as const),
    ...near.map((row) => [row, "near"] as const),
  ]);

  return whole.pools.flatMap(({ view }) => {
    const { kind, plane, members } = rosterOfView(view);
    return members.flatMap((member) => {
      const row = whole.rowOf({ view, id: member.id });
      if (row === undefined || member.agent.isObserver) return [];

      const name = memberName(whole.view, row);
      return {
        ...member,
        name,
        names: [
          name,
          endName(whole, row),
          ...(isServer(member) || isWanPool(kind, plane) ? [shownDatacenter(whole.view, row)] : []),
          ...whole.placesOf(row).map((place) => memberName(place.view, place.id)),
        ],
        state: stateOf(whole.view.columns.state[row]),
        datacenter: clusterName(member) || shownDatacenter(view, member.id),
        isInWan: isWanPool(kind, plane),
        end: endOf.get(row),
      };
    });
  });
}

function productOf({ own }: WholeCluster, members: readonly Entry[]): ProductId {
  const { kind } = rosterOfView(own);
  return kind === "ring" ? productNamed(...members.map(({ system = "" }) => system)) : kind;
}

function toDatacenter(name: string, members: readonly Entry[]): DatacenterHosts {
  return {
    name,
    listeners: members.flatMap(listenersOf).filter(({ port }) => port > 0),
    hosts: members.flatMap((member) =>
      [member.ip, member.agent.rpcIp ?? member.ip].map((ip) => ({
        name: member.name,
        ip,
        isServer: isServer(member) || member.isInWan,
        end: member.end,
      })),
    ),
  };
}

function listenersOf(member: Entry): Listener[] {
  const { isInWan, port, agent } = member;
  const gossip: Listener = { purpose: isInWan ? "wanGossip" : "gossip", port };
  if (!isServer(member)) return [gossip];
  return [gossip, { purpose: "wanGossip", port: agent.wanJoinPort }, { purpose: "rpc", port: agent.rpcPort }];
}

function aboutHidden({ pools, own }: WholeCluster): string[] {
  return pools.every(({ view }) => view.info.plane !== own.info.plane || mayLackMembers(view))
    ? [t`Some members may be hidden, as by ACLs. Their addresses and ports are missing here.`]
    : [];
}

function aboutUnread(whole: WholeCluster, datacenters: readonly DatacenterHosts[]): string[] {
  const { pools, own } = whole;
  const warnings = aboutHidden(whole);
  const has = ({ listeners }: DatacenterHosts, purpose: Listener["purpose"]): boolean =>
    listeners.some((listener) => listener.purpose === purpose);

  const silent = pools.filter(({ isStale }) => isStale).map(({ view }) => view.info.name);
  if (silent.length > 0)
    warnings.push(t`There is no current list from ${listed(silent)}, so members may be missing here.`);
  if (!hasWanPool(rosterOfView(own).kind)) return warnings;

  if (
    datacenters.some((each) => has(each, "wanGossip")) &&
    pools.every(({ view }) => view.info.plane === "lan")
  )
    warnings.push(t`The WAN pool wasn't read, so other datacenters are missing. Add the URL of a server.`);

  const remote = datacenters
    .filter((each) => has(each, "wanGossip") && !has(each, "gossip"))
    .map(({ name }) => name);
  if (remote.length > 0)
    warnings.push(
      t`LAN gossip and clients are missing for ${listed(remote)}, where only the servers are known. Ask an agent there too.`,
    );
  return warnings;
}

/** `missed` are the members that the report has a problem with. */
function aboutFailed(
  entries: readonly Entry[],
  counted: readonly Entry[],
  missed: readonly string[],
): string[] {
  const countedNames = new Set(counted.map(({ name }) => name));
  const addressed = new Set(entries.filter(({ ip }) => ip !== "").map(({ name }) => name));
  // Autopilot lists a server that has crashed as left.
  const hasFailed = ({ state, names }: Entry): boolean =>
    state === "failed" || (state === "left" && names.some((name) => missed.includes(name)));
  const failed = [...new Set(entries.filter(hasFailed).map(({ name }) => name))];

  const admitted = failed.filter((name) => countedNames.has(name));
  const leftOut = failed.filter((name) => !countedNames.has(name) && addressed.has(name));
  const forgotten = failed.filter((name) => !addressed.has(name));

  const warnings: string[] = [];
  if (admitted.length > 0)
    warnings.push(
      t`${listed(admitted)} ${admitted.length}{has|have} failed, but ${admitted.length}{is|are} admitted. Check that no other host has taken ${admitted.length}{its address|their addresses}.`,
    );
  if (leftOut.length > 0)
    warnings.push(
      t`${listed(leftOut)} ${leftOut.length}{has|have} failed, and ${leftOut.length}{isn't|aren't} admitted.${CLI.allowMember}`,
    );
  if (forgotten.length > 0)
    warnings.push(
      t`Gossip no longer has an address for ${listed(forgotten)}. To admit ${forgotten.length}{it|them}, add the URL of an agent${CLI.orAllowRange}.`,
    );
  return warnings;
}
