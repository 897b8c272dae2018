import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { wholeOf } from "../../view/judged.ts";

const FRA = poolOf("lan", { fra: "fra-s1 fra-s2 fra-s3 fra-c1" });

function linesOn(
  ...[kind, names, more]: [Parameters<typeof withFinding>[1], RegExp, Parameters<typeof withFinding>[3]]
) {
  const { headline, detail } = makeReport({ cluster: wholeOf(withFinding(FRA, kind, names, more)) });
  return [textOf(headline), textOf(detail)];
}

it("has below the headline only what the headline doesn't say", () => {
  const sentence =
    "Server fra-s2 gossips, but doesn't follow fra-s1. One more failure would cost the quorum.";
  expect(linesOn("notFollowing", /s2/, { certainty: "likely", sentence })).toEqual([
    expect.stringMatching(/^Server fra-s2 .*doesn't follow the leader$/),
    "One more failure would cost the quorum.",
  ]);
});

it("has nothing below a headline that says it all", () => {
  const sentence = "UDP is blocked at fra-c1 (10.1.0.4): it answers over TCP, but not over UDP.";
  expect(linesOn("udpBlocked", /c1/, { sentence })).toEqual(["UDP is blocked at fra-c1 in fra", ""]);
});

it("keeps the whole reason for a doubt", () => {
  const sentence = "The answers disagree on whether fra-s1 leads. An election may be under way.";
  expect(linesOn("notFollowing", /s1/, { certainty: "possible", sentence })[1]).toBe(sentence);
});
