/**
 * Reads Serf's snapshot in an agent's data folder: the members that the agent rejoins at startup. Source:
 * serf snapshot.go.
 */
import { parseHostPort } from "../../base/address.ts";
import { folderOf } from "../fileNames.ts";
import { isSerf, type Agent } from "./agent.ts";
import { addTo, majorityOf } from "../../base/collections.ts";
import type { Rejoin } from "./facts.ts";
import { datacenterKey, type Fleet } from "./fleet.ts";
import { known, type Known, type Scalar, type SourceText } from "./source.ts";

/** The paths that Consul and Nomad use. Serf agents use `snapshot_path`. */
export const SNAPSHOT_PATH = /(?:^|\/)(?:(?:local|remote|serf)\.snapshot|serf\/snapshot)$/;

export function readSnapshotFile(source: SourceText): readonly Rejoin[] {
  const alive = new Map<string, Rejoin>();
  for (const { 0: line, 1: change = "", 2: rest = "", index } of source.text.matchAll(
    /^(alive: |not-alive: |leave$)(.*)/gm,
  )) {
    if (change === "leave") alive.clear();
    else if (change === "not-alive: ") alive.delete(rest);
    else {
      const space = rest.lastIndexOf(" ");
      const name = rest.slice(0, space);
      const address = parseHostPort(rest.slice(space + 1), 1);
      const at = source.where(index, index + line.length);
      if (address.ok) alive.set(name, { name, ...address.value, at });
    }
  }
  return [...alive.values()];
}

export interface AgentSnapshot {
  /** The agent that owns the snapshot, or another agent of its cluster. */
  readonly agent: Agent | undefined;
  readonly rejoins: readonly Rejoin[];
  /** The members that belong to another cluster, according to the files. */
  readonly foreignMembers: readonly { readonly rejoin: Rejoin; readonly agent: Agent }[];
}

/**
 * The snapshots in the workspace, except those of Consul's WAN pool and Nomad's pool, which are meant to span
 * clusters.
 */
export function snapshotsOf(fleet: Fleet): AgentSnapshot[] {
  const files = new Map<string, Rejoin[]>();
  for (const rejoin of fleet.rejoins)
    if (!/(?:remote\.snapshot|server\/serf.snapshot)$/.test(rejoin.at.path))
      addTo(files, rejoin.at.path, rejoin);
  return [...files].map(([path, rejoins]) => {
    const members = rejoins.flatMap((rejoin) => {
      const agent = agentAt(rejoin, fleet);
      return agent === undefined ? [] : [{ rejoin, agent }];
    });
    const most = majorityOf(members.map(({ agent }) => fleet.clusters.of(agent)));
    const agent = ownerOf(path, fleet) ?? most?.agents[0] ?? members[0]?.agent;
    const foreignMembers = members.filter(
      (other) => agent !== undefined && areApart(agent, other.agent, fleet),
    );
    return { agent, rejoins, foreignMembers };
  });
}

/**
 * Whether the agents are in different clusters. Unconnected clients may still belong to the cluster with
 * their name.
 */
function areApart(one: Agent, other: Agent, { clusters }: Fleet): boolean {
  const own = clusters.of(one);
  const theirs = clusters.of(other);
  const isAlike = own.agents.some((mate) => datacenterKey(mate) === datacenterKey(other));
  const haveServers = [own, theirs].every(({ agents }) => agents.some(({ isServer }) => isServer));
  return own !== theirs && (!isAlike || haveServers);
}

function agentAt({ host, port }: Rejoin, { agents }: Fleet): Agent | undefined {
  return agents.find(
    ({ addresses, ports }) => ports.lan === port && addresses.some((address) => address.host === host),
  );
}

/**
 * The only agent whose data folder holds the file. Otherwise an agent from the nearest parent folder with
 * configs, if those are all of one cluster.
 */
function ownerOf(path: string, { agents, clusters }: Fleet): Agent | undefined {
  const data = `/${folderOf(folderOf(path))}`;
  const local = agents.filter(({ settings }) => {
    const dataDir = String(known(settings.scalar("data_dir")) ?? "").replace(/\/+$/, "");
    return dataDir !== "" && data.endsWith(dataDir);
  });
  if (local.length === 1) return local[0];
  for (let folder = folderOf(path); folder !== ""; folder = folderOf(folder)) {
    const near = agents.filter(({ home }) => home.path.startsWith(`${folder}/`));
    if (near.length > 0) return new Set(near.map((one) => clusters.of(one))).size === 1 ? near[0] : undefined;
  }
  return undefined;
}

interface SnapshotPath {
  readonly agent: Agent;
  readonly setting: Known<Scalar>;
}

/** The `snapshot_path` of each Serf agent, with the agents of other clusters that use the same path. */
export function snapshotPaths({ index }: Fleet): (SnapshotPath & { readonly twins: SnapshotPath[] })[] {
  const all = index.filter(isSerf).flatMap((agent) => {
    const setting = agent.settings.scalar("snapshot_path");
    return setting?.known === true && setting.value !== "" ? [{ agent, setting }] : [];
  });
  return all.map((one) => {
    const twins = all.filter(
      ({ agent, setting }) => setting.value === one.setting.value && areTwoClusters(agent, one.agent),
    );
    return { ...one, twins };
  });
}

function areTwoClusters({ cluster: one }: Agent, { cluster: other }: Agent): boolean {
  return one.kind !== "unknown" && other.kind !== "unknown" && one.name !== other.name;
}
