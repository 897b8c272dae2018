import { expect, it } from "vitest";
import { textOf } from "../../../engine/base/message.ts";
import { makeReport } from "../../../engine/judge/makeReport.ts";
import { leadOf, type Lead } from "../../../engine/incidents/lead.ts";
import { shownReport } from "../../../engine/incidents/shownReport.ts";
import { continueJournal, entryText, incidentsIn, startJournal } from "../../../engine/incidents/journal.ts";
import { startOf } from "../../../engine/incidents/past/trueTimes.ts";
import { toneOf, type Report } from "../../../engine/view/report/report.ts";
import type { FindingRow, PoolView } from "../../../engine/view/pool/poolView.ts";
import { idsOf, poolOf, withFinding } from "../../webview/overview/scenes.ts";
import { SAMPLE_MS } from "../../webview/samplePool.ts";
import { reportOn, wholeOf } from "../view/judged.ts";
import { eventsOf, pastWith, reportedBy } from "../view/toldEvents.ts";

class Page {
  journal = startJournal("watch");
  shown: Report | undefined;
  lead: Lead | undefined;
  sinceMs: number | undefined;
  private nowMs = SAMPLE_MS;

  /** Shows the report once a second, and returns the different headlines. */
  see(report: Report, seconds: number): string[] {
    const lines = Array.from({ length: seconds }, () => {
      this.nowMs += 1_000;
      this.journal = continueJournal(this.journal, report, this.nowMs).journal;
      this.shown = shownReport(report, incidentsIn(this.journal), this.nowMs);
      this.lead = leadOf(report, incidentsIn(this.journal), this.nowMs);
      this.sinceMs = this.lead && startOf(this.lead, this.journal.entries, [], this.nowMs);
      return `${toneOf(this.shown.problems)}: ${textOf(this.shown.headline)}`;
    });
    return lines.filter((line, at) => line !== lines[at - 1]);
  }
}

function after(report: Report): Page {
  const page = new Page();
  page.see(report, 10);
  return page;
}

const plain = (report: Report): string[] => new Page().see(report, 1);

const FRA = poolOf("lan", { fra: "fra-s1 fra-c1 fra-c2" });
const WAN = poolOf("wan", { fra: "fra-s1", ams: "ams-s1", nyc: "nyc-s1" });
const cutOff = (name: string, more: Partial<FindingRow> = {}): PoolView =>
  withFinding(WAN, "wanUnreachable", new RegExp(name), {
    subject: { kind: "datacenter", name },
    sentence: `${name} is cut off`,
    firstStep: "Check the route.",
    ...more,
  });
const WELL = reportOn(FRA, WAN);
const CUT = reportOn(FRA, cutOff("nyc"));
const RECOVERING = "recovering: nyc is recovering";

it("an outage is recovering for a while, with its start and without its advice", () => {
  const page = after(CUT);
  expect(page.see(WELL, 20)).toEqual([RECOVERING]);
  expect(page.shown?.step).toEqual([]);
  expect([page.sinceMs, page.lead?.goodSinceMs]).toEqual([SAMPLE_MS + 1_000, SAMPLE_MS + 11_000]);
  expect(page.see(WELL, 20)).toEqual([RECOVERING, ...plain(WELL)]);
});

it("an outage that names fewer servers is still one outage, and isn't in doubt", () => {
  const view = poolOf("lan", { fra: "fra-s1 fra-s2 fra-s3" });
  const summary = { cluster: "fra", size: 3, running: 1, mayFail: undefined, areFollowersRead: false };
  const page = after(
    reportOn(withFinding({ ...view, servers: [{ ...summary, leader: "" }] }, "quorumLost", /s[12]/)),
  );
  page.see(reportOn(withFinding(view, "quorumLost", /s2/)), 1);
  expect(page.shown?.problems.filter(({ tone }) => tone === "outage")).toHaveLength(1);
  expect(page.journal.entries.map((entry) => textOf(entryText(entry)))).toEqual([
    "Quorum lost in fra (ongoing)",
  ]);
});

