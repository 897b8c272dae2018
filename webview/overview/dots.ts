/** The members of a group that the picture draws with their names, and what it says about each. */
import { suspectingIds } from "../../engine/view/beliefs.ts";
import { durationText } from "../../engine/view/formatting.ts";
import { titleOf } from "../../engine/view/findingKinds.ts";
import { isActive, isDown } from "../../engine/view/memberStates.ts";
import { compareNames } from "../../engine/view/nameOrder.ts";
import { hasCrashed } from "../../engine/view/poolFacts.ts";
import type { Problem } from "../../engine/view/report/report.ts";
import { isLastElected, raftRoleOf } from "../../engine/view/role.ts";
import {
  isReadFromMemory,
  memberDatacenter,
  shownName,
  stateCode,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolView,
} from "../../engine/view/view.ts";
import type { WholeCluster } from "../../engine/view/wholeCluster.ts";
import { t, textOf } from "../l10n.ts";
import { CRASHED, STATE_WORDS } from "../words.ts";
import type { Group } from "./groups.ts";

export interface Dot {
  readonly key: string;
  readonly view: PoolView;
  readonly id: MemberId;
  readonly name: string;
  readonly state: MemberState;
  readonly isServer: boolean;
  /** `heardOf`: it was elected last, but may no longer lead. */
  readonly leader: "now" | "heardOf" | undefined;
  /** What the report says about it, whatever its state: `Flapping`. "" if nothing. */
  readonly warning: string;
  /** The members that are known to suspect it. */
  readonly accusers: readonly MemberId[];
  /** When its state began, ms since 1970; 0 if unknown. */
  readonly sinceMs: number;
}

/** Groups up to this size show every member's name. */
export const ALL_NAMED_MAX = 16;
const SERVERS_NAMED_MAX = 7;
/** The limit applies to each kind of trouble separately. */
const TROUBLED_NAMED_MAX = 3;

export function dotKey(view: PoolView, id: MemberId): string {
  return `${id} ${view.info.id}`;
}

/** Without the datacenter that ends a name in a WAN pool. */
function shortName(view: PoolView, id: MemberId): string {
  const name = shownName(view, id);
  const suffix = `.${memberDatacenter(view, id)}`;
  return view.info.poolType === "wan" && name.endsWith(suffix) ? name.slice(0, -suffix.length) : name;
}

/** The marks of the cluster's rows, by the ids of the group's pool. */
export function warningsOf(
  whole: WholeCluster,
  byRow: ReadonlyMap<MemberId, Problem>,
  { view, ids }: Group,
): Map<MemberId, Problem> {
  const warnings = new Map<MemberId, Problem>();
  if (byRow.size === 0) return warnings;
  for (const id of ids) {
    const warning = byRow.get(whole.rowOf({ view, id }) ?? -1);
    if (warning !== undefined) warnings.set(id, warning);
  }
  return warnings;
}

function warningText({ kind, finding, label }: Problem): string {
  if (finding !== undefined) return textOf(titleOf(finding.kind));
  if (kind === "returned") return t`Came back`;
  return kind === "offWan" ? t`Down in WAN` : textOf(label);
}

/**
 * The named dots: servers first, then by name. If the group is large, only the
 * most important members are named: members in findings, suspected and failed ones, and their accusers.
 */
export function dotsOf(group: Group, warnings: ReadonlyMap<MemberId, Problem>): Dot[] {
  const { view, ids } = group;
  const shown = ids.length <= ALL_NAMED_MAX ? ids : notable(group, warnings);
  return shown
    .map((id): Dot => {
      const problem = warnings.get(id);
      const listed = stateOf(group.states[id]);
      const state = listed === "left" && hasCrashed(view, id) ? "failed" : listed;
      return {
        key: dotKey(view, id),
        view,
        id,
        name: shortName(view, id),
        state,
        isServer: group.servers.includes(id),
        leader: leaderOf(view, id, state),
        warning: problem === undefined ? "" : warningText(problem),
        accusers: isActive(state) ? accusersOf(view, id) : [],
        sinceMs: group.states[id] === view.columns.state[id] ? (view.columns.stateSinceMs[id] ?? 0) : 0,
      };
    })
    .sort((a, b) => Number(b.isServer) - Number(a.isServer) || compareNames(a.name, b.name));
}

