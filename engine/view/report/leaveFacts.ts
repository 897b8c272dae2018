/**
 * Gathers from a live pool what `refuseForceLeave` needs to decide whether a member may be force-left. Above all, it
 * picks the member lists that count. If srv-1 lists web-7 as failed and srv-2 lists it as alive, the list of srv-2
 * stops the force-leave, unless that list is older than the failure.
 *
 * There is one more exception. In a "separation", two pools that merged by mistake (the "sides") are blocked from each
 * other, and each side force-leaves the other's members. Lists from web-7's own side then don't count.
 *
 * A "reporter" is an agent that Lanekeeper has asked for its member list, together with its latest answer. A "place"
 * (`MemberRef`) is a member's entry in one pool.
 */
import { joinMessages, msg, textOf } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { stateAt, type MemberRef, type WholeCluster } from "../cluster/wholeCluster.ts";
import { forbidsCut } from "../kinds/findingKinds.ts";
import { reportedState } from "../members/beliefs.ts";
import { isServer } from "../members/datacenters.ts";
import { isGone } from "../members/memberStates.ts";
import { isAnswering } from "../members/poolFacts.ts";
import { isObserver } from "../members/role.ts";
import {
  addressOf,
  allIds,
  idsWith,
  memberName,
  stateCode,
  stateOf,
  type MemberId,
  type PoolView,
  type Reporter,
} from "../pool/poolView.ts";
import {
  refusalText,
  refusalWords,
  refuseForceLeave,
  type LeaveFacts,
  type LeaveRefusal,
  type ListedAs,
} from "../separation/mayForceLeave.ts";
import { copyNotice } from "../separation/safeRemedies.ts";
import { rowsOfSides } from "../separation/knownMerge.ts";
import { knownMergesOf, standingFindings, type Report } from "./report.ts";

/** What is known beyond the member's own pool. A command that reads one pool once has neither. */
export interface LeaveContext {
  /** Adds the member's entries in the cluster's other pools, such as the WAN pool. */
  readonly whole?: WholeCluster | undefined;
  /** Adds the merges that are remembered. */
  readonly report?: Report | undefined;
}

export function factsOfMember(place: MemberRef, { whole, report }: LeaveContext): LeaveFacts {
  const elsewhere = whole === undefined ? [] : otherEntries(place, whole, report);
  const own = factsIn(place, [{ state: stateAt(place) }, ...listingsAbout(place, report)], report);
  const others = elsewhere
    .filter(({ view }) => isAnswering(view))
    .flatMap((other) => [
      { state: stateAt(other), by: other.view.info.name },
      ...listingsAbout(other, report),
    ]);
  return {
    ...own,
    listings: [...own.listings, ...others],
    isServer: [place, ...elsewhere].some(({ view, id }) => hasRaft(view.info.kind) && isServer(view, id)),
    mayHaveLeft: isInSuccessorsWay(place),
    isOldName: place.view.findings.some(
      ({ kind, members }) => kind === "renamed" && members.includes(place.id),
    ),
  };
}

/**
 * For a script that force-leaves many members: the facts about each. `asking` has the members of the side on which the
 * script runs. Lists of the other side don't count, since its members see each other as alive however well they are
 * isolated.
 */
export function factsForScript(
  view: PoolView,
  asking: ReadonlySet<MemberId>,
  report: Report | undefined,
): (id: MemberId) => LeaveFacts {
  const isOfOtherSide = (states: Uint8Array): boolean => {
    const alive = idsWith(view, states, stateCode("alive")).filter((id) => !isObserver(view, id));
    return asking.size > 0 && alive.length > 0 && !alive.some((id) => asking.has(id));
  };
  const showsOtherSide = isOfOtherSide(view.columns.state);
  const reporters = view.reporters.filter(({ member, states }) =>
    member === undefined ? !isOfOtherSide(states) : asking.has(member),
  );

  return (id) => {
    const place = { view, id };
    const shown = showsOtherSide ? [] : [{ state: stateAt(place) }];
    return factsIn(place, [...shown, ...currentListings(place, reporters)], report);
  };
}

