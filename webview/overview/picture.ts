/** What the picture shows, from the pool and the others of its federation. Pure, and without positions. */
import { datacenterLine } from "../../engine/view/datacenters.ts";
import { compareNames } from "../../engine/view/nameOrder.ts";
import { marksOf, problemsAt, rowsNamedBy } from "../../engine/view/report/places.ts";
import { toneOf, type Problem, type Report, type Tone } from "../../engine/view/report/report.ts";
import type { MemberId, PoolView, StateCounts } from "../../engine/view/view.ts";
import type { ClusterPool, WholeCluster } from "../../engine/view/wholeCluster.ts";
import { t } from "../l10n.ts";
import { crowdOf, dotKey, dotsOf, warningsOf, type Dot } from "./dots.ts";
import { countGroup, groupsOf, hasLeft, type Group } from "./groups.ts";
import { linksOf, type Link } from "./links.ts";

export interface DividedPool extends ClusterPool {
  readonly groups: readonly Group[];
  readonly links: readonly Link[];
}

export interface Card extends Group {
  readonly counts: StateCounts;
  /** The members that have their names in the picture. */
  readonly dots: readonly Dot[];
  /** The others, which are small dots; servers first. */
  readonly crowd: readonly MemberId[];
  /** No member is running, and some have failed. */
  readonly isDown: boolean;
  readonly problems: readonly Problem[];
  readonly tone: Tone;
  /** The problem that the box names. A link names those that have two sides. */
  readonly flag: Problem | undefined;
  readonly warnings: ReadonlyMap<MemberId, Problem>;
  readonly isStale: boolean;
}

export interface Picture {
  readonly whole: WholeCluster;
  readonly pools: readonly DividedPool[];
  readonly cards: readonly Card[];
  /** Groups beyond `CARDS_MAX`. */
  readonly hidden: number;
  readonly links: readonly Link[];
  /** By the keys of their dots. */
  readonly suspicions: readonly { readonly from: string; readonly to: string }[];
}

/** A member can report any datacenter, so their number has no other limit. */
const CARDS_MAX = 40;
/** More arrows would hide the members. The earliest accusers take priority. */
const ARROWS_MAX = 5;

export function pictureOf(whole: WholeCluster, report: Report): Picture {
  const divided = whole.pools.map((pool) => divide(pool, whole, report));
  const all = chooseGroups(divided);
  const groups = all
    .slice(0, CARDS_MAX)
    .map((group) => (group.by === "split" ? group : { ...group, states: whole.statesIn(group.view) }));

  // The members of a finding that a link shows are just a side, and none of them is at fault.
  const onLinks = divided.flatMap((each) => each.links).map(({ finding }) => finding);
  const marks = marksOf(
    report.problems.filter(({ live }) => live === undefined || !onLinks.includes(live.finding)),
    whole,
  );
  const cards = groups.map((group): Card => {
    const warnings = warningsOf(whole, marks, group);
    const { isStale = false } = divided.find(({ view }) => view === group.view) ?? {};
    const counts = countGroup(group);
    const isDown = counts.failed > 0 && counts.alive + counts.suspect === 0;
    const dots = dotsOf(group, warnings);
    const problems = problemsAt(report, group.datacenter, group.view);
    return {
      ...group,
      counts,
      isDown,
      problems,
      tone: toneOf(problems),
      flag: problems.find((problem) => isFlagOf(group, problem, whole)),
      dots,
      crowd: crowdOf(group, dots),
      warnings,
      isStale,
    };
  });

  const keys = new Set(groups.map(({ key }) => key));
  const links = divided
    .flatMap((each) => each.links)
    .filter(({ key }, index, others) => others.findIndex((other) => other.key === key) === index)
    .filter(({ from, to }) => keys.has(from.key) && keys.has(to.key))
    .filter((link, _, others) => !isRedundant(link, others));

  return {
    whole,
    pools: divided,
    cards,
    hidden: all.length - groups.length,
    links,
    suspicions: suspicionsOf(cards),
  };
}

/** A box doesn't wear the names of another's members. In a split, each side only seems to have failed. */
function isFlagOf({ by, view, ids }: Group, problem: Problem, whole: WholeCluster): boolean {
  const { subject } = problem;
  if (subject.kind !== "members") return subject.kind !== "sides" && subject.kind !== "link";
  if (by === "datacenter") return subject.datacenters.length <= 1;

  const rows = new Set(rowsNamedBy(problem, whole));
  return by !== "split" && ids.some((id) => rows.has(whole.rowOf({ view, id }) ?? -1));
}

/** A merge replaces a question about the same sides, and the WAN pool's copy of a merge within one datacenter. */
function isRedundant({ kind, from, to }: Link, links: readonly Link[]): boolean {
  const merges = links.filter(
    (link) => link.kind === "merge" && link.from.key === from.key && link.to.key === to.key,
  );
  if (kind === "question") return merges.length > 0;
  const isWanMerge = kind === "merge" && !isLan(to);
  return isWanMerge && from.datacenter === to.datacenter && merges.some((link) => isLan(link.to));
}

function divide(pool: ClusterPool, whole: WholeCluster, report: Report): DividedPool {
  const groups = groupsOf(pool);
  const links = linksOf(pool.view, groups.slice(0, CARDS_MAX), whole, report);
  return { ...pool, groups, links };
}

/**
 * Takes each datacenter from the pool that shows most of it: its own LAN pool rather than the WAN pool. But
 * what is wrong in the page's own pool is never replaced.
 */
function chooseGroups(pools: readonly DividedPool[]): Group[] {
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
  const isHome = ({ datacenter }: Group): number => Number(datacenter === home);
  return pools
    .flatMap(({ groups }) => groups)
    .filter(({ datacenter, view }) => sources.get(datacenter) === view)
    .sort((a, b) => isHome(b) - isHome(a) || compareNames(a.datacenter, b.datacenter));
}

function isLan({ view }: { readonly view: PoolView }): boolean {
  return view.info.poolType === "lan";
}

export function countsText(card: Card): string {
  return card.isStale && card.counts.unknown === 0 && !card.isDown
    ? t`last known: ${datacenterLine(card)}`
    : datacenterLine(card);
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
