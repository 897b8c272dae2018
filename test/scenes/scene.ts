/** A seed becomes a scene: a product, its agents and settings, and up to three acts. */
import { SeededRandom } from "../../engine/base/random.ts";
import { PROTECTIONS, type Protection } from "../support/agents/secured.ts";

export type ProductName = "consul" | "nomad" | "serf" | "alertmanager";

/**
 * `own` is the cluster that is asked about, `remote` and `third` its other datacenters, and `foreign` an unrelated cluster.
 * `retired` is the datacenter of the background.
 */
export type Site = "own" | "remote" | "third" | "foreign" | "retired";

export interface PlannedAgent {
  readonly name: string;
  readonly site: Site;
  readonly isServer: boolean;
}

type Fault =
  | "crash"
  | "freeze"
  | "cutOff"
  | "blockUdp"
  | "blockTcp"
  | "blockRpc"
  | "stallFollower"
  | "expireCertificate"
  | "wrongJoin";
/** These break a path, while every agent runs and every datacenter keeps its leader. */
type PathFault = "blockRpcFrom" | "blockRpcAtLeader" | "blockRpcBetween" | "cutLink" | "cutOffDatacenter";
type Cure = "start" | "thaw" | "unblock" | "renewCertificate" | "recover" | "expel";
type Maintenance = "restart" | "wipe" | "wipeRaft" | "move";
/** These last until the end of the scene, and change no truth. */
type Circumstance = "sleepObserver" | "churnClients";
export type ActKind = Fault | PathFault | Cure | Maintenance | Circumstance;

export interface Act<Kind = ActKind> {
  readonly kind: Kind;
  readonly names: readonly string[];
  /** What a firewall does with calls to the RPC port. By default it drops them. */
  readonly how?: "drop" | "reject";
}

export interface Scene {
  readonly seed: number;
  readonly product: ProductName;
  readonly settings: readonly (Protection | "federation")[];
  readonly bootstrapExpect: number;
  /** The first is the witness: the agent that is asked. No act leaves it down. */
  readonly agents: readonly PlannedAgent[];
  readonly acts: readonly Act[];
}

const SETTINGS: Record<ProductName, Scene["settings"]> = {
  consul: [...PROTECTIONS, "federation"],
  nomad: [...PROTECTIONS, "federation"],
  serf: ["key"],
  alertmanager: [],
};

const CURES: Record<Fault, Cure> = {
  crash: "start",
  freeze: "thaw",
  cutOff: "unblock",
  blockUdp: "unblock",
  blockTcp: "unblock",
  blockRpc: "unblock",
  stallFollower: "unblock",
  expireCertificate: "renewCertificate",
  wrongJoin: "expel",
};

const PREFIXES = { own: "prod", remote: "west", third: "east", foreign: "stage" };

/** Lower seeds keep their scenes, because captures and the manual name them. */
export const FIRST_SEED_OF_ALL_ACTS = 10_000;
export const FIRST_SEED_OF_PATHS = 20_000;

class Dice extends SeededRandom {
  pick<const Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)] as Item;
  }
}

export function drawScene(seed: number): Scene {
  if (seed >= FIRST_SEED_OF_PATHS) return drawPathScene(seed);

  const dice = new Dice(seed);
  const product = dice.pick(["consul", "consul", "consul", "nomad", "nomad", "serf", "alertmanager"]);
  const drawn = SETTINGS[product].filter(() => dice.below(3) === 0);
  const role = product === "consul" || product === "nomad" ? "server" : "node";
  const size = dice.pick([3, 3, 5]);
  const core = planAgents("own", role, size);
  const clients = planAgents("own", "client", product === "consul" ? dice.pick([1, 2, 3]) : 0);
  const remote = planAgents("remote", role, drawn.includes("federation") ? 1 : 0);
  const foreign = planAgents("foreign", role, 3);
  const cast = { core: namesOf(core), clients: namesOf(clients), foreign: namesOf(foreign) };
  const endsWell = seed % 3 === 0;
  const basic = drawActs(dice, { ...cast, hasRaft: role === "server" }, endsWell);
  const bootstrapExpect = dice.pick([3, size]);

  const isSecured = role === "server" && dice.below(3) > 0;
  const settings = isSecured ? [...new Set([...PROTECTIONS, ...drawn])] : drawn;
  const acts =
    seed < FIRST_SEED_OF_ALL_ACTS
      ? basic
      : varyActs(dice, { product, settings, acts: basic }, cast.core, endsWell);

  const agents = [...core, ...clients, ...remote];
  if (acts.some(({ kind }) => kind === "wrongJoin")) agents.push(...foreign);
  return { seed, product, settings, bootstrapExpect, agents, acts };
}

