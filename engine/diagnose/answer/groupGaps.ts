/**
 * Finds cases where the pasted text doesn't settle which members belong together, so that the diagnosis can't say that
 * all is well. Each becomes a "gap": a sentence (`what`), and a command that may settle it (`ask`). `allClear.ts`
 * collects them.
 *
 * For example, a list has members in 10.1.0.0/24 and in 10.2.0.0/24. The census, which groups members by tags, names or
 * networks, can't tell whether those are two clusters. So the gap asks the user to declare each intended pool as a
 * "lane":
 *
 *     lanekeeper diagnose --lane 10.1.0.0/24 --lane 10.2.0.0/24 members.txt
 *
 * A `Case` is the whole parsed input, and its `pools` are the pasted member lists.
 */
import { memoize } from "../../base/collections.ts";
import { either, joinMessages, msg, textOf } from "../../base/message.ts";
import { hasRaft, poolKindOf } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { CLI, withValues } from "../../view/text/commandWords.ts";
import type { CensusQuestion } from "../../view/pool/census.ts";
import { systemOfName } from "../../view/members/ringRoles.ts";
import { selectorFor } from "../census/selectorFor.ts";
import { isInLane, peerPlace, type Lane, type Placed } from "../census/sides.ts";
import { clusterName, type Member } from "../evidence/member.ts";
import { UNKNOWN_NODE } from "../evidence/raft.ts";
import { memberKey } from "../model/comparison.ts";
import { grouped, isComplete, isMemberList } from "../model/pools.ts";
import { askFor, type Ask } from "../model/checks.ts";
import type { Case, DiagnosisGap, ReadText } from "./gaps.ts";
import { raftGroups } from "../model/raftGroups.ts";
import { namesOf } from "../model/words.ts";

/** The command that diagnoses the same texts with these lanes. */
export function askWithLanes(
  lanes: readonly string[],
  texts: readonly Pick<ReadText, "name" | "argument">[],
): Ask {
  const words = [
    ...lanes.flatMap((lane) => ["--lane", lane]),
    ...texts.map(({ name, argument = name }) => argument),
  ];
  const command = withValues(CLI.diagnoseLanes, words.map(quoteIfNeeded).join(" "), lanes.join(" | "));
  return { command: textOf(command), where: "" };
}

/** As a lane, this says that all members are meant to be one pool. */
export const ONE_POOL = "*";

/** One gap for each distinct question of the censuses. */
export function openQuestions({ censuses, evidence, texts }: Case): DiagnosisGap[] {
  const isSizeKnown = evidence.raft.length > 0 || evidence.counts.some(({ isDeployed }) => isDeployed);
  const gaps = new Map<string, DiagnosisGap>();
  for (const { pool, question } of censuses) {
    if (question === undefined) continue;

    const { id, sentence, sides } = question;
    // `sides` are the groups that could be separate clusters. If there are none, the question is only about the number
    // of servers. Then ask for Raft's peers, unless the input already gives that number.
    const canRaftTell = sides.length === 0 && hasRaft(poolKindOf(pool.program)) && !isSizeKnown;
    const lanes = sides.length === 0 ? [ONE_POOL] : sides;
    const ask = canRaftTell ? askFor(pool.program).raft : askWithLanes(lanes, texts);
    gaps.set(id, { kind: "question", what: sentence, ask });
  }
  return [...gaps.values()];
}

/**
 * Groups the member lists into pools: lists with a running member in common are of one pool. Only lists of the same kind are
 * compared, such as Consul's LAN lists. Two unrelated LAN lists give `[[membersOfOne, membersOfOther]]`. A kind whose
 * lists are all of one pool is left out.
 */
export const unrelatedLists = memoize(({ pools }: Case): Member[][][] => {
  const lists = pools.filter((pool) => isComplete(pool) && isMemberList(pool) && pool.present.length > 0);

  const byKind = [...grouped(lists, ({ kind }) => kind).values()].map((ofKind) => {
    let found: Map<string, Member>[] = [];
    for (const { present } of ofKind) {
      const own = new Map(present.map((member) => [memberKey(member), member]));
      const same = found.filter((pool) => own.keys().some((key) => pool.has(key)));
      found = [
        ...found.filter((pool) => !same.includes(pool)),
        new Map([...same.flatMap((pool) => [...pool]), ...own]),
      ];
    }
    return found.map((pool) => [...pool.values()]);
  });
  return byKind.filter(({ length }) => length > 1);
});

const POOLS_NAMED_MAX = 4;

/**
 * Asks about pools that have the same datacenter, or none. Two clusters look like that, but so does a member that was
 * cut off until the others forgot it. Lanes answer the question.
 */
export function askAboutSeparate(given: Case): CensusQuestion | undefined {
  const pools = unrelatedLists(given)
    .flatMap((ofKind) => [...Map.groupBy(ofKind, clustersOf).values()])
    .find(({ length }) => length > 1);
  if (pools === undefined || given.lanes.length > 0) return undefined;

  const sides = pools.map((members) => selectorFor(members, pools.flat(), ["name"]));
  const [first, ...others] = pools.slice(0, POOLS_NAMED_MAX).map((members) => namesOf(members));
  const sentence = joinMessages([
    msg`These lists are of ${pools.length} separate pools. One has ${first ?? ""}.`,
    ...others.map((names) => msg`Another has ${names}.`),
    msg`Are they meant to be one pool?`,
  ]);
  return { id: `separate/${sides.join("/")}`, sentence, sides, caution: "" };
}

