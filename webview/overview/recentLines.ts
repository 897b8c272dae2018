/**
 * Computes the lines of `Recent.svelte`: what has happened in the last ten minutes, the newest first.
 *
 *     12:53:28  ✕  nyc unreachable (ongoing)
 *     12:52:43  ✕  fra-s1 suspected nyc-s1, nyc-s2 and nyc-s3 · failed 30 s to 45 s later
 *     12:47:10  ✓  fra-s1 suspected web-12 · refuted 2 s later
 *
 * An incident has a line. A member is in one line, with the last thing that happened to it, and
 * shares it with the members to which the same happened at about that time. Pure.
 */
import type { Lead } from "../../engine/incidents/lead.ts";
import { endOf, entryText, type IncidentEntry } from "../../engine/incidents/journal.ts";
import type { TimeWindow } from "../../engine/incidents/past/journalLog.ts";
import { gapsWithin, type ClusterPast } from "../../engine/incidents/past/readJournal.ts";
import { swimlanesOf, type Swimlane } from "../../engine/incidents/past/swimlanes.ts";
import { rowIn } from "../../engine/view/cluster/journalEvents.ts";
import { endingText, RECENT_MS, type RecentSuspicion } from "../../engine/view/cluster/recentSuspicions.ts";
import type { MemberId, PoolView } from "../../engine/view/pool/poolView.ts";
import { escapeControlChars } from "../../engine/view/text/formatting.ts";
import { compareNames } from "../../engine/view/text/nameOrder.ts";
import { listed, t, textOf } from "../l10n.ts";
import type { SignKind } from "./signs.ts";

export interface Bar extends TimeWindow {
  readonly kind: SignKind;
}

export interface RecentLine {
  readonly atMs: number;
  readonly kind: SignKind;
  readonly text: string;
  /** What came of it, such as "refuted 2 s later". */
  readonly detail: string;
  readonly bars: readonly Bar[];
  /** Set if the line is about one member that is still listed. */
  readonly member?: MemberId | undefined;
}

interface Happenings {
  /** The cluster's combined member list. */
  readonly view: PoolView;
  readonly past: ClusterPast;
  /** The trouble that the headline is about. */
  readonly lead?: Lead | undefined;
  readonly suspicions: readonly RecentSuspicion[];
}

/** The last thing that happened to a member. */
interface Episode {
  readonly name: string;
  readonly id: MemberId | undefined;
  readonly atMs: number;
  readonly outcome: keyof typeof OUTCOME_KINDS;
  readonly bars: readonly Bar[];
  /** It happened only in the WAN pool, to a server that is alive in its LAN pool. */
  readonly isOverWan: boolean;
  /** Undefined if none was seen, as through an API. */
  readonly suspicion?: RecentSuspicion;
}

const OUTCOME_KINDS = {
  open: "degraded",
  failed: "broken",
  refuted: "well",
  back: "recovering",
  left: "known",
  dropped: "question",
} as const;

/** Like episodes share a line if each begins within this time of the one before. */
const ALIKE_MS = 60_000;

/** A shorter time without a watch is left to the Timeline. */
const RELOAD_MS = 60_000;

export function recentLines(happenings: Happenings, nowMs: number): RecentLine[] {
  const { past, lead } = happenings;
  const incidents = past.incidents
    .flatMap(({ phases, level }) => (level === "minor" ? [] : phases))
    .filter(({ fromMs }) => fromMs <= nowMs)
    .map((phase) => ofPhase(asInHeadline(phase, lead), nowMs));
  const gaps = gapsWithin(past)
    .filter(({ fromMs, toMs }) => toMs - fromMs >= RELOAD_MS)
    .map((gap): RecentLine => {
      const bars = [{ ...gap, kind: "question" as const }];
      return { atMs: gap.fromMs, kind: "question", text: textOf(entryText(gap)), detail: "", bars };
    });
  const withRecentBars = <Each extends Pick<RecentLine, "bars">>(each: Each): Each => ({
    ...each,
    bars: each.bars.filter(({ toMs }) => toMs >= nowMs - RECENT_MS),
  });
  // Old bars go before any are joined, or one would reach from last night's failure to the present.
  const members = alike(episodesOf(happenings, nowMs).map(withRecentBars)).flatMap(ofEpisodes);

  return [...incidents, ...gaps, ...members]
    .map(withRecentBars)
    .filter(({ bars }) => bars.length > 0)
    .sort((a, b) => b.atMs - a.atMs);
}

