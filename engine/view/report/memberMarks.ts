/**
 * Decides how each member is shown in the side bar and the dashboard. A member's "mark" is a `look` (shape and colour)
 * and a word. It starts from the member's gossip state, which the report's problems then refine:
 *
 *     gossip state   the report says                  look     word
 *     failed         web-7 has failed                 failed   failed
 *     failed         web-7 runs, but is cut off       warned   cut off
 *     failed         web-7 is a leftover              known    leftover
 *     failed         its datacenter is cut off        unknown  unreachable
 *     failed         it is across a merge's cut       (as its own side lists it, or unknown: not read)
 *     left           srv-3 is down                    failed   missing, listed as left
 *     alive          nothing about web-7              (no mark)
 *
 * A "leftover" is a client that failed long ago, or at an unknown time, and is still listed. A "row" is a member's id
 * in the cluster's combined member list.
 */
import { memoize } from "../../base/collections.ts";
import { t, textOf } from "../../base/message.ts";
import { isMissed, shownDatacenter } from "../members/datacenters.ts";
import { countsServers, hasTwoSides, titleOf } from "../kinds/findingKinds.ts";
import { wholeText } from "../text/formatting.ts";
import { isDown, STATE_NAMES } from "../members/memberStates.ts";
import { hasCrashed, isRaftOnly, opposingReporters } from "../members/poolFacts.ts";
import { isKind } from "../kinds/problemKinds.ts";
import { hostOf } from "../members/ringRoles.ts";
import { isForeign } from "../members/role.ts";
import { datacentersIn, whereIs } from "../kinds/subject.ts";
import {
  countStates,
  idsByName,
  shownName,
  stateCode,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolView,
  type StateCounts,
} from "../pool/poolView.ts";
import type { MemberColumns } from "../pool/columns.ts";
import { stateAt, type MemberRef, type WholeCluster } from "../cluster/wholeCluster.ts";
import { rowsNamedBy } from "./places.ts";
import {
  excusedIn,
  forbidsOpening,
  knownMergesOf,
  suspectedMerge,
  suspectedSplit,
  toneOf,
  type Problem,
  type Report,
  type Tone,
} from "./report.ts";

/**
 * Each look has a shape and a colour. Besides the gossip states, there are:
 * - `warned`: the member runs, but a problem names it.
 * - `recovering`: the member's trouble has just ended.
 * - `known`: the member is down, but that needs no attention, as with a leftover.
 */
export type Look = MemberState | "warned" | "recovering" | "known";

/** The looks that need attention, the worst last. */
export const TROUBLED: readonly Look[] = ["warned", "suspect", "failed"];

export interface MemberMark {
  readonly look: Look;
  /** Such as `failed`, `cut off` or `leftover`. */
  readonly word: string;
  /** The list's time is that of a cut, and not of this state. */
  readonly isUndated?: true;
}

export interface MemberMarks {
  /** By row of the cluster's list. Members that are alive and well have no entry. */
  readonly members: ReadonlyMap<MemberId, MemberMark>;
  /** By row: the state codes to show. They are the list's, but for members that run on their own side of a merge. */
  readonly states: MemberColumns["state"];
  /** By row: the colour for each server's state in the WAN pool. A server has no entry if that state isn't known. */
  readonly wan: ReadonlyMap<MemberId, Tone>;
}

/** Kinds of finding whose members are running, even while gossip lists them as suspect or failed. */
const RUNNING = ["cutOff", "flapping", "slowMember"] as const;
/**
 * Kinds of finding that name a whole side of a split, or all servers of a datacenter. The picture shows them on a link
 * or on the group's box, so they don't mark each running member.
 */
const OF_GROUPS = ["split", "notJoined", "federation", "newFederation", "noLeader"] as const;

const ALIVE = stateCode("alive");

const cached = memoize((whole: WholeCluster) =>
  memoize((report: Report) => ({ ...ofMembers(whole, report), wan: inWan(whole, report) })),
);

/** How many members are shown in each state. */
export function countShown(whole: WholeCluster, report: Report): StateCounts {
  const { view } = whole;
  return countStates({ ...view, columns: { ...view.columns, state: memberMarks(whole, report).states } });
}

export function memberMarks(whole: WholeCluster, report: Report): MemberMarks {
  return cached(whole)(report);
}

/**
 * Which firewall rules a member's context menu offers: `block` during a suspected merge, for a member that is in
 * trouble or from the other pool; otherwise `open` for a member in trouble, if opening ports is safe.
 */
