import { describe, expect, it } from "vitest";
import { textOf } from "../../../engine/base/message.ts";
import { makeReport } from "../../../engine/judge/makeReport.ts";
import { leadOf } from "../../../engine/incidents/lead.ts";
import { takeOverIncidents, startTracking } from "../../../engine/incidents/track.ts";
import { endSentence, whatEnds } from "../../../engine/incidents/words.ts";
import type { Report } from "../../../engine/view/report/report.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { isRetired, type KnownServer } from "../../../engine/view/pool/serverList.ts";
import { askedAt, idsOf, numbered, poolOf, withFinding } from "../../webview/overview/scenes.ts";
import { reportOn, wholeOf } from "../view/judged.ts";
import { Playback } from "./playback.ts";

const SERVERS = "fra-s1 fra-s2 fra-s3";
const DEAD = numbered("old-", 6);

function fra(members: string, running = 3): PoolView {
  const servers = [
    { cluster: "fra", size: running, running, leader: "fra-s1", mayFail: 1, areFollowersRead: true },
  ];
  const view = poolOf("lan", { fra: members });
  // Those that have left did so a while ago.
  if (members.includes(":left")) view.columns.stateSinceMs.fill(0);
  return { ...askedAt(view, "fra-s1"), servers };
}

function withClients(state: string, others = numbered("web-", 6)): PoolView {
  return fra(`${SERVERS} ${others} ${DEAD.replaceAll(/\d/g, `$&:${state}`)}`);
}

/** What is said in the 100 s after the trouble has left the report. */
function after(trouble: Report, report: Report, playback = new Playback()): string[] {
  playback.see(trouble, 30);
  return playback
    .see(report, 100)
    .map((event) =>
      event.kind === "ended" ? textOf(endSentence(event)).replace(/[:,] .*/, "") : event.kind,
    );
}

describe("a wave of failed clients", () => {
  const subject = { kind: "members", names: DEAD.split(" "), datacenters: ["fra"] } as const;
  const wave = reportOn(withFinding(withClients("failed"), "clientsDown", /old/, { subject }));
  const forgotten = reportOn(withClients("reaped"));

  it.each([
    ["are back", withClients("alive")],
    ["were force-left", withClients("left")],
    ["were replaced", withClients("reaped", numbered("web-", 12))],
  ])("is over when they %s", (_, view) => {
    expect(after(wave, reportOn(view))).toEqual(["Over"]);
  });

  it("ends without a recovery if an agent that has run throughout drops them", () => {
    const view = withClients("reaped");
    for (const id of idsOf(view, /old/)) view.columns.wasRemoved[id] = 1;
    expect(after(wave, reportOn(view))).toEqual(["No longer listed"]);
  });

  it("stays open if they were only forgotten, until Consul would have dropped them", () => {
    const playback = new Playback();
    expect(after(wave, forgotten, playback)).toEqual(["unread"]);
    expect(leadOf(forgotten, playback.tracking.open, playback.nowMs)?.problem.toAccept).toHaveLength(6);

    playback.nowMs += 72 * 3_600_000;
    expect(playback.see(forgotten, 1)).toMatchObject([{ kind: "ended", isUnlisted: true }]);
  });

  it("can be accepted by name after they were forgotten, but not by a number", () => {
    const cluster = wholeOf(withClients("reaped"));
    const byName = subject.names.map((name) => ({ kind: "name", name }) as const);
    const byNumber = [{ kind: "leftovers", max: 20 }] as const;
    expect(after(wave, makeReport({ cluster, background: { accepted: byName, inWaves: [] } }))).toEqual([
      "Accepted",
    ]);
    expect(after(wave, makeReport({ cluster, background: { accepted: byNumber, inWaves: [] } }))).toEqual([
      "unread",
    ]);
  });
});

