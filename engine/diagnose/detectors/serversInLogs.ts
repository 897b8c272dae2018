/**
 * From logs: servers of two datacenters in one LAN pool (kind `pools`), servers named for two environments in one datacenter (kind `raft`),
 * or a member that is no Consul agent (kind `bridge`).
 */
import { listed, msg } from "../../base/message.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import type { Finding } from "../verdict/finding.ts";
import type { Pools } from "../verdict/pools.ts";
import { RAFT_UNREAD } from "../verdict/words.ts";
import { burstFrom, sightings, STARTING_MS } from "./poolCame.ts";
import { namedSets, type Named } from "./serverNames.ts";

export function* serversInLogs({ evidence }: Pools): Generator<Finding> {
  for (const log of evidence.logs) {
    const { from, facts } = log;
    yield* foreignServers(from, facts);
    yield* unlikeNames(log);
    yield* setCame(log);
    yield* unplaced(from, facts);
    yield* warnedOf(from, facts);
  }
}

function* foreignServers(from: string, facts: readonly LogFact[]): Generator<Finding> {
  const seen = facts.filter(
    (fact): fact is Extract<LogFact, { kind: "serverSeen" }> => fact.kind === "serverSeen",
  );
  const datacenters = [...new Set(seen.map(({ datacenter }) => datacenter))].sort();
  if (datacenters.length < 2) return;
  const [first] = seen.filter(({ datacenter }) => datacenter !== seen[0]?.datacenter);
  yield {
    id: `mix/P/${datacenters.join("/")}`,
    kind: "pools",
    certainty: "likely",
    sentence: msg`Servers of ${listed(datacenters)} are in one LAN pool.`,
    evidence: [
      msg`${from}, line ${first?.line ?? 0}: ${first?.name ?? ""} of ${first?.datacenter ?? ""}`,
      RAFT_UNREAD,
    ],
    checks: [msg`run \`consul members -detailed\` on this agent`],
    step: "readRaft",
    members: [],
    sinceMs: first?.atMs,
  };
}

type Server = Named & Pick<LogFact, "line" | "atMs"> & { readonly ip: string };

/** More than two clusters have. */
export const SERVERS_MAX = 20;

/** The most servers that were in the pool at the same time. All members of Nomad's pool are servers. */
export function serversAtOnce(log: AgentLog): readonly Server[] {
  const events = new Set<LogFact>(sightings(log));
  const present = new Map<string, Server>();
  let most: Server[] = [];
  for (const fact of log.facts) {
    if (!("name" in fact && (fact.kind === "serverSeen" || events.has(fact)))) continue;
    const isNomad = log.product === "nomad";
    const agent = {
      product: isNomad ? "nomad" : "consul",
      datacenter: "datacenter" in fact ? fact.datacenter : "",
    } as const;
    if (fact.kind === (isNomad ? "memberJoined" : "serverSeen")) present.set(fact.name, { ...fact, agent });
    else if (fact.kind !== "memberJoined") present.delete(fact.name);
    if (present.size > most.length && present.size <= SERVERS_MAX) most = [...present.values()];
  }
  return most;
}

/** Names of two sets, as in a member list. */
function* unlikeNames(log: AgentLog): Generator<Finding> {
  const { from, product } = log;
  const isNomad = product === "nomad";
  const seen = serversAtOnce(log);
  // A server of Nomad is called `node.region`.
  const places = new Set(
    seen.map(({ name, agent }) => (isNomad ? name.split(".").at(-1) : agent.datacenter)),
  );
  const [place = ""] = places;
  const named = places.size === 1 ? namedSets(seen) : undefined;
  const [foreign] = named?.sets[1]?.servers ?? [];
  if (named === undefined || foreign === undefined) return;
  const sets = named.sets.map(
    ({ word, servers: set }) => msg`${set.length}{one server|# servers} of ${word}`,
  );
  yield {
    id: `mix/R/${place}`,
    kind: "raft",
    certainty: named.areEnvironments ? "likely" : "possible",
    sentence: isNomad
      ? msg`Two server sets are in region ${place} of one Nomad pool.`
      : msg`Two server sets are in the LAN pool of ${place}; whether they share one Raft cluster was not read.`,
    evidence: [
      msg`${listed(sets)}, by name: each may be a whole set`,
      msg`${from}, line ${foreign.line}: ${foreign.name} (${foreign.ip})`,
      RAFT_UNREAD,
    ],
    checks: [isNomad ? "nomadRaftBothSides" : "raftBothSides", "lanes"],
    step: isNomad ? "saveNomadRaft" : "readRaft",
    members: [],
    sinceMs: foreign.atMs,
  };
}

