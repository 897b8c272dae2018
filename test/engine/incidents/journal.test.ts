import { describe, expect, it } from "vitest";
import { msg, textOf } from "../../../engine/base/message.ts";
import { clusterSummary } from "../../../engine/observe/recording/clusterSummary.ts";
import { Redactor } from "../../../engine/observe/recording/redact.ts";
import {
  continueJournal,
  entryText,
  startJournal,
  type JournalEntry,
} from "../../../engine/incidents/journal.ts";
import { entriesIn } from "../../../engine/incidents/past/journalLog.ts";
import { phaseText } from "../../../engine/incidents/past/pastWords.ts";
import { backgroundOf } from "../../../engine/incidents/track.ts";
import { endSentence } from "../../../engine/incidents/words.ts";
import type { Acceptance } from "../../../engine/incidents/acceptances.ts";
import { makeReport } from "../../../engine/judge/makeReport.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { Journals } from "../../../engine/observe/monitor/journals.ts";
import { poolOf, withFinding } from "../../webview/overview/scenes.ts";
import { reportOn, wholeOf } from "../view/judged.ts";

const FRA = poolOf("lan", { fra: "fra-s1 fra-s2 fra-s3 mail" });
const WAN = poolOf("wan", { fra: "fra-s1", ams: "ams-s1", nyc: "nyc-s1" });
const LOST = withFinding(FRA, "quorumLost", /s[12]/, { sinceMs: 600_000 });
const FAILED = {
  atMs: 60_000,
  kind: "memberFailed",
  member: "fra-s1",
  by: "",
  incarnation: 1,
  detail: "",
} as const;

function ledBy(leader: string, more: { failure?: string } = {}): PoolView {
  return {
    ...FRA,
    servers: [{ cluster: "fra", size: 3, running: 3, leader, mayFail: 1, areFollowersRead: true, ...more }],
  };
}

function lineOf(entry: JournalEntry): string {
  return textOf(entry.kind === "incident" ? phaseText(entry) : entryText(entry));
}

class Window {
  stored = "{}";
  private nowMs = 0;
  journals = this.open();
  accepted: Acceptance[] = [];
  readonly ends: string[] = [];

  see(view: PoolView, seconds: number): string[] {
    for (const endMs = this.nowMs + seconds * 1_000; this.nowMs < endMs; this.nowMs += 5_000) {
      const { accepted } = this;
      const background = backgroundOf({ ...this.journals.trackingOf(["fra"]), accepted });
      const report = makeReport({ cluster: wholeOf(view), background });
      const events = this.journals.follow("fra", [], report, this.nowMs, (each) => ({ ...each, accepted }));
      this.ends.push(
        ...events.flatMap((event) => (event.kind === "ended" ? textOf(endSentence(event)) : [])),
      );
      this.journals.save(["fra"], () => true, this.nowMs);
    }
    // No screen has a line for an entry of that kind.
    return entriesIn(this.journals.logOf("fra"))
      .filter(({ kind }) => kind !== "accepted")
      .map(lineOf);
  }

  reloadAfter(seconds: number): void {
    this.journals.flush();
    this.nowMs += seconds * 1_000;
    this.journals = this.open();
  }

  private open(): Journals {
    return new Journals({
      read: () => JSON.parse(this.stored) as never,
      write: (_, value) => void (this.stored = JSON.stringify(value)),
    });
  }
}

it("tells an outage with its own duration, the dead server before it, and the new leader", () => {
  const window = new Window();
  window.see(withFinding(ledBy("fra-s1"), "serversDown", /s2/), 600);
  expect(window.see(LOST, 180).at(-1)).toBe("Quorum lost in fra (ongoing)");
  expect(window.see(ledBy("fra-s3"), 60)).toEqual([
    "Server down: fra-s2 (recovered after 13 min)",
    "Quorum lost in fra (recovered after 3 min)",
    "fra-s3 became the leader of fra",
  ]);
});

