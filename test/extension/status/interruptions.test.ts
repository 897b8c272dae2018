import { expect, it } from "vitest";
import { liveAmong } from "../../../engine/view/report/places.ts";
import type { Report } from "../../../engine/view/report/report.ts";
import type { FindingRow, PoolView } from "../../../engine/view/pool/poolView.ts";
import { interruptionFor, outageText, unannounced } from "../../../extension/status/interruptions.ts";
import { Playback } from "../../engine/incidents/playback.ts";
import { reportOn } from "../../engine/view/judged.ts";
import { poolOf, withFinding } from "../../webview/overview/scenes.ts";

const FRA = poolOf("lan", { fra: "fra-s1 fra-s2 fra-s3 fra-c1" });
const OTHER_SIDE = { ...FRA, info: { ...FRA.info, id: "other" } };

const found = (kind: string, more: Partial<FindingRow> = {}) =>
  reportOn(withFinding(FRA, kind, /s[12]/, more));

function interruptions(...reports: Report[]): string[] {
  const playback = new Playback();
  return reports.map((report) => playback.see(report, 100).map(interruptionFor).join(""));
}

it("interrupts once for a merge that is at least likely", () => {
  const certainties = ["possible", "likely", "certain"] as const;
  expect(interruptions(...certainties.map((certainty) => found("pools", { certainty })))).toEqual([
    "",
    "merge",
    "",
  ]);
});

it("interrupts once for an outage, whatever its findings are, and again for a later one", () => {
  const reports = [
    found("serversDown"),
    found("noLeader"),
    found("quorumLost"),
    reportOn(FRA),
    found("quorumLost"),
  ];
  expect(interruptions(...reports)).toEqual(["", "outage", "", "", "outage"]);
});

it("stays quiet about lesser errors, and while away", () => {
  expect(interruptions(found("nameConflict"), reportOn({ ...FRA, isSilent: true }), reportOn(FRA))).toEqual([
    "",
    "",
    "",
  ]);
});

it("names the datacenter of an outage, not the one that was asked, and no diagnosis that could change", () => {
  const { problems } = found("noLeader", { subject: { kind: "datacenter", name: "ams" } });
  expect(problems.map((each) => outageText(each, "fra", 0))).toEqual([
    expect.stringMatching(/^Outage in ams\. First signs at [\d:]+\.$/),
  ]);
});

function mergesOf(view: PoolView, compared: readonly FindingRow[] = []) {
  return liveAmong(reportOn({ view, compared }).problems).map(({ live }) => live);
}

it("announces a merge once if both of its sides are observed, and another merge again", () => {
  const announced = mergesOf(withFinding(FRA, "raft", /s1/));
  const another = mergesOf(withFinding(poolOf("lan", { west: "c-s1 d-s1" }), "raft", /d-/));
  expect(unannounced([...mergesOf(withFinding(OTHER_SIDE, "raft", /s2/)), ...another], announced)).toEqual(
    another,
  );
});

it("announces once that two observed pools are one, with the members if either names them", () => {
  const compared = withFinding(FRA, "pools", /^$/, { id: "onePool/fra" }).findings;
  const named = (...views: PoolView[]) =>
    unannounced(
      views.flatMap((view) => mergesOf(view, compared)),
      [],
    ).map(({ finding }) => finding.members.length);
  expect(named(FRA, OTHER_SIDE)).toEqual([0]);
  expect(named(FRA, withFinding(OTHER_SIDE, "pools", /c1/))).toEqual([1]);
});
