import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { reportOn } from "../../view/judged.ts";

const OWN = "prod-s1 prod-s2 prod-s3";

function headlinesOf(inLan: string, inWan: string, running = 3): string[] {
  const servers = [
    { cluster: "dc1", size: 3, running, leader: "prod-s1", mayFail: 1, areFollowersRead: true },
  ];
  const lan = { ...poolOf("lan", { dc1: `${OWN} ${inLan}` }), servers };
  // They left before the first reading.
  lan.columns.stateSinceMs.fill(0);
  const { problems, headline } = reportOn(lan, poolOf("wan", { dc1: `${OWN} ${inWan}` }));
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
