/** A quick check of simulated test clusters: it is short in a calm pool, and as careful as a steady one in any other. */
import { expect, it } from "vitest";
import { openPacket } from "../../../../engine/protocol/wire/packet.ts";
import type { Fault } from "../../../../engine/view/testCluster/testCluster.ts";
import { causes, CHECKER, gapsOf, n, printedCheck, Scene, targets } from "./scene.ts";

const isQuick = true;
const isOneWay = false;

/** A pool whose start is no longer gossiped about. */
function calm(size: number): Scene {
  const scene = new Scene(size);
  scene.runtime.runFor(10_000);
  return scene;
}

it("sends a calm pool the same requests in a tenth of the time, and says that it tested no pauses", () => {
  const scene = calm(5);
  const [steady, quick] = [scene.check(), scene.check([n(1)], { isQuick })];
  expect(quick).toMatchObject({ verdict: "healthy", members: steady.members, pairs: steady.pairs });
  expect(quick.cost.durationMs).toBeLessThan(steady.cost.durationMs / 10);
  expect(printedCheck(quick)).toMatch(/Not checked: whether members pause; add --cidr 127.90.1.0\/24\n$/);
  expect(printedCheck(steady)).not.toContain("pause");
});

it("keeps the pool's ceiling, and takes no answer for a flood", () => {
  const scene = calm(60);
  expect(scene.check([n(1)], { isQuick })).toMatchObject({ verdict: "healthy", gaps: [], pairsTried: 240 });
  const gapsMs = scene.sent.slice(1).map(({ at }, before) => at - (scene.sent[before]?.at ?? 0));
  expect(Math.min(...gapsMs)).toBeCloseTo(2);
});

it.each<[Fault, string]>([
  [{ kind: "blockUdp", targets }, `udpBlocked ${n(3)}`],
  [{ kind: "blockTcp", targets }, `tcpBlocked ${n(3)}`],
  [{ kind: "dropLarge", targets, bytesMax: 400 }, `largePacketsDropped ${n(3)}`],
  [{ kind: "slow", targets, stoppedMs: 3_000, runningMs: 500 }, `slowMember ${n(3)}`],
  [{ kind: "loss", probability: 0.3, from: targets, to: ["all"], isOneWay }, `packetLoss ${n(3)}`],
  [{ kind: "partition", from: targets, to: [n(5)], isOneWay }, `linkCut ${n(3)} ${n(5)}`],
  [{ kind: "partition", from: targets, to: [n(5)], isOneWay: true }, `linkCut ${n(3)} ${n(5)}`],
])("names member and cause of %j", (fault, cause) => {
  for (const size of [5, 16]) {
    const report = new Scene(size).after(fault).check([n(1)], { isQuick });
    expect([report.verdict, ...causes(report)], printedCheck(report)).toEqual(["problem", cause]);
    expect(report.cost.durationMs).toBeLessThan(60_000);
  }
});

it.each([
  ["a watcher has seen suspected", 20_000, new Set(targets)],
  ["has refuted many suspicions", 300_000, undefined],
])("finds the pauses of a member that %s, whenever it begins", (_, sinceMs, suspects) => {
  for (const phaseMs of [0, 2_100, 3_500]) {
    const pauses = { kind: "slow", targets, stoppedMs: 2_000, runningMs: 3_000 } as const;
    const report = new Scene(5).after(pauses, sinceMs + phaseMs).check([n(1)], { isQuick, suspects });
    expect(causes(report), `at ${phaseMs} ms`).toEqual([`slowMember ${n(3)}`]);
  }
});

it("keeps the steady pace for a second after each answer with gossip", () => {
  const scene = calm(16);
  scene.runtime.after(400, () => scene.addClient());
  const gossipAt: number[] = [];
  scene.runtime.watch({
    onPacket: (now, _from, to, bytes) => {
      const opened = to?.name === CHECKER ? openPacket(bytes, { label: "" }) : undefined;
      if (opened?.ok === true && opened.value.messages.length > 1) gossipAt.push(now);
    },
  });
  expect(scene.check([n(1)], { isQuick }).verdict).toBe("healthy");

  expect(gossipAt).not.toEqual([]);
  for (const sinceMs of gossipAt) {
    // The answer is on its way for a moment.
    const second = scene.sent.filter(({ at }) => at > sinceMs + 5 && at < sinceMs + 1_000);
    expect(second.length).toBeLessThanOrEqual(50);
    for (const same of Map.groupBy(second, ({ to }) => to).values())
      expect(same.length).toBeLessThanOrEqual(4);
  }
});

it("blames no member for the answers that it has dropped in a flood", () => {
  const scene = calm(5);
  const junk = { kind: "datagram", from: scene.address(n(2)), bytes: Uint8Array.of(0xff) } as const;
  const report = scene.check([n(1)], { isQuick }, (check) => {
    const step = check.step.bind(check);
    check.step = (now, input, out) => {
      for (let count = 0; count < 200; count += 1) step(now, junk, out);
      step(now, input, out);
    };
  });
  expect([report.verdict, ...causes(report)], printedCheck(report)).toEqual(["unknown"]);
  expect(gapsOf(report)).toMatch(/^The check ended early: so many stray packets[^\n]*$/);
});

it("calls no answer late that has waited for this thread", () => {
  const report = calm(5).check([n(1)], { isQuick }, (check) => {
    // The check's clock jumps by six seconds before every 20th answer, as if another cluster had held the thread.
    const step = check.step.bind(check);
    let [answers, aheadMs] = [0, 0];
    check.step = (now, input, out) => {
      if (input.kind === "datagram" && (answers += 1) % 20 === 0) aheadMs += 6_000;
      step(now + aheadMs, input, out);
    };
    const ownDeadline = (): number =>
      Reflect.get(Object.getPrototypeOf(check) as object, "deadline", check) as number;
    Object.defineProperty(check, "deadline", { get: () => ownDeadline() - aheadMs });
  });
  expect(report, printedCheck(report)).toMatchObject({ verdict: "healthy", gaps: [] });
  expect(report.members.map(({ udp }) => udp.late)).toEqual([0, 0, 0, 0, 0]);
});