interface Cast {
  /** The servers, or all members of a product without Raft. */
  readonly core: readonly string[];
  readonly clients: readonly string[];
  readonly foreign: readonly string[];
  readonly hasRaft: boolean;
}

function drawActs(dice: Dice, { core, clients, foreign, hasRaft }: Cast, endsWell: boolean): Act[] {
  const majority = core.slice(Math.floor(core.length / 2));
  const oneOfCore = (): string[] => [dice.pick(core.slice(1))];
  const anyOne = (): string[] => [dice.pick([...core.slice(1), ...clients])];
  const withRaft = <const Item>(...items: Item[]): Item[] => (hasRaft ? items : []);

  const wrongJoin = { kind: "wrongJoin", names: foreign } as const;
  const outages = (): Act<Fault>[] => [
    { kind: dice.pick(["crash", "freeze", "cutOff"]), names: anyOne() },
    { kind: dice.pick(["crash", "freeze"]), names: majority },
    { kind: dice.pick(["blockUdp", "blockTcp"]), names: anyOne() },
    ...withRaft({ kind: "blockRpc", names: dice.pick([core, oneOfCore()]) }),
  ];
  const maintenance = dice.pick<Act>([
    { kind: "restart", names: dice.pick([anyOne(), [...core, ...clients]]) },
    { kind: "move", names: dice.pick([oneOfCore(), core]) },
    ...withRaft({ kind: "wipe", names: oneOfCore() }, { kind: "wipeRaft", names: majority }),
  ]);

  // Separating a merged Raft takes a whole runbook.
  const fault = dice.pick(hasRaft ? outages() : [...outages(), wrongJoin]);
  const mayRecover = hasRaft && fault.names === majority;
  const cure = dice.pick<Cure>(mayRecover ? [CURES[fault.kind], "recover"] : [CURES[fault.kind]]);
  const cured = [fault, { kind: cure, names: fault.names }];
  if (endsWell) return [...dice.pick([[], cured, cured]), ...dice.pick([[], [maintenance]])];

  const before = dice.pick<Act[]>([[], [], [maintenance], cured, [{ kind: "blockUdp", names: anyOne() }]]);
  const last = dice.pick([...outages(), wrongJoin]);
  // With both protocols blocked, members flap, and there is no lasting truth.
  return before.at(-1)?.kind === "blockUdp" && last.kind === "blockTcp" ? [last] : [...before, last];
}

/** Keeps the acts, lets an observer sleep through them, or replaces them by what this product and its settings allow. */
function varyActs(
  dice: Dice,
  { product, settings, acts }: Pick<Scene, "product" | "settings" | "acts">,
  core: readonly string[],
  endsWell: boolean,
): readonly Act[] {
  const story = (kind: Fault, names: readonly string[]): Act[] => [
    { kind, names },
    ...(endsWell ? [{ kind: CURES[kind], names }] : []),
  ];
  const one = [dice.pick(core.slice(1))];
  const choices = [acts];

  // A watch can't find a pool whose addresses have all changed.
  const doAllMove = acts.some(({ kind, names }) => kind === "move" && names.length > 1);
  if (acts.length < 3 && !doAllMove) choices.push([{ kind: "sleepObserver", names: [] }, ...acts]);
  if (product === "consul" || product === "serf")
    choices.push([{ kind: "churnClients", names: [] }, ...dice.pick([[], story("crash", one)])]);
  if (product === "consul" || product === "nomad") choices.push(story("stallFollower", core.slice(1, 3)));
  if (settings.includes("tls")) choices.push(story("expireCertificate", dice.pick([one, core])));
  return dice.pick(choices);
}

