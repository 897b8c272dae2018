import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { reportOn } from "../../view/judged.ts";

function inTestCluster(view: PoolView, isMachineTooSlow: boolean) {
  const info = { ...view.info, attach: "cluster", testCluster: { name: "t" }, isMachineTooSlow } as const;
  return reportOn({ ...view, info });
}

const SUSPECTS = poolOf("lan", { fra: "fra-s1 fra-s2 fra-c1:suspect fra-c2:suspect fra-c3:failed" });

it.each(["unreachableAddress", "packetLoss", "slowMember", "flapping", "udpBlocked"] as const)(
  "blames a slow machine, and not its members for %s",
  (kind) => {
    const view = withFinding(SUSPECTS, kind, /c1/, {});
    const { headline, problems, step } = inTestCluster(view, true);
    expect(textOf(headline)).toMatch(/^This machine is too slow/);
    expect([problems.length, textOf(step[0]?.text ?? "")]).toEqual([
      1,
      expect.stringContaining("fewer members"),
    ]);
    expect(inTestCluster(view, false).problems.map((problem) => problem.kind)).toContain(kind);
  },
);

it("says nothing of a slow machine whose members are well", () => {
  expect(inTestCluster(poolOf("lan", { fra: "fra-s1 fra-c1" }), true).problems).toEqual([]);
});
