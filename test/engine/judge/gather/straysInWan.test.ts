import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { cleanUpSheet } from "../../../../engine/remediate/forceLeave/cleanUp.ts";
import { askedAt, poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { reportOn, wholeOf } from "../../view/judged.ts";

const OWN = "prod-s1 prod-s2 prod-s3";

function poolsOf(inLan: string, inWan: string, running = 3) {
  const servers = [
    { cluster: "dc1", size: 3, running, leader: "prod-s1", mayFail: 1, areFollowersRead: true },
  ];
  const lan = { ...poolOf("lan", { dc1: `${OWN} ${inLan}` }), servers };
  // They left before the first reading.
  lan.columns.stateSinceMs.fill(0);
  return [askedAt(lan, "prod-s1"), poolOf("wan", { dc1: `${OWN} ${inWan}` })] as const;
}

function headlinesOf(inLan: string, inWan: string, running = 3): string[] {
  const { problems, headline } = reportOn(...poolsOf(inLan, inWan, running));
  return problems.some(({ check }) => check === "merges") ? [textOf(headline)] : [];
}

it("names the servers that have left the LAN pool, and that the WAN pool still has as failed", () => {
  expect(headlinesOf("stg-s1:left stg-s2:left", "stg-s1:failed stg-s2:failed")).toEqual([
    "The WAN pool keeps trying to reach stg-s1.dc1 and stg-s2.dc1, although dc1 no longer counts them among its servers",
  ]);
});

it.each([
  ["they have left both pools", "stg-s1:left stg-s2:left", "stg-s1:left stg-s2:left", 3],
  ["there is only one", "stg-s1:left", "stg-s1:failed", 3],
  ["the datacenter misses servers", "stg-s1:left stg-s2:left", "stg-s1:failed stg-s2:failed", 2],
])("says nothing of a merge if %s", (_, inLan, inWan, running) => {
  expect(headlinesOf(inLan, inWan, running)).toEqual([]);
});

it.each([
  ["left", 1],
  ["failed", 0],
])("while the WAN pool has them as %s, a failed client gets %i command", (state, count) => {
  const pools = poolsOf("stg-s1:left stg-s2:left stg-c1:failed", `stg-s1:${state} stg-s2:${state}`);
  expect(cleanUpSheet(wholeOf(...pools), reportOn(...pools)).groups).toHaveLength(count);
});

it.each([
  ["left", /^Check the zone/],
  ["failed", /^They may be another cluster's members.*change no route.*Check the zone/],
])("while the WAN pool has them as %s, the step for their network is %s", (state, wanted) => {
  const [lan, wan] = poolsOf("stg-s1:left stg-s2:left stg-c1:failed", `stg-s1:${state} stg-s2:${state}`);
  const firstStep = "Check the zone.";
  const { headline, step } = reportOn(withFinding(lan, "networkDown", /stg/, { firstStep }), wan);

  expect(textOf(headline)).toBe("3 members of dc1 are down");
  expect(step.map(({ text }) => textOf(text)).join(" ")).toMatch(wanted);
});
