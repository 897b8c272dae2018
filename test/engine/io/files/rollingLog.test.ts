import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { RollingLog, type Packing } from "../../../../engine/io/files/rollingLog.ts";

const DAY_MS = 86_400_000;

function newLog(bytesMax = 1e6, packing?: Packing<number>) {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-log-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const open = () => new RollingLog<number>(folder, "events", { keptMs: 7 * DAY_MS, bytesMax }, packing);
  return { open, files: () => readdirSync(folder).map((name) => path.join(folder, name)) };
}

it("keeps seven whole days, and drops what is older", () => {
  const log = newLog().open();
  for (let day = 1; day <= 30; day += 1) log.add([day], day * DAY_MS);
  expect(log.read()).toEqual({
    values: [22, 23, 24, 25, 26, 27, 28, 29, 30],
    fromMs: 22 * DAY_MS,
    unreadable: 0,
  });
  expect(log.read(3).values).toEqual([28, 29, 30]);
});

it("still knows when it began after a quiet month", () => {
  const log = newLog().open();
  expect(log.read().fromMs).toBeUndefined();
  log.add([], DAY_MS);
  log.add([1], 30 * DAY_MS);
  expect(log.read()).toMatchObject({ values: [1], fromMs: DAY_MS });
});

it("stays within its size, and tells from when on it is complete", () => {
  const { open, files } = newLog(6_400);
  const log = open();
  for (let ms = 1; ms <= 1_000; ms += 1) log.add([ms], ms);
  expect(files().reduce((sum, file) => sum + statSync(file).size, 0)).toBeLessThanOrEqual(6_400);

  const { values, fromMs = 0 } = log.read();
  expect(fromMs).toBeGreaterThan(700);
  expect(values).toEqual(Array.from({ length: 1_001 - fromMs }, (_, at) => fromMs + at));
  expect(log.read(20).values.length).toBeLessThan(40);
});

const PACKING: Packing<number> = { pack: (values) => values, unpack: (packed) => packed as number[] };

it("keeps the same values in less room if it packs its full files", () => {
  const [plain, packed] = [newLog(64_000), newLog(64_000, PACKING)].map(({ open, files }) => {
    const log = open();
    for (let ms = 10; ms <= 4_000; ms += 10)
      log.add(
        Array.from({ length: 10 }, (_, at) => ms + at),
        ms,
      );
    return {
      read: log.read(),
      files: files().length,
      bytes: files().reduce((sum, file) => sum + statSync(file).size, 0),
    };
  });
  const { values = [] } = packed?.read ?? {};
  expect(values.slice(-(plain?.read.values.length ?? 0))).toEqual(plain?.read.values);
  expect(packed?.files).toBe(32);
  expect(packed?.bytes).toBeLessThan((plain?.bytes ?? 0) / 3);
});

it("packs a file with the lines that it can't read, such as a newer release's", () => {
  const { open, files } = newLog(1e6, PACKING);
  open().add([1, 2], 1);
  appendFileSync(files()[0] ?? "", '{"version":9,"value":3}\n');
  open().add([4], 2 * DAY_MS);
  expect(open().read()).toEqual({ values: [1, 2, 4], fromMs: 1, unreadable: 1 });
  expect(
    files()
      .map((file) => readFileSync(file, "utf8"))
      .join(""),
  ).toContain('[1,2]}\n{"version":9,"value":3}\n');
});

it("loses only the half line that a killed process has left", () => {
  const { open, files } = newLog();
  open().add([1], 1);
  appendFileSync(files()[0] ?? "", '{"version":1,"val');

  const log = open();
  log.add([], 2);
  log.add([3], 3);
  expect(log.read()).toEqual({ values: [1, 3], fromMs: 1, unreadable: 1 });
});
