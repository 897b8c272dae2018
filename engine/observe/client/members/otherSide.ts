/**
 * The members that a merge has brought into the pool. Once the sides are apart, their lists are another cluster's, so none
 * of them may stand in for the member that the user has named. The merge's finding is gone by then, so they are remembered.
 */
import { hasTwoSides } from "../../../view/kinds/findingKinds.ts";
import type { FindingRow, MemberId } from "../../../view/pool/poolView.ts";
import { mayBeOnePool } from "../../../view/separation/declaredPools.ts";
import type { ViewBuilder } from "./viewBuilder.ts";

/** Members that are still in the pool this long after the merge's finding has gone belong there. */
const ACCEPTED_MS = 600_000;

export class OtherSide {
  /** By `ip:port`. */
  private readonly members = new Map<string, MemberId>();
  private merge: FindingRow | undefined;
  private foundAtMs = 0;

  has(address: string): boolean {
    return this.members.has(address);
  }

  /** `own` is the member that the user has named. */
  renew(nowMs: number, viewBuilder: ViewBuilder, own: MemberId | undefined): void {
    const merge = viewBuilder.get("findings").find(isUnwanted);
    if (merge === undefined) {
      if (nowMs - this.foundAtMs >= ACCEPTED_MS) this.forgetPresent(viewBuilder);
      return;
    }

    this.foundAtMs = nowMs;
    const ownSide = merge.sides?.find(({ members }) => members.includes(own ?? -1));
    if (merge === this.merge || ownSide === undefined) return;

    // A finding has only the members that run, so those of an earlier one are kept.
    this.merge = merge;
    for (const id of merge.sides?.flatMap(({ members }) => members) ?? [])
      this.members.set(viewBuilder.address(id), id);
    for (const id of ownSide.members) this.members.delete(viewBuilder.address(id));
  }

  private forgetPresent(viewBuilder: ViewBuilder): void {
    for (const [address, id] of this.members)
      if (viewBuilder.state(id) === "alive") this.members.delete(address);
  }
}

/** A merge that the user may call one pool doesn't count: an observer isn't told of that answer. */
function isUnwanted(finding: FindingRow): boolean {
  return hasTwoSides(finding) && finding.certainty !== "possible" && !mayBeOnePool(finding);
}
