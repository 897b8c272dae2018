import { expect, it } from "vitest";
import { textOf } from "../../../../../engine/base/message.ts";
import { makeReport } from "../../../../../engine/judge/makeReport.ts";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import type { Report } from "../../../../../engine/view/report/report.ts";
import { WholeCluster } from "../../../../../engine/view/cluster/wholeCluster.ts";
import { INFO, START_MS } from "../../recording/sampleRecording.ts";

/**
 * One letter for each reading, 30 s apart: `m` all coordinates have moved, `s` all but that of web-1, `f` the same
 * while web-1 is failed, `n` none has moved, `l` the same while the leader answers, `?` they can't be read.
 */
function watch(rounds: string, size = 4, release = "1.21.4"): Report[] {
  const observer = new Observer({ ...INFO, kind: "consul", attach: "api" });
  const names = Array.from({ length: size }, (_, at) => (at === 0 ? "srv" : `web-${at}`));
  const heights = { own: 0, others: 0 };

  return rounds.split("").map((round, count) => {
    const nowMs = START_MS + 30_000 * count;
    if (round === "m") heights.own += 1;
    if (round !== "n" && round !== "l") heights.others += 1;
    observer.handleReading(nowMs, {
      reporter: "http://10.1.0.1:8500",
      self: "srv",
      members: names.map((name, at) => ({
        name,
        ip: `10.1.${Math.floor(at / 250)}.${(at % 250) + 1}`,
        port: 8301,
        status: at === 1 && round === "f" ? "failed" : "alive",
        versions: [1, 5, 2, 2, 5, 4],
        tags: Object.entries({
          role: at === 0 ? "consul" : "node",
          dc: "dc1",
          port: "8310",
          vsn: "2",
          build: `${release}:`,
        }),
      })),
      proof: round === "l" ? { outcome: "reached" } : undefined,
      partial: undefined,
      problems: [],
      isEncrypted: true,
      coordinates: (round === "?" ? [] : names).map((name, at) => [
        name,
        {
          vec: [0, 0, 0, 0, 0, 0, 0, 0],
          error: 1,
          adjustment: 0,
          height: at === 1 ? heights.own : heights.others,
        },
      ]),
    });
    return makeReport({
      cluster: new WholeCluster({ view: observer.viewBuilder.snapshot(nowMs), nowMs }, []),
    });
  });
}

function warnings(reports: readonly Report[]): string {
  return reports
    .map(({ problems }) => (problems.some(({ finding }) => finding?.kind === "notReporting") ? "!" : "."))
    .join("");
}

it.each([
  ["is named after three intervals, until its coordinate moves", "mmssssm", "....!!."],
  ["stays named while nothing can be read or stored", "mmsss????nsm", "....!!!!!!!."],
  ["isn't named if its coordinate never moved", "ssssss", "......"],
  ["isn't named for being the last after an outage", "mmsnnnssm", "........."],
  ["isn't named for a time without readings", "mm????sm", "........"],
  ["gets three new intervals after it has failed", "mmffffssss", ".........!"],
])("an agent %s", (_, rounds, expected) => {
  expect(warnings(watch(rounds))).toBe(expected);
});

it("doubts that writes work if none moves although the leader answers", () => {
  const reports = watch("mmlllm");
  expect(warnings(reports)).toBe("....!.");
  expect(textOf(reports[4]?.step[0]?.text ?? "")).toContain("Try a write");

  expect(warnings(watch("mmnnnlm"))).toBe(".......");
  expect(warnings(watch("mmllll", 1))).toBe("......");
});

it("blames no agent on the release that loses updates, but still doubts the writes", () => {
  expect(warnings(watch("mmssssm", 4, "2.0.4"))).toBe(".......");
  expect(warnings(watch("mmlllm", 4, "2.0.4"))).toBe("....!.");
  expect(warnings(watch("mmssssm", 4, "2.1.0"))).toBe("....!!.");
});

it("waits longer in a large pool", () => {
  expect(warnings(watch("mmssss", 1_280))).toBe(".....!");
});

it("only warns, and names the usual causes", () => {
  const { problems, step } = watch("mmsss").at(-1) ?? expect.unreachable();
  expect(problems).toMatchObject([{ kind: "notReporting", status: "warning", names: ["web-1"] }]);
  expect(textOf(step[0]?.text ?? "")).toMatch(/TCP port 8310.*token.*UDP/);
});