it("it keeps its start through a relapse and a reload", () => {
  const page = after(CUT);
  page.see(WELL, 5);
  page.journal = startJournal("watch", [page.journal]);
  expect(page.see(CUT, 1)).toEqual(["outage: nyc is cut off"]);
  expect(page.sinceMs).toBe(SAMPLE_MS + 1_000);
});

it("lists that are catching up are part of the recovery, unless they last", () => {
  const lagging = reportOn(FRA, withFinding(WAN, "cutOff", /ams/));
  const page = after(CUT);
  expect(page.see(lagging, 80)).toEqual([RECOVERING]);
  expect(page.see(lagging, 20)).toEqual([RECOVERING, ...plain(lagging)]);
});

it.each([
  ["serverUnready", "fra-s1"],
  ["returned", "fra-c2"],
] as const)("%s of %s is no trace of another member's repair", (kind, name) => {
  const page = after(reportOn(withFinding(FRA, "udpBlocked", /c1/), WAN));
  page.see(WELL, 40);

  const subject = { kind: "members", names: [name], datacenters: ["fra"] } as const;
  const gaps = [{ kind, sentence: `${name} has only just started.`, subject }];
  const unready = makeReport({ cluster: wholeOf(FRA, WAN), gaps });
  expect(page.see(unready, 5)).toEqual(plain(unready));
});

it.each([
  ["quorumLost", /s2/, "fra-c2", false],
  ["quorumLost", /s2/, "fra-s3", true],
  ["serversDown", /s2/, "fra-s3", false],
  ["serversDown", /s2/, "fra-s2", true],
  ["udpBlocked", /c1/, "fra-c2", false],
  ["udpBlocked", /c1/, "fra-c1", true],
] as const)(
  "after %s of %s, a refuted suspicion of %s is part of the recovery: %s",
  (kind, who, name, isTrace) => {
    const pool = () => poolOf("lan", { fra: "fra-s1 fra-s2 fra-s3 fra-c1 fra-c2" });
    const page = after(reportOn(withFinding(pool(), kind, who), WAN));
    page.see(reportOn(pool(), WAN), 40);

    const view = pool();
    for (const id of idsOf(view, new RegExp(name))) {
      view.columns.wasDown[id] = 1;
      view.columns.stateSinceMs[id] = SAMPLE_MS - 1_000;
    }
    expect(page.see(reportOn(view, WAN), 5)).toEqual([
      isTrace ? "recovering: fra is recovering" : "trouble: Gossip in fra is unsteady",
    ]);
  },
);

it("a weaker sign of the trouble is no recovery", () => {
  const subject = { kind: "link", between: ["ams", "nyc"] } as const;
  const rest = reportOn(FRA, cutOff("nyc", { subject, certainty: "possible", sentence: "One link?" }));
  expect(after(CUT).see(rest, 70)).toEqual(["trouble: One link?"]);
});

it.each([
  ["another outage", reportOn(FRA, cutOff("ams"))],
  ["another error", reportOn(withFinding(FRA, "udpBlocked", /c1/), WAN)],
  ["a failed client", reportOn(poolOf("lan", { fra: "fra-s1 fra-c1:failed fra-c2" }), WAN)],
  ["a suspicion", reportOn(poolOf("lan", { fra: "fra-s1 fra-c1:suspect fra-c2" }), WAN)],
  ["a merge", reportOn(withFinding(FRA, "pools", /c1/), WAN)],
  ["silence", reportOn({ view: FRA, isFailing: true }, { view: WAN, isFailing: true })],
  [
    "an acceptance",
    makeReport({
      cluster: wholeOf(FRA, cutOff("nyc")),
      background: { accepted: [{ kind: "name", name: "nyc" }], inWaves: [] },
    }),
  ],
])("%s takes the headline at once", (_, report) => {
  expect(after(CUT).see(report, 5)).toEqual(plain(report));
});

it("an incident of an earlier watch isn't recovering, because it may have ended long ago", () => {
  const page = after(CUT);
  page.journal = startJournal("watch", [page.journal]);
  expect(page.see(WELL, 5)).toEqual(plain(WELL));
});

