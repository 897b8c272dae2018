import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { toTerminal } from "../../../../engine/base/terminal.ts";
import { clusterStateOf } from "../../../../webview/feeds/cards.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { headlineOf } from "../../../../engine/judge/word/headline.ts";
import { conditionText, parseCondition } from "../../../../engine/view/report/background.ts";
import { outcomeOf } from "../../../../engine/view/report/verdicts.ts";
import { toneOf, type Problem, type Report } from "../../../../engine/view/report/report.ts";
import { reportDocument } from "../../../../engine/view/report/reportDocument.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { findingOutcome, wholeOf } from "../../view/judged.ts";
import { conditionsOf, LivedIn, named } from "../livedIn.ts";

const RETIRED = ["srv-1.old", "srv-2.old", "srv-3.old"];

function lookAt(consul: LivedIn, ...accepted: string[]): Report {
  consul.restart(...accepted).watch(0.5);
  return consul.report;
}

function reportWith(accepted: string[], own: PoolView, ...others: PoolView[]): Report {
  return makeReport({
    cluster: wholeOf(own, ...others),
    background: { accepted: conditionsOf(...accepted), inWaves: [] },
  });
}

function verdictsOf(report: Report): unknown[] {
  return [report, ...report.shares.values()].map((each) => [each.status, outcomeOf(each)]);
}

it("what is accepted has one line, and changes no verdict or alert", () => {
  const consul = new LivedIn(10, "ams", "old").set(
    "failed",
    ...RETIRED,
    ...named("web", 11, 20),
    "srv-3.ams",
  );
  expect(consul.restart("leftovers=12", "old", "srv-3.ams").watch(5)).toEqual([]);

  expect(verdictsOf(consul.report)).toEqual(verdictsOf(lookAt(new LivedIn(10, "ams"))));
  expect(textOf(consul.report.backgroundLines.accepted)).toBe(
    "Accepted: up to 12 leftovers (10 now); the absence of old and srv-3.ams.",
  );
});

