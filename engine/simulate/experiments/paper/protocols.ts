/** The seven protocols of the comparison, each as a group of members in a world. All have periods of one second. */
import { SeededRandom } from "../../../base/random.ts";
import { lan, type SwimConfig } from "../../../protocol/swim/config.ts";
import { Network, plainLink, type NetworkLink } from "../../world/network.ts";
import { memberAddress, SwimPool } from "../../world/swimPool.ts";
import { World, type WorldTraffic } from "../../world/world.ts";
import { HeartbeatNode, type Declared, type HeartbeatStyle } from "./heartbeats.ts";

export const PERIOD_MS = 1_000;
/** Missed heartbeats after which a member is declared dead. */
const MISSED_MAX = 4;

export const PROTOCOLS = [
  "all-to-all",
  "central",
  "ring",
  "gossip",
  "swim",
  "swim+suspicion",
  "swim+lifeguard",
] as const;
export type Protocol = (typeof PROTOCOLS)[number];

/** Somebody declared the member `whom` dead. */
export interface Declaration {
  readonly at: number;
  readonly whom: number;
}

export interface ProtocolGroup {
  readonly now: number;
  readonly traffic: WorldTraffic;
  /** Packets sent and received so far, by member. */
  readonly handled: Uint32Array;
  readonly declarations: readonly Declaration[];
  run(forMs: number, isDone?: () => boolean): void;
  kill(member: number): void;
}

/** Makes a group whose members know each other from the start. */
export function createGroup(protocol: Protocol, n: number, seed: number, loss: number): ProtocolGroup {
  const link = plainLink({ kind: "uniform", minMs: 0.2, maxMs: 2 }, loss);

  switch (protocol) {
    case "swim":
    case "swim+suspicion":
    case "swim+lifeguard": {
      const pool = new SwimPool(SWIM_CONFIGS[protocol], seed, link);
      const names = Array.from({ length: n }, (_, member) => `n${member}`);
      pool.addConverged(names);
      const numbers = new Map(names.map((name, member) => [name, member]));
      return watched(pool.world, n, (event) =>
        event.kind === "memberDead" ? numbers.get(event.member.name) : undefined,
      );
    }
    case "all-to-all":
    case "central":
    case "ring":
    case "gossip":
      return heartbeatGroup(protocol, n, seed, link);
  }
}

/** Only what the papers describe: no pings over TCP, no push/pull. */
const BARE = { disableTcpPings: true, pushPullIntervalMs: 0, probeIntervalMs: PERIOD_MS } as const;
const SWIM_ONLY = {
  ...BARE,
  suspicionMaxTimeoutMult: 1,
  awarenessMaxMultiplier: 1,
  buddySystem: false,
} as const;

const SWIM_CONFIGS: Readonly<Record<"swim" | "swim+suspicion" | "swim+lifeguard", SwimConfig>> = {
  // A member that does not answer is declared dead at once.
  swim: lan({ ...SWIM_ONLY, suspicionMult: 0 }),
  "swim+suspicion": lan({ ...SWIM_ONLY, suspicionMult: 5 }),
  "swim+lifeguard": lan({ ...BARE, suspicionMult: 5 }),
};

function heartbeatGroup(style: HeartbeatStyle, n: number, seed: number, link: NetworkLink): ProtocolGroup {
  const random = new SeededRandom(seed);
  const world = new World<never, Declared>(new Network(random, link));
  // A gossiped counter needs about log2 n rounds to reach all, and as many again to be sure.
  const missed = style === "gossip" ? MISSED_MAX + 2 * Math.ceil(Math.log2(n)) : MISSED_MAX;
  for (let self = 0; self < n; self += 1) {
    const own = new SeededRandom(random.uint32());
    const timing = { periodMs: PERIOD_MS, timeoutMs: missed * PERIOD_MS };
    const machine = new HeartbeatNode({ style, self, n, addressOf: memberAddress, random: own, ...timing });
    world.add({ name: `n${self}`, address: memberAddress(self) }, machine);
  }
  return watched(world, n, ({ whom }) => whom);
}

function watched<C, E>(
  world: World<C, E>,
  n: number,
  whomOf: (event: E) => number | undefined,
): ProtocolGroup {
  const declarations: Declaration[] = [];
  const handled = new Uint32Array(n);

  world.watch({
    onEvent(now, _node, event): void {
      const whom = whomOf(event);
      if (whom !== undefined) declarations.push({ at: now, whom });
    },
    onPacket(_now, from, to): void {
      handled[from.index] = (handled[from.index] ?? 0) + 1;
      if (to !== undefined) handled[to.index] = (handled[to.index] ?? 0) + 1;
    },
  });

  return {
    get now(): number {
      return world.now;
    },
    traffic: world.traffic,
    handled,
    declarations,
    run: (forMs, isDone) => world.runFor(forMs, isDone),
    kill: (member) => world.nodes.get(member)?.kill(),
  };
}
