/** Relations between two agents, such as sharing a machine, and how certain they are. */
import { folderOf } from "../fileNames.ts";
import { expectedServers, type Agent } from "./agent.ts";
import { memoize } from "../../base/collections.ts";
import { boundAddress, ipOfSetting, reachableIp } from "./gossip.ts";
import { isLoopbackHost, isUnspecified } from "./host.ts";
import { known } from "./source.ts";

export interface Relation {
  readonly certainty: "certain" | "likely" | "unknown";
}

/** A conclusion is certain only if every relation that it depends on is. */
export function areCertain(relations: readonly Relation[]): boolean {
  return relations.every(({ certainty }) => certainty === "certain");
}

const PARENTS = new Set(["hosts", "host_vars", "nodes", "machines", "vms"]);
/** `server-2`, `node1`, `client`: such folders hold one machine of a cluster each. */
const MACHINE =
  /^(?:agent|client|consul|host|machine|master|member|node|nomad|serf|server|srv|vm|worker)(?:[-_]?[a-z0-9]{1,3})?$/i;

/** The machine that a file belongs to, if its path shows that: `hosts/ams-1/etc/consul.d` is on ams-1. */
export function hostFolderOf(path: string): string | undefined {
  const folders = path.split("/").slice(0, -1);
  const parent = folders.findIndex(holdsHosts);
  return parent === -1 ? undefined : folders[parent + 1]?.toLowerCase();
}

/**
 * The folder, Compose project or Helm release that holds the files of all machines in the agent's cluster.
 */
export function configFolderOf(agent: Agent): string {
  const { nameScope, home, host, nodeName } = agent;
  if (nameScope !== "") return nameScope;

  const folders = home.path.split("/").slice(0, -1);
  const ofHost = folders.findIndex((folder) => folder.toLowerCase() === host);
  if (ofHost !== -1) return folders.slice(0, ofHost).join("/");

  // A server that elects itself is a whole cluster, so a folder of its name is not one machine among several.
  const name = folders.at(-1) ?? "";
  const isMachine = MACHINE.test(name) || (name === known(nodeName) && expectedServers(agent) !== 1);
  return isMachine ? folders.slice(0, -1).join("/") : folderOf(home.path);
}

export function holdsHosts(folder: string): boolean {
  return PARENTS.has(folder.toLowerCase());
}

/**
 * Whether two agents share a machine. With the same address and the same port they don't: the address was
 * assigned twice.
 */
export function machineRelation(one: Agent, other: Agent): Relation {
  const apart: Relation = { certainty: "unknown" };
  if (one.site !== other.site) return apart;
  if (one.host !== undefined && other.host !== undefined)
    return one.host === other.host ? { certainty: "certain" } : apart;
  const ip = ipOfSetting(boundAddress(one));
  const otherIp = ipOfSetting(boundAddress(other));
  if (ip === undefined || otherIp === undefined || isUnspecified(ip)) return apart;
  if (isLoopbackHost(ip)) return isLoopbackHost(otherIp) ? { certainty: "certain" } : apart;
  return ip === otherIp && one.ports.lan !== other.ports.lan ? { certainty: "certain" } : apart;
}

/**
 * Whether two configs with one node name may be variants for one machine, such as a script and its older
 * copy. They may if no address, container or number in their paths differs.
 */
export function mayBeOneAgent(one: Agent, other: Agent): boolean {
  const name = known(one.nodeName);
  if (name === undefined || name !== known(other.nodeName) || one.home.path === other.home.path) return false;
  const hosts = ({ addresses }: Agent): string => addresses.map(({ host }) => host).join();
  const unnumberedPath = ({ home }: Agent): string => home.path.replace(/\d+|(?<=[-_])[a-z](?![a-z])/gi, "");
  return (
    hosts(one) === hosts(other) &&
    unnumberedPath(one) !== unnumberedPath(other) &&
    one.isServer === other.isServer
  );
}

/** Whether the two are one host's files for a server and for a client. With one address and port, only one can run. */
export function areRolesOfOneHost(one: Agent, other: Agent): boolean {
  const folder = folderOf(one.home.path);
  const areNeighbors = one.home.path !== other.home.path && folder === folderOf(other.home.path);
  if (!areNeighbors || one.isServer === other.isServer || one.ports.lan !== other.ports.lan) return false;

  const ip = reachableIp(one)?.value;
  if (ip !== reachableIp(other)?.value) return false;
  return ip !== undefined || folder.split("/").some((name) => name === known(one.nodeName));
}

/** Agents on one machine have a key in common, so only agents with equal keys need to be compared. */
export const machineKeys = memoize((agent: Agent): readonly string[] => {
  const ip = ipOfSetting(boundAddress(agent));
  const name = agent.host === undefined ? [] : [`${agent.site}|name ${agent.host}`];
  if (ip === undefined || isUnspecified(ip)) return name;
  return [...name, `${agent.site}|${isLoopbackHost(ip) ? "loopback" : ip}`];
});
