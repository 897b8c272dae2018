/** Turns what servers and APIs report about Raft into evidence: names the peers, and tells which answers are new. */
import { memoize } from "../../../base/collections.ts";
import {
  clusterName,
  isPresent,
  isServer,
  isWanSelf,
  type Member,
} from "../../../diagnose/evidence/member.ts";
import { leaderOf, rpcAddressOf, UNKNOWN_NODE } from "../../../diagnose/evidence/raft.ts";
import type { RaftStatus } from "../../../protocol/products/statusCalls.ts";
import type { Federated } from "../../../view/pool/otherDatacenters.ts";
import { isAnswered, type RaftAnswer, type RaftPeer } from "../../../view/pool/raft.ts";
import { SETTLED_MS } from "../../../view/members/timings.ts";
import { Elections } from "./elections.ts";

/** What one agent was asked about Raft. Each part is undefined if it wasn't read. */
export interface RaftReport extends Pick<
  RaftAnswer,
  | "health"
  | "apiHost"
  | "forwardedTo"
  | "isOfSeveral"
  | "proof"
  | "autopilot"
  | "peerings"
  | "clusterId"
  | "ids"
  | "certificates"
  | "clientCertificate"
  | "asksServers"
> {
  /** The address that was asked, as users see it. */
  readonly reporter: string;
  /** Name of the member that answered; undefined if it does not say. */
  readonly self: string | undefined;
  /** Raft's configuration, which needs a token. */
  readonly raft?: readonly RaftPeer[] | undefined;
  readonly status?: RaftStatus | undefined;
  /** The term of the leader that `status` names. */
  readonly term?: number | undefined;
  readonly federated?: Federated | undefined;
}

/**
 * A leader that has been silent for longer counts as lost. A follower keeps naming a dead leader until its own timer
 * fires, while a live leader makes contact at least every 2 s.
 */
const CONTACT_MS_MAX = 4_500;
const REPORTERS_MAX = 1_000;

const serversAmong = memoize((members: readonly Member[]) => members.filter(isServer));

export class RaftAnswers {
  /** By reporter: the gist of its last answer, and since when it has answered so. */
  private readonly history = new Map<string, { readonly gist: string; readonly sinceMs: number }>();
  private readonly elections = new Map<string, Elections>();

  update(nowMs: number, read: readonly RaftReport[], listMembers: () => readonly Member[]): RaftAnswer[] {
    const reports = withoutFormerLeaders(read);
    const isFirstLook = this.history.size === 0;
    if (this.history.size > REPORTERS_MAX) this.history.clear();
    if (this.elections.size > REPORTERS_MAX) this.elections.clear();
    this.forgetEarlierElections(reports);

    const needsNames = reports.some(({ raft, self }) => raft === undefined || self === undefined);
    const servers = needsNames ? serversAmong(listMembers()) : [];
    // Peers are never compared with WAN addresses.
    const isWan = servers.some(isWanSelf);

    return withoutBlameAbroad(reports).flatMap((report) => {
      const { reporter, self = "", raft, status, health, apiHost, forwardedTo, isOfSeveral, proof } = report;
      const source = { from: `Raft (${reporter})`, member: self, apiHost, forwardedTo, isOfSeveral, proof };
      const peers = raft ?? status?.peers.map((address) => peerAt(address, leaderIn(status), []));
      if (peers === undefined || (isWan && raft === undefined && forwardedTo === undefined))
        return proof === undefined ? [] : { ...source, peers: [], hasOnlyProof: true };

      const answer = {
        ...source,
        peers,
        leader: status && leaderIn(status),
        health,
        autopilot: report.autopilot,
        peerings: report.peerings,
        clusterId: report.clusterId,
        ids: report.ids,
        certificates: report.certificates,
        clientCertificate: report.clientCertificate,
        asksServers: report.asksServers,
        elections: this.countElections(nowMs, report),
        hasOnlyAddresses: raft === undefined,
      };

      const hasLeader = leaderOf(answer) !== "";
      const gist = String([hasLeader, ...peers.map(({ address }) => address)]);
      let last = this.history.get(reporter);
      if (last?.gist !== gist) {
        const leaderlessMs = hasLeader ? undefined : status?.lastContactMs;
        last = { gist, sinceMs: isFirstLook ? nowMs - (leaderlessMs ?? Infinity) : nowMs };
        this.history.set(reporter, last);
      }

      return withNames({ ...answer, isRecent: nowMs - last.sinceMs < SETTLED_MS }, servers);
    });
  }

