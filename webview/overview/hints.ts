/**
 * Supplies the dashboard's wording to `makeReport`. The report is the same on the command line and in the dashboard,
 * but its advice has to fit the place: the dashboard has buttons instead of flags, and its headline should call the
 * sides of a merge what the picture calls them. These `Hints` change only words, never a status. Pure.
 */
import { distinctProblems } from "../../engine/view/members/poolFacts.ts";
import type { Remediation } from "../../engine/view/separation/runbookPage.ts";
import type { Hints } from "../../engine/view/report/inputs.ts";
import type { WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
import { t } from "../l10n.ts";
import { groupsOf, hasLeft } from "./picture/groups.ts";

/**
 * `remediation` has the cluster's runbooks and saved firewall rules. It is undefined while the page shows a past
 * moment.
 */
export function pageHints(whole: WholeCluster, remediation?: Remediation): Hints {
  const [toSettle = t`Open a check to see what is missing.`] = connectionNotes(whole);
  return {
    leader: t`this needs an answer from a server, on its RPC port or through an agent's API`,
    wan: t`this needs a server's WAN port, or its API`,
    network: t`a health check pings the members, to find blocked ports and links`,
    toSettle: [{ text: toSettle }],
    isWatching: true,
    // "" offers to open ports with a button instead of a command. Undefined makes no such offer: for a past moment,
    // or while a runbook is separating pools, when closed ports may be intended.
    openPorts: remediation === undefined || remediation.isSeparating ? undefined : "",
    blocks: remediation?.blocks,
    sides: sideNames(whole),
  };
}

/** A message with advice for each error, such as a timeout or a wrong key, that keeps Lanekeeper from reading a pool. */
export function connectionNotes({ pools }: WholeCluster): string[] {
  return pools
    .flatMap(({ view }) => distinctProblems(view))
    .map(({ message, advice }) => t`${message} ${advice}`);
}

/**
 * The titles of the picture's two boxes, such as `["prod", "dev"]`, if a pool holds (or may hold) two merged
 * clusters. Empty if there aren't exactly two sides, if the cluster's pools are divided differently, or if a side has
 * no name.
 */
function sideNames({ pools }: WholeCluster): string[] {
  const mixed = pools.filter(({ view }) => view.edges.some(({ expected }) => !expected));
  const divided = mixed.length > 0 ? mixed : pools.filter(({ view }) => view.census?.question !== undefined);

  const [sides = [], ...others] = divided
    .map((pool) =>
      groupsOf(pool)
        .filter((group) => !hasLeft(group) && group.by !== "unplaced" && group.by !== "split")
        .filter(({ by, view }) => by !== "datacenter" || view.info.plane === "lan"),
    )
    .filter((groups) => groups.length > 1);

  const isOnlyPair =
    sides.length === 2 && others.flat().every(({ key }) => sides.some((side) => side.key === key));
  return isOnlyPair ? sides.map(({ title }) => title) : [];
}
