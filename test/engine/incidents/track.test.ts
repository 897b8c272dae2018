import { describe, expect, it } from "vitest";
import { textOf } from "../../../engine/base/message.ts";
import { takeOverIncidents, startTracking } from "../../../engine/incidents/track.ts";
import { incidentSentence, stepOf } from "../../../engine/incidents/words.ts";
import {
  allHidden,
  apiFailure,
  httpRefusal,
  raftOnly,
} from "../../../engine/observe/client/connection/apiProblems.ts";
import { outcomeOf } from "../../../engine/view/report/verdicts.ts";
import { shareOf, type Report } from "../../../engine/view/report/report.ts";
import type { ServerSummary } from "../../../engine/view/pool/raft.ts";
import {
  memberRow,
  type FindingRow,
  type PoolProblem,
  type PoolView,
} from "../../../engine/view/pool/poolView.ts";
import { askedAt, poolOf, withFinding } from "../../webview/overview/scenes.ts";
import { reportOn } from "../view/judged.ts";
import { Playback } from "./playback.ts";

const SERVERS = { fra: "fra-s1 fra-s2 fra-s3", ams: "ams-s1 ams-s2 ams-s3" };
const FRA = askedAt(poolOf("lan", { fra: `${SERVERS.fra} web-1` }), "fra-s1");
const AMS = askedAt(poolOf("lan", { ams: `${SERVERS.ams} web-1` }), "ams-s1");
const WAN = poolOf("wan", SERVERS);
const NOBODY = /^$/;

const outage = (view: PoolView, kind: string, name: string) =>
  withFinding(view, kind, NOBODY, { subject: { kind: "datacenter", name } });
const merge = (view: PoolView, other: string, more: Partial<FindingRow> = {}) =>
  withFinding(view, "pools", /web/, {
    id: other,
    subject: { kind: "sides", datacenters: ["fra", other] },
    ...more,
  });

function led(view: PoolView, more: Partial<ServerSummary> = {}): PoolView {
  const servers = {
    cluster: "fra",
    size: 3,
    running: 3,
    leader: "fra-s1",
    mayFail: 1,
    areFollowersRead: false,
  };
  return { ...view, servers: [{ ...servers, proof: "reached", isAutopilotRead: true, ...more }] };
}

function silent(view: PoolView): PoolView {
  const problem = { kind: "tls", message: "The certificate has expired.", advice: "Renew it." } as const;
  return { ...view, reporters: view.reporters.map((each) => ({ ...each, problem })) };
}

/** The events of each report, which is shown for 100 s. */
function play(...reports: Report[]): string[] {
  const playback = new Playback();
  return reports.map((report) =>
    playback
      .see(report, 100)
      .map(({ kind }) => kind)
      .join(" "),
  );
}

const HEALTHY = reportOn(FRA);
const SERVER_DOWN = reportOn(withFinding(FRA, "serversDown", /s2/));
const NO_LEADER = reportOn(outage(FRA, "noLeader", "fra"));
const QUORUM_LOST = reportOn(withFinding(FRA, "quorumLost", /s[23]/));
const CUT = withFinding(WAN, "wanUnreachable", NOBODY, {
  subject: { kind: "link", between: ["fra", "ams"] },
});

