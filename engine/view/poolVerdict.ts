/** Derives the verdict on a live or recorded pool from its view. */
import { listed, msg } from "../base/message.ts";
import { hasRaft, hasWanPool, productOfRole } from "../base/products.ts";
import { isMissed, isServer, ownDatacenter, shownDatacenter } from "./datacenters.ts";
import { isGone } from "./memberStates.ts";
import { ALERTMANAGER, isRingView, systemOf } from "./ring.ts";
import type { Effect } from "./report/parts.ts";
import { placesOf, type DownMember, type Seen } from "./seen.ts";
import { aboutMembers, judge, type Reason, type Verdict } from "./verdict.ts";
import { roleOf } from "./role.ts";
import { isLeaderRead, type Leadership } from "./servers.ts";
import { SETTLED_MS } from "./timings.ts";
import {
  countStates,
  idsWith,
  memberName,
  stateCode,
  stateOf,
  tagRecord,
  type FindingRow,
  type MemberId,
  type MemberState,
  type PoolView,
  type Reporter,
} from "./view.ts";

export type PoolVerdict = Verdict<FindingRow>;

/** Inputs to the verdict that aren't part of the view. */
export interface Circumstances {
  /** By default the time of the view. */
  readonly nowMs?: number;
  /** The pool is no longer asked, or a problem keeps the observer from asking. */
  readonly isFailing?: boolean;
  /** The questions that the user has answered with "they are meant to be one pool". */
  readonly meant?: readonly { readonly finding: string }[];
  /** Other observed pools that have turned out to be this one. */
  readonly sameAs?: readonly { readonly name: string }[];
}

/** A change has been read and examined after this time. */
const EXAMINED_AFTER_MS = 15_000;
/** The largest pools are read about once a minute, so a member's older answer says nothing about now. */
const OLD_AFTER_MS = 150_000;
const RETURNED_WITHIN_MS = 300_000;

const SILENT = {
  kind: "silent",
  sentence: msg`No member answers, so this is the last known state.`,
} as const;
const WAITING = { kind: "waiting", sentence: msg`No member has answered yet.` } as const;

/** `view` is undefined before the first answer. */
export function poolVerdict(view: PoolView | undefined, circumstances: Circumstances = {}): PoolVerdict {
  if (view === undefined)
    return judge({
      findings: [],
      reasons: [circumstances.isFailing ? SILENT : WAITING],
      shown: "",
    });
  const asked = view.reporters.filter(({ answeredAtMs }) => answeredAtMs > 0).length;
  const question = view.census?.question;
  const isAnswered = circumstances.meant?.some(({ finding }) => finding === question?.id) === true;
  return judge({
    findings: view.findings,
    questions: question === undefined || isAnswered ? [] : [question],
    seen: seenIn(view),
    isOver: (merge) => isOver(view, merge),
    reasons: [...reasonsOf(view, circumstances)],
    shown: msg`No problem found (${asked}{one member|# members} asked).`,
  });
}

export function seenIn(view: PoolView): Seen {
  const { info, columns } = view;
  const alive = stateCode("alive");
  const states = columns.state.subarray(0, view.count);
  const isRing = isRingView(view);

  // A gossip address doesn't say which product is there, and a failed member may have lost its tags.
  const tags = tagRecord(view, Math.max(0, states.indexOf(alive)));
  const product = tags["build"] === undefined ? undefined : productOfRole(tags["role"]);

  const servers = leadershipIn(view);
  // Without a list, the agent's own datacenter is the one whose answer wasn't forwarded.
  const isForwarded = (cluster: string): boolean =>
    view.raftAnswers?.some(({ forwardedTo }) => forwardedTo === cluster) === true;
  const own = servers
    .filter(({ cluster, running }) => running || !isForwarded(cluster))
    .map(({ cluster }) => cluster);

  return {
    kind: isRing ? "ring" : (product ?? info.kind),
    poolTypes: [info.poolType],
    ...placesOf([ownDatacenter(view), ...own], servers),
    unlistedAt: view.count === 0 && isRaftOnly(view) ? view.reporters[0]?.address : undefined,
    alive: countStates(view).alive,
    down: [...downIn(view, "failed"), ...downIn(view, "suspect")],
    servers,
    rings: isRing ? ringsIn(view) : "none",
    isAnonymous:
      isRing &&
      states.some(
        (state, id) => state === alive && systemOf(view, id) === ALERTMANAGER && columns.pod[id] === 0,
      ),
    mayHavePartitions: isRing && !states.some((_, id) => [ALERTMANAGER, "loki"].includes(systemOf(view, id))),
    hasProbes: states.every((state, id) => state !== alive || !Number.isNaN(columns.rttMs[id])),
    hasLogs: false,
  };
}

