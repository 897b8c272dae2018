/** What one file contributes to the fleet, before it is known which files form one agent. */
import { folderOf } from "../fileNames.ts";
import type { CommandLine } from "../sources/commandLine.ts";
import type { SyntaxProblem } from "../parse/tree.ts";
import type { AgentAddress, Mount, GossipProduct } from "./agent.ts";
import type { Assignment } from "./assignments.ts";
import type { SourceText, Location } from "./source.ts";

export interface FileFacts {
  readonly source: SourceText;
  readonly problems: readonly SyntaxProblem[];
  /** Whether the problems count only if an agent reads the file, because it may be another program's. */
  readonly mayBeForeign?: boolean;
  readonly fragments: readonly Fragment[];
  readonly launches: readonly Launch[];
  readonly records: readonly NameRecord[];
  readonly headlessServices: readonly HeadlessService[];
  readonly labelledPods: readonly LabelledPods[];
  readonly unread: readonly UnreadLocation[];
  /** For a snapshot of Serf; absent for other files. */
  readonly rejoins?: readonly Rejoin[];
  /** For a Dockerfile: what it copies into its image. */
  readonly copies?: readonly Mount[];
  /** For a `kustomization.yaml`. */
  readonly overlay?: Overlay;
  readonly installs?: readonly Install[];
}

/** A `helm install` or `helm upgrade`. */
export interface Install {
  /** The file that has the command. */
  readonly path: string;
  readonly namespace: string | undefined;
  readonly valueFiles: readonly string[];
  /** Whether it may give a ring a label. */
  readonly maySetLabel: boolean;
}

export interface Overlay {
  readonly at: Location;
  /** The files and folders of the workspace that it includes. */
  readonly resources: readonly string[];
  /** Whether it patches, renames or moves what it includes. */
  readonly changesObjects: boolean;
}

/** A member that an agent joins again when it starts, whatever its configuration says. */
export interface Rejoin {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly at: Location;
}

/** A location that may configure or start an agent, in a form that the linter can't read. */
export interface UnreadLocation {
  /** It is a whole inventory or agent that wasn't compared with the others. */
  readonly isSkipped?: true;
  readonly at: Location;
  /** The reason, for the user, such as `a value that is computed`. */
  readonly what: string;
  /** Set if a join is written here. */
  readonly join?: "computed" | "fixed";
}

/** The settings in one config file: all or part of an agent's config. */
export interface Fragment {
  readonly path: string;
  /** `path`, or `path#key` for config inside another file. */
  readonly id: string;
  /** Several if the keys fit more than one; then the files beside it decide. */
  readonly products: readonly GossipProduct[];
  /** `loki`, `tempo`, … where the product is memberlist; else the product. */
  readonly system: string;
  readonly assignments: readonly Assignment[];
  readonly home: Location;
  /**
   * Whether it describes an agent by itself. A Helm release does; a ConfigMap entry needs a pod that mounts
   * it.
   */
  readonly alone: "agent" | "closedAgent" | "part";
  readonly names?: readonly AgentAddress[];
  readonly nameScope: string;
  /** The ConfigMap it is an entry of. */
  readonly configMap?: string;
  /** Its Kubernetes namespace, if a file names it. */
  readonly namespace?: string | undefined;
  /** The file of the machine that a script writes it to. */
  readonly writtenTo?: string;
  /** Whether a template engine runs over it, which may add settings. */
  readonly isTemplate: boolean;
  /** True for the default ring of a Helm chart. It counts only if no other file describes that system. */
  readonly isChartDefault?: boolean;
}

/** A command that starts an agent, or runs `consul join`. */
export interface Launch {
  readonly path: string;
  readonly lines: readonly CommandLine[];
  /** Settings from outside the command line, such as `CONSUL_LOCAL_CONFIG`. They are merged like a file. */
  readonly embedded: readonly Assignment[];
  /** Directories that the image reads by default. */
  readonly configDirs: readonly string[];
  readonly mounts: readonly Mount[];
  /** Its Kubernetes namespace, if a file names it. */
  readonly namespace?: string | undefined;
  /** ConfigMaps that the pod reads. */
  readonly configMaps: readonly string[];
  readonly names: readonly AgentAddress[];
  readonly nameScope: string;
  readonly host: string | undefined;
  readonly home: Location;
  /** Whether it reads config that isn't in the workspace, beside what its command line names. */
  readonly hasUnknownConfig: boolean;
}

/** An address that a file gives to a name: hosts files, inventories. */
export interface NameRecord {
  readonly name: string;
  readonly ip: string;
  readonly nameScope: string;
  readonly at: Location;
}

/** A launch of which only the command lines are known. */
export function launchOf(path: string, lines: readonly CommandLine[], home: Location): Launch {
  const none = { embedded: [], configDirs: [], mounts: [], configMaps: [], names: [] };
  return { path, lines, home, ...none, nameScope: "", host: undefined, hasUnknownConfig: false };
}

export type PodLabels = ReadonlyMap<string, string>;

export interface HeadlessService {
  readonly name: string;
  /** Undefined if the manifest names none; then the command that applies it decides. */
  readonly namespace: string | undefined;
  readonly selector: PodLabels;
  /** The location of its selector. */
  readonly at: Location;
}

export interface LabelledPods {
  /** `loki`, `tempo`, …, by the image that they run. */
  readonly system: string;
  readonly namespace: string | undefined;
  readonly labels: PodLabels;
  /** The name of the workload. */
  readonly at: Location;
}

/** Whether the service's name leads to the pods. Manifests without a namespace share one only within a folder. */
export function selects(service: HeadlessService, pods: LabelledPods): boolean {
  if (!maySelect(service, pods) || service.namespace !== pods.namespace) return false;
  return service.namespace !== undefined || folderOf(service.at.path) === folderOf(pods.at.path);
}

/** Like `selects`, if unknown namespaces turn out to be equal. A selector without labels selects nothing. */
export function maySelect({ selector, namespace }: HeadlessService, pods: LabelledPods): boolean {
  if (selector.size === 0) return false;
  if (namespace !== undefined && pods.namespace !== undefined && namespace !== pods.namespace) return false;
  return [...selector].every(([key, value]) => pods.labels.get(key) === value);
}

/** Facts about the whole fleet, which the caller reads from lanekeeper.yaml. */
export interface FleetSettings {
  /** Groups of datacenters that are federated although no file shows it. */
  readonly federations: readonly (readonly string[])[];
  /** DNS names that mean another host in each datacenter, on purpose. */
  readonly splitHorizonNames: readonly string[];
  /**
   * Whether `remote.keyring` is provisioned by hand, so that LAN keys of federated datacenters may differ.
   */
  readonly separateWanKeyring: boolean;
  /** DNS answers by name, with `--resolve` only. An empty list: the name has no address. */
  readonly resolved?: ReadonlyMap<string, readonly string[]>;
}

export const NO_SETTINGS: FleetSettings = {
  federations: [],
  splitHorizonNames: [],
  separateWanKeyring: false,
};
