import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { IncidentEntry } from "../../../../engine/incidents/journal.ts";
import { withOtherLog } from "../../../../engine/incidents/past/journalLog.ts";
import { incidentMarkdown, pastSentence, phaseText } from "../../../../engine/incidents/past/pastWords.ts";
import { bandOf, readJournal, type ClusterPast } from "../../../../engine/incidents/past/readJournal.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { SAMPLE_MS } from "../../../webview/samplePool.ts";
import { eventsOf, logWith, pastWith, reportedBy } from "../../view/toldEvents.ts";

const FRA = poolOf("lan", { fra: "s1 s2 web-1 web-2" });
const WAN = poolOf("wan", { fra: "s1 s2", ams: "s1 a2" });
const at = (seconds: number): number => SAMPLE_MS + 1_000 * seconds;

function incident(id: string, fromS: number, toS: number, more: Partial<IncidentEntry> = {}): IncidentEntry {
  const words = {
    label: "Server down: s1",
    sentence: "Server s1 is down.",
    members: ["s1"],
    datacenters: ["fra"],
  };
  const time = { fromMs: at(fromS), concludedAtMs: at(fromS + 20), toMs: at(toS) };
  return {
    kind: "incident",
    incident: `fra ${id}`,
    isOutage: false,
    state: "over",
    ...words,
    ...time,
    ...more,
  };
}

const changesIn = ({ events }: ClusterPast) =>
  events.map(
    ({ member, kind, isSecondhand }) => `${member} ${kind.slice(6)}${isSecondhand ? " in WAN" : ""}`,
  );
const linesOf = ({ incidents }: ClusterPast) =>
  incidents.map(({ phases }) => phases.map((each) => textOf(phaseText(each))).join("; "));

describe("a server is one member", () => {
  it("whose failure the WAN pool only repeats", () => {
    const past = pastWith(
      reportedBy(
        [FRA, eventsOf("-900 s2 Failed, -600 s2 Joined")],
        [WAN, eventsOf("-840 s2.fra Failed, -590 s2.fra Joined")],
      ),
    );
    expect(changesIn(past)).toEqual(["s2 Failed", "s2 Joined"]);
    expect(past.suspected).toMatchObject([{ title: "s2", suspicions: 1, failures: 1 }]);
  });

  it("that isn't down if only the WAN pool has lost it", () => {
    const past = pastWith(reportedBy([FRA, []], [WAN, eventsOf("-840 s2.fra Failed, -590 s2.fra Joined")]));
    expect(changesIn(past)).toEqual(["s2 Failed in WAN", "s2 Joined in WAN"]);
    expect([past.incidents, past.lanes[0]?.spans.map(({ state }) => state)]).toEqual([[], ["alive"]]);
  });

  it("and its namesake in another datacenter is another", () => {
    const past = pastWith(
      reportedBy([FRA, eventsOf("-90 s1 Failed")], [WAN, eventsOf("-80 s1.ams Failed, -70 a2.ams Failed")]),
    );
    expect(changesIn(past)).toEqual(["s1.fra Failed", "s1.ams Failed", "a2 Failed"]);
  });

  it("also in what 0.6.0 has stored", () => {
    const log = {
      ...logWith(eventsOf("-90 s2 Failed, -60 s2.fra Failed, -9 s2.fra Joined, -8 s2 Joined")),
      datacenters: ["fra"],
    };
    expect(changesIn(readJournal(log, { fromMs: at(-100), toMs: at(0) }))).toEqual([
      "s2 Failed",
      "s2 Joined",
    ]);
  });
});

describe("one side's word about the other is no failure", () => {
  const parted = { kind: "parted", members: ["web-1"], fromMs: at(-600), toMs: at(-300) } as const;

  it("behind a block, nor is the force-leave after it", () => {
    const events = eventsOf(
      "-590 web-1 Suspected, -585 web-1 Updated, -580 web-1 Failed, -500 web-2 Failed, -200 web-1 Left, -100 web-1 Reaped",
    );
    expect(changesIn(pastWith(reportedBy([FRA, events]), [parted]))).toEqual(["web-2 Failed"]);
  });

  it("but an earlier one is, and its removal behind the block ends it", () => {
    const events = eventsOf("-900 web-1 Failed, -400 web-1 Left");
    expect(linesOf(pastWith(reportedBy([FRA, events]), [parted]))).toEqual([
      "web-1 failed (no longer listed)",
    ]);
  });

  it("but a later failure is", () => {
    const events = eventsOf("-580 web-1 Failed, -400 web-1 Joined, -100 web-1 Failed");
    expect(linesOf(pastWith(reportedBy([FRA, events]), [parted]))).toEqual(["web-1 failed (ongoing)"]);
  });

  it("once the member's own side has corrected it", () => {
    const past = pastWith(
      reportedBy([FRA, eventsOf("-90 web-1 Suspected, -80 web-1 Failed, -70 web-1 Corrected")]),
    );
    expect([past.events, past.incidents]).toEqual([[], []]);
  });
});

