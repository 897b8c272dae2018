/** Finds networks whose members have all failed together, unlike clients that were terminated here and there. */
import { networkBase, subnetOf } from "../../base/address.ts";
import { groupBy } from "../../base/collections.ts";
import { clusterName, isPresent, isServer } from "../evidence/member.ts";
import type { HealthMember, States } from "../evidence/signals.ts";

export interface FailedNetwork {
  /** Such as `10.1.3.0/24`. */
  readonly range: string;
  readonly members: readonly HealthMember[];
}

/** A zone is often a /20, and a site a /16. The widest comes first. Nothing smaller than a subnet counts. */
const IPV4_PREFIXES = [16, 20, 22];
/** Members that failed this long before the last one, ms, did so for another reason. */
const TOGETHER_MS = 120_000;
/** Where clients are terminated all the time, some small network is empty by chance. */
const CHANCE_MAX = 0.05;

export function failedNetworks({ members }: Pick<States, "members">): FailedNetwork[] {
  if (!members.some(({ state }) => state === "failed")) return [];
  const present = members.filter((member) => member.ip !== "" && isPresent(member));
  const clusters = new Set(present.map(clusterName));
  // Clients that left were stopped on purpose. Failed members of another cluster are left over from a merge.
  const gone = members.filter(
    (member) =>
      (member.state === "failed" || (member.state === "left" && isServer(member))) &&
      member.ip !== "" &&
      clusters.has(clusterName(member)),
  );
  if (gone.length < 2) return [];
  const subnets = new Set(present.map(({ ip }) => subnetOf(ip)));
  const inhabited = new Set([...subnets].flatMap(rangesAround));
  const emptied = groupBy(gone, ({ ip }) => rangesAround(subnetOf(ip)).find((each) => !inhabited.has(each)));
  emptied.delete(undefined);
  return [...emptied.values()].flatMap((all) => {
    const lastMs = all.reduce((least, { forMs = Infinity }) => Math.min(least, forMs), Infinity);
    const together = all.filter(({ forMs = Infinity }) => forMs <= lastMs + TOGETHER_MS);
    const goneElsewhere = gone.length - all.length;
    const chance = (goneElsewhere / (goneElsewhere + present.length)) ** together.length;
    const isOutage = together.length >= 2 && together.some(({ state }) => state === "failed");
    return isOutage && chance * (subnets.size + emptied.size) < CHANCE_MAX
      ? [{ range: smallestRange(together), members: together }]
      : [];
  });
}

/** The ranges that contain a subnet, from the widest to the subnet itself. */
function rangesAround(subnet: string): string[] {
  if (subnet.includes(":")) return [subnet];
  const [base = ""] = subnet.split("/");
  return [...IPV4_PREFIXES.map((bits) => `${networkBase(base, bits)}/${bits}`), subnet];
}

function smallestRange(members: readonly HealthMember[]): string {
  const [first = [], ...others] = [...new Set(members.map(({ ip }) => subnetOf(ip)))].map(rangesAround);
  return first.filter((range) => others.every((ranges) => ranges.includes(range))).at(-1) ?? "";
}
