/** What the addresses that the user gave say about a pool that forgets its dead. */
import { formatAddress } from "../../base/address.ts";
import { hasForceLeave } from "../../base/products.ts";
import { isPresent } from "../../diagnose/evidence/member.ts";
import type { Signal } from "../../diagnose/evidence/signals.ts";
import type { Seen } from "../../view/seen.ts";
import { isTransient } from "../client/connection/problems.ts";
import type { Results, Seed } from "./results.ts";

/** The seeds at which no member runs or answers. If no seed is a member's own address, they are tunnels or balancers. */
export function missingSeeds(results: Results): Seed[] {
  if (!countPeers(results)?.named) return [];

  const running = runningAt(results);
  const silent = results.exchanges.flatMap(({ request: { to }, problem }) =>
    to.name === "" && problem !== undefined && isTransient(problem) ? to.endpoint.text : [],
  );
  return results.target.seeds.filter(
    (seed) => silent.includes(formatAddress(seed)) && !running.has(formatAddress(seed)),
  );
}

export function missingSignals(results: Results): Signal[] {
  return missingSeeds(results).map(({ ip, port, oneOf }) => {
    if (oneOf !== undefined) return { kind: "silentAddress", host: oneOf, ip };

    const sharesHost = results.target.seeds.some((other) => other.ip === ip && other.port !== port);
    return { kind: "missing", member: sharesHost ? formatAddress({ ip, port }) : ip, ip, port, isGone: true };
  });
}

export function countPeers(results: Results): Seen["peers"] {
  if (hasForceLeave(results.kind)) return undefined;

  const running = runningAt(results);
  const named = results.target.seeds.filter((seed) => running.has(formatAddress(seed))).length;
  return { named, unnamed: running.size - named };
}

function runningAt({ members }: Results): Set<string> {
  return new Set(members.filter(isPresent).map(formatAddress));
}
