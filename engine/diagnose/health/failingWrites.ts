/** Why writes fail although a leader is named: requests don't reach it, it commits nothing, or it keeps changing. */
import type { Address } from "../../base/address.ts";
import { portIn } from "../../base/hostPort.ts";
import { listed, msg, technical, textOf, type Message } from "../../base/message.ts";
import type { RaftAnswer } from "../../view/pool/raft.ts";
import type { PathFault } from "../../view/kinds/kindRow.ts";
import { aboutDatacenter } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import { rpcPort } from "./down.ts";
import { serverOf } from "./raftCluster.ts";
import { signsOfNotFollowing } from "./raftTroubles.ts";
import { allServers, knownVoters, whyNoLeader, type Servers } from "./servers.ts";
import { placeOf } from "./serverWords.ts";
import type { Tally } from "../model/tally.ts";

interface Path {
  /** Those at its far end. */
  readonly servers: Servers;
  readonly answer: RaftAnswer;
}

/** Paths that break within this time have one cause. */
const TOGETHER_MS = 120_000;

/**
 * An agent answers for itself, but not what it must pass on. If that fails at home, other datacenters add nothing. They
 * do if it is only another server whose requests fail.
 */
export function brokenPaths(tally: Tally): NamedDetection[] {
  const paths = allServers(tally.pool).flatMap((servers) => {
    const answer = servers.attempts.find(isBroken) ?? servers.attempts[0];
    return answer === undefined ? [] : { servers, answer };
  });
  const own = paths.filter(({ answer }) => answer.forwardedTo === undefined);
  const [home] = own;
  if (home === undefined) return paths.filter(isToBlame).map((path) => toLeader(tally, path));
  const atHome = own.filter(isToBlame).map((path) => toLeader(tally, path));
  if (own.some(({ answer }) => isBroken(answer) && answer.proof?.through === undefined)) return atHome;

  const remote = paths.filter((path) => !own.includes(path));
  const broken = remote.filter(isToBlame);
  // A retired datacenter and one that dies today don't show that home is at fault.
  const starts = broken.map(({ answer }) => answer.proof?.since ?? -Infinity);
  const brokeTogether = Math.max(...starts) <= Math.min(...starts) + TOGETHER_MS;
  const isCutOff = broken.length > 1 && broken.length === remote.length && brokeTogether;
  const abroad = (isCutOff ? broken.slice(0, 1) : broken).map((path) =>
    toOthers(tally, home.servers, path, isCutOff ? broken : [path]),
  );
  return [...atHome, ...abroad];
}

function isBroken({ proof }: RaftAnswer): boolean {
  return proof?.outcome === "broken";
}

function isToBlame({ servers, answer }: Path): boolean {
  return isBroken(answer) && whyNoLeader(servers) === undefined;
}

function toLeader(tally: Tally, path: Path): NamedDetection {
  const { servers, answer } = path;
  const who = answer.proof?.through ?? (answer.member || answer.apiHost || msg`the agent`);
  const leader = answer.leader && servers.raft?.leader;
  const others = leader || msg`the servers of ${placeOf(servers)}`;
  const facts = between(tally, path, who, others);
  return {
    ...about(servers),
    ...facts,
    kind: "leaderUnreachable",
    sentence: msg`Requests from ${who} to ${others} fail, and so do writes on that path: ${WHY_BROKEN[facts.fault](String(facts.port))}.${whatFailed(path)}`,
  };
}

function toOthers(tally: Tally, home: Servers, first: Path, all: readonly Path[]): NamedDetection {
  const names = all.map(({ servers }) => servers.cluster);
  const facts = between(tally, first, placeOf(home), listed(names));
  const what = msg`${facts.who} can't reach ${facts.others}`;
  const why =
    facts.fault === "tls"
      ? WHY_BROKEN.tls("")
      : msg`${names.length}{its|their} servers are down, or the way there is blocked`;

  return {
    ...about(home),
    ...facts,
    kind: "forwardingFails",
    sentence: msg`${what}: ${why}.${whatFailed(first)}`,
    wanPort: home.running[0]?.agent.wanJoinPort,
    about: [home.cluster, ...names].join(","),
    ...(all.length === 1 && { subject: { kind: "link", between: [home.cluster, first.servers.cluster] } }),
  };
}

