/**
 * The rules of a datacenter's list of servers (`view/pool/serverList.ts`). `nextList` advances it by one reading.
 *
 *     a missing server is        when
 *     running again              it is alive
 *     replaced                   a new voter runs in its place
 *     removed, if it left        an odd, healthy set of at least three remains
 *     removed, if it crashed     such a set has run for ten minutes, or somebody has pruned it
 *
 * What Autopilot does to a crashed server changes nothing, and a server that still has its vote stays missing.
 */
import { NEWS_MS } from "../../view/report/background.ts";
import { takesPart } from "../../view/members/memberStates.ts";
import { RESTART_MS } from "../../view/members/namedPeers.ts";
import { LISTED_MS, SETTLED_MS } from "../../view/members/timings.ts";
import {
  isMissing,
  isRetired,
  type ExpectedServers,
  type KnownServer,
  type SeenServer,
  type ServerList,
  type ServerReading,
} from "../../view/pool/serverList.ts";

/** A reading, with what all pools of the cluster add to it. */
export interface ClusterReading extends ServerReading {
  readonly leftGracefully: readonly string[];
  readonly pruned: readonly string[];
  /** The watch has just had a gap, so a server that is gone now may have gone in any way. */
  readonly isAfterGap?: boolean;
  /** Pools may have merged, so a new server may be another cluster's. */
  readonly mayBeMerged: boolean;
  /** A second whole set of servers that came at once, and seems to have taken over from the first. */
  readonly successors: readonly string[];
}

/** Pods get a new name with every rollout, so only the latest retired servers are kept. */
const RETIRED_MAX = 50;

/** A list that begins with the reader's guess. */
export function firstList({ datacenter, size, expected, servers }: ServerReading): ServerList {
  const running = servers.filter(({ state }) => takesPart(state));
  const voters = running.filter(({ isVoter }) => isVoter);
  const down = servers.filter(({ isDown }) => isDown);
  const others = servers.filter((server) => !running.includes(server) && !down.includes(server));
  // srv-1 and srv-3 have left, and one server is missing. Nothing shows which of them it is.
  const named = running.length + down.length > size ? down.filter(({ isVoter }) => isVoter) : down;

  const listed = (some: readonly SeenServer[], state: KnownServer["state"]): KnownServer[] =>
    some.map(({ name, ip }) => ({ name, ip, state }));
  return {
    datacenter,
    size: Math.max(voters.length + size - running.length, Math.min(size, expected)),
    servers: [...listed(others, "removed"), ...listed(voters, "running"), ...listed(named, "crashed")],
  };
}

export function nextList(list: ServerList, reading: ClusterReading, nowMs: number): ServerList {
  const read = withNewVoters(withStates(list, reading, nowMs), reading, nowMs);
  const next = withoutUnneeded(withReplacements(read, reading), reading, nowMs);
  const old = next.servers.filter(isRetired).slice(0, -RETIRED_MAX);
  // Servers that expect three never plan for two.
  const size = Math.max(next.size, Math.min(reading.expected, 3));
  return { ...next, size, servers: next.servers.filter((server) => !old.includes(server)) };
}

/** With `Infinity` for the time, no server is given any to return. */
export function expectedAt({ datacenter, size, servers }: ServerList, nowMs: number): ExpectedServers {
  const goneForMs = ({ sinceMs = -Infinity }: KnownServer): number => nowMs - sinceMs;
  return {
    datacenter,
    size,
    servers: servers
      .filter((server) => !isRetired(server))
      .map((server) => ({
        name: server.name,
        ip: server.ip,
        isLongGone: isMissing(server) && goneForMs(server) >= SETTLED_MS,
        mayBeRestarting: server.state === "left" && goneForMs(server) < RESTART_MS.announced,
      })),
    retired: servers.filter(isRetired).map(({ name }) => name),
  };
}

function withStates(list: ServerList, reading: ClusterReading, nowMs: number): ServerList {
  // The clock may have been set back.
  const servers = list.servers
    .map((server) => ((server.sinceMs ?? nowMs) > nowMs ? { ...server, sinceMs: nowMs } : server))
    .map((server) => nextState(server, reading, nowMs));
  // A retired server that returns is one more, and replaces nobody.
  const returned = list.servers.filter(isRetired).length - servers.filter(isRetired).length;
  return { ...list, size: list.size + returned, servers };
}

