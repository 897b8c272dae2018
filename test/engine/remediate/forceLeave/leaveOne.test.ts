import { expect, it } from "vitest";
import { leaveOne } from "../../../../engine/remediate/forceLeave/leaveOne.ts";
import { findMember, type MemberState, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import { askedAt, poolOf, withFinding } from "../../../webview/overview/scenes.ts";

/** With the tags by which Consul knows its agents. */
function consul(view: PoolView, build = "1.16.4"): PoolView {
  const strings = [...view.strings];
  const tags = ["port", "8300", "vsn", "2", "build", build, "dc", "east"].map(
    (text) => strings.push(text) - 1,
  );
  return { ...view, strings, tagSets: view.tagSets.map((set) => [...set, ...tags]) };
}

function answer(view: PoolView, name: string): string {
  const leave = leaveOne({ view, id: findMember(view, name) ?? -1 });
  return leave.ok ? `${leave.value.advice} ${leave.value.line}` : `refused: ${leave.error.text}`;
}

const LAN = consul(poolOf("lan", { east: "a-c1:failed a-s1:failed a-s2 a-s3 a-c2" }));

it("gives the line for a failed client, and an agent of this cluster to run it on", () => {
  expect(answer(LAN, "a-c1")).toBe(
    "If a-c1 is gone for good, run this on a-s2 (10.1.0.2): consul force-leave a-c1",
  );
});

it("says first what it costs for a server, and for a member that may be one", () => {
  expect(answer(LAN, "a-s1")).toMatch(
    /^a-s1 is a server, and 2 others are alive\. .*start it again.*out of Raft.*force-leave a-s1$/,
  );
  const forgotten = { ...LAN, strings: LAN.strings.map((text) => (text === "10.1.0.0" ? "" : text)) };
  expect(answer(forgotten, "a-c1")).toMatch(/^The list doesn.t show the role of a-c1, so it may be a server/);
});

it("refuses a member that runs, one with a namesake, and a server while Raft may be shared", () => {
  expect(answer(LAN, "a-c2")).toMatch(/^refused: a-c2 can't be force-left: it is still alive/);
  expect(answer(withFinding(LAN, "nameConflict", /a-c1/), "a-c1")).toMatch(
    /^refused: .*this name means more than one member/,
  );
  expect(answer(withFinding(LAN, "raft", /a-s/), "a-s1")).toMatch(/^refused: .*can cost the quorum/);
});

/** `LAN`, in which a-c1 has failed, and beside it the list of a-s3. */
function withListOf(state: MemberState, atMs = LAN.atMs, incarnationsAhead = 0): PoolView {
  const other = poolOf("lan", { east: `a-c1:${state} a-s1 a-s2 a-s3 a-c2` }, atMs);
  const incarnation = other.columns.incarnation.map((each) => each + incarnationsAhead);
  const { reporters } = askedAt({ ...other, columns: { ...other.columns, incarnation } }, "a-s3");
  return { ...LAN, reporters: [...askedAt(LAN, "a-s2").reporters, ...reporters] };
}

it("isn't held up by a list from before the failure, but by one from after it", () => {
  expect(answer(withListOf("alive", LAN.atMs - 10_000), "a-c1")).toContain("consul force-leave a-c1");
  expect(answer(withListOf("alive"), "a-c1")).toBe(
    "refused: a-c1 can't be force-left: a-s3 still lists it as alive. Check the network, or wait until every agent lists it as failed.",
  );
});

it("isn't held up by the suspicion that ended in the failure, but by a newer one", () => {
  expect(answer(withListOf("suspect"), "a-c1")).toContain("consul force-leave a-c1");
  expect(answer(withListOf("suspect", LAN.atMs, 1), "a-c1")).toMatch(
    /^refused: .*a-s3 still lists it as suspect/,
  );
});

it("doesn't call a suspected member alive", () => {
  const suspected = consul(poolOf("lan", { east: "a-c1:suspect a-s1 a-s2" }));
  for (const view of [suspected, askedAt(suspected, "a-s1")])
    expect(answer(view, "a-c1")).toBe(
      "refused: a-c1 can't be force-left: it is only suspected. Wait until it is listed as failed.",
    );
});

it("removes a server from the WAN pool only, or says where older servers can", () => {
  const scene = poolOf("wan", { east: "a-s1:failed a-s2" });
  // Only in its LAN pool does a server name its WAN port.
  const wan = { ...scene, tagSets: scene.tagSets.map((set) => set.slice(0, 4)) };
  expect(answer(consul(wan), "a-s1.east")).toMatch(/WAN pool only.*: consul force-leave -wan a-s1\.east$/);
  expect(answer(consul(wan, "1.8.7"), "a-s1.east")).toMatch(
    /^refused: .*live server of east: consul force-leave a-s1$/,
  );
});
