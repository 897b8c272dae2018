/** The links between the groups of one pool, and how each is doing. */
import { wanTrouble } from "../../engine/view/clusterDatacenters.ts";
import type { JudgedPool } from "../../engine/view/clusterVerdict.ts";
import { ownDatacenter } from "../../engine/view/datacenters.ts";
import { clockText } from "../../engine/view/formatting.ts";
import { hasTwoSides } from "../../engine/view/findingKinds.ts";
import { mergeLabel } from "../../engine/view/poolStatus.ts";
import { isOver } from "../../engine/view/poolVerdict.ts";
import { mergesOf } from "../../engine/view/verdict.ts";
import { edgeOfFinding, mergeStart, offersRules } from "../../engine/view/remediation.ts";
import type { FindingRow } from "../../engine/view/view.ts";
import type { WholeCluster } from "../../engine/view/wholeCluster.ts";
import { t } from "../l10n.ts";
import type { RulesSubject } from "../protocol.ts";
import { hasLeft, type Group } from "./groups.ts";
import { roundTripText } from "./roundTrips.ts";

/** `question`: the groups may be meant to be one pool. `separated`: a merge whose sides no longer gossip. */
export type LinkKind = "well" | "degraded" | "broken" | "merge" | "question" | "separated";

/** A sign for each kind, for readers who can't tell the colours apart. */
export const KIND_SIGNS: Readonly<Record<LinkKind, string>> = {
  well: "✓",
  degraded: "!",
  broken: "✕",
  merge: "⇄",
  question: "?",
  separated: "∥",
};

export interface Link {
  /** The same from both ends, because the pools of both sides of a merge show the same link. */
  readonly key: string;
  readonly from: Group;
  readonly to: Group;
  readonly kind: LinkKind;
  /** A word or two on the line. */
  readonly label: string;
  /** Below the label; "" if there is nothing to add. */
  readonly detail: string;
  /** The finding that the link shows. */
  readonly finding?: FindingRow | undefined;
}

type Described = Omit<Link, "key">;

/**
 * Each datacenter is linked to the first, from which the pool is seen, and each side to the first side of its
 * datacenter. Lanekeeper can't see the link between two other datacenters, so it draws none.
 */
export function linksOf(
  { view, verdict, isStale }: JudgedPool,
  groups: readonly Group[],
  whole: WholeCluster,
): Link[] {
  const merges = mergesOf(verdict);
  // A WAN pool is seen from its first running member, which may not be in this page's datacenter.
  const own = view.info.poolType === "wan" ? ownDatacenter(whole.own) : undefined;
  const home = groups.find(({ key }) => key === own) ?? groups[0];
  if (home === undefined) return [];

  const links = groups.flatMap((to) => {
    if (to === home || to.by === "unplaced" || hasLeft(to)) return [];
    const from = groups.find(({ key }) => key === to.datacenter) ?? to;
    if (from !== to) return to.by === "split" ? splitLink(from, to) : sidesLink(from, to, merges);
    return view.info.poolType === "wan" ? wanLink(home, to, merges, whole) : lanLink(home, to, merges);
  });

  const keyOf = ({ from, to }: Described): string =>
    [view.info.poolType, ...[from.key, to.key].sort()].join("\t");
  const unknown = { kind: "question", label: t`unknown`, detail: t`no current data` } as const;
  return links.map((link) => ({
    ...link,
    key: keyOf(link),
    ...(isStale && link.kind === "well" ? unknown : {}),
  }));
}

/** Whether it links two datacenters over the WAN, and no finding of the cluster rules out firewall rules. */
export function isFederation({ from, to }: Link, whole: WholeCluster): boolean {
  return (
    to.view.info.poolType === "wan" && from.datacenter !== to.datacenter && offersRules(whole.view, undefined)
  );
}

/** The two sides of a merge, for firewall rules. */
export function sidesOf({ from, to }: Link): RulesSubject {
  const ends = [from.datacenter, to.datacenter].sort().join("\n");
  const edge = to.view.edges.find((each) => [each.from, each.to].sort().join("\n") === ends);
  return edge === undefined || edge.from === edge.to ? { members: to.ids } : { edge: edge.id };
}

function splitLink(from: Group, to: Group): Described {
  const { findings } = to.view;
  return {
    from,
    to,
    kind: "broken",
    label: t`split`,
    detail: t`each lists the other as failed`,
    finding: findings.find(({ kind }) => kind === "split"),
  };
}

function mergeAbout({ ids }: Group, merges: readonly FindingRow[]): FindingRow | undefined {
  const members = new Set(ids);
  return merges.find((each) => each.members.some((id) => members.has(id)));
}

function sidesLink(from: Group, to: Group, merges: readonly FindingRow[]): Described {
  const ofSides = merges.filter(hasTwoSides);
  return mergeLink(from, to, mergeAbout(to, ofSides) ?? mergeAbout(from, ofSides));
}

function lanLink(from: Group, to: Group, merges: readonly FindingRow[]): Described {
  const { view } = to;
  const edge = view.edges.find((each) => each.from === from.datacenter && each.to === to.datacenter);
  if (edge === undefined)
    return { from, to, kind: "well", label: t`one pool`, detail: roundTripText(from, to) };
  const finding = merges.find((each) => edgeOfFinding(view, each) === edge);
  return mergeLink(from, to, finding ?? mergeAbout(to, merges));
}

function mergeLink(from: Group, to: Group, finding: FindingRow | undefined): Described {
  const { view } = to;
  const ends = { from, to, finding };
  if (finding === undefined) return { ...ends, kind: "question", label: t`one pool?`, detail: "" };
  if (isOver(view, finding))
    return { ...ends, kind: "separated", label: t`were merged`, detail: t`no longer gossip` };

  const label = mergeLabel(finding.certainty);
  const start = mergeStart(view, { members: to.ids });
  const detail = start === undefined ? t`before observing began` : t`since ${clockText(start.atMs)}`;
  return { ...ends, kind: "merge", label, detail };
}

function wanLink(from: Group, to: Group, merges: readonly FindingRow[], whole: WholeCluster): Described {
  const federations = merges.filter(({ kind }) => kind === "federation");
  const merge = mergeAbout(to, federations) ?? mergeAbout(from, federations);
  if (merge !== undefined) return mergeLink(from, to, merge);
  const endWith = (trouble: string): Group | undefined =>
    [to, from].find(({ view, datacenter }) => wanTrouble(whole, view, datacenter) === trouble);
  const lost = endWith("unreachable");
  if (lost !== undefined) return { from, to, kind: "broken", label: t`unreachable`, detail: lost.title };
  const weak = endWith("degraded");
  if (weak !== undefined)
    return { from, to, kind: "degraded", label: t`degraded`, detail: t`in ${weak.title}` };
  return { from, to, kind: "well", label: t`WAN`, detail: roundTripText(from, to) };
}
