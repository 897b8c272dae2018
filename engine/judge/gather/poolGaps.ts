/**
 * Lists the "gaps" of one observed gossip pool. A gap is something that keeps the health report from saying "healthy",
 * although no fault was diagnosed:
 * - The pool doesn't answer: "No member of ams LAN answers."
 * - Its member list may be incomplete, or its API withholds something, for example because of ACLs.
 * - Only the user can say whether two groups of its members are meant to be one pool.
 *
 * Each gap becomes a `Reason`, a problem for the report. The report has a status line (a "row") each for members, servers,
 * leader, WAN and so on, and the reason's `effect` says which row gets which status. `watched.ts` collects the gaps of all
 * pools.
 *
 * A pool's `view` is its member table, and `reporters` are the agents that we asked for it. A pool `isStale` if it no longer
 * gives a member list. `isRaftOnly` means that its API gives no list, but still says who leads.
 */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { hasRaft, hasWanPool } from "../../base/products.ts";
import { ownDatacenter } from "../../view/members/datacenters.ts";
import { serversOf } from "../../view/cluster/linkedPools.ts";
import { durationText } from "../../view/text/formatting.ts";
import { unansweredQuestion } from "../../view/separation/declaredPools.ts";
import {
  exceededLimit,
  isRaftOnly,
  isTokenRefused,
  lastAnswerMs,
  mayLackMembers,
  unreadLabel,
} from "../../view/members/poolFacts.ts";
import type { Effect } from "../../view/kinds/reportParts.ts";
import { isApiOf } from "../../view/cluster/sameCluster.ts";
import { isLeaderRead } from "../../view/pool/raft.ts";
import { shownName, stateOf, tagRecord, type PoolProblem, type PoolView } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { type ClusterPool } from "../../view/cluster/wholeCluster.ts";
import type { Reason } from "../reason.ts";
import { isSilent, surveyPool } from "./surveyPools.ts";

const WAN_UNREAD: Effect = { check: "wan", status: "unchecked" };

/** Unless a gap has a subject of its own, it is about the source: the address at which we read the pool. */
export function gapsOf(pool: ClusterPool, cluster: WholeCluster): Reason[] {
  const { view } = pool;
  const datacenter = view.info.plane === "lan" ? ownDatacenter(view) : "";
  const subject = { kind: "source", address: view.reporters[0]?.address ?? "", datacenter } as const;
  return [...questionsOf(pool, cluster), ...unread(pool, cluster), ...foreignAddresses(view)].map((gap) => ({
    subject,
    ...gap,
    pool: view,
  }));
}

/** The addresses of a named cluster that don't prove it. A stranger is only a warning, since it isn't read. */
function* foreignAddresses({ problems }: PoolView): Generator<Reason> {
  for (const { kind, message: sentence, advice, address = "" } of problems) {
    const step = advice === "" ? undefined : [{ text: advice }];
    if (kind === "unproved") yield { kind: "unproved", sentence, step };
    if (kind === "stranger")
      yield {
        kind: "otherCluster",
        subject: { kind: "source", address, datacenter: "" },
        sentence,
        label: msg`another cluster at ${address}`,
        effect: { check: "members", status: "warning" },
        step,
      };
  }
}

/** The gaps for what couldn't be read from this pool. */
function* unread(pool: ClusterPool, cluster: WholeCluster): Generator<Reason> {
  const { view } = pool;
  const hasListByGossip = cluster.pools.some(
    (other) => !other.isStale && other.view.info.attach !== "api" && isApiOf(other.view, view),
  );
  if (hasListByGossip && isGivenForRaft(view)) return;
  if (hasListByGossip && pool.isStale && hasRaft(view.info.kind)) {
    yield lostApi(pool);
    return;
  }

  if (pool.isStale && hasSpare(view, cluster)) {
    yield silentSpare(pool);
    return;
  }

  // A gap in a WAN pool that is read in addition to the user's own pool marks the WAN row, and not the Members row.
  const row = isWanBeside(view, cluster) && { effect: WAN_UNREAD, route: [ownDatacenter(cluster.own)] };
  if (pool.isStale) {
    const lost = cluster.pools.every(isSilent) ? silence(pool) : unheard(pool);
    yield { ...lost, cause: outdatedKey(lost, cluster) ?? lost.cause, ...row };
  }

  if (mayLackMembers(view) && !hasListByGossip) {
    const sentence = msg`Can't tell whether pools have merged, because members may be missing from this list.`;
    const limit = pool.isStale ? undefined : exceededLimit(view);
    yield {
      kind: "incomplete",
      sentence: joinMessages([sentence, limit?.message ?? ""]),
      ...(limit && { step: [{ text: limit.advice }] }),
      ...row,
    };
  }

  const knowsNoServer = view.problems.some(({ cause }) => cause === "noServers");
  if (knowsNoServer && serversOf(view).length === 0 && !mayLackMembers(view)) yield withoutServers(view);

  for (const { kind, message: sentence, advice } of view.problems) {
    if (kind === "partial" && !mayLackMembers(view) && !areVotersReadElsewhere(view))
      yield { kind: "gap", sentence, effect: effectOfGap(view) };
    if (kind === "severalAgents")
      yield {
        kind: "gap",
        sentence,
        effect: { check: "servers", status: "warning" },
        step: [{ text: advice }],
      };
  }

  const { alive, down } = surveyPool(view);
  if (!isRaftOnly(view) && alive + down.length === 0)
    yield { kind: "gap", sentence: msg`No member is alive.` };
}

