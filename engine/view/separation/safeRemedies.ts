/**
 * Decides whether firewall rules are safe to offer for a pool right now. They aren't if the servers of two merged pools
 * may share one Raft cluster (`forbidsCut`). The dashboard's buttons and `engine/remediate` both ask here.
 */
import { countedKind, forbidsCut } from "../kinds/findingKinds.ts";
import { t } from "../../base/message.ts";
import { isRingView } from "../members/ringRoles.ts";
import { isReadFromMemory, type FindingRow, type PoolView } from "../pool/poolView.ts";
import { isIncomplete } from "../members/poolFacts.ts";

/**
 * Whether to offer firewall rules as the next step for a merge. That takes a complete member list: one that is
 * filtered, for example by ACLs, may hide members that keep the pools together.
 */
export function isIsolationNext(view: PoolView, finding: FindingRow): boolean {
  return finding.mayCut === true && !isIncomplete(view);
}

/**
 * Whether a finding gets a button for firewall rules. Pools of Loki, Mimir or Tempo (rings) never do, because they are
 * separated with gossip labels. A merge of two pools needs `mayCut`, which says that cutting is the first step, except
 * in built-in test clusters, which have no Raft to read.
 */
export function offersRules(view: PoolView, finding: FindingRow | undefined): boolean {
  // The finding may be a remembered one, which the view no longer has.
  if (isRingView(view) || [...view.findings, ...(finding ? [finding] : [])].some(forbidsCut)) return false;
  return (
    finding === undefined ||
    countedKind(finding) !== "pools" ||
    finding.mayCut === true ||
    isReadFromMemory(view)
  );
}

/**
 * Short advice to back up Raft's data folder, for places that are too small for the command. "" unless the servers of
 * two merged pools may share one Raft cluster.
 */
export function copyNotice({ findings }: { readonly findings: readonly Pick<FindingRow, "kind">[] }): string {
  return findings.some(({ kind }) => kind === "raft")
    ? t`Copy Raft's folder on every server, now: minutes count. The overview has the command.`
    : "";
}