describe("one trouble is one incident", () => {
  it("from a dead server through an outage to its repair", () => {
    expect(play(SERVER_DOWN, NO_LEADER, QUORUM_LOST, SERVER_DOWN, HEALTHY)).toEqual([
      "opened",
      "worsened",
      "changed",
      "changed eased",
      "ended",
    ]);
  });

  it("but a second outage in it is news, and so is a second server", () => {
    expect(play(NO_LEADER, SERVER_DOWN, NO_LEADER)).toEqual(["opened", "changed", "worsened"]);
    expect(play(SERVER_DOWN, reportOn(withFinding(FRA, "serversDown", /s[23]/)))).toEqual([
      "opened",
      "worsened",
    ]);
  });

  it("with one page for two servers that fail together", () => {
    const both = withFinding(withFinding(FRA, "notFollowing", /s2/), "notFollowing", /s3/);
    expect(play(reportOn(both))).toEqual(["opened changed"]);
  });

  it("if failing requests turn out to be elections", () => {
    const views = [
      led(FRA),
      led(FRA, { proof: "failed", failure: "refused" }),
      led(outage(FRA, "repeatedElections", "fra")),
      led(FRA),
    ];
    expect(play(...views.map((view) => reportOn(view)))).toEqual(["", "opened", "worsened", "ended"]);
  });

  it("in the words of the source that has more followers behind", () => {
    const api = withFinding(askedAt(FRA, "fra-s1", "api"), "notFollowing", /s[23]/);
    const events = new Playback().see(reportOn(withFinding(FRA, "notFollowing", /s2/), api), 10);
    expect(events).toMatchObject([{ problem: { names: ["fra-s2", "fra-s3"] } }]);
  });

  it("also if it comes and goes", () => {
    const playback = new Playback();
    const events = [NO_LEADER, HEALTHY, NO_LEADER, HEALTHY].flatMap((report) => playback.see(report, 20));
    expect(events.map(({ kind }) => kind)).toEqual(["opened"]);
  });

  it("and a dead datacenter's silent pool is part of it", () => {
    expect(play(reportOn(FRA, CUT, silent(AMS)), reportOn(FRA, WAN, AMS))).toEqual(["opened", "ended"]);
  });
});

describe("an open incident doesn't swallow", () => {
  const blocked = (view: PoolView) => withFinding(view, "udpBlocked", /web-1/);
  it.each<[string, Report, Report]>([
    [
      "another datacenter's outage",
      reportOn(FRA, outage(AMS, "noLeader", "ams")),
      reportOn(outage(FRA, "noLeader", "fra"), outage(AMS, "noLeader", "ams")),
    ],
    ["an outage at the near end of a cut", reportOn(FRA, CUT), reportOn(outage(FRA, "noLeader", "fra"), CUT)],
    [
      "a server, after a client",
      reportOn(blocked(FRA)),
      reportOn(withFinding(blocked(FRA), "serversDown", /s2/)),
    ],
    ["a namesake elsewhere", reportOn(blocked(FRA), AMS), reportOn(blocked(FRA), blocked(AMS))],
    ["a merge", NO_LEADER, reportOn(merge(outage(FRA, "noLeader", "fra"), "cache"))],
    ["a second merge", reportOn(merge(FRA, "cache")), reportOn(merge(merge(FRA, "cache"), "stage"))],
  ])("%s", (_, first, second) => expect(play(first, second)).toEqual(["opened", "opened"]));
});

it("a server that its datacenter has removed pages nobody, although the WAN pool misses it", () => {
  const subject = { kind: "members", names: ["fra-s4.fra"], datacenters: ["fra"] } as const;
  const wan = withFinding(poolOf("wan", { fra: `${SERVERS.fra} fra-s4:failed` }), "serversDown", /s4/, {
    subject,
  });
  expect(play(reportOn(FRA, wan))).toEqual([""]);
});

it("a server that has left the WAN pool pages only if it goes on running", () => {
  const wan = poolOf("wan", { fra: "fra-s1 fra-s2 fra-s3:left" });
  expect(play(reportOn(FRA, wan), reportOn({ view: FRA, nowMs: FRA.atMs + 60_000 }, wan))).toEqual([
    "",
    "opened",
  ]);
});

it.each([
  ["waits if the asked server", /s1/, [[], ["opened"]]],
  ["doesn't wait if another server", /s2/, [["opened"], []]],
])("a broken path to another datacenter %s was just cut off", (_what, cutOff, expected) => {
  const raftAnswers = [{ from: "", member: "fra-s1", peers: [], proof: { outcome: "reached" } } as const];
  const path = withFinding({ ...FRA, raftAnswers }, "forwardingFails", NOBODY, {
    subject: { kind: "link", between: ["fra", "ams"] },
  });
  const playback = new Playback();
  playback.see(reportOn(withFinding(FRA, "cutOff", cutOff)), 60);

  const openings = (seconds: number) =>
    playback.see(reportOn(path), seconds).flatMap(({ kind }) => (kind === "opened" ? kind : []));
  expect([openings(80), openings(20)]).toEqual(expected);
});

