/** What the picture shows, from the pool and the others of its federation. Pure, and without positions. */
import { datacenterTexts } from "../../../engine/view/members/datacenters.ts";
import { compareNames } from "../../../engine/view/members/nameOrder.ts";
import { isByGossip } from "../../../engine/view/members/poolFacts.ts";
import { areMany, type RecentSuspicion } from "../../../engine/view/cluster/recentSuspicions.ts";
import {
  forgottenPeers,
  markCounts,
  marksAt,
  memberMarks,
  type ForgottenPeer,
} from "../../../engine/view/report/memberMarks.ts";
import { problemsAt } from "../../../engine/view/report/places.ts";
import { toneOf, type Problem, type Report, type Tone } from "../../../engine/view/report/report.ts";
import type { MemberId, PoolView } from "../../../engine/view/pool/poolView.ts";
import type { ClusterPool, WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import { t } from "../../l10n.ts";
import { crowdOf, dotKey, dotsOf, type Dot, type MarkedGroup } from "./dots.ts";
import { groupsOf, hasLeft, type DrawnGroup } from "./groups.ts";
import { BOXES_MAX } from "./layout.ts";
import { forwardedLinks, linksOf, type GroupLink } from "./links.ts";
import { LinkRoundTrips } from "./roundTrips.ts";

export interface DividedPool extends ClusterPool {
  readonly groups: readonly DrawnGroup[];
  readonly links: readonly GroupLink[];
}

export interface Card extends MarkedGroup {
  /** The members that have their names in the picture. */
  readonly dots: readonly Dot[];
  /** The others, which are small dots; servers first. */
  readonly crowd: readonly MemberId[];
  /** If a datacenter has several boxes, only the first has these. */
  readonly forgotten: readonly ForgottenPeer[];
  readonly problems: readonly Problem[];
  readonly tone: Tone;
  /** Its own pool no longer answers. */
  readonly isStale: boolean;
  /** No pool does. */
  readonly isLastKnown: boolean;
}

export interface Picture {
  readonly whole: WholeCluster;
  readonly pools: readonly DividedPool[];
  readonly cards: readonly Card[];
  /** Groups beyond `CARDS_MAX`. */
  readonly hidden: number;
  readonly links: readonly GroupLink[];
  /** By the keys of their dots. */
  readonly suspicions: readonly { readonly from: string; readonly to: string }[];
}

/** A member can report any datacenter, so their number has no other limit. */
const CARDS_MAX = 40;
/** More arrows would hide the members. The earliest accusers take priority. */
const ARROWS_MAX = 5;

export function pictureOf(
  whole: WholeCluster,
  report: Report,
  roundTrips = new LinkRoundTrips(),
  recent: readonly RecentSuspicion[] = [],
): Picture {
  const pools = whole.pools.map((pool) => divide(pool, report));
  const all = withForwarded(chooseGroups(pools), whole, report);
  const told = new Map(areMany(recent) ? [] : recent.map((each) => [each.row, each]));
  const cards = all
    .slice(0, CARDS_MAX)
    .map((group) => cardOf(withMarks(group, whole, report, told), whole, report, all.length > BOXES_MAX));

  const links = chooseLinks(pools, cards, report).map((link) =>
    link.kind === "well" ? { ...link, roundTripMs: roundTrips.of(link) } : link,
  );

  return { whole, pools, cards, hidden: all.length - cards.length, links, suspicions: suspicionsOf(cards) };
}

function cardOf(group: MarkedGroup, whole: WholeCluster, report: Report, isRow: boolean): Card {
  const dots = dotsOf(group, isRow);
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

function withMarks(
  group: DrawnGroup,
  whole: WholeCluster,
  report: Report,
  told: ReadonlyMap<MemberId, RecentSuspicion>,
): MarkedGroup {
  const { view, ids, servers } = group;
  const { members, wan } = memberMarks(whole, report);
  const byId = <Mark>(byRow: ReadonlyMap<MemberId, Mark>, some: readonly MemberId[]): Map<MemberId, Mark> => {
    const marks = new Map<MemberId, Mark>();
    for (const id of some) {
      const mark = byRow.get(whole.rowOf({ view, id }) ?? -1);
      if (mark !== undefined) marks.set(id, mark);
    }
    return marks;
  };

  // Each half of a split counts its members as it sees them itself.
  const states = group.by === "split" ? group.states : whole.statesIn(view);
  return {
    ...group,
    states,
    marks: byId(members, ids),
    wan: byId(wan, servers),
    recent: byId(told, told.size === 0 ? [] : ids),
  };
}

/** Each link between the boxes once, from the first pool that has it. */
function chooseLinks(pools: readonly DividedPool[], cards: readonly Card[], report: Report): GroupLink[] {
  const keys = new Set(cards.map(({ key }) => key));
  const byKey = new Map<string, GroupLink>();
  for (const link of [...pools.flatMap(({ links }) => links), ...forwardedLinks(cards, report)])
    if (!byKey.has(link.key) && keys.has(link.from.key) && keys.has(link.to.key)) byKey.set(link.key, link);

  const links = [...byKey.values()];
  const merges = links.filter(({ kind }) => kind === "merge");
  return links.filter((link) => !isRedundant(link, merges));
}

/** A merge replaces a question about the same sides, and the WAN pool's copy of a merge within one datacenter. */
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
 * Takes each datacenter from the pool that shows most of it: its own LAN pool rather than the WAN pool. But
 * what is wrong in the page's own pool is never replaced.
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

  // No state changes the order. A WAN pool has no home: it is seen from whichever member runs.
  const home = own?.groups.find(isLan)?.datacenter;
  const isHome = ({ datacenter }: DrawnGroup): number => Number(datacenter === home);
  return pools
    .flatMap(({ groups }) => groups)
    .filter(({ datacenter, view }) => sources.get(datacenter) === view)
    .sort((a, b) => isHome(b) - isHome(a) || compareNames(a.datacenter, b.datacenter));
}

/** What an API tells of a datacenter has more than its list of the WAN pool. Only a guest there has suspicions too. */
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
  return view.info.poolType === "lan";
}

/** `3 of 3 servers · 12 clients, 1 cut off` */
export function countsText(card: Card): string {
  if (card.isLastKnown) return t`last known: ${datacenterTexts(card).counts}`;

  const countMarks = (ids: readonly MemberId[]): string[] => markCounts(marksAt(card.marks, ids));
  const { counts } = datacenterTexts({ ...card, countMarks });
  return card.forgotten.length === 0 ? counts : t`${counts} · ${card.forgotten.length} more missing`;
}

function suspicionsOf(cards: readonly Card[]): Picture["suspicions"] {
  const dots = cards.flatMap((card) => card.dots);
  const keys = new Set(dots.map(({ key }) => key));
  const arrows = dots.flatMap(({ key, view, accusers }) =>
    accusers.map((id, rank) => ({ from: dotKey(view, id), to: key, rank })),
  );
  return arrows
    .filter(({ from }) => keys.has(from))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, ARROWS_MAX)
    .map(({ from, to }) => ({ from, to }));
}
