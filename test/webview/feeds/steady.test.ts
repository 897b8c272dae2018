import { expect, it } from "vitest";
import type { Report } from "../../../engine/view/report/report.ts";
import { SteadyHeadline } from "../../../webview/feeds/steady.ts";
import { textOf } from "../../../webview/l10n.ts";
import { reportOn } from "../../engine/view/judged.ts";
import { poolOf, withFinding } from "../overview/scenes.ts";

const POOL = poolOf("lan", { ams: "ams-s1 ams-s2:failed ams-s3:failed" });
const lost = (certainty: "certain" | "likely", members = /s[23]/) =>
  reportOn(withFinding(POOL, "quorumLost", members, { certainty }));
const LIKELY = lost("likely");
/** As when the datacenter's own servers have answered. */
const CONFIRMED: Report = {
  ...LIKELY,
  headline: lost("certain").headline,
  problems: LIKELY.problems.map((problem) => ({ ...problem, isConfirmed: true })),
};

it.each([lost("certain"), CONFIRMED])(
  "keeps what was certain through half a minute of doubt, and no longer",
  (certain) => {
    const steady = new SteadyHeadline();
    const doubts = [LIKELY, certain, LIKELY, certain, LIKELY, LIKELY, LIKELY].map(
      (report, at) => steady.next(report, 10_000 * at) === textOf(LIKELY.headline),
    );
    expect(doubts).toEqual([true, false, false, false, false, false, true]);
  },
);

it("shows other members, and the end, at once", () => {
  for (const news of [lost("likely", /s1/), reportOn(poolOf("lan", { ams: "ams-s1 ams-s2 ams-s3" }))]) {
    const steady = new SteadyHeadline();
    steady.next(lost("certain"), 0);
    expect(steady.next(news, 1_000)).toBe(textOf(news.headline));
  }
});