/**
 * A URL without a token can still say who leads, so beside a gossip address nothing is missing. With a token, the user
 * expects all that the token reads.
 */
function isGivenForRaft(view: PoolView): boolean {
  const problem = view.reporters[0]?.problem;
  return isRaftOnly(view) && view.count === 0 && problem?.kind === "forbidden" && !isTokenRefused(problem);
}

/** For a client that lists no server, not even a failed one, and whose API confirms that it knows none. */
function withoutServers(view: PoolView): Reason {
  return {
    kind: "noServer",
    sentence: msg`This client has joined no server.`,
    step: [
      {
        text: msg`Check that its \`retry_join\` leads to running servers, and that their \`datacenter\` is ${ownDatacenter(view)} too. Its log says why a join fails.`,
      },
    ],
  };
}

/**
 * Whether the asked server can't show Raft's voters because it has no leader, while another URL of the cluster has
 * shown them.
 */
function areVotersReadElsewhere({ raftAnswers: [own, ...others] = [] }: PoolView): boolean {
  return (
    own?.leader === "" &&
    others.some(
      ({ forwardedTo, hasOnlyAddresses }) => forwardedTo === undefined && hasOnlyAddresses === false,
    )
  );
}

export const NO_ANSWER = msg`No member answers, so this is the last known state.`;

/** The reason for when nothing answers any more, so that the report has only the last known state. */
export function silence({ view, nowMs, isFailing }: ClusterPool): Reason {
  const cause = causeOf(view);
  return {
    kind: "silent",
    sentence: (isFailing ? undefined : whyNoList(view)) ?? NO_ANSWER,
    ...(!isTokenRefused(cause) && { label: msg`no answer for ${durationText(nowMs - lastAnswerMs(view))}` }),
    cause,
  };
}

/** The reason for one pool that gives no member list, while something else about its cluster is still current. */
function unheard(pool: ClusterPool): Reason {
  const { view } = pool;
  const sentence = (isSilent(pool) ? undefined : whyNoList(view)) ?? unheardSentence(view);
  const cause = causeOf(view);
  return { kind: "unheard", sentence, label: unreadLabel(view.info.name, cause), cause };
}

/** Whether this is a source of Consul or Nomad, and one of the same kind, datacenter and type of pool still answers. */
function hasSpare(view: PoolView, { pools }: WholeCluster): boolean {
  const isAlike = (other: PoolView): boolean =>
    other.info.attach === view.info.attach &&
    hasRaft(surveyPool(other).kind) &&
    other.info.plane === view.info.plane;
  return (
    isAlike(view) &&
    pools.some(
      (other) => !other.isStale && isAlike(other.view) && ownDatacenter(other.view) === ownDatacenter(view),
    )
  );
}

/**
 * An address that doesn't answer is only a warning if another one reads the same members and the same Raft. This happens at
 * every restart of a server.
 */
function silentSpare(pool: ClusterPool): Reason {
  return { ...unheard(pool), effect: { check: "members", status: "warning" } };
}

/**
 * For an API that has stopped answering, while the members are still read by gossip. That is still a gap: other servers may
 * say who leads, but only this agent was asked for Autopilot's health and for the other datacenters.
 */
function lostApi(pool: ClusterPool): Reason {
  const { view } = pool;
  const { address = view.info.name, member, problem } = view.reporters[0] ?? {};
  const isGone = problem?.kind === "noListener" || problem?.kind === "unreachable";
  const advice = isGone
    ? msg`Check that agent. If it was replaced, give Lanekeeper the URL of another.`
    : problem?.advice;
  const lost = {
    ...unheard(pool),
    sentence:
      view.count === 0
        ? msg`The servers' health isn't read from ${address}.`
        : msg`The servers' health is no longer read from ${address}.`,
    // Without a leader, the advice would be to add the gossip address that is read already.
    step: [{ text: (problem?.cause !== "noLeader" && advice) || msg`Check that agent.` }],
  };
  if (!isRaftOnly(view)) return { ...lost, effect: { check: "leader", status: "unchecked" } };

  const names = member === undefined ? [] : [shownName(view, member)];
  return { ...lost, names, effect: { check: "servers", status: "unchecked" } };
}

