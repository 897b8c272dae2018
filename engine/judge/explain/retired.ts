/**
 * Keeps the old name of a rebuilt server from being reported as a problem. Say srv-0 was rebuilt as srv-3 at the same
 * address. Gossip still lists srv-0 as failed, which looks like a dead server, or like two members with one address. But
 * Raft is complete without srv-0, so that name is "retired". So is that of a server which a watcher saw replaced or removed.
 *
 * `makeReport` drops the problems (`reasons`) about a retired name, and prints one line instead: "Retired: srv-0 was rebuilt
 * as srv-3." This is done for the whole cluster, because the WAN pool lists the old name too, and can't read Raft. The
 * `survey` summarizes what was read, including the rebuilt servers; its `cluster` fields name a datacenter.
 */
import { raftProductOf } from "../../base/products.ts";
import { isKind } from "../../view/kinds/problemKinds.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import type { RebuiltServer } from "../../view/pool/raft.ts";
import { fullName } from "../../view/kinds/subject.ts";
import { fullNamesIn, homeOf, type Gathered, type Reason } from "../reason.ts";

const SIGNS_OF_OLD_NAME = ["failed", "renamed", "sharedAddress"] as const;

export interface Retired extends Pick<RebuiltServer, "name">, Partial<Pick<RebuiltServer, "successor">> {
  readonly cluster: string;
  /** The reasons that the old name causes. */
  readonly reasons: readonly Reason[];
}

/**
 * The rebuilt servers to mention in the report: those whose old name causes a problem. For Nomad, all are returned, even if
 * srv-0 is harmlessly listed as left, because Nomad's Raft keeps dropping srv-3 for having the same address.
 */
export function retiredIn({ reasons, survey }: Gathered): Retired[] {
  const all = survey.servers.flatMap(
    ({ cluster, rebuilt = [], retired = [] }): Omit<Retired, "reasons">[] => [
      ...retired.map((name) => ({ name, cluster })),
      ...rebuilt.map((each) => ({ ...each, cluster })),
    ],
  );
  // An entry with a successor wins.
  const byName = new Map(
    all
      .toSorted((a, b) => Number(a.successor !== undefined) - Number(b.successor !== undefined))
      .map((each) => [fullName(each.name, each.cluster), each]),
  );
  const successors = all.flatMap(({ successor, cluster }) => (successor ? fullName(successor, cluster) : []));

  const isSignOf = (old: string, reason: Reason): boolean => {
    const names = isKind(reason, ...SIGNS_OF_OLD_NAME) ? fullNamesIn(reason, homeOf(survey)) : [];
    return names.includes(old) && names.every((name) => byName.has(name) || successors.includes(name));
  };
  return [...byName]
    .map(([old, server]) => ({ ...server, reasons: reasons.filter((reason) => isSignOf(old, reason)) }))
    .filter(
      ({ reasons, successor }) =>
        reasons.length > 0 || (successor && raftProductOf(survey.kind).raft.removesByAddress),
    );
}

/** Removes the reasons that the retired names cause, and takes those names out of the members that are down. */
export function withoutRetired({ reasons, survey }: Gathered, retired: readonly Retired[]): Gathered {
  const aside = retired.flatMap((each) => each.reasons);
  const names = retired.map(({ name, cluster }) => fullName(name, cluster));
  const isRetired = ({ name, cluster }: Survey["down"][number]): boolean =>
    names.includes(fullName(name, cluster || homeOf(survey)));

  return {
    reasons: reasons.filter((reason) => !aside.includes(reason)),
    survey: { ...survey, down: survey.down.filter((member) => !isRetired(member)) },
  };
}