/** At most `count` of the lines, in their order. What is over gives way to what goes on. */
export function mostUrgent(lines: readonly RecentLine[], count: number): RecentLine[] {
  const lasts = ({ kind }: RecentLine): number => Number(kind === "broken" || kind === "degraded");
  const kept = lines.toSorted((a, b) => lasts(b) - lasts(a)).slice(0, count);
  return lines.filter((line) => kept.includes(line));
}

/**
 * Changes an ended incident back to "recovering" while the headline still calls it that, so that the two agree. The
 * headline does so until the member lists have caught up with the repair. `lead` is the trouble that the headline is
 * about.
 */
export function asInHeadline(entry: IncidentEntry, lead: Lead | undefined): IncidentEntry {
  const isOwn = entry.state === "over" && entry.incident === lead?.incident?.id;
  return isOwn && lead.state === "recovering" ? { ...entry, state: "recovering" } : entry;
}

function ofPhase(phase: IncidentEntry, nowMs: number): RecentLine {
  // The page may show a moment at which it wasn't over yet.
  const entry: IncidentEntry = (endOf(phase) ?? 0) > nowMs ? { ...phase, state: "lasting" } : phase;
  const line = { atMs: entry.fromMs, text: escapeControlChars(textOf(entryText(entry))), detail: "" };
  const time = { fromMs: entry.fromMs, toMs: endOf(entry) ?? nowMs };
  const trouble = entry.isOutage ? "broken" : "degraded";
  const kinds = { lasting: trouble, unread: "question", recovering: "recovering", over: "well" } as const;
  // An incident that ends by being accepted, or by its members being forgotten, hasn't recovered.
  const isSetAside = endOf(entry) !== undefined && (entry.isAccepted === true || entry.isUnlisted === true);
  return { ...line, kind: isSetAside ? "known" : kinds[entry.state], bars: [{ ...time, kind: trouble }] };
}

function episodesOf({ view, past, suspicions }: Happenings, nowMs: number): Episode[] {
  const overWan = past.events.flatMap(({ isSecondhand, ...event }) => (isSecondhand ? event : []));
  const lanes = [
    ...past.lanes.map((lane) => ({ lane, isOverWan: false })),
    ...swimlanesOf({ fromMs: past.fromMs, events: overWan }, nowMs).map((lane) => ({
      lane,
      isOverWan: true,
    })),
  ].map((each) => ({ ...each, id: rowIn(view, each.lane) }));
  const lanesOf = Map.groupBy(lanes, ({ id }) => id);

  const suspected = suspicions.map((suspicion): Episode => {
    const { name, row, outcome, isOverWan, lastMs, fromMs = lastMs } = suspicion;
    const bars = barsOf(lanesOf.get(row)?.find((each) => each.isOverWan === isOverWan)?.lane.spans ?? []);
    const own: Bar = { kind: "degraded", fromMs, toMs: outcome === "open" ? nowMs : lastMs };
    return { name, id: row, atMs: fromMs, outcome, isOverWan, suspicion, bars: [own, ...bars] };
  });

  // A suspicion tells the rest of its own pool's events, but one over the WAN doesn't hide a failure in the LAN pool.
  const toldInWan = new Set(suspicions.map(({ row }) => row));
  const toldInLan = new Set(suspicions.flatMap(({ row, isOverWan }) => (isOverWan ? [] : row)));
  const others = lanes.flatMap(({ lane, id, isOverWan }) => {
    const change = lastChangeIn(lane.spans);
    const told = isOverWan ? toldInWan : toldInLan;
    if (change === undefined || change.atMs < nowMs - RECENT_MS || told.has(id ?? -1)) return [];
    return { ...change, id, name: escapeControlChars(lane.title), isOverWan };
  });
  return [...suspected, ...others];
}

/** Undefined if the member never went down, or had already failed or left when it was first listed. */
function lastChangeIn(spans: Swimlane["spans"]): Pick<Episode, "atMs" | "outcome" | "bars"> | undefined {
  const last = spans.at(-1);
  const isBack = last?.state === "alive";
  const [before, away] = isBack ? spans.slice(-3, -1) : spans.slice(-2);
  // Alertmanager drops a peer without ever listing it as failed.
  if (before?.state === "alive" && away?.state === "reaped")
    return {
      atMs: away.fromMs,
      outcome: isBack ? "back" : "dropped",
      bars: [{ ...away, kind: "question", toMs: isBack ? away.toMs : away.fromMs }],
    };

  const bars = barsOf(spans);
  const latest = bars.at(-1);
  if (latest === undefined || latest.kind === "degraded") return undefined;

  const gone = latest.kind === "broken" ? "failed" : "left";
  return { atMs: latest.fromMs, outcome: isBack ? "back" : gone, bars };
}