/** Why the asked members don't answer. A problem with our own gossip key is preferred. */
function causeOf({ reporters }: PoolView): PoolProblem | undefined {
  const problems = reporters.flatMap(({ problem }) => problem ?? []);
  return problems.find(({ cause }) => cause === "ownKey") ?? problems[0];
}

/** A pool of one member can't tell whose key is wrong. A larger pool of the cluster may have found that it is ours. */
function outdatedKey({ cause }: Reason, { pools }: WholeCluster): PoolProblem | undefined {
  if (cause?.kind !== "wrongKey") return undefined;
  return pools.map(({ view }) => causeOf(view)).find((each) => each?.cause === "ownKey");
}

function whyNoList({ problems }: PoolView): Message | undefined {
  return problems.find(({ kind }) => kind === "raftOnly")?.message;
}

function unheardSentence({ info, reporters: [asked] }: PoolView): Message {
  return info.attach === "api" && asked !== undefined
    ? msg`${asked.address} gives no list of ${info.name === asked.address ? msg`members` : info.name}.`
    : msg`No member of ${info.name} answers.`;
}

/**
 * The row to mark as unchecked if an API gave the whole member list, but withheld something else. That is then about
 * Raft, other datacenters, or the hash rings.
 */
function effectOfGap(view: PoolView): Effect {
  const { kind, rings, servers, clusters } = surveyPool(view);
  const status = "unchecked";
  if (!hasRaft(kind)) return { check: rings === "none" ? "members" : "rings", status };

  const own = servers.filter(({ cluster }) => clusters.includes(cluster));
  if (own.length === 0 || !own.every(isLeaderRead)) return { check: "leader", status };
  return {
    check: own.some(({ mayFail }) => mayFail === undefined) || !hasWanPool(kind) ? "servers" : "wan",
    status,
  };
}

/** Whether this is a WAN pool that is read in addition to the pool whose address the user gave. */
function isWanBeside(view: PoolView, { own }: WholeCluster): boolean {
  return view.info.plane === "wan" && view !== own;
}

/**
 * The question to the user whether two groups of the pool's members (`sides`) belong together, unless they have answered it
 * already (`meant`).
 */
function questionsOf({ view, meant }: ClusterPool, cluster: WholeCluster): Reason[] {
  const question = unansweredQuestion(view, meant);
  if (question === undefined) return [];

  // A question without sides asks whether there are too many servers for one cluster. Skip it in the WAN pool, which can't
  // tell voters from standbys, and leave it to the datacenter's LAN pool.
  if (question.sides.length === 0 && isWanBeside(view, cluster)) return [];

  const stray = isWanBeside(view, cluster) ? strayThatLeft(view, cluster.pools) : undefined;
  if (stray !== undefined) return [stillInWan(stray)];

  const { sentence, step, arrived = [] } = question;
  const datacenters = view.info.plane === "lan" ? surveyPool(view).clusters : [];
  return [{ kind: "question", sentence, step, names: arrived, subject: { kind: "sides", datacenters } }];
}

/**
 * If one side of the WAN pool's question is a single server that has left its LAN pool, returns that server's name. It
 * is probably shutting down, so the report doesn't ask about a merge.
 */
function strayThatLeft(wan: PoolView, pools: readonly ClusterPool[]): string | undefined {
  const { groups = [], question } = wan.census ?? {};
  if (question?.sides.length !== 2) return undefined;

  const nodeIds = groups
    .filter(({ selector, members }) => members === 1 && question.sides.includes(selector))
    .flatMap(({ ids = [] }) => ids.filter((id) => stateOf(wan.columns.state[id]) !== "left"))
    .flatMap((id) => tagRecord(wan, id)["id"] ?? []);
  return pools
    .filter(({ view, isStale }) => view.info.plane === "lan" && !isStale)
    .flatMap(({ view }) => serversOf(view))
    .find(({ state, tags }) => state === "left" && nodeIds.includes(tags["id"] ?? ""))?.name;
}

function stillInWan(name: string): Reason {
  return {
    kind: "gap",
    sentence: msg`${name} has left the LAN pool, but is still in the WAN pool.`,
    effect: { check: "wan", status: "warning" },
    step: [
      {
        text: msg`If ${name} was stopped, check again in two minutes: the WAN pool is slower to notice. If this lasts, it still runs.`,
      },
    ],
  };
}
