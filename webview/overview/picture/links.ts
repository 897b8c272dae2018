/**
 * The dashboard's picture of the cluster has a box for each group of members: a datacenter, or one "side" of a
 * datacenter in which two clusters have merged or a pool has split. This file works out which groups are joined by a
 * link, and labels each link from the cluster's health report: "good" or "broken" between the datacenters fra and ams,
 * "merged" between two clusters that share a pool, "split" between two halves of one. `picture.ts` calls `linksOf` for
 * each pool.
 *
 * An edge (`view.edges`) is the engine's record of a contact between datacenters, such as members of ams in the LAN
 * pool of fra. Its ends are equal if two clusters with the same datacenter name have merged.
 *
 * A `Problem` is an entry of the report. Its `finding` is the diagnosis behind it, `live` is that finding with the
 * observed pool that it was made in, and `merge` has the remembered members of both sides of a merge.
 */
import { clockText, mergeLabel } from "../../../engine/view/text/formatting.ts";
import { hasTwoSides } from "../../../engine/view/kinds/findingKinds.ts";
import { offersRules } from "../../../engine/view/separation/safeRemedies.ts";
import { mergeStart } from "../../../engine/view/separation/mergedPool.ts";
import { edgeOfFinding } from "../../../engine/view/separation/mergeSides.ts";
import { linkMark, type LinkMark } from "../../../engine/view/report/linkMarks.ts";
import { placesOf } from "../../../engine/view/report/places.ts";
import { mergesIn, toneOf, type Problem, type Report } from "../../../engine/view/report/report.ts";
import type { FindingRow, PoolView } from "../../../engine/view/pool/poolView.ts";
import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import { t } from "../../l10n.ts";
import type { RulesSubject } from "../../protocol.ts";
import { hasLeft, splitsIn, type DrawnGroup } from "./groups.ts";
import { TONE_KINDS, type SignKind } from "../signs.ts";
import { roundTripText } from "./roundTrips.ts";
import { hasMergedAgain, isPoolOf, rowsOfSides } from "../../../engine/view/separation/knownMerge.ts";

export interface GroupLink {
  /** The plane and the keys of both groups, in sorted order. Two merged pools thus give their link the same key. */
  readonly key: string;
  readonly from: DrawnGroup;
  readonly to: DrawnGroup;
  readonly kind: SignKind;
  /** The word or two on the line, such as "good", "broken" or "likely merged". */
  readonly label: string;
  /** The text below the label, such as "since 14:02:11"; "" if there is nothing to add. */
  readonly detail: string;
  /** The finding that the link shows. */
  readonly finding?: FindingRow | undefined;
  readonly problems?: readonly Problem[];
  /** What was seen to cross a good link: pings, requests or gossip. */
  readonly proofs?: LinkMark["proofs"];
  /** The estimated round-trip time. `picture.ts` sets it, and only for a good link. */
  readonly roundTripMs?: number | undefined;
}

type Described = Omit<GroupLink, "key">;

/**
 * The links between the groups of one pool. Normally every pair of datacenters has one.
 * - If ams and nyc have merged into the LAN pool of fra, each is linked to fra, but not to the other.
 * - If a datacenter is drawn as several sides, each further side is linked to the first.
 */
export function linksOf(view: PoolView, groups: readonly DrawnGroup[], report: Report): GroupLink[] {
  // A side that ours has force-left still tries to reconnect, until it is clean too.
  const isLinked = (group: DrawnGroup): boolean =>
    !hasLeft(group) || mergeAbout(group, mergesIn(report))?.merge !== undefined;
  const linked = groups.filter((group) => group.by !== "unplaced" && isLinked(group));
  // A datacenter's first group has the datacenter's name as its key, and represents it.
  const datacenters = linked.filter(({ key, datacenter }) => key === datacenter);

  const links = linked.flatMap((to) => {
    const first = groups.find(({ key }) => key === to.datacenter) ?? to;
    if (first !== to) return to.by === "split" ? splitLink(first, to, report) : sidesLink(first, to, report);

    const earlier = datacenters.slice(0, datacenters.indexOf(to));
    if (view.info.plane === "wan") return earlier.map((from) => wanLink(from, to, report));
    return (view.edges.length > 0 ? earlier.slice(0, 1) : earlier).map((from) => lanLink(from, to, report));
  });
  return links.map((link) => ({ ...link, key: `${view.info.plane}\t${pairKey(link.from, link.to)}` }));
}

