/**
 * Small questions about the view of one pool (its member table and state), which the health report and the screens
 * share: does the pool answer, is its member list complete, who has just left or come back.
 *
 * A "reporter" is a member or API that we asked for its member list. A "finding" is a conclusion of the diagnosis. A
 * "merge" means that two pools which should be separate have joined.
 */
import { msg, type Message } from "../../base/message.ts";
import { isMissed, ownDatacenter } from "./datacenters.ts";
import { isMerge } from "../kinds/findingKinds.ts";
import { isDown, isGone } from "./memberStates.ts";
import { roleOf } from "./role.ts";
import type { Leadership } from "../pool/raft.ts";
import { SETTLED_MS } from "./timings.ts";
import {
  idsWith,
  stateOf,
  type FindingRow,
  type MemberId,
  type PoolProblem,
  type PoolView,
  type Reporter,
} from "../pool/poolView.ts";

/** The time that it takes us to notice and diagnose a change in the pool. */
const EXAMINED_AFTER_MS = 15_000;
/** The largest pools are read about once a minute, so a member's older answer says nothing about now. */
export const OLD_AFTER_MS = 150_000;
/** How long a member counts as "just returned". If it stays up for longer, we assume an ordinary restart. */
export const RETURNED_WITHIN_MS = 45_000;
/** No member is declared failed after a shorter suspicion. Source: memberlist config.go, DefaultLocalConfig. */
const SUSPICION_MS_MIN = 3_000;

/** Who leads each datacenter, as far as the view knows. */
export function leadershipIn(view: PoolView): readonly Leadership[] {
  if (view.servers !== undefined) return view.servers;
  // An older recording has only the peers that each reporter listed.
  return (view.raft ?? []).map(({ peers }) => ({
    cluster: ownDatacenter(view),
    leader: peers.find(({ leader }) => leader)?.node,
    areFollowersRead: false,
  }));
}

/**
 * Whether the member is a server whose state changed so recently that the diagnosis can't have reported it as missing
 * yet. The diagnosis waits for `SETTLED_MS`, and also needs time to notice: 15 s, or 1 ms per member in a very large
 * pool. The caller must check which state the server is in.
 */
export function hasServerJustLeft(view: PoolView, id: MemberId, nowMs: number): boolean {
  const forMs = nowMs - (view.columns.stateSinceMs[id] || -Infinity);
  return forMs < SETTLED_MS + Math.max(EXAMINED_AFTER_MS, view.count) && roleOf(view, id) === "server";
}

/** Whether a missing server is listed as left although it was seen to fail. Autopilot does that within seconds. */
export function hasCrashed(view: PoolView, id: MemberId, nowMs = view.atMs): boolean {
  const { state, wasDown } = view.columns;
  if (stateOf(state[id]) !== "left" || wasDown[id] !== 1) return false;
  return hasServerJustLeft(view, id, nowMs) || isMissed(view, id);
}

/**
 * How long ago we, or an earlier watch, saw the member enter its state. Undefined if it already had that state when it was
 * first listed.
 */
export function seenForMs({ columns }: PoolView, id: MemberId, nowMs: number): number | undefined {
  const sinceMs = columns.stateSinceMs[id] ?? 0;
  return sinceMs === 0 || sinceMs === columns.firstSeenMs[id] ? undefined : nowMs - sinceMs;
}

/** Whether only Consul's catalog has this member, and no agent that was asked. */
export function isOnlyInCatalog({ info, reporters }: PoolView, id: MemberId): boolean {
  return info.attach === "api" && info.kind === "consul" && reporters.every(({ states }) => !states[id]);
}

/** Whether the API gives no member list, while servers still say who leads. */
export function isRaftOnly({ problems }: Pick<PoolView, "problems">): boolean {
  return problems.some(({ kind }) => kind === "raftOnly");
}

