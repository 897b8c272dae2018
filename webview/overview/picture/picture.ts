/**
 * Builds the model of the Overview page's picture (a diagram of the cluster) from the cluster's pools and its health
 * report: a card (a box) for each group of members, and the links between the cards. A group
 * is a datacenter, or one "side" of a datacenter in which two clusters have merged or a pool has split (`groups.ts`).
 *
 * A datacenter can appear in several pools, but is drawn once. With the LAN pool of fra and the WAN pool observed, the
 * card fra has the LAN pool's servers and clients, the card ams has the servers that the WAN pool lists, and a link
 * joins the two.
 *
 * The model has no positions: `Drawing.svelte`, `Matrix.svelte` and `PictureTable.svelte` render the result.
 */
import { datacenterTexts } from "../../../engine/view/members/datacenters.ts";
import { compareNames } from "../../../engine/view/text/nameOrder.ts";
import { isByGossip } from "../../../engine/view/members/poolFacts.ts";
import type { RecentSuspicion } from "../../../engine/view/cluster/recentSuspicions.ts";
import {
  forgottenPeers,
  markCounts,
  marksAt,
  memberMarks,
  type ForgottenPeer,
} from "../../../engine/view/report/memberMarks.ts";
import { problemsAt } from "../../../engine/view/report/places.ts";
import {
  excusedIn,
  toneOf,
  type Problem,
  type Report,
  type Tone,
} from "../../../engine/view/report/report.ts";
import type { MemberId, PoolView } from "../../../engine/view/pool/poolView.ts";
import type { ClusterPool, WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import { t } from "../../l10n.ts";
import { crowdOf, dotsOf, type CrowdedGroup, type Dot, type MarkedGroup } from "./dots.ts";
import { groupsOf, hasLeft, type DrawnGroup } from "./groups.ts";
import { namedClientsMax } from "./layout.ts";
import { forwardedLinks, linksOf, type GroupLink } from "./links.ts";
import { LinkRoundTrips } from "./roundTrips.ts";

/** A pool with all its groups and links, before those that other pools also have are dropped. */
export interface DividedPool extends ClusterPool {
  readonly groups: readonly DrawnGroup[];
  readonly links: readonly GroupLink[];
}

export interface Card extends CrowdedGroup {
  /** The members that have their names in the picture. */
  readonly dots: readonly Dot[];
  /** Missing peers that the report names, but no member list has any more. Only a datacenter's first card has them. */
  readonly forgotten: readonly ForgottenPeer[];
  readonly problems: readonly Problem[];
  /** The severity of `problems`, which selects the card's colour. */
  readonly tone: Tone;
  /** The pool from which this card's members come no longer answers. */
  readonly isStale: boolean;
  /** No pool of the cluster answers, so all states are only the last known ones. */
  readonly isLastKnown: boolean;
}

export interface Picture {
  readonly whole: WholeCluster;
  readonly pools: readonly DividedPool[];
  readonly cards: readonly Card[];
  /** How many groups aren't drawn, because there are more than `CARDS_MAX`. */
  readonly hidden: number;
  readonly links: readonly GroupLink[];
}

/** Any member can claim any datacenter name, so nothing else limits the number of cards. */
const CARDS_MAX = 40;
/** A suspicion lasts only seconds, so its member keeps a ring for this long after it. */
const HALO_MS = 60_000;

/** `roundTrips` keeps the links' times steady from one call to the next. */
export function pictureOf(
  whole: WholeCluster,
  report: Report,
  roundTrips = new LinkRoundTrips(),
  recent: readonly RecentSuspicion[] = [],
): Picture {
  const pools = whole.pools.map((pool) => divide(pool, report));
  const all = withForwarded(chooseGroups(pools), whole, report);
  const nowMs = whole.pools[0]?.nowMs ?? 0;
  const fresh = recent.filter(({ outcome, lastMs }) => outcome === "open" || nowMs - lastMs < HALO_MS);
  const excused = excusedIn(report);
  const news = fresh.filter(({ name }) => !excused.has(name));
  const told = new Map(news.map((each) => [each.row, each]));
  const cards = all
    .slice(0, CARDS_MAX)
    .map((group) =>
      cardOf(withMarks(group, whole, report, told), whole, report, namedClientsMax(all.length)),
    );

  const links = chooseLinks(pools, cards, report).map((link) =>
    link.kind === "well" ? { ...link, roundTripMs: roundTrips.of(link) } : link,
  );

  return { whole, pools, cards, hidden: all.length - cards.length, links };
}

function cardOf(group: MarkedGroup, whole: WholeCluster, report: Report, clientsMax: number): Card {
  const dots = dotsOf(group, clientsMax);
  const problems = problemsAt(report, group.datacenter, group.view);
  return {
    ...group,
    problems,
    tone: toneOf(problems),
    dots,
    crowd: crowdOf(group, dots),
    forgotten: group.key === group.datacenter ? forgottenPeers(whole, report, problems) : [],
    isStale: whole.pools.some(({ view, isStale }) => view === group.view && isStale),
    isLastKnown: whole.isOld,
  };
}

/**
 * Adds what the report says about each member of the group. The report's marks (each member's status, such as "cut
 * off") and the suspicions in `told` are keyed by row of the cluster's combined member list, and are converted to the
 * member ids of the group's pool.
 */
function withMarks(
  group: DrawnGroup,
  whole: WholeCluster,
  report: Report,
  told: ReadonlyMap<MemberId, RecentSuspicion>,
): MarkedGroup {
  const { view, ids, servers } = group;
  const { members, wan, states: shown } = memberMarks(whole, report);
  const byId = <Mark>(byRow: ReadonlyMap<MemberId, Mark>, some: readonly MemberId[]): Map<MemberId, Mark> => {
    const marks = new Map<MemberId, Mark>();
    for (const id of some) {
      const mark = byRow.get(whole.rowOf({ view, id }) ?? -1);
      if (mark !== undefined) marks.set(id, mark);
    }
    return marks;
  };

  // A half of a split keeps its own view of the states, because the other half lists its members as failed.
  const states = group.by === "split" ? group.states : whole.statesIn(view, shown);
  return {
    ...group,
    states,
    marks: byId(members, ids),
    wan: byId(wan, servers),
    recent: byId(told, told.size === 0 ? [] : ids),
  };
}

/** The links whose ends are both drawn. If several pools have the same link, the first pool's is used. */
function chooseLinks(pools: readonly DividedPool[], cards: readonly Card[], report: Report): GroupLink[] {
  const keys = new Set(cards.map(({ key }) => key));
  const byKey = new Map<string, GroupLink>();
  for (const link of [...pools.flatMap(({ links }) => links), ...forwardedLinks(cards, report)])
    if (!byKey.has(link.key) && keys.has(link.from.key) && keys.has(link.to.key)) byKey.set(link.key, link);

  const links = [...byKey.values()];
  const merges = links.filter(({ kind }) => kind === "merge");
  return links.filter((link) => !isRedundant(link, merges));
}

/**
 * Whether a link that says "merged" between the same two groups makes this link superfluous. That holds in two cases:
 * - This link is of the kind `question`, such as "one pool?" or "not checked".
 * - This link is the WAN pool's version of a merge within one datacenter, and a LAN pool shows that merge too.
 */
function isRedundant({ kind, from, to }: GroupLink, allMerges: readonly GroupLink[]): boolean {
  const merges = allMerges.filter((link) => link.from.key === from.key && link.to.key === to.key);
  if (kind === "question") return merges.length > 0;
  const isWanMerge = kind === "merge" && !isLan(to);
  return isWanMerge && from.datacenter === to.datacenter && merges.some((link) => isLan(link.to));
}

function divide(pool: ClusterPool, report: Report): DividedPool {
  const groups = groupsOf(pool, report);
  const links = linksOf(pool.view, groups.slice(0, CARDS_MAX), report);
  return { ...pool, groups, links };
}

/**
 * Chooses the one pool from which each datacenter is drawn. In order of preference:
 * 1. the dashboard's own pool, if it is a LAN pool or divides that datacenter into sides, so its trouble is never
 *    hidden;
 * 2. the datacenter's own LAN pool, which has clients as well as servers;
 * 3. any other pool, such as the WAN pool, preferably one in which not all of the datacenter's members have left.
 */
function chooseGroups(pools: readonly DividedPool[]): DrawnGroup[] {
  const [own, ...others] = pools;
  const preferred = [
    ...(own?.groups ?? []).filter((group) => !hasLeft(group) && (isLan(group) || group.by !== "datacenter")),
    ...others.filter(isLan).flatMap(({ groups }) => groups.slice(0, 1)),
    ...pools.flatMap(({ groups }) => groups).sort((a, b) => Number(hasLeft(a)) - Number(hasLeft(b))),
  ];
  const sources = new Map<string, PoolView>();
  for (const { datacenter, view } of preferred) if (!sources.has(datacenter)) sources.set(datacenter, view);

  // Sort the datacenter of the dashboard's own LAN pool first, and the rest by name, so that no failure reorders the
  // cards. A WAN pool puts none first, because its "own" datacenter is just that of whichever member answers.
  const home = own?.groups.find(isLan)?.datacenter;
  const isHome = ({ datacenter }: DrawnGroup): number => Number(datacenter === home);
  return pools
    .flatMap(({ groups }) => groups)
    .filter(({ datacenter, view }) => sources.get(datacenter) === view)
    .sort((a, b) => isHome(b) - isHome(a) || compareNames(a.datacenter, b.datacenter));
}

/**
 * Adds the forwarded datacenters: those that an agent's API describes, but whose LAN pool isn't read. Such a
 * description replaces the WAN pool's group for that datacenter, since it has more (Raft's state, failed clients).
 * The existing group is kept if it is from a LAN pool, is read by gossip (which alone shows suspicions), or is one of
 * several sides.
 */
function withForwarded(
  groups: readonly DrawnGroup[],
  { forwarded }: WholeCluster,
  report: Report,
): DrawnGroup[] {
  const isBetter = (group: DrawnGroup): boolean =>
    isLan(group) ||
    isByGossip(group.view) ||
    groups.filter((each) => each.datacenter === group.datacenter).length > 1;
  const added = forwarded
    .filter(({ info }) => !groups.some((group) => group.datacenter === info.name && isBetter(group)))
    .flatMap((view) => groupsOf({ view, meant: [] }, report));
  if (added.length === 0) return [...groups];

  const kept = groups.filter((group) => !added.some(({ datacenter }) => datacenter === group.datacenter));
  const isHome = ({ datacenter }: DrawnGroup): number => Number(datacenter === groups[0]?.datacenter);
  return [...kept, ...added].sort(
    (a, b) => isHome(b) - isHome(a) || compareNames(a.datacenter, b.datacenter),
  );
}

function isLan({ view }: { readonly view: PoolView }): boolean {
  return view.info.plane === "lan";
}

/** `3 of 3 servers · 12 clients, 1 cut off` */
export function countsText(card: Card): string {
  if (card.isLastKnown) return t`last known: ${datacenterTexts(card).counts}`;

  // "3 of 3 servers" would claim more than is known.
  const unseen = [...card.marks.values()].filter(({ look }) => look === "unknown");
  const words = [...new Set(unseen.map(({ word }) => word))];
  if (unseen.length === card.ids.length) return t`${words.join(", ")} · ${unseen.length}{1 member|# members}`;

  const countMarks = (ids: readonly MemberId[]): string[] => markCounts(marksAt(card.marks, ids));
  const { counts } = datacenterTexts({ ...card, countMarks });
  return card.forgotten.length === 0 ? counts : t`${counts} · ${card.forgotten.length} more missing`;
}