/** Consul only. Ten stories take turns. In four rounds, each is asked at a server and a client, dropped and rejected. */
function drawPathScene(seed: number): Scene {
  const dice = new Dice(seed);
  const servers = planAgents("own", "server", 3);
  const clients = planAgents("own", "client", 2);
  const remote = planAgents("remote", "server", dice.pick([1, 3]));
  const third = planAgents("third", "server", dice.pick([1, 1, 3]));
  const round = Math.floor(seed / 10);
  const own = [1, 2].includes(round % 4) ? [...clients, ...servers] : [...servers, ...clients];
  const other = dice.pick([remote, third]);
  const how = (seed + round) % 2 === 0 ? "drop" : "reject";

  const faults: Act<PathFault>[] = [
    { kind: "blockRpcFrom", names: namesOf(own.slice(0, 1)), how },
    { kind: "blockRpcAtLeader", names: namesOf(servers), how },
    { kind: "blockRpcBetween", names: namesOf([...servers, ...other]), how },
    { kind: "cutLink", names: namesOf([...servers, ...other]) },
    { kind: "cutLink", names: namesOf([...remote, ...third]) },
    { kind: "cutOffDatacenter", names: namesOf(other) },
  ];
  const cured = dice.pick(faults);
  const stories: Act[][] = [
    ...faults.map((fault) => [fault]),
    [cured, { kind: "unblock", names: cured.names }],
    [{ kind: dice.pick(["crash", "freeze", "blockRpc"]), names: namesOf(servers.slice(1)) }],
    [{ kind: "restart", names: namesOf(own.slice(1)) }],
    [
      { kind: "churnClients", names: [] },
      { kind: "restart", names: namesOf(servers.slice(1)) },
    ],
  ];
  const acts = stories[seed % stories.length] ?? [];

  const abroad = [...remote, ...third];
  const isFederated = abroad.some(({ name }) => acts[0]?.names.includes(name)) || dice.below(2) === 0;
  const protections = dice.below(3) > 0 ? PROTECTIONS : PROTECTIONS.filter(() => dice.below(3) === 0);
  return {
    seed,
    product: "consul",
    settings: isFederated ? [...protections, "federation"] : protections,
    bootstrapExpect: servers.length,
    agents: isFederated ? [...own, ...abroad] : own,
    acts,
  };
}

/** Whether all its acts are what operators do every day. */
export function isOrdinary({ acts }: Scene): boolean {
  return acts.every(({ kind }) => kind === "restart" || kind === "churnClients");
}

function planAgents(site: keyof typeof PREFIXES, role: string, count: number): PlannedAgent[] {
  return Array.from({ length: count }, (_, index) => ({
    name: `${PREFIXES[site]}-${role}-${index + 1}`,
    site,
    isServer: role === "server",
  }));
}

function namesOf(agents: readonly PlannedAgent[]): string[] {
  return agents.map(({ name }) => name);
}

export function describeScene({ seed, product, settings, agents, acts }: Scene): string {
  const setup = [product, `${agents.length} agents`, ...settings, `asking ${agents[0]?.name}`].join(", ");
  const story = acts
    .map(({ kind, names, how }) => [how ? `${kind} (${how})` : kind, ...names].join(" "))
    .join("; ");
  return `seed ${seed} (${setup}): ${story || "nothing happens"}`;
}
