/**
 * A real member of a Serf or Consul pool: it runs the `SerfNode` state machine on sockets, and offers joining and
 * leaving as promises. `MemberPool` uses it when the user has agreed that Lanekeeper joins a pool.
 *
 * The order of calls is `start()`, `join([{ ip: "10.1.0.4", port: 8301 }])`, and at the end `leave()` and `end()`.
 */
import type { Address } from "../../../base/address.ts";
import type { SerfCommand, SerfEvent } from "../../../protocol/serf/events.ts";
import { SerfNode, type SerfOptions } from "../../../protocol/serf/node.ts";
import type { NodeTraffic } from "../../../protocol/wire/traffic.ts";
import { TracedMachine, type WireListener } from "../../../protocol/wire/tracedMachine.ts";
import { systemRandom } from "../../clock.ts";
import { Driver } from "./driver.ts";

export type JoinOutcome = Extract<SerfEvent, { kind: "joinFinished" }>;

export class LiveMember {
  readonly node: SerfNode;
  private readonly wire: TracedMachine<SerfCommand, SerfEvent>;
  private readonly driver: Driver<SerfCommand, SerfEvent>;
  private readonly listeners = new Set<(event: SerfEvent) => void>();
  private joins = 0;

  constructor(options: Omit<SerfOptions, "random">) {
    this.node = new SerfNode({ ...options, random: systemRandom });
    this.wire = new TracedMachine(this.node);
    this.driver = new Driver(this.wire, (event) => {
      for (const listener of [...this.listeners]) listener(event);
    });
  }

  /**
   * Listens at the member's address. Rejects with the system's error if that address is not ours or already
   * in use.
   */
  async start(): Promise<void> {
    await this.driver.listen(this.node.options.address);
  }

  /** What was received and sent so far. */
  get traffic(): NodeTraffic {
    return this.driver.traffic;
  }

  /** Reports everything that this member sends and receives to `listener`; undefined stops that. */
  listen(listener: WireListener | undefined): void {
    this.wire.listen(listener);
  }

  /** Calls `listener` for every event from now on; the returned function stops that. */
  onEvent(listener: (event: SerfEvent) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  command(command: SerfCommand): void {
    this.driver.command(command);
  }

  /**
   * Joins through every address. Resolves even if none could be reached; the outcome then says why. `ignoreOld` drops
   * the user events from before the join.
   */
  async join(addresses: readonly Address[], ignoreOld = false): Promise<JoinOutcome> {
    this.joins += 1;
    const join = this.joins;
    const finished = this.next(
      "join",
      (event): event is JoinOutcome => event.kind === "joinFinished" && event.join === join,
    );
    this.command({ kind: "join", join, addresses, ignoreOld });
    return finished;
  }

  /** How many keys of the member at `address` we lack; undefined if it hasn't answered after `timeoutMs`. */
  checkKeys(address: Address, queryTime: number, timeoutMs: number): Promise<number | undefined> {
    return new Promise((resolve) => {
      const finish = (lacking?: number): void => {
        clearTimeout(timer);
        stop();
        resolve(lacking);
      };
      const timer = setTimeout(() => finish(), timeoutMs);
      const stop = this.onEvent((event) => event.kind === "keysChecked" && finish(event.lacking));
      this.command({ kind: "checkKeys", address, queryTime });
    });
  }

  /** Leaves the pool. Resolves after the leave was announced and has had time to spread. */
  async leave(): Promise<void> {
    const left = this.next(
      "leave",
      (event): event is Extract<SerfEvent, { kind: "left" }> => event.kind === "left",
    );
    this.command({ kind: "leave" });
    await left;
  }

  /** Stops at once. Without `leave` before it, the pool declares this member failed. */
  end(): void {
    this.command({ kind: "shutdown" });
    this.driver.end();
    this.listeners.clear();
  }

  /** The next event that `suits` accepts. Rejects when a command of that kind is refused. */
  private next<E extends SerfEvent>(
    command: SerfCommand["kind"],
    suits: (event: SerfEvent) => event is E,
  ): Promise<E> {
    return new Promise((resolve, reject) => {
      const stop = this.onEvent((event) => {
        if (event.kind === "commandRefused" && event.command === command) {
          stop();
          reject(new Error(event.reason));
        } else if (suits(event)) {
          stop();
          resolve(event);
        }
      });
    });
  }
}