function downIn(view: PoolView, state: DownMember["state"]): DownMember[] {
  return idsWith(view, view.columns.state, stateCode(state)).map((id) => ({
    name: memberName(view, id),
    state,
    cluster: shownDatacenter(view, id),
    isServer: isServer(view, id),
  }));
}

function ringsIn(view: PoolView): Seen["rings"] {
  if (systemOf(view, 0) === ALERTMANAGER) return "none";
  // Through Kubernetes, a ring's page that can't be read is a problem of the view.
  const isOfPods = view.info.attach === "api" && view.reporters.length > 1;
  return isOfPods || view.columns.rings.some((rings) => rings !== 0) ? "read" : "unread";
}

/** With the whole list read, what an API withholds is about Raft, or about the rings. */
function effectOfGap(view: PoolView): Effect {
  const { kind, rings, servers, clusters } = seenIn(view);
  const status = "unchecked";
  if (!hasRaft(kind)) return { check: rings === "none" ? "members" : "rings", status };

  const own = servers.filter(({ cluster }) => clusters.includes(cluster));
  if (own.length === 0 || !own.every(isLeaderRead)) return { check: "leader", status };
  return {
    check: own.some(({ mayFail }) => mayFail === undefined) || !hasWanPool(kind) ? "servers" : "wan",
    status,
  };
}

export function leadershipIn(view: PoolView): readonly Leadership[] {
  if (view.servers !== undefined) return view.servers;
  // A recording has only the peers that each reporter listed.
  return (view.raft ?? []).map(({ peers }) => ({
    cluster: ownDatacenter(view),
    leader: peers.find(({ leader }) => leader)?.node,
    areFollowersRead: false,
  }));
}

function* reasonsOf(view: PoolView, circumstances: Circumstances): Generator<Reason<never>> {
  const { nowMs = view.atMs, isFailing = false, sameAs = [] } = circumstances;
  if (!isFailing && isRaftOnly(view)) yield withoutList(view);
  else if (isFailing || !isAnswering(view) || nowMs >= (view.overdueAtMs ?? Infinity)) yield SILENT;

  if (opposingReporters(view, nowMs) !== undefined)
    yield {
      kind: "split",
      sentence: msg`The pool is split in two: both sides run, but don't reach each other.`,
    };
  for (const { name } of sameAs)
    yield {
      kind: "question",
      sentence: msg`${name} is the same pool. If they should be two, they have merged.`,
    };

  for (const { kind, message, advice } of view.problems)
    if (kind === "severalAgents")
      yield {
        kind: "gap",
        sentence: message,
        effect: { check: "servers", status: "warning" },
        step: [{ text: advice }],
      };

  if (isIncomplete(view))
    yield {
      kind: "incomplete",
      sentence: msg`Can't tell whether pools have merged, because members may be missing from this list.`,
    };
  else
    for (const { kind, message } of view.problems)
      if (kind === "partial") yield { kind: "gap", sentence: message, effect: effectOfGap(view) };

  const states = view.columns.state.subarray(0, view.count);
  const has = (state: MemberState): boolean => states.includes(stateCode(state));
  if (!isRaftOnly(view) && !has("alive") && !has("suspect") && !has("failed"))
    yield { kind: "gap", sentence: msg`No member is alive.` };

  const crashed = namesIn(view, "left", (id) => hasCrashed(view, id, nowMs) && !isMissed(view, id));
  yield* aboutMembers(
    "serverCrashed",
    crashed,
    msg`${crashed.length}{Server|Servers} ${listed(crashed)} failed, and ${crashed.length}{is|are} now listed as left.`,
  );

  const left = namesIn(
    view,
    "left",
    (id) => hasServerJustLeft(view, id, nowMs) && !hasCrashed(view, id, nowMs),
  );
  yield* aboutMembers(
    "serverLeft",
    left,
    msg`${left.length}{Server|Servers} ${listed(left)} ${left.length}{has|have} just left.`,
  );

  const returned = returnedIds(view, nowMs).map((id) => memberName(view, id));
  yield* aboutMembers(
    "returned",
    returned,
    msg`${listed(returned)} failed and came back in the last 5 minutes.`,
  );
}

