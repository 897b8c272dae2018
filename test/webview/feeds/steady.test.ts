import { expect, it } from "vitest";
import { SteadyReport } from "../../../webview/feeds/steady.ts";
import { reportOn } from "../../engine/view/judged.ts";
import { poolOf, withFinding } from "../overview/scenes.ts";

const POOL = poolOf("lan", { ams: "ams-s1 ams-s2:failed ams-s3:failed" });
const lost = (certainty: "certain" | "likely", members = /s[23]/) =>
  reportOn(withFinding(POOL, "quorumLost", members, { certainty }));

it("keeps what was certain through half a minute of doubt, and no longer", () => {
  const steady = new SteadyReport();
  const certain = lost("certain");
  const likely = lost("likely");
  const shown = [likely, certain, likely, certain, likely, likely, likely].map((report, at) =>
    steady.next(report, 10_000 * at) === certain ? "certain" : "likely",
  );
  expect(shown.join(" ")).toBe("likely certain certain certain certain certain likely");
});

it("shows other members, and the end, at once", () => {
  for (const news of [lost("likely", /s1/), reportOn(poolOf("lan", { ams: "ams-s1 ams-s2 ams-s3" }))]) {
    const steady = new SteadyReport();
    steady.next(lost("certain"), 0);
    expect(steady.next(news, 1_000)).toBe(news);
  }
});
