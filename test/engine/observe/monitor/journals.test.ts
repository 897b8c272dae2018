/** What a monitor writes into the journal, as its reader shows it. */
import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { StoredLog } from "../../../../engine/incidents/past/journalLog.ts";
import { phaseText, stepsOf } from "../../../../engine/incidents/past/pastWords.ts";
import { bandOf, readJournal } from "../../../../engine/incidents/past/readJournal.ts";
import { backgroundOf } from "../../../../engine/incidents/track.ts";
import type { Acceptance } from "../../../../engine/incidents/acceptances.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { Journals } from "../../../../engine/observe/monitor/journals.ts";
import { storeInRam } from "../../../../engine/observe/monitor/store.ts";
import { storedDay } from "../../../../engine/service/http/storedDay.ts";
import { EventRing, type PoolEvent } from "../../../../engine/view/pool/event.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import type { ServerList } from "../../../../engine/view/pool/serverList.ts";
import { poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { SAMPLE_MS } from "../../../webview/samplePool.ts";
import { wholeOf } from "../../view/judged.ts";

function fra(members = "s1 s2 s3 web-1"): PoolView {
  const running = 3 - (members.match(/s\d:failed/g)?.length ?? 0);
  const view = poolOf("lan", { fra: members });
  view.columns.stateSinceMs.fill(0);
  const leader = running < 2 ? "" : "s1";
  return {
    ...view,
    servers: [{ cluster: "fra", size: 3, running, leader, mayFail: running - 2, areFollowersRead: true }],
  };
}

class Watcher {
  accepted: Acceptance[] = [];
  serverLists: ServerList[] = [];
  private readonly store = storeInRam();
  private stored: StoredLog | undefined;
  private nowMs = SAMPLE_MS;
  private journals = this.open();
  private ring = new EventRing();

  /** Shows this view for some seconds. Each of `events` is such as "web-1 Failed", and happens first. */
  see(view: PoolView, seconds: number, ...events: string[]): void {
    this.ring.begin(this.nowMs - 1, view);
    const added = events.map((words): PoolEvent => {
      const [member = "", kind] = words.split(" ");
      return {
        atMs: this.nowMs,
        kind: `member${kind}` as PoolEvent["kind"],
        member,
        by: "",
        incarnation: 1,
        detail: "",
      };
    });
    this.ring.add({ events: added, before: [] });

    for (const endMs = this.nowMs + 1_000 * seconds; this.nowMs < endMs; this.nowMs += 1_000) {
      const { accepted, serverLists, journals, nowMs } = this;
      const background = backgroundOf({ ...journals.trackingOf(["fra"]), accepted });
      const findings = view.findings.map((finding) => ({ ...finding, sinceMs: endMs - 1_000 * seconds }));
      const report = makeReport({
        cluster: wholeOf({ view: { ...view, findings }, nowMs }),
        background,
        serverLists,
      });
      journals.collect("fra", [{ view, events: this.ring }], report);
      journals.follow("fra", [], report, nowMs, (each) => ({ ...each, accepted }));
      journals.save(["fra"], () => true, nowMs);
    }
  }

  restartAfter(seconds: number, { isMemoryLost = false } = {}): void {
    this.journals.flush();
    if (isMemoryLost) this.store.write("stories", {});
    this.nowMs += 1_000 * seconds;
    this.journals = this.open();
    this.ring = new EventRing();
  }

  get past() {
    return readJournal(this.journals.logOf("fra"), { fromMs: SAMPLE_MS, toMs: this.nowMs });
  }

  get day() {
    return storedDay(this.journals.logOf("fra"), this.nowMs);
  }

  /** Each incident, with its seconds. */
  get lines(): string[] {
    const second = (atMs: number | undefined) => (atMs === undefined ? "" : (atMs - SAMPLE_MS) / 1_000);
    return this.past.incidents.map(
      ({ fromMs, toMs, phases }) =>
        `${second(fromMs)}-${second(toMs)} ${phases.map((each) => textOf(phaseText(each))).join("; ")}`,
    );
  }

  private open(): Journals {
    return new Journals(this.store, {
      read: () => this.stored,
      write: (_id, _news, latest) => void (this.stored = structuredClone(latest)),
    });
  }
}

it("begins a flap at its first suspicion, counts its failures, and takes the cause that is found later", () => {
  const watcher = new Watcher();
  watcher.see(fra(), 100);
  for (const count of [1, 2, 3, 4]) {
    const shown = (state: string): PoolView => {
      const view = fra(`s1 s2 s3 web-1${state}`);
      return count < 3 ? view : withFinding(view, "flapping", /web-1/);
    };
    watcher.see(shown(":suspect"), 4, "web-1 Suspected");
    watcher.see(shown(":failed"), 7, "web-1 Failed");
    watcher.see(shown(""), 14, "web-1 Joined");
  }
  watcher.see(withFinding(fra(), "slowMember", /web-1/), 20);
  watcher.see(fra(), 120);
  expect(watcher.lines).toEqual(["100-186 Slow member: web-1, 4 failures (recovered after 86 s)"]);
});

it.each([
  ["a dead server", withFinding(fra("s1 s2:failed s3 web-1"), "serversDown", /s2/), "critical"],
  ["a client that flaps", withFinding(fra(), "flapping", /web-1/), "warning"],
  ["many clients that flap", withFinding(fra(), "flapping", /web-1|s/), "critical"],
  ["a lost quorum", withFinding(fra("s1 s2:failed s3:failed web-1"), "quorumLost", /s[23]/), "outage"],
])("keeps the level of %s, for the Timeline and the day's bar", (_what, view, level) => {
  const watcher = new Watcher();
  watcher.see(fra(), 100);
  watcher.see(view, 60);
  watcher.see(fra(), 400);
  watcher.restartAfter(5);
  watcher.see(fra(), 5);
  expect(watcher.past.incidents).toMatchObject([{ level, phases: [{ state: "over" }] }]);
  expect(bandOf(watcher.past).map(({ kind }) => kind)).toEqual([level]);
  expect(watcher.day.troubles).toMatchObject([{ state: level }]);
});

it("keeps an incident critical once a client's trouble has spread", () => {
  const watcher = new Watcher();
  watcher.see(fra(), 100);
  watcher.see(withFinding(fra(), "flapping", /web-1/), 60);
  expect(watcher.past.incidents).toMatchObject([{ level: "warning" }]);
  watcher.see(withFinding(fra(), "flapping", /web-1|s2/), 60);
  watcher.see(withFinding(fra(), "flapping", /web-1/), 300);
  expect(watcher.past.incidents).toMatchObject([{ level: "critical" }]);
});

it("keeps a server's clock running while a second one fails and returns", () => {
  const watcher = new Watcher();
  const oneDown = withFinding(fra("s1 s2:failed s3 web-1"), "serversDown", /s2/);
  watcher.see(fra(), 100);
  watcher.see(fra("s1 s2:suspect s3 web-1"), 5, "s2 Suspected");
  watcher.see(oneDown, 55, "s2 Failed");
  watcher.see(withFinding(fra("s1 s2:failed s3:suspect web-1"), "serversDown", /s2/), 5, "s3 Suspected");
  watcher.see(withFinding(fra("s1 s2:failed s3:failed web-1"), "quorumLost", /s[23]/), 45, "s3 Failed");
  watcher.see(oneDown, 40, "s3 Joined");
  watcher.see(fra(), 120, "s2 Joined");
  expect(watcher.lines).toEqual([
    "100-250 Server down: s2 (recovered after 3 min); Quorum lost in fra (recovered after 50 s)",
  ]);
});

it("keeps a crash one incident through an acceptance, a restart, and the end of that acceptance", () => {
  const watcher = new Watcher();
  const down = withFinding(fra("s1 s2:failed s3 web-1"), "serversDown", /s2/);
  watcher.see(fra(), 100);
  watcher.see(down, 60, "s2 Failed");
  watcher.accepted = [{ condition: { kind: "name", name: "s2" }, by: "kim", why: "disk swap" }];
  watcher.see(down, 120);
  watcher.restartAfter(5);
  watcher.see(down, 55);
  expect(watcher.lines).toEqual(["100- Server down: s2 (kim accepted s2: disk swap)"]);

  watcher.accepted = [];
  watcher.see(down, 60);
  watcher.see(fra(), 120, "s2 Joined");
  expect(watcher.lines).toEqual(["100-400 Server down: s2 (recovered after 5 min)"]);
  expect(watcher.past.incidents[0]?.accepted).toMatchObject([{ acceptance: { by: "kim" } }]);
  const steps = watcher.past.incidents.flatMap((incident) => stepsOf(incident, watcher.past));
  expect(steps.map(({ text }) => textOf(text))).toContain("It is no longer accepted, and counts again");
});

it("shows an incident that goes on after a restart with a clock that was set back", () => {
  const watcher = new Watcher();
  const down = withFinding(fra("s1 s2:failed s3 web-1"), "serversDown", /s2/);
  watcher.see(fra(), 20);
  watcher.restartAfter(10_800);
  watcher.see(fra(), 20);
  watcher.see(down, 30);
  watcher.restartAfter(-10_800);
  watcher.see(down, 30);
  expect(watcher.lines).toEqual(["70- Server down: s2 (ongoing)"]);
  watcher.see(fra(), 120);
  expect(watcher.lines).toEqual(["70-100 Server down: s2 (recovered after 30 s)"]);
});

it("ends an accepted incident when its server is back", () => {
  const watcher = new Watcher();
  const down = withFinding(fra("s1 s2:failed s3 web-1"), "serversDown", /s2/);
  watcher.see(fra(), 100);
  watcher.see(down, 60, "s2 Failed");
  watcher.accepted = [{ condition: { kind: "name", name: "s2" } }];
  watcher.see(down, 140);
  watcher.see(fra(), 120, "s2 Joined");
  expect(watcher.lines).toEqual(["100-300 Server down: s2 (accepted)"]);
});

it("says that a dead server was replaced, and not that it has recovered", () => {
  const watcher = new Watcher();
  watcher.see(fra(), 100);
  watcher.see(withFinding(fra("s1 s2:failed s3 web-1"), "serversDown", /s2/), 60, "s2 Failed");
  const servers = ["s1", "s2", "s3", "s4"].map(
    (name) => ({ name, ip: "", state: name === "s2" ? "replaced" : "running" }) as const,
  );
  watcher.serverLists = [{ datacenter: "fra", size: 3, servers }];
  watcher.see(fra("s1 s2:left s3 s4 web-1"), 120, "s2 Left");
  expect(watcher.lines).toEqual(["100-160 Server down: s2 (replaced after 60 s)"]);
});

it("keeps a crash that was accepted beforehand going, although Autopilot marks the server as left", () => {
  const watcher = new Watcher();
  watcher.accepted = [{ condition: { kind: "name", name: "s2" }, by: "kim" }];
  watcher.see(fra(), 100);
  watcher.see(fra("s1 s2:failed s3 web-1"), 5, "s2 Failed");
  watcher.see(withFinding(fra("s1 s2:left s3 web-1"), "serversDown", /s2/), 300, "s2 Left");
  expect(watcher.lines).toEqual(["100- s2 failed (kim accepted s2)"]);
});

it("ends an incident whose acceptance was undone at once", () => {
  const watcher = new Watcher();
  const down = withFinding(fra("s1 s2:failed s3 web-1"), "serversDown", /s2/);
  watcher.see(fra(), 100);
  watcher.see(down, 60, "s2 Failed");
  watcher.accepted = [{ condition: { kind: "name", name: "s2" } }];
  watcher.see(down, 10);
  watcher.accepted = [];
  watcher.see(down, 10);
  watcher.see(fra(), 120, "s2 Joined");
  expect(watcher.lines).toEqual(["100-180 Server down: s2 (recovered after 80 s)"]);
});

it("tells who has accepted a dead client, for as long as that holds", () => {
  const watcher = new Watcher();
  const down = fra("s1 s2 s3 web-1:failed");
  const accepted = [{ condition: { kind: "name", name: "web-1" }, by: "kim", why: "disk swap" }] as const;
  watcher.see(fra(), 100);
  watcher.see(down, 60, "web-1 Failed");
  watcher.accepted = [...accepted];
  watcher.see(down, 60);
  watcher.restartAfter(5);
  watcher.see(down, 55);
  expect(watcher.lines).toEqual(["100- web-1 failed (kim accepted web-1: disk swap)"]);
  expect(bandOf(watcher.past).map(({ kind }) => kind)).toEqual(["minor", "accepted"]);

  watcher.accepted = [];
  watcher.see(down, 60);
  expect(watcher.lines).toEqual(["100- web-1 failed (ongoing)"]);

  watcher.accepted = [...accepted];
  watcher.see(down, 60);
  watcher.see(fra(), 120, "web-1 Joined");
  expect(watcher.lines).toEqual(["100-400 web-1 failed (kim accepted web-1: disk swap)"]);
});

it("keeps suspicions through a restart, and finds the member that came back meanwhile", () => {
  const watcher = new Watcher();
  watcher.see(fra(), 100);
  watcher.see(fra("s1 s2 s3 web-1:failed"), 60, "web-1 Suspected", "web-1 Failed");
  watcher.restartAfter(40);
  watcher.see(fra(), 30);
  expect(watcher.past.suspected).toMatchObject([{ title: "web-1", suspicions: 1, failures: 1 }]);
  expect(watcher.lines).toEqual(["100-200 web-1 failed (recovered within 2 min)"]);
});

it("finds a failure whose time is remembered, and takes no leftover for one", () => {
  const watcher = new Watcher();
  const view = fra("s1 s2 s3 web-1:failed web-2:failed");
  view.columns.stateSinceMs[3] = SAMPLE_MS - 90_000;
  watcher.see(view, 30);
  expect(watcher.lines).toEqual(["-90- web-1 failed (ongoing)"]);
});

it("counts all since the log's last event as not watched, if the time of the last reading is lost", () => {
  const watcher = new Watcher();
  watcher.see(fra(), 100);
  watcher.see(fra("s1 s2 s3 web-1 web-2"), 100, "web-2 Joined");
  watcher.restartAfter(3_400, { isMemoryLost: true });
  watcher.see(fra("s1 s2 s3 web-1 web-2"), 10);
  expect(watcher.past.unwatched).toEqual([{ fromMs: SAMPLE_MS + 100_000, toMs: SAMPLE_MS + 3_600_000 }]);
});

it("begins a lost quorum with the crash that cost it, and not with the accepted one before", () => {
  const watcher = new Watcher();
  const downAt = (view: PoolView, ...seconds: number[]): PoolView => {
    view.columns.stateSinceMs.set(
      seconds.map((second) => SAMPLE_MS + 1_000 * second),
      1,
    );
    return view;
  };
  const down = withFinding(downAt(fra("s1 s2:failed s3 web-1"), 100), "serversDown", /s2/);
  watcher.see(fra(), 100);
  watcher.see(down, 40, "s2 Failed");
  watcher.accepted = [{ condition: { kind: "name", name: "s2" } }];
  watcher.see(down, 40);
  const lost = downAt(fra("s1 s2:failed s3:failed web-1"), 100, 180);
  watcher.see(withFinding(lost, "quorumLost", /s[23]/), 50, "s3 Failed");

  const outages = watcher.past.incidents.flatMap(({ phases }) => phases.filter(({ isOutage }) => isOutage));
  expect(outages.map(({ fromMs }) => fromMs - SAMPLE_MS)).toEqual([180_000]);
});

it("counts one failure for a dead client that some agents forget, and others still list", () => {
  const watcher = new Watcher();
  watcher.see(fra(), 100);
  watcher.see(fra("s1 s2 s3 web-1:suspect"), 5, "web-1 Suspected");
  for (const _ of [1, 2, 3]) {
    watcher.see(fra("s1 s2 s3 web-1:failed"), 100, "web-1 Failed");
    watcher.see(fra("s1 s2 s3"), 100);
  }
  expect(watcher.past.suspected).toMatchObject([{ member: "web-1", suspicions: 1, failures: 1 }]);
  expect(watcher.past.incidents).toHaveLength(1);
});
