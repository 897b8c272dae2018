/** A rehearsal in words: text for a terminal, Markdown for an editor, and the published JSON. */
import {
  code,
  literal,
  pageTitle,
  paragraph,
  section,
  title,
  warning,
  type Block,
} from "../../base/document.ts";
import { toMarkdown } from "../../base/markdown.ts";
import { toTerminal } from "../../base/terminal.ts";
import { joinMessages, listed, msg, series, t, textOf, type Message } from "../../base/message.ts";
import type { PlannedPool } from "./plan.ts";
import {
  isConclusive,
  type MergeBarrier,
  type Merge,
  type Rehearsal,
  type RehearsedTwice,
  type SimulatedJoin,
} from "./rehearse.ts";

const SKIPPED_SHOWN = 10;
const PLACES_SHOWN = 3;

export function rehearsalText(twice: RehearsedTwice): string {
  return toTerminal(rehearsalBlocks(twice));
}

export function rehearsalMarkdown(twice: RehearsedTwice, caveat = ""): string {
  return toMarkdown([
    warning(literal(caveat)),
    pageTitle(t`Rehearsal of a deployment`),
    ...rehearsalBlocks(twice),
  ]);
}

function rehearsalBlocks({ asIs, fixed }: RehearsedTwice): Block[] {
  const skipped = asIs.skipped.map(({ place, text, why }) => msg`${place}: ${code(text)}, because ${why}`);
  const unread = asIs.unread.map(({ place, why }) => msg`${place}: ${why}`);
  return [
    title(verdict(asIs)),
    ...outcomeParts(asIs),
    ...(fixed === undefined ? [] : fixedParts(fixed)),
    ...part(t`Not simulated`, firstOf(skipped)),
    ...part(t`Not read`, firstOf(unread)),
    ...asIs.advice.map((advice) => paragraph(literal(advice))),
    ...part(t`Simulated pools`, describePools(asIs)),
    ...part(t`Assumed`, asIs.assumptions),
    paragraph(t`Nothing was sent. Times count from the join.`),
  ];
}

/** The result in one sentence. A good result always mentions joins that were not simulated. */
export function verdict(rehearsal: Rehearsal): string {
  const { merges, crossings, pools, skipped, joinCount, unread } = rehearsal;
  const held = crossings.filter(({ outcome }) => outcome === "held").flatMap(withAlike).length;
  const [merge] = merges;
  if (merge !== undefined) return mergesText(merge, merges);
  if (pools.length + unread.length === 0) return t`No agents that gossip were found.`;

  const isWhole = isConclusive(rehearsal);
  const simulated = joinCount - skipped.length;
  return textOf(
    joinMessages([
      isWhole ? msg`No pools merge.` : "",
      unread.length === 0
        ? ""
        : msg`Can't tell whether pools merge: ${unread.length}{1 place|# places} with settings could not be read.`,
      skipped.length === 0
        ? ""
        : msg`Can't tell for ${skipped.length}{1 join|# joins}, which could not be simulated.`,
      isWhole || simulated <= 0
        ? ""
        : msg`Simulated ${simulated} of ${joinCount}{1 join|# joins}, without a merge.`,
      held === 0 ? "" : msg`${held}{1 join|# joins} to another pool ${held}{is|are} refused.`,
    ]),
  );
}

function mergesText({ pools: { length }, result }: Merge, merges: readonly Merge[]): string {
  const isUnsure = merges.every(({ needsKeys }) => needsKeys);
  if (merges.length > 1)
    return isUnsure
      ? t`Pools merge in ${merges.length} places if their gossip keys fit, which no file shows.`
      : t`Pools merge in ${merges.length} places.`;
  if (result.wholeMs === undefined)
    return isUnsure
      ? t`${length} pools merge in part if their gossip keys fit, which no file shows.`
      : t`${length} pools merge in part.`;
  return isUnsure
    ? t`${length} pools merge into one if their gossip keys fit, which no file shows.`
    : t`${length} pools merge into one.`;
}

