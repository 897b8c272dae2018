import { expect, it } from "vitest";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { markCounts, memberMarks } from "../../../../engine/view/report/memberMarks.ts";
import { poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { wholeOf } from "../judged.ts";

it("puts no count before an article", () => {
  const words = ["cut off", "a member that doesn't belong here", "one name, two agents", "one-sided merge"];
  expect(markCounts(words.map((word) => ({ look: "warned", word })))).toEqual([
    "1 cut off",
    "a member that doesn't belong here: 1",
    "one name, two agents: 1",
    "1 one-sided merge",
  ]);
});

it("shows a server that is down as missing or accepted, even if it was listed as left before the watch began", () => {
  const view = poolOf("lan", { a: "a-s1:left a-s2 a-s3 a-c1:left" });
  const cluster = wholeOf(withFinding(view, "serversDown", /s1/));
  const marksWith = (...names: string[]): string[] => {
    const accepted = names.map((name) => ({ kind: "name", name }) as const);
    const { members } = memberMarks(cluster, makeReport({ cluster, background: { accepted, inWaves: [] } }));
    return [...members.values()].map(({ look, word }) => `${look}: ${word}`);
  };
  expect(marksWith()).toEqual(["failed: missing, listed as left", "left: left"]);
  expect(marksWith("a-s1")).toEqual(["known: accepted", "left: left"]);
});
