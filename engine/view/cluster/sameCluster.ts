/**
 * Decides whether an agent's HTTP API and another observed pool belong to the same cluster, and if so, picks the API's
 * answers about Raft that apply to that pool. Gossip doesn't show who leads, so `observe/cluster/clusterReader.ts`
 * passes those answers on to the pool.
 *
 * Names and addresses prove nothing: staging and production may both be dc1, with a srv-1 at 10.0.0.4. So the node id
 * (the tag `id`) is compared too.
 *
 * Throughout, `api` is the view that was read from an API, and `view` is the pool that it is compared with.
 * `api.reporters[0]` describes the agent that answers at that API. An API is "Raft only" while it gives no member list,
 * as in an outage, but servers still say who leads.
 */
import type { RingReadings } from "../pool/ringCopy.ts";
import { formatAddress } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { PRODUCTS } from "../../base/products.ts";
import { serversOf } from "./linkedPools.ts";
import { isActive } from "../members/memberStates.ts";
import { isAnswering, isRaftOnly } from "../members/poolFacts.ts";
import { rpcAddressOf } from "../members/role.ts";
import type { ClusterId, Surprise } from "../pool/clusterIds.ts";
import type { RaftAnswer } from "../pool/raft.ts";
import { findMember, memberRow, type MemberRow, type PoolView, type ReportedRaft } from "../pool/poolView.ts";
import type { ExpectedServers } from "../pool/serverList.ts";

/** What the APIs of a cluster last said about Raft. */
export interface SharedRaft {
  /** Raft's configurations, with each peer's ID and vote, and the time of reading. */
  readonly configurations: readonly ReportedRaft[];
  readonly answers: readonly RaftAnswer[];
  /** For Loki, Mimir and Tempo, which have no Raft: the hash rings that the cluster's other sources have read. */
  readonly rings?: RingReadings;
  /** How the pool differs from the clusters that were seen earlier. Absent if it doesn't. */
  readonly surprises?: readonly Surprise[];
  /** The cluster's new ID, once the user has accepted it. A named cluster's URL that shows it gets the token again. */
  readonly acceptedId?: ClusterId;
  /** Which servers should run, as the monitor remembers it. */
  readonly expectedServers?: readonly ExpectedServers[];
}

/**
 * Finds the agent behind `api` among the members of `view`, by its name, address and node id. If the ACL token may not
 * ask which agent answers, any running server in the API's list stands in for it.
 */
function agentIn(view: PoolView, api: PoolView): MemberRow | undefined {
  // Nomad has only one pool, but its API calls that a WAN pool, so the types needn't match there.
  const isSameType = api.info.plane === view.info.plane || PRODUCTS[api.info.kind].onlyServersGossip;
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
  // If the agent is gone, other servers are asked about Raft in its place, and one of them stands in for it.
  const standIn = isRaftOnly(api) ? peerIn(view, api) : undefined;
  return rows.find(({ state }) => isActive(state)) ?? standIn ?? rows[0];
}

/**
 * For an API that gives no member list: a running server of `view` whose address is among the API's Raft peers or, if
 * the API names no peers, is the API's own host.
 */
function peerIn(view: PoolView, { raftAnswers = [] }: PoolView): MemberRow | undefined {
  return serversOf(view).find(({ state, ip, tags }) => {
    const rpc = formatAddress({ ip, port: Number(tags["port"]) });
    const isIn = ({ peers, apiHost }: RaftAnswer): boolean =>
      peers.length === 0 ? apiHost === ip : peers.some(({ address }) => address === rpc);
    return isActive(state) && raftAnswers.some(isIn);
  });
}

/** For the API of a client that reaches no server, and so names no Raft peers: the running member at the API's host. */
function hostIn(view: PoolView, { raftAnswers = [] }: PoolView): MemberRow | undefined {
  const host = raftAnswers.find(({ hasOnlyProof }) => hasOnlyProof)?.apiHost;
  if (host === undefined) return undefined;

  const rows = Array.from({ length: view.count }, (_, id) => memberRow(view, id));
  return rows.find(({ state, ip }) => isActive(state) && ip === host);
}