/** Pools that merge, and the lines that merge them or are refused. */
function outcomeParts({ crossings, merges }: Rehearsal): Block[] {
  const linesOf = (outcome: SimulatedJoin["outcome"], describe: typeof describeMergedJoin): Message[] =>
    crossings
      .filter((each) => each.outcome === outcome)
      .map((each) => joinMessages([describe(each), describeAlike(each)]));
  const merging = linesOf("merged", describeMergedJoin);
  return [
    ...part(t`Joins that merge pools`, merging),
    ...part(t`Together`, merging.length > 1 ? merges.map(describeMerge) : []),
    ...part(t`Joins that another pool refuses`, linesOf("held", describeHeldJoin)),
  ];
}

function withAlike(join: SimulatedJoin): SimulatedJoin[] {
  return [join, ...join.alike.map((other) => ({ ...join, ...other }))];
}

function describeAlike({ alike }: SimulatedJoin): Message {
  const places = [...new Set(alike.map(({ place }) => place))];
  return alike.length === 0
    ? ""
    : msg`${alike.length}{1 more agent has|# more agents have} this join: ${series(places, PLACES_SHOWN)}.`;
}

function fixedParts({ fixes, rehearsal }: NonNullable<RehearsedTwice["fixed"]>): Block[] {
  const titles = [...Map.groupBy(fixes, (fix) => fix.title)].map(([fix, same]) => {
    const places = same.map(({ place }) => place);
    return msg`${series(places, PLACES_SHOWN)}: ${fix}`;
  });
  return [
    ...part(t`Quick fixes that help (nothing was written)`, titles),
    paragraph(t`With these fixes: ${verdict(rehearsal)}`),
    ...outcomeParts(rehearsal),
  ];
}

function describePools({ pools, crossings }: Rehearsal): string[] {
  const isMet = (pool: PlannedPool): boolean =>
    crossings.some(({ from, to }) => from === pool || to === pool);
  return pools
    .filter(({ pool, members }) => members > 0 || isMet(pool))
    .map(({ pool, members, unknownSeeds }) =>
      unknownSeeds === 0
        ? t`${pool.title}: ${members}{1 member|# members}`
        : t`${pool.title}: ${members}{1 member|# members}, and ${unknownSeeds}{1 join address|# join addresses} that no file describes`,
    );
}

function describeMerge({ pools, result }: Merge): string {
  const { firstMs, wholeMs, members, mergedMembers } = result;
  const names = pools.map((pool) => pool.title).join(" + ");
  return wholeMs === undefined
    ? t`${names}: after ${seconds(firstMs)}, ${mergedMembers} of ${members} members list members of another pool`
    : t`${names}: one pool of ${members} members within ${timeToMerge(result)}`;
}

function describeMergedJoin({ place, text, by, from, to, result, isEarly }: SimulatedJoin): Message {
  const rest =
    result.wholeMs === undefined
      ? t`${result.mergedMembers} of ${result.members} members list members of the other pool then${reasonsOf(result)}.`
      : t`Their ${result.members} members form one pool within ${timeToMerge(result)}.`;
  const [only, ...more] = result.mergedPools;
  const side = only === undefined || more.length > 0 ? "" : t`Only the ${only.title} accepts the join.`;
  const early = isEarly ? t`This happens only if it starts before the others of its pool.` : "";
  const join = msg`${place}: ${code(text)} takes ${by} from the ${from.title} into the ${to.title}.`;
  return joinMessages([join, rest, side, early]);
}

function timeToMerge({ wholeMs, slowestMs }: SimulatedJoin["result"]): string {
  return slowestMs === undefined
    ? seconds(wholeMs)
    : t`${seconds(wholeMs)}, or ${Math.ceil(slowestMs / 1_000)} s if gossip misses one of them`;
}

function reasonsOf({ refusals }: SimulatedJoin["result"]): string {
  return refusals.length === 0 ? "" : ` (${refusals.slice(0, 2).join("; ")})`;
}

