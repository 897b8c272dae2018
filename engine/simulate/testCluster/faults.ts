/** Active faults: each lasts for its time or until it is undone, and leaves nothing behind. */
import { unreachable } from "../../base/assert.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { msg, t, textOf } from "../../base/message.ts";
import {
  faultText,
  type ActiveFault,
  type Fault,
  type FaultRequest,
  type FaultTargets,
} from "../../view/cluster.ts";
import type { Disturbance } from "../world/network.ts";
import type { FaultNote } from "../../view/event.ts";
import type { ClusterAgent } from "./agent.ts";
import type { Runtime } from "./runtime.ts";
import type { AgentPlan } from "./topology.ts";

/** The operations of the cluster that faults use. */
export interface FaultTarget {
  readonly runtime: Runtime;
  readonly agents: readonly ClusterAgent[];
  kill(agent: ClusterAgent): void;
  pause(agent: ClusterAgent, isPaused: boolean): void;
  /** `rate`: seconds that pass on the agent's clock in each second of the runtime. */
  setClockRate(agent: ClusterAgent, rate: number): void;
  leave(agent: ClusterAgent): void;
  restart(agent: ClusterAgent, key?: "cluster's" | "another"): void;
  restartApart(groups: readonly (readonly ClusterAgent[])[]): void;
  joinThrough(agent: ClusterAgent, other: ClusterAgent): void;
  addRogue(datacenter: string, nodeName?: string): Result<ClusterAgent, string>;
  planExtraAgent(): Result<AgentPlan, string>;
  noteFault(note: FaultNote): void;
}

type Undo = () => void;
type MemberFault = Exclude<Extract<Fault, { targets: FaultTargets }>, { kind: "rogueJoin" }>;

interface RunningFault {
  readonly row: ActiveFault;
  readonly undo: Undo;
  readonly cancelTimer: () => void;
}

export class Faults {
  private readonly held = new Map<number, RunningFault>();
  private nextId = 1;

  constructor(private readonly target: FaultTarget) {}

  get active(): readonly ActiveFault[] {
    return [...this.held.values()].map(({ row }) => row);
  }

  inject({ fault, forMs }: FaultRequest): Result<ActiveFault, string> {
    if (forMs !== undefined && !(forMs > 0)) return fail(t`a fault lasts longer than 0 s`);
    const undo = this.begin(fault);
    if (!undo.ok) return undo;

    const { runtime } = this.target;
    const id = this.nextId;
    this.nextId += 1;
    const sinceMs = runtime.wallMs;
    const row = {
      id,
      text: textOf(faultText(fault)),
      sinceMs,
      untilMs: forMs === undefined ? undefined : sinceMs + forMs,
    };

    const cancelTimer =
      forMs === undefined ? () => undefined : runtime.after(forMs, () => void this.undo(id));
    this.held.set(id, { row, undo: undo.value, cancelTimer });
    this.target.noteFault({ detail: faultText(fault), fault: id });
    return ok(row);
  }

  /** Ends one fault; returns false if there is none with this number. */
  undo(id: number): boolean {
    const held = this.held.get(id);
    if (held === undefined) return false;
    this.held.delete(id);
    held.cancelTimer();
    held.undo();
    this.target.noteFault({ detail: msg`undone: ${held.row.text}`, fault: id, sequel: "undone" });
    return true;
  }

  undoAll(): number {
    const ids = [...this.held.keys()].reverse();
    for (const id of ids) this.undo(id);
    return ids.length;
  }

  /** Cancels all timers without undoing any fault, because the cluster ends. */
  cancelAllTimers(): void {
    for (const { cancelTimer } of this.held.values()) cancelTimer();
    this.held.clear();
  }

