/** Consul's HTTP API: which agent answers a request, and what stops it on the way there. */
import assert from "node:assert";
import * as bodies from "./bodies.ts";
import type { Federation } from "./federation.ts";
import { isStopped, type Host } from "./network.ts";
import { HANGS, json, REFUSED, type Reply } from "./reply.ts";

/** A global token that reads agent, node and operator. */
export const TOKEN = "7d1c9e52-0000-4000-8000-00000000beef";

interface Route {
  /** `leader`: with `?stale`, any server that has heard from one since its start. */
  readonly by: "agent" | "server" | "leader";
  readonly answer: typeof bodies.members;
  /** What anybody gets without the token, if that differs. */
  readonly anonymous?: Reply;
  /** Any agent calls the leader's RPC port for it, even the leader. */
  readonly isGrpc?: true;
}

const DENIED: Reply = { status: 403, body: "Permission denied: anonymous token lacks permission" };
const NOT_FOUND: Reply = { status: 403, body: "ACL not found" };
/** A request waits for a leader for at least 7 s. */
const NO_LEADER: Reply = { status: 500, body: "No cluster leader", afterS: 8 };
/** A server that has found its leader still has to apply its log, in which the token is. */
const REPLAY_S = [0, 6] as const;
const TOKEN_TTL_S = 30;
const DIAL_S = 10;
/** A server stops calling a datacenter whose servers have all been failed for about this long. */
const GIVES_UP_S = 90;
/** A client shuffles its servers every two to three minutes. */
const SHUFFLE_S = 150;

const ROUTES: Readonly<Record<string, Route>> = {
  "/v1/agent/members": { by: "agent", answer: bodies.members, anonymous: json([]) },
  "/v1/agent/self": { by: "agent", answer: bodies.self, anonymous: DENIED },
  "/v1/agent/version": { by: "agent", answer: bodies.version },
  "/v1/status/leader": { by: "server", answer: bodies.leader },
  "/v1/status/peers": { by: "server", answer: bodies.peers },
  "/v1/catalog/datacenters": { by: "server", answer: bodies.datacenters },
  "/v1/catalog/node/none": { by: "leader", answer: bodies.noNode },
  "/v1/catalog/nodes": { by: "leader", answer: bodies.nodes, anonymous: json([]) },
  "/v1/connect/ca/roots": { by: "leader", answer: bodies.roots },
  "/v1/coordinate/datacenters": { by: "server", answer: bodies.wanCoordinates },
  "/v1/coordinate/nodes": { by: "leader", answer: bodies.emptyList },
  "/v1/health/state/critical": { by: "leader", answer: bodies.criticalChecks, anonymous: json([]) },
  "/v1/internal/federation-states": { by: "leader", answer: bodies.federationStates, anonymous: DENIED },
  "/v1/operator/raft/configuration": { by: "leader", answer: bodies.configuration, anonymous: DENIED },
  "/v1/operator/autopilot/health": { by: "leader", answer: bodies.autopilot, anonymous: DENIED },
  "/v1/peerings": { by: "leader", answer: bodies.emptyList, anonymous: DENIED, isGrpc: true },
  // The product asks for these routes of a ring and of Nomad to tell the products apart.
  "/memberlist": { by: "agent", answer: () => ({ status: 404, body: "" }) },
  "/api/v2/status": { by: "agent", answer: () => ({ status: 404, body: "" }) },
  "/v1/regions": { by: "agent", answer: () => ({ status: 404, body: "" }) },
};

/** How a client looks up a token. */
const TOKEN_READ: Call = {
  route: { by: "leader", answer: bodies.noNode, anonymous: DENIED },
  query: new URLSearchParams("stale"),
  hasToken: true,
};

interface Call {
  readonly route: Route;
  readonly query: URLSearchParams;
  readonly hasToken: boolean;
}

export class Api {
  /** When each client last looked up the token. */
  private readonly resolvedAtS = new Map<Host, number>();
  /** By caller and datacenter. After any error, an agent turns to the next server there, which may have just crashed. */
  private readonly errors = new Map<string, number>();

  constructor(private readonly model: Federation) {}

  answer({ hostname, pathname, searchParams: query }: URL, hasToken: boolean): Reply {
    const route = ROUTES[pathname];
    assert(
      route,
      `The model has no route ${pathname}. Add it here, and to the questions of real/scripts.ts.`,
    );

    const agent = this.model.network.hosts.values().find(({ ip }) => ip === hostname);
    if (agent === undefined || isStopped(agent)) return REFUSED;
    if (agent.state === "frozen") return HANGS;
    return {
      ...this.handle(agent, { route, query, hasToken }),
      headers: { "x-consul-default-acl-policy": "deny" },
      connection: agent.process,
    };
  }

