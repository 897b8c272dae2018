/** What faults do to built-in members and their network. Each leaves nothing behind when it is undone. */
import { unreachable } from "../../base/assert.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { t, textOf } from "../../base/message.ts";
import type { Fault, FaultTargets, StopFault } from "../../view/testCluster/testCluster.ts";
import type { Disturbance } from "../world/network.ts";
import type { FaultNote } from "../../view/pool/event.ts";
import type { ClusterAgent } from "./agent.ts";
import type { Runtime } from "./runtime.ts";
import type { AgentPlan } from "./topology.ts";
import { agentsNamed, agentsToHit, namesOf, type FaultEffects, type Undo } from "./faults.ts";
import { NO_RAFT } from "../../view/testCluster/testClusterSteps.ts";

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

type MemberFault = Exclude<
  Extract<Fault, { targets: FaultTargets }>,
  StopFault | { kind: "rogueJoin" | "loseQuorum" }
>;

export class BuiltInFaults implements FaultEffects<ClusterAgent> {
  constructor(private readonly target: FaultTarget) {}

  get agents(): readonly ClusterAgent[] {
    return this.target.agents;
  }

  stop(agents: readonly ClusterAgent[], how: StopFault["kind"]): void {
    for (const agent of agents) {
      if (how === "pause") this.target.pause(agent, true);
      else this.target[how](agent);
    }
  }

  bringBack(agents: readonly ClusterAgent[], after: StopFault["kind"]): void {
    if (after === "pause") agents.forEach((agent) => this.target.pause(agent, false));
    else this.restart(agents);
  }

  /** All stop first, or some would join through others that are about to stop. */
  restart(agents: readonly ClusterAgent[], key?: "another"): void {
    for (const agent of agents) this.target.kill(agent);
    for (const agent of agents) this.target.restart(agent, key);
  }

  note(note: FaultNote): void {
    this.target.noteFault(note);
  }

  begin(fault: Exclude<Fault, StopFault>): Result<Undo, string> {
    switch (fault.kind) {
      case "loseQuorum":
        return fail(textOf(NO_RAFT));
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
        const agents = agentsToHit(this.agents, fault);
        return agents.ok ? this.beginOn(fault, agents.value) : agents;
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
      case "wrongKey":
        this.restart(agents, "another");
        return ok(() => this.restart(agents));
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
    this.restart(agents);
    return ok(() => {
      for (const agent of agents) agent.bind = undefined;
      this.restart(agents);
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
    const from = agentsNamed(this.agents, fault.from);
    const to = agentsNamed(this.agents, fault.to);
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
