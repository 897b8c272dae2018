/** Follows a member from one moment of a cluster to the next. */
import type { WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
import { memberName, type MemberId } from "../../engine/view/pool/poolView.ts";

/** Undefined if the member is gone, also if a newcomer has its row now. */
export function rowAfter(before: WholeCluster, now: WholeCluster, row: MemberId): MemberId | undefined {
  const place = before.placeOf(row);
  const view = [...now.pools.map((pool) => pool.view), ...now.forwarded].find(
    ({ info }) => info.id === place.view.info.id,
  );
  const isSame =
    view !== undefined &&
    place.id < view.count &&
    memberName(view, place.id) === memberName(place.view, place.id);
  return isSame ? now.rowOf(place) : undefined;
}
