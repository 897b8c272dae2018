/**
 * Chooses the members of a group (a datacenter, or a part of one) that the dashboard's picture of the cluster draws
 * with their names, and words their tooltips, such as "server, suspect 3 s, suspected by web-1". The others form the
 * group's crowd of small, unnamed dots. That choice never depends on a state, so that no member moves when it fails.
 *
 * A member's "mark" is its status in the cluster's health report: a `look`, which selects its shape and colour, and a
 * `word` such as "cut off". A `Tone` is a level of severity, such as "well" or "trouble".
 */
import { suspectingIds } from "../../../engine/view/members/beliefs.ts";
import { durationText } from "../../../engine/view/text/formatting.ts";
import { isActive } from "../../../engine/view/members/memberStates.ts";
import { compareNames } from "../../../engine/view/text/nameOrder.ts";
import { suspicionText, type RecentSuspicion } from "../../../engine/view/cluster/recentSuspicions.ts";
import { isOffWan, TROUBLED, type MemberMark } from "../../../engine/view/report/memberMarks.ts";
import type { Tone } from "../../../engine/view/report/report.ts";
import { isLastElected, raftRoleOf } from "../../../engine/view/members/role.ts";
import {
  isReadFromMemory,
  memberDatacenter,
  shownName,
  stateOf,
  type MemberId,
  type PoolView,
} from "../../../engine/view/pool/poolView.ts";
import { t } from "../../l10n.ts";
import type { DrawnGroup } from "./groups.ts";

/** A group with what the report says about its members. The maps are keyed by the member ids of the group's `view`. */
export interface MarkedGroup extends DrawnGroup {
  /** Members that are alive and well have no entry. */
  readonly marks: ReadonlyMap<MemberId, MemberMark>;
  /** The state of each server in the WAN pool, where that is known. */
  readonly wan: ReadonlyMap<MemberId, Tone>;
  /** The suspicions that last, or ended within the last minute. */
  readonly recent: ReadonlyMap<MemberId, RecentSuspicion>;
}

export interface CrowdedGroup extends MarkedGroup {
  /** The members that are drawn as small, unnamed dots; servers first. */
  readonly crowd: readonly MemberId[];
}

export const ALIVE_MARK: MemberMark = { look: "alive", word: t`alive` };

export interface Dot extends MemberMark {
  readonly view: PoolView;
  readonly id: MemberId;
  readonly name: string;
  readonly isServer: boolean;
  /** `now`: Raft names it as the leader. `heardOf`: gossip last announced it as elected, but it may no longer lead. */
  readonly leader: "now" | "heardOf" | undefined;
  /** A running server's state in the WAN pool, if that is known. */
  readonly wan: Tone | undefined;
  /** The members that are known to suspect this one. */
  readonly accusers: readonly MemberId[];
  /** Such as "suspected by web-1 at 09:12:03, refuted 2 s later"; "" if it wasn't suspected in the last minute. */
  readonly suspicion: string;
  readonly halo: Halo | undefined;
  /** When its state began, ms since 1970; 0 if unknown. */
  readonly sinceMs: number;
}

/** The ring around a member that is suspected (`open`), or was within the last minute (`over`). */
export type Halo = "open" | "over";

const SERVERS_NAMED_MAX = 7;
const NOTABLE_MAX = 16;

/** The member's name without the suffix that it has in a WAN pool: `srv-1.fra` becomes `srv-1`. */
function shortName(view: PoolView, id: MemberId): string {
  const name = shownName(view, id);
  const suffix = `.${memberDatacenter(view, id)}`;
  return view.info.plane === "wan" && name.endsWith(suffix) ? name.slice(0, -suffix.length) : name;
}

/** The members to draw with their names: the servers, and then the clients if there are at most `clientsMax`. */
export function dotsOf(group: MarkedGroup, clientsMax: number): Dot[] {
  const { view, ids, servers } = group;
  // Of a forwarded datacenter's clients, only the failed ones are known, so their number is a state too.
  const areClientsNamed =
    ids.length - servers.length <= clientsMax && (!view.info.isForwarded || view.info.isOnlyListed === true);
  const clients = areClientsNamed ? ids.filter((id) => !servers.includes(id)) : [];

  return [servers.slice(0, SERVERS_NAMED_MAX), clients].flatMap((some) =>
    some.map((id) => dotOf(group, id)).sort((a, b) => compareNames(a.name, b.name)),
  );
}

export function dotOf(group: MarkedGroup, id: MemberId): Dot {
  const { view, marks, wan, recent } = group;
  const mark = marks.get(id) ?? ALIVE_MARK;
  const isRunning = isActive(stateOf(group.states[id])) && mark.look !== "unknown";
  const suspicion = recent.get(id);
  return {
    ...mark,
    view,
    id,
    name: shortName(view, id),
    isServer: group.servers.includes(id),
    wan: isRunning ? wan.get(id) : undefined,
    leader: isRunning ? leaderOf(view, id) : undefined,
    accusers: isRunning ? accusersOf(view, id) : [],
    suspicion: suspicion === undefined ? "" : suspicionText(suspicion),
    halo: haloOf(group, id),
    // The start time is that of the gossip state, so it applies only if the mark shows that state.
    sinceMs:
      mark.look === stateOf(view.columns.state[id]) && !mark.isUndated
        ? (view.columns.stateSinceMs[id] ?? 0)
        : 0,
  };
}