describe("with a dead server that Kim accepts", () => {
  const BY_KIM: Acceptance = { condition: { kind: "name", name: "fra-s2" }, by: "kim", why: "disk swap" };
  const ACCEPTED = "Server down: fra-s2 (kim accepted fra-s2: disk swap)";
  const DOWN = withFinding(
    {
      ...poolOf("lan", { fra: "fra-s1 fra-s2:failed fra-s3 mail" }),
      servers: [
        { cluster: "fra", size: 3, running: 2, leader: "fra-s1", mayFail: 0, areFollowersRead: true },
      ],
    },
    "serversDown",
    /s2/,
  );

  function afterAccepting(): Window {
    const window = new Window();
    window.see(DOWN, 60);
    window.accepted = [BY_KIM];
    expect(window.see(DOWN, 120)).toEqual([ACCEPTED]);
    return window;
  }

  function loseQuorum(window: Window, seconds: number): void {
    const view = poolOf("lan", { fra: "fra-s1 fra-s2:failed fra-s3:failed mail" });
    window.see(withFinding(view, "quorumLost", /s[23]/, { sinceMs: 180_000 }), seconds);
  }

  it("a lost quorum that is repaired is over, and not accepted", () => {
    const window = afterAccepting();
    loseQuorum(window, 180);
    expect(window.see(DOWN, 60)).toEqual([ACCEPTED, "Quorum lost in fra (recovered after 3 min)"]);
    expect(window.ends).toEqual([
      "Accepted: Server down: fra-s2",
      "Over: Quorum lost in fra. fra-s3 is back. Still accepted: Server down: fra-s2",
    ]);
  });

  it("the quorum is also over if the list lags behind the election", () => {
    const window = afterAccepting();
    loseQuorum(window, 180);
    const lagging = {
      ...poolOf("lan", { fra: "fra-s1 fra-s2:failed fra-s3:failed mail" }),
      servers: DOWN.servers ?? [],
    };
    window.see(withFinding(lagging, "serversDown", /s[23]/), 10);
    window.see(DOWN, 60);
    expect(window.ends.at(-1)).toBe(
      "Over: Quorum lost in fra. fra-s3 is back. Still accepted: Server down: fra-s2",
    );
  });

  it("its duration counts from the failure if the acceptance ends first, also after an outage and a restart", () => {
    const window = afterAccepting();
    loseQuorum(window, 180);
    window.reloadAfter(5);
    window.see(DOWN, 180);
    window.accepted = [];
    window.see(DOWN, 55);
    expect(window.see(ledBy("fra-s1"), 60)).toContain("Server down: fra-s2 (recovered after 10 min)");
  });

  it("its next failure has a duration of its own", () => {
    const window = afterAccepting();
    window.see(ledBy("fra-s1"), 60);
    window.accepted = [];
    window.see(DOWN, 60);
    expect(window.see(ledBy("fra-s1"), 60)).toEqual([ACCEPTED, "Server down: fra-s2 (recovered after 60 s)"]);
  });
});

it("tells why a cluster couldn't be read at all", () => {
  const cause = { kind: "refused", message: "clusters.yaml, line 15: write key-file.", advice: "" } as const;
  let journal = startJournal("fra");
  for (let atMs = 0; atMs < 120_000; atMs += 5_000)
    ({ journal } = continueJournal(journal, makeReport({ isFailing: true, cause }), atMs));
  expect(journal.entries.map(lineOf)).toEqual([
    "no answer (ongoing): clusters.yaml, line 15: write key-file.",
  ]);
});

it("a quick reload leaves no gap, and doesn't move the start of a trouble that had only just begun", () => {
  const window = new Window();
  const down = withFinding(ledBy("fra-s1"), "udpBlocked", /mail/);
  window.see(ledBy("fra-s1"), 10);
  window.see(down, 5);
  window.reloadAfter(5);
  window.see(down, 60);
  expect(entriesIn(window.journals.logOf("fra"))).toMatchObject([{ kind: "incident", fromMs: 10_000 }]);
});

it("tells a cut that is only possible", () => {
  const window = new Window();
  const subject = { kind: "link", between: ["ams", "nyc"] } as const;
  window.see(withFinding(WAN, "wanUnreachable", /nyc/, { subject, certainty: "possible" }), 180);
  expect(window.see(WAN, 60)).toEqual(["Link from ams to nyc broken? (recovered after 3 min)"]);
});

it("a cut that is only possible is no incident, and its entry goes on after a reload", () => {
  const subject = { kind: "link", between: ["ams", "nyc"] } as const;
  const report = reportOn(withFinding(WAN, "wanUnreachable", /nyc/, { subject, certainty: "possible" }));
  let journal = startJournal("fra");
  for (let second = 0; second < 120; second += 1) {
    const next = continueJournal(
      second === 60 ? startJournal("fra", [journal]) : journal,
      report,
      1_000 * second,
    );
    journal = next.journal;
    expect([next.events, journal.tracking.open]).toEqual([[], []]);
  }
  expect(journal.entries).toMatchObject([{ fromMs: 0, state: "lasting" }]);
});