/** A bar for each time in which the member was suspect or failed, and a point where it left. */
function barsOf(spans: Swimlane["spans"]): Bar[] {
  return spans.flatMap(({ state, fromMs, toMs }, at): Bar[] => {
    if (state === "suspect") return [{ kind: "degraded", fromMs, toMs }];

    // Only a member that was seen running can be seen to go down. So a leftover that is force-left gets no bar.
    const before = spans[at - 1]?.state;
    if (before !== "alive" && before !== "suspect") return [];
    if (state === "failed") return [{ kind: "broken", fromMs, toMs }];
    return state === "leaving" || state === "left" ? [{ kind: "known", fromMs, toMs: fromMs }] : [];
  });
}

function alike(episodes: readonly Episode[]): Episode[][] {
  const keyOf = ({ outcome, isOverWan, suspicion }: Episode): string =>
    [outcome, isOverWan, suspicion?.fromMs === undefined].join();

  const runs: Episode[][] = [];
  for (const same of Map.groupBy(episodes, keyOf).values()) {
    let lastMs = -Infinity;
    for (const episode of same.sort((a, b) => a.atMs - b.atMs)) {
      if (episode.atMs - lastMs > ALIKE_MS) runs.push([]);
      runs.at(-1)?.push(episode);
      lastMs = episode.atMs;
    }
  }
  return runs;
}

function ofEpisodes(episodes: readonly Episode[]): RecentLine[] {
  const [first] = episodes;
  if (first === undefined) return [];

  const isAlone = episodes.length === 1;
  const sentence = sentenceOf(first, episodes);
  const suspicions = episodes.flatMap(({ suspicion }) => suspicion ?? []);
  return [
    {
      atMs: first.atMs,
      kind: OUTCOME_KINDS[first.outcome],
      text: first.isOverWan ? t`${sentence} over the WAN` : sentence,
      detail: first.suspicion?.fromMs === undefined ? "" : endingText(suspicions),
      bars: isAlone ? first.bars : joined(episodes.flatMap(({ bars }) => bars)),
      member: isAlone ? first.id : undefined,
    },
  ];
}

/** One bar of each kind, from the first start to the last end. */
function joined(bars: readonly Bar[]): Bar[] {
  return [...Map.groupBy(bars, ({ kind }) => kind)].map(([kind, same]) => ({
    kind,
    fromMs: Math.min(...same.map(({ fromMs }) => fromMs)),
    toMs: Math.max(...same.map(({ toMs }) => toMs)),
  }));
}

function sentenceOf({ outcome, suspicion }: Episode, episodes: readonly Episode[]): string {
  const { length } = episodes;
  const names = namesText(episodes.map(({ name }) => name));
  if (suspicion === undefined) {
    if (outcome === "dropped") return t`${names} ${length}{was|were} dropped from the list`;
    if (outcome === "back") return t`${names} ${length}{was|were} gone, and came back`;
    return outcome === "left" ? t`${names} left` : t`${names} failed`;
  }

  if (suspicion.fromMs === undefined) return t`${names} refuted a suspicion`;

  const isOpen = outcome === "open";
  const accusers = [...new Set(episodes.map((each) => each.suspicion?.accuser))];
  const known = accusers.filter((accuser) => accuser !== undefined);
  // "42 members suspect 42 members" names neither.
  if (known.length < accusers.length || (known.length > NAMES_MAX && length > NAMES_MAX))
    return isOpen ? t`${names} ${length}{is|are} suspected` : t`${names} ${length}{was|were} suspected`;
  return isOpen
    ? t`${namesText(known)} ${known.length}{suspects|suspect} ${names}`
    : t`${namesText(known)} suspected ${names}`;
}

const NAMES_MAX = 3;

/** `web-1, web-2 and web-3`, or `12 members`. */
function namesText(names: string[]): string {
  return names.length > NAMES_MAX ? t`${names.length} members` : textOf(listed(names.sort(compareNames)));
}
