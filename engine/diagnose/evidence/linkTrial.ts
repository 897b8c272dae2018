/** The pings that tried the link between two datacenters, and what they show. */
import type { LinkCount } from "../../view/pool/raft.ts";

export interface LinkEnd {
  readonly datacenter: string;
  /** Those that were listed as running. */
  readonly servers: readonly string[];
}

export interface TrialPing {
  /** The server that was asked to ping, or `THIS_MACHINE`. */
  readonly from: string;
  readonly to: string;
  /** `across` the link; `control`: can `from` ping at all? `life`: does `to` run? */
  readonly purpose: "across" | "control" | "life";
  /** `notReached` is the word of `from`. `silent` says nothing about the link. */
  readonly result: "answered" | "notReached" | "silent";
}

export interface LinkTrial {
  readonly kind: "linkTrial";
  readonly ends: readonly [LinkEnd, LinkEnd];
  /** Empty if no server could be asked. */
  readonly pings: readonly TrialPing[];
}

/** Fewer may be lost by chance. */
export const MISSES_MIN = 6;

export function untried(ends: LinkTrial["ends"]): LinkTrial {
  return { kind: "linkTrial", ends, pings: [] };
}

export function datacentersAt({ ends: [one, other] }: Pick<LinkTrial, "ends">): [string, string] {
  return [one.datacenter, other.datacenter];
}

export function passes({ pings }: Pick<LinkTrial, "pings">): boolean {
  return pings.some(({ purpose, result }) => purpose === "across" && result === "answered");
}

export function missesIn({ pings }: Pick<LinkTrial, "pings">): TrialPing[] {
  return pings.filter(({ purpose, result }) => purpose === "across" && result === "notReached");
}

/** No ping passes, and no single server explains that: two at each end are affected, where there are two. */
export function isCut(trial: LinkTrial): boolean {
  const misses = missesIn(trial);
  if (passes(trial) || misses.length < MISSES_MIN) return false;

  const unheard = unheardEnd(trial);
  if (unheard?.servers.some((name) => !misses.some(({ to }) => to === name))) return false;

  const affected = misses
    .filter(({ from, to }) => canPing(trial, from) && (unheard !== undefined || runs(trial, to)))
    .flatMap(({ from, to }) => [from, to]);
  return trial.ends.every(
    ({ servers }) => servers.filter((name) => affected.includes(name)).length >= Math.min(2, servers.length),
  );
}

/** An end of which no server has answered anybody. It may as well be down. */
export function unheardEnd(trial: LinkTrial): LinkEnd | undefined {
  const helpers = missesIn(trial).map(({ from }) => from);
  return trial.ends.find(
    ({ servers }) => !servers.some((name) => runs(trial, name) || helpers.includes(name)),
  );
}

export function fails(trial: LinkTrial): boolean {
  return !passes(trial) && missesIn(trial).length > 0;
}

export function countLinks(trials: readonly LinkTrial[]): LinkCount {
  return { all: trials.length, passing: trials.filter(passes).length, failing: trials.filter(fails).length };
}

function canPing({ pings }: LinkTrial, server: string): boolean {
  return pings.some(({ from, result }) => from === server && result === "answered");
}

function runs({ pings }: LinkTrial, server: string): boolean {
  return pings.some(({ to, result }) => to === server && result === "answered");
}