  /** The call takes its token along, also to another datacenter. */
  private handle(agent: Host, call: Call): Reply {
    const { route, query } = call;
    if (route.by === "agent") return this.serve(agent, call);
    if (route.isGrpc) return this.overGrpc(agent, call);

    if (agent.role === "client") return this.toOwnServers(agent, call);

    const datacenter = query.get("dc") ?? agent.datacenter;
    if (datacenter !== agent.datacenter) return this.forwardTo(datacenter, agent, call);

    const { raft } = this.model.datacenterOf(agent);
    const mayBeStale = query.has("stale") && raft.stateOf(agent).heard !== undefined;
    if (route.by === "server" || mayBeStale || raft.workingLeader === agent) return this.serve(agent, call);

    const leader = raft.leaderOf(agent);
    const isDeposed = leader !== undefined && leader.state === "running" && leader !== raft.workingLeader;
    return leader === undefined || isDeposed ? NO_LEADER : this.forward(agent, leader, call);
  }

  private toOwnServers(client: Host, call: Call): Reply {
    const { network } = this.model;
    const servers = this.model.serversOf(client);
    if (servers.length === 0) return { status: 500, body: "No known Consul servers" };

    const first = network.draw([0, 59], `${client.name} shuffle ${Math.floor(network.nowS / SHUFFLE_S)}`);
    const errors = this.errors.get(client.name) ?? 0;
    const reply = this.forward(client, servers[(first + errors) % servers.length] as Host, call);
    if (reply.status === 500 && reply.afterS === undefined) this.errors.set(client.name, errors + 1);
    return reply;
  }

  private overGrpc(agent: Host, call: Call): Reply {
    if (this.model.serversOf(agent).length === 0)
      return { status: 503, body: "resolver error: resolver produced no addresses" };

    const leader = this.model.datacenterOf(agent).raft.workingLeader;
    return leader && !leader.isRpcClosed && this.model.network.talks(agent, leader)
      ? this.serve(leader, call)
      : HANGS;
  }

  private forwardTo(datacenter: string, server: Host, call: Call): Reply {
    const { network, wan } = this.model;
    const known = this.model.routesTo(datacenter, server);
    if (known.length === 0) return { status: 500, body: "No path to datacenter" };

    const alive = known.filter((each) => wan.statusOf(each, server) !== "failed");
    const failedAtS = Math.max(...known.map((each) => wan.listOf(server).get(each)?.failedAtS ?? 0));
    if (alive.length === 0 && network.nowS - failedAtS > GIVES_UP_S)
      return { status: 500, body: "Remote DC has no server currently reachable" };

    const route = `${server.name} ${datacenter}`;
    const errors = this.errors.get(route) ?? 0;
    const reply = this.forward(server, alive[errors % alive.length] ?? (known[0] as Host), call);
    if (reply.status !== 200) this.errors.set(route, errors + 1);
    return reply;
  }

  private forward(from: Host, to: Host, call: Call): Reply {
    const { network } = this.model;
    if (!network.calls(from, to)) {
      const dial = `rpc error getting client: failed to get conn: dial tcp ${from.ip}:0->${bodies.addressOf(to)}`;
      if (network.refuses(from, to)) return { status: 500, body: `${dial}: connect: connection refused` };
      if (to.state === "frozen") return HANGS;

      // A call joins the attempt to connect that is under way, and fails with it.
      return { status: 500, body: `${dial}: i/o timeout`, afterS: network.nowS % DIAL_S === 0 ? 1 : DIAL_S };
    }

    const reply = this.handle(to, call);
    return reply.status === 500 ? { ...reply, body: `rpc error making call: ${reply.body}` } : reply;
  }

  private serve(agent: Host, { route, query, hasToken }: Call): Reply {
    const refusal = route.anonymous && (hasToken ? this.whyUnresolved(agent) : route.anonymous);
    return refusal ?? route.answer(this.model, agent, query);
  }

  /** Why the agent can't tell that the token is good; undefined if it can. */
  private whyUnresolved(agent: Host): Reply | undefined {
    const { network } = this.model;
    if (agent.role === "server") {
      const { heard } = this.model.datacenterOf(agent).raft.stateOf(agent);
      const readyAtS = agent.startedAtS + network.draw(REPLAY_S, `${agent.name} ${agent.startedAtS}`);
      return heard === undefined || network.nowS < readyAtS ? NOT_FOUND : undefined;
    }

    const resolvedAtS = this.resolvedAtS.get(agent) ?? -Infinity;
    const isCached = resolvedAtS >= agent.startedAtS;
    if (isCached && network.nowS - resolvedAtS < TOKEN_TTL_S) return undefined;

    const { status, afterS } = this.handle(agent, TOKEN_READ);
    if (afterS !== undefined) return HANGS;
    // If no server answers, it goes on with what it has cached.
    if (status === 403 || (status !== 200 && !isCached)) return NOT_FOUND;
    this.resolvedAtS.set(agent, network.nowS);
    return undefined;
  }
}