it.each([
  ["-900 web-1 Suspected, -890 web-1 Failed, -600 web-1 Joined", ["web-1 failed (recovered after 5 min)"]],
  ["-900 web-1 Failed, -890 web-2 Failed, -600 web-1 Joined", ["web-1 and web-2 failed (ongoing)"]],
  ["-900 web-1 Failed, -600 web-1 Left", ["web-1 failed (no longer listed)"]],
  ["-20 s2 Failed, -16 s2 Left", ["s2 failed (ongoing)"]],
  [
    "-900 web-1 Failed, -880 web-1 Joined, -830 web-1 Failed, -820 web-1 Joined",
    ["web-1 failed, 2 failures (recovered after 80 s)"],
  ],
  ["-900 web-1 Suspected, -898 web-1 Refuted, -50 web-2 Leaving, -49 web-2 Left", []],
])("lists the failures that alerted nobody: %s", (events, lines) => {
  expect(linesOf(pastWith(reportedBy([FRA, eventsOf(events)])))).toEqual(lines);
});

it("lists a failure that an incident tells of only once", () => {
  const events = reportedBy([FRA, eventsOf("-900 s1 Failed, -600 s1 Joined")]);
  expect(linesOf(pastWith(events, [incident("1", -900, -600)]))).toEqual([
    "Server down: s1 (recovered after 5 min)",
  ]);
});

it("lists no failures of the servers behind a cut", () => {
  const cut = incident("1", -900, -600, {
    isOutage: true,
    label: "ams unreachable",
    members: [],
    datacenters: ["ams"],
  });
  const events = reportedBy(
    [FRA, eventsOf("-800 web-1 Failed")],
    [WAN, eventsOf("-850 a2.ams Failed, -590 a2.ams Joined")],
  );
  expect(linesOf(pastWith(events, [cut]))).toEqual([
    "ams unreachable (recovered after 5 min)",
    "web-1 failed (ongoing)",
  ]);
});

it("has one incident if a standby has seen it too, and two if it happened twice", () => {
  const past = pastWith(
    [],
    [incident("1", -900, -600), incident("2", -899, -601), incident("3", -300, -240)],
  );
  expect(past.incidents.map(({ ids }) => ids)).toEqual([["fra 1", "fra 2"], ["fra 3"]]);
});

it("keeps a client that failed before the range, while it is down", () => {
  const past = readJournal(logWith(reportedBy([FRA, eventsOf("-3000 web-1 Failed")])), {
    fromMs: at(-60),
    toMs: at(0),
  });
  expect([textOf(pastSentence(past)), past.lanes.length]).toEqual(["1 incident in the last 60 s.", 1]);
});

it("gives each datacenter its own band, in which an accepted trouble isn't healthy", () => {
  const past = pastWith(
    [],
    [
      incident("1", -900, -800, { isAccepted: true, isStillAccepted: true }),
      incident("2", -500, -400, { isOutage: true, label: "Quorum lost in ams", datacenters: ["ams"] }),
    ],
  );
  expect(bandOf(past, "ams")).toEqual([{ kind: "outage", fromMs: at(-500), toMs: at(-400) }]);
  expect(bandOf(past, "fra")).toEqual([
    { kind: "accepted", fromMs: at(-800), toMs: at(0) },
    { kind: "critical", fromMs: at(-900), toMs: at(-800) },
  ]);
});

it("tells an incident from its first suspicion to its end, with its alerts, and keeps names as text", () => {
  const alert = {
    kind: "delivered",
    fromMs: at(-879),
    label: "An alert was delivered to Slack",
    incident: "fra 1",
    receiver: "Slack",
  } as const;
  const events = reportedBy([
    FRA,
    eventsOf("-900 s1 Suspected s2, -895 s1 Failed, -700 web-1 Updated, -600 s1 Joined"),
  ]);
  const past = pastWith(events, [
    incident("1", -900, -600, { failures: 1 }),
    alert,
    { kind: "leader", fromMs: at(-890), label: { pattern: "{0} leads", args: ["<b>|s2"] } },
  ]);
  const markdown = past.incidents.map((each) => incidentMarkdown(each, past)).join("");

  expect(markdown).toMatch(/Alerted after 21 s: Slack[^]*ID: 1/);
  expect([...markdown.matchAll(/^\| \d\d:\d\d:\d\d +\| (.*?) +\|$/gm)].map(([, text]) => text)).toEqual([
    "s1: suspected (according to s2)",
    "s1: failed (reported by 10.1.0.0:8301)",
    expect.stringMatching(/^(\\<|&lt;)b.*\\\|s2 leads$/),
    "Server s1 is down.",
    "An alert was delivered to Slack",
    "s1: joined (reported by 10.1.0.0:8301)",
    "Server down: s1 (recovered after 5 min)",
  ]);
});

it("completes a journal with a watcher's, and counts as not watched only what both have missed", () => {
  const gap = (fromS: number, toS: number) =>
    ({ kind: "unwatched", fromMs: at(fromS), toMs: at(toS) }) as const;
  const failures = (line: string) => reportedBy([FRA, eventsOf(line)]);
  const own = logWith(failures("-100 web-2 Failed"), [
    gap(-1_000, -300),
    incident("1", -1_100, -300, { isEndUnseen: true }),
  ]);
  const watchers = logWith(failures("-800 web-1 Failed, -700 web-1 Joined, -99 web-2 Failed"), [
    gap(-400, -200),
    incident("2", -1_099, -900),
  ]);
  const past = readJournal(withOtherLog(own, watchers, at(0)), { fromMs: at(-2_000), toMs: at(0) });

  expect(past.unwatched).toEqual([{ fromMs: at(-400), toMs: at(-300) }]);
  expect(linesOf(past)).toEqual([
    "Server down: s1 (recovered after 3 min)",
    "web-1 failed (recovered after 2 min)",
    "web-2 failed (ongoing)",
  ]);
});
