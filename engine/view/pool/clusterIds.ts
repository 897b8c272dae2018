/**
 * What tells two clusters with one name apart: the ID that each keeps in its Raft data.
 *
 * Only a difference proves something. The loser of a merge soon has the winner's ID, and so has a cluster that was
 * restored from another's snapshot. IDs are compared only within one datacenter or region.
 */

/** Consul's trust domain, or the IDs of Nomad's keys. Nomad rotates its keys, so it may have several. Never empty. */
export type ClusterId = readonly string[];

/** The IDs that were read through one agent's API, and from the servers of its datacenter or region. */
export interface IdReading {
  readonly cluster: string;
  /** What the agent itself answers. A client gives that of one of its servers. */
  readonly own: ClusterId | undefined;
  /** The running servers. One without an ID wasn't tested. */
  readonly servers: readonly { readonly name: string; readonly id: ClusterId | undefined }[];
}

/** A cluster that was seen earlier, and those of its members that run in this pool now. */
export interface EarlierCluster {
  readonly name: string;
  readonly id: ClusterId;
  readonly nodeIds: readonly string[];
}

/** How a datacenter or region differs from what is remembered of it. */
export interface Surprise {
  readonly cluster: string;
  readonly own: EarlierCluster;
  /** The other clusters whose members run here. */
  readonly others: readonly EarlierCluster[];
  /** The ID that it has now, if that isn't the remembered one, and the cluster that is known to have that ID. */
  readonly changed?: { readonly to: ClusterId; readonly owner: string | undefined };
}

export function isSameId(a: ClusterId, b: ClusterId): boolean {
  return a.some((key) => b.includes(key));
}

/** Whether any two of the IDs differ. */
export function areSeveral(ids: readonly (ClusterId | undefined)[]): boolean {
  const known = ids.filter((id) => id !== undefined);
  return known.some((a) => known.some((b) => !isSameId(a, b)));
}

/** Enough of an ID to recognize it, such as `3f2a9c1e`. */
export function shortId([first = ""]: ClusterId): string {
  return first.slice(0, 8);
}

export function idsIn(
  answers: readonly { readonly ids?: IdReading | undefined }[] = [],
): IdReading | undefined {
  return answers.find(({ ids }) => ids !== undefined)?.ids;
}
