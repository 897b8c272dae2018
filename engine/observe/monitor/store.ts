/** Where a monitor keeps its memory: a folder, the state of a workspace, or a map. All of it is plain JSON. */
import type { ClusterJournal } from "../../incidents/journal.ts";
import type { PoolMemory } from "../../view/requests/poolProtocol.ts";
import type { KnownCluster } from "../cluster/knownClusters.ts";
import type { Decision, Choice } from "./decision.ts";

export interface StoredNames {
  readonly all: readonly string[];
  /** If one cluster is watched: its own datacenter, and the names in `all` that were gone or in trouble. */
  readonly home?: { readonly datacenter: string; readonly absent: readonly string[] } | undefined;
}

export interface StoredParts {
  /** Incidents and merges, by the id of each cluster's main pool. */
  readonly stories: Readonly<Record<string, ClusterJournal>>;
  /** By pool id, the latest first. */
  readonly pools: readonly (readonly [string, PoolMemory])[];
  readonly clusters: readonly KnownCluster[];
  /** Read again in each round, since another process may add to it. */
  readonly answers: readonly Decision[];
  /** The keys of the decisions that no longer hold. */
  readonly lapsed: readonly string[];
  /** What the user could decide about the latest reports. */
  readonly questions: readonly Choice[];
  /** What the user could accept by name. */
  readonly names: StoredNames;
}

export interface Store<Parts = StoredParts> {
  read<Part extends keyof Parts & string>(part: Part): Parts[Part] | undefined;
  write<Part extends keyof Parts & string>(part: Part, value: Parts[Part]): void;
}

/** A store that ends with its process. */
export function storeInRam<Parts = StoredParts>(parts: Partial<Parts> = {}): Store<Parts> {
  return { read: (part) => parts[part], write: (part, value) => void (parts[part] = value) };
}
