/**
 * What is really wrong, from the acts and from a write. The agents' own lists and logs only tell when a scene has
 * settled, and whether it can be judged.
 *
 * Invariant: none of Lanekeeper's code is asked here.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { Agent, Cluster } from "./cluster.ts";
import { datacenterAt, datacentersOf } from "./places.ts";
import { PATIENCE_S } from "./products.ts";
import type { Trouble, Truth } from "./rules.ts";

/** The longest suspicion in a small pool with WAN timings, such as Nomad's. */
const GOSSIP_MS_MAX = 180_000;
const ELECTION_MS_MAX = 45_000;
const REPLICATION_MS = 1_000;
const POLL_MS = 2_000;
/** An agent turns to another server after a failure, so this gives each of three a turn. */
const WRITE_TRIES = 3;
const VALUE = { Items: { written: "yes" } };

/** The scene didn't go as its acts say, so nobody knows the right answer. */
export class Unstable extends Error {}

export async function findTruth(cluster: Cluster): Promise<Truth> {
  const failingWrites = cluster.isMerged ? [] : await findFailingWrites(cluster);
  return { scene: cluster.scene, troubles: await findTroubles(cluster, failingWrites), failingWrites };
}

export function describeTruth({ troubles, failingWrites = [] }: Truth): string {
  const writes = failingWrites.length > 0 ? `; writes to ${failingWrites.join(", ")} fail` : "";
  return (troubles.join(", ") || "well") + writes;
}

async function findTroubles(cluster: Cluster, failingWrites: readonly string[]): Promise<Trouble[]> {
  const hasMemory = cluster.scene.product !== "alertmanager";
  const up = cluster.pool.filter(({ isUp }) => isUp);
  const down = cluster.pool.filter(({ isUp }) => !isUp);
  // A merged Raft may or may not take writes, from one moment to the next.
  if (cluster.isMerged) return [hasMemory ? "merged" : "peersMerged"];

  const troubles: Trouble[] = [];
  const reached = await write(cluster);
  if (reached === "none" && cluster.witness.isExpired) return ["allExpired"];
  if (cluster.witness.isExpired) throw new Unstable("Raft's connections outlived their certificates");
  if (reached === "none") troubles.push(hasMajority(cluster) ? "noLeader" : "quorumLost");
  const own = datacenterAt(cluster.scene, "own");
  if (reached !== "none" && failingWrites.includes(own)) troubles.push("leaderUnreachable");
  if (reached === "some") troubles.push("notFollowing");
  if (failingWrites.some((name) => name !== own)) troubles.push("datacenterUnreachable");
  if (cluster.agents.some(({ blocked }) => blocked.has("wan"))) troubles.push("wanCut");
  if (down.some(({ isServer }) => isServer)) troubles.push("serverDown");
  if (!hasMemory && up.length === 1) troubles.push("alone");
  if (down.some(({ isServer }) => !isServer)) troubles.push(hasMemory ? "memberDown" : "peerGone");
  if (up.some(({ blocked }) => blocked.has("udp"))) troubles.push("udpBlocked");
  if (up.some(({ blocked }) => blocked.has("tcp"))) troubles.push("tcpBlocked");
  return troubles;
}

async function findFailingWrites(cluster: Cluster): Promise<string[]> {
  const datacenters = datacentersOf(cluster.scene);
  const passed = await Promise.all(datacenters.map((name) => writeThroughWitness(cluster, name)));
  return datacenters.filter((_, at) => !passed[at]);
}

async function writeThroughWitness(cluster: Cluster, datacenter: string): Promise<boolean> {
  const { raft } = cluster.product;
  if (raft === undefined) return true;
  const route = `${raft.writeRoute}/${randomUUID()}?${raft.forwardBy}=${datacenter}`;
  for (let count = 0; count < WRITE_TRIES; count += 1) {
    const { status } = await cluster.http(cluster.witness, route, { body: VALUE, limitS: PATIENCE_S });
    if (status === 200) return true;
  }
  return false;
}

