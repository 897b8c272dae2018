/** The active faults of a test cluster of either kind. Each lasts for its time, or until it is undone. */
import { msg, t, textOf } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import {
  isStopFault,
  type ActiveFault,
  type AgentStatus,
  type ClusterCommand,
  type Fault,
  type FaultRequest,
  type FaultTargets,
  type StopFault,
} from "../../view/testCluster/testCluster.ts";
import type { FaultNote } from "../../view/pool/event.ts";
import { expectedOf, faultText } from "../../view/testCluster/faultTexts.ts";
import type { Runtime } from "./runtime.ts";

export type Undo = () => void;
type Agent = Pick<AgentStatus, "name" | "datacenter" | "state">;

/** How one kind of cluster carries faults out. */
export interface FaultEffects<Own extends Agent> {
  readonly agents: readonly Own[];
  stop(agents: readonly Own[], how: StopFault["kind"]): void;
  bringBack(agents: readonly Own[], after: StopFault["kind"]): void;
  restart(agents: readonly Own[]): void;
  /** Begins any other fault, or says why this cluster can't have it. */
  begin(fault: Exclude<Fault, StopFault>): Result<Undo, string>;
  note?(note: FaultNote): void;
}

/** A fault keeps some agents stopped, or has its own way to end. */
type Effect<Own> =
  | { readonly how: StopFault["kind"]; readonly stopped: readonly Own[] }
  | { readonly undo: Undo };

interface HeldFault<Own> {
  readonly row: ActiveFault;
  readonly effect: Effect<Own>;
  readonly cancelTimer: () => void;
}

type FaultCommand = Extract<ClusterCommand, { kind: "fault" | "undo" | "clearFaults" | "start" | "restart" }>;

export class Faults<Own extends Agent> {
  private readonly held = new Map<number, HeldFault<Own>>();
  private nextId = 1;

  constructor(
    private readonly effects: FaultEffects<Own>,
    private readonly clock: Pick<Runtime, "wallMs" | "after">,
  ) {}

  get active(): readonly ActiveFault[] {
    return [...this.held.values()].map(({ row }) => row);
  }

  execute(command: FaultCommand): Result<string, string> {
    switch (command.kind) {
      case "fault":
        return answerTo(this.inject(command.request));
      case "undo":
        return this.undo(command.id) ? ok("undone") : fail(t`fault ${command.id} doesn't exist`);
      case "clearFaults":
        return ok(t`faults ended: ${this.undoAll()}`);
      case "start":
        return this.start(command.targets);
      case "restart":
        return this.restart(command.targets);
    }
  }

  inject({ fault, forMs }: FaultRequest, expected = expectedOf(fault)): Result<ActiveFault, string> {
    if (forMs !== undefined && !(forMs > 0)) return fail(t`a fault lasts longer than 0 s`);
    const effect = this.begin(fault);
    if (!effect.ok) return effect;

    const id = this.nextId;
    this.nextId += 1;
    const sinceMs = this.clock.wallMs;
    const untilMs = forMs === undefined ? undefined : sinceMs + forMs;
    const row = { id, text: textOf(faultText(fault)), expected: textOf(expected), sinceMs, untilMs };

    const cancelTimer =
      forMs === undefined ? () => undefined : this.clock.after(forMs, () => void this.undo(id));
    this.held.set(id, { row, effect: effect.value, cancelTimer });
    this.effects.note?.({ detail: faultText(fault), fault: id });
    return ok(row);
  }

  /** Ends one fault; returns false if there is none with this number. */
  undo(id: number): boolean {
    const held = this.held.get(id);
    if (held === undefined) return false;
    this.held.delete(id);
    held.cancelTimer();

    const { effect, row } = held;
    if ("undo" in effect) effect.undo();
    else this.effects.bringBack(effect.stopped, effect.how);
    this.effects.note?.({ detail: msg`undone: ${row.text}`, fault: id, sequel: "undone" });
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

  private begin(fault: Fault): Result<Effect<Own>, string> {
    if (!isStopFault(fault)) {
      const undo = this.effects.begin(fault);
      return undo.ok ? ok({ undo: undo.value }) : undo;
    }

    const agents = agentsToHit(this.effects.agents, fault);
    if (!agents.ok) return agents;
    this.effects.stop(agents.value, fault.kind);
    return ok({ how: fault.kind, stopped: agents.value });
  }

  private start(targets: FaultTargets): Result<string, string> {
    const named = agentsNamed(this.effects.agents, targets);
    if (!named.ok) return named;
    const paused = named.value.filter(({ state }) => state === "paused");
    const ended = named.value.filter(({ state }) => state === "killed" || state === "left");

    for (const held of [...this.held.values()]) this.release(held, named.value);
    this.effects.bringBack(paused, "pause");
    this.effects.bringBack(ended, "kill");
    return ok(t`started: ${namesOf(named.value).join(", ")}`);
  }

  private restart(targets: FaultTargets): Result<string, string> {
    const agents = agentsNamed(this.effects.agents, targets);
    if (!agents.ok) return agents;

    for (const held of [...this.held.values()]) this.release(held, agents.value);
    this.effects.restart(agents.value);
    return ok(t`started: ${namesOf(agents.value).join(", ")}`);
  }

  /** Takes agents out of a fault that stopped them. The fault ends with its last agent. */
  private release({ row, effect, cancelTimer }: HeldFault<Own>, agents: readonly Own[]): void {
    if ("undo" in effect) return;
    const stopped = effect.stopped.filter((agent) => !agents.includes(agent));
    if (stopped.length === effect.stopped.length) return;

    const rest = { kind: effect.how, targets: namesOf(stopped) };
    const words = stopped.length > 0 && { text: textOf(faultText(rest)), expected: textOf(expectedOf(rest)) };
    this.held.set(row.id, { row: { ...row, ...words }, effect: { ...effect, stopped }, cancelTimer });
    if (stopped.length === 0) this.undo(row.id);
  }
}

/** The answer to the command that injected a fault: `3: dc1-client-1 is paused`. */
export function answerTo(injected: Result<ActiveFault, string>): Result<string, string> {
  return injected.ok ? ok(`${injected.value.id}: ${injected.value.text}`) : injected;
}

export function agentsNamed<Own extends Agent>(
  agents: readonly Own[],
  targets: FaultTargets,
): Result<Own[], string> {
  const found = new Set<Own>();
  for (const target of targets) {
    const meant = agents.filter(({ name, datacenter }) => ["all", name, datacenter].includes(target));
    if (meant.length === 0) return fail(t`no member or datacenter is named ${target}`);
    meant.forEach((agent) => found.add(agent));
  }
  return found.size === 0 ? fail(t`name a member, a datacenter, or all`) : ok([...found]);
}

/** The fault's targets, without those that are stopped already. */
export function agentsToHit<Own extends Agent>(
  agents: readonly Own[],
  { kind, targets }: Extract<Fault, { targets: FaultTargets }>,
): Result<Own[], string> {
  const named = agentsNamed(agents, targets);
  if (!named.ok) return named;

  // A paused member cannot announce that it leaves.
  const able = named.value.filter(
    ({ state }) => state === "running" || (state === "paused" && kind !== "leave"),
  );
  return able.length > 0
    ? ok(able)
    : fail(t`${namesOf(named.value).join(", ")} isn't running; first undo the fault that stopped it`);
}

export function namesOf(agents: readonly Pick<Agent, "name">[]): string[] {
  return agents.map(({ name }) => name);
}
