/** Where a monitor keeps its memory: a folder, the state of a workspace, or a map. All of it is plain JSON. */
import type { ClusterJournal } from "../../incidents/journal.ts";
import type { ServerList } from "../../view/pool/serverList.ts";
import type { PoolMemory } from "../../view/requests/poolProtocol.ts";
import type { KnownCluster } from "../cluster/knownClusters.ts";
import type { Decision, Choice } from "./decision.ts";

export interface StoredNames {
  readonly all: readonly string[];
  /** Only if one cluster is watched. */
  readonly home?:
    | {
        readonly datacenter: string;
        /** The names in `all` that were gone or in trouble. */
        readonly absent: readonly string[];
        /** The names in `all` that are datacenters or peerings. Absent in what releases up to 0.6 have stored. */
        readonly places?: readonly string[];
      }
    | undefined;
}

export interface StoredServers {
  /** The ids of the cluster's pools that the user gave. */
  readonly pools: readonly string[];
  readonly lists: readonly ServerList[];
}

export interface StoredParts {
  /** The journals, by the id of each cluster's main pool. Like the other parts, it has the name under which it is stored. */
  readonly stories: Readonly<Record<string, ClusterJournal>>;
  /** By pool id, the latest first. */
  readonly pools: readonly (readonly [string, PoolMemory])[];
  readonly clusters: readonly KnownCluster[];
  readonly servers: readonly StoredServers[];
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