/** Whether the token doesn't exist, has expired, or may not read the members. */
export function isTokenRefused(problem: PoolProblem | undefined): boolean {
  return problem?.cause === "unknownToken" || problem?.cause === "tokenRefused";
}

/** Names the trouble of a source that isn't read, for a list of incidents. */
export function unreadLabel(source: Message, problem: PoolProblem | undefined): Message {
  if (isTokenRefused(problem)) return msg`token refused by ${source}`;
  return problem?.kind === "tls" ? msg`TLS failure with ${source}` : msg`no answer from ${source}`;
}

/** The members that are alive, but had failed a short while ago. */
export function returnedIds(
  { count, columns: { state, returnedAtMs } }: PoolView,
  nowMs: number,
): MemberId[] {
  const sinceMs = Math.max(0, nowMs - RETURNED_WITHIN_MS);
  const ids: MemberId[] = [];
  for (let id = 0; id < count; id += 1)
    if ((returnedAtMs[id] ?? 0) > sinceMs && stateOf(state[id]) === "alive") ids.push(id);
  return ids;
}

/** The members that were suspected a short while ago, and have refuted it. They may be suspected again by now. */
export function refutedIds(view: PoolView, nowMs: number): MemberId[] {
  const { state, stateSinceMs, returnedAtMs, wasDown } = view.columns;
  return idsWith(view, wasDown, 1).filter(
    (id) =>
      ["alive", "suspect"].includes(stateOf(state[id])) &&
      (stateSinceMs[id] ?? 0) > Math.max(nowMs - RETURNED_WITHIN_MS, returnedAtMs[id] ?? 0),
  );
}

/** The members that are listed as suspect or failed, but have given us their own list since they were accused. */
export function accusedReporters({ reporters, columns }: PoolView, nowMs: number): MemberId[] {
  return reporters.flatMap(({ member, problem, answeredAtMs }) => {
    if (member === undefined || problem !== undefined || nowMs - answeredAtMs >= OLD_AFTER_MS) return [];

    const state = stateOf(columns.state[member]);
    // A member is suspect for some seconds before it is declared failed, so date the accusation back by that long.
    const accusedAtMs = (columns.stateSinceMs[member] ?? 0) - (state === "failed" ? SUSPICION_MS_MIN : 0);
    return isDown(state) && answeredAtMs > accusedAtMs ? member : [];
  });
}

/** The limit of ours at which the pool's list was cut or refused, if any. */
export function exceededLimit({ problems }: Pick<PoolView, "problems">): PoolProblem | undefined {
  return problems.find(({ kind }) => kind === "tooLarge");
}

/** Whether members may be missing: ACLs filtered every list, a list was truncated, or some pods are in no list. */
export function mayLackMembers({ reporters, problems }: Pick<PoolView, "reporters" | "problems">): boolean {
  if (exceededLimit({ problems }) || problems.some(({ kind }) => kind === "unlistedPods")) return true;
  const isPartial = reporters.length > 0 && reporters.every(({ partial }) => partial !== undefined);
  return isPartial && !isOnePartition({ problems });
}

/**
 * Like `mayLackMembers`, but also true if the list has only one Consul admin partition. A partition is a whole pool,
 * but firewall rules need the members of the other partitions too.
 */
export function isIncomplete(view: Pick<PoolView, "reporters" | "problems">): boolean {
  return mayLackMembers(view) || isOnePartition(view);
}

export function isOnePartition({ problems }: Pick<PoolView, "problems">): boolean {
  return problems.some(({ kind }) => kind === "onePartition");
}

/** Whether the member list is known to be complete, and we lack no permission in Kubernetes. */
export function isSeenWhole(view: PoolView): boolean {
  return !mayLackMembers(view) && !view.problems.some(({ kind }) => kind === "rights");
}

/**
 * Whether a merge has ended because all members of the other pool are gone. Only for the kind `pools`, where just the
 * gossip merged: if the Raft clusters merged too, the damage outlasts those members.
 */