const WHY_BROKEN: Readonly<Record<PathFault, (port: string) => Message>> = {
  network: (port) => msg`servers are down or overloaded, or TCP port ${port} is blocked`,
  tls: () => msg`a certificate is rejected, or their TLS settings differ`,
  unstated: (port) => msg`servers are down, TCP port ${port} is blocked, or a certificate is rejected`,
};

function between(tally: Tally, { servers, answer }: Path, who: Message, others: Message) {
  // A LAN pool doesn't list another datacenter's servers, which usually have the port of its own.
  const listedServers = [servers, ...allServers(tally.pool)].find(({ running }) => running.length > 0);
  const port = portIn(answer.leader ?? "") ?? rpcPort(tally, listedServers ?? servers);
  const { reason = "", fault = "network" } = answer.proof ?? {};
  return {
    who,
    others,
    port,
    fault,
    refusedAt: refusedIn(textOf(reason)),
    evidence: [reason],
    toBeCertain: msg`Ask another agent: if it fails too, the trouble is at the far end.`,
  };
}

/** "dial tcp 10.1.0.2:0->10.2.0.1:8300: connect: connection refused" */
function refusedIn(error: string): Address | undefined {
  const [, ip, port] = /[ >]\[?([\da-f.:]+?)\]?:(\d+): connect: connection refused/i.exec(error) ?? [];
  return ip === undefined ? undefined : { ip, port: Number(port) };
}

function whatFailed({ answer }: Path): Message {
  return technical(answer.proof?.reason ?? "");
}

/** Followers with full disks still answer heartbeats, so the leader stays, and even consistent reads pass. */
export function commitsStalled(tally: Tally): NamedDetection[] {
  return allServers(tally.pool).flatMap((servers) => {
    const { raft, running } = servers;
    if (!raft?.leader) return [];

    const voters = knownVoters(servers) ?? [];
    const health = raft.answers.flatMap((answer) => answer.health ?? []);
    const present = voters.filter((peer) => !raft.missing.includes(peer));
    const stuck = present.filter((peer) =>
      health.some(({ address, stuckAt }) => address === peer.address && stuckAt !== undefined),
    );
    if (stuck.length === 0 || 2 * (present.length - stuck.length) > voters.length) return [];

    const names = stuck.map((peer) => serverOf(peer, running)?.name ?? peer.address);
    return {
      ...about(servers),
      kind: "commitsStalled",
      members: names,
      sentence: msg`Writes fail in ${placeOf(servers)}: ${tally.names(names)} ${names.length}{stands|stand} still behind the leader, ${raft.leader}, so no majority stores them.`,
      evidence: signsOfNotFollowing(raft, names.length),
      toBeCertain: msg`Try a write, and read the leader's log.`,
      port: rpcPort(tally, servers),
    };
  });
}

export function repeatedElections(tally: Tally): NamedDetection[] {
  return allServers(tally.pool).flatMap((servers) => {
    const count = Math.max(0, ...(servers.raft?.answers ?? []).map(({ elections = 0 }) => elections));
    if (count === 0) return [];
    return {
      ...about(servers),
      kind: "repeatedElections",
      sentence: msg`The servers of ${placeOf(servers)} have held at least ${count} elections in quick succession. Writes wait or fail during each.`,
      evidence: [msg`Restarting each server once would cause fewer.`],
      toBeCertain: msg`Look for “entering candidate state” in the servers' logs.`,
      port: rpcPort(tally, servers),
    };
  });
}

function about({ cluster }: Servers) {
  return { subject: aboutDatacenter(cluster), about: cluster, certainty: "likely", members: [] } as const;
}
