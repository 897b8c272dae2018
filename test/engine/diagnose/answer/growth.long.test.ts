/** Ten times the members take about ten times the steps, however they are named and spread over networks. */
import { Session } from "node:inspector/promises";
import { expect, it } from "vitest";

const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true });
// V8 counts the calls of those functions only that it compiles from now on.
const { diagnose } = await import("../../../../engine/diagnose/answer/diagnosis.ts");

/** The calls of the engine's functions. */
async function stepsFor(lines: readonly string[]): Promise<number> {
  await session.post("Profiler.takePreciseCoverage");
  diagnose([{ name: "paste", text: lines.join("\n") }]);
  const { result } = await session.post("Profiler.takePreciseCoverage");
  return result
    .filter(({ url }) => url.includes("/engine/"))
    .flatMap(({ functions }) => functions)
    .reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0);
}

const HEADER = "Node  Address  Status  Type  Build  Protocol  DC";
const ip = (at: number): string => `10.1.${at % 6}.${Math.floor(at / 6) + 1}`;
const word = (at: number): string =>
  (at * 7919).toString(26).replace(/\d/g, (digit) => "qrstuvwxyz".charAt(+digit));
const row = (name: string, at: number, build: string, dc = "dc1"): string =>
  `${name}  ${ip(at)}:8301  alive  ${at < 3 ? "server" : "client"}  ${build}  2  ${dc}`;

it.each<[string, string, (at: number) => string]>([
  ["with one stranger", HEADER, (at) => row(`web-${at}`, at, "1.16.4", at === 9 ? "dc2" : "dc1")],
  ["that only their versions tell apart", HEADER, (at) => row(word(at + 1), at, `1.1${at % 3}.4`)],
  [
    "of two rings in the same networks",
    "Name\tAddress\tState",
    (at) => `${at % 4 < 2 ? "loki" : "tempo"}-ingester-${at}-0d77f1a2\t${ip(at)}:7946\t0`,
  ],
  [
    "that a log fails to reach",
    "",
    (at) =>
      `2026-01-01T10:00:00.000Z [ERROR] agent.server.memberlist.lan: memberlist: Push/Pull with web-${at} failed: dial tcp ${ip(at)}:8301: i/o timeout`,
  ],
])("members %s", async (_, header, lineOf) => {
  const text = (count: number): string[] => [header, ...Array.from({ length: count }, (_, at) => lineOf(at))];
  await stepsFor(text(10));
  const [few, many] = [await stepsFor(text(60)), await stepsFor(text(600))];
  expect(few).toBeGreaterThan(1_000);
  expect(many / few).toBeLessThan(14);
});