describe("two failed servers of five", () => {
  const subject = { kind: "datacenter", name: "fra" } as const;
  const failed = (kind: "serversDown" | "quorumLost"): Report =>
    reportOn(withFinding(fra(`${SERVERS} fra-s4:failed fra-s5:failed`, 5), kind, /s[45]/, { subject }));
  const down = failed("serversDown");

  /** A report without a finding, and with a list that has fra-s4 and fra-s5 in these states. */
  function withList(states: KnownServer["state"][], sinceMs = 0): Report {
    const all = ["running", "running", "running", ...states] as const;
    const servers = all.map((state, at) => ({ name: `fra-s${at + 1}`, ip: "", state, sinceMs }));
    const running = servers.filter(({ state }) => state === "running").map(({ name }) => name);
    const size = servers.filter((server) => !isRetired(server)).length;
    const report = reportOn(fra(running.join(" "), running.length));
    return { ...report, serverLists: [{ datacenter: "fra", size, servers }] };
  }

  it.each<[KnownServer["state"][], string]>([
    [["crashed", "crashed"], "unread"],
    [["replaced", "left"], "unread, eased"],
    [["running", "replaced"], "Over"],
    [["removed", "replaced"], "No longer listed"],
  ])("that the list has as %j are: %s", (states, said) => {
    expect(after(down, withList(states)).join(", ")).toBe(said);
  });

  it("end with what remains if they were gone before the list began, as in an incident of an earlier release", () => {
    const playback = new Playback();
    playback.see(down, 30);
    const ends = playback.see(withList([]), 40);
    expect(ends.map((event) => event.kind === "ended" && textOf(endSentence(event)))).toEqual([
      expect.stringMatching(/^No longer listed, .*\. fra now has 3 servers\.$/),
    ]);
  });

  it("keep a lost quorum's incident open under their own name, once a leader is back, and end it as a lost quorum", () => {
    const playback = new Playback();
    expect(after(failed("quorumLost"), withList(["crashed", "crashed"]), playback)).toEqual(["unread"]);
    expect(playback.tracking.open.map(({ label }) => textOf(label))).toEqual(["Too few servers in fra"]);

    const ends = playback.see(withList(["running", "running"]), 100);
    expect(ends.flatMap((event) => (event.kind === "ended" ? textOf(endSentence(event)) : []))).toEqual([
      "Over: Quorum lost in fra. fra-s4 and fra-s5 are back.",
    ]);
  });

  it("get an end each, and alert again after it", () => {
    const playback = new Playback();
    const one = reportOn(
      withFinding(fra(`${SERVERS} fra-s4 fra-s5:failed`, 4), "serversDown", /s5/, { subject }),
    );
    playback.see(down, 30);

    expect(playback.see(one, 100).slice(-1)).toMatchObject([{ kind: "eased", names: ["fra-s4"] }]);
    expect(playback.see(down, 30)).toMatchObject([{ kind: "worsened" }]);
  });

  it("end and alert again although the watcher restarts every ten seconds", () => {
    const playback = new Playback();
    playback.see(down, 30);
    const back = withList(["running", "running"], playback.nowMs);

    const events = [1, 2, 3, 4].flatMap(() => {
      playback.tracking = takeOverIncidents(startTracking("prod"), playback.tracking.open);
      return playback.see(back, 10);
    });
    expect([...events, ...playback.see(down, 30)].map(({ kind }) => kind)).toEqual(["ended", "opened"]);
  });
});

describe("a datacenter that the asked agent no longer lists", () => {
  const subject = { kind: "link", between: ["fra", "ams"] } as const;
  const lost = reportOn(withFinding(fra(SERVERS), "forwardingFails", /^$/, { subject }));

  it("ends its page if that agent has seen its removal", () => {
    expect(after(lost, reportOn({ ...fra(SERVERS), removedDatacenters: ["ams"] }))).toEqual([
      "No longer listed",
    ]);
  });

  it("else keeps it, and says what ends it", () => {
    const playback = new Playback();
    const report = reportOn(fra(SERVERS));
    expect(after(lost, report, playback)).toEqual(["unread"]);
    expect(playback.tracking.open.map((each) => textOf(whatEnds(each, report) ?? ""))).toEqual([
      expect.stringContaining("`lanekeeper accept CLUSTER ams`"),
    ]);
  });
});

it("a ring's page that goes away ends nothing", () => {
  const ring = (more: Partial<PoolView>): PoolView => {
    const view = poolOf("lan", { "": "ingester-1 ingester-2" });
    return { ...view, info: { ...view.info, kind: "ring" }, deadInstances: [], ...more };
  };
  const dead = reportOn(withFinding(ring({}), "strayInstance", /2/));

  expect(after(dead, reportOn(ring({})))).toEqual(["Over"]);
  expect(after(dead, reportOn(ring({ unreadRings: [{ role: "compactor", isLost: true }] })))).toEqual([
    "unread",
  ]);
});

describe("a stray agent", () => {
  const withStray = (state: string): PoolView => fra(`${SERVERS} cache-1:${state}`);
  const subject = { kind: "sides", datacenters: ["fra"] } as const;
  const merge = reportOn(withFinding(withStray("alive"), "bridge", /cache/, { subject }));

  it("keeps its incident open while it is listed as failed, and says what ends that", () => {
    const playback = new Playback();
    const failed = reportOn(withStray("failed"));
    expect(after(merge, failed, playback)).toEqual(["unread"]);
    expect(playback.tracking.open.map((each) => textOf(whatEnds(each, failed) ?? ""))).toEqual([
      "Agents still list cache-1 as failed, and keep trying to reconnect. This ends when you force-leave it.",
    ]);
  });

  it("is over once it has left", () => {
    expect(after(merge, reportOn(withStray("left")))).toEqual(["Over"]);
  });
});
