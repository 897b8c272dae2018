/** A large share of a datacenter's clients has failed. A few are what autoscaling leaves behind. */
import { msg } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import { compareNames } from "../../view/nameOrder.ts";
import { fullestWindow } from "../evidence/arrivals.ts";
import { clusterName, isClient, isPresent, isServer } from "../evidence/member.ts";
import type { HealthMember } from "../evidence/signals.ts";
import type { Found } from "../model/detector.ts";
import { hasSettled } from "./down.ts";
import { emptyNetworks } from "./failedNetworks.ts";
import type { Tally } from "../model/tally.ts";

const FAILED_MIN = 5;
const SHARE_MIN = 1 / 3;
/** Consul lists a failed client for 72 hours, so only those count that failed within this time of each other, ms. */
const WAVE_MS = 600_000;

export function clientsDown(tally: Tally): Found[] {
  if (!hasWanPool(tally.pool.kind) || tally.pool.poolType !== "lan") return [];

  return tally.all("states").flatMap(({ members, isComplete }) => {
    const failed = largestWave(failedClients(members).filter(({ name }) => !tally.explained.has(name)));
    const all = failed.length + members.filter((member) => isClient(member) && isPresent(member)).length;
    if (!isComplete || failed.length < Math.max(FAILED_MIN, SHARE_MIN * all)) return [];

    const names = failed.map(({ name }) => name).sort(compareNames);
    return {
      kind: "clientsDown",
      certainty: "likely",
      about: "",
      members: names,
      sentence: msg`${failed.length} of ${all} clients have failed.`,
      evidence: [msg`The pool lists ${tally.names(names)} as failed.`],
      toBeCertain: msg`Gossip can't tell whether they are down, out of reach, or were all terminated.`,
    };
  });
}

/** Leaves out another datacenter's clients, and groups that were scaled to zero. Gossip may have lost the tags. */
function failedClients(members: readonly HealthMember[]): HealthMember[] {
  const failed = members.filter(
    (member) => member.state === "failed" && !isServer(member) && hasSettled(member),
  );
  if (failed.length < FAILED_MIN) return [];

  const own = new Set(["", ...members.filter(isPresent).map(clusterName)]);
  const scaledDown = new Set(
    emptyNetworks(members).flatMap((each) => (each.reason === "scaledDown" ? each.members : [])),
  );
  return failed.filter((member) => own.has(clusterName(member)) && !scaledDown.has(member));
}

/** Those that had failed before the pool was first read count as one wave. */
function largestWave(failed: readonly HealthMember[]): HealthMember[] {
  return fullestWindow(failed, ({ forMs = Number.MAX_SAFE_INTEGER }) => forMs, WAVE_MS);
}