it("what a cut-off server's WAN list says of another datacenter neither leads nor pages, unless it outlasts the cut", () => {
  const raftAnswers = [{ from: "", member: "fra-s1", peers: [], proof: { outcome: "reached" } } as const];
  const lan = { ...askedAt(FRA, "fra-s1", "api"), raftAnswers };
  const wan = withFinding(askedAt(WAN, "fra-s1.fra", "api"), "wanUnreachable", /ams/, {
    subject: { kind: "link", between: ["fra", "ams"] },
  });
  const cut = reportOn(withFinding(lan, "cutOff", /s1/), wan);
  const playback = new Playback();
  const openings = (report: Report, seconds: number) =>
    playback.see(report, seconds).flatMap((event) => (event.kind === "opened" ? event.problem.kind : []));

  expect(cut.problems.map(({ kind }) => kind)).toEqual(["cutOff", "datacenterCut"]);
  expect(openings(cut, 200)).toEqual(["cutOff"]);
  expect(openings(reportOn(lan, wan), 80)).toEqual([]);
  expect(openings(reportOn(lan, wan), 20)).toEqual(["datacenterCut"]);
});

it.each([
  ["serversDown", []],
  ["quorumLost", ["worsened"]],
])("in the minute after the asked server lost its leader, %s brings %j", (kind, expected) => {
  const raftAnswers = [{ from: "", member: "fra-s1", peers: [], proof: { outcome: "reached" } } as const];
  const behind = withFinding({ ...FRA, raftAnswers }, "notFollowing", /s1/);
  const playback = new Playback();
  playback.see(reportOn(behind), 60);

  const events = playback.see(reportOn(withFinding(behind, kind, /s2/)), 60);
  expect(events.map((event) => event.kind).filter((each) => each !== "changed")).toEqual(expected);
});

it.each([
  ["clientsDown", /web/, "fra", "Start it."],
  ["serversDown", /ams-s3/, "ams", "Start it."],
  ["serversDown", /fra-s3/, "fra", "Copy Raft's folder. Start it."],
])(
  "the page for %s (%s in %s) has an earlier incident's warning only if its repair needs it",
  (kind, who, name, step) => {
    const warning = [{ text: "Copy Raft's folder.", caution: "urgent" }] as const;
    const risk = withFinding(FRA, "replacedData", NOBODY, {
      subject: { kind: "datacenter", name: "fra" },
      brief: { names: [], failed: [], step: warning },
    });
    const trouble = { subject: { kind: "datacenter", name }, firstStep: "Start it." } as const;
    const both =
      name === "fra"
        ? reportOn(withFinding(risk, kind, who, trouble))
        : reportOn(risk, WAN, withFinding(AMS, kind, who, trouble));

    const problem = both.problems.find((each) => each.kind === kind);
    expect(problem && textOf(stepOf(problem, both))).toBe(step);
  },
);

it("a merge opens at once, and a passing error or a warning never", () => {
  const playback = new Playback();
  const perhaps = reportOn(withFinding(FRA, "udpBlocked", /web/, { certainty: "possible" }));
  expect([...playback.see(SERVER_DOWN, 4), ...playback.see(perhaps, 600)]).toEqual([]);
  expect(playback.see(reportOn(merge(FRA, "cache")), 1)).toMatchObject([{ kind: "opened" }]);
});

it("a merge where minutes count opens while it is only possible", () => {
  const brief = { names: [], step: [{ text: "Copy Raft's folder.", caution: "urgent" }] } as const;
  expect(play(reportOn(merge(FRA, "fra", { certainty: "possible", brief })))).toEqual(["opened"]);
});