/**
 * The links to forwarded datacenters: those that Lanekeeper knows only from the API of an agent in another
 * datacenter. They get the same keys as the WAN pool's links, so that no pair is linked twice.
 */
export function forwardedLinks(groups: readonly DrawnGroup[], report: Report): GroupLink[] {
  const datacenters = groups.filter(({ key, datacenter }) => key === datacenter);
  return datacenters.flatMap((to, at) =>
    datacenters
      .slice(0, at)
      .filter((from) => from.view.info.isForwarded ?? to.view.info.isForwarded)
      .map((from) => ({ ...plainLink(from, to, report), key: `wan\t${pairKey(from, to)}` })),
  );
}

export function pairKey({ key: one }: DrawnGroup, { key: other }: DrawnGroup): string {
  return one < other ? `${one}\t${other}` : `${other}\t${one}`;
}

/**
 * Groups the links by `pairKey`. Two datacenters have two links, one over the WAN and one in the LAN, if their LAN
 * pools have merged. A link with a problem comes first.
 */
export function linksByPair(links: readonly GroupLink[]): Map<string, GroupLink[]> {
  const pairs = new Map<string, GroupLink[]>();
  for (const link of links) {
    const key = pairKey(link.from, link.to);
    const others = pairs.get(key) ?? [];
    pairs.set(key, others[0]?.problems?.length ? [...others, link] : [link, ...others]);
  }
  return pairs;
}

/** `fra ↔ ams: good, 8 ms` */
export function linkText(link: GroupLink): string {
  const { label, detail, roundTripMs } = link;
  const more = roundTripMs === undefined ? detail : roundTripText(roundTripMs);
  return more === "" ? `${endsText(link)}: ${label}` : `${endsText(link)}: ${label}, ${more}`;
}

export function endsText({ from, to }: GroupLink): string {
  return `${from.title} ↔ ${to.title}`;
}

/**
 * Whether the link joins two datacenters over the WAN, and no finding of the cluster rules out blocking it with a
 * firewall.
 */
export function isFederation({ from, to }: GroupLink, whole: WholeCluster): boolean {
  return (
    to.view.info.plane === "wan" && from.datacenter !== to.datacenter && offersRules(whole.view, undefined)
  );
}

/**
 * Tells the firewall rule generator what to separate: the edge between the two datacenters, or else the members of
 * `to`.
 */
export function sidesOf({ from, to }: GroupLink): RulesSubject {
  const ends = [from.datacenter, to.datacenter].sort().join("\n");
  const edge = to.view.edges.find((each) => [each.from, each.to].sort().join("\n") === ends);
  return edge === undefined || edge.from === edge.to ? { members: to.ids } : { edge: edge.id };
}

function splitLink(from: DrawnGroup, to: DrawnGroup, report: Report): Described {
  const splits = splitsIn(report, to.view);
  const [worst] = splits;
  return {
    from,
    to,
    kind: TONE_KINDS[toneOf(splits)],
    ...(worst?.kind === "notJoined"
      ? { label: t`not joined`, detail: t`neither lists the other` }
      : { label: t`split`, detail: t`each lists the other as failed` }),
    problems: splits,
    finding: splits.find(({ live }) => live !== undefined)?.live?.finding,
  };
}

/**
 * A link that is neither a merge nor a split. It shows whether traffic passes, such as "good", "broken" or "not
 * checked".
 */
function plainLink(from: DrawnGroup, to: DrawnGroup, report: Report): Described {
  const { tone, word, problems, proofs } = linkMark(report, [from.datacenter, to.datacenter]);
  return {
    from,
    to,
    kind: TONE_KINDS[tone],
    label: word,
    detail: "",
    problems,
    proofs,
    finding: problems[0]?.live?.finding,
  };
}

