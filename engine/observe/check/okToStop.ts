/**
 * Whether the asked server can be stopped now, without costing its own Raft the quorum. Only proof passes: a fact that
 * wasn't read never does.
 */
import { formatAddress } from "../../base/address.ts";
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { raftProductOf } from "../../base/products.ts";
import { ViewReader } from "../../diagnose/evidence/fromView.ts";
import {
  clusterName,
  expectedServers,
  isPresent,
  isServer,
  successorOf,
  type Member,
} from "../../diagnose/evidence/member.ts";
import { isSameServer, peerName } from "../../diagnose/evidence/raft.ts";
import { isFullSet } from "../../diagnose/health/clusterSize.ts";
import { spareVotes } from "../../diagnose/health/servers.ts";
import { isAnswering, mayLackMembers } from "../../view/members/poolFacts.ts";
import { suspectedMerge, type Report } from "../../view/report/report.ts";
import {
  expiredSentence,
  removalOf,
  withCertificate,
  type RaftAnswer,
  type RaftPeer,
} from "../../view/pool/raft.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import { twoSetsSentence } from "../../view/text/replacedServers.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";

export interface StopAnswer {
  readonly verdict: "yes" | "no" | "unread";
  /** A whole sentence. */
  readonly reason: Message;
  /** What failed, if that is why. */
  readonly problem?: PoolProblem | undefined;
  /** Further readings may make it a yes, until the check has run for this long. */
  readonly openForMs?: number;
}

/** The asked server, and its own Raft. */
interface Asked {
  readonly self: Member;
  readonly cluster: string;
  /** All that its list has of that cluster. */
  readonly servers: readonly Member[];
  readonly raft: RaftAnswer;
  /** The node IDs of the servers that have begun to leave Consul's WAN pool. */
  readonly leavingWan: readonly string[];
}

/** Enough for the two renewals of Autopilot's figures that are needed. */
const RENEWALS_MS = 10_000;

const GIVE_OPERATOR = msg`Give a token that may read operator.`;

/** The cluster is read through a server's API. `leavingWan` is from `WanLeaves`. */
export function okToStop(
  { own: view }: WholeCluster,
  report: Report,
  leavingWan: readonly string[],
): StopAnswer {
  const merge = suspectedMerge(report);
  if (merge !== undefined) return no(msg`Pools may have merged. ${merge.sentence}`);

  const { problem, member } = view.reporters[0] ?? {};
  const whyUnread = view.problems.find(({ kind }) => kind === "votersRefused" || kind === "partial");
  if (!isAnswering(view)) return withoutAnswer(view.info.name, problem);
  if (mayLackMembers(view))
    return unread(msg`Not all members were read, so a merge could go unseen.`, whyUnread);
  if (member === undefined) return unread(msg`The server doesn't find itself among the members.`);

  const reader = new ViewReader();
  const self = reader.member(view, member);
  const cluster = clusterName(self);
  const servers = reader.list(view).members.filter((each) => isServer(each) && clusterName(each) === cluster);
  const [raft] = view.raftAnswers ?? [];

  if (raft?.leader === "") return no(msg`${self.name} knows no leader of ${cluster}.`);
  if (raft?.proof?.outcome === "failed" || raft?.proof?.outcome === "broken")
    return no(msg`A read through ${self.name} didn't reach the leader of ${cluster}.`);

  const { confirmed, failure } = raft?.autopilot ?? {};
  if (failure !== undefined)
    return { ...unread(msg`Autopilot of ${cluster} wasn't read: ${failure}`), openForMs: RENEWALS_MS };
  if (raft?.leader === undefined || confirmed === undefined)
    return unread(whyUnread ? "" : msg`Autopilot of ${cluster} wasn't read. ${GIVE_OPERATOR}`, whyUnread);

  // Nomad shows a reading token the votes only through Autopilot, which counts once it has this server's peers.
  if (raft.hasOnlyAddresses === true)
    return {
      ...no(msg`${self.name} and the leader of ${cluster} don't list the same servers yet.`),
      openForMs: RENEWALS_MS,
    };

  const answer = byVotes({ self, cluster, servers, raft, leavingWan });
  const doubt = report.rows.find(({ check }) => check === "merges" && report.unproved.includes(check));
  if (answer.verdict !== "yes" || doubt === undefined) return answer;

  const { leftOfTwoSets: left } = report.survey;
  return unread(
    left === undefined
      ? msg`Pools may have merged. Run \`lanekeeper check-pool\` at this address.`
      : msg`${twoSetsSentence(left)} If you have replaced ${left.length}{it|them}, prune the old ${left.length}{name|names}, or add --one-pool.`,
  );
}

/** For a server that gives no member list. One that knows no leader may refuse any token, but that is an answer too. */
export function withoutAnswer(url: string, problem: PoolProblem | undefined): StopAnswer {
  if (problem?.cause === "noLeader") return no(msg`${url} knows no leader.`);
  // The usual advice is to ask another agent.
  return problem?.kind === "timeout" ? unread(problem.message) : unread("", problem);
}

/**
 * The last step to a yes. Autopilot knows only the connections that stand, and a voter whose certificate has expired can't
 * open or take a new one. `remaining` are the voters that have to keep the quorum.
 */
