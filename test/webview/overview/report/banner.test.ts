import { expect, it } from "vitest";
import { inReport } from "../../../../engine/diagnose/steps/stepParts.ts";
import { saveRaft } from "../../../../engine/diagnose/steps/steps.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { pageHints } from "../../../../webview/overview/hints.ts";
import {
  furtherProblems,
  mainButtonOf,
  secondLine,
  withoutCommand,
} from "../../../../webview/overview/report/banner.ts";
import { wholeOf } from "../../../engine/view/judged.ts";
import { askedAt, poolOf, withFinding } from "../scenes.ts";

const EAST = poolOf("lan", { east: "east-s1 east-c1 east-c2" });
const SAVES_RAFT = { brief: { names: [], step: inReport(saveRaft("consul")) } };

function bannerOf(...pools: Parameters<typeof wholeOf>) {
  const cluster = wholeOf(...pools);
  const report = makeReport({ cluster }, pageHints(cluster));
  return {
    text: secondLine(report).map(withoutCommand).join(" "),
    main: mainButtonOf(report, undefined),
    further: furtherProblems(report).map(({ kind }) => kind),
  };
}

it("says at rest what wasn't checked, and offers to check it", () => {
  expect(bannerOf(EAST)).toEqual({
    text: "Not checked: the servers, the leader, the WAN and whether all gossip ports are open.",
    main: "checks",
    further: [],
  });
});

it("doesn't point to a command that it has no room for", () => {
  const view = poolOf("lan", { east: "east-s1 east-c1 east-c2 east-c3:failed" });
  expect(bannerOf(view).text).toBe("Start it, or read its log.");
});

it("is at rest beside leftovers", () => {
  const view = poolOf("lan", { east: "east-s1 east-c1 east-c2 old-1:failed" });
  const stateSinceMs = view.columns.stateSinceMs.slice().fill(view.atMs - 3_600_000);
  const withLeftover = { ...view, columns: { ...view.columns, stateSinceMs } };
  expect(bannerOf(withLeftover)).toMatchObject({ main: "checks", further: [] });
});

it("gives the reason for a diagnosis", () => {
  const sentence = "Its pings get no answer.";
  expect(bannerOf(withFinding(EAST, "udpBlocked", /c1/, { sentence })).text).toBe(sentence);
});

it("doesn't begin with what the headline begins with", () => {
  const sentence = "UDP is blocked at east-c1. Its pings get no answer.";
  expect(bannerOf(withFinding(EAST, "udpBlocked", /c1/, { sentence })).text).toBe("Its pings get no answer.");
});

it("shows what saves the data during a merge, and counts the outage", () => {
  const banner = bannerOf(withFinding(withFinding(EAST, "quorumLost", /s1/), "raft", /c1/, SAVES_RAFT));
  expect(banner).toMatchObject({ main: "finding", further: ["quorumLost"] });
  expect(banner.text).toBe(
    "Copy Raft's folder on every server, now. Don't restart a server, apply firewall rules, or force-leave yet.",
  );
});

it("offers no repair before Raft is copied", () => {
  const wan = poolOf("wan", { east: "east-s1" });
  const problem = { kind: "wrongKey", message: "Another key.", advice: "Set it." } as const;
  const asked = askedAt(wan, "east-s1", "shadow");
  const refusing = { ...asked, reporters: asked.reporters.map((each) => ({ ...each, problem })) };
  expect(bannerOf(EAST, refusing).main).toBe("setKey");
  expect(bannerOf(withFinding(EAST, "quorumLost", /s1/, SAVES_RAFT), refusing).main).toBe("step");
});

it("counts another member's failure, but not the state of the headline's own member", () => {
  const blocked = (members: string) => withFinding(poolOf("lan", { east: members }), "udpBlocked", /c1/);
  expect(bannerOf(blocked("east-s1 east-c1:suspect east-c2")).further).toEqual([]);
  expect(bannerOf(blocked("east-s1 east-c1 east-c2:failed")).further).toEqual(["failed"]);
});