  private begin(fault: Fault): Result<Undo, string> {
    switch (fault.kind) {
      case "kill":
      case "pause":
      case "leave":
      case "wrongKey":
      case "clockSlow":
      case "slow":
      case "flap":
      case "blockUdp":
      case "blockTcp":
      case "dropLarge":
      case "wrongAddress":
      case "duplicateName":
      case "separate": {
        const agents = this.agentsOf(fault.targets);
        if (!agents.ok) return agents;
        // A paused member cannot announce that it leaves.
        const able = agents.value.filter(({ state, isThere }) =>
          fault.kind === "leave" ? state === "running" : isThere,
        );
        return able.length === 0
          ? fail(t`${namesOf(agents.value).join(", ")} isn't running; first undo the fault that stopped it`)
          : this.beginOn(fault, able);
      }
      case "rogueJoin":
        return this.beginRogue(fault.targets);
      case "partition":
      case "loss":
      case "delay":
      case "duplicate":
      case "reorder":
        return this.beginBetween(fault);
      default:
        return unreachable(fault);
    }
  }

  private beginOn(fault: MemberFault, agents: readonly ClusterAgent[]): Result<Undo, string> {
    const { target } = this;
    const { network } = target.runtime;

    switch (fault.kind) {
      case "kill":
        agents.forEach((agent) => target.kill(agent));
        return ok(() => this.restartAll(agents));
      case "leave":
        agents.forEach((agent) => target.leave(agent));
        return ok(() => this.restartAll(agents));
      case "wrongKey":
        this.restartAll(agents, "another");
        return ok(() => this.restartAll(agents));
      case "pause":
        agents.forEach((agent) => target.pause(agent, true));
        return ok(() => agents.forEach((agent) => target.pause(agent, false)));
      case "clockSlow":
        if (!(fault.rate > 0) || !(fault.rate < 1)) return fail(t`a slow clock's rate is between 0 and 1`);
        agents.forEach((agent) => target.setClockRate(agent, fault.rate));
        return ok(() => agents.forEach((agent) => target.setClockRate(agent, 1)));
      case "slow":
        return this.alternate(fault, (isStopped) =>
          agents.forEach((agent) => target.pause(agent, isStopped)),
        );
      case "flap":
        return this.alternate(fault, (isStopped) =>
          agents.forEach((agent) => (isStopped ? target.kill(agent) : target.restart(agent))),
        );
      case "blockUdp":
        return ok(network.filter(namesOf(agents), { drops: "incomingUdp" }));
      case "blockTcp":
        return ok(network.filter(namesOf(agents), { drops: "incomingTcp" }));
      case "dropLarge":
        if (!(fault.bytesMax > 0)) return fail(t`the largest packet that passes has more than 0 bytes`);
        return ok(network.filter(namesOf(agents), { drops: "largePackets", bytesMax: fault.bytesMax }));
      case "wrongAddress":
        return this.beginWrongAddress(agents);
      case "duplicateName":
        return this.beginDuplicateName(agents);
      case "separate":
        return this.beginSeparate(agents);
      default:
        return unreachable(fault);
    }
  }

  /** All stop first, or some would join through others that are about to stop. */
  private restartAll(agents: readonly ClusterAgent[], key?: "another"): void {
    for (const agent of agents) this.target.kill(agent);
    for (const agent of agents) this.target.restart(agent, key);
  }

  /** Stops and resumes members in turn, until it is undone. */
  private alternate(
    { stoppedMs, runningMs }: { readonly stoppedMs: number; readonly runningMs: number },
    setStopped: (isStopped: boolean) => void,
  ): Result<Undo, string> {
    if (!(stoppedMs > 0) || !(runningMs > 0))
      return fail(t`a member is stopped and running for more than 0 ms`);
    let cancelTimer: () => void = () => undefined;
    let isStopped = false;
    const turn = (): void => {
      isStopped = !isStopped;
      setStopped(isStopped);
      cancelTimer = this.target.runtime.after(isStopped ? stoppedMs : runningMs, turn);
    };
    turn();
    return ok(() => {
      cancelTimer();
      if (isStopped) setStopped(false);
    });
  }

  private beginWrongAddress(agents: readonly ClusterAgent[]): Result<Undo, string> {
    const moves: (readonly [ClusterAgent, AgentPlan])[] = [];
    for (const agent of agents) {
      const spare = this.target.planExtraAgent();
      if (!spare.ok) return spare;
      moves.push([agent, spare.value]);
    }
    for (const [agent, { lan }] of moves) agent.bind = lan;
    this.restartAll(agents);
    return ok(() => {
      for (const agent of agents) agent.bind = undefined;
      this.restartAll(agents);
    });
  }