export function isOver({ columns }: PoolView, { kind, members }: FindingRow): boolean {
  return kind === "pools" && members.length > 0 && members.every((id) => isGone(stateOf(columns.state[id])));
}

/** Whether a real pool is read on its gossip port, either from outside (`shadow`) or after joining it. */
export function isByGossip({ info }: PoolView): boolean {
  return info.attach === "shadow" || info.attach === "member";
}

/** Whether we poll the pool, on its gossip port or through an API. Other sources push their changes. */
export function isPolled(view: PoolView): boolean {
  return isByGossip(view) || view.info.attach === "api";
}

/**
 * Whether any asked member still answers. `isSilent` is unset until the first silence, and in older recordings; then
 * the reporters' last requests decide.
 */
export function isAnswering(view: PoolView): boolean {
  const { isSilent, reporters } = view;
  if (isSilent !== undefined || !isPolled(view)) return isSilent !== true;
  return reporters.length === 0 || reporters.some(({ problem }) => problem === undefined);
}

/** ms since 1970 of the last answer; for a source that isn't polled, of the last change. */
export function lastAnswerMs(view: PoolView): number {
  const answers = isPolled(view) ? view.reporters.map(({ answeredAtMs }) => answeredAtMs) : [];
  return Math.max(0, ...answers) || view.atMs;
}

/** Two members that both answer, and report each other as failed: one of each side of a split. */
export function opposingReporters(
  { reporters, columns }: Pick<PoolView, "reporters" | "columns">,
  nowMs: number,
): readonly [Reporter, Reporter] | undefined {
  const answering = reporters.filter(
    ({ problem, answeredAtMs }) => problem === undefined && nowMs - answeredAtMs < OLD_AFTER_MS,
  );

  const holdsFailed = ({ states }: Reporter, { member }: Reporter): boolean =>
    member !== undefined && stateOf(states[member]) === "failed";
  // Require an answer from after the member was marked as failed. Otherwise it may simply have died.
  const hasAnsweredSince = ({ member = 0, answeredAtMs }: Reporter): boolean =>
    answeredAtMs > (columns.stateSinceMs[member] ?? 0);
  const opposes = (one: Reporter, other: Reporter): boolean =>
    one !== other && holdsFailed(one, other) && hasAnsweredSince(one);

  for (const one of answering) {
    const other = answering.find((each) => opposes(one, each) && opposes(each, one));
    if (other !== undefined) return [one, other];
  }
  return undefined;
}

/** Two members whose lists have no member in common: one of each of two pools that never joined. */
export function unjoinedReporters(reporters: readonly Reporter[]): readonly [Reporter, Reporter] | undefined {
  const [one, ...others] = reporters.filter(
    ({ problem, member }) => problem === undefined && member !== undefined,
  );
  const other = one && others.find(({ states }) => states.every((code, id) => !code || !one.states[id]));
  return one && other && [one, other];
}

/** The problems with our access to the pool. Of those that mean "a member doesn't answer", only the last is kept. */
export function distinctProblems(view: PoolView | undefined): PoolProblem[] {
  const keyOf = (problem: PoolProblem) =>
    ["noListener", "unreachable", "timeout"].includes(problem.kind) ? "down" : problem;
  return [...new Map(view?.problems.map((each) => [keyOf(each), each])).values()];
}

/**
 * The datacenters that have merged, the pool's own first; empty if they are unknown. An edge is a contact between two
 * datacenters, and every contact but a WAN link between servers is unexpected.
 */
export function mergedSides({ edges }: PoolView): string[] {
  const ends = edges.filter(({ expected }) => !expected).flatMap(({ from, to }) => [from, to]);
  return [...new Set(ends.filter((name) => name !== ""))];
}

/**
 * Whether the view has a finding of a merge, or its `census` (the members grouped by tags, names or networks) has
 * groups about which the user is asked whether they belong together.
 */
export function looksMerged({ findings, census }: PoolView): boolean {
  return findings.some(isMerge) || census?.question !== undefined;
}
