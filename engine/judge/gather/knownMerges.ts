/**
 * Keeps a merge in the health report until it is undone. A "merge" is two gossip pools, its "sides", that have become one by
 * accident. The diagnosis sees it only while both sides gossip. Once a firewall blocks them, one side just looks failed, but
 * the pools merge again as soon as the block is lifted.
 *
 * A side is "clean" if we have read its member list, and that no longer has the other side as alive or failed. So must
 * its list in Consul's WAN pool. For two pools
 * called cache and queue, the report says:
 * - while they gossip in one pool: "merged", as the diagnosis last worded it;
 * - while the rules go on: "partly apart" (`parting.ts`);
 * - if they were apart, and are one pool once more: "merged again", and the likely reason;
 * - once they are blocked, or one is down: "were merged", and that cache still lists queue-1;
 * - if cache is clean, but queue can't be read: "were merged", and that queue may still try to reconnect;
 * - after both have been clean for a minute: nothing, and the merge is forgotten.
 *
 * The `known` merges come from the previous report, and reach the next one through `Problem.merge`. A merge has a `cure`
 * while the user follows our runbook to separate its sides, and then stays until that is finished. `near` is the side
 * through which we read the pool, and `far` the other. A `Reason` is a problem that has no severity yet, and its `finding`
 * is what the diagnosis said.
 */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { hasForceLeave, membersCommandOf, PRODUCTS } from "../../base/products.ts";
