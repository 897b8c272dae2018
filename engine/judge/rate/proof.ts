/**
 * What must have been read before a cluster is called well: its members, that it hasn't merged, its leader, its rings, and
 * its other datacenters. Pings, votes, and the other datacenters' clients are optional.
 */
import { hasWanPool } from "../../base/products.ts";
import { leadershipOf, ownServers, type Survey } from "../../view/cluster/survey.ts";
import type { Check } from "../../view/kinds/reportParts.ts";
import { isLeaderNamed, isLeaderRead } from "../../view/pool/raft.ts";
import type { CheckRow } from "../../view/report/report.ts";

/** The rows that lack their proof. */
export function unprovedRows(
  rows: readonly CheckRow[],
  survey: Survey,
  isListRead: boolean,
  isWanOff: boolean,
): Check[] {
  const isProved = ({ check, status }: CheckRow): boolean => {
    switch (check) {
      case "members":
        return isListRead && status !== "unchecked";
      case "leader":
        return (
          status !== "unchecked" &&
          ownServers(survey).every(isLeaderRead) &&
          unlistedLeader(survey) === undefined
        );
      case "wan":
        return isWanOff || areOtherDatacentersRead(survey);
      case "merges":
      case "rings":
        return status !== "unchecked";
      case "servers":
      case "network":
        return true;
    }
  };
  return rows.filter((row) => !isProved(row)).map(({ check }) => check);
}

/** The address of a leader that no listed server has. So it is just after a merge, until the agent hears of that. */
export function unlistedLeader(survey: Survey): string | undefined {
  return ownServers(survey).find(({ leader = "", running = 0 }) => running > 0 && !isLeaderNamed(leader))
    ?.leader;
}

/** Each must have its servers listed or, where no list can be read, a leader that answers. Nomad's pool lists all regions. */
function areOtherDatacentersRead(survey: Survey): boolean {
  const { kind, planes, federated, remote } = survey;
  if (!hasWanPool(kind) || planes.includes("wan")) return true;

  const isListed = (name: string): boolean =>
    federated?.datacenters.some((each) => each.name === name && each.unread === undefined) === true;
  return (
    federated !== undefined &&
    remote.every((name) => isListed(name) || leadershipOf(name, survey).proof === "reached")
  );
}