export function rulesOffered(
  row: MemberId,
  whole: WholeCluster,
  report: Report,
): "open" | "block" | undefined {
  const { view, id } = whole.placeOf(row);
  const { members, wan } = memberMarks(whole, report);
  const isInTrouble = TROUBLED.includes(members.get(row)?.look ?? "alive") || isOffWan(wan.get(row));

  if (suspectedMerge(report) !== undefined) return isInTrouble || isForeign(view, id) ? "block" : undefined;
  return isInTrouble && forbidsOpening(report) === undefined && view.info.testCluster === undefined
    ? "open"
    : undefined;
}

function ofMembers(whole: WholeCluster, report: Report): Pick<MemberMarks, "members" | "states"> {
  const { view, isOld } = whole;
  const isSplit = suspectedSplit(report) !== undefined;
  const named = problemsByRow(report.problems, whole);
  const explained = problemsByRow(report.explained, whole);
  const retired = problemsByRow(report.retired, whole);
  const accepted = problemsByRow(
    report.accepted.flatMap(({ problems }) => problems),
    whole,
  );
  const unseen = isOld ? new Map<MemberId, MemberMark>() : unseenMembers(whole, report);
  const parted = isOld ? new Map<MemberId, MemberMark>() : partedMembers(whole, report);

  const markOf = (row: MemberId): MemberMark | undefined => {
    const state = hasCrashed(view, row) ? "failed" : stateOf(view.columns.state[row]);
    if (state === "reaped") return undefined;
    if (isOld) return { look: state === "failed" ? "known" : "unknown", word: t`was ${stateWord(state)}` };

    const problems = named.get(row) ?? [];
    if (state === "alive") return ofAlive(problems);
    // Autopilot lists a crashed server as left, and a watch that has started since then hasn't seen it fail.
    if (state === "left" && isMissed(view, row)) {
      if (problems.length > 0) return { look: "failed", word: t`missing, listed as left` };
      if (accepted.has(row)) return { look: "known", word: t`accepted` };
    }
    if (!isDown(state)) return { look: state, word: stateWord(state) };
    if (isSplit && runsOnItsSide(whole.placeOf(row))) return { look: "warned", word: t`split off` };
    if (problems.length > 0 && hasCrashed(view, row)) return { look: state, word: t`failed, then left` };
    if (problems.length > 0) return ofDown(state, problems);
    if (retired.has(row)) return { look: "known", word: t`retired` };
    if (accepted.has(row)) return { look: "known", word: t`accepted` };

    // The member's state may be the effect of another problem. If ams is cut off, its servers list all others as
    // failed. So a member keeps its state only in the datacenter where the cause is, and is `unknown` elsewhere.
    const [effect] = explained.get(row) ?? [];
    if (effect?.explainedBy === undefined) return { look: "known", word: stateWord(state) };
    const look = whereIs(effect.explainedBy.subject).includes(shownDatacenter(view, row)) ? state : "unknown";
    return { look, word: stateWord(look) };
  };

  const marks = new Map<MemberId, MemberMark>();
  for (let row = 0; row < view.count; row += 1) {
    const isWell = view.columns.state[row] === ALIVE && !isOld && !named.has(row);
    const mark = unseen.get(row) ?? parted.get(row) ?? (isWell ? undefined : markOf(row));
    if (mark !== undefined && mark.look !== "alive") marks.set(row, mark);
  }

  const states = parted.size === 0 ? view.columns.state : view.columns.state.slice();
  for (const [row, { look }] of parted)
    states[row] = stateCode(look === "unknown" || look === "left" || look === "failed" ? look : "alive");
  return { members: marks, states };
}

/**
 * The members whose listed state can't be taken at its word, while other parts of the cluster answer:
 * - Their LAN pool has fallen silent. The WAN pool may still list them as alive, but notices a failure minutes late.
 * - Their datacenter is cut off. Its servers are listed as failed whether they run or not, and what runs there serves
 *   nobody outside. That doesn't hold for the datacenter from which we look.
 */
