/**
 * Sets aside what the old name of a rebuilt server causes. Raft is whole without it, so it is neither a failed server
 * nor a shared address. Only its own pool reads Raft, but the WAN pool lists it too.
 */
import { raftProductOf } from "../../base/products.ts";
import { isKind } from "../../view/kinds/problemKinds.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import type { RebuiltServer } from "../../view/pool/raft.ts";
import { fullName } from "../../view/kinds/subject.ts";
import { fullNamesIn, homeOf, type Gathered, type Reason } from "../reason.ts";

const SIGNS_OF_OLD_NAME = ["failed", "renamed", "sharedAddress"] as const;

export interface Retired extends RebuiltServer {
  readonly cluster: string;
  readonly reasons: readonly Reason[];
}

/** Those whose old name is still in the way. One that has left is so only where Raft drops its successor for it. */
export function retiredIn({ reasons, survey }: Gathered): Retired[] {
  const all = survey.servers.flatMap(({ cluster, rebuilt = [] }) =>
    rebuilt.map((each) => ({ ...each, cluster })),
  );
  const byName = new Map(all.map((each) => [fullName(each.name, each.cluster), each]));
  const successors = all.map(({ successor, cluster }) => fullName(successor, cluster));

  const isSignOf = (old: string, reason: Reason): boolean => {
    const names = isKind(reason, ...SIGNS_OF_OLD_NAME) ? fullNamesIn(reason, homeOf(survey)) : [];
    return names.includes(old) && names.every((name) => byName.has(name) || successors.includes(name));
  };
  return [...byName]
    .map(([old, server]) => ({ ...server, reasons: reasons.filter((reason) => isSignOf(old, reason)) }))
    .filter((server) => server.reasons.length > 0 || raftProductOf(survey.kind).raft.removesByAddress);
}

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
