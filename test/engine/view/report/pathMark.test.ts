import { expect, it } from "vitest";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import { HERE, parsePath, type ClosedPath } from "../../../../engine/view/kinds/closedPath.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { whileClosed } from "../../../../engine/view/report/pathAnswers.ts";
import { pathMark, type PathMark } from "../../../../engine/view/report/pathMark.ts";
import type { Report } from "../../../../engine/view/report/report.ts";
import { askedAt, poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { lanOf } from "../../remediate/firewall/allow/clusters.ts";
import { wholeOf } from "../judged.ts";

const EAST = lanOf("east-s1 east-s2 east-c1 east-c2 east-c3");
const WITH_FAILED = lanOf("east-s1 east-s2 east-c1:failed east-c2 east-c3");

/** The mark for a sheet that was opened at `then`. `survey` adds to what the sources have seen. */
function markOf(
  text: string,
  now: WholeCluster,
  then = wholeOf(EAST),
  survey: Partial<Report["survey"]> = {},
): PathMark {
  const path = parsePath(text);
  if (!path.ok) throw new Error(path.error);
  const report = makeReport({ cluster: now });
  const surveyed = { ...report, survey: { ...report.survey, ...survey } };
  return pathMark(path.value, now, surveyed, whileClosed(path.value, then));
}

function pinged(view: PoolView): PoolView {
  return { ...view, columns: { ...view.columns, rttMs: view.columns.rttMs.map(() => 1) } };
}

function readOverTcp(view: PoolView, attach: "shadow" | "api" = "shadow"): PoolView {
  return askedAt({ ...view, atMs: view.atMs + 1_000 }, "east-c1", attach);
}

const HERE_TO_C1: ClosedPath = { traffic: "gossip", at: ["east-c1.east"], to: [HERE] };
const PINGED_BY_MEMBERS = withFinding(EAST, "thisMachine", /^$/, {
  certainty: "certain",
  subject: { kind: "source", address: "" },
  brief: { names: [], step: [], closed: HERE_TO_C1 },
});

it.each([
  ["closed", "it is still blocked", wholeOf(withFinding(EAST, "udpBlocked", /c1/))],
  ["closed", "it flaps instead", wholeOf(withFinding(EAST, "flapping", /c1/))],
  ["closed", "it has failed", wholeOf(WITH_FAILED)],
  ["closed", "it has left", wholeOf(lanOf("east-s1 east-s2 east-c1:left east-c2 east-c3"))],
  ["unknown", "the pool is silent", new WholeCluster({ view: EAST, isFailing: true })],
  ["unknown", "no ping to it was answered", wholeOf(EAST)],
  ["unknown", "only this machine's ping was answered", wholeOf(pinged(EAST))],
  ["open", "the members' pings were answered", wholeOf(PINGED_BY_MEMBERS)],
  ["open", "another member is blocked", wholeOf(withFinding(PINGED_BY_MEMBERS, "udpBlocked", /c2/))],
])("marks UDP to a member as %s if %s", (state, _, whole) => {
  expect(markOf("udp:east-c1.east", whole).state).toBe(state);
});

it.each([
  [
    "udp:east-c1.east",
    pinged(EAST),
    "this machine's pings reach east-c1. UDP from other members wasn't tested.",
  ],
  [
    "tcp:east-c1.east",
    pinged(PINGED_BY_MEMBERS),
    "shows east-c1 as alive. TCP from other members wasn't tested.",
  ],
  [
    "tcp:east-c1.east",
    readOverTcp(EAST),
    "connects to east-c1 over TCP. TCP from other members wasn't tested.",
  ],
  ["gossip:east-c1.east", EAST, "Pings from other members weren't tested."],
  [
    "gossip:east-c1.east:east-c2.east",
    pinged(PINGED_BY_MEMBERS),
    "The direct path between the two wasn't tested.",
  ],
  ["gossip:east-c1.east:this-machine", pinged(EAST), "No connection over TCP has been answered yet."],
  ["gossip:east-c1.east:this-machine", readOverTcp(pinged(EAST), "api"), "No ping from this machine"],
  ["rpc:east-s1.east", pinged(EAST), "No request was seen to cross the RPC port."],
])("says only what was seen if the answer wasn't on %s", (path, view, text) => {
  expect(markOf(path, wholeOf(view))).toEqual({ state: "unknown", text: expect.stringContaining(text) });
});

it("takes this machine's path for open after new answers over both protocols, and not after old ones", () => {
  const now = wholeOf(readOverTcp(pinged(EAST)));
  expect(markOf("gossip:east-c1.east:this-machine", now).state).toBe("open");
  expect(markOf("gossip:east-c1.east:this-machine", now, wholeOf(pinged(EAST))).state).toBe("unknown");
  expect(markOf("gossip:east-c1.east:this-machine", now, wholeOf(readOverTcp(EAST))).state).toBe("unknown");
});

it("takes a failed member's return for the members' answer", () => {
  expect(markOf("gossip:east-c1.east", wholeOf(EAST), wholeOf(WITH_FAILED))).toEqual({
    state: "open",
    text: "It has worked: the members reach east-c1 again",
  });
});

it("proves RPC by a follower, or by the very client whose request reached the leader", () => {
  const servers = [
    { cluster: "east", leader: "east-s1", areFollowersRead: true, proof: "reached", failure: "" },
  ] as const;
  const whole = wholeOf(readOverTcp(EAST, "api"));
  const stateOf = (name: string): string => markOf(`rpc:${name}.east`, whole, whole, { servers }).state;
  expect(["east-s2", "east-s1", "east-c1", "east-c2"].map(stateOf)).toEqual([
    "open",
    "unknown",
    "open",
    "unknown",
  ]);
});

it("needs both gossip and a request to cross a link", () => {
  const whole = wholeOf(poolOf("wan", { east: "east-s1", west: "west-s1" }));
  const wan = { alive: ["east", "west"], passing: [] };
  expect(markOf("wan:west:east", whole, whole, { wan, home: ["east"] }).text).toBe(
    "Seen so far: gossip reaches west. Requests weren't tested on every link.",
  );
  const servers = [
    { cluster: "west", leader: "west-s1", areFollowersRead: false, proof: "reached", failure: "" },
  ] as const;
  expect(markOf("wan:west:east", whole, whole, { wan, home: ["east"], servers }).state).toBe("open");
});
