/** What the addresses that the user gave say about a pool without Raft. */
import { formatAddress } from "../../base/address.ts";
import { hasForceLeave, hasRaft } from "../../base/products.ts";
import { isPresent } from "../../diagnose/evidence/member.ts";
import type { Signal } from "../../diagnose/evidence/signals.ts";
import { peerCount, type Seen } from "../../view/seen.ts";
import { isTransient } from "../client/connection/problems.ts";
import type { Results, Seed } from "./results.ts";

/** The seeds at which no member runs or answers. If no seed is a member's own address, they are tunnels or balancers. */
function missingSeeds(results: Results): Seed[] {
  const running = runningAt(results);
  if (hasRaft(results.kind) || !results.target.seeds.some((seed) => running.has(formatAddress(seed))))
    return [];

  const silent = results.exchanges.flatMap(({ request: { to }, problem }) =>
    to.name === "" && problem !== undefined && isTransient(problem) ? to.endpoint.text : [],
  );
  return results.target.seeds.filter(
    (seed) => silent.includes(formatAddress(seed)) && !running.has(formatAddress(seed)),
  );
}

/** The seeds whose silence is no gap in the check: missing peers are reported, and a host name needs only one answer. */
export function excusedSeeds(results: Results): string[] {
  const ofNames = results.target.seeds.filter(({ oneOf }) => oneOf !== undefined && results.lists.length > 0);
  return [...missingSeeds(results), ...ofNames].map(formatAddress);
}

export function missingSignals(results: Results): Signal[] {
  const missing = missingSeeds(results);

  // Serf lists its dead as failed, but soon without their addresses.
  const isRemembered = hasForceLeave(results.kind);
  if (isRemembered && missing.length <= results.members.filter(({ state }) => state === "failed").length)
    return [];

  return missing.map(({ ip, port, oneOf }) => {
    if (oneOf !== undefined) return { kind: "silentAddress", host: oneOf, ip };

    const sharesHost = results.target.seeds.some((other) => other.ip === ip && other.port !== port);
    return {
      kind: "missing",
      member: sharesHost ? formatAddress({ ip, port }) : ip,
      ip,
      port,
      isGone: !isRemembered,
    };
  });
}

export function countPeers(results: Results): Seen["peers"] {
  const running = runningAt(results);
  const named = results.target.seeds.filter((seed) => running.has(formatAddress(seed))).length;
  return peerCount(results.kind, named, running.size - named);
}

function runningAt({ members }: Results): Set<string> {
  return new Set(members.filter(isPresent).map(formatAddress));
}