it("a merge of Rafts isn't over when its finding names the other side's servers instead", () => {
  const brief = { names: [], step: [{ text: "Copy Raft's folder.", caution: "urgent" }] } as const;
  const subject = { kind: "sides", datacenters: ["fra"] } as const;
  const naming = (name: RegExp) =>
    reportOn(withFinding(FRA, "raft", name, { certainty: "possible", brief, subject }));
  const playback = new Playback();
  expect(playback.see(naming(/s1/), 1)).toMatchObject([{ kind: "opened" }]);
  expect(playback.see(naming(/s2|s3/), 600).filter(({ kind }) => kind === "ended")).toEqual([]);
});

it("replaced data is neither told again nor over when an outage begins or ends beside it", () => {
  const replaced = outage(FRA, "replacedData", "fra");
  const withOutage = reportOn(outage(replaced, "noLeader", "fra"));
  const playback = new Playback();
  const events = [reportOn(replaced), withOutage, reportOn(replaced)]
    .flatMap((report) => playback.see(report, 100))
    .filter(({ incident }) => incident.topic === "nearMerge");
  expect(events.map(({ kind }) => kind)).toEqual(["opened"]);
});

describe("an incident ends only on evidence", () => {
  const stalled = reportOn(led(outage(FRA, "commitsStalled", "fra")));

  it.each<[string, PoolView]>([
    ["Autopilot", led(FRA, { isAutopilotRead: false })],
    ["the request to the leader", led(FRA, { proof: "unchecked" })],
    ["Raft", FRA],
  ])("not while %s is unread", (_, view) => {
    expect(play(stalled, reportOn(view), reportOn(led(FRA)))).toEqual(["opened", "unread", "ended"]);
  });

  it("not while its datacenter is unread or unlisted, unless its servers have left the federation", () => {
    const down = reportOn(FRA, WAN, withFinding(AMS, "serversDown", /s2/));
    const alone = reportOn(FRA, poolOf("wan", { fra: SERVERS.fra }));
    const left = poolOf("wan", { ...SERVERS, ams: "ams-s1:left ams-s2:left ams-s3:left" });
    left.columns.stateSinceMs.fill(0);
    const retired = reportOn(FRA, left);
    expect(play(down, HEALTHY, reportOn(FRA, WAN), alone, retired)).toEqual([
      "opened",
      "unread",
      "",
      "",
      "ended",
    ]);
  });

  it("not because the slow member has died", () => {
    const died = poolOf("lan", { fra: `${SERVERS.fra} web-1:failed` });
    expect(play(reportOn(withFinding(FRA, "slowMember", /web/)), reportOn(died))).toEqual(["opened", ""]);
  });

  it("and repeats its name, with the servers that are back", () => {
    const playback = new Playback();
    playback.see(NO_LEADER, 90);
    playback.see(QUORUM_LOST, 90);
    expect(playback.see(HEALTHY, 31).map((event) => textOf(incidentSentence(event, HEALTHY)))).toEqual([
      "Over: Quorum lost in fra. fra-s2 and fra-s3 are back.",
    ]);
  });

  it("also after a restart, which doesn't open it again", () => {
    const playback = new Playback();
    playback.see(NO_LEADER, 10);
    playback.tracking = takeOverIncidents(startTracking("watch"), playback.tracking.open);
    expect([...playback.see(HEALTHY, 60), ...playback.see(NO_LEADER, 60)]).toEqual([]);
    expect(playback.see(HEALTHY, 31)).toMatchObject([{ kind: "ended" }]);
  });
});