/** The members that have no dot with a name, servers first. */
export function crowdOf({ view, ids, servers }: Group, dots: readonly Dot[]): MemberId[] {
  const named = new Set(dots.map(({ id }) => id));
  const isPlaced = new Uint8Array(view.count);
  for (const id of [...named, ...servers]) isPlaced[id] = 1;
  return servers.filter((id) => !named.has(id)).concat(ids.filter((id) => isPlaced[id] !== 1));
}

function leaderOf(view: PoolView, id: MemberId, state: MemberState): Dot["leader"] {
  if (isLastElected(view, id)) return "heardOf";
  return state === "alive" && raftRoleOf(view, id) === "leader" ? "now" : undefined;
}

export const LEADERS = {
  now: { star: "★", words: t`leader` },
  heardOf: { star: "☆", words: t`last leader heard of` },
} as const;

function notable(group: Group, warnings: ReadonlyMap<MemberId, Problem>): MemberId[] {
  const { view, ids, states } = group;
  const inState = (code: number): MemberId[] => firstOf(ids, TROUBLED_NAMED_MAX, (id) => states[id] === code);
  const kinds = [
    firstOf(ids, Math.min(warnings.size, TROUBLED_NAMED_MAX), (id) => warnings.has(id)),
    inState(stateCode("suspect")),
    inState(stateCode("failed")),
  ];
  const shown = kinds.flat();
  const accusers = shown.flatMap((id) => accusersOf(view, id).slice(0, 1)).filter((id) => ids.includes(id));
  const servers = group.servers.slice(0, SERVERS_NAMED_MAX);
  return [...new Set([...servers, ...shown, ...accusers])];
}

function firstOf(ids: readonly MemberId[], most: number, isWanted: (id: MemberId) => boolean): MemberId[] {
  const found: MemberId[] = [];
  for (let at = 0; at < ids.length && found.length < most; at += 1)
    if (isWanted(ids[at] ?? 0)) found.push(ids[at] ?? 0);
  return found;
}

/** The members that suspect `id`. Falls back to member lists only in a test cluster, where they are fresh enough. */
function accusersOf(view: PoolView, id: MemberId): MemberId[] {
  const isSuspect = stateOf(view.columns.state[id]) === "suspect";
  const heard = view.accusations.filter(({ accused }) => isSuspect && accused === id);
  if (heard.length > 0 || !isReadFromMemory(view)) return heard.map(({ accuser }) => accuser);
  // A list may lag behind a refutation. Draw such a stale suspicion only if the original was seen too.
  return isSuspect || view.columns.stateSinceMs[id] !== 0 ? suspectingIds(view, id) : [];
}

export function isTroubled({ state, warning }: Dot): boolean {
  return warning !== "" || isDown(state);
}

/** `failed 4 min`, `suspect 3 s`. No countdown: that depends on how many members agree, which a guest can't see. */
export function stateText({ view, id, state, sinceMs }: Dot, nowMs: number): string {
  if (state === "failed" && hasCrashed(view, id)) return CRASHED;

  const word = STATE_WORDS[state];
  if (sinceMs === 0 || state === "alive") return word;
  return `${word} ${unbroken(durationText(nowMs - sinceMs))}`;
}

function unbroken(text: string): string {
  return text.replaceAll(" ", "\u00a0");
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
    accusers.length === 0 ? "" : t`suspected by ${accusers.join(", ")}`,
    dot.warning,
  ]
    .filter((part) => part !== "")
    .join(", ");
}
