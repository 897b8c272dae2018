import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import type { Report } from "../../../../engine/view/report/report.ts";
import { poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { reportOn } from "../../view/judged.ts";
import { conditionsOf, LivedIn, named } from "../livedIn.ts";

/** A single check of twelve clients, of which so many have failed. */
function checkOf(failed: number, ...accepted: string[]): Report {
  const consul = new LivedIn(12).set("failed", ...named("web", 1, failed));
  consul.watch(0.5);
  const background = { accepted: conditionsOf(...accepted), inWaves: [] };
  return makeReport(
    { cluster: consul.report.whole, background },
    { isOneLook: true, leaveAll: "remove-all" },
  );
}

it("a single check suggests accepting a few failed clients by name", () => {
  expect(textOf(checkOf(2).backgroundLines.leftovers)).toBe(
    "If web-1 and web-2 are meant to be down, add `--accept web-1,web-2`.",
  );
});

it("it offers neither to accept nor to remove a wave", () => {
  expect(textOf(checkOf(5).backgroundLines.leftovers)).toBe("");
});

it("it names whom a number of leftovers covers", () => {
  const [members] = checkOf(5, "leftovers=6").rows;
  expect(textOf(members?.facts ?? "")).toBe(
    "10 alive; web-1, web-2, web-3, web-4 and web-5 accepted as failed",
  );
});

it("a restarted watch knows a large wave by the first of its names", () => {
  const { whole: cluster } = checkOf(8);
  const kindWith = (samples: string[]) =>
    makeReport({ cluster, background: { accepted: [], inWaves: samples, samples } }).problems[0]?.kind;
  expect(kindWith(["web-1.fra", "web-2.fra"])).toBe("clientsDown");
  expect(kindWith(["web-11.fra", "web-12.fra"])).toBe("manyLeftovers");
});

it("leftovers stay leftovers while a slower source still counts one that is back", () => {
  const listOf = (first: string) => {
    const view = poolOf("lan", {
      fra: `fra-s1 web-1 old-0:${first} ${named("old", 1, 6).join(":failed ")}:failed`,
    });
    view.columns.stateSinceMs.fill(0);
    return view;
  };
  const api = withFinding(listOf("failed"), "clientsDown", /old/);
  const { problems } = reportOn(listOf("alive"), { ...api, info: { ...api.info, id: "api", attach: "api" } });
  expect(problems.map(({ kind }) => kind)).toEqual(["manyLeftovers", "leftovers"]);
});
