/** What each act does to the agents that it names. */
import assert from "node:assert";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { Agent, Cluster } from "./cluster.ts";
import type { Act, ActKind } from "./scene.ts";
import { awaitGossip, settle, Unstable } from "./truth.ts";

type Perform = (cluster: Cluster, agents: readonly Agent[], how?: Act["how"]) => Promise<void> | void;

/** Long enough for Raft to try all its open connections. */
const RESET_MS = 5_000;
const ELECTIONS_MAX = 5;

/** `Play` puts the observer to sleep, because only it runs Lanekeeper. */
export const ACTS: Record<Exclude<ActKind, "sleepObserver">, Perform> = {
  crash: (cluster, agents) => cluster.stop(agents),
  start: (cluster, agents) => cluster.start(agents),
  freeze: (cluster, agents) => signal(cluster, agents, "SIGSTOP"),
  thaw: (cluster, agents) => signal(cluster, agents, "SIGCONT"),
  blockUdp: (cluster, agents) => blockGossip(cluster, agents, "udp"),
  blockTcp: (cluster, agents) => blockGossip(cluster, agents, "tcp"),
  churnClients: ({ visitors }) => visitors.begin(),
  renewCertificate: (cluster, agents) => loadCertificates(cluster, agents, false),

  /** A connection outlives its certificate, so the open ones are reset. */
  async expireCertificate(cluster, agents) {
    loadCertificates(cluster, agents, true);
    const rules = ["sport", "dport"].map(
      (end) => `iifname eth0 tcp ${end} ${cluster.product.raft?.port ?? 0} reject with tcp reset;`,
    );
    const table = `table inet resets { chain input { type filter hook input priority 0; ${rules.join(" ")} }; }`;

    for (const agent of agents) assert.equal(await cluster.shell(agent, `nft '${table}'`), "");
    await pause(RESET_MS);
    for (const agent of agents) await cluster.shell(agent, "nft delete table inet resets");
  },

  /** The first of them that doesn't lead gets no more entries, but still reaches the others. */
  async stallFollower(cluster, candidates) {
    const leader = await findLeader(cluster);
    const follower = candidates.find((agent) => agent !== leader) as Agent;
    await cluster.lab.drop(follower.host, `iifname eth0 ${toRpc(cluster)}`);
    follower.blocked.add("rpc");
  },

  async blockRpc(cluster, agents) {
    const port = toRpc(cluster);
    for (const agent of agents) {
      await cluster.lab.drop(agent.host, `iifname eth0 ${port}`, `oifname eth0 ${port}`);
      agent.blocked.add("rpc");
    }
  },

  /** They can call no server. A server among them still follows, because the leader calls it. */
  async blockRpcFrom(cluster, agents, how = "drop") {
    await electOtherThanWitness(cluster);
    for (const { host } of agents) await cluster.lab.block(host, how, "", `oifname eth0 ${toRpc(cluster)}`);
  },

  /** Nobody can call the leader, but it calls its followers, and so stays in office. */
  async blockRpcAtLeader(cluster, _servers, how = "drop") {
    const { host } = await electOtherThanWitness(cluster);
    await cluster.lab.block(host, how, `iifname eth0 ${toRpc(cluster)}`);
  },

  async blockRpcBetween(cluster, servers, how = "drop") {
    for (const server of servers)
      await cluster.lab.block(server.host, how, `${fromFarEnd(cluster, server, servers)} ${toRpc(cluster)}`);
  },

  /** The third datacenter and the operator still reach both ends. */
  async cutLink(cluster, servers) {
    for (const server of servers) {
      await cluster.lab.drop(server.host, fromFarEnd(cluster, server, servers));
      server.blocked.add("wan");
    }
  },

  /** Its servers reach only each other. */
  async cutOffDatacenter(cluster, servers) {
    const inside = addressSet(cluster, servers);
    for (const server of servers) {
      await cluster.lab.drop(
        server.host,
        `iifname eth0 ip saddr != ${inside}`,
        `oifname eth0 ip daddr != ${inside}`,
      );
      server.blocked.add("wan");
    }
  },

  async cutOff({ lab }, agents) {
    for (const agent of agents) {
      await lab.drop(agent.host, "iifname eth0", "oifname eth0");
      agent.isUp = false;
    }
  },

  async unblock(cluster, agents) {
    for (const agent of agents) {
      await cluster.shell(agent, "nft delete table inet trouble");
      agent.blocked.clear();
      agent.isUp = true;
    }
  },

  async restart(cluster, agents) {
    for (const agent of agents) {
      await cluster.stop([agent], "SIGTERM");
      await cluster.start([agent]);
      await settle(cluster);
    }
  },

  /** A rebuilt machine: the same name and address, but a new node ID. */
  async wipe(cluster, agents) {
    await cluster.stop(agents);
    await settle(cluster);
    for (const { name } of agents) rmSync(cluster.file(name), { recursive: true });
    await cluster.start(agents);
  },

  async wipeRaft(cluster, agents) {
    await cluster.stop(agents);
    for (const agent of agents) rmSync(serverFile(cluster, agent, "raft"), { recursive: true });
    await cluster.start(agents);
  },

  /** The same name and data at a new address. */
  async move(cluster, agents) {
    await cluster.stop(agents);
    await awaitGossip(cluster);
    for (const agent of agents) agent.host = cluster.newHost(agent.site);
    await cluster.lab.addHosts(agents.map(({ host }) => host));
    await cluster.start(agents);
  },

  /** The survivors restart with `peers.json`, and the lost servers come back empty. */
  async recover(cluster, lost) {
    const survivors = cluster.runningServers;
    const peers = survivors.map((server) => ({
      id: readFileSync(serverFile(cluster, server, "node-id"), "utf8"),
      address: `${cluster.ip(server)}:${cluster.product.raft?.port ?? 0}`,
    }));
    await cluster.stop([...lost, ...survivors]);
    for (const server of survivors)
      writeFileSync(serverFile(cluster, server, "raft/peers.json"), JSON.stringify(peers));
    await cluster.start(survivors);
    await settle(cluster);
    await ACTS.wipeRaft(cluster, lost);
  },

  async wrongJoin(cluster, foreign) {
    const { join } = cluster.product;
    const joiner = foreign[0] as Agent;
    cluster.isMerged = true;
    if (join === undefined) await ACTS.restart(cluster, [joiner]);
    else await cluster.shell(joiner, `${join} ${cluster.gossipAddress(cluster.witness)}`);
  },

  /** The foreign agents stop for good. Alertmanager forgets them by itself. */
  async expel(cluster, foreign) {
    await cluster.stop(foreign, "SIGTERM");
    cluster.isMerged = false;
    await awaitGossip(cluster);
    if (cluster.scene.product !== "serf") return;
    for (const { name } of foreign) await cluster.shell(cluster.witness, `serf force-leave -prune ${name}`);
  },
};