/** Why these members can't all be force-left by the rest of the pool, as sentences; "" if they can. */
export function whyNoForceLeave(view: PoolView, members: readonly MemberId[], context: LeaveContext): string {
  const chosen = new Set(members);
  const rest = new Set(allIds(view).filter((id) => !chosen.has(id)));
  const factsOf =
    members.length === 1
      ? (id: MemberId) => factsOfMember({ view, id }, context)
      : factsForScript(view, rest, context.report);

  const refused = members.flatMap((id) => {
    const refusal = refuseForceLeave(factsOf(id));
    return refusal === undefined ? [] : [{ id, refusal }];
  });
  // The warning about a running server holds for the whole group.
  const first = refused.find(({ refusal }) => refusal.kind === "serverRuns") ?? refused[0];
  if (first === undefined) return "";

  const { length } = refused.filter(({ refusal }) => reasonOf(refusal) === reasonOf(first.refusal));
  const who = length === 1 ? memberName(view, first.id) : msg`${length} members`;
  return withCopyNotice(
    view,
    context.report,
    first.refusal,
    refusalText(who, refusalWords(first.refusal, length)),
  );
}

/** If the refusal is because two clusters may share Raft, appends the more urgent advice to copy Raft's data. */
export function withCopyNotice(
  view: PoolView,
  report: Report | undefined,
  { kind }: LeaveRefusal,
  text: string,
): string {
  const notice = kind === "sharedRaft" ? copyNotice({ findings: standingFindings(report, view) }) : "";
  return textOf(joinMessages([text, notice]));
}

function reasonOf(refusal: LeaveRefusal): string {
  return textOf(refusalWords(refusal).reason);
}

/**
 * The members of the side that `id` is on, if two merged pools have been blocked from each other and we see that whole
 * side as gone. Empty otherwise. If no merge is remembered, the sides are those of the view's findings.
 */
export function farSideWith({ view, id }: MemberRef, report: Report | undefined): readonly MemberId[] {
  const remembered = knownMergesOf(report, view).flatMap((merge) => rowsOfSides(merge, view));
  const found = view.findings.flatMap(({ sides = [] }) => sides.map(({ members }) => members));
  const sides = remembered.length > 0 ? remembered : found;
  const side = sides.find((ids) => ids.includes(id)) ?? [];
  return side.every((each) => isGone(stateAt({ view, id: each }))) ? side : [];
}

function factsIn(
  { view, id }: MemberRef,
  listings: readonly ListedAs[],
  report: Report | undefined,
): LeaveFacts {
  return {
    listings,
    isServer: hasRaft(view.info.kind) && isServer(view, id),
    hasNamesake: view.findings.some(({ kind, members }) => kind === "nameConflict" && members.includes(id)),
    mayShareRaft: standingFindings(report, view).some(forbidsCut),
    mayHaveLeft: true,
  };
}

/**
 * The member's entries in the cluster's other pools. For a member of the blocked-off side, pools of the same type are
 * skipped, because it is rightly alive in that side's own pool.
 */
function otherEntries(place: MemberRef, whole: WholeCluster, report: Report | undefined): MemberRef[] {
  if (farSideWith(place, report).length > 0) return whole.otherPlaces(place);
  const row = whole.rowOf(place);
  return row === undefined
    ? []
    : whole.placesOf(row).filter(({ view }) => view.info.id !== place.view.info.id);
}

/** What the reporters say about one member, without its own list and those of its side in a separation. */
function listingsAbout(place: MemberRef, report: Report | undefined): ListedAs[] {
  const leaving = new Set([place.id, ...farSideWith(place, report)]);
  return currentListings(
    place,
    place.view.reporters.filter(({ member }) => member === undefined || !leaving.has(member)),
  );
}

function currentListings(place: MemberRef, reporters: readonly Reporter[]): ListedAs[] {
  const { view, id } = place;
  return reporters
    .filter((list) => list.answeredAtMs > 0 && list.problem === undefined && !isBehind(list, place))
    .map((list) => ({
      state: reportedState(view, list, id),
      by: list.member === undefined ? list.address : memberName(view, list.member),
    }));
}

/**
 * Whether the list was read before the member went down, or still has the suspicion that ended in its failure. A large
 * pool takes minutes to refresh all lists.
 */
function isBehind({ answeredAtMs, states, incarnations }: Reporter, { view, id }: MemberRef): boolean {
  const { stateSinceMs, incarnation } = view.columns;
  if (!isGone(stateAt({ view, id }))) return false;
  return (
    answeredAtMs < (stateSinceMs[id] ?? 0) ||
    (stateOf(states[id]) === "suspect" && (incarnations[id] ?? 0) <= (incarnation[id] ?? 0))
  );
}

/**
 * Whether a new server runs at this server's address. The old name then does harm even after it has left: see
 * `removalOf`.
 */
function isInSuccessorsWay({ view, id }: MemberRef): boolean {
  if (!hasRaft(view.info.kind) || !isServer(view, id)) return false;
  return idsWith(view, view.columns.state, stateCode("alive")).some(
    (other) => isServer(view, other) && addressOf(view, other) === addressOf(view, id),
  );
}