  /** Other servers are asked only while there is no leader. The same answer in the next election hasn't stood since. */
  private forgetEarlierElections(reports: readonly RaftReport[]): void {
    if (!reports.some(({ status, forwardedTo }) => forwardedTo === undefined && status && leaderIn(status)))
      return;
    for (const known of this.history.keys())
      if (!reports.some(({ reporter }) => reporter === known)) this.history.delete(known);
  }

  private countElections(
    nowMs: number,
    { reporter, status, term, isOfSeveral }: RaftReport,
  ): number | undefined {
    const elections = this.elections.get(reporter) ?? new Elections();
    this.elections.set(reporter, elections);
    if (status?.leader && !isOfSeveral) elections.update(nowMs, status.leader, term, status.peers.length);
    return elections.repeated;
  }
}

/**
 * A leader that loses its followers steps down at once, but they keep naming it until their own timers fire. So if srv-2 names
 * srv-1, and srv-1 says at its RPC port that it has just lost the leader, there is none.
 */
function withoutFormerLeaders(reports: readonly RaftReport[]): readonly RaftReport[] {
  const leaderless = reports
    .filter(({ status }) => status?.leader === "" && (status.lastContactMs ?? Infinity) < SETTLED_MS)
    .map(({ reporter }) => reporter);
  return reports.map((report) =>
    report.status !== undefined && leaderless.includes(report.status.leader)
      ? { ...report, status: { ...report.status, leader: "" } }
      : report,
  );
}

/** An agent that knows no leader at home may be cut off, so what it fails to forward says nothing about other datacenters. */
function withoutBlameAbroad(reports: readonly RaftReport[]): readonly RaftReport[] {
  const home = reports.find(({ proof, forwardedTo }) => proof !== undefined && forwardedTo === undefined);
  if (home?.status === undefined || leaderIn(home.status) !== "") return reports;

  return reports.map((report) =>
    report.forwardedTo === undefined || report.proof?.outcome === "reached"
      ? report
      : { ...report, proof: { outcome: "unchecked" } },
  );
}

/** Adds the answers of a cluster's APIs to those that its servers gave a guest. */
export function withShared(
  own: readonly RaftAnswer[],
  shared: readonly RaftAnswer[],
  listMembers: () => readonly Member[],
): readonly RaftAnswer[] {
  if (shared.length === 0) return own;

  // An API is asked more rarely than the servers, so it may still name a leader that they have just lost.
  const isJustLost = own.every(({ leader }) => leader === "") && own.some(({ isRecent }) => isRecent);
  const current = shared.filter((answer) => !isJustLost || !leaderOf(answer) || answer.forwardedTo);
  const servers = serversAmong(listMembers());
  return [...own, ...current.map((answer) => withNames(answer, servers))];
}

/** Fills in from a member list what an answer leaves open: whose it is, and who is at the peers' addresses. */
function withNames(answer: RaftAnswer, allServers: readonly Member[]): RaftAnswer {
  const { peers, leader = "", forwardedTo } = answer;
  const servers = allServers.filter(
    (server) => forwardedTo === undefined || clusterName(server) === forwardedTo,
  );
  if (!isAnswered(answer)) return answer;
  return {
    ...answer,
    member: answer.isOfSeveral ? "" : answer.member || answererOf(answer, servers),
    peers: answer.hasOnlyAddresses ? peers.map(({ address }) => peerAt(address, leader, servers)) : peers,
  };
}

/** The server at the API's host, or the only one that runs: a client passes the question on. "" if unknown. */
function answererOf({ apiHost }: RaftAnswer, servers: readonly Member[]): string {
  if (apiHost === undefined) return "";
  const atHost = servers.filter(({ ip }) => ip === apiHost);
  const [server, another] = (atHost.length > 0 ? atHost : servers).filter(isPresent);
  return server === undefined || another !== undefined ? "" : server.name;
}

function leaderIn({ leader, lastContactMs = 0 }: RaftStatus): string {
  return lastContactMs > CONTACT_MS_MAX ? "" : leader;
}

/** A server that was replaced may still be listed at its successor's address. */
function peerAt(address: string, leader: string, servers: readonly Member[]): RaftPeer {
  const there = servers.filter((server) => rpcAddressOf(server) === address);
  const server = there.find(isPresent) ?? there[0];
  return {
    id: server?.agent.nodeId || address,
    node: server?.name ?? (servers.length === 0 ? "" : UNKNOWN_NODE),
    address,
    voter: server?.agent.isNonVoter !== true,
    leader: address === leader,
  };
}