async function findLeader(cluster: Cluster): Promise<Agent | undefined> {
  const address = await cluster.json<string>(cluster.witness, "/v1/status/leader");
  return cluster.runningServers.find((server) => address?.startsWith(`${cluster.ip(server)}:`));
}

/** A witness that leads needs no path to the leader. */
async function electOtherThanWitness(cluster: Cluster): Promise<Agent> {
  for (let count = 0; count < ELECTIONS_MAX; count += 1) {
    const leader = await findLeader(cluster);
    if (leader !== undefined && leader !== cluster.witness) return leader;
    await ACTS.restart(cluster, [cluster.witness]);
  }
  throw new Unstable("no server but the witness was elected");
}

function toRpc({ product }: Cluster): string {
  return `tcp dport ${product.raft?.port ?? 0}`;
}

function fromFarEnd(cluster: Cluster, near: Agent, bothEnds: readonly Agent[]): string {
  const far = bothEnds.filter(({ site }) => site !== near.site);
  return `ip saddr ${addressSet(cluster, far)}`;
}

function addressSet(cluster: Cluster, agents: readonly Agent[]): string {
  return `{ ${agents.map((agent) => cluster.ip(agent)).join(", ")} }`;
}

function signal({ lab }: Cluster, agents: readonly Agent[], name: "SIGSTOP" | "SIGCONT"): void {
  for (const agent of agents) {
    lab.signal(agent.name, name);
    agent.isUp = name === "SIGCONT";
  }
}

function loadCertificates(cluster: Cluster, agents: readonly Agent[], isExpired: boolean): void {
  for (const agent of agents) {
    agent.isExpired = isExpired;
    cluster.reload(agent);
  }
}

async function blockGossip(cluster: Cluster, agents: readonly Agent[], over: "udp" | "tcp"): Promise<void> {
  for (const agent of agents) {
    await cluster.lab.drop(agent.host, `iifname eth0 ${over} dport ${cluster.product.gossipPort}`);
    agent.blocked.add(over);
  }
}

function serverFile(cluster: Cluster, { name }: Agent, file: string): string {
  return cluster.file(name, "data", cluster.product.raft?.folder ?? "", file);
}
