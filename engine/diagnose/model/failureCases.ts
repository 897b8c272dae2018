/** Sorts the open failures into cases. Each failure is in exactly one, whatever the order of the lines. */
import { hostIn } from "../../base/hostPort.ts";
import { isLoopback, isPrivateIp, isUnspecified, parseIp } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { CONSUL, NOMAD } from "../../base/products.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import { networkOf, PREFIXES } from "../census/traits.ts";
import { REPEATED_MIN } from "../evidence/logFact.ts";
import { OF_CONNECTION, roleOf, roleOfPort, type Failure, type FailureError } from "../evidence/failure.ts";
import { factsOf, memberEvents } from "../evidence/memberEvents.ts";
import type { Pools } from "./pools.ts";

/** The error itself, unless the two ends of the connection say more. */
export type FailureCase =
  | FailureError
  | "fromLoopback" //  write udp 127.0.0.1:8301->10.1.0.2:8301
  | "badAddress" //    dial tcp 0.0.0.0:9095
  | "wrongPort" //     Failed to join 10.1.0.2:8300
  | "otherNetwork" //  joined at 192.168.0.5, whose server advertises 10.244.1.7
  | "publicSeed" //    Failed to join 203.0.113.45, in a pool of 10.0.7.0/24
  | "noConsul" //      error discovering nomad servers: dial tcp 127.0.0.1:8500
  | "noApi" //         Error querying jobs: dial tcp 127.0.0.1:4646
  | "apiCut" //        write tcp 127.0.0.1:37000->127.0.0.1:8501: broken pipe
  | "strayCall"; //    one "non-TLS connection attempted", as from a port scan

/** In each case, the most frequent failure comes first. */
export const failuresByCase = memoize((all: Pools): ReadonlyMap<FailureCase, readonly Failure[]> => {
  const sorted = all.evidence.failures.toSorted(
    (a, b) => b.count - a.count || compareNames(`${a.to} ${a.port}`, `${b.to} ${b.port}`),
  );
  return Map.groupBy(sorted, (failure) => caseOf(failure, all));
});

function caseOf(failure: Failure, all: Pools): FailureCase {
  const { error, from, to, port, purpose } = failure;
  const { hasRemoteMembers, hasOnlyPublicSeeds, serversElsewhere, refusedCalls } = surroundingsOf(all);
  if (failure.isIncoming && refusedCalls < REPEATED_MIN) return "strayCall";
  if (!OF_CONNECTION.includes(error)) return error;

  if (isLoopback(from) && isRemote(to)) return "fromLoopback";
  if (isWrongPort(failure)) return "wrongPort";
  if (purpose === "discovery" && port in CONSUL.services) return "noConsul";
  if (roleOf(failure) === "api" && purpose !== "rpc") return error === "cut" ? "apiCut" : "noApi";

  // A join goes to a configured address. All other calls go to one that a member advertises.
  if (purpose === "join") return error === "refused" && hasOnlyPublicSeeds ? "publicSeed" : error;
  if (isUnspecified(to) || (isLoopback(to) && hasRemoteMembers)) return "badAddress";
  return error === "noAnswer" && serversElsewhere.has(to) ? "otherNetwork" : error;
}

function isWrongPort({ purpose, port }: Failure): boolean {
  const role = roleOfPort(port);
  if (purpose === "rpc") return role === "gossip" || port === NOMAD.api.ports.http;

  // Nomad's clients do join the RPC port.
  return purpose === "join" && (role === "rpc" || role === "api") && port !== NOMAD.raft.port;
}

/** What the other lines say about the ends of a failed connection. */
export interface Surroundings {
  readonly memberIps: readonly string[];
  readonly hasRemoteMembers: boolean;
  /** All members have private addresses, and all failed joins went to public ones. */
  readonly hasOnlyPublicSeeds: boolean;
  /** The addresses of joins that worked. */
  readonly seeds: readonly string[];
  /** The names of the servers outside the seeds' networks, by address. */
  readonly serversElsewhere: ReadonlyMap<string, string>;
  /** How many incoming connections lacked TLS or a trusted certificate. */
  readonly refusedCalls: number;
}

export const surroundingsOf = memoize(({ evidence: { logs, failures } }: Pools): Surroundings => {
  const memberIps = logs.flatMap(memberEvents).map(({ ip }) => ip);
  const isPrivatePool = memberIps.length > 0 && memberIps.every((ip) => parseIp(ip).ok && isPrivateIp(ip));
  const failedJoins = failures.filter(({ purpose }) => purpose === "join");

  const joined = logs.filter((log) => factsOf(log, "joinSucceeded").length > 0);
  const seeds = joined
    .flatMap((log) => factsOf(log, "joinStarted"))
    .flatMap(({ addresses, plane }) => (plane === "wan" ? [] : addresses))
    .map(hostIn)
    .filter((ip) => parseIp(ip).ok);
  const sites = new Set(seeds.map(siteOf));
  const servers = seeds.length === 0 ? [] : joined.flatMap((log) => factsOf(log, "serverSeen"));

  return {
    memberIps,
    hasRemoteMembers: [...logs.map(({ ip }) => ip), ...memberIps].some(isRemote),
    hasOnlyPublicSeeds: isPrivatePool && failedJoins.every(({ to }) => isRemote(to) && !isPrivateIp(to)),
    seeds: [...new Set(seeds)],
    serversElsewhere: new Map(servers.flatMap(({ ip, name }) => (sites.has(siteOf(ip)) ? [] : [[ip, name]]))),
    refusedCalls: failures.reduce((sum, { isIncoming, count }) => sum + (isIncoming ? count : 0), 0),
  };
});

function isRemote(ip: string): boolean {
  return parseIp(ip).ok && !isLoopback(ip) && !isUnspecified(ip);
}

function siteOf(ip: string): string {
  return networkOf(ip, PREFIXES[1]);
}