export function haloOf(
  { marks, recent }: Pick<MarkedGroup, "marks" | "recent">,
  id: MemberId,
): Halo | undefined {
  const outcome = recent.get(id)?.outcome;
  if (outcome === "open" || marks.get(id)?.look === "suspect") return "open";
  // A member that has failed or left shows that by its shape.
  return outcome === "refuted" || outcome === "back" ? "over" : undefined;
}

/** How many letters the card's title already says of each name: 4 for fra-web-1 in fra, but 0 for cache-1 in cache. */
export function prefixLength(title: string, dots: readonly Dot[]): number {
  const isShared = dots.every(
    ({ name }) => name.startsWith(title) && /^[-_.]\D/.test(name.slice(title.length)),
  );
  return isShared ? title.length + 1 : 0;
}

/** The members that have no dot with a name, servers first. */
export function crowdOf({ view, ids, servers }: DrawnGroup, dots: readonly Dot[]): MemberId[] {
  const named = new Set(dots.map(({ id }) => id));
  const isPlaced = new Uint8Array(view.count);
  for (const id of [...named, ...servers]) isPlaced[id] = 1;
  return servers.filter((id) => !named.has(id)).concat(ids.filter((id) => isPlaced[id] !== 1));
}

/** For the picture as a table: the servers, and some of the clients that are marked or were suspected, the worst first. */
export function notableDots(group: MarkedGroup): Dot[] {
  const { servers, marks, recent } = group;
  const urgencyOf = (id: MemberId): number => TROUBLED.indexOf(marks.get(id)?.look ?? "alive");
  const clients = [...new Set([...recent.keys(), ...marks.keys()])]
    .filter((id) => !servers.includes(id))
    .sort((a, b) => urgencyOf(b) - urgencyOf(a));
  return [...dotsOf(group, 0), ...clients.slice(0, NOTABLE_MAX).map((id) => dotOf(group, id))];
}

function leaderOf(view: PoolView, id: MemberId): Dot["leader"] {
  if (isLastElected(view, id)) return "heardOf";
  return raftRoleOf(view, id) === "leader" ? "now" : undefined;
}

export const LEADERS = {
  now: { star: "★", words: t`leader` },
  heardOf: { star: "☆", words: t`last elected` },
} as const;

/**
 * The members that suspect `id`, according to the suspect messages that were heard in gossip. In a test cluster that
 * runs inside Lanekeeper, it falls back to each member's own list. Only there are those lists fresh enough.
 */
function accusersOf(view: PoolView, id: MemberId): MemberId[] {
  const isSuspect = stateOf(view.columns.state[id]) === "suspect";
  const heard = view.accusations.filter(({ accused }) => isSuspect && accused === id);
  if (heard.length > 0 || !isReadFromMemory(view)) return heard.map(({ accuser }) => accuser);
  // A member's list may still say "suspect" after `id` has refuted that. Count such a member as an accuser only if
  // `id` is suspect now, or was seen to change its state.
  return isSuspect || view.columns.stateSinceMs[id] !== 0 ? suspectingIds(view, id) : [];
}

/**
 * The state and how long it has lasted: `failed 4 min`, `suspect 3 s`. There is no countdown to a suspect's failure:
 * the timeout depends on how many members confirm the suspicion, which Lanekeeper can't see from outside the pool.
 */
function stateText({ look, word, sinceMs }: Dot, nowMs: number): string {
  return sinceMs === 0 || look === "alive" ? word : `${word} ${durationText(nowMs - sinceMs)}`;
}

/** A server's trouble in the WAN pool, which its border shows, in words; "" if it has none. */
export function wanText(tone: Tone | undefined): string {
  if (isOffWan(tone)) return t`out of reach over the WAN`;
  return tone === "recovering" ? t`returning to the WAN` : "";
}

function roleWords({ leader, isServer }: Dot): string {
  if (leader !== undefined) return LEADERS[leader].words;
  return isServer ? t`server` : "";
}

/** All that the picture shows of a member, in words. */
export function dotText(dot: Dot, nowMs: number): string {
  const accusers = dot.accusers.slice(0, 3).map((id) => shortName(dot.view, id));
  return [
    roleWords(dot),
    stateText(dot, nowMs),
    accusers.length === 0 ? dot.suspicion : t`suspected by ${accusers.join(", ")}`,
    wanText(dot.wan),
  ]
    .filter((part) => part !== "")
    .join(", ");
}
