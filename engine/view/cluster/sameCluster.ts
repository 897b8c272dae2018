/**
 * Whether an agent's API belongs to the cluster of another view. Names prove nothing, since two clusters may both
 * be dc1, and be built with the same names and addresses.
 */
import type { RingReadings } from "../pool/ringCopy.ts";
import { formatAddress } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { PRODUCTS } from "../../base/products.ts";
import { serversOf } from "./linkedPools.ts";
import { isActive } from "../members/memberStates.ts";
import { isAnswering, isRaftOnly } from "../members/poolFacts.ts";
import { rpcAddressOf } from "../members/role.ts";
import type { RaftAnswer } from "../pool/raft.ts";
import { findMember, memberRow, type MemberRow, type PoolView, type ReportedRaft } from "../pool/poolView.ts";

/** What the APIs of a cluster last said about Raft. */
export interface SharedRaft {
  /** With IDs and votes, and the time of reading. */
  readonly configurations: readonly ReportedRaft[];
  readonly answers: readonly RaftAnswer[];
  /** A cluster without Raft shares its rings instead. */
  readonly rings?: RingReadings;
}

/**
 * The view's row of the agent whose API is asked: the one with its name, address and node id. If the token may not ask
 * who answers, any server that runs stands for that agent.
 */
function agentIn(view: PoolView, api: PoolView): MemberRow | undefined {
  // Nomad has one pool, which its API calls a WAN pool.
  const isSameType = api.info.poolType === view.info.poolType || PRODUCTS[api.info.kind].onlyServersGossip;
  if (api.info.attach !== "api" || !isSameType) return undefined;
  if (api.count === 0) return peerIn(view, api) ?? hostIn(view, api);

  const self = api.reporters[0]?.member;
  const agents =
    self === undefined ? serversOf(api).filter(({ state }) => isActive(state)) : [memberRow(api, self)];
  const rows = agents.flatMap((agent) => {
    const id = findMember(view, agent.name);
    const row = id === undefined ? undefined : memberRow(view, id);
    return row?.address === agent.address && row.tags["id"] === agent.tags["id"] ? row : [];
  });
  // Once that agent is gone, the servers that are asked in its place stand for it.
  const standIn = isRaftOnly(api) ? peerIn(view, api) : undefined;
  return rows.find(({ state }) => isActive(state)) ?? standIn ?? rows[0];
}

/** An API that gives no member list has only addresses to go by: those of Raft's peers, and its own. */
function peerIn(view: PoolView, { raftAnswers = [] }: PoolView): MemberRow | undefined {
  return serversOf(view).find(({ state, ip, tags }) => {
    const rpc = formatAddress({ ip, port: Number(tags["port"]) });
    const isIn = ({ peers, apiHost }: RaftAnswer): boolean =>
      peers.length === 0 ? apiHost === ip : peers.some(({ address }) => address === rpc);
    return isActive(state) && raftAnswers.some(isIn);
  });
}

/** A client that reaches no server names no peers either. */
function hostIn(view: PoolView, { raftAnswers = [] }: PoolView): MemberRow | undefined {
  const host = raftAnswers.find(({ hasOnlyProof }) => hasOnlyProof)?.apiHost;
  if (host === undefined) return undefined;

  const rows = Array.from({ length: view.count }, (_, id) => memberRow(view, id));
  return rows.find(({ state, ip }) => isActive(state) && ip === host);
}

/** Whether the API says who it is, and the view doesn't list that agent. */
export function isStrangerTo(view: PoolView, api: PoolView): boolean {
  const isIdentified = api.reporters[0]?.member !== undefined || serversOf(api).length > 0;
  return isIdentified && agentIn(view, api) === undefined;
}

/**
 * Whether `api` belongs to the view's cluster. False if its agent still answers after the pool lost it: it may be in a
 * cluster that was separated from this pool. An agent without a node id counts only if both views were read from it.
 */
