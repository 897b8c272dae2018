/** The bodies of Consul 1.21's answers, with the fields that say something about membership or Raft. */
import { TWIN } from "../acts.ts";
import type { Federation } from "./federation.ts";
import type { Host } from "./network.ts";
import type { Pool } from "./pool.ts";
import { json, type Reply } from "./reply.ts";

type Route = (model: Federation, agent: Host, query: URLSearchParams) => Reply;

const VERSION = "1.21.4";
const STATUS_CODES = { alive: 1, leaving: 2, left: 3, failed: 4 };
const PROTOCOLS = {
  ProtocolMin: 1,
  ProtocolMax: 5,
  ProtocolCur: 2,
  DelegateMin: 2,
  DelegateMax: 5,
  DelegateCur: 4,
};

export const members: Route = (model, agent, query) => {
  const isWan = query.has("wan");
  if (isWan && agent.role !== "server") return json(null);

  const list = (isWan ? model.wan : model.datacenterOf(agent).lan).listOf(agent);
  const port = isWan ? 8302 : 8301;
  return json(
    [...list].map(([member, { status }]) => ({
      Name: isWan ? `${member.name}.${member.datacenter}` : member.name,
      Addr: member.ip,
      Port: member.role === "stray" ? 7946 : port,
      Tags: tagsOf(model, member, isWan),
      Status: STATUS_CODES[status],
      ...PROTOCOLS,
    })),
  );
};

export const self: Route = (model, agent) => {
  const { lan, raft } = model.datacenterOf(agent);
  const isServer = agent.role === "server";
  const statsOf = (pool: Pool) => ({
    encrypted: "false",
    members: `${pool.listOf(agent).size}`,
    member_time: `${pool.clock}`,
  });

  const { replica } = raft.stateOf(agent);
  const printed = [...replica.peers].map(
    ([peer, vote]) =>
      `{Suffrage:${vote === "voter" ? "Voter" : "Nonvoter"} ID:${idOf(peer)} Address:${addressOf(peer)}}`,
  );
  const ofRaft = {
    last_log_index: `${replica.index}`,
    last_snapshot_index: "0",
    latest_configuration: `[${printed.join(" ")}]`,
  };

  return json({
    Config: { Datacenter: agent.datacenter, NodeName: agent.name, NodeID: idOf(agent), Server: isServer },
    Stats: { serf_lan: statsOf(lan), ...(isServer && { serf_wan: statsOf(model.wan), raft: ofRaft }) },
  });
};

export const version: Route = () => json({ HumanVersion: VERSION });
export const roots: Route = (model, server) => {
  const isOverwritten = model.datacenterOf(server).raft.stateOf(server).replica.index > 0;
  const id = TWIN.includes(server.name) && !isOverwritten ? "77b2d940" : "5e1f0c3a";
  return json({ TrustDomain: `${id}-0000-4000-8000-000000000000.consul` });
};
export const noNode: Route = () => json(null);
export const emptyList: Route = () => json([]);

/** The nearest first, which is the server's own. Source: consul router.go, GetDatacentersByDistance. */
export const datacenters: Route = (model, server) => {
  const nearestFirst = new Set([server.datacenter, ...model.datacenters.keys()]);
  return json([...nearestFirst].filter((name) => model.routesTo(name, server).length > 0));
};

/** Real Consul also leaves out a server that this one hasn't pinged yet. */
export const wanCoordinates: Route = (model, server) =>
  json(
    [...model.datacenters.keys()].map((Datacenter) => ({
      Datacenter,
      Coordinates: model.routesTo(Datacenter, server).map(({ name }) => ({ Node: name })),
    })),
  );

/** The leader drops a datacenter that it doesn't know only once an hour, and no history lasts that long. */
export const federationStates: Route = (model) =>
  json([...model.datacenters.keys()].map((Datacenter) => ({ Datacenter })));

export const leader: Route = (model, server) => {
  const known = model.datacenterOf(server).raft.leaderOf(server);
  return json(known === undefined ? "" : addressOf(known));
};

export const peers: Route = (model, server) =>
  json([...model.datacenterOf(server).raft.stateOf(server).replica.peers.keys()].map(addressOf));

export const configuration: Route = (model, server) => {
  const { lan, raft } = model.datacenterOf(server);
  const Servers = [...raft.stateOf(server).replica.peers].map(([peer, vote]) => ({
    ID: idOf(peer),
    Node: lan.listOf(server).has(peer) ? peer.name : "(unknown)",
    Address: addressOf(peer),
    Leader: peer === raft.leaderOf(server),
    Voter: vote === "voter",
    LastIndex: raft.stateOf(peer).replica.index,
  }));
  return json({ Servers });
};

export const autopilot: Route = (model, server) => {
  const Servers = [...model.datacenterOf(server).figures].map(([peer, figures]) => ({
    ID: idOf(peer),
    Name: peer.name,
    Address: addressOf(peer),
    SerfStatus: figures.status ?? "none",
    Leader: peer === server,
    LastContact: figures.lastContactMs === 0 ? "0s" : `${figures.lastContactMs}ms`,
    LastTerm: figures.term,
    LastIndex: figures.index,
    Healthy: figures.healthySinceS !== undefined,
    Voter: figures.isVoter,
  }));

  const voters = Servers.filter(({ Voter }) => Voter);
  const spare = voters.filter(({ Healthy }) => Healthy).length - Math.floor(voters.length / 2) - 1;
  const Healthy = Servers.every((each) => each.Healthy);
  return json({ Healthy, FailureTolerance: Math.max(0, spare), Servers }, Healthy ? 200 : 429);
};

export const nodes: Route = (model, server) => {
  const { catalog } = model.datacenterOf(server).raft.stateOf(server).replica;
  return json(
    [...catalog.keys()].map((node) => ({
      ID: idOf(node),
      Node: node.name,
      Address: node.ip,
      Datacenter: node.datacenter,
    })),
  );
};

export const criticalChecks: Route = (model, server) => {
  const { catalog } = model.datacenterOf(server).raft.stateOf(server).replica;
  const checks = [...catalog].map(([node, Status]) => ({ Node: node.name, CheckID: "serfHealth", Status }));
  return json(checks.filter(({ Status }) => Status === "critical"));
};

export function addressOf({ ip }: Host): string {
  return `${ip}:8300`;
}

function tagsOf(model: Federation, member: Host, isWan: boolean): Record<string, string> {
  if (member.role === "stray") return {};

  const tags = {
    build: `${VERSION}:`,
    dc: member.datacenter,
    id: idOf(member),
    role: "node",
    segment: "",
    vsn: "2",
    vsn_max: "3",
    vsn_min: "2",
  };
  if (member.role === "client") return tags;

  const count = model.datacenterOf(member).expected;
  return {
    ...tags,
    ...(count === 1 ? { bootstrap: "1" } : { expect: `${count}` }),
    role: "consul",
    acls: "1",
    port: "8300",
    raft_vsn: "3",
    ft_fs: "1",
    ft_si: "1",
    grpc_tls_port: "8503",
    ...(!isWan && { wan_join_port: "8302" }),
  };
}

function idOf({ ip }: Host): string {
  return `00000000-0000-4000-8000-${ip.replaceAll(".", "a").padStart(12, "0")}`;
}