/** The first of `merges` that names a member of the group. A merge that names no members is matched by datacenter. */
function mergeAbout({ view, ids, datacenter }: DrawnGroup, merges: readonly Problem[]): Problem | undefined {
  const members = new Set(ids);
  const hasOneOf = (named: readonly number[]): boolean => named.some((id) => members.has(id));

  return merges.find(({ live, subject, merge }) => {
    // A merge that is only remembered, and no longer detected: compare the remembered members.
    if (merge !== undefined && live === undefined)
      return isPoolOf(merge, view) && hasOneOf(rowsOfSides(merge, view).flat());
    if (live === undefined || live.finding.members.length === 0)
      return placesOf(subject).includes(datacenter);
    return live.view === view && hasOneOf(live.finding.members);
  });
}

/** The link between two sides within one datacenter that have, or may have, merged. */
function sidesLink(from: DrawnGroup, to: DrawnGroup, report: Report): Described {
  const ofSides = mergesIn(report).filter(({ finding }) => finding === undefined || hasTwoSides(finding));
  const merge = mergeAbout(to, ofSides) ?? mergeAbout(from, ofSides);
  return merge === undefined ? unmergedLink(from, to, report) : mergeLink(from, to, merge);
}

/** The link between two datacenters that appear in the same LAN pool. */
function lanLink(from: DrawnGroup, to: DrawnGroup, report: Report): Described {
  const { view } = to;
  const edge = view.edges.find((each) => each.from === from.datacenter && each.to === to.datacenter);
  const merges = mergesIn(report);
  if (edge === undefined) {
    // A side that was force-left has no edge, but its merge is remembered.
    const left = [to, from].find(hasLeft);
    const past = left && mergeAbout(left, merges);
    return past === undefined ? plainLink(from, to, report) : mergeLink(from, to, past);
  }

  const merge =
    merges.find(({ live }) => live?.view === view && edgeOfFinding(view, live.finding) === edge) ??
    mergeAbout(to, merges);
  return merge === undefined ? unmergedLink(from, to, report) : mergeLink(from, to, merge);
}

/**
 * The link between two groups that no reported merge is about. It asks "one pool?" if the report has any problem or
 * remark about merges, and is an ordinary link otherwise.
 */
function unmergedLink(from: DrawnGroup, to: DrawnGroup, report: Report): Described {
  const isOpen = [...report.problems, ...report.notes].some(({ check }) => check === "merges");
  return isOpen
    ? { from, to, kind: "question", label: t`one pool?`, detail: "" }
    : plainLink(from, to, report);
}

function mergeLink(from: DrawnGroup, to: DrawnGroup, merge: Problem): Described {
  const { kind, tone, finding, live, merge: known } = merge;
  const ends = { from, to, finding: live?.finding, problems: [merge] };
  // A runbook makes a merge of this kind before any rule exists.
  if (kind === "pastMerge" && known?.separation.isMixed !== true)
    return { ...ends, kind: "separated", label: t`were merged`, detail: t`no longer gossip` };

  if (known?.separation.stage === "partlyApart")
    return { ...ends, kind: TONE_KINDS[tone], label: t`partly apart`, detail: t`some still gossip` };

  const atMs = known?.beganAtMs ?? mergeStart(to.view, [from.ids, to.ids]);
  const detail = atMs === undefined ? t`before observing began` : t`since ${clockText(atMs)}`;
  const label =
    known && hasMergedAgain(known) ? t`merged again` : mergeLabel(finding?.certainty ?? "certain");
  return { ...ends, kind: TONE_KINDS[tone], label, detail };
}

/**
 * The link between two datacenters of a WAN pool. It shows a merge if the report finds that two federations have
 * joined.
 */
function wanLink(from: DrawnGroup, to: DrawnGroup, report: Report): Described {
  const federations = mergesIn(report).filter(({ finding }) => finding?.kind === "federation");
  const merge = mergeAbout(to, federations) ?? mergeAbout(from, federations);
  return merge === undefined ? plainLink(from, to, report) : mergeLink(from, to, merge);
}
