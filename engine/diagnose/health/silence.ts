/** What probes and signs of life say about a member that doesn't answer. */
import type { Signal } from "../evidence/signals.ts";
import { isAnswered, isUnanswered, sendersOf, targetsOf, type Tally } from "../model/tally.ts";

/** The last few pings that a watch has relayed to the member. Older ones may be from before a block, or its repair. */
export function relayedTo(tally: Tally, member: string): Extract<Signal, { kind: "relayed" }>[] {
  return tally
    .about(member)
    .filter((signal) => signal.kind === "relayed")
    .slice(-RELAYED_MAX);
}

const RELAYED_MAX = 2;

/** The members whose pings it answers. */
export function reachedBy(tally: Tally, member: string): string[] {
  return sendersOf([
    ...tally.peerProbes(member, "udp").filter(isAnswered),
    ...relayedTo(tally, member).filter(({ isReached }) => isReached),
  ]);
}

export function isContact(signal: Signal): boolean {
  if (signal.kind === "relayed") return signal.isReached;
  return signal.kind === "tcpOnly" || (signal.kind === "probe" && !isUnanswered(signal));
}

/** The member came back by itself, although connections to it time out. */
export function isTimingOutAlive(tally: Tally, member: string): boolean {
  const isTimeout = tally.peerProbes(member, "tcp").some(({ outcome }) => outcome === "silent");
  return isTimeout && tally.count("returned", member) > 0;
}

/**
 * The members that this one reaches over TCP only, because their UDP answers go to its advertised address.
 */
export function reachedOverTcpBy(tally: Tally, member: string): string[] {
  return targetsOf(tally.all("tcpOnly").filter(({ from }) => from === member));
}

/** A member is assumed to be still running for this long after a sign of life, ms. */
const STILL_RUNNING_MS = 15_000;

/** Whether the member shows signs of life, while nothing answers at its address. */
export function isRunningUnreached(tally: Tally, member: string): boolean {
  return tally.ownProbes(member).length === 0
    ? isUnreachedInLogs(tally, member)
    : isUnreachedFromHere(tally, member);
}

function isUnreachedInLogs(tally: Tally, member: string): boolean {
  const signals = tally.about(member);
  if (signals.some(reachesHost)) return false;

  // web-3 was declared failed, although its own connections to web-1 and web-2 work.
  const failures = tally.count("failed", member);
  if (failures > 0 && reachedOverTcpBy(tally, member).length >= 2) return true;

  // It keeps failing and coming back, and connections to it time out.
  return failures >= 3 && isTimingOutAlive(tally, member);
}

function isUnreachedFromHere(tally: Tally, member: string): boolean {
  const signals = tally.about(member);
  const lastContact = signals.findLastIndex(reachesHost);
  const since = signals.slice(lastContact + 1);

  // Pings with the wrong key get no answer either, so TCP must have failed too.
  if (!since.some((each) => each.kind === "probe" && each.over === "tcp")) return false;

  // A sign of life from before the first miss doesn't show that it still runs.
  const unreached = since.slice(since.findIndex(({ kind }) => kind === "probe"));
  const times = unreached.filter(
    (sign, at) => isSignOfLife(sign) && isMissedAfter(sign, unreached.slice(at)),
  ).length;

  // A member that has answered before may only be losing packets, so it must happen twice.
  return times >= (lastContact < 0 ? 1 : 2) && tally.othersAnswering([member], "udp") > 0;
}

/** It refutes a suspicion, misses three probes right after that, and is suspected again. */
function isMissedAfter(sign: Signal, later: readonly Signal[]): boolean {
  const missed = later.filter(({ kind }) => kind === "probe");
  const isPrompt = (missed[0]?.atMs ?? 0) - (sign.atMs ?? 0) <= STILL_RUNNING_MS;
  return (
    isPrompt && missed.length >= 3 && later.some(({ kind }) => kind === "failed" || kind === "suspected")
  );
}

export function isSignOfLife({ kind }: Signal): boolean {
  return kind === "returned" || kind === "rise";
}

/** A host that refuses connections is reachable, and its agent is down. */
function reachesHost(signal: Signal): boolean {
  return isContact(signal) || (signal.kind === "probe" && signal.outcome === "refused");
}

/** Whether a doubted server's probes time out. Signs of life are slow: a WAN pool exchanges lists once a minute. */
export function isSilent(tally: Tally, member: string): boolean {
  const probes = tally.ownProbes(member);
  const missed = probes.slice(probes.map(({ outcome }) => outcome === "silent").lastIndexOf(false) + 1);
  // A host whose agent is stopped refuses connections.
  if (missed.length < 3 || !missed.some(({ over }) => over === "tcp")) return false;
  return tally.isDoubted(member) && tally.othersAnswering([member], "udp") > 0;
}