function nextState(server: KnownServer, reading: ClusterReading, nowMs: number): KnownServer {
  const { name } = server;
  const seen = seenAs(server, reading);
  if (seen !== undefined && takesPart(seen.state)) {
    if (server.state === "running") return { ...server, ip: seen.ip };
    // The WAN pool lists a crashed server as leaving until it misses it too.
    const isBack = seen.state === "alive" && (seen.isVoter || !isRetired(server));
    return isBack ? { name, ip: seen.ip, state: "running", sinceMs: nowMs } : server;
  }
  if (isRetired(server)) return server;

  const wentUnseen = server.state === "running" ? reading.isAfterGap : server.wentUnseen;
  const isGraceful = server.state === "left" || (!wentUnseen && reading.leftGracefully.includes(name));
  return {
    ...server,
    state: isGraceful && seen?.state !== "failed" ? "left" : "crashed",
    ...(wentUnseen && { wentUnseen }),
    ...(server.state === "running" && { sinceMs: nowMs }),
    ...(reading.pruned.includes(name) && { isPruned: true }),
  };
}

function withNewVoters(list: ServerList, reading: ClusterReading, nowMs: number): ServerList {
  if (reading.mayBeMerged) return list;

  // A second set has replaced the first only if that went in order. Otherwise it may be another cluster's.
  const hasCrash = list.servers.some(({ state, isPruned }) => state === "crashed" && !isPruned);
  const added = votersIn(reading)
    .filter(({ name }) => !(hasCrash && reading.successors.includes(name)))
    .filter(({ name }) => !list.servers.some((server) => server.name === name))
    .map(({ name, ip }): KnownServer => ({ name, ip, state: "running", sinceMs: nowMs }));
  const servers = [...list.servers, ...added];
  const running = servers.filter(({ state }) => state === "running");
  return { ...list, size: Math.max(list.size, running.length), servers };
}

/** If more servers are listed than should run, new ones have come for the missing. */
function withReplacements(list: ServerList, reading: ClusterReading): ServerList {
  const surplus = list.servers.filter((server) => !isRetired(server)).length - list.size;
  const hasLostAddress = ({ ip }: KnownServer): boolean =>
    list.servers.some((other) => other.state === "running" && other.ip === ip);
  // A planned replacement must not end the alert for a crash.
  const rankOf = (server: KnownServer): number =>
    hasLostAddress(server) ? 0 : 1 + Number(server.state === "crashed");

  const replaced = list.servers
    .filter(isMissing)
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .slice(0, Math.max(0, surplus))
    .filter((server) => !hasVote(server, reading));
  return { ...list, servers: withState(list.servers, replaced, "replaced") };
}

/** Lets the datacenter shrink by the missing servers that it is meant to do without. */
function withoutUnneeded(list: ServerList, reading: ClusterReading, nowMs: number): ServerList {
  const { expected, isHealthy, mayBeMerged } = reading;
  const voters = votersIn(reading).length;
  const missing = list.servers.filter(isMissing);
  const unnamed = Math.max(0, list.size - list.servers.filter((server) => !isRetired(server)).length);

  const isFull = isHealthy && isOddSet(voters) && missing.length + unnamed > 0;
  const fullSinceMs = isFull ? Math.min(list.fullSinceMs ?? nowMs, nowMs) : undefined;
  const hasLasted = (sinceMs = -Infinity): boolean =>
    !mayBeMerged && voters >= expected && nowMs - Math.max(sinceMs, fullSinceMs ?? nowMs) >= NEWS_MS;
  // If one server leaves and another crashes, that three remain is nobody's plan.
  const haveAllLeft = unnamed === 0 && missing.every(({ state }) => state === "left");
  // In a merge, the other cluster's voters make no set of ours whole.
  const isShrunk = isFull && haveAllLeft && isOddSet(list.size - missing.length);

  // Consul would have dropped a failed server after that long.
  const pruned = missing.filter(({ isPruned, sinceMs = nowMs }) => isPruned || nowMs - sinceMs >= LISTED_MS);
  // Two servers are less safe than one, so nobody plans that.
  const rest = list.size - pruned.length;
  const mayPrune = isOddSet(rest) || (rest >= expected && rest !== 2);

  const removed = missing
    .filter((server) => isShrunk || hasLasted(server.sinceMs) || (mayPrune && pruned.includes(server)))
    .filter((server) => !hasVote(server, reading));
  return {
    ...list,
    size: list.size - removed.length - (hasLasted() ? unnamed : 0),
    servers: withState(list.servers, removed, "removed"),
    fullSinceMs,
  };
}

function isOddSet(count: number): boolean {
  return count >= 3 && count % 2 === 1;
}

function votersIn({ servers }: ServerReading): SeenServer[] {
  return servers.filter(({ state, isVoter }) => isVoter && state === "alive");
}

function seenAs({ name }: KnownServer, { servers }: ServerReading): SeenServer | undefined {
  return servers.find((server) => server.name === name);
}

function hasVote(server: KnownServer, reading: ServerReading): boolean {
  return seenAs(server, reading)?.isVoter === true;
}

function withState(
  servers: readonly KnownServer[],
  changed: readonly KnownServer[],
  state: KnownServer["state"],
): KnownServer[] {
  return servers.map((server) => (changed.includes(server) ? { ...server, state } : server));
}
