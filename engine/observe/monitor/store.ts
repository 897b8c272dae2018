/** Where a monitor keeps its memory: a folder, the state of a workspace, or a map. All of it is plain JSON. */
import type { Story } from "../../incidents/journal.ts";
import type { PoolMemory } from "../../view/requests/poolProtocol.ts";
import type { KnownCluster } from "../cluster/knownClusters.ts";
import type { Answer, Statement } from "./decision.ts";

export interface StoredNames {
  readonly all: readonly string[];
  /** If one cluster is watched: its own datacenter, and the names in `all` that were gone or in trouble. */
  readonly home?: { readonly datacenter: string; readonly absent: readonly string[] } | undefined;
}

export interface StoredParts {
  /** Incidents and merges, by the id of each cluster's main pool. */
  readonly stories: Readonly<Record<string, Story>>;
  /** By pool id, the latest first. */
  readonly pools: readonly (readonly [string, PoolMemory])[];
  readonly clusters: readonly KnownCluster[];
  /** Read again in each round, since another process may add to it. */
  readonly answers: readonly Answer[];
  /** The keys of the answers that no longer hold. */
  readonly lapsed: readonly string[];
  /** What the user could answer to the latest reports. */
  readonly questions: readonly Statement[];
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
