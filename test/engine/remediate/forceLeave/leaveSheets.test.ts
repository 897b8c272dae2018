import { expect, it } from "vitest";
import { clusterSides } from "../../../../engine/diagnose/census/sides.ts";
import { membersSheet, sidesSheet } from "../../../../engine/remediate/forceLeave/leaveSheets.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { leaveMark } from "../../../../engine/view/report/leaveMark.ts";
import { askedAt, poolOf, withTags } from "../../../webview/overview/scenes.ts";
import { reportOn, wholeOf } from "../../view/judged.ts";

const east = (members: string): PoolView =>
  askedAt(withTags(poolOf("lan", { east: `east-s1 east-s2 ${members}` })), "east-s1");
const sheetOfThird = (view: PoolView) =>
  membersSheet(wholeOf(view), reportOn(view), [{ poolId: view.info.id, member: 2 }]);

it("gives a server its command only if it is chosen alone", () => {
  const view = east("east-s3:failed");
  expect(membersSheet(wholeOf(view), reportOn(view)).groups).toEqual([]);
  expect(sheetOfThird(view).groups).toEqual([{ where: "", lines: ["consul force-leave east-s3"] }]);
});

it("gives a member that runs no command", () => {
  expect(sheetOfThird(east("east-c1"))).toMatchObject({ groups: [], needsRunbook: true });
});

it("says that it has worked only once every current list has the member as left", () => {
  const failed = east("east-c1:failed");
  const { removes = [] } = sheetOfThird(failed);
  const stateIn = (...pools: Parameters<typeof wholeOf>) =>
    leaveMark(removes, wholeOf(...pools), reportOn(...pools)).state;

  const left = east("east-c1:left");
  expect(stateIn(failed)).toBe("waiting");
  expect(stateIn(east("east-c1"))).toBe("waiting");
  expect(stateIn({ view: left, isFailing: true })).toBe("unknown");
  expect(stateIn(left)).toBe("done");
});

it("shows the plain commands of a side, and copies its script", () => {
  const view = askedAt(
    withTags(poolOf("lan", { east: "east-c1 east-c2", west: "west-c1:failed" })),
    "east-c1",
  );
  const sides = clusterSides(["east"], ["west"]);
  const [group] = sidesSheet(view, reportOn(view), sides, { batchSize: 10, pauseSeconds: 1 }).groups;
  expect(group).toMatchObject({
    where: "On one agent of east",
    plain: [{ lines: ["consul force-leave west-c1"] }],
  });
  expect(group?.lines).toContain("  leave 'west-c1'");
});
