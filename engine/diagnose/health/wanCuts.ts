/**
 * Finds where a pool of several datacenters or regions is cut. Each side then accuses the other's servers, one by one
 * and for minutes. The datacenter that is at one end of all accusations is the one that is cut off:
 *
 *     fra misses sfo-1, ams misses sfo-2, sfo misses fra-3     sfo
 *     fra misses sfo-1 and sfo-2                               the link, until a third datacenter tells
 */
import { memoize } from "../../base/collections.ts";
import { isDown, isInPool } from "../../view/members/memberStates.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import { datacentersAt, passes } from "../evidence/linkTrial.ts";
import { clusterName, isPresent } from "../evidence/member.ts";
import {
  spansDatacenters,
  WAN_SETTLED_MS,
  type Doubts,
  type HealthMember,
  type PoolSignals,
  type Signal,
} from "../evidence/signals.ts";
import { allServers } from "./servers.ts";
import { isRunningUnreached, isSilent } from "./silence.ts";
import { isAnswered, isUnanswered, type Tally } from "../model/tally.ts";

export interface Site {
  readonly name: string;
  readonly servers: readonly HealthMember[];
  /** Whom most of its servers list as suspect or failed; undefined if none of them was read. */
  readonly misses: ReadonlySet<string> | undefined;
}

export interface WanCut {
  readonly far: Site;
  /** The other end, if nothing shows which of the two is at fault. */
  readonly near?: Site;
  /** All servers of some datacenter are lost to another. */
  readonly isComplete: boolean;
  /** The servers, of any side, that are missed because of it. */
  readonly accused: readonly string[];
}

interface Accusation {
  readonly by: Site;
  readonly of: Site;
  readonly servers: readonly HealthMember[];
  readonly isComplete: boolean;
}

export const wanCuts = memoize((tally: Tally): WanCut[] => {
  const sites = sitesOf(tally);
  const lost = sites.filter((site) => isLost(tally, site));
  const apart = lost.filter((site) => isStopped(tally, site) || isLostByItself(site, sites));
  const cut = oneCut(
    tally,
    sites.filter((site) => !apart.includes(site)),
  );
  if (cut !== undefined) return [cut, ...apart.map(lossOf)];
  return sites.some((site) => !lost.includes(site) && isHeard(tally, site)) ? lost.map(lossOf) : [];
});

/** The servers that a cut explains, or may turn out to: nothing is heard of their datacenter, which is losing some. */
export function behindCuts(tally: Tally): Set<string> {
  const unheard = sitesOf(tally).filter((site) => isChanging(site.servers) && !isHeard(tally, site));
  return new Set([
    ...wanCuts(tally).flatMap(({ accused }) => accused),
    ...unheard.flatMap(namesIn).filter((name) => !isStillStopped(tally, name)),
  ]);
}

/** The pool as the other detectors should see it: a server that may only be behind a cut isn't down. */
export function withoutAccusations(tally: Tally): PoolSignals {
  const { pool } = tally;
  const cuts = wanCuts(tally);
  const excused = behindCuts(tally);
  if (excused.size === 0) return pool;

  const signals = pool.signals.flatMap((signal): Signal | [] => {
    if (signal.kind === "list") return cuts.length > 0 ? [] : signal;
    if (signal.kind === "excluded") return excused.has(signal.member) ? [] : signal;
    if (signal.kind !== "states") return signal;

    // The servers of a datacenter in which none runs aren't counted anyway.
    const counted = new Set(signal.members.filter(isPresent).map(clusterName));
    const members = signal.members.map((one): HealthMember =>
      one.state === "failed" && excused.has(one.name) && counted.has(clusterName(one))
        ? { ...one, state: "suspect" }
        : one,
    );
    return { ...signal, members };
  });
  return { ...pool, signals };
}

export function isStopped(tally: Tally, { servers }: Site): boolean {
  return servers.every(({ name }) => isStillStopped(tally, name));
}

/** Whether its host has refused a connection, and it hasn't answered since. An earlier restart says nothing about a cut. */
function isStillStopped(tally: Tally, name: string): boolean {
  return tally.ownProbes(name).findLast(({ outcome }) => outcome !== "silent")?.outcome === "refused";
}

export function namesIn({ servers }: Pick<Site, "servers">): string[] {
  return servers.map(({ name }) => name);
}

/** A cut takes up to this long to cost a WAN pool all the servers behind it. */
const ONE_CUT_MS = 300_000;

