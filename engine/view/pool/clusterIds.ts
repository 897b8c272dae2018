/**
 * The ID that a Consul or Nomad cluster keeps in its Raft data. It tells two clusters apart that have the same name,
 * such as a staging and a production dc1, and so reveals that they have merged or that a cluster's data was replaced.
 *
 * Different IDs prove that there are two clusters, but equal IDs don't prove that there is one. After two Raft clusters
 * merge, the overwritten one soon has the other's ID, and so has a cluster that was restored from another's snapshot.
 * IDs are compared only within one datacenter or region; fields named `cluster` hold its name.
 */

/** Consul's trust domain, or the IDs of Nomad's keys. Nomad rotates its keys, so it may have several. Never empty. */
export type ClusterId = readonly string[];

/** The IDs that were read through one agent's API, and from the servers of its datacenter or region. */
export interface IdReading {
  readonly cluster: string;
  /** What the agent itself answers. A client gives that of one of its servers. */
  readonly own: ClusterId | undefined;
  /** Only in Nomad: the Raft index at which the keys in `own` last changed. */
  readonly keysIndex?: number | undefined;
  /** The running servers. `id` is undefined for a server whose ID wasn't read. */
  readonly servers: readonly { readonly name: string; readonly id: ClusterId | undefined }[];
}

/** A cluster that was seen earlier, and those of its members that run in this pool now. */
export interface EarlierCluster {
  readonly name: string;
  readonly id: ClusterId;
  readonly nodeIds: readonly string[];
}

/**
 * How a datacenter or region differs from when Lanekeeper saw it earlier: it has another ID, or members of other
 * clusters.
 */
export interface Surprise {
  readonly cluster: string;
  /** What is remembered of this datacenter or region. */
  readonly own: EarlierCluster;
  /** The other clusters whose members run here. */
  readonly others: readonly EarlierCluster[];
  /** The ID that it has now, if that isn't the remembered one, and the cluster that is known to have that ID. */
  readonly changed?: { readonly to: ClusterId; readonly owner: string | undefined };
}

/**
 * Names what the user agrees to by accepting a surprise: the members of other clusters, and the new ID. The result
 * changes when another foreign member arrives, but not when the cluster's own members come and go.
 */
export function changeOf({ cluster, others, changed }: Surprise): string {
  const foreign = others.flatMap(({ nodeIds }) => nodeIds).sort();
  return JSON.stringify([cluster, foreign, changed?.to]);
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
