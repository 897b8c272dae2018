/** What the addresses that the user gave say about a pool without Raft. */
import { formatAddress } from "../../base/address.ts";
import { hasForceLeave, hasRaft } from "../../base/products.ts";
import { isPresent } from "../../diagnose/evidence/member.ts";
import type { Signal } from "../../diagnose/evidence/signals.ts";
import type { Refused } from "../../view/kinds/kindRow.ts";
import { refusedIn } from "../../view/members/namedPeers.ts";
import { peerCount, type Survey } from "../../view/cluster/survey.ts";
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

/** The seeds that refuse our label or key and run in no list, while the pool accepts it at a member's own address. */
function refusingSeeds(results: Results): { readonly seed: Seed; readonly refuses: Refused }[] {
  const running = runningAt(results);
  const accepting = results.target.seeds.filter((seed) =>
    results.lists.some(({ from }) => from === formatAddress(seed) && running.has(from)),
  );
  if (hasRaft(results.kind)) return [];

  return results.target.seeds.flatMap((seed) => {
    const address = formatAddress(seed);
    const asked = results.exchanges.filter(({ request: { to } }) => to.endpoint.text === address);
    const refuses = refusedIn(asked.find(({ problem }) => problem !== undefined)?.problem);
    const isLikePeer = accepting.some(
      ({ ip, port }) => port === seed.port || (ip === seed.ip && accepting.length > 1),
    );
    const isOut = !running.has(address) && !asked.some(({ list }) => list !== undefined);
    return refuses !== undefined && isLikePeer && isOut ? { seed, refuses } : [];
  });
}

export function refusingAddresses(results: Results): string[] {
  return refusingSeeds(results).map(({ seed }) => formatAddress(seed));
}

export function refusalSignals(results: Results): Signal[] {
  return refusingSeeds(results).map(({ seed, refuses }) => ({
    kind: "refusingPeer",
    member: nameOfSeed(seed, results),
    refuses,
  }));
}

function nameOfSeed({ ip, port }: Seed, { target }: Results): string {
  const sharesHost = target.seeds.some((other) => other.ip === ip && other.port !== port);
  return sharesHost ? formatAddress({ ip, port }) : ip;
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

    return {
      kind: "missing",
      member: nameOfSeed({ ip, port }, results),
      ip,
      port,
      isGone: !isRemembered,
    };
  });
}

export function countPeers(results: Results): Survey["peers"] {
  const running = runningAt(results);
  const named = results.target.seeds.filter((seed) => running.has(formatAddress(seed))).length;
  return peerCount(results.kind, named, running.size - named);
}

function runningAt({ members }: Results): Set<string> {
  return new Set(members.filter(isPresent).map(formatAddress));
}