function unseenMembers(whole: WholeCluster, { problems, survey }: Report): Map<MemberId, MemberMark> {
  const marks = new Map<MemberId, MemberMark>();
  const lans = whole.pools.filter(({ view }) => view.info.plane === "lan" && !isRaftOnly(view));
  const cuts = problems.filter(({ kind, tone }) => kind === "datacenterCut" && tone !== "recovering");
  if (cuts.length === 0 && !lans.some(({ isStale }) => isStale)) return marks;

  const home = survey.home ?? survey.clusters;
  const cutOff = cuts.flatMap(({ subject }) => datacentersIn(subject)).filter((name) => !home.includes(name));
  const behindCuts = problemsByRow(cuts, whole);

  for (let row = 0; row < whole.view.count; row += 1) {
    const state = stateOf(whole.view.columns.state[row]);
    const own = lans.filter((pool) => whole.placesOf(row).some(({ view }) => view === pool.view));
    const isRead = own.some(({ isStale }) => !isStale);
    const isCutOff = state === "alive" && cutOff.includes(shownDatacenter(whole.view, row));

    if (isRead) {
      if (isCutOff) marks.set(row, { look: "unknown", word: t`cut off` });
    } else if (isCutOff || (isDown(state) && behindCuts.has(row)))
      marks.set(row, { look: "unknown", word: t`unreachable` });
    else if (state === "alive" && own.length > 0)
      marks.set(row, { look: "unknown", word: stateWord("unknown") });
  }
  return marks;
}

/**
 * The members of a merge's sides that the cut between them makes look wrong. Each is shown as its own side lists it: the look
 * `alive` takes a mark back.
 */
function partedMembers(whole: WholeCluster, report: Report): Map<MemberId, MemberMark> {
  const marks = new Map<MemberId, MemberMark>();
  for (const { view } of whole.pools)
    for (const { separation } of knownMergesOf(report, view)) {
      const { stage, near, far, excused, withoutRules } = separation;
      const ids = idsByName(view);
      const rowsOf = (names: readonly string[]): MemberId[] =>
        names.flatMap((name) => ids.get(name) ?? []).flatMap((id) => whole.rowOf({ view, id }) ?? []);
      const left = new Set(rowsOf([...near.leftAtHome, ...far.leftAtHome]));
      const unread = new Set(far.isCurrent ? [] : rowsOf(far.members));

      for (const row of rowsOf(excused)) {
        const state = stateOf(whole.view.columns.state[row]);
        // The other side's force-leave makes a running member look as if it were leaving, and then as if it had left.
        const isGoing = state === "leaving" || state === "left";
        if (!isDown(state) && (!isGoing || unread.has(row))) continue;
        const look = left.has(row) ? "left" : "alive";
        marks.set(
          row,
          unread.has(row) ? { look: "unknown", word: t`not read` } : { look, word: stateWord(look) },
        );
      }
      for (const row of stage === "onePool" ? [] : rowsOf(far.failedAtHome))
        marks.set(row, { look: "failed", word: stateWord("failed"), isUndated: true });
      for (const row of rowsOf(withoutRules)) marks.set(row, { look: "warned", word: t`without rules` });
    }
  return marks;
}

const halvesOf = memoize((view: PoolView) => opposingReporters(view, view.atMs) ?? []);

/** Whether either half of a split pool lists the member as alive. */
function runsOnItsSide({ view, id }: MemberRef): boolean {
  return halvesOf(view).some(({ states }) => states[id] === ALIVE);
}

function ofAlive(problems: readonly Problem[]): MemberMark | undefined {
  const own = problems.filter((each) => !isOfWan(each) && !isOfGroup(each));
  const problem = own.find(({ tone }) => tone !== "recovering");
  if (problem?.kind === "returned") return { look: "recovering", word: t`came back` };
  if (problem !== undefined) return { look: "warned", word: warningWord(problem) };
  return own.length === 0 ? undefined : { look: "recovering", word: t`recovering` };
}

function ofDown(state: MemberState, problems: readonly Problem[]): MemberMark {
  const current = problems.filter(({ tone }) => tone !== "recovering");
  const cause = current.find(
    (each) => isKind(each, ...RUNNING) || (each.kind === "unsteady" && state === "suspect"),
  );

  if (cause !== undefined) return { look: "warned", word: warningWord(cause) };
  return toneOf(current) === "known"
    ? { look: "known", word: t`leftover` }
    : { look: state, word: stateWord(state) };
}

/** Computes `MemberMarks.wan`. */
function inWan(whole: WholeCluster, report: Report): Map<MemberId, Tone> {
  const tones = new Map<MemberId, Tone>();
  const view = whole.pools.find((pool) => pool.view.info.plane === "wan" && !pool.isStale)?.view;
  if (view === undefined) return tones;

  const named = problemsByRow(report.problems, whole);
  const excused = excusedIn(report);
  for (let id = 0; id < view.count; id += 1) {
    const row = whole.rowOf({ view, id });
    if (row === undefined || excused.has(shownName(whole.view, row))) continue;

    // A broken link doesn't mark a server that is alive in the WAN pool: gossip reaches it through other datacenters.
    const isAlive = stateAt({ view, id }) === "alive";
    const own = (named.get(row) ?? []).filter(
      (each) => !isAlive || (isOfWan(each) && each.subject.kind !== "link"),
    );
    if (own.length > 0 || (isAlive && whole.view.columns.state[row] === ALIVE)) tones.set(row, toneOf(own));
  }
  return tones;
}