describe("a watch that loses its API", () => {
  const api = askedAt(led(FRA), "fra-s1", "api");
  const lost = reportOn(FRA, silent(api));

  it("says so once, with the reason, and isn't well", () => {
    expect(new Playback().see(lost, 600).map((event) => textOf(incidentSentence(event, lost)))).toEqual([
      expect.stringMatching(/may miss an outage.*certificate has expired.*Renew it/),
    ]);
    expect(outcomeOf(shareOf(lost, FRA))).toBe("unknown");
  });

  it("goes on by gossip, and says when that is gone too", () => {
    const down = reportOn(withFinding(FRA, "serversDown", /s2/), silent(api));
    expect(play(lost, down, reportOn(silent(FRA), silent(api)), reportOn(led(FRA), api))).toEqual([
      "opened",
      "opened",
      "unread worsened",
      "ended ended",
    ]);
  });

  it("says that the API is back, although another source is still lost", () => {
    const reports = [api, silent(api), api].map((each) =>
      reportOn(FRA, each, { view: AMS, isFailing: true }),
    );
    expect(play(...reports)).toEqual(["opened", "opened", "ended"]);
  });

  it("gives an outage its own incident and end, if the API was lost long before", () => {
    const blind = reportOn(FRA, silent(api));
    const down = reportOn(outage(FRA, "quorumLost", "fra"), silent(api));
    expect(play(blind, down)).toEqual(["opened", "worsened"]);
    expect(play(blind, blind, down, reportOn(led(FRA), silent(api)))).toEqual([
      "opened",
      "",
      "opened",
      "ended",
    ]);
  });

  it("pages once for sources that it loses together, in the same way", () => {
    expect(play(reportOn(FRA, silent(api), silent(AMS)))).toEqual(["opened changed"]);
  });
});

describe("beside gossip, an API that has never given its members", () => {
  const URL = "https://10.1.0.1:8501";
  const refusing = (view: PoolView, address: string, problem: PoolProblem): PoolView => ({
    ...view,
    problems: [raftOnly(address)],
    reporters: view.reporters.map((each) => ({ ...each, address, problem })),
  });
  const atStart = (problem: PoolProblem): Report => {
    const { ip, address } = memberRow(FRA, 0);
    const empty = { ...askedAt(FRA, "fra-s1", "api"), count: 0 };
    const api = refusing(empty, URL, problem);
    return reportOn(led(FRA), {
      ...api,
      reporters: api.reporters.map((each) => ({ ...each, member: undefined })),
      raftAnswers: [{ from: URL, leader: address, peers: [], apiHost: ip }],
    });
  };
  const DELETED = httpRefusal(URL, "/v1/agent/members", 403, "ACL not found");

  it.each([
    ["token refused by", DELETED],
    ["no answer from", apiFailure(URL, "timeout", "")],
  ])("is a problem with its cause and advice: %s", (label, problem) => {
    const { problems, detail, step } = atStart(problem);
    expect(problems.map((each) => [each.status, textOf(each.label)])).toEqual([
      ["unchecked", `${label} ${FRA.info.name}`],
    ]);
    expect(textOf(detail)).toContain(textOf(problem.message));
    expect(step[0]?.text).toEqual(problem.advice);
  });

  it("is no problem if it was given no token", () => {
    expect(atStart(allHidden(URL)).problems).toEqual([]);
  });

  it.each([URL, "https://10.1.0.2:8501"])("neither ends nor repeats the page about %s", (address) => {
    const api = askedAt(led(FRA), "fra-s1", "api");
    const playback = new Playback();
    const kinds = (report: Report) => playback.see(report, 600).map(({ kind }) => kind);
    expect(kinds(reportOn(FRA, refusing(api, address, DELETED)))).toEqual(["opened"]);

    playback.tracking = takeOverIncidents(startTracking("watch"), playback.tracking.open);
    expect(kinds(atStart(DELETED))).toEqual(["changed"]);
    expect(kinds(reportOn(led(FRA), api))).toEqual(["ended"]);
  });
});

it("a token that never showed all members is a limit, and one that stops doing so is a loss", () => {
  const filtered = reportOn({
    ...FRA,
    reporters: FRA.reporters.map((each) => ({ ...each, partial: "ACLs" })),
  });
  expect(play(filtered, HEALTHY, filtered)).toEqual(["", "", "opened"]);
});

it("gives a lost source's incident the name of its cause, and one end", () => {
  const lost = reportOn(FRA, WAN, silent(AMS));
  const subject = { kind: "datacenter", name: "ams" } as const;
  const dead = reportOn(FRA, withFinding(WAN, "wanUnreachable", NOBODY, { subject }), silent(AMS));
  expect(play(lost, dead, reportOn(FRA, WAN, AMS))).toEqual(["opened", "worsened", "ended"]);
});
