/** Our engine behaves as the papers on SWIM say. Runs small groups; LK_FULL=1 runs the large ones. */
import { expect, it } from "vitest";
import {
  measureDetection,
  measureDissemination,
  expectedDrawn,
  expectedInTurn,
  falselyDeclared,
  measureLoad,
  logFit,
  meanFirstProbe,
} from "../../../../../engine/simulate/experiments/paper/measure.ts";
import { runCell } from "../../../../../engine/simulate/world/experiment.ts";
import {
  lifeguardGrid,
  type CellRunner,
} from "../../../../../engine/simulate/experiments/paper/lifeguard.ts";
import type { Protocol } from "../../../../../engine/simulate/experiments/paper/protocols.ts";
import { csv, tableText } from "../../../../../engine/simulate/experiments/paper/table.ts";
import { isFullRun } from "../../../../support/fullRun.ts";

const SEEDS = Array.from({ length: isFullRun ? 40 : 10 }, (_, index) => index + 1);
const mean = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0) / values.length;

it.each(isFullRun ? [8, 16, 28, 55, 128, 1_000] : [8, 28, 128])(
  "probes a member of %i as soon as the exact formula says, within 1 %",
  (n) => {
    const measured = meanFirstProbe(n, 1, n <= 128 ? Math.ceil(20_000 / n) : 60);
    expect(measured / expectedInTurn(n)).toBeGreaterThan(0.99);
    expect(measured / expectedInTurn(n)).toBeLessThan(1.01);
    // Random targets may repeat within a pass, which makes the wait longer; only small groups notice that.
    expect(expectedDrawn(n) / expectedInTurn(n)).toBeGreaterThan(1);
    expect(expectedDrawn(n) / expectedInTurn(n)).toBeLessThan(1 + 0.4 / n);
  },
);

it.each(isFullRun ? [50, 500, 2_000, 10_000] : [50, 500])(
  "sends two packets a member and period, with %i members",
  (n) => {
    const { packets, busiest } = measureLoad("swim+lifeguard", n, 1);
    expect(packets).toBeCloseTo(2, 1);
    expect(busiest).toBeLessThan(12);
  },
  120_000,
);

it("loads the centre, or everybody, in proportion to the group where heartbeats are not gossiped", () => {
  expect(measureLoad("all-to-all", 64, 1).packets).toBe(63);
  expect(measureLoad("central", 64, 1).busiest).toBeGreaterThan(60);
  expect(measureLoad("ring", 64, 1).busiest).toBeLessThan(6);
  expect(measureLoad("gossip", 64, 1).bytes).toBeGreaterThan(500);
});

it.each<[Protocol, number]>([
  ["all-to-all", 5.5],
  ["central", 5.5],
  ["ring", 5.5],
  ["gossip", 16],
  ["swim", 6],
  ["swim+suspicion", 14],
])("finds a dead member by %s within %d s on average", (protocol, boundS) => {
  const times = SEEDS.slice(0, 5).map((seed) => measureDetection(protocol, 32, seed));
  expect(mean(times)).toBeLessThan(boundS);
});

it("loses far fewer of 17 living members with suspicion than without, as in SWIM's Figure 4", () => {
  const gone = (protocol: Protocol): number =>
    mean(SEEDS.map((seed) => falselyDeclared(protocol, 17, seed, { loss: 0.1, periods: 87 })));
  const [plain, suspicion, lifeguard] = [gone("swim"), gone("swim+suspicion"), gone("swim+lifeguard")];
  expect(plain).toBeGreaterThan(0.3);
  expect(suspicion).toBeLessThan(plain / 10);
  expect(lifeguard).toBeLessThanOrEqual(suspicion + 0.01);
});

it("spreads a death in a time that grows with the logarithm of the group", () => {
  const points = (isFullRun ? [32, 64, 128, 256, 512, 1_024] : [32, 128, 256]).map((n) => ({
    n,
    y: mean(SEEDS.slice(0, isFullRun ? 20 : 6).map((seed) => measureDissemination(n, seed))),
  }));
  const { slope, r2 } = logFit(points);
  expect(slope).toBeGreaterThan(0.1);
  expect(slope).toBeLessThan(0.4);
  // A few seeds of three sizes only limit the growth; the full run also checks that it is logarithmic.
  if (isFullRun) expect(r2).toBeGreaterThan(0.9);
  else expect(points.at(-1)?.y).toBeLessThan(3 * (points[0]?.y ?? 0));
});

it("counts healthy members that blocked ones make SWIM declare dead, and hardly any with Lifeguard", async () => {
  // A quarter of the time that the figure observes.
  const runner: CellRunner = (cell, seed) => Promise.resolve(runCell({ ...cell, virt_s: 33 }, seed));
  const { columns, rows, note } = await lifeguardGrid(8, [1], runner);
  expect(columns).toHaveLength(8);
  expect(rows).toHaveLength(27);
  const sum = (column: string): number =>
    rows.reduce((total, row) => total + Number(row[columns.indexOf(column)]), 0);
  expect(sum("Lifeguard")).toBeLessThan(sum("SWIM") / 5);
  expect(note).toContain("% of SWIM");
});

it("prints tables for people and as CSV", () => {
  const table = { columns: ["who", "n"], rows: [["a, b", 7] as const, ["c", 12] as const] };
  expect(tableText(table)).toBe("who    n\na, b   7\nc     12");
  expect(csv(table)).toBe('who,n\r\n"a, b",7\r\nc,12');
});
