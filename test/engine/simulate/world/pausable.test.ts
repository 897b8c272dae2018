import { expect, it } from "vitest";
import type { Input, Machine } from "../../../../engine/base/machine.ts";
import { NEVER } from "../../../../engine/base/time.ts";
import { Pausable } from "../../../../engine/simulate/world/pausable.ts";

class Listener implements Machine<never, never> {
  readonly deadline = 7;
  readonly heard: string[] = [];
  step(_: number, input: Input<never>): void {
    this.heard.push(input.kind === "datagram" ? `datagram ${input.bytes[0]}` : input.kind);
  }
}

it("keeps what arrives for a stopped machine, in order and up to a limit, and fires no timer", () => {
  const inner = new Listener();
  const machine = new Pausable(inner);
  const out = {} as never;
  const from = { ip: "127.0.0.1", port: 1 };
  machine.setPaused(true);
  expect(machine.deadline).toBe(NEVER);
  for (let i = 0; i < 300; i += 1)
    machine.step(i, { kind: "datagram", from, bytes: Uint8Array.of(i & 0xff) }, out);
  machine.step(300, { kind: "streamClosed", stream: 1, reason: "ended" }, out);
  machine.step(301, { kind: "deadline" }, out);
  expect(inner.heard).toEqual([]);
  machine.setPaused(false);
  expect(machine.deadline).toBe(0);
  machine.step(302, { kind: "deadline" }, out);
  expect(inner.heard).toHaveLength(258);
  expect(inner.heard.slice(0, 2)).toEqual(["datagram 0", "datagram 1"]);
  expect(inner.heard.slice(-2)).toEqual(["streamClosed", "deadline"]);
});

/** Beats every third of a second. */
class Beating implements Machine<never, never> {
  deadline = 0;
  readonly steps: number[] = [];
  step(now: number): void {
    this.steps.push(now);
    while (this.deadline <= now) this.deadline += 1_000 / 3;
  }
}

/** Steps the machine at each deadline until `until`. */
function run(machine: Machine<never, never>, until: number): void {
  for (let now = machine.deadline; now <= until; now = machine.deadline)
    machine.step(now, { kind: "deadline" }, {} as never);
}

it("beats at its own pace, never twice for one beat, and goes on from where its clock stands", () => {
  const inner = new Beating();
  const machine = new Pausable(inner);
  run(machine, 9_999);
  expect(inner.steps).toHaveLength(30);
  machine.setRate(9_999, 0.3);
  run(machine, 19_999);
  expect(inner.steps).toHaveLength(39);
  machine.setRate(19_999, 1);
  run(machine, 29_999);
  expect(inner.steps).toHaveLength(69);
  expect(inner.steps.toSorted((a, b) => a - b)).toEqual(inner.steps);
});