/** Whether the API is known to belong to another cluster: its agent can be identified, and `view` doesn't list it. */
export function isStrangerTo(view: PoolView, api: PoolView): boolean {
  const isIdentified = api.reporters[0]?.member !== undefined || serversOf(api).length > 0;
  return isIdentified && agentIn(view, api) === undefined;
}

/**
 * Whether `api` belongs to the view's cluster, which means that its agent is a member of the pool. Two cases don't
 * count:
 * - The agent has no node id, so that only its name and address match. That is enough only if `view` was read from that
 *   very agent.
 * - The pool lists srv-1 as failed since 09:00, but its API answered at 09:05. It may now run in a cluster that was
 *   separated from this pool.
 */
export function isApiOf(view: PoolView, api: PoolView): boolean {
  const agent = agentIn(view, api);
  if (agent === undefined || (agent.tags["id"] === undefined && agent.id !== view.reporters[0]?.member))
    return false;
  return isActive(agent.state) || (api.reporters[0]?.answeredAtMs ?? 0) <= agent.stateSinceMs;
}

/**
 * Whether two sources that are supposed to show one pool really do: one is the other's API, or they have a running
 * member in common. Unlike `isApiOf`, this holds while the API's agent restarts, and for members without node ids.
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

/**
 * What the APIs of this pool's agents last said about Raft, including the servers asked in place of an agent that is
 * gone.
 */
export function raftFor(view: PoolView, apis: readonly PoolView[]): SharedRaft {
  const configurations: ReportedRaft[] = [];
  const answers: RaftAnswer[] = [];

  for (const api of apis) {
    const agent = agentIn(view, api);
    if (agent?.tags["id"] === undefined) continue;
    // Without a member list, the API's answers about Raft count even if its own agent is gone.
    if (isRaftOnly(api) && isApiOf(view, api))
      answers.push(...(api.raftAnswers ?? []).map((answer) => placedIn(agent.datacenter, answer)));
    if (!isActive(agent.state) || !isAnswering(api)) continue;

    // Keep only the Raft configurations that are at least as new as the API's latest member list.
    const answeredAtMs = api.reporters[0]?.answeredAtMs ?? 0;
    configurations.push(...(api.raft ?? []).filter(({ readAtMs }) => readAtMs >= answeredAtMs));
    answers.push(...(api.raftAnswers ?? []));
  }
  return { configurations, answers };
}

/** An API that has never given a member list doesn't say whose ID it shows. */
function placedIn(cluster: string, answer: RaftAnswer): RaftAnswer {
  return answer.ids?.cluster === "" ? { ...answer, ids: { ...answer.ids, cluster } } : answer;
}

/**
 * Here `view` is itself read from an API. If its agent knows no leader, returns the answers of the other APIs that do
 * reach a leader among the same Raft peers. They show that only this agent has lost the leader.
 */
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

/**
 * If the API has stopped answering although its agent is running, returns that failure as an answer about Raft. It is
 * for an API that is read only for Raft, which has no place of its own on the screen to show the failure.
 */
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
 * The answers that an API in another datacenter has fetched from the servers of `view`. For example, an agent in fra
 * learns that ams has no leader, and the pool of ams shows which of its servers are down.
 */
export function forwardedFor(view: PoolView, api: PoolView): RaftAnswer[] {
  const servers = serversOf(view);
  const isListed = ({ forwardedTo, peers }: RaftAnswer): boolean =>
    servers.some(
      ({ id, datacenter }) =>
        datacenter === forwardedTo && peers.some(({ address }) => address === rpcAddressOf(view, id)),
    );
  const answers = isAnswering(api) ? (api.raftAnswers ?? []).filter(isListed) : [];
  // Drop `proof`, which says whether the request got through. The pool of the API's own agent reports on that.
  return answers.map(({ proof: _proof, ...answer }) => answer);
}
