/**
 * Follows the network coordinates that Consul's servers store. Every ack moves an agent's coordinate, and the agent
 * keeps sending it to the leader, so one that stands still no longer arrives.
 */
import { isActive } from "../../../view/members/memberStates.ts";
import type { AgentReading } from "../members/answer.ts";
import type { ViewBuilder } from "../members/viewBuilder.ts";

/** A restart or an election costs one update. */
const MISSED_UPDATES = 3;

/** The longest time between two updates of an agent. Source: consul agent/agent.go, sendCoordinate. */
function longestIntervalMs(members: number): number {
  return 2 * Math.max(15_000, (1_000 * members) / 64);
}

interface Stored {
  readonly value: string;
  /** Undefined until it is seen to move: the agent may not send any. */
  readonly movedAtMs: number | undefined;
  readonly isStill: boolean;
}

export class StoredCoordinates {
  private byName = new Map<string, Stored>();
  private readAtMs = -Infinity;
  /** Since then, every reading has shown that the servers store updates, or should. */
  private movingSinceMs = 0;

  constructor(private readonly viewBuilder: ViewBuilder) {}

  /** The running members whose coordinates stand still while others move, or while the leader answers. */
  still(): string[] {
    return [...this.byName].flatMap(([name, { isStill }]) =>
      isStill && this.runningSinceMs(name) < Infinity ? name : [],
    );
  }

  /** `coordinates` is empty in a round that didn't read them. */
  handleReading(nowMs: number, coordinates: AgentReading["coordinates"], isLeaderReached: boolean): void {
    if (coordinates.length === 0) return;

    // A server has one for each network segment.
    const read = [...Map.groupBy(coordinates, ([name]) => name)].map(([name, own]) => {
      const value = JSON.stringify(own);
      const before = this.byName.get(name);
      return { name, value, before, hasMoved: before !== undefined && before.value !== value };
    });

    const limitMs = MISSED_UPDATES * longestIntervalMs(this.viewBuilder.size);
    const isAfterPause = nowMs - this.readAtMs >= limitMs;
    // A member that is alone gets no acks.
    const hasPeers = read.filter(({ name }) => this.runningSinceMs(name) < Infinity).length > 1;
    const shouldMove = (isLeaderReached && hasPeers) || read.some(({ hasMoved }) => hasMoved);
    if (isAfterPause || !shouldMove) this.movingSinceMs = nowMs;
    this.readAtMs = nowMs;

    this.byName = new Map(
      read.map(({ name, value, before, hasMoved }) => {
        const movedAtMs = hasMoved ? nowMs : before?.movedAtMs;
        const stillForMs = nowMs - Math.max(movedAtMs ?? nowMs, this.runningSinceMs(name));
        const isTelling = before?.isStill === true || nowMs - this.movingSinceMs >= limitMs;
        return [name, { value, movedAtMs, isStill: isTelling && stillForMs >= limitMs }];
      }),
    );
  }

  /** Infinity if it doesn't run. */
  private runningSinceMs(name: string): number {
    const { table } = this.viewBuilder;
    const id = table.find(name);
    if (id === undefined || !isActive(this.viewBuilder.state(id))) return Infinity;
    return table.columns.stateSinceMs[id] ?? 0;
  }
}
