/** A stand-in for the API of a Consul datacenter with ACLs. A test changes its servers while it answers. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";

export interface StandInAgent {
  name: string;
  ip: string;
  datacenter: string;
  status: "alive" | "leaving" | "left" | "failed";
  /** If it differs in the WAN pool. */
  wanStatus?: StandInAgent["status"];
  /** Absent for a client. */
  raft?: "leader" | "voter" | "nonvoter" | "removed";
  /** Autopilot repeats its last figures, as it does for a server that it can't reach. */
  isSilent?: boolean;
  tags?: Record<string, string>;
}

const STATUS_CODES = { alive: 1, leaving: 2, left: 3, failed: 4 };

export class StandInCluster {
  /** Each token that it was sent, also as a proxy's login. */
  readonly tokens = new Set<string>();
  /** Each token that its agents would pass on to another datacenter. They add `default` to a request without one. */
  readonly forwarded = new Set<string>();
  readonly paths: string[] = [];
  /** The trust domain of its service mesh, if it has one. */
  meshId: string | undefined;
  isEncrypted = false;
  /** A proxy in front of its agents turns away every request without its token. */
  hasProxy = false;
  /** The paths that it refuses even with its token. */
  refused: RegExp | undefined;
  /** Its Raft has the servers of other datacenters too, as after a merge. */
  hasForeignPeers = false;
  readonly agents: StandInAgent[];
  private renewals = 0;
  private readonly servers = new Map<string, Server>();

  /** Its servers are `fra-1` at `NETWORK.1`, and so on. The first one leads. */
  constructor(
    readonly datacenter: string,
    network: string,
    private readonly size = 3,
  ) {
    this.agents = Array.from({ length: size }, (_, at) => ({
      name: `${datacenter}-${at + 1}`,
      ip: `${network}.${at + 1}`,
      datacenter,
      status: "alive",
      raft: at === 0 ? "leader" : "voter",
    }));
  }

  get token(): string {
    return `token-of-${this.datacenter}`;
  }

  agent(name: string): StandInAgent {
    const agent = this.agents.find((each) => each.name === name);
    if (agent === undefined) throw new Error(`there is no agent ${name}`);
    return agent;
  }

  /** Returns the URL of this agent, by default at its own address. It ends with the test. */
  async serve(name: string, ip = this.agent(name).ip, port = 0): Promise<string> {
    const server = createServer((request, response) => this.answer(this.agent(name), request, response));
    onTestFinished(() => void server.close());
    this.servers.set(name, server);
    await once(server.listen(port, ip), "listening");
    return `http://${ip}:${(server.address() as AddressInfo).port}`;
  }

  kill(name: string): void {
    this.agent(name).status = "failed";
    this.servers.get(name)?.close().closeAllConnections();
  }

  answer(self: StandInAgent, { url = "", headers }: IncomingMessage, response: ServerResponse): void {
    const token = headers["x-consul-token"] ?? headers["x-nomad-token"];
    for (const secret of [token, headers.authorization])
      if (secret !== undefined && secret !== "anonymous") this.tokens.add(String(secret));
    this.paths.push(url);

    const { pathname, searchParams } = new URL(url, "http://agent");
    const needsToken = this.hasProxy || /agent|operator/.test(pathname);
    if (searchParams.has("dc") && token !== "anonymous") this.forwarded.add(String(token ?? "default"));
    if ((needsToken && token !== this.token) || this.refused?.test(pathname))
      return void response.writeHead(403).end("Permission denied");

    // No other datacenter shares its service mesh.
    const isOtherMesh = searchParams.has("dc") && pathname === "/v1/connect/ca/roots";
    const page = isOtherMesh ? undefined : this.pageAt(pathname, self, searchParams.has("wan"));
    response.writeHead(page === undefined ? 404 : 200).end(JSON.stringify(page));
  }

  private pageAt(path: string, self: StandInAgent, isWan: boolean): unknown {
    const own = this.agents.filter(({ datacenter }) => datacenter === this.datacenter);
    const peers = (this.hasForeignPeers ? this.agents : own).filter(
      ({ raft }) => raft !== undefined && raft !== "removed",
    );
    const wan = this.agents.filter(({ raft }) => raft !== undefined);
    const leader = peers.find(({ raft }) => raft === "leader");

    switch (path) {
      case "/v1/agent/members":
        return (isWan ? wan : own).map((agent) => this.member(agent, isWan));
      case "/v1/agent/self":
        return {
          Config: { NodeName: self.name, Datacenter: this.datacenter, Server: self.raft !== undefined },
          Stats: {
            serf_lan: { members: String(own.length), encrypted: String(this.isEncrypted) },
            serf_wan: { members: String(wan.length) },
          },
        };
      case "/v1/status/leader":
        return leader === undefined ? "" : `${leader.ip}:8300`;
      case "/v1/status/peers":
        return peers.map(({ ip }) => `${ip}:8300`);
      case "/v1/connect/ca/roots":
        return this.meshId && { TrustDomain: this.meshId };
      case "/v1/catalog/node/none":
        return null;
      case "/v1/catalog/datacenters":
        return [...new Set(wan.map(({ datacenter }) => datacenter))];
      case "/v1/operator/raft/configuration":
        return { Servers: peers.map((agent) => this.peer(agent)) };
      case "/v1/operator/autopilot/health": {
        this.renewals += 1;
        const voters = peers.filter(({ raft }) => raft !== "nonvoter").length;
        return {
          FailureTolerance: Math.ceil(voters / 2) - 1,
          Servers: peers.map((agent) => this.peer(agent)),
        };
      }
      default:
        return undefined;
    }
  }

  member(agent: StandInAgent, isWan: boolean) {
    const { name, ip, datacenter, status, raft, tags } = agent;
    const ofServer = {
      port: "8300",
      expect: String(this.size),
      raft_vsn: "3",
      ...(!isWan && { wan_join_port: "8302" }),
    };
    return {
      Name: isWan ? `${name}.${datacenter}` : name,
      Addr: ip,
      Port: isWan ? 8302 : 8301,
      Status: STATUS_CODES[isWan ? (agent.wanStatus ?? status) : status],
      Tags: {
        role: raft ? "consul" : "node",
        dc: datacenter,
        id: idOf(agent),
        build: "1.21.4:",
        vsn: "2",
        vsn_min: "2",
        vsn_max: "3",
        segment: "",
        ...(raft && ofServer),
        ...tags,
      },
    };
  }

  private peer(agent: StandInAgent): unknown {
    const { name, ip, raft, isSilent } = agent;
    return {
      ID: idOf(agent),
      Node: name,
      Address: `${ip}:8300`,
      Leader: raft === "leader",
      Voter: raft !== "nonvoter",
      Healthy: true,
      SerfStatus: "alive",
      LastIndex: 900,
      LastContact: raft === "leader" || isSilent === true ? "0s" : `${this.renewals}ms`,
    };
  }
}

function idOf({ name }: StandInAgent): string {
  return `00000000-0000-0000-0000-${Buffer.from(name).toString("hex").padStart(12, "0").slice(-12)}`;
}
