import { expect, it } from "vitest";
import { NO_EVENTS, type PoolEvent } from "../../../engine/view/event.ts";
import { poolVerdict } from "../../../engine/view/poolVerdict.ts";
import { countStates, memberName, memberRow, type PoolView } from "../../../engine/view/view.ts";
import { WholeCluster } from "../../../engine/view/wholeCluster.ts";
import { askedAt, namesakeOf, poolOf, withFinding } from "../../webview/overview/scenes.ts";

const EAST = poolOf("lan", { east: "east-s1 east-s2 east-c1" });
const WAN = poolOf("wan", { east: "east-s1 east-s2", west: "west-s1:failed west-s2:failed" });

function wholeOf(own: PoolView, ...others: PoolView[]): WholeCluster {
  return new WholeCluster(
    own,
    others.map((view) => ({ view })),
  );
}

function names({ view }: WholeCluster): string {
  return Array.from({ length: view.count }, (_, id) => memberName(view, id)).join(" ");
}

it("counts the dead servers of another datacenter, and its own servers once", () => {
  const whole = wholeOf(EAST, WAN);
  expect(names(whole)).toBe("east-s1 east-s2 east-c1 west-s1.west west-s2.west");
  expect(countStates(whole.view)).toMatchObject({ alive: 3, failed: 2 });
  expect(poolVerdict(whole.view).outcome).toBe("trouble");
  expect(memberRow(whole.view, 4)).toEqual({ ...memberRow(WAN, 3), id: 4 });
  expect(whole.placeOf(4)).toEqual({ view: WAN, id: 3 });
  expect([1, 3].map((id) => whole.rowOf({ view: WAN, id }))).toEqual([1, 4]);
});

it("takes a server from its own LAN pool, if that is observed too", () => {
  const west = poolOf("lan", { west: "west-s1:failed west-s2:failed west-c1" });
  expect(names(wholeOf(EAST, WAN, west))).toBe("east-s1 east-s2 east-c1 west-s1 west-s2 west-c1");
});

it("shows a server that is down in the WAN pool only, and knows that it runs", () => {
  const wan = poolOf("wan", { east: "east-s1 east-s2:failed" });
  const whole = wholeOf(EAST, wan);
  expect(names(whole)).toBe("east-s1 east-s2 east-c1 east-s2.east");
  expect(whole.otherPlaces({ view: wan, id: 1 })).toEqual([{ view: EAST, id: 1 }]);
});

it("counts a server once that failed before observing began, and so has no tags", () => {
  const lan = poolOf("lan", { east: "east-s1", "": "old:failed" });
  const wan = poolOf("wan", { east: "east-s1 old:failed" });
  expect(names(wholeOf(lan, wan))).toBe("east-s1 old");
});

it("keeps servers of one name apart if their node ids differ", () => {
  expect(wholeOf(EAST, namesakeOf(poolOf("wan", { east: "east-s1" }))).view.count).toBe(4);
});

it("has each finding once, but drops none that names other members or is surer", () => {
  const lan = withFinding(EAST, "slowMember", /east-s1/);
  const count = (name: RegExp, certainty: "likely" | "certain" = "likely"): number =>
    wholeOf(lan, withFinding(WAN, "slowMember", name, { certainty })).view.findings.length;
  expect([count(/east-s1/), count(/east-s2/), count(/-s1/), count(/east-s1/, "certain")]).toEqual([
    1, 2, 2, 2,
  ]);
  const wan = withFinding(WAN, "wanUnreachable", /west/);
  const whole = wholeOf(EAST, wan);
  expect(whole.view.findings.map(({ members }) => members)).toEqual([[3, 4]]);
  expect(whole.view.findings.map((each) => whole.sourceOf(each))).toEqual([
    { view: wan, finding: wan.findings[0] },
  ]);
});

it("isn't well while its WAN pool doesn't answer, or its API has a finding", () => {
  const wan = poolOf("wan", { east: "east-s1", west: "west-s1" });
  expect(poolVerdict(wholeOf(EAST, wan).view).outcome).toBe("well");
  expect(poolVerdict(new WholeCluster(EAST, [{ view: wan, isFailing: true }]).view).outcome).toBe("unknown");
  const api = withFinding(askedAt(EAST, "east-s1", "api"), "quorumLost", /^$/);
  expect(poolVerdict(wholeOf(EAST, api).view).outcome).toBe("trouble");
});

it("has the events of other datacenters' servers, and those of its own once", () => {
  const failed = (member: string, atMs: number): PoolEvent => {
    return { kind: "memberFailed", member, atMs, by: "", incarnation: 1, detail: "" };
  };
  const own = { ...NO_EVENTS, events: [failed("east-s1", 2)] };
  const wan = { ...NO_EVENTS, events: [failed("west-s1.west", 1), failed("east-s1.east", 3)] };
  expect(
    wholeOf(EAST, WAN)
      .log(own, wan)
      .events.map(({ member }) => member),
  ).toEqual(["west-s1.west", "east-s1"]);
});

it("keeps its column of names while no member is added, so that they aren't sorted again", () => {
  const { name } = wholeOf(EAST, WAN).view.columns;
  expect(wholeOf(EAST, structuredClone(WAN)).view.columns.name).toBe(name);
  expect(names(wholeOf(EAST, poolOf("wan", { east: "east-s1 east-s2", north: "n-s1 n-s2" })))).toContain(
    "n-s2.north",
  );
});
