import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { poolOf, withFinding, withMerge, withSplit } from "../../../webview/overview/scenes.ts";
import { wholeOf } from "../../view/judged.ts";

const EAST = poolOf("lan", { east: "east-s1 east-c1" });

function wanWith(states: readonly string[]) {
  const names = states.map((_, at) => `old-s${at}.old`);
  const failed = names.filter((_, at) => states[at] === "failed");
  const pool = poolOf("wan", {
    east: "east-s1",
    old: states.map((state, at) => `old-s${at}:${state}`).join(" "),
  });
  return withFinding(pool, "wanUnreachable", /^old/, {
    subject: { kind: "datacenter", name: "old" },
    brief: { names, failed, step: [] },
  });
}

function commandsOf(pools: Parameters<typeof wholeOf>): string[] {
  const { steps } = makeReport({ cluster: wholeOf(...pools) });
  return [...steps.values()].flat().flatMap(({ commands = [] }) => commands.map((line) => textOf(line)));
}

it("offers to retire a lost datacenter", () => {
  expect(commandsOf([EAST, wanWith(["failed", "failed"])])).toEqual([
    "consul force-leave -wan old-s0.old",
    "consul force-leave -wan old-s1.old",
  ]);
});

it("retires no datacenter in which a server may run", () => {
  expect(commandsOf([EAST, wanWith(["failed", "suspect"])])).toEqual([]);
  expect(commandsOf([EAST, wanWith(["failed"]), poolOf("lan", { old: "old-s0" })])).toEqual([]);
});

it.each([
  ["split", withSplit(poolOf("lan", { east: "east-s1 east-c1:failed" }))],
  ["merge", withMerge(poolOf("lan", { east: "east-s1", west: "west-c1" }), "east", "west", /^west/)],
])("offers nothing beside a %s", (_, lan) => {
  expect(commandsOf([lan, wanWith(["failed"])])).toEqual([]);
});
