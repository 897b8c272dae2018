/**
 * Builds a `PoolView` (the member table and state of one pool) for a Consul datacenter whose gossip pool Lanekeeper
 * doesn't judge, so that screens can show it like any other pool. `wholeCluster.ts` adds its members to the cluster's
 * list.
 *
 * For example, Lanekeeper reads the API of an agent in fra, which forwards requests to ams. The view of ams then has
 * the servers that Autopilot lists there, and the clients that the catalog has as failed. It has no healthy clients,
 * unless the LAN pool of ams is listed too.
 */
import { ipOf, portIn } from "../../base/hostPort.ts";
import { CONSUL } from "../../base/products.ts";
import { allocateColumns } from "../pool/columns.ts";
import {
  goneServers,
  leaderNameOf,
  runningVoters,
  type FederatedDatacenter,
} from "../pool/otherDatacenters.ts";
import { ownDatacenter } from "../members/datacenters.ts";
import { serversOf } from "./linkedPools.ts";
import type { ServerSummary } from "../pool/raft.ts";
import { withoutDatacenter } from "../kinds/subject.ts";
import { NO_TRAFFIC, stateCode, type MemberState, type PoolView } from "../pool/poolView.ts";

/** One member of the view that is being built. */
interface Row {
  readonly name: string;
  readonly state: MemberState;
  readonly stateSinceMs?: number;
  readonly tags: Readonly<Record<string, string>>;
}

/**
 * The views of the datacenters that `pools` lack. `source` is the pool whose agent forwards our requests, and `lists` are
 * the LAN pools that are only listed. A list has all members, so it is preferred, but only the API knows the votes.
 */
export function forwardedViews(
  source: PoolView | undefined,
  pools: readonly PoolView[],
  lists: readonly PoolView[],
): PoolView[] {
  const read = pools.filter(({ info }) => info.plane === "lan").map(ownDatacenter);
  const wan = pools.find(({ info }) => info.plane === "wan");
  const views = new Map<string, PoolView>();

  for (const datacenter of source?.federated?.datacenters ?? []) {
    // If the API has failed to read the datacenter, the WAN pool knows its servers better.
    if (source && datacenter.servers.length > 0 && !(datacenter.unread && wan))
      views.set(datacenter.name, viewFromApi(datacenter, source, wan));
  }
  for (const list of lists) {
    const name = ownDatacenter(list);
    const servers = (views.get(name) ?? wan)?.servers?.filter(({ cluster }) => cluster === name) ?? [];
    const info = { ...list.info, name, isForwarded: true } as const;
    views.set(name, { ...list, info, servers, findings: [], problems: [] });
  }
  return [...views.values()].filter(({ info }) => !read.includes(info.name));
}

/** The WAN pool adds the servers that Raft had already dropped when observing began. */
function viewFromApi(datacenter: FederatedDatacenter, source: PoolView, wan: PoolView | undefined): PoolView {
  const { name, servers, unread } = datacenter;
  const rows = [...serverRows(datacenter, wan), ...clientRows(datacenter)];
  const inWan = wan?.servers?.find(({ cluster }) => cluster === name);
  const peers = servers.filter(({ state }) => state !== "left");

  return {
    ...tableOf(rows, name),
    info: { ...source.info, id: `${source.info.id} > ${name}`, name, plane: "lan", isForwarded: true },
    revision: source.revision,
    atMs: source.atMs,
    coordinates: new Map(),
    accusations: [],
    reporters: [],
    edges: [],
    findings: [],
    problems: [],
    traffic: NO_TRAFFIC,
    // `unread` says why the last attempt to read the datacenter failed. Its Raft data is then outdated, so omit it.
    ...(unread === undefined && {
      raft: [{ reporter: source.info.name, readAtMs: source.atMs, peers }],
      servers: [summaryOf(datacenter, inWan)],
    }),
  };
}

/**
 * The datacenter's leader and server counts. The WAN pool's counts win, since its tags say how many servers are
 * expected.
 */
function summaryOf(datacenter: FederatedDatacenter, inWan?: Partial<ServerSummary>): ServerSummary {
  const running = runningVoters(datacenter).length;
  const gone = goneServers(datacenter).map(({ node }) => node);
  return {
    cluster: datacenter.name,
    size: inWan?.size ?? running + gone.length,
    running: inWan?.running ?? running,
    gone: inWan?.gone ?? gone,
    leader: leaderNameOf(datacenter),
    mayFail: datacenter.mayFail,
    areFollowersRead: false,
    isAutopilotRead: true,
  };
}

function serverRows({ name, servers, unread }: FederatedDatacenter, wan: PoolView | undefined): Row[] {
  const ofRaft = servers.map(({ node, id, address, state, isDown }): Row => {
    // Autopilot removes a crashed server just like one that leaves, so a server that stays away is shown as failed.
    const shown = isDown ? "failed" : state;
    const tags = {
      role: CONSUL.roles.server,
      dc: name,
      ...(id && { id }),
      addr: ipOf(address),
      port: `${portIn(address)}`,
    };
    return { name: node, state: unread === undefined ? shown : "unknown", tags };
  });

  const onlyInWan = (wan === undefined ? [] : serversOf(wan))
    .filter(({ datacenter, state }) => datacenter === name && state !== "reaped")
    .map((server) => ({ ...server, name: withoutDatacenter(server.name, [name]) }))
    .filter((server) => !servers.some(({ node }) => node === server.name));
  return [...ofRaft, ...onlyInWan];
}

function clientRows({ name: dc, failedClients, failedAtMs = [] }: FederatedDatacenter): Row[] {
  const tags = { role: CONSUL.roles.client ?? "", dc };
  return failedClients.map((name, at) => ({
    name,
    state: "failed",
    stateSinceMs: failedAtMs[at] ?? 0,
    tags,
  }));
}

/** Stores the rows in a view's columns. They get no gossip address, so they can't be pinged or put into firewall rules. */
function tableOf(
  rows: readonly Row[],
  datacenter: string,
): Pick<PoolView, "count" | "columns" | "strings" | "tagSets"> {
  const ids = new Map([["", 0]]);
  const idOf = (text: string): number => ids.get(text) ?? ids.set(text, ids.size).size - 1;
  const columns = allocateColumns(rows.length);

  const tagSets = rows.map(({ name, state, stateSinceMs = 0, tags }, id) => {
    columns.name[id] = idOf(name);
    columns.datacenter[id] = idOf(datacenter);
    columns.state[id] = stateCode(state);
    columns.stateSinceMs[id] = stateSinceMs;
    columns.tags[id] = id + 1;
    return Object.entries(tags).flat().map(idOf);
  });
  return { count: rows.length, columns, strings: [...ids.keys()], tagSets: [[], ...tagSets] };
}
