/** Finds the member or datacenter that an accepted name stands for. */
import { withPort } from "../../base/hostPort.ts";
import { shownDatacenter } from "../../view/members/datacenters.ts";
import { runningPeers } from "../../view/members/namedPeers.ts";
import { hostOf, isRingView } from "../../view/members/ringRoles.ts";
import { fullName, whereIs, withoutDatacenter } from "../../view/kinds/subject.ts";
import { shownName, stateOf, type PoolView } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { homeOf, type Gathered } from "../reason.ts";
import { isSignOfCut } from "./acceptable.ts";

export interface MemberInList {
  readonly name: string;
  readonly datacenter: string;
  /** `name.datacenter` */
  readonly key: string;
  readonly isAlive: boolean;
}

/** A product may forget its dead, so those that only a reason names count too. */
export function listedMembers(
  { reasons, survey }: Gathered,
  cluster: WholeCluster | undefined,
): MemberInList[] {
  const named = reasons.flatMap(({ names = [], subject }) => {
    const [datacenter = homeOf(survey), other] = subject === undefined ? [] : whereIs(subject);
    return other === undefined ? names.map((name) => ({ name, datacenter, isAlive: false })) : [];
  });
  const rows = (cluster === undefined ? [] : [cluster.view]).flatMap((view) =>
    Array.from({ length: view.count }, (_, row) => ({
      name: shownName(view, row),
      datacenter: shownDatacenter(view, row) || homeOf(survey),
      isAlive: stateOf(view.columns.state[row]) === "alive",
    })),
  );

  // A missing peer goes by the address that the user gave, or by its name in the ring.
  const peers = (cluster?.pools ?? [])
    .flatMap(({ view, isStale }) => (isStale ? [] : otherNamesIn(view)))
    .map((name) => ({ name, datacenter: homeOf(survey), isAlive: true }));

  const all = [...named, ...rows, ...peers].map((each) => ({
    ...each,
    key: fullName(each.name, each.datacenter),
  }));
  return [...new Map(all.map((each) => [each.key, each])).values()];
}

function otherNamesIn(view: PoolView): string[] {
  if (!isRingView(view)) return [];
  const typed = view.named === undefined ? [] : [view.named.host, withPort(view.named.host, view.named.port)];
  return [...typed, ...runningPeers(view).flatMap(({ name, ip }) => [hostOf(name), ip])];
}

/** `srv-1` never stands for several members. It means `srv-1.ams` only if no other datacenter has that name. */
export function memberCalled(name: string, listed: readonly MemberInList[]): MemberInList | undefined {
  const [only, namesake] = listed.filter((each) => withoutDatacenter(each.name, [each.datacenter]) === name);
  return (
    listed.find((each) => each.key === name || each.name === name) ??
    (namesake === undefined ? only : undefined)
  );
}

export function datacentersOf({ reasons, survey }: Gathered): string[] {
  const cutOff = reasons.flatMap((reason) =>
    isSignOfCut(reason) && reason.subject ? whereIs(reason.subject) : [],
  );
  return [...survey.clusters, ...survey.remote, ...cutOff];
}
