/** What only the user can say: whether groups of members belong together. */
import { either, msg } from "../../base/message.ts";
import { hasRaft, poolKindOf } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { areInOneLane, isInLane, peerPlace, type Placed } from "../census/sides.ts";
import { isServer, type Member } from "../evidence/member.ts";
import { NO_POD } from "../evidence/pods.ts";
import { isPeer } from "../evidence/raft.ts";
import { askFor, type Ask } from "./checks.ts";
import type { Case, Gap, ReadText } from "./gaps.ts";
import { grouped, type Pool } from "./pools.ts";
import { raftGroups } from "./raftGroups.ts";
import { namesOf } from "./words.ts";

/** The command that diagnoses the same texts with these lanes. */
export function askWithLanes(
  lanes: readonly string[],
  texts: readonly Pick<ReadText, "name" | "argument">[],
): Ask {
  const words = [
    ...lanes.flatMap((lane) => ["--lane", lane]),
    ...texts.map(({ name, argument = name }) => argument),
  ];
  return { command: `lanekeeper diagnose ${words.map(quoteIfNeeded).join(" ")}`, where: "" };
}

/** As a lane, this says that all members are meant to be one pool. */
export const ONE_POOL = "*";

export function openQuestions({ censuses, texts }: Case): Gap[] {
  const questions = new Map(censuses.flatMap(({ question }) => (question ? [[question.id, question]] : [])));
  return [...questions.values()].map(({ sentence, sides }) => ({
    kind: "question",
    what: sentence,
    ask: askWithLanes(sides, texts),
  }));
}

/** Gaps for similar-looking servers that are too many for one cluster, or aren't all in its Raft. */
export function* unexplainedServers({ censuses, pools, lanes, evidence, texts }: Case): Generator<Gap> {
  const isCounted = evidence.counts.some(({ isDeployed }) => isDeployed);
  for (const { pool, question } of censuses) {
    if (question !== undefined) continue;
    const servers =
      pool.program === "alertmanager" && !isCounted ? pool.present : pool.present.filter(isServer);
    const canRaftTell = hasRaft(poolKindOf(pool.program)) && !isCounted && evidence.raft.length === 0;
    const clusters = grouped(servers, ({ agent }) => agent.region || agent.datacenter || "-");
    for (const members of clusters.values())
      if (
        areTooMany(pool, members.length, members[0]?.agent.expect ?? 0) &&
        !areInOneLane(lanes, members) &&
        !areOneRelease(members)
      )
        yield {
          kind: "question",
          what: msg`${pool.from}: ${namesOf(members)} are ${members.length} in all, enough for two clusters. If they are meant to be one, say so with --lane '*'.`,
          ask: canRaftTell ? askFor(pool.program).raft : askWithLanes([ONE_POOL], texts),
        };
  }
  for (const pool of pools)
    for (const { servers } of raftGroups(pool, pool.present)) {
      const outside = servers.filter((server) => !evidence.raft.some((raft) => isPeer(server, raft)));
      if (outside.length > 0 && outside.length < servers.length)
        yield {
          kind: "mismatch",
          what: msg`${pool.from} lists ${namesOf(outside)} among the servers, but Raft doesn't. Such a server has just joined, or has a Raft of its own.`,
          ask: { ...askFor(pool.program).raft, where: msg`on every server` },
        };
    }
}

function areOneRelease(members: readonly Member[]): boolean {
  const [release = "", ...others] = new Set(members.map((member) => member.release));
  return others.length === 0 && release !== "" && release !== NO_POD;
}

/** A cluster has an odd number of servers up to seven, and one more during a replacement. */
function areTooMany({ program }: Pool, count: number, expect: number): boolean {
  if (program === "alertmanager") return count > 3;
  return count === 6 || count > 7 || (expect > 1 && count >= 2 * expect);
}

/** Gaps for lanes with only failed members, and for empty lanes (perhaps misspelled) if some member is in no lane. */
export function* emptyLanes({ censuses, lanes, pools, evidence, texts }: Case): Generator<Gap> {
  const declared = lanes.filter(({ allBut }) => allBut === undefined);
  if (declared.length === 0) return;
  for (const { from, members, present } of pools) {
    const failed = members.filter(({ state }) => state === "failed");
    const gone = declared.find(
      (lane) => failed.some((one) => isInLane(lane, one)) && !present.some((one) => isInLane(lane, one)),
    );
    if (gone !== undefined)
      yield {
        kind: "mismatch",
        what: msg`${from} lists members of lane ${gone.name} as failed. They rejoin as soon as they can be reached.`,
        ask: askFor(pools[0]?.program ?? "consul").members,
      };
  }
  // The last entry for an address wins, so those with a datacenter come last.
  const named = [
    ...evidence.raft.flatMap(({ peers }) => peers.map(peerPlace)),
    ...evidence.logs
      .flatMap(({ facts }) => facts.flatMap((fact) => ("name" in fact && "ip" in fact ? [fact] : [])))
      .sort((a, b) => Number("datacenter" in a) - Number("datacenter" in b)),
  ];
  const unlistedByIp = new Map<string, Placed>(named.map((member) => [member.ip, member]));
  const listedMembers = pools.flatMap((pool) => pool.members);
  for (const { ip } of listedMembers) unlistedByIp.delete(ip);
  unlistedByIp.delete("");
  const members = [...listedMembers, ...unlistedByIp.values()];
  const empty = declared.filter((lane) => !members.some((member) => isInLane(lane, member)));
  const outside = members.filter((member) => !declared.some((lane) => isInLane(lane, member)));
  if (empty.length === 0 || outside.length === 0) return;
  const groups = (censuses[0]?.groups ?? []).flatMap(({ selector }) => selector || []);
  yield {
    kind: "mismatch",
    what: msg`No member is in lane ${either(empty.map(({ name }) => name))}, and ${namesOf(outside.map(({ name, ip }) => ({ name: name || ip })))} ${outside.length}{is|are} in no lane.`,
    ask: askWithLanes(groups.length > 1 ? groups : [ONE_POOL], texts),
  };
}
