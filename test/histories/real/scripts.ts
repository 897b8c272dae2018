/** The short histories that are played on both the model and real Consul. At first, each datacenter's first server leads. */
import { clients, servers, STRAY, type Act, type Cut } from "../acts.ts";

export interface Script {
  readonly agents: readonly string[];
  readonly asked: readonly string[];
  /** Routes that only this script reads. */
  readonly routes?: readonly string[];
  readonly steps: readonly Step[];
}

/** After its acts and its wait, every route of the asked agents is read. */
export interface Step {
  readonly acts: readonly Act[];
  readonly waitS: number;
  /** Chance decides which calls go to a far server that has just crashed, so those aren't compared. */
  readonly isFarByChance?: true;
}

const [LEADER, SECOND, THIRD, FOURTH] = ["fra-srv-1", "fra-srv-2", "fra-srv-3", "fra-srv-4"];
const [CLIENT, OTHER_CLIENT, FAR] = ["fra-web-1", "fra-web-2", "ams-srv-1"];

const THREE = { agents: [...servers("fra", 3), CLIENT], asked: [SECOND, CLIENT] };
const FEDERATION = { agents: [LEADER, CLIENT, FAR], asked: [LEADER, CLIENT] };
const RECORDED = "/v1/internal/federation-states?stale";

/** Long enough for the WAN pool, which is the last to miss a server. */
const SETTLED_S = 100;
/** Autopilot has forced out a crashed server by then, but the WAN pool hasn't missed it yet. */
const FORCED_OUT_S = 26;

function step(kind: Exclude<Act["kind"], "cut" | "heal">, agents: string[], waitS = SETTLED_S): Step {
  return { acts: [{ kind, agents }], waitS };
}

function wait(waitS: number): Step {
  return { acts: [], waitS };
}

function restart(agents: string[], waitS = 45): Step {
  return {
    acts: [
      { kind: "crash", agents },
      { kind: "start", agents },
    ],
    waitS,
  };
}

function cutAndHeal(cut: Cut): Step[] {
  return (["cut", "heal"] as const).map((kind) => ({ acts: [{ kind, ...cut }], waitS: 2 * SETTLED_S }));
}

export const SCRIPTS: Readonly<Record<string, Script>> = {
  "follower-crashes": {
    ...THREE,
    steps: [step("crash", [THIRD], 0), wait(FORCED_OUT_S), wait(SETTLED_S), step("start", [THIRD], 45)],
  },
  "follower-returns-early": {
    ...THREE,
    asked: [SECOND, THIRD],
    steps: [step("crash", [THIRD], FORCED_OUT_S), step("start", [THIRD], 45), wait(SETTLED_S)],
  },
  "follower-leaves": { ...THREE, steps: [step("leave", [THIRD], 30), step("start", [THIRD], 45)] },
  "leader-freezes": { ...THREE, steps: [step("freeze", [LEADER]), step("thaw", [LEADER])] },
  "quorum-lost": {
    ...THREE,
    steps: [
      step("crash", [LEADER, THIRD]),
      restart([SECOND], 30),
      restart([CLIENT], 20),
      step("start", [LEADER, THIRD], 60),
    ],
  },
  "leader-port-closed": {
    ...THREE,
    asked: [LEADER, SECOND, CLIENT],
    steps: [step("closeRpc", [LEADER]), step("openRpc", [LEADER], 60)],
  },
  "follower-port-closed": {
    ...THREE,
    asked: [LEADER, SECOND],
    steps: [step("closeRpc", [SECOND]), step("openRpc", [SECOND])],
  },
  "follower-hears-nothing": {
    ...THREE,
    steps: cutAndHeal({ agents: [SECOND], others: [LEADER, THIRD, CLIENT], isOneWay: true }),
  },
  "dead-client-forgotten": {
    agents: [LEADER, ...clients("fra", 2)],
    asked: [LEADER, CLIENT],
    steps: [
      step("crash", [OTHER_CLIENT], 45),
      restart([CLIENT], 15),
      step("crash", [LEADER], 45),
      step("start", [LEADER], 60),
    ],
  },
  "dead-datacenter-forgotten": {
    ...FEDERATION,
    routes: [RECORDED],
    steps: [step("crash", [FAR]), restart([LEADER]), step("start", [FAR], 60)],
  },
  "datacenter-cut-off": {
    ...FEDERATION,
    steps: cutAndHeal({ agents: [FAR], others: [LEADER, CLIENT], isOneWay: false }),
  },
  "far-follower-crashes": {
    agents: [LEADER, ...servers("ams", 3)],
    asked: [LEADER],
    steps: [
      { ...step("crash", ["ams-srv-3"], FORCED_OUT_S), isFarByChance: true },
      wait(SETTLED_S),
      step("start", ["ams-srv-3"], 45),
    ],
  },
  "server-added-and-pruned": {
    ...THREE,
    asked: [LEADER],
    steps: [step("start", [FOURTH], 45), step("crash", [FOURTH]), step("prune", [FOURTH], 20)],
  },
  "datacenter-force-left": {
    ...FEDERATION,
    routes: [RECORDED],
    steps: [
      { ...step("crash", [FAR]), isFarByChance: true },
      step("forceLeave", [FAR], 20),
      step("prune", [FAR], 20),
    ],
  },
  "stray-joins": {
    ...FEDERATION,
    routes: ["/v1/catalog/nodes?stale"],
    steps: [step("start", [STRAY], 20), step("leave", [STRAY], 20)],
  },
};

const OWN_ROUTES = [
  "/v1/agent/members",
  "/v1/agent/members?wan=1",
  "/v1/agent/self",
  "/v1/agent/version",
  "/v1/catalog/datacenters",
  "/v1/coordinate/nodes?stale",
  "/v1/peerings",
];

const FORWARDED_ROUTES = [
  "/v1/status/leader?stale",
  "/v1/status/peers?stale",
  "/v1/catalog/node/none?consistent",
  "/v1/connect/ca/roots?stale",
  "/v1/operator/raft/configuration?stale",
  "/v1/operator/autopilot/health",
  "/v1/health/state/critical",
];

export interface Question {
  readonly agent: string;
  readonly route: string;
  readonly hasToken: boolean;
}

/** Another datacenter is asked with and without the token. */
export function questionsOf({ agents, asked, routes = [] }: Script): Question[] {
  const far = agents.includes(FAR)
    ? FORWARDED_ROUTES.map((route) => `${route}${route.includes("?") ? "&" : "?"}dc=ams`)
    : [];
  return asked.flatMap((agent) => [
    ...[...OWN_ROUTES, ...routes, ...FORWARDED_ROUTES, ...far].map((route) => ({
      agent,
      route,
      hasToken: true,
    })),
    ...["/v1/catalog/node/none?consistent", ...far].map((route) => ({ agent, route, hasToken: false })),
  ]);
}
