import { expect, it } from "vitest";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { cleanUpSheet } from "../../../../engine/remediate/forceLeave/cleanUp.ts";
import type { ChosenMember } from "../../../../engine/view/separation/commandSheet.ts";
import { stateCode, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import {
  askedAt,
  numbered,
  poolOf,
  withFinding,
  withMerge,
  withSplit,
} from "../../../webview/overview/scenes.ts";
import { wholeOf } from "../../view/judged.ts";

function sheetOf(pools: Parameters<typeof wholeOf>, chosen?: readonly ChosenMember[]) {
  const cluster = wholeOf(...pools);
  const sheet = cleanUpSheet(cluster, makeReport({ cluster }), chosen);
  return { ...sheet, lines: sheet.groups.flatMap(({ lines }) => lines) };
}

const east = (members: string): PoolView => poolOf("lan", { east: `east-s1 east-c1 ${members}`.trim() });
const EAST = askedAt(east("east-c2:failed east-c3:failed"), "east-s1");
const WEST = askedAt(poolOf("lan", { west: "west-s1 east-c2:failed" }), "west-s1");

it("gives one command for each failed client, by datacenter, under the name that it has there", () => {
  expect(sheetOf([EAST, WEST]).groups).toEqual([
    {
      where: "In east, on east-s1 (10.1.0.0)",
      lines: ["consul force-leave east-c2", "consul force-leave east-c3"],
    },
    { where: "In west, on west-s1 (10.1.0.0)", lines: ["consul force-leave east-c2"] },
  ]);
});

it("names a client's agent if the server has forgotten the dead", () => {
  const { groups } = sheetOf([askedAt(east(""), "east-s1", "api"), askedAt(EAST, "east-c1")]);
  expect(groups.map(({ where }) => where)).toEqual(["In east, on east-c1 (10.1.0.1)"]);
});

it("takes a selection from several pools, and nothing else", () => {
  const chosen = [
    { poolId: EAST.info.id, member: 3 },
    { poolId: WEST.info.id, member: 1 },
  ];
  expect(sheetOf([EAST, WEST], chosen).lines).toEqual([
    "consul force-leave east-c3",
    "consul force-leave east-c2",
  ]);
});

it("leaves out and names a server, and a member that another source sees alive", () => {
  const gossip = askedAt(east("east-c2:failed east-c3:failed east-s2:failed"), "east-c1");
  const { lines, warnings } = sheetOf([gossip, askedAt(east("east-c2 east-c3:failed"), "east-s1", "api")]);
  expect(lines).toEqual(["consul force-leave east-c3"]);
  expect(warnings.join("\n")).toMatch(/Left out: east-c2: .*alive.*\nLeft out: east-s2: .*Raft/);
});

it("leaves out an open wave", () => {
  const pool = askedAt(east(`old:failed ${numbered("web", 6).replace(/\d/g, "$&:failed")}`), "east-s1");
  const subject = { kind: "members", names: numbered("web", 6).split(" "), datacenters: ["east"] } as const;
  const { lines, warnings } = sheetOf([withFinding(pool, "clientsDown", /^web/, { subject })]);
  expect(lines).toEqual(["consul force-leave old"]);
  expect(warnings.join()).toContain("Left out: web1, web2, web3, web4, web5 and web6: ");
});

it.each([
  [
    "merge",
    withMerge(poolOf("lan", { east: "east-s1 east-c1:failed", west: "west-c1" }), "east", "west", /^west/),
  ],
  ["split", withSplit(EAST)],
])("gives no command in a %s", (_, view) => {
  const { summary, lines } = sheetOf([view]);
  expect(lines).toEqual([]);
  expect(summary).toContain("Don't force-leave any member yet.");
});

it("doesn't clean only one side of a merge that was cut", () => {
  const pool = poolOf("lan", { east: "east-s1", west: "west-c1:failed" });
  const { summary, lines } = sheetOf([withMerge(pool, "east", "west", /^west/)]);
  expect(lines).toEqual([]);
  expect(summary).toContain("Each side must force-leave the other");
});

it("calls a dead server a server, while the WAN pool hasn't noticed its failure yet", () => {
  const wan = poolOf("wan", { east: "east-s1 east-s2" });
  expect(sheetOf([askedAt(east("east-s2:failed"), "east-s1"), wan]).warnings).toEqual([
    "Left out: east-s2: removing a server changes Raft. Use `lanekeeper force-leave NAME` for one server at a time.",
  ]);
});

it("names the member that is cut off as its reason, and still serves another datacenter", () => {
  const pool = askedAt(east("east-c2:failed east-c3"), "east-s1");
  const [alive, failed] = [stateCode("alive"), stateCode("failed")];
  const sides = [
    [0, [alive, alive, failed, failed]],
    [3, [failed, failed, failed, alive]],
  ] as const;
  const reporters = sides.map(([member, states]) => ({
    ...(pool.reporters[0] ?? expect.fail()),
    member,
    states: Uint8Array.from(states),
  }));

  const { groups, warnings } = sheetOf([
    { ...pool, reporters },
    askedAt(poolOf("lan", { west: "west-s1 west-c1:failed" }), "west-s1"),
  ]);
  expect(groups.flatMap(({ lines }) => lines)).toEqual(["consul force-leave west-c1"]);
  expect(warnings.join()).toMatch(/Left out: .*east-c2.*Don't force-leave them yet\. east-c3 runs, but/);
});

it("names no healthy member because a failed one has listed it as failed", () => {
  const pool = askedAt(east("east-c2:failed"), "east-s1");
  const states = Uint8Array.from(["failed", "failed", "alive"] as const, stateCode);
  const cutOff = {
    ...(pool.reporters[0] ?? expect.fail()),
    member: 2,
    states,
    answeredAtMs: pool.atMs - 600_000,
  };
  expect(sheetOf([{ ...pool, reporters: [...pool.reporters, cutOff] }]).warnings.join()).not.toMatch(
    /Left out: east-[sc]1/,
  );
});

it("sets a fresh failure apart from the leftovers", () => {
  const pool = askedAt(east("old:failed fresh:failed"), "east-s1");
  pool.columns.stateSinceMs[2] = 0;
  expect(sheetOf([pool]).warnings).toEqual(["fresh failed within the last ten minutes, and may come back."]);
});

it("quotes names", () => {
  expect(sheetOf([askedAt(east("-prune:failed $(id):failed"), "east-s1")]).lines.sort()).toEqual([
    "consul force-leave '$(id)'",
    "consul force-leave -- -prune",
  ]);
});

it("says when to prune, and by API alone that clients may remember more", () => {
  expect(sheetOf([askedAt(EAST, "east-s1", "api")]).notes.join()).toMatch(
    /-prune.*Clients may remember more/,
  );
});

it("sends a test cluster's force-leaves to that cluster, and never to the shell's agent", () => {
  const pool = { ...EAST, info: { ...EAST.info, testCluster: { name: "lab" } } };
  expect(sheetOf([pool]).groups).toEqual([
    {
      where: "In east",
      lines: ["lanekeeper cluster force-leave east-s1 east-c2 east-c3 --name lab"],
      forceLeave: { agent: "east-s1", members: ["east-c2", "east-c3"] },
    },
  ]);
});