/** A whole set of servers and its clients came at once, long after this agent had learned of another leader. */
function* setCame(log: AgentLog): Generator<Finding> {
  const { from, facts, product, hasStart } = log;
  const led = facts.find((fact) => fact.kind === "leaderElected");
  const seen = sightings(log);
  const burst = burstFrom(seen, 0).filter(({ kind }) => kind === "memberJoined");
  const [first] = burst;
  if (product !== "consul" || hasStart || led?.atMs === undefined || first?.atMs === undefined) return;
  const names = new Set(burst.map(({ name }) => name));
  const servers = new Set(
    facts.flatMap((fact) => (fact.kind === "serverSeen" && names.has(fact.name) ? fact.name : [])),
  );
  const isLed = first.atMs - led.atMs >= STARTING_MS && !names.has(led.leader);
  if (!isLed || servers.size < 3 || servers.size === names.size) return;
  yield {
    id: `mix/R/${from}`,
    kind: "raft",
    certainty: "likely",
    sentence: msg`${servers.size} servers and their clients joined a pool that had a leader, all at once: two pools merged.`,
    evidence: [
      msg`${from}, line ${led.line}: ${led.leader} leads`,
      msg`line ${first.line}: ${listed([...servers])} joined together`,
      RAFT_UNREAD,
    ],
    checks: ["raftBothSides", "lanes"],
    step: "readRaft",
    members: [],
    sinceMs: first.atMs,
  };
}

/** The leader skips members that are neither servers nor clients. Source: consul leader.go, shouldHandleMember. */
function* unplaced(from: string, facts: readonly LogFact[]): Generator<Finding> {
  const told = new Set<string>();
  for (const fact of facts) {
    if (fact.kind !== "notReconciled" || told.has(fact.name)) continue;
    told.add(fact.name);
    // `observer` is Lanekeeper, joined as a member.
    if (["consul", "node", "observer"].includes(fact.role)) continue;
    yield {
      id: `mix/B/${fact.name}`,
      kind: "bridge",
      certainty: "certain",
      sentence: msg`${fact.name} (${fact.ip}) in this Consul pool isn't a Consul agent.`,
      evidence: [
        fact.role === ""
          ? msg`${from}, line ${fact.line}: the leader skips it, its role is not set`
          : msg`${from}, line ${fact.line}: the leader skips it, its role is ${fact.role}`,
      ],
      checks: [],
      step: "stopBridge",
      members: [],
      sinceMs: fact.atMs,
    };
  }
}

/** What agents themselves warn of. Source: consul client_serf.go, nodeJoin; router/serf_adapter.go; nomad serf.go, nodeJoin. */
function* warnedOf(from: string, facts: readonly LogFact[]): Generator<Finding> {
  for (const fact of facts) {
    if (fact.kind !== "serverElsewhere" && fact.kind !== "nonServer") continue;
    const evidence = [msg`${from}, line ${fact.line}: the agent warns of it`];
    const known = { certainty: "likely", evidence, members: [], sinceMs: fact.atMs } as const;
    if (fact.kind === "serverElsewhere")
      yield {
        ...known,
        id: `mix/P/${from}/${fact.datacenter}`,
        kind: "pools",
        sentence: msg`${fact.server}, a server of ${fact.datacenter}, is in the LAN pool of another datacenter.`,
        checks: ["membersBothSides"],
        step: "readRaft",
      };
    else if (fact.pool === "consul")
      yield {
        ...known,
        id: `mix/M/${from}`,
        kind: "lan-wan",
        sentence: msg`${fact.member} isn't a server, but is in a WAN pool, where only servers belong.`,
        checks: ["membersDetailed"],
        step: "readWan",
      };
    else
      yield {
        ...known,
        id: `mix/B/${fact.member}`,
        kind: "bridge",
        sentence: msg`${fact.member} in this Nomad pool isn't a Nomad server.`,
        checks: ["nomadBothSides"],
        step: "stopBridge",
      };
  }
}