  private beginDuplicateName(agents: readonly ClusterAgent[]): Result<Undo, string> {
    const twins: ClusterAgent[] = [];
    // A graceful leave would announce that the original has left.
    const undo = (): void => twins.forEach((twin) => this.target.kill(twin));
    for (const { name, plan } of agents) {
      const twin = this.target.addRogue(plan.datacenter, name);
      if (!twin.ok) {
        undo();
        return twin;
      }
      twins.push(twin.value);
    }
    return ok(undo);
  }

  private beginSeparate(agents: readonly ClusterAgent[]): Result<Undo, string> {
    const [first] = agents;
    const pool = this.target.agents.filter(({ lanPool, isThere }) => isThere && lanPool === first?.lanPool);
    const rest = pool.filter((agent) => !agents.includes(agent));
    const [other] = rest;
    if (other === undefined || agents.some((agent) => !pool.includes(agent)))
      return fail(t`name some members of one datacenter, but not all`);
    this.target.restartApart([agents, rest]);
    return ok(() => agents.forEach((agent) => this.target.joinThrough(agent, other)));
  }

  private beginRogue(datacenters: FaultTargets): Result<Undo, string> {
    const rogues: ClusterAgent[] = [];
    for (const datacenter of datacenters) {
      const rogue = this.target.addRogue(datacenter);
      if (!rogue.ok) return rogue;
      rogues.push(rogue.value);
    }
    return ok(() => rogues.forEach((rogue) => rogue.isThere && this.target.leave(rogue)));
  }

  private beginBetween(
    fault: Extract<Fault, { kind: "partition" | "loss" | "delay" | "duplicate" | "reorder" }>,
  ): Result<Undo, string> {
    const from = this.agentsOf(fault.from);
    const to = this.agentsOf(fault.to);
    if (!from.ok) return from;
    if (!to.ok) return to;
    if ("probability" in fault && !(fault.probability >= 0 && fault.probability <= 1))
      return fail(t`a probability is between 0 and 1`);

    const near = namesOf(from.value);
    // The targets of a partition still reach each other.
    const far = namesOf(to.value).filter((name) => fault.kind !== "partition" || !near.includes(name));
    const ways: (readonly [string[], string[]])[] = [[near, far]];
    if (!fault.isOneWay) ways.push([far, near]);

    const { network } = this.target.runtime;
    const undos = ways.map(([one, other]) =>
      fault.kind === "partition"
        ? network.partition(one, other)
        : network.disturb(one, other, disturbanceOf(fault)),
    );
    return ok(() => undos.forEach((undo) => undo()));
  }

  private agentsOf(targets: FaultTargets): Result<ClusterAgent[], string> {
    const { agents } = this.target;
    const found = new Set<ClusterAgent>();
    for (const target of targets) {
      const meant = agents.filter(
        ({ name, plan }) => target === "all" || name === target || plan.datacenter === target,
      );
      if (meant.length === 0) return fail(t`no member or datacenter is named ${target}`);
      meant.forEach((agent) => found.add(agent));
    }
    return found.size === 0 ? fail(t`name a member, a datacenter, or all`) : ok([...found]);
  }
}

function disturbanceOf(
  fault: Extract<Fault, { kind: "loss" | "delay" | "duplicate" | "reorder" }>,
): Disturbance {
  switch (fault.kind) {
    case "loss":
      return { loss: fault.probability };
    case "delay":
      return { delayMs: fault.delayMs, jitterMs: fault.jitterMs };
    case "duplicate":
      return { duplicate: fault.probability };
    case "reorder":
      return { reorder: fault.probability, reorderMs: fault.byMs };
    default:
      return unreachable(fault);
  }
}

function namesOf(agents: readonly ClusterAgent[]): string[] {
  return agents.map(({ name }) => name);
}