it("tells a dead datacenter once: from its first sign, and by its cause", () => {
  const window = new Window();
  const subject = { kind: "datacenter", name: "nyc" } as const;
  window.see(withFinding(WAN, "wanUnreachable", /nyc/, { subject, certainty: "possible" }), 30);
  for (const sentence of ["Down, or cut off.", "All are down."])
    window.see(withFinding(WAN, "wanUnreachable", /nyc/, { subject, sentence }), 30);
  window.see(WAN, 60);
  expect(entriesIn(window.journals.logOf("fra"))).toMatchObject([
    { fromMs: 0, sentence: "All are down.", state: "over" },
  ]);
});

it("tells an outage once, also if failed requests were its first sign", () => {
  const window = new Window();
  window.see(ledBy("fra-s1"), 10);
  window.see(ledBy("fra-s1", { failure: "It timed out." }), 60);
  const subject = { kind: "link", between: ["ams", "fra"] } as const;
  expect(window.see(withFinding(FRA, "forwardingFails", /none/, { subject }), 60)).toEqual([
    "fra unreachable from ams (ongoing)",
  ]);
});

it("sees no election in another spelling of the leader", () => {
  const window = new Window();
  expect(["10.1.0.0:8300", "fra-s1.fra", "fra-s1"].flatMap((name) => window.see(ledBy(name), 10))).toEqual(
    [],
  );
});

it("survives a reload, marks that time, and doesn't claim to know when the outage ended", () => {
  const window = new Window();
  window.see(LOST, 60);
  window.reloadAfter(600);
  expect(window.see(LOST, 60)).toEqual(["Quorum lost in fra (ongoing)", "Not watched for 10 min"]);
  window.reloadAfter(7_200);
  expect(window.see(FRA, 100)[0]).toBe("Quorum lost in fra (recovered within 2 h)");
});

it("gives an outage its duration, although a server never comes back", () => {
  const window = new Window();
  const summary = { cluster: "fra", size: 3, leader: "", mayFail: undefined, areFollowersRead: true };
  window.see({ ...LOST, servers: [{ ...summary, running: 1 }] }, 180);
  const rest = poolOf("lan", { fra: "fra-s1 fra-s3 mail" });
  const led = { ...rest, servers: [{ ...summary, size: 2, running: 2, leader: "fra-s1" }] };
  expect(window.see(led, 60)[0]).toBe("Quorum lost in fra (recovered after 3 min)");
});

it("takes being away for time that wasn't watched, and for no incident", () => {
  const window = new Window();
  window.see(FRA, 10);
  window.see({ ...FRA, isSilent: true }, 300);
  expect(window.see(FRA, 60)).toEqual(["Not watched for 5 min"]);
});

it("is forgotten with its pool", () => {
  const window = new Window();
  window.see(LOST, 60);
  window.journals.save([], () => false, 60_000);
  expect(window.stored).toBe("{}");
});

it("is saved with the report, and redacted with the agents' error texts", () => {
  const error =
    'rpc error: dial tcp 10.77.3.4:8300: certificate is valid for vault.acme.example, not "zebra" or mail';
  const window = new Window();
  window.see(ledBy("retired-7"), 10);
  window.see(
    withFinding(ledBy("retired-8"), "leaderUnreachable", /s1/, { sentence: msg`It says: ${error}` }),
    60,
  );

  const view = ledBy("fra-s1", { failure: error.replace("zebra", "okapi") });
  const state = {
    atMs: 70_000,
    views: [view],
    report: reportOn(view),
    log: { ...window.journals.logOf("fra"), events: [FAILED] },
  };
  const [plain, hidden] = [clusterSummary(state), clusterSummary(state, new Redactor(new Uint8Array(16)))];

  for (const planted of ["fra", "10.77.3.4", "acme", "zebra", "okapi", "mail", "retired-8"]) {
    expect(plain).toContain(planted);
    expect(hidden).not.toContain(planted);
  }
  expect(hidden).toMatch(
    /Can't tell whether ‹dc 1› is healthy.*Leader not reached in ‹dc 1› \(ongoing\).*dial tcp.*‹server \d›: failed/s,
  );
});
