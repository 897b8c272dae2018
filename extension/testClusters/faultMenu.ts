/** The faults that *Inject Fault…* offers. No VS Code here. */
import { STOP_KINDS, USUAL_TURNS, type AgentStatus, type Fault } from "../../engine/index.ts";
import { canLoseQuorum } from "../../engine/view/testCluster/testMembers.ts";

type Agent = Pick<AgentStatus, "name" | "datacenter"> & Partial<Pick<AgentStatus, "product" | "role">>;

/** Real agents share one address, so they can have no network faults. */
export function realFaultMenu(agents: readonly AgentStatus[], who: string): Fault[] {
  const targets = [who];
  const stops = STOP_KINDS.map((kind) => ({ kind, targets }));
  return canLoseQuorum(agents, who) ? [{ kind: "loseQuorum", targets }, ...stops] : stops;
}

/** `who` is the name of a datacenter or of an agent. */
export function faultMenu(agents: readonly Agent[], who: string): Fault[] {
  const datacenters = [...new Set(agents.map(({ datacenter }) => datacenter))];
  const isDatacenter = datacenters.includes(who);
  const others = isDatacenter ? datacenters.filter((name) => name !== who) : ["all"];
  const home = isDatacenter ? who : agents.find(({ name }) => name === who)?.datacenter;
  const pool = agents.filter(({ datacenter }) => datacenter === home).map(({ name }) => name);
  const troubles = isDatacenter ? poolTroubles(pool) : memberTroubles(who, pool);
  const links = others.length > 1 ? wanCuts(agents, who) : [];
  return [...links, ...faultsOf(who, others, isDatacenter), ...troubles];
}

/** One cut for each WAN link of a datacenter. */
function wanCuts(agents: readonly Agent[], who: string): Fault[] {
  const servers = agents.filter(({ product, role }) => product === "consul" && role === "server");
  const federated = [...new Set(servers.map(({ datacenter }) => datacenter))];
  const others = federated.includes(who) ? federated.filter((name) => name !== who) : [];
  return others.map((other) => ({ kind: "partition", from: [who], to: [other], isOneWay: false }));
}

function faultsOf(who: string, others: readonly string[], isDatacenter: boolean): Fault[] {
  const targets = [who];
  const link = { from: targets, to: others, isOneWay: false };
  return [
    { kind: "kill", targets },
    { kind: "pause", targets },
    { kind: "slow", targets, ...USUAL_TURNS.slow },
    { kind: "leave", targets },
    ...(others.length === 0 ? [] : betweenFaults(link)),
    { kind: "wrongKey", targets },
    ...(isDatacenter ? [{ kind: "rogueJoin", targets } as const] : []),
  ];
}

/** The everyday troubles of one member. The link that is cut leads to the next member of its pool. */
function memberTroubles(who: string, pool: readonly string[]): Fault[] {
  const targets = [who];
  const next = pool[(pool.indexOf(who) + 1) % pool.length] ?? who;
  return [
    { kind: "blockUdp", targets },
    { kind: "blockTcp", targets },
    { kind: "dropLarge", targets, bytesMax: 400 },
    ...(next === who ? [] : [{ kind: "partition", from: targets, to: [next], isOneWay: false } as const]),
    { kind: "flap", targets, ...USUAL_TURNS.flap },
    { kind: "wrongAddress", targets },
    { kind: "duplicateName", targets },
  ];
}

/** A pool that is split in two halves, or whose halves never joined. */
function poolTroubles(pool: readonly string[]): Fault[] {
  if (pool.length < 2) return [];
  const middle = Math.ceil(pool.length / 2);
  return [
    { kind: "partition", from: pool.slice(0, middle), to: pool.slice(middle), isOneWay: false },
    { kind: "separate", targets: pool.slice(middle) },
  ];
}

function betweenFaults(link: {
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly isOneWay: boolean;
}): Fault[] {
  return [
    { kind: "partition", ...link },
    { kind: "partition", ...link, isOneWay: true },
    { kind: "loss", probability: 0.2, ...link },
    { kind: "loss", probability: 0.5, ...link },
    { kind: "delay", delayMs: 300, jitterMs: 200, ...link },
  ];
}
