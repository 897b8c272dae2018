/** Finds networks whose members have all failed together, unlike clients that were terminated here and there. */
import { networkBase, subnetOf } from "../../base/address.ts";
import { isGone } from "../../view/members/memberStates.ts";
import { clusterName, isPresent, isServer } from "../evidence/member.ts";
import type { HealthMember, States } from "../evidence/signals.ts";
import { replacedClients } from "./replacedClients.ts";

export interface FailedNetwork {
  /** Such as `10.1.3.0/24`. */
  readonly range: string;
  readonly members: readonly HealthMember[];
}

/** A network in which no member runs any more. */
interface EmptyNetwork extends FailedNetwork {
  readonly reason: "outage" | "scaledDown" | "chance";
}

/** A zone is often a /20, and a site a /16. The widest comes first. Nothing smaller than a subnet counts. */
const IPV4_PREFIXES = [16, 20, 22];
/** Members that went this long before the last one, ms, did so for another reason. */
const TOGETHER_MS = 120_000;
const LOST_MIN = 2;
const CHANCE_MAX = 0.05;

export function failedNetworks({ members }: Pick<States, "members">): FailedNetwork[] {
  return emptyNetworks(members).filter(
    (network) =>
      network.reason === "outage" &&
      network.members.filter((each) => !replacedClients(members).has(each)).length >= LOST_MIN,
  );
}

export function emptyNetworks(members: readonly HealthMember[]): EmptyNetwork[] {
  if (!members.some(hasFailed)) return [];

  // Failed members of another cluster are left over from a merge.
  const present = members.filter((member) => member.ip !== "" && isPresent(member));
  const clusters = new Set(present.map(clusterName));
  const gone = members.filter((one) => one.ip !== "" && isGone(one.state) && clusters.has(clusterName(one)));
  const lostInPool = gone.filter(isLost).length;

  // Each member that is gone belongs to the widest range around it in which none runs.
  const subnets = new Set(present.map(({ ip }) => subnetOf(ip)));
  const inhabited = new Set([...subnets].flatMap(rangesAround));
  const byRange = Map.groupBy(gone, ({ ip }) =>
    rangesAround(subnetOf(ip)).find((each) => !inhabited.has(each)),
  );
  byRange.delete(undefined);

  return [...byRange.values()].map((inRange) => {
    const last = lastToGo(inRange);
    const lost = last.filter(isLost);
    const network = { range: smallestRange(lost), members: lost };

    // Of 20 clients, 11 failed and 9 left. Their leaves got through, so the network worked.
    const left = last.length - lost.length;
    if (left >= last.length / 4 && !lost.some(isServer)) return { ...network, reason: "scaledDown" };

    // Where a third of all clients were terminated, some network of two is empty by chance.
    const lostElsewhere = lostInPool - inRange.filter(isLost).length;
    const chance = (lostElsewhere / (lostElsewhere + present.length)) ** lost.length;
    const isUnlikely = chance * (subnets.size + byRange.size) < CHANCE_MAX;
    return {
      ...network,
      reason: isUnlikely && lost.length >= LOST_MIN && lost.some(hasFailed) ? "outage" : "chance",
    };
  });
}

function hasFailed({ state }: HealthMember): boolean {
  return state === "failed";
}

/** A client that left was stopped on purpose, but Autopilot also marks a server that crashed as left. */
function isLost(gone: HealthMember): boolean {
  return hasFailed(gone) || isServer(gone);
}

/** The member that was lost last, and all that went at about that time or later. */
function lastToGo(gone: readonly HealthMember[]): HealthMember[] {
  const lastMs = gone
    .filter(isLost)
    .reduce((least, { forMs = Infinity }) => Math.min(least, forMs), Infinity);
  return gone.filter(({ forMs = Infinity }) => forMs <= lastMs + TOGETHER_MS);
}

/** The ranges that contain a subnet, from the widest to the subnet itself. */
function rangesAround(subnet: string): string[] {
  if (subnet.includes(":")) return [subnet];
  const [base = ""] = subnet.split("/");
  return [...IPV4_PREFIXES.map((bits) => `${networkBase(base, bits)}/${bits}`), subnet];
}

function smallestRange(members: readonly HealthMember[]): string {
  const [first = [], ...others] = [...new Set(members.map(({ ip }) => subnetOf(ip)))].map(rangesAround);
  return first.findLast((range) => others.every((ranges) => ranges.includes(range))) ?? "";
}
