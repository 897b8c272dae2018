/**
 * The model of one configured agent: a process of Consul, Nomad, Serf or memberlist (Loki, Tempo, Mimir,
 * Cortex). Every setting carries its location, and one that isn't set is `undefined`. Only `cluster`,
 * `isServer` and `ports` include the product's defaults.
 */
import { t } from "../../base/message.ts";
import { PRODUCTS, type PoolKind } from "../../base/products.ts";
import { capital } from "../../view/text/formatting.ts";
import { readScalar, type Assignments } from "./assignments.ts";
import type { GossipKey } from "./gossipKey.ts";
import type { Join } from "./join.ts";
import {
  known,
  type Known,
  type Located,
  type Scalar,
  type SettingLocation,
  type Location,
} from "./source.ts";

/** Lint's `memberlist` is the config block of that name in Loki, Tempo, Mimir and Cortex. */
export type GossipProduct = Exclude<PoolKind, "ring">;

export interface Agent extends AgentSource {
  /** `-dev`: owns its addresses, but gets no findings. */
  readonly isDev: boolean;
  /** Environment, see `site.ts`; agents of different sites are compared by few rules only. */
  readonly site: string;
  /** Its Kubernetes namespace, if a file names it. */
  readonly namespace: string | undefined;
  /** Whether some `helm` command installs its file of values, and nothing in that command sets a label. */
  readonly isInstalledWithoutLabel: boolean;

  /** Consul: datacenter; Nomad: region; Serf: the tag that names the cluster; memberlist: the label. */
  readonly cluster: ClusterName;
  /** `undefined` if it isn't set and the agent's config may be incomplete. */
  readonly isServer: boolean | undefined;
  readonly serverSetting: Located<boolean> | undefined;
  readonly segment: Located<string> | undefined;
  readonly partition: Located<string> | undefined;
  readonly nodeName: Located<string> | undefined;
  readonly nodeId: Located<string> | undefined;
  readonly bootstrap: Located<boolean> | undefined;
  readonly bootstrapExpect: Located<number> | undefined;
  /** Consul: primary_datacenter or acl_datacenter; Nomad: server.authoritative_region. */
  readonly primary: Located<string> | undefined;

  readonly joins: readonly Join[];
  readonly key: GossipKey | undefined;
  /** Whether the key is outside the config: in a keyring file or a Kubernetes secret. */
  readonly hasKeyElsewhere: boolean;
  readonly ports: AgentPorts;
  /** Every literal address under which others can reach it. */
  readonly addresses: readonly AgentAddress[];
  /** All merged settings by canonical name, such as `serf_lan_allowed_cidrs`, `data_dir` and `tags.dc`. */
  readonly settings: Assignments;
}

/** What is known of an agent before its settings are read. */
export interface AgentSource {
  /** Unique in its fleet, and stable while its files and product stay the same. */
  readonly id: string;
  readonly product: GossipProduct;
  /** `loki`, `tempo`, `mimir`, … where the product is memberlist; else the product. */
  readonly system: string;
  /** The release, such as `2.1`, if the tag of its image shows that. */
  readonly version?: string | undefined;
  /** In the order in which they are merged; later files win. */
  readonly files: readonly string[];
  /** Where to report about the agent as a whole: the start of its first file, or its command line. */
  readonly home: Location;
  /** Whether the files show all that the agent reads. Only then is an absent setting really absent. */
  readonly isClosed: boolean;
  /** Whether only further config files can add settings, as for a unit file, and no variable or mount can. */
  readonly isPart: boolean;
  /**
   * Where its short host names are valid: a Compose project, a Kubernetes namespace; `""` for the workspace.
   */
  readonly nameScope: string;
  /**
   * The machine that it runs on, if the files show that: a Compose project counts as one, and so does
   * `hosts/NAME`.
   */
  readonly host: string | undefined;
  /** Files and volumes that its container sees, such as the one that holds its data directory. */
  readonly mounts: readonly Mount[];
}

/**
 * The name of the cluster that the agent wants to be in.
 *
 *     named     written down; `name` is what the product compares (Consul lower-cases)
 *     implicit  not set although the config is complete, so the product's default: dc1, global
 *     unknown   a placeholder, a fragment, or a product without such a name
 */
export type ClusterName =
  | { readonly kind: "named"; readonly name: string; readonly setting: Known<string> }
  | { readonly kind: "implicit"; readonly name: string }
  | { readonly kind: "unknown"; readonly setting?: Located<string> };

/** The agent's ports; `undefined` where a placeholder hides the number. */
export interface AgentPorts {
  readonly lan: number | undefined;
  /** -1 or 0: the WAN pool is off. */
  readonly wan: number | undefined;
  /** Ports of services other than gossip, with each service's name. */
  readonly others: ReadonlyMap<number, string>;
}

export interface AgentAddress {
  /** Canonical: an IP literal without brackets, or a name in lower case without a dot at its end. */
  readonly host: string;
  readonly isName: boolean;
  /** The pool that it is for; some settings name an address for one pool only. */
  readonly plane: "lan" | "wan" | "both";
  /** Where it is valid: a Compose project, a Kubernetes cluster; `""` for everywhere. */
  readonly scope: string;
  /** Docker's networks on which containers of other Compose projects reach it too. */
  readonly networks?: readonly string[];
  readonly at: Location;
}

