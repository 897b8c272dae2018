/** Each member of Loki, Tempo or Mimir has its own copy of the rings. In a split they differ, so none stands for the cluster. */

/** What one member has answered. */
export interface RingCopy {
  /** The gossip address or URL that was asked. */
  readonly from: string;
  /** The running members in the same answer. */
  readonly members: readonly RingMember[];
  readonly rings: readonly CopiedRing[];
  /** Writes go by a distributor's copy. */
  readonly isOfDistributor: boolean;
  /** Its member still answers after a separation. */
  readonly isOfOtherCluster?: true;
  /** The replication factor, if its metrics have shown it. */
  readonly replicas?: number | undefined;
}

export interface RingMember {
  readonly name: string;
  readonly ip: string;
  /** Only gossip shows that. */
  readonly isSuspect?: boolean;
  /** Its product and its rings, where gossip shows them. */
  readonly system?: string;
  readonly roles?: string;
}

export interface CopiedRing {
  /** Such as `ingester`. */
  readonly role: string;
  /** Its key or its page, for people. */
  readonly from: string;
  readonly url?: string;
  readonly takesWrites: boolean;
  readonly instances: readonly RingEntry[];
  /** The instances that have unregistered in the last minutes. Only gossip has them. */
  readonly departed?: readonly RingEntry[];
}

/** An instance. It is `failed` if its heartbeats have stopped. */
export interface RingEntry {
  readonly name: string;
  readonly ip: string;
  readonly port: number;
  readonly state: "alive" | "leaving" | "failed" | "left";
  readonly zone?: string;
  readonly isJoining?: true;
  readonly hasNoTokens?: true;
}

/** What one or more sources know of a cluster's rings. */
export interface RingReadings {
  readonly ringCopies: readonly RingCopy[];
  /** The hosts that were asked, and gave no copy. A named peer that refuses us still `runs`. */
  readonly unanswered: readonly { readonly host: string; readonly runs: boolean }[];
}

/** Whether the two have no product in common. Such members were never one cluster. */
export function areOtherProducts(one: RingCopy, other: RingCopy): boolean {
  const [here = [], there = []] = [one, other].map(({ members }) =>
    members.flatMap(({ system }) => system ?? []),
  );
  return here.length > 0 && there.length > 0 && !there.some((system) => here.includes(system));
}

export const NO_RINGS: RingReadings = { ringCopies: [], unanswered: [] };