/** A server that stays away becomes a finding after `SETTLED_MS`, or a little later in a large pool. */
function hasServerJustLeft(view: PoolView, id: MemberId, nowMs: number): boolean {
  const forMs = nowMs - (view.columns.stateSinceMs[id] || -Infinity);
  return forMs < SETTLED_MS + Math.max(EXAMINED_AFTER_MS, view.count) && roleOf(view, id) === "server";
}

/** Whether a missing server is listed as left although it was seen to fail. Autopilot does that within seconds. */
export function hasCrashed(view: PoolView, id: MemberId, nowMs = view.atMs): boolean {
  const { state, wasDown } = view.columns;
  if (stateOf(state[id]) !== "left" || wasDown[id] !== 1) return false;
  return hasServerJustLeft(view, id, nowMs) || isMissed(view, id);
}

/** Whether the API gives no member list, while servers still say who leads. */
export function isRaftOnly({ problems }: Pick<PoolView, "problems">): boolean {
  return problems.some(({ kind }) => kind === "raftOnly");
}

/** The servers' word that nobody leads is current, so it must not rank below `silent`. */
function withoutList(view: PoolView): Reason<never> {
  const isLeaderless = leadershipIn(view).some(({ leader }) => leader === "");
  const sentence = view.problems.find(({ kind }) => kind === "raftOnly")?.message ?? "";
  return { kind: isLeaderless ? "unheard" : "silent", sentence };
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

function namesIn(view: PoolView, state: MemberState, isWanted: (id: MemberId) => boolean): string[] {
  return idsWith(view, view.columns.state, stateCode(state))
    .filter(isWanted)
    .map((id) => memberName(view, id));
}

/** Whether members may be missing: ACLs filtered every list, a list was truncated, or some pods are in no list. */
export function isIncomplete({ reporters, problems }: Pick<PoolView, "reporters" | "problems">): boolean {
  if (problems.some(({ kind }) => kind === "unlistedPods" || kind === "tooLarge")) return true;
  return reporters.length > 0 && reporters.every(({ partial }) => partial !== undefined);
}

/** Whether no member may be missing, and Kubernetes has refused nothing. */
export function isSeenWhole(view: PoolView): boolean {
  return !isIncomplete(view) && !view.problems.some(({ kind }) => kind === "rights");
}

/** Whether all members of the other side are gone. That doesn't end a merge in which the Rafts merged too. */
export function isOver({ columns }: PoolView, { kind, members }: FindingRow): boolean {
  return kind === "pools" && members.length > 0 && members.every((id) => isGone(stateOf(columns.state[id])));
}

/** Only guests and API readers poll. Other sources push their changes. */
function isPolled({ info }: PoolView): boolean {
  return info.attach === "shadow" || info.attach === "api";
}

/** False while the pool is silent. Before the first silence, and in older recordings, only the reporters tell. */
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
  // An answer from before the member was marked as failed shows no partition: it may have died since.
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
