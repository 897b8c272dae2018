/**
 * Chooses the members of a group (a datacenter, or a part of one) that the dashboard's picture of the cluster draws
 * with their names, and words their tooltips, such as "server, suspect 3 s, suspected by web-1". A named member is a
 * `Dot`; the others form the group's crowd of small, unnamed dots. `picture.ts` calls this for each group.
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
  /** The suspicions of the last minute that are described beside their members' dots. */
  readonly recent: ReadonlyMap<MemberId, RecentSuspicion>;
}

export const ALIVE_MARK: MemberMark = { look: "alive", word: t`alive` };

export interface Dot extends MemberMark {
  readonly key: string;
  readonly view: PoolView;
  readonly id: MemberId;
  readonly name: string;
  readonly isServer: boolean;
  /** `now`: Raft names it as the leader. `heardOf`: gossip last announced it as elected, but it may no longer lead. */
  readonly leader: "now" | "heardOf" | undefined;
  /** A server's state in the WAN pool, if that is known. */
  readonly wan: Tone | undefined;
  /** The members that are known to suspect this one. */
  readonly accusers: readonly MemberId[];
  /** Such as "suspected by web-1 at 09:12:03, refuted 2 s later"; "" if it wasn't suspected in the last minute. */
  readonly suspicion: string;
  /** When its state began, ms since 1970; 0 if unknown. */
  readonly sinceMs: number;
}

/** Groups up to this size show every member's name. */
const ALL_NAMED_MAX = 16;
const SERVERS_NAMED_MAX = 7;
/** How many members a large group names for each troubled look: warned, suspect and failed. */
const TROUBLED_NAMED_MAX = 3;

export function dotKey(view: PoolView, id: MemberId): string {
  return `${id} ${view.info.id}`;
}

/** The member's name without the suffix that it has in a WAN pool: `srv-1.fra` becomes `srv-1`. */
function shortName(view: PoolView, id: MemberId): string {
  const name = shownName(view, id);
  const suffix = `.${memberDatacenter(view, id)}`;
  return view.info.poolType === "wan" && name.endsWith(suffix) ? name.slice(0, -suffix.length) : name;
}

/**
 * The members to draw with their names: servers first, then by name. That is all members of a small group, and those that
 * `notable` picks of a large one. `isRow`: there are so many groups that each is drawn as a row of a matrix, which also has
 * room only for the notable ones.
 */
export function dotsOf(group: MarkedGroup, isRow: boolean): Dot[] {
  const { view, ids, marks, wan, recent } = group;
  const shown = ids.length <= ALL_NAMED_MAX && !isRow ? ids : notable(group);
  return shown
    .map((id): Dot => {
      const mark = marks.get(id) ?? ALIVE_MARK;
      const isRunning = isActive(stateOf(group.states[id])) && mark.look !== "unknown";
      const suspicion = recent.get(id);
      return {
        ...mark,
        key: dotKey(view, id),
        view,
        id,
        name: shortName(view, id),
        isServer: group.servers.includes(id),
        wan: wan.get(id),
        leader: isRunning ? leaderOf(view, id) : undefined,
        accusers: isRunning ? accusersOf(view, id) : [],
        suspicion: suspicion === undefined ? "" : suspicionText(suspicion),
        // The start time is that of the gossip state, so it applies only if the mark shows that state.
        sinceMs: mark.look === stateOf(view.columns.state[id]) ? (view.columns.stateSinceMs[id] ?? 0) : 0,
      };
    })
    .sort((a, b) => Number(b.isServer) - Number(a.isServer) || compareNames(a.name, b.name));
}

/** The members that have no dot with a name, servers first. */
export function crowdOf({ view, ids, servers }: DrawnGroup, dots: readonly Dot[]): MemberId[] {
  const named = new Set(dots.map(({ id }) => id));
  const isPlaced = new Uint8Array(view.count);
  for (const id of [...named, ...servers]) isPlaced[id] = 1;
  return servers.filter((id) => !named.has(id)).concat(ids.filter((id) => isPlaced[id] !== 1));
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
 * The members worth naming when there is no room for all: servers, members in trouble and the first accuser of each,
 * and members that were suspected in the last minute.
 */
function notable(group: MarkedGroup): MemberId[] {
  const { view, ids, marks } = group;
  const shown = TROUBLED.flatMap((look) =>
    [...marks.keys()].filter((id) => marks.get(id)?.look === look).slice(0, TROUBLED_NAMED_MAX),
  );
  const accusers = shown.flatMap((id) => accusersOf(view, id).slice(0, 1)).filter((id) => ids.includes(id));
  const servers = group.servers.slice(0, SERVERS_NAMED_MAX);
  return [...new Set([...servers, ...shown, ...group.recent.keys(), ...accusers])];
}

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

/** A server's state in the WAN pool, which the frame around its icon shows, in words; "" if there is nothing to say. */
export function wanText(tone: Tone | undefined): string {
  if (isOffWan(tone)) return t`out of reach over the WAN`;
  if (tone === "recovering") return t`returning to the WAN`;
  return tone === "well" ? t`alive in the WAN` : "";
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
    dot.wan === "well" ? "" : wanText(dot.wan),
  ]
    .filter((part) => part !== "")
    .join(", ");
}