const BARRIER_WORDS: Readonly<Record<MergeBarrier, Message>> = {
  "datacenter name": msg`the datacenter names differ`,
  segment: msg`the segments differ`,
  "server role": msg`that pool accepts only its servers`,
  "gossip key": msg`the gossip keys differ`,
  label: msg`the labels differ`,
  "node id": msg`both have the same node ID`,
  other: msg`the other side doesn't accept it`,
};

function describeHeldJoin(crossing: SimulatedJoin): Message {
  const { place, text, by, from, to, barriers, result } = crossing;
  const because = listed(barriers.map((barrier) => BARRIER_WORDS[barrier]));
  const reason = result.refusals[0] === undefined ? "" : ` (“${result.refusals[0]}”)`;
  const join = msg`${place}: ${code(text)} takes ${by} from the ${from.title} to the ${to.title}. It is refused because ${because}${reason}.`;
  return joinMessages([join, withoutBarriers(crossing)]);
}

function withoutBarriers({ unguarded }: SimulatedJoin): string {
  if (unguarded?.firstMs === undefined) return "";
  return unguarded.wholeMs === undefined
    ? t`Otherwise the pools would begin to merge after ${seconds(unguarded.firstMs)}.`
    : t`Otherwise their ${unguarded.members} members would form one pool within ${seconds(unguarded.wholeMs)}.`;
}

function firstOf(all: readonly Message[]): readonly Message[] {
  return all.length <= SKIPPED_SHOWN
    ? all
    : [...all.slice(0, SKIPPED_SHOWN), t`and ${all.length - SKIPPED_SHOWN} more`];
}

function part(name: string, items: readonly Message[]): Block[] {
  return section(paragraph(`${name}:`), items.map(literal));
}

/** Rounds up: gossip picks its targets at random, so more precision would mislead. */
function seconds(ms: number | undefined): string {
  if (ms === undefined) return "?";
  return ms <= 1_000 ? "1 s" : `${(Math.ceil(ms / 100) / 10).toFixed(1)} s`;
}

/** The published shape; `version` grows when it changes. */
export function rehearsalJson({ asIs, fixed }: RehearsedTwice): unknown {
  return {
    version: 1,
    ...plain(asIs),
    fixed: fixed === undefined ? null : { fixes: fixed.fixes, ...plain(fixed.rehearsal) },
  };
}

function plain({ pools, merges, crossings, skipped, unread, assumptions }: Rehearsal): object {
  return {
    merges: merges.map(({ pools: merged, result, places, needsKeys }) => ({
      pools: merged.map((pool) => pool.title),
      members: result.members,
      firstSeconds: inSeconds(result.firstMs),
      wholeSeconds: inSeconds(result.wholeMs),
      slowestSeconds: inSeconds(result.slowestMs),
      places,
      needsKeys,
    })),
    crossings: crossings
      .flatMap(withAlike)
      .map(({ from, to, by, target, text, place, outcome, barriers, result, unguarded }) => ({
        place,
        text,
        by,
        target,
        outcome,
        barriers,
        from: from.title,
        to: to.title,
        members: result.members,
        mixed: result.mergedMembers,
        firstSeconds: inSeconds(result.firstMs),
        wholeSeconds: inSeconds(result.wholeMs),
        refusals: result.refusals,
        withoutBarriers:
          unguarded === undefined
            ? null
            : { firstSeconds: inSeconds(unguarded.firstMs), wholeSeconds: inSeconds(unguarded.wholeMs) },
      })),
    pools: pools.map(({ pool, members, unknownSeeds }) => ({
      title: pool.title,
      product: pool.product,
      plane: pool.plane,
      members,
      strangers: unknownSeeds,
    })),
    unplayed: skipped,
    unread,
    assumptions,
  };
}

function inSeconds(ms: number | undefined): number | null {
  return ms === undefined ? null : ms / 1_000;
}