function problemsByRow(problems: readonly Problem[], whole: WholeCluster): Map<MemberId, Problem[]> {
  const byRow = new Map<MemberId, Problem[]>();
  for (const problem of problems)
    for (const row of rowsNamedBy(problem, whole)) byRow.set(row, [...(byRow.get(row) ?? []), problem]);
  return byRow;
}

function isOfWan(problem: Problem): boolean {
  return isKind(problem, "offWan", "wanUnreachable", "datacenterCut") || problem.subject.kind === "link";
}

function isOfGroup(problem: Problem): boolean {
  return isKind(problem, ...OF_GROUPS) || (problem.finding !== undefined && hasTwoSides(problem.finding));
}

/** The word for a running member that a problem names. */
function warningWord({ kind, finding, label }: Problem): string {
  // These kinds need words of their own, because their labels don't describe a member, or repeat its name.
  if (kind === "unsteady") return t`unsteady`;
  if (kind === "oneApart") return t`apart`;
  if (kind === "earlierCheck") return t`flagged by a check`;
  if (kind === "gap" || kind === "serverUnready" || (finding !== undefined && countsServers(finding)))
    return t`not ready`;
  if (finding === undefined) return textOf(label);

  // Lowercase the title ("Cut off" becomes "cut off"), unless it begins with an acronym ("UDP blocked").
  return textOf(titleOf(finding.kind)).replace(/^[A-Z](?![A-Z])/, (letter) => letter.toLowerCase());
}

function stateWord(state: MemberState): string {
  return textOf(STATE_NAMES[state]);
}

/** A peer that the report says is missing, and that its pool has already forgotten, so that no list has a row for it. */
export interface ForgottenPeer extends MemberMark {
  readonly name: string;
  /** `unknown` while it may only be restarting. */
  readonly look: "failed" | "unknown";
}

/** The forgotten peers that `problems` name. */
export function forgottenPeers(
  whole: WholeCluster,
  report: Report,
  problems = report.problems,
): ForgottenPeer[] {
  const missing = problems
    .filter((problem) => isKind(problem, "peerMissing", "vanished"))
    .filter(({ tone }) => tone !== "recovering" && tone !== "known");
  if (missing.length === 0) return [];

  const marked = [...memberMarks(whole, report).members.keys()].map((row) => shownName(whole.view, row));
  const sure = missing.filter(({ tone }) => tone !== "doubt").flatMap(({ names }) => names);
  return [...new Set(missing.flatMap(({ names }) => names))]
    .filter((name) => !marked.some((each) => each === name || hostOf(each) === name))
    .map((name) => ({ name, look: sure.includes(name) ? "failed" : "unknown", word: t`missing` }));
}

/** `1 cut off`, `2 leftovers`: how many members have each mark, the worst first. */
export function markCounts(marks: readonly MemberMark[]): string[] {
  const urgencyOf = ([, [first]]: [string, MemberMark[]]): number => TROUBLED.indexOf(first?.look ?? "alive");
  return [...Map.groupBy(marks, ({ word }) => word)]
    .sort((a, b) => urgencyOf(b) - urgencyOf(a))
    .map(([word, { length }]) => countOfMark(word, length));
}

function countOfMark(word: string, count: number): string {
  if (word === t`leftover`) return t`${wholeText(count)} ${count}{leftover|leftovers}`;
  // "1 left" would read as "one remains".
  if (word === stateWord("left")) return t`${wholeText(count)} ${count}{has|have} left`;
  if (word === t`no peers`) return t`${wholeText(count)} without peers`;
  // Not "1 a member that doesn't belong here", or "2 one name, two agents".
  if (/^(an?|one|the) /.test(word)) return `${word}: ${wholeText(count)}`;
  return `${wholeText(count)} ${word}`;
}

export function marksAt(members: MemberMarks["members"], rows: readonly MemberId[]): MemberMark[] {
  return rows.filter((row) => members.has(row)).flatMap((row) => members.get(row) ?? []);
}

/** Whether a value of `MemberMarks.wan` means that the WAN pool can't reach the server. */
export function isOffWan(tone: Tone | undefined): boolean {
  return tone === "outage" || tone === "trouble";
}