import { stateAt, type PoolFinding, type WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { forbidsCut, hasTwoSides } from "../../view/kinds/findingKinds.ts";
import { hasNature } from "../../view/kinds/problemKinds.ts";
import type { Step } from "../../view/kinds/reportParts.ts";
import { ownDatacenter, shownDatacenter } from "../../view/members/datacenters.ts";
import { datacentersIn, distinctDatacenters } from "../../view/kinds/subject.ts";
import { LISTED_MS } from "../../view/members/timings.ts";
import { idsByName, type FindingWords, type PoolView, type RaftPeer } from "../../view/pool/poolView.ts";
import { isCompared } from "../../view/report/places.ts";
import {
  areOneMerge,
  CLEAN_MS,
  hasForgotten,
  hasLostMembers,
  hasMergedAgain,
  isClean,
  isLongApart,
  isUpToUser,
  isPoolOf,
  rowsOfSides,
  type Cure,
  type KnownMerge,
  type KnownSide,
  type SeparatedMerge,
  type Separation,
  type SideState,
} from "../../view/separation/knownMerge.ts";
import { mergeStart } from "../../view/separation/mergedPool.ts";
import { applyOnRest, whyMergedAgain } from "../../view/separation/partingWords.ts";
import { readSides } from "../../view/separation/sideLists.ts";
import { sidesToRemember } from "../../view/separation/sides.ts";
import { CLI, withValues } from "../../view/text/commandWords.ts";
import { mergeLabel } from "../../view/text/formatting.ts";
import { isUrgentFinding, ofFinding, type Reason } from "../reason.ts";
import { stateReason } from "./memberStates.ts";
import { partingOf } from "./parting.ts";
import { surveyPool } from "./surveyPools.ts";

const HOUR_MS = 3_600_000;
/** Limits what is stored for one cluster. */
const MERGES_MAX = 10;

/** Returns the reasons with exactly one for each merge that isn't undone yet. Such a reason has its `merge` set. */
export function withKnownMerges(
  reasons: readonly Reason[],
  known: readonly KnownMerge[],
  cluster: WholeCluster,
): Reason[] {
  const nowMs = cluster.pools[0]?.nowMs ?? cluster.own.atMs;
  const found = new Map(
    reasons.flatMap((reason) => {
      const merge = mergeIn(reason, nowMs);
      return merge === undefined ? [] : [[reason, merge] as const];
    }),
  );

  // Start with the remembered merges that still apply, and add the new ones that page.
  const merges = known.filter((merge) => merge.cure !== undefined || isStillOpen(merge, cluster, nowMs));
  for (const [reason, merge] of found)
    if (isAlarm(reason) && merges.length < MERGES_MAX && !merges.some((each) => areOneMerge(each, merge)))
      merges.push(reason.pool === cluster.own ? merge : withHomeFirst(merge, cluster.own));

  // Give each merge one reason, which replaces the reason that the diagnosis gives for it now (`live`), if any.
  const replaced = new Set<Reason | undefined>();
  const kept = merges.flatMap((before) => {
    const [live, merge] =
      [...found].find(([, each]) => each.plane === before.plane && areOneMerge(each, before)) ?? [];
    const reason = reasonFor(live && merge ? updated(before, merge, live) : before, live, cluster, nowMs);
    if (reason !== undefined) replaced.add(live);
    // A runbook's steps also cover the same merge in the servers' WAN pool.
    if (before.cure !== undefined)
      for (const [other, each] of found) if (areOneMerge(each, before)) replaced.add(other);
    return reason ?? [];
  });
  const unseen = kept.flatMap((reason) => failedBeyond(reason, cluster));
  const others = reasons.filter((reason) => !replaced.has(reason));
  const hasRunbook = merges.some(({ cure }) => cure !== undefined);
  return [...kept, ...unseen, ...(hasRunbook ? others.map(withoutNewId) : others)];
}

/** A side that is reset has the ID of an empty cluster until its restore. */
function withoutNewId(reason: Reason): Reason {
  if (reason.kind !== "replacedData") return reason;
  const text = msg`A reset or a restore changes the ID too. Accept no new ID until the runbook is finished.`;
  return { ...reason, step: [...(reason.step ?? []).filter(({ caution }) => caution), { text }] };
}

/** The other side's pool may be observed too, and see the merge a moment sooner. The words must not depend on that. */
function withHomeFirst(merge: KnownMerge, own: PoolView): KnownMerge {
  const [isFirstHome, isSecondHome] = rowsOfSides(merge, own).map((ids) =>
    ids.some((id) => shownDatacenter(own, id) === ownDatacenter(own)),
  );
  const [first, second] = merge.sides;
  return isSecondHome === true && isFirstHome !== true ? { ...merge, sides: [second, first] } : merge;
}

/** The failures within the other side that the pool's list doesn't show, because our side has force-left those members. */
function failedBeyond({ merge, pool: view }: Reason, cluster: WholeCluster): Reason[] {
  if (merge === undefined || view === undefined) return [];
  return merge.separation.far.failedAtHome
    .flatMap((name) => idsByName(view).get(name) ?? [])
    .filter((id) => stateAt({ view, id }) === "left")
    .flatMap((id) => stateReason("failed", { view, id }, cluster));
}

/**
 * The merge that this reason reports, if it has two sides. Products without force-leave, such as Loki, are left out: they
 * forget the other side by themselves.
 */
function mergeIn({ live, subject }: Reason, nowMs: number): KnownMerge | undefined {
  if (live === undefined || isCompared(live) || !hasTwoSides(live.finding)) return undefined;

  const { view, finding } = live;
  const sides = hasForceLeave(view.info.kind) ? sidesToRemember(view, finding) : undefined;
  const { members: _members, sides: _sides, sinceMs: _sinceMs, ...words } = finding;
  return (
    sides && {
      plane: view.info.plane,
      datacenters: distinctDatacenters([ownDatacenter(view), ...(subject ? datacentersIn(subject) : [])]),
      sides,
      sinceMs: nowMs,
      beganAtMs: mergeStart(view, rowsOfSides({ sides }, view)),
      // Rounded up to the hour, so that what the editor stores rarely changes.
      untilMs: Math.ceil(nowMs / HOUR_MS) * HOUR_MS + LISTED_MS,
      finding: words,
    }
  );
}

/** Whether the merge pages. A merely possible one does if its advice can't wait. */
function isAlarm(reason: Reason): boolean {
  return isLikely(reason) || isUrgentFinding(reason);
}

function isLikely({ finding }: Reason | KnownMerge): boolean {
  return finding !== undefined && finding.certainty !== "possible";
}

/** False once it has expired, or the user has said that its sides are meant to be one pool. */
function isStillOpen({ untilMs, finding }: KnownMerge, { pools }: WholeCluster, nowMs: number): boolean {
  return nowMs < untilMs && !pools.some(({ meant }) => meant.some((each) => each.finding === finding?.id));
}

/**
 * Updates a remembered merge with the latest diagnosis, unless the sides have begun to part. The diagnosis counts only
 * running members, so behind a block it would report three foreign members, then two, then one. A new warning that firewall
 * rules would harm Raft (`forbidsCut`) is always taken over.
 */
function updated(before: KnownMerge, now: KnownMerge, live: Reason): KnownMerge {
  if (!isAlarm(live) || live.pool === undefined || (isLikely(before) && !isLikely(now))) return before;

  const isGraver = now.finding !== undefined && forbidsCut(now.finding);
  if (before.partingAtMs !== undefined || hasLostMembers(before, live.pool))
    return { ...before, finding: isGraver ? now.finding : (before.finding ?? now.finding) };

  // If a runbook is under way, keep the sides that the user chose for it. Otherwise take the new sides, in the old order.
  const [a, b] = now.sides;
  const isSwapped = !a.members.some((name) => before.sides[0].members.includes(name));
  const inPlace = isSwapped ? ([b, a] as const) : now.sides;
  const sides = before.cure === undefined ? inPlace : before.sides;
  return { ...before, sides, untilMs: now.untilMs, finding: now.finding };
}

/**
 * The reason to report for a merge; undefined once it is undone. `live` is what the diagnosis says of it now, if anything.
 */
function reasonFor(
  merge: KnownMerge,
  live: Reason | undefined,
  cluster: WholeCluster,
  nowMs: number,
): Reason | undefined {
  const pools = cluster.pools.filter(({ view }) => isPoolOf(merge, view));
  const views = pools.map(({ view }) => view);
  const stale = pools.flatMap(({ view, isStale }) => (isStale ? view : []));
  const pool = live?.pool ?? views[0] ?? cluster.own;
  const wan = cluster.pools.flatMap(({ view, isStale }) =>
    view.info.plane === "wan" && !isStale ? view : [],
  );
  const { separation, ...parting } = partingOf(merge, readSides(merge, views, stale, wan), pool, nowMs);
  const { isMixed, near, far } = separation;
  const { finding, cure } = merge;
  if (merge.isSaidOne === true && cure === undefined && !(live && isAlarm(live))) return undefined;
  if (merge.isSaidClean === true && cure === undefined && !isMixed) return undefined;

  // Raft's peers can show a merge that gossip no longer has.
  const isRaftShown = live !== undefined && live.kind === "raft";
  const cleanSinceMs =
    separation.stage === "clean" && !isRaftShown ? (merge.cleanSinceMs ?? nowMs) : undefined;
  if (cure === undefined && nowMs - (cleanSinceMs ?? nowMs) >= CLEAN_MS) return undefined;

  const hasMetAgain = isMixed && isLongApart(merge, nowMs);
  const next = {
    ...merge,
    ...parting,
    ...(hasMetAgain && { beganAtMs: mergeStart(pool, rowsOfSides(merge, pool)) ?? nowMs }),
    apartSinceMs: isMixed ? undefined : (merge.apartSinceMs ?? nowMs),
    cleanSinceMs,
    isSaidClean: undefined,
    separation,
  };
  const common = {
    merge: next,
    pool,
    ...(live?.live && { live: inWordsOf(finding, live.live) }),
    ...(separation.stage === "partlyApart" && partlyApart(merge, separation)),
    ...(cure && { step: [{ text: cure.alarm || toGoOn(separation, cure) }] }),
    ...(hasMergedAgain(next) && mergedAgain(next)),
  };

  // Servers that are only down still have the other side's Raft, and share it again when they start.
  const current = views.filter((view) => !stale.includes(view));
  const mayShareRaft =
    finding !== undefined && forbidsCut(finding) && near.stillLists.length > 0 && !isRaftFreeOf(far, current);
  if (finding === undefined || !(isMixed || isRaftShown || mayShareRaft))
    return { ...pastMerge(merge, separation, pool), ...common };

  // The merge still exists. Use the current reason if it says the same as the remembered finding, and else that finding.
  const isCurrent = live !== undefined && live.live?.finding.sentence === finding.sentence;
  if (isCurrent && hasNature(live, "merge")) return { ...live, ...common };
  return { ...ofFinding({ ...finding, members: far.members }), ...common };
}

/** The diagnosis counts only running members, so its own words would shrink the merge while the sides part. */
function inWordsOf(remembered: FindingWords | undefined, live: PoolFinding): PoolFinding {
  if (remembered?.kind !== live.finding.kind || remembered.sentence === live.finding.sentence) return live;
  const words = { sentence: remembered.sentence, evidence: remembered.evidence };
  return { ...live, finding: { ...live.finding, ...words }, shown: { ...live.shown, ...words } };
}

/** A merge that rules would make worse keeps its own words, and its step. */
function partlyApart({ finding, cure }: KnownMerge, separation: Separation): Partial<Reason> {
  if (finding !== undefined && forbidsCut(finding)) return {};
  const text =
    applyOnRest(separation) ?? msg`If you are blocking the two sides, apply the rules on every host of both.`;
  return { label: msg`partly apart`, sentence: whatRemains(separation, cure), step: [{ text }] };
}

/** Without a runbook, the step stays that of the merge. So do the words of one that rules would make worse. */
function mergedAgain(merge: SeparatedMerge): Partial<Reason> {
  const { finding, cure } = merge;
  if (cure === undefined && finding !== undefined && forbidsCut(finding)) return {};
  const sentence = whyMergedAgain(merge);
  return { label: msg`merged again`, sentence, ...(cure && { step: [{ text: cure.alarm || sentence }] }) };
}

/** The step while a runbook separates the sides. Its own page has the commands. */
function toGoOn(separation: Separation, cure: Cure): Message {
  const isHalfWay = separation.stage === "apart" && cure.isCleaned !== true;
  return joinMessages([
    whatRemains(separation, cure),
    applyOnRest(separation) ?? "",
    isHalfWay ? msg`Keep any firewall rules until both sides are clean.` : "",
  ]);
}

/** Whether we have read Raft's peers outside of this side, and none of them is of this side. */
function isRaftFreeOf({ members, addresses = [] }: KnownSide, views: readonly PoolView[]): boolean {
  const peers = views
    .flatMap(({ raftAnswers = [] }) => raftAnswers)
    .filter(({ member = "", forwardedTo }) => forwardedTo === undefined && !members.includes(member))
    .flatMap((answer) => answer.peers);
  // Raft and gossip use different ports of one host.
  const isOfSide = ({ node, address }: RaftPeer): boolean => {
    const host = address.replace(/\d+$/, "");
    return members.includes(node) || addresses.some((each) => each.startsWith(host));
  };
  return peers.length > 0 && !peers.some(isOfSide);
}

/** The reason for sides that no longer gossip, or that a runbook is about to separate. */
function pastMerge(
  { finding, datacenters, cure }: KnownMerge,
  separation: Separation,
  pool: PoolView,
): Reason {
  const { isMixed, far } = separation;
  const inPool = idsByName(pool);
  const names = far.members.filter((name) => inPool.has(name));
  return {
    kind: "pastMerge",
    subject: { kind: "sides", datacenters },
    label: isMixed ? msg`being separated` : mergeLabel(undefined, far.name),
    sentence: whatRemains(separation, cure),
    names,
    step: toFinish(separation, pool, finding !== undefined && forbidsCut(finding)),
    ...(finding && {
      finding: { ...finding, members: names, sentence: whatRemains(separation, cure) },
    }),
  };
}

function whatRemains({ stage, withoutRules, near, far }: Separation, cure: Cure | undefined): Message {
  if (withoutRules.length > 0)
    return msg`${listed(withoutRules)} ${withoutRules.length}{lacks|lack} the rules: the other side still reaches only ${withoutRules.length}{this host|these hosts}.`;
  if (stage === "partlyApart")
    return msg`The two sides have begun to list each other as failed, but some of their members still gossip.`;
  if (stage === "onePool") return msg`Members of ${near.name} and ${far.name} still gossip in one pool.`;

  const [side, other] = near.stillLists.length > 0 ? [near, far] : [far, near];
  const byRunbook = new Set(cure?.stillListed);
  const stillListed =
    side.stillLists.length > 0 ? side.stillLists : other.members.filter((name) => byRunbook.has(name));
  if (stillListed.length > 0) {
    // A side may be named after its only server.
    const whom = stillListed.includes(other.name)
      ? listed(stillListed)
      : msg`${listed(stillListed)} of ${other.name}`;
    return msg`The pools were merged. Agents of ${side.name} still list ${whom}, and keep trying to reconnect.`;
  }

  const inWan = [near, far].find(({ wan }) => wan?.stillLists.length);
  if (inWan?.wan !== undefined)
    return msg`The pools were merged. In the WAN pool, servers of ${inWan.name} still list ${listed(inWan.wan.stillLists)}, and keep trying to reconnect.`;
  if (isClean(near) && isClean(far)) return msg`The pools were merged. Both sides have been read clean.`;
  if (cure?.isCleaned === true) return msg`The pools were merged. Both sides have been cleaned.`;
  if (!near.isRead) return msg`The pools were merged. No whole member list of ${near.name} was read.`;
  if (far.isRead)
    return msg`The pools were merged. Their LAN pools are clean, but no WAN list of ${listed(namesOf([near, far], isOpenInWan))} was read. Those servers may still try to reconnect.`;
  return cure === undefined
    ? msg`The pools were merged. Agents of ${near.name} no longer list ${far.name}. But ${far.name} can't be read from here, and may still try to reconnect.`
    : msg`The pools were merged. Agents of ${near.name} no longer list ${far.name}. But ${far.name} isn't known to be clean, and may still try to reconnect.`;
}

function toFinish(separation: Separation, pool: PoolView, wasRaftAtRisk: boolean): Step {
  const { near, far } = separation;
  const forceLeave = PRODUCTS[surveyPool(pool).kind].commands?.forceLeave ?? "force-leave";
  if (isClean(near) && isClean(far))
    return [{ text: msg`Keep any firewall rules for one more minute.`, caution: "always" }];

  const inLan = namesOf([near, far], (side) => !hasForgotten(side));
  const inWan = namesOf([near, far], isOpenInWan);
  const toClean = joinMessages([
    inLan.length === 0
      ? ""
      : msg`On ${listed(inLan)}, remove each failed member of the other side with \`${forceLeave}\`.`,
    inWan.length === 0
      ? ""
      : msg`On ${listed(inWan)}, force-leave each server of the other side that \`${membersCommandOf("consul", "wan")}\` lists as failed.`,
  ]);
  return [
    {
      text: wasRaftAtRisk
        ? msg`Keep any firewall rules until both sides are clean. Without them, start no server of ${far.name}: it could overwrite Raft's data.`
        : msg`If a firewall blocks the two sides, keep its rules until both are clean. Otherwise the pools merge again.`,
      caution: "always",
    },
    { text: msg`${toClean}${isUpToUser(separation) ? withValues(CLI.endMerge, far.name) : ""}` },
  ];
}

function isOpenInWan({ wan }: SideState): boolean {
  return wan !== undefined && !hasForgotten(wan);
}

function namesOf(sides: readonly SideState[], isIt: (side: SideState) => boolean): string[] {
  return sides.filter(isIt).map(({ name }) => name);
}
