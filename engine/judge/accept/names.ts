/**
 * A user can tell the health report that something is known to be absent, as in `--accept srv-1`. This file resolves such a
 * name to a member or a datacenter of the cluster. `setAside.ts` then finds the problems that the name covers.
 *
 * `Gathered` has the problems found so far (`reasons`), and a summary of what was read (`survey`). In a `WholeCluster`,
 * `pools` are the gossip pools that we read, and `view` is their combined member table. "Home" is the datacenter whose
 * address the user gave.
 */
import { shownDatacenter } from "../../view/members/datacenters.ts";
import { otherNamesIn } from "../../view/members/namedPeers.ts";
import { fullName, whereIs, withoutDatacenter } from "../../view/kinds/subject.ts";
import { shownName, stateOf } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { homeOf, type Gathered } from "../reason.ts";
import { isSignOfCut } from "./acceptable.ts";

export interface MemberInList {
  readonly name: string;
  readonly datacenter: string;
  /** The name with its datacenter, such as `srv-1.ams`. */
  readonly key: string;
  readonly isAlive: boolean;
}

/**
 * All members that an accepted name can stand for. Some products forget failed members, so this includes those that are no
 * longer in the member table, but that a problem still names.
 */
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

  // While a peer of Loki or the like is missing, it goes by the address that the user gave, or by its name in the hash
  // ring. These names are listed for the running peers too, so that an accepted one is recognized when it is back.
  const peers = (cluster?.pools ?? [])
    .flatMap(({ view, isStale }) => (isStale ? [] : otherNamesIn(view)))
    .map((name) => ({ name, datacenter: homeOf(survey), isAlive: true }));

  const all = [...named, ...rows, ...peers].map((each) => ({
    ...each,
    key: fullName(each.name, each.datacenter),
  }));
  return [...new Map(all.map((each) => [each.key, each])).values()];
}

/**
 * The one member that `name` stands for. An exact match wins. Otherwise `srv-1` means `srv-1.ams` only if no other
 * datacenter has a srv-1.
 */
export function memberCalled(name: string, listed: readonly MemberInList[]): MemberInList | undefined {
  const [only, namesake] = listed.filter((each) => withoutDatacenter(each.name, [each.datacenter]) === name);
  return (
    listed.find((each) => each.key === name || each.name === name) ??
    (namesake === undefined ? only : undefined)
  );
}

/**
 * All datacenters that an accepted name can stand for, including those that are known only for being cut off. May have
 * duplicates.
 */
export function datacentersOf({ reasons, survey }: Gathered): string[] {
  const cutOff = reasons.flatMap((reason) =>
    isSignOfCut(reason) && reason.subject ? whereIs(reason.subject) : [],
  );
  return [...survey.clusters, ...survey.remote, ...cutOff, ...(survey.federated?.unlisted ?? [])];
}