function byCertificates(
  yes: Message,
  remaining: readonly Member[],
  mustElect: boolean,
  raft: RaftAnswer,
): StopAnswer {
  const certificates = raft.certificates?.filter(({ name }) =>
    remaining.some((voter) => voter.name === name),
  );
  const expired = withCertificate("expired", certificates);
  if (expired.length > 0) return no(msg`${expiredSentence(expired)} Renew ${expired.length}{it|them} first.`);

  const untested = withCertificate("untested", certificates);
  const count = untested.length;
  const reason = joinMessages([
    yes,
    mustElect ? msg`The links between the other voters, which the election needs, weren't tested.` : "",
    count > 0
      ? msg`The ${count}{certificate|certificates} of ${listed(untested)} couldn't be tested. That needs the CA, and a way to the RPC port.`
      : "",
  ]);
  return { verdict: "yes", reason };
}

function byVotes(asked: Asked): StopAnswer {
  const { self, cluster, servers, raft, leavingWan } = asked;
  const own = raft.peers.find((peer) => isSameServer(peer, self));
  const voters = raft.peers.filter(({ voter }) => voter);
  const count = voters.length;
  if (self.state !== "alive") return no(msg`${self.name} is leaving ${cluster}.`);
  if (own === undefined) return no(msg`${self.name} isn't in the Raft of ${cluster} yet.`);

  // A server that has just restarted has no vote either, but then the voters are one short.
  const expected = Math.max(0, ...servers.filter(isPresent).map(expectedServers));
  const isExtra = self.agent.isNonVoter === true || isFullSet(count, expected);
  if (!own.voter && !isExtra) return no(msg`${self.name} has no vote in ${cluster} yet.`);

  const down = voters.filter((peer) => serverAt(peer, servers)?.state !== "alive");
  const gone = voters.filter((peer) => down.includes(peer) || leavingWan.includes(peer.id));
  if (gone.length > 0)
    return {
      ...no(
        msg`${namesOf(gone, servers)} ${gone.length}{votes in|vote in} ${cluster}, but ${gone.length}{is|are} down or leaving.`,
      ),
      ...(down.length === 0 && { openForMs: SETTLED_MS + RENEWALS_MS / 2 }),
    };

  const doomed = aboutToLoseVote(asked);
  if (doomed !== undefined) return doomed;
  if (own.voter && spareVotes(count, 0) < 1)
    return no(
      msg`${cluster} has only ${count}{one voter|# voters}, so it needs ${self.name} for its quorum.`,
    );

  const remaining = voters.flatMap((peer) => (peer === own ? [] : (serverAt(peer, servers) ?? [])));
  const yes = own.voter
    ? msg`${self.name} can be stopped, because all ${count} voters of ${cluster} are in step with the leader.`
    : msg`${self.name} can be stopped, because it doesn't vote, and every voter of ${cluster} is in step with the leader.`;
  return (
    whyUnconfirmed([...new Set([...voters, own])], own, asked) ??
    byCertificates(yes, remaining, own.address === raft.leader, raft)
  );
}

/**
 * After a rebuild, the leader can take the new server for the old name, and drop it from Raft: while that name is listed
 * as alive, and in Nomad also as left.
 */
function aboutToLoseVote({ self, cluster, servers }: Asked): StopAnswer | undefined {
  const atOneAddress = Map.groupBy(servers.filter(isPresent), formatAddress)
    .values()
    .find(({ length }) => length > 1);
  if (atOneAddress !== undefined)
    return no(
      msg`${listed(atOneAddress.map(({ name }) => name))} are listed as alive at one address, so Raft can drop either.`,
    );

  const kind = self.agent.product;
  const left = raftProductOf(kind).raft.removesByAddress
    ? servers.filter(({ state }) => state === "left")
    : [];
  const [rebuilt] = left.flatMap((old) => {
    const successor = successorOf(old, servers);
    return successor === undefined ? [] : { name: old.name, successor: successor.name };
  });

  return (
    rebuilt &&
    no(
      msg`${cluster} can drop ${rebuilt.successor} from Raft at any time, until you remove its old name: \`${removalOf(rebuilt, kind)}\``,
    )
  );
}

/** Only the leader answers for Autopilot, so its answer is also the read that has reached the leader. */
function whyUnconfirmed(
  peers: readonly RaftPeer[],
  own: RaftPeer,
  { cluster, servers, raft }: Asked,
): StopAnswer | undefined {
  const { confirmed = [], mayFail = 0 } = raft.autopilot ?? {};
  const missing = peers.filter(
    ({ id, voter }) => !confirmed.some((each) => each.id === id && each.voter === voter),
  );
  if (missing.length > 0)
    return {
      ...no(
        msg`Nothing shows that ${namesOf(missing, servers)} ${missing.length}{follows|follow} the leader of ${cluster} now.`,
      ),
      openForMs: RENEWALS_MS,
    };

  // The leader may know of a voter that the asked server hasn't heard of.
  return own.voter && mayFail < 1
    ? { ...no(msg`Autopilot says that ${cluster} can't lose a server.`), openForMs: RENEWALS_MS }
    : undefined;
}

function serverAt(peer: RaftPeer, servers: readonly Member[]): Member | undefined {
  const fitting = servers.filter((server) => isSameServer(peer, server));
  return fitting.find(isPresent) ?? fitting[0];
}

function namesOf(peers: readonly RaftPeer[], servers: readonly Member[]): Message {
  return listed(peers.map((peer) => serverAt(peer, servers)?.name ?? peerName(peer)));
}

function no(reason: Message): StopAnswer {
  return { verdict: "no", reason };
}

function unread(reason: Message, problem?: PoolProblem): StopAnswer {
  return { verdict: "unread", reason, problem };
}
