/** Which agents run, and whose packets get where. Acts change only this; gossip and Raft follow from it. */
import { SeededRandom } from "../../../engine/base/random.ts";
import { identify, type Act, type Cut, type Identity } from "../acts.ts";

export interface Host extends Identity {
  state: "running" | "frozen" | "crashed" | "left";
  startedAtS: number;
  /** A new object for each start. */
  process: object;
  isRpcClosed: boolean;
  /** What somebody has done about it since it stopped. */
  removal?: "forceLeave" | "prune" | undefined;
}

export class Network {
  readonly hosts = new Map<string, Host>();
  nowS = 0;
  private readonly cuts: Cut[] = [];

  constructor(private readonly seed: number) {}

  /** An agent that has never started counts as crashed. */
  host(name: string): Host {
    const host = this.hosts.get(name) ?? {
      ...identify(name),
      state: "crashed",
      startedAtS: 0,
      process: {},
      isRpcClosed: false,
    };
    this.hosts.set(name, host);
    return host;
  }

  /** Returns the agents that it has changed. Acts overlap, so one may find nothing to do. */
  perform(act: Act): Host[] {
    if (act.kind === "cut") this.cuts.push(act);
    if (act.kind === "heal") {
      const index = this.cuts.findIndex((cut) => keyOf(cut) === keyOf(act));
      if (index >= 0) this.cuts.splice(index, 1);
    }

    const changed: Host[] = [];
    for (const host of act.agents.map((name) => this.host(name))) {
      if (act.kind === "closeRpc" || act.kind === "openRpc") host.isRpcClosed = act.kind === "closeRpc";

      const state = NEXT_STATE[host.state][act.kind];
      if (state === undefined) continue;
      host.state = state;
      if (act.kind === "start" || act.kind === "merge")
        Object.assign(host, { startedAtS: this.nowS, process: {}, removal: undefined });
      changed.push(host);
    }
    return changed;
  }

  /** Whether a packet gets there, and its answer back. Every probe and call needs both, so a one-way cut is enough to end them. */
  talks(from: Host, to: Host): boolean {
    return from.state === "running" && to.state === "running" && !this.isCut(from, to);
  }

  /** Whether an RPC gets through. A server answers its own without the network. */
  calls(from: Host, to: Host): boolean {
    return this.talks(from, to) && (from === to || !to.isRpcClosed);
  }

  /** Whether a call fails at once, instead of hanging. */
  refuses(from: Host, to: Host): boolean {
    return isStopped(to) && !to.isRpcClosed && !this.isCut(from, to);
  }

  /** A whole number in this range, which depends only on the seed and the occasion. So dropping an act shifts no other draw. */
  draw([least, most]: readonly [number, number], occasion: string): number {
    let hash = this.seed;
    for (const char of occasion) hash = Math.imul(hash, 31) + char.charCodeAt(0);
    return least + new SeededRandom(hash).below(most - least + 1);
  }

  private isCut(a: Host, b: Host): boolean {
    return this.cuts.some(
      ({ agents, others }) =>
        (agents.includes(a.name) && others.includes(b.name)) ||
        (agents.includes(b.name) && others.includes(a.name)),
    );
  }
}

const NEXT_STATE: Record<Host["state"], Partial<Record<Act["kind"], Host["state"]>>> = {
  running: { crash: "crashed", leave: "left", freeze: "frozen" },
  frozen: { crash: "crashed", thaw: "running" },
  crashed: { start: "running", merge: "running" },
  left: { start: "running" },
};

export function isStopped({ state }: Host): boolean {
  return state === "crashed" || state === "left";
}

function keyOf({ agents, others, isOneWay }: Cut): string {
  return JSON.stringify([agents, others, isOneWay]);
}