/** A file or folder of the workspace that the agent sees under another path. */
export interface Mount {
  /**
   * A path in the workspace if the Compose file has a relative one; else as written, such as a volume's name.
   */
  readonly from: string;
  readonly isVolume: boolean;
  readonly to: string;
  readonly at: Location;
}

/** A name for messages: the node name, else a host name, else the file name with its folder. */
export function agentName({ nodeName, addresses, files, product }: Agent): string {
  const written = known(nodeName) ?? addresses.find(({ isName }) => isName)?.host;
  if (written !== undefined) return written;
  const [file = product] = files;
  const [base = product, folder] = file.split("/").reverse();
  return folder === undefined ? base : `${folder}/${base}`;
}

/** `Consul`, `Loki`: the program that reads the agent's config. */
export function programName({ product, system }: Agent): string {
  return product === "memberlist" && system !== product ? capital(system) : PRODUCTS[product].name;
}

/** The name of the agent's cluster; `undefined` if the files don't show it. */
export function clusterOf({ cluster }: Agent): string | undefined {
  return cluster.kind === "unknown" ? undefined : cluster.name;
}

export function hasAutoJoin({ joins }: Agent): boolean {
  return joins.some(({ target }) => target.kind === "autoJoin");
}

/** Whether it is known to be a member of a pool. Nomad's clients speak only RPC. */
export function gossips({ product, isServer }: Agent): boolean {
  return !PRODUCTS[product].onlyServersGossip || isServer === true;
}

export function isNomad({ product }: Agent): boolean {
  return product === "nomad";
}

export function isNomadServer(agent: Agent): boolean {
  return isNomad(agent) && agent.isServer === true && !agent.isDev;
}

export function isSerf({ product }: Agent): boolean {
  return product === "serf";
}

/** Where the cluster's name is written, or else the agent as a whole. */
export function clusterLocation({ cluster, home }: Agent): Location {
  return cluster.kind === "implicit" ? home : (cluster.setting?.at ?? home);
}

/** A setting's name without the variable that holds it, such as `CONSUL_LOCAL_CONFIG`. */
export function writtenName({ written }: SettingLocation): string {
  return written.split(" › ").at(-1) ?? written;
}

/** The key of a setting, or the flag's name. */
export function keyLocation(setting: SettingLocation): Location {
  const { entry } = setting;
  const { start, end } = entry.span;
  const name = writtenName(setting);
  return { path: entry.path, span: { start, end: Math.min(end, start + name.length) } };
}

/** Whether the names differ only in case, `-` and `_`: probably meant as one name, but two to the product. */
export function isSpellingVariant(one: string, other: string): boolean {
  return one !== other && bare(one) === bare(other);
}

function bare(name: string): string {
  return name.toLowerCase().replace(/[-_]/g, "");
}

/** The agent's own port, or the default where a placeholder hides it. */
export function lanPortOf({ ports, product }: Agent): number {
  return ports.lan ?? PRODUCTS[product].gossipPort;
}

/** Why the agent has no WAN pool, for the end of a sentence; `undefined` when it has one, or may have. */
export function whyNoWanPool({ isServer, ports, settings }: Agent): string | undefined {
  if (isServer === false) return t`this agent is a client, and only servers are in the WAN pool`;
  if (ports.wan !== undefined && ports.wan <= 0)
    return t`its WAN pool is off (\`ports.serf_wan\` is ${ports.wan})`;
  const gateways = settings.scalar("connect.enable_mesh_gateway_wan_federation");
  return known(gateways) === true
    ? t`Consul refuses to start with it when mesh gateway federation is on`
    : undefined;
}

export function joinsWan(agent: Agent): boolean {
  return !agent.isDev && agent.joins.some(({ list }) => list === "wan") && whyNoWanPool(agent) === undefined;
}

/** `segments` of a Consul server: more LAN pools beside the default one, each on a port of its own. */
export interface Segment {
  readonly name: string;
  /** The address it listens on, where the segment says so. */
  readonly bind: string | undefined;
  readonly port: Known<number>;
}

/** Segments whose name and port are known; others cannot be compared. */
export function segmentsOf(agent: Agent): readonly Segment[] {
  return agent.settings.history("segments").flatMap((assignment) => {
    const { node, document, entry } = assignment;
    const items = node.kind === "list" ? node.items : [node];
    return items.flatMap((item) => {
      if (item.kind !== "object") return [];

      const at = (key: string): Located<Scalar> | undefined => {
        const found = item.entries.findLast(({ keys }) => keys.length === 1 && keys[0]?.text === key);
        return found === undefined
          ? undefined
          : readScalar(found.value, document, entry, `segments › ${key}`);
      };

      const name = known(at("name"));
      const port = at("port");
      const number = Number(known(port));
      if (name === undefined || port === undefined || !Number.isInteger(number) || number < 1) return [];

      const bind = known(at("bind"));
      return [
        {
          name: String(name),
          bind: bind === undefined ? undefined : String(bind),
          port: {
            known: true,
            value: number,
            at: port.at,
            entry: port.entry,
            written: port.written,
          } as const,
        },
      ];
    });
  });
}

/** How many servers the agent expects before a leader is elected; 0 if it only joins others. */
export function expectedServers({ bootstrap, bootstrapExpect }: Agent): number {
  return known(bootstrap) === true ? 1 : (known(bootstrapExpect) ?? 0);
}
