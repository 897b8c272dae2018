/**
 * Finds what a merge of two clusters with one datacenter name leaves behind once they are blocked. Autopilot marks the
 * other cluster's servers as left in the LAN pool, so the datacenter looks whole. But the WAN pool still has them as failed,
 * and joins them again as soon as the block is lifted.
 */
import { listed, msg } from "../../base/message.ts";
import { leadershipOf } from "../../view/cluster/survey.ts";
import { stateAt, type WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { withoutDatacenter } from "../../view/kinds/subject.ts";
import { shownDatacenter } from "../../view/members/datacenters.ts";
import { idsWith, memberName, stateCode } from "../../view/pool/poolView.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import type { Gathered, Reason } from "../reason.ts";

/** A single one is more likely a server that was replaced. */
const STRAYS_MIN = 2;

/** None if a merge is remembered, or servers are missing: those reasons say more. */
export function straysInWan({ reasons, survey }: Gathered, cluster: WholeCluster): Reason[] {
  const view = cluster.pools.find((pool) => pool.view.info.plane === "wan" && !pool.isStale)?.view;
  if (view === undefined || reasons.some(({ merge }) => merge !== undefined)) return [];

  const failed = idsWith(view, view.columns.state, stateCode("failed")).filter((id) =>
    cluster.otherPlaces({ view, id }).some((place) => stateAt(place) === "left"),
  );
  return [...Map.groupBy(failed, (id) => shownDatacenter(view, id))].flatMap(([name, ids]): Reason | [] => {
    const { running = 0, size = Infinity, leader } = leadershipOf(name, survey);
    const retired = survey.servers.flatMap((each) => (each.cluster === name && each.retired) || []);
    const strays = ids
      .map((id) => memberName(view, id))
      .filter((each) => !retired.includes(each) && !retired.includes(withoutDatacenter(each, [name])))
      .toSorted(compareNames);
    if (!leader || running < size || strays.length < STRAYS_MIN) return [];

    return {
      kind: "gap",
      subject: { kind: "datacenter", name },
      effect: { check: "merges", status: "warning" },
      label: msg`former servers in the WAN pool`,
      sentence: msg`The WAN pool keeps trying to reach ${listed(strays)}, although ${name} no longer counts them among its servers.`,
      step: [
        {
          text: msg`If they are another cluster's, keep the firewall rules between the two until you have force-left them in the WAN pool too.`,
        },
      ],
    };
  });
}