it("a broken link is recovering only once something has crossed it", () => {
  const subject = { kind: "link", between: ["ams", "nyc"] } as const;
  const halfOpen = reportOn(FRA, withFinding(WAN, "cutOff", /nyc/));
  const headlines = after(reportOn(FRA, cutOff("nyc", { subject }))).see(halfOpen, 60);
  expect(headlines).toEqual(plain(halfOpen));
  expect(headlines.join()).not.toContain("cut off from nyc");
});

it("nothing says recovering while the outage goes on under another name", () => {
  const page = after(reportOn(withFinding(FRA, "quorumLost", /s1/)));
  page.see(reportOn(withFinding(FRA, "noLeader", /s1/)), 2);
  expect(page.journal.entries).toMatchObject([{ state: "lasting" }]);
  expect(page.shown?.problems.map(({ tone }) => tone)).toEqual(["outage"]);
});

it("what is no longer read isn't recovering", () => {
  expect(after(CUT).see(reportOn(FRA, { view: WAN, isFailing: true }), 200)).toEqual([
    "outage: nyc unreachable (can't tell whether it is over)",
  ]);
});

it("nor is a failed client that was removed, or a possible cut that nothing has crossed", () => {
  const withClient = (state: string): Report => reportOn(poolOf("lan", { fra: `fra-s1 fra-c1:${state}` }));
  expect(after(withClient("failed")).see(withClient("left"), 5)).toEqual(plain(withClient("left")));
  expect(after(reportOn(FRA, cutOff("nyc", { certainty: "possible" }))).see(WELL, 5)).toEqual(plain(WELL));
});

it("a slow member recovers once it is no longer suspected, and then hides no other trouble", () => {
  const slow = (steadyMs: number, rttMs: number, other = "alive"): Report => {
    const view = poolOf("lan", { fra: `fra-s1 fra-c1 fra-c2:${other}` });
    view.columns.stateSinceMs[1] = SAMPLE_MS - steadyMs;
    view.columns.rttMs[1] = rttMs;
    return reportOn(withFinding(view, "slowMember", /c1/, { sinceMs: SAMPLE_MS - 100_000 }));
  };
  const page = after(slow(5_000, 1));

  expect(page.see(slow(50_000, 900), 5)).toEqual(["trouble: Slow member in fra: fra-c1"]);
  expect(page.see(slow(50_000, 1), 300)).toEqual(["recovering: fra is recovering"]);
  expect(page.journal.entries.map((entry) => textOf(entryText(entry)))).toEqual([
    "Slow member: fra-c1 (recovering)",
  ]);
  expect(page.see(slow(50_000, 1, "failed"), 5)).toEqual(["trouble: fra-c2 has failed."]);
});

it("a failure that gets the headline late has its own start, at its first suspicion", () => {
  const view = poolOf("lan", { fra: "fra-s1 fra-c1:failed fra-c2" });
  view.columns.stateSinceMs[1] = SAMPLE_MS - 240_000;
  view.columns.firstSeenMs.fill(SAMPLE_MS - 900_000);

  const lead = leadOf(reportOn(view), [], SAMPLE_MS);
  expect(lead && startOf(lead, [], [], SAMPLE_MS)).toBe(SAMPLE_MS - 240_000);

  const events = reportedBy([view, eventsOf("-246 fra-c1 Suspected, -240 fra-c1 Failed")]);
  const { lanes } = pastWith(events);
  expect(lead && startOf(lead, [], lanes, SAMPLE_MS)).toBe(SAMPLE_MS - 246_000);
});

it("a dead server keeps its headline beside a failed client, and the start of its failure", () => {
  const view = poolOf("lan", { fra: "fra-s1 fra-s2:failed fra-c1:failed" });
  const page = new Page();
  expect(page.see(reportOn(view), 3)).toEqual(["trouble: Server fra-s2 (10.1.0.1) is down"]);

  const subject = { kind: "datacenter", name: "fra" } as const;
  const down = reportOn(withFinding(view, "serversDown", /s2/, { subject, sinceMs: SAMPLE_MS + 3_000 }));
  expect(page.see(down, 20)).toEqual(["trouble: Server fra-s2 (10.1.0.1) is down"]);
  expect(page.sinceMs).toBe(view.columns.stateSinceMs[1]);
});
