/** Translates between a member of a cluster's pool and the plain data by which pages and menus name it. */
import type { ChosenMember } from "../separation/commandSheet.ts";
import type { MemberRef, WholeCluster } from "./wholeCluster.ts";

export function toChosen({ view, id }: MemberRef): ChosenMember {
  return { poolId: view.info.id, member: id };
}

/** Leaves out those whose pool is no longer read. */
export function placesOfChosen(whole: WholeCluster, chosen: readonly ChosenMember[]): MemberRef[] {
  const views = [...whole.pools.map((pool) => pool.view), ...whole.forwarded];
  return chosen.flatMap(({ poolId, member: id }) => {
    const view = views.find(({ info }) => info.id === poolId);
    return view === undefined || id >= view.count ? [] : { view, id };
  });
}