/** Whether a datacenter's loss has nothing to do with any other cut: two others miss it, or it was gone long before. */
function isLostByItself(site: Site, sites: readonly Site[]): boolean {
  if (site.misses !== undefined || site.servers.some(({ state }) => state !== "failed")) return false;

  const witnesses = sites.filter(({ misses }) => misses !== undefined);
  const goneForMs = Math.min(...site.servers.map(({ forMs = Infinity }) => forMs));
  const isLater = ({ state, forMs = Infinity }: HealthMember): boolean =>
    isDown(state) && forMs + ONE_CUT_MS < goneForMs;
  return witnesses.length > 1 || sites.some(({ servers }) => servers.some(isLater));
}

function lossOf(far: Site): WanCut {
  return { far, isComplete: true, accused: namesIn(far) };
}

function oneCut(tally: Tally, sites: readonly Site[]): WanCut | undefined {
  const all = accusationsAmong(tally, sites);
  const accused = [...new Set(all.flatMap(namesIn))];
  if (accused.length < 2 && !all.some(({ isComplete }) => isComplete)) return undefined;
  if (!accused.some((name) => tally.isDoubted(name))) return undefined;

  const [end, otherEnd] = sites.filter((site) => all.every(({ by, of }) => by === site || of === site));
  if (end === undefined) return undefined;
  const bystanders = sites.filter((site) => !all.some(({ by, of }) => by === site || of === site));
  const isComplete = all.some((each) => each.isComplete);
  const servers = tally.named(accused);

  if (otherEnd === undefined) {
    const isAccused = all.some(({ of }) => of === end);
    // fra has lost ams and sfo, but still reaches nyc.
    if (!isAccused && bystanders.some((site) => isReached(tally, site, servers))) return undefined;
    return { far: end, isComplete, accused };
  }

  const [near, far] = end.misses === undefined ? [otherEnd, end] : [end, otherEnd];
  const isFarAlone =
    isComplete && far.misses === undefined && bystanders.some((site) => isReached(tally, site, servers));
  return isFarAlone ? lossOf(far) : { near, far, isComplete, accused };
}

/** Whether a datacenter would be missed by now, if it were behind the same cut as the `lost` servers. */
function isReached(tally: Tally, site: Site, lost: readonly HealthMember[]): boolean {
  const isSeenFromHere = lost.some(({ name }) => silentSinceMs(tally, name) !== undefined);
  const answers = isSeenFromHere ? answersNow(tally, site) : undefined;
  return answers ?? !isChanging(lost, isHeard(tally, site) ? SETTLED_MS : WAN_SETTLED_MS);
}

function accusationsAmong(tally: Tally, sites: readonly Site[]): Accusation[] {
  const all = sites.flatMap((by) => sites.flatMap((of) => accusation(tally, by, of) ?? []));
  const isSpreading = isChanging(all.flatMap(({ servers }) => servers));
  const accusers = new Set(all.map(({ by }) => by));
  // A few servers may simply be down, unless their datacenter accuses others in turn, or has fallen silent.
  return all.filter(
    ({ of, isComplete }) => isComplete || accusers.has(of) || (isSpreading && !isHeard(tally, of)),
  );
}

function accusation(tally: Tally, by: Site, of: Site): Accusation | undefined {
  const { misses } = by;
  if (by === of || misses === undefined) return undefined;
  if (of.misses === undefined && isLost(tally, of)) return { by, of, servers: of.servers, isComplete: true };

  const isUnheard =
    of.misses === undefined && answersNow(tally, of) === false && !isReachedByOthers(tally, of);
  const missed = of.servers.filter(
    ({ name }) => misses.has(name) || (isUnheard && silentSinceMs(tally, name) !== undefined),
  );
  const servers = missed.filter(({ name }) => !hasOwnTrouble(tally, name, of, by));
  const hasAnyFailed = [...missed, ...by.servers].some(({ state }) => state === "failed");
  const isComplete = missed.length === of.servers.length && hasAnyFailed;
  return servers.length === 0 ? undefined : { by, of, servers, isComplete };
}

/** A server that its own datacenter misses too isn't just behind a cut. */
function hasOwnTrouble(tally: Tally, server: string, home: Site, accuser: Site): boolean {
  if (isStillStopped(tally, server)) return true;
  if (home.misses?.has(server) !== true) return false;

  // If sfo can only receive, it takes over the suspicions about its servers, while its own reach nobody.
  const unshared = [...home.misses].filter(
    (name) => !accuser.misses?.has(name) && !namesIn(home).includes(name),
  );
  return unshared.length < 2 || !currentDoubts(tally).some(({ reporter }) => reporter === server);
}