export function isApiOf(view: PoolView, api: PoolView): boolean {
  const agent = agentIn(view, api);
  if (agent === undefined || (agent.tags["id"] === undefined && agent.id !== view.reporters[0]?.member))
    return false;
  return isActive(agent.state) || (api.reporters[0]?.answeredAtMs ?? 0) <= agent.stateSinceMs;
}

/**
 * Whether two ways that are said to lead into one pool do so. Unlike `isApiOf`, it holds while the API's agent restarts,
 * and for members without node ids.
 */
export function showSamePool(a: PoolView, b: PoolView): boolean {
  if (isApiOf(a, b) || isApiOf(b, a)) return true;

  const running = runningIn(a);
  return [...runningIn(b)].some((member) => running.has(member));
}

const runningIn = memoize((view: PoolView) => {
  const rows = Array.from({ length: view.count }, (_, id) => memberRow(view, id));
  const running = rows.filter(({ state }) => isActive(state));
  return new Set(running.map(({ name, address, tags }) => `${name} ${address} ${tags["id"] ?? ""}`));
});

/** The latest answers of the APIs whose agents run in this pool, and of the servers that are asked in their place. */
export function raftFor(view: PoolView, apis: readonly PoolView[]): SharedRaft {
  const configurations: ReportedRaft[] = [];
  const answers: RaftAnswer[] = [];

  for (const api of apis) {
    const agent = agentIn(view, api);
    if (agent?.tags["id"] === undefined) continue;
    if (isRaftOnly(api) && isApiOf(view, api)) answers.push(...(api.raftAnswers ?? []));
    if (!isActive(agent.state) || !isAnswering(api)) continue;

    const answeredAtMs = api.reporters[0]?.answeredAtMs ?? 0;
    configurations.push(...(api.raft ?? []).filter(({ readAtMs }) => readAtMs >= answeredAtMs));
    answers.push(...(api.raftAnswers ?? []));
  }
  return { configurations, answers };
}

/** For an API whose agent knows no leader: the answers of other APIs of the same Raft that reach one. */
export function leadersFor(view: PoolView, apis: readonly PoolView[]): RaftAnswer[] {
  const [own] = view.raftAnswers ?? [];
  if (own?.leader !== "") return [];

  const isOfSameRaft = ({ leader }: RaftAnswer): boolean =>
    own.peers.some(({ address }) => address === leader);
  return apis
    .filter((api) => isAnswering(api) && isApiOf(view, api))
    .flatMap(({ raftAnswers = [] }) => raftAnswers.slice(0, 1))
    .filter((answer) => answer.proof?.outcome === "reached" && isOfSameRaft(answer));
}

/** An API that isn't shown has no other way to say that it has stopped answering. */
export function failureFor(view: PoolView, api: PoolView): RaftAnswer[] {
  const agent = agentIn(view, api);
  const { address, problem } = api.reporters[0] ?? {};
  if (problem === undefined || isRaftOnly(api) || agent === undefined || !isActive(agent.state)) return [];

  const last = api.raftAnswers?.[0]?.proof;
  const proof = last?.outcome === "broken" ? last : ({ outcome: "failed", reason: problem.message } as const);
  return [
    {
      from: `Raft (${address})`,
      member: agent.name,
      apiHost: agent.ip,
      peers: [],
      hasOnlyProof: true,
      proof,
    },
  ];
}

/**
 * What an API in another datacenter has heard from the servers that this pool lists. Only together do they show that
 * ams has no leader, and which of its servers are down.
 */
export function forwardedFor(view: PoolView, api: PoolView): RaftAnswer[] {
  const servers = serversOf(view);
  const isListed = ({ forwardedTo, peers }: RaftAnswer): boolean =>
    servers.some(
      ({ id, datacenter }) =>
        datacenter === forwardedTo && peers.some(({ address }) => address === rpcAddressOf(view, id)),
    );
  const answers = isAnswering(api) ? (api.raftAnswers ?? []).filter(isListed) : [];
  // The path to them begins at the API's agent, so its own pool reports on that.
  return answers.map(({ proof: _proof, ...answer }) => answer);
}