it("an accepted server is in the headline, with a warning while no other can be lost", () => {
  const consul = new LivedIn(10).set("failed", "srv-3");
  consul.restart("srv-3").watch(1);
  expect(textOf(consul.report.headline)).toMatch(/\. Accepted: srv-3\. Don't stop another server$/);

  const read = { ...consul.report, status: "ok" } as const;
  expect(clusterStateOf(read)).toBe("accepted");

  consul.set("alive", "srv-3").watch(2);
  expect(textOf(consul.report.headline)).not.toContain("Accepted");
});

it("puts no full stop between a question and what is accepted", () => {
  const consul = new LivedIn(10).set("failed", "srv-3");
  consul.restart("srv-3").watch(1);
  const asked: Problem = {
    ...{ kind: "gap", check: "wan", status: "warning", tone: "trouble", label: "", sentence: "Is it so?" },
    names: [],
    subject: { kind: "members", names: [], datacenters: ["fra"] },
  };

  const { headline } = headlineOf({ ...consul.report, problems: [asked] }, {});
  expect(textOf(headline)).toBe("Is it so? Accepted: srv-3. Don't stop another server");
});

it("what a problem offers to accept sets it aside, and ends its incident as accepted", () => {
  const consul = new LivedIn(10, "ams", "old").set("failed", ...RETIRED, "web-1", "srv-3");
  const offered = lookAt(consul).problems.flatMap(({ toAccept = [] }) => toAccept.map(conditionText));
  expect(consul.restart(...offered).watch(3)).toEqual(["accepted", "accepted"]);
  expect(consul.report.problems).toEqual([]);
});

it("a retired datacenter leaves the headline to a server at home, and every error has a line", () => {
  const report = lookAt(new LivedIn(10, "ams", "old").set("failed", ...RETIRED, "srv-3", "srv-2.ams"));
  const failures = toTerminal(reportDocument(report))
    .split("\n")
    .filter((line) => /^(\[FAIL\]|Also:)/.test(line));
  expect(failures).toEqual(
    [/FAIL. Server srv-3 /, /Also: .*srv-2/, /Also: old is down/].map((line): unknown =>
      expect.stringMatching(line),
    ),
  );
});

it("one leftover too many counts again", () => {
  const consul = new LivedIn(10).set("failed", "web-1", "web-2");
  expect(["leftovers=2", "leftovers=1"].map((text) => findingOutcome(lookAt(consul, text)))).toEqual([
    "clear",
    "trouble",
  ]);
});

it("a link is accepted from either end, and no other link with it", () => {
  const subject = { kind: "link", between: ["ams", "nyc"] } as const;
  const wan = poolOf("wan", { fra: "fra-s1", ams: "ams-s1", nyc: "nyc-s1" });
  const cut = withFinding(wan, "wanUnreachable", /^$/, { subject, certainty: "possible" });
  const counts = ["ams:nyc", "nyc:ams", "fra:nyc"].map(
    (link) => reportWith([link], poolOf("lan", { fra: "fra-s1" }), cut).problems.length,
  );
  expect(counts).toEqual([0, 0, 1]);
});

describe("accepting doesn't cover", () => {
  it("a lost quorum, to which the accepted server counts", () => {
    const report = lookAt(new LivedIn(10).set("failed", "srv-2", "srv-3"), "srv-2", "srv-3", "fra");
    expect(textOf(report.headline)).toBe("fra has probably lost its quorum: srv-2 and srv-3 are down");
    expect(textOf(report.backgroundLines.accepted)).toContain("not fra, because");
  });

  it("a lost leader at home, although a cut around home would explain it", () => {
    const servers = [
      { cluster: "fra", size: 1, running: 1, leader: "", mayFail: undefined, areFollowersRead: true },
    ];
    const wan = poolOf("wan", { fra: "fra-s1", ams: "ams-s1:failed", nyc: "nyc-s1:failed" });
    const cut = withFinding(wan, "wanUnreachable", /fra/, { subject: { kind: "datacenter", name: "fra" } });
    const { problems } = reportWith(["ams", "nyc"], { ...poolOf("lan", { fra: "fra-s1" }), servers }, cut);
    expect(problems).toMatchObject([{ kind: "election", status: "error" }]);
  });

  it("a merge", () => {
    const subject = { kind: "sides", datacenters: ["ams"] } as const;
    const ams = withFinding(poolOf("lan", { ams: "ams-s1 ams-s2" }), "raft", /s2/, { subject });
    expect(outcomeOf(reportWith(["ams", "ams-s2", "fra:ams"], poolOf("lan", { fra: "fra-s1" }), ams))).toBe(
      "merged",
    );
  });

  it.each(["srv-3", "ams", "srv-9"])("a dead srv-3.ams, if it names %s", (name) => {
    expect(lookAt(new LivedIn(10, "ams").set("failed", "srv-3.ams"), name).status).toBe("error");
  });
});

it.each([
  [9, 0],
  [12, 1],
])("an accepted server that was back for %i minutes, and fails again, pages %i times", (minutes, pages) => {
  const consul = new LivedIn(10).set("failed", "srv-3").restart("srv-3");
  consul.watch(20);
  consul.set("alive", "srv-3").watch(minutes);
  expect(consul.set("failed", "srv-3").watch(2)).toHaveLength(pages);
});

it.each([
  "",
  "leftovers",
  "leftover=3",
  "leftovers=-1",
  "leftovers=many",
  "web-*",
  "fra:",
  "fra:fra",
  "a:b:c",
])("%j is refused", (text) => expect(parseCondition(text).ok).toBe(false));

it("an accepted cut from home says which datacenter is out of sight", () => {
  const report = lookAt(new LivedIn(10, "old").set("failed", ...RETIRED), "fra:old");
  expect(report.rows.find(({ check }) => check === "wan")?.status).toBe("unchecked");
  expect(textOf(report.backgroundLines.accepted)).toContain("an outage of old would go unseen");
});

it("a dead server takes the headline from a dead datacenter, but doesn't soften its color", () => {
  const { problems } = lookAt(new LivedIn(10, "ams", "old").set("failed", ...RETIRED, "srv-3"));
  expect([problems[0]?.names, toneOf(problems)]).toEqual([["srv-3"], "outage"]);
});
