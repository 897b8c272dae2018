import { expect, it } from "vitest";
import { makeReport } from "../../../../../engine/judge/makeReport.ts";
import { liveAllowSheet } from "../../../../../engine/remediate/firewall/allow/allowSheet.ts";
import { ALLOW_FORMATS, type AllowFormat } from "../../../../../engine/view/commandSheet.ts";
import type { PoolView } from "../../../../../engine/view/view.ts";
import { poolOf, withFinding, withMerge } from "../../../../webview/overview/scenes.ts";
import { wholeOf } from "../../../view/judged.ts";

function sheetOf(view: PoolView, members: readonly string[] = [], format: AllowFormat = "ufw") {
  view.columns.port.fill(9301);
  const cluster = wholeOf(view);
  const sheet = liveAllowSheet(cluster, makeReport({ cluster }), { members, format });
  return { ...sheet, text: sheet.groups.flatMap(({ lines }) => lines).join("\n") };
}

const EAST = poolOf("lan", { east: "east-s1 east-c1 east-c2:failed" });

it("admits the living members on their own port, and a failed one only by name", () => {
  const { text, warnings } = sheetOf(EAST);
  expect(text).toContain("from 10.1.0.0/31 to any port 9301 proto udp");
  expect(text).not.toContain("10.1.0.2");
  expect(warnings.join()).toContain("east-c2 has failed, and isn't admitted.");

  expect(sheetOf(EAST, ["east-c2"]).text).toContain("from 10.1.0.2/32");
  expect(sheetOf(EAST, ["east-c9"]).summary).toBe("No member is named east-c9.");
});

it("says that a crashed server isn't admitted, although Autopilot lists it as left", () => {
  const view = withFinding(
    poolOf("lan", { east: "east-s1 east-s2 east-s3:left east-c1:left" }),
    "serversDown",
    /s3/,
  );
  expect(sheetOf(view).warnings).toContainEqual(
    expect.stringMatching(/^east-s3 has failed, and isn't admitted/),
  );
});

it("refuses while a merge is suspected", () => {
  const { summary, text } = sheetOf(
    withMerge(poolOf("lan", { east: "east-s1", west: "west-c1" }), "east", "west", /^west/),
  );
  expect(summary).toContain("while a merge is suspected");
  expect(text).toBe("");
});

it.each(ALLOW_FORMATS)("only accepts, with %s", (format) => {
  const { text } = sheetOf(EAST, [], format);
  expect(text).toContain("9301");
  expect(text).not.toMatch(/flush|enable|reload|drop|deny|delete/i);
});