/** The members' datacenters or regions. For the members of a ring, their products, such as Loki. */
function clustersOf(members: readonly Member[]): string {
  return String([...new Set(members.map((one) => clusterName(one) || systemOfName(one.name)))].sort());
}

export function separatePools(given: Case): DiagnosisGap[] {
  const question = askAboutSeparate(given);
  if (question === undefined) return [];
  return [{ kind: "separate", what: question.sentence, ask: askWithLanes([ONE_POOL], given.texts) }];
}

/**
 * Gaps for servers that a member list has, but Raft doesn't: the list has srv-1 to srv-4, and Raft only srv-1 to srv-3.
 */
export function* serversOutsideRaft(given: Case): Generator<DiagnosisGap> {
  for (const pool of given.pools)
    for (const { rafts, outside } of raftGroups(pool, given))
      if (rafts.length > 0 && outside.length > 0)
        yield {
          kind: "mismatch",
          what: msg`${pool.from} lists ${namesOf(outside)} among the servers, but Raft doesn't. Such a server has just joined, or has a Raft of its own.`,
          ask: askFor(pool.program).raft,
        };
}

/**
 * Gaps for a Raft peer that is shown as "(unknown)", which means that no member is at its address, although a pasted member
 * list has one there. That list may be out of date.
 */
export function* peersOutsideList({ pools, evidence, program }: Case): Generator<DiagnosisGap> {
  for (const { from, peers } of evidence.raft) {
    const unknown = peers.filter(({ node }) => node === UNKNOWN_NODE).map(peerPlace);
    const [member] = pools.flatMap(({ present }) =>
      present.filter(({ ip }) => unknown.some((peer) => peer.ip === ip)),
    );
    if (member !== undefined)
      yield {
        kind: "mismatch",
        what: msg`A list has ${member.name} as alive, but ${from} knows no member at ${member.ip}. That list may be older.`,
        ask: askFor(program).members,
      };
  }
}

/**
 * Gaps for lists in which a lane has failed members, but no running ones. With `--lane fra --lane ams`, a list of fra
 * that shows the members of ams as failed doesn't prove that the pools are separate: those members may rejoin.
 */
export function* failedLanes({ lanes, pools }: Case): Generator<DiagnosisGap> {
  for (const { from, program, members, present } of pools) {
    const failed = members.filter(({ state }) => state === "failed");
    const gone = declared(lanes).find((lane) => hasAny(lane, failed) && !hasAny(lane, present));
    if (gone !== undefined)
      yield {
        kind: "mismatch",
        what: msg`${from} lists members of lane ${gone.name} as failed. They rejoin as soon as they can be reached.`,
        ask: askFor(program).members,
      };
  }
}

/**
 * A gap if a lane matches no member while some member is in no lane. The lane may be misspelled: `--lane prdo-*` for
 * prod-1.
 */
export function* emptyLanes(given: Case): Generator<DiagnosisGap> {
  const lanes = declared(given.lanes);
  if (lanes.length === 0) return;

  const members = allMentioned(given);
  const empty = lanes.filter((lane) => !hasAny(lane, members));
  const outside = members.filter((member) => !lanes.some((lane) => isInLane(lane, member)));
  if (empty.length === 0 || outside.length === 0) return;

  const names = namesOf(outside.map(({ name, ip }) => ({ name: name || ip })));
  const groups = (given.censuses[0]?.groups ?? []).flatMap(({ selector }) => selector || []);
  yield {
    kind: "mismatch",
    what: msg`No member is in lane ${either(empty.map(({ name }) => name))}, and ${names} ${outside.length}{is|are} in no lane.`,
    ask: askWithLanes(groups.length > 1 ? groups : [ONE_POOL], given.texts),
  };
}

/** The members of all lists, and those that only Raft or a log names. */
function allMentioned({ pools, evidence }: Case): Placed[] {
  const listed = pools.flatMap((pool) => pool.members);
  const peers = evidence.raft.flatMap((raft) => raft.peers.map(peerPlace));
  const logged = evidence.logs.flatMap(({ facts }) => facts.filter((fact) => "ip" in fact));

  // The last entry for an address wins, so those with a datacenter come last.
  logged.sort((a, b) => Number("datacenter" in a) - Number("datacenter" in b));
  const unlisted = new Map<string, Placed>([...peers, ...logged].map((member) => [member.ip, member]));
  for (const { ip } of listed) unlisted.delete(ip);
  unlisted.delete("");
  return [...listed, ...unlisted.values()];
}

/** The lanes that the user named, without the lane of "all other members" that a single `--lane` implies. */
function declared(lanes: readonly Lane[]): Lane[] {
  return lanes.filter(({ allBut }) => allBut === undefined);
}

function hasAny(lane: Lane, members: readonly Placed[]): boolean {
  return members.some((member) => isInLane(lane, member));
}
