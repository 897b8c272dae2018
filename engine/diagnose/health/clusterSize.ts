/** How many servers a cluster is meant to have. Nothing in gossip says so, and servers get replaced. */
import type { HealthMember } from "../evidence/signals.ts";

/** What a whole member list has of one cluster's servers. */
interface ListedServers {
  readonly running: readonly HealthMember[];
  readonly gone: readonly HealthMember[];
  /** How many are gone with their vote, and how many without one. */
  readonly failed: number;
  readonly left: number;
  /** Their `bootstrap_expect`; 0 if unknown. */
  readonly expected: number;
}

/** Normally odd, and at least `expected`. It is 0 while servers are being replaced, when any number is fine. */
export function intendedSize(servers: ListedServers): number {
  if (isReplacing(servers) || isTakenOver(servers)) return 0;
  const { failed, left, expected } = servers;
  const running = servers.running.length;

  // Three or five run, or just as many as expected. Those that are gone were replaced.
  if (isUsualSize(running, expected)) return Math.max(running, expected);

  // Two run, and one has left: they were three.
  const voters = running + failed;
  if (voters % 2 === 0) return Math.max(expected, voters + Math.min(1, left));

  // One runs, and two have left.
  if (voters === 1 && left >= 2 && expected === 0) return 3;

  return Math.max(expected, voters);
}

function isUsualSize(count: number, expected: number): boolean {
  return (count >= 3 && count % 2 === 1) || (expected > 1 && count === expected);
}

/** Whether this many servers leave no place to fill. */
export function isFullSet(count: number, expected: number): boolean {
  return count >= expected && isUsualSize(count, expected);
}

/** A rolling replacement briefly has one extra server, and all departures predate the newest server. */
function isReplacing({ running, gone, expected }: ListedServers): boolean {
  const newestMs = Math.min(...running.map(({ ageMs = Infinity }) => ageMs));
  return (
    running.length >= Math.max(3, expected) &&
    gone.every(({ forMs = Infinity }) => forMs > newestMs) &&
    newestMs < Infinity
  );
}

/** Whether a full set of new servers joined a full set of old ones, and only old ones have left since. */
function isTakenOver({ running, gone, expected }: ListedServers): boolean {
  const isOld = ({ ageMs }: HealthMember): boolean => ageMs === undefined;
  const old = running.filter(isOld).length;
  const isWhole = (count: number): boolean => count >= Math.max(3, expected);
  return (
    isWhole(running.length - old) &&
    isWhole(old + gone.length) &&
    gone.every((server) => isOld(server) && server.state === "left")
  );
}