/** Writes through the first of the servers that accepts it, and tells how many of them then have the value. */
async function write(cluster: Cluster, servers = cluster.runningServers): Promise<"all" | "some" | "none"> {
  const { raft } = cluster.product;
  if (raft === undefined) return "all";
  const route = `${raft.writeRoute}/${randomUUID()}`;
  for (const server of servers) {
    const { status } = await cluster.http(server, route, { body: VALUE });
    if (status !== 200) continue;
    await pause(REPLICATION_MS);
    const reads = await Promise.all(servers.map((reader) => cluster.http(reader, `${route}?stale`)));
    return reads.every((read) => read.status === 200) ? "all" : "some";
  }
  return "none";
}

function hasMajority(cluster: Cluster): boolean {
  return cluster.runningServers.length * 2 > cluster.at("own").filter(({ isServer }) => isServer).length;
}

/** Before the first act, each cluster must be well by itself. */
export async function awaitStart(cluster: Cluster): Promise<void> {
  await awaitGossip(cluster);
  for (const servers of [cluster.runningServers, cluster.at("foreign")])
    if (servers.length > 0 && !(await awaitWrite(cluster, servers)))
      throw new Unstable("a new cluster took no write");
}

/** Another datacenter needs time to join, to elect, and to get the tokens. */
export async function awaitPaths(cluster: Cluster): Promise<void> {
  if (!(await holdsWithin(GOSSIP_MS_MAX, async () => (await findFailingWrites(cluster)).length === 0)))
    throw new Unstable("a new datacenter took no write through the witness");
}

/** Waits until the agents have noticed an act, and have had time for an election. */
export async function settle(cluster: Cluster): Promise<void> {
  await awaitGossip(cluster);
  const servers = cluster.runningServers.filter(
    ({ blocked, isExpired }) => !blocked.has("rpc") && !isExpired,
  );
  if (servers.length > 0 && hasMajority(cluster) && !cluster.isMerged) await awaitWrite(cluster, servers);
}

function awaitWrite(cluster: Cluster, servers: Agent[]): Promise<boolean> {
  return holdsWithin(ELECTION_MS_MAX, async () => (await write(cluster, servers)) === "all");
}

/** Waits until the agents list exactly those as alive that the acts have left running. */
export async function awaitGossip(cluster: Cluster, limitMs = GOSSIP_MS_MAX): Promise<void> {
  const up = cluster.pool.filter(({ isUp }) => isUp);
  const expected = up.map((agent) => cluster.ip(agent)).sort();
  const deadlineMs = Date.now() + limitMs;
  for (const agent of up.filter(({ site, blocked }) => site !== "remote" && !blocked.has("udp"))) {
    let listed: string[] = [];
    const agrees = await holdsWithin(deadlineMs - Date.now(), async () => {
      listed = (await cluster.product.aliveIps(cluster, agent)).filter((ip) => !cluster.visitors.ips.has(ip));
      return listed.sort().join() === expected.join();
    });
    if (!agrees) throw new Unstable(`${agent.name} lists [${listed.join()}], but [${expected.join()}] run`);
  }
}

/** If one agent suspects another, and no act has touched either, the machine was too busy. */
export function assertNotStarved({ scene, agents, lab, everStopped }: Cluster): void {
  const touched = [...everStopped, ...scene.acts.flatMap(({ names }) => names)];
  const bystanders = agents.map(({ name }) => name).filter((name) => !touched.includes(name));
  for (const accuser of bystanders) {
    const accused = bystanders.find((name) => lab.log(accuser).match(`Suspect ${name}\\b`));
    if (accused !== undefined) throw new Unstable(`starved: ${accuser} suspected ${accused} for no reason`);
  }
}

async function holdsWithin(limitMs: number, check: () => Promise<boolean>): Promise<boolean> {
  const deadlineMs = Date.now() + limitMs;
  while (!(await check())) {
    if (Date.now() >= deadlineMs) return false;
    await pause(POLL_MS);
  }
  return true;
}