/** Those that were read come first, in that order. Nomad's datacenters are zones of one cluster, so its regions count. */
const sitesOf = memoize((tally: Tally): readonly Site[] => {
  if (!spansDatacenters(tally.pool)) return [];
  const listed = tally.pool.members.filter(
    (server) => clusterName(server) !== "" && isInPool(server.state) && !tally.explained.has(server.name),
  );
  const byName = Map.groupBy(listed, clusterName);
  if (byName.size < 2) return [];

  const read = Map.groupBy(currentDoubts(tally), ({ reporter }) =>
    tally.named([reporter]).map(clusterName).join(),
  );
  return [...new Set([...read.keys(), ...byName.keys()])].flatMap((name) => {
    const servers = byName.get(name);
    if (servers === undefined) return [];
    const lists = answersNow(tally, { servers }) === false ? undefined : read.get(name);
    return { name, servers, misses: lists && missedByMost(lists) };
  });
});

const currentDoubts = memoize((tally: Tally) =>
  doubtsIn(tally).filter(({ reporter }) => !missedLastProbe(tally, reporter)),
);

/** A list of an unknown server speaks for all that are alive in it. */
function doubtsIn(tally: Tally): readonly Omit<Doubts, "kind">[] {
  if (tally.all("doubts").length > 0) return tally.all("doubts");
  return tally.all("states").flatMap(({ members }) => {
    const missed = members.filter(({ state }) => isDown(state)).map(({ name }) => name);
    return members.filter(({ state }) => state === "alive").map(({ name }) => ({ reporter: name, missed }));
  });
}

function missedByMost(lists: readonly Pick<Doubts, "missed">[]): Set<string> {
  const votes = Map.groupBy(
    lists.flatMap(({ missed }) => missed),
    (name) => name,
  );
  return new Set([...votes].flatMap(([name, { length }]) => (2 * length > lists.length ? name : [])));
}

/** Whether anything but the lack of a failure shows that some of its servers can be reached. */
function isHeard(tally: Tally, { name, servers, misses }: Site): boolean {
  if (
    misses !== undefined ||
    answersNow(tally, { servers }) === true ||
    isReachedByOthers(tally, { name, servers })
  )
    return true;

  const { raft } = allServers(tally.pool).find(({ cluster }) => cluster === name) ?? {};
  // With a leader, most of its servers run, whatever gossip says.
  const areMostMissed = 2 * servers.filter(({ state }) => isDown(state)).length > servers.length;
  return raft !== undefined && !(raft.leader && areMostMissed);
}

/** Pings from other datacenters outweigh those of this machine, which may have no route there. */
function isReachedByOthers(tally: Tally, site: Pick<Site, "name" | "servers">): boolean {
  // If we saw it fall silent, those pings may be from before that.
  if (namesIn(site).some((name) => tally.ownProbes(name).some(isAnswered))) return false;

  return tally.all("linkTrial").filter(passes).flatMap(datacentersAt).includes(site.name);
}

/** Answers from before the first server fell silent don't count. Undefined if this machine hasn't asked. */
function answersNow(tally: Tally, site: Pick<Site, "servers">): boolean | undefined {
  const latest = namesIn(site).flatMap((name) => tally.ownProbes(name).slice(-1));
  if (latest.length === 0) return undefined;
  return latest.some((probe) => !isUnanswered(probe) && (probe.atMs ?? Infinity) >= firstSilenceMs(tally));
}

const firstSilenceMs = memoize((tally: Tally): number => {
  const times = tally.probed.flatMap((name) => silentSinceMs(tally, name) ?? []);
  return times.length === 0 ? -Infinity : Math.min(...times);
});

/** Undefined for a server that answers this machine, or never has. */
function silentSinceMs(tally: Tally, name: string): number | undefined {
  const probes = tally.ownProbes(name);
  const answered = probes.findLastIndex(isAnswered);
  return answered >= 0 && missedLastProbe(tally, name) ? probes[answered + 1]?.atMs : undefined;
}

function isChanging(servers: readonly HealthMember[], withinMs = WAN_SETTLED_MS): boolean {
  return servers.some(
    ({ state, forMs = Infinity }) => state === "suspect" || (state === "failed" && forMs < withinMs),
  );
}

/**
 * A firewall in front of a datacenter silences all its servers at once, but the pool suspects them one by
 * one, and they refute that as long as their own connections work.
 */
function isLost(tally: Tally, { name, servers }: Site): boolean {
  if (isReachedByOthers(tally, { name, servers })) return servers.every(({ state }) => state === "failed");
  return servers.some((one) => isOutOfReach(tally, one)) && servers.every((one) => isMissed(tally, one));
}

function isOutOfReach(tally: Tally, { name, state }: HealthMember): boolean {
  return state === "failed" || isSilent(tally, name) || isRunningUnreached(tally, name);
}

function isMissed(tally: Tally, server: HealthMember): boolean {
  const isRefusing = tally.ownProbes(server.name).at(-1)?.outcome === "refused";
  return isOutOfReach(tally, server) || missedLastProbe(tally, server.name) || isRefusing;
}

function missedLastProbe(tally: Tally, name: string): boolean {
  return tally.ownProbes(name).at(-1)?.outcome === "silent";
}
