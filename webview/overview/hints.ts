/** The report's words for a page: the picture's names, and buttons instead of flags. Pure. */
import { distinctProblems } from "../../engine/view/members/poolFacts.ts";
import type { Remediation } from "../../engine/view/separation/runbookPage.ts";
import type { Hints } from "../../engine/view/report/inputs.ts";
import type { WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
import { t } from "../l10n.ts";
import { groupsOf, hasLeft } from "./picture/groups.ts";

/** Without `remediation`, the page shows a past moment. */
export function pageHints(whole: WholeCluster, remediation?: Remediation): Hints {
  const [toSettle = t`Open a check to see what is missing.`] = connectionNotes(whole);
  return {
    leader: t`this needs an answer from a server, on its RPC port or through an agent's API`,
    wan: t`this needs a server's WAN port, or its API`,
    network: t`a health check pings the members, to find blocked ports and links`,
    toSettle: [{ text: toSettle }],
    toWait: [{ text: t`If it lasts, read the logs of those agents.` }],
    // The page has a button in place of the command.
    openPorts: remediation === undefined || remediation.isSeparating ? undefined : "",
    blocks: remediation?.blocks,
    sides: sideNames(whole),
  };
}

/** What keeps Lanekeeper from reading the cluster's pools. */
export function connectionNotes({ pools }: WholeCluster): string[] {
  return pools
    .flatMap(({ view }) => distinctProblems(view))
    .map(({ message, advice }) => t`${message} ${advice}`);
}

/** The two boxes into which a pool is divided. None if that is ambiguous, or they have no names. */
function sideNames({ pools }: WholeCluster): string[] {
  const mixed = pools.filter(({ view }) => view.edges.some(({ expected }) => !expected));
  const divided = mixed.length > 0 ? mixed : pools.filter(({ view }) => view.census?.question !== undefined);

  const [sides = [], ...others] = divided
    .map((pool) =>
      groupsOf(pool)
        .filter((group) => !hasLeft(group) && group.by !== "unplaced" && group.by !== "split")
        .filter(({ by, view }) => by !== "datacenter" || view.info.poolType === "lan"),
    )
    .filter((groups) => groups.length > 1);

  const isOnlyPair =
    sides.length === 2 && others.flat().every(({ key }) => sides.some((side) => side.key === key));
  return isOnlyPair && !sides.some(({ isUnnamed }) => isUnnamed) ? sides.map(({ title }) => title) : [];
}
