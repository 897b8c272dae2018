import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { liveAmong } from "../../../../engine/view/report/places.ts";
import { toCheckVerdict, toObserveCode } from "../../../../engine/view/report/verdicts.ts";
import { findingsIn } from "../../../../engine/view/report/report.ts";
import { uncheckedBy } from "../../../../engine/view/report/unchecked.ts";
import { rpcAddressOf } from "../../../../engine/view/members/role.ts";
import { countStates, memberName, memberRow, stateCode } from "../../../../engine/view/pool/poolView.ts";
import type { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import { askedAt, namesakeOf, poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { findingOutcome, reportOn, wholeOf } from "../../view/judged.ts";

const EAST = poolOf("lan", { east: "east-s1 east-s2 east-c1" });
const WAN = poolOf("wan", { east: "east-s1 east-s2", west: "west-s1:failed west-s2:failed" });

function names({ view }: WholeCluster): string {
  return Array.from({ length: view.count }, (_, id) => memberName(view, id)).join(" ");
}

it("counts the dead servers of another datacenter, and its own servers once", () => {
  const whole = wholeOf(EAST, WAN);
  expect(names(whole)).toBe("east-s1 east-s2 east-c1 west-s1.west west-s2.west");
  expect(countStates(whole.view)).toMatchObject({ alive: 3, failed: 2 });
  expect(findingOutcome(makeReport({ cluster: whole }))).toBe("trouble");
  expect(memberRow(whole.view, 4)).toEqual({ ...memberRow(WAN, 3), id: 4 });
  expect(whole.placeOf(4)).toEqual({ view: WAN, id: 3 });
  expect([1, 3].map((id) => whole.rowOf({ view: WAN, id }))).toEqual([1, 4]);
});

it("takes one cut-off client for no split, although another member is suspected", () => {
  const view = askedAt(poolOf("lan", { east: "east-s1 east-s2 east-c1:suspect east-c2:failed" }), "east-s1");
  const [alive, failed] = [stateCode("alive"), stateCode("failed")];
  const ofClient = { member: 3, address: "east-c2", states: Uint8Array.of(failed, failed, alive, alive) };
  const reporters = view.reporters.flatMap((each) => [each, { ...each, ...ofClient }]);
  const { problems, explained } = reportOn({ ...view, reporters });

  const kinds = [...problems, ...explained].map(({ kind }) => kind);
  expect([kinds.includes("oneApart"), kinds.includes("disagreement")]).toEqual([true, false]);
});

it("takes a server from its own LAN pool, if that is observed too", () => {
  const west = poolOf("lan", { west: "west-s1:failed west-s2:failed west-c1" });
  expect(names(wholeOf(EAST, WAN, west))).toBe("east-s1 east-s2 east-c1 west-s1 west-s2 west-c1");
});

it("shows a server that is down in the WAN pool only, and knows that it runs", () => {
  const wan = poolOf("wan", { east: "east-s1 east-s2:failed" });
  const whole = wholeOf(EAST, wan);
  expect(names(whole)).toBe("east-s1 east-s2 east-c1");
  expect(reportOn(EAST, wan)).toMatchObject({
    status: "error",
    problems: [{ kind: "offWan", names: ["east-s2"] }],
  });
  expect(whole.otherPlaces({ view: wan, id: 1 })).toEqual([{ view: EAST, id: 1 }]);
});

it.each([
  ["leaving", "clear"],
  ["left", "trouble"],
])("is, with a running server that the WAN pool lists as %s, %s", (state, outcome) => {
  expect(findingOutcome(reportOn(EAST, poolOf("wan", { east: `east-s1 east-s2:${state}` })))).toBe(outcome);
});

it("counts a server once that failed before observing began, and so has no tags", () => {
  const lan = poolOf("lan", { east: "east-s1", "": "old:failed" });
  lan.columns.ip[1] = 0;
  const wan = poolOf("wan", { east: "east-s1 old:failed" });
  expect(names(wholeOf(lan, wan))).toBe("east-s1 old");
});

it.each(["failed", "left"])(
  "fills in what gossip has forgotten from an API that lists the member as %s",
  (state) => {
    const guest = poolOf("lan", { east: "east-s1", "": "east-c1:failed" });
    guest.columns.ip[1] = guest.columns.port[1] = guest.columns.tags[1] = 0;
    const api = askedAt(poolOf("lan", { east: `east-s1 east-c1:${state}` }), "east-s1", "api");

    const { view } = wholeOf(guest, api);
    expect(memberRow(view, 1)).toEqual({ ...memberRow(api, 1), state: "failed" });
    expect(memberRow(guest, 1)).not.toEqual(memberRow(view, 1));
  },
);

it("keeps servers of one name apart if their node ids differ", () => {
  expect(wholeOf(EAST, namesakeOf(poolOf("wan", { east: "east-s1" }))).view.count).toBe(4);
});

it("has each finding once, but drops none that names other members or is surer", () => {
  const lan = withFinding(EAST, "slowMember", /east-s1/);
  const kept = (name: RegExp, certainty: "likely" | "certain" = "likely"): string[] =>
    findingsIn(reportOn(lan, withFinding(WAN, "slowMember", name, { certainty }))).map(
      (finding) => `${finding.members.join()} ${finding.certainty}`,
    );
  expect(kept(/east-s1/)).toEqual(["east-s1 likely"]);
  expect(kept(/east-s2/)).toEqual(["east-s1 likely", "east-s2 likely"]);
  expect(kept(/-s1/)).toEqual(["east-s1,west-s1.west likely"]);
  expect(kept(/east-s1/, "certain")).toEqual(["east-s1 certain"]);

  const wan = withFinding(WAN, "wanUnreachable", /west/);
  const whole = wholeOf(EAST, wan);
  expect(whole.view.findings.map(({ members }) => members)).toEqual([[3, 4]]);
  expect(whole.view.findings.map((each) => whole.sourceOf(each))).toEqual([
    { view: wan, finding: wan.findings[0], shown: whole.view.findings[0] },
  ]);
});

it("isn't well while its WAN pool doesn't answer, or its API has a finding", () => {
  const wan = poolOf("wan", { east: "east-s1", west: "west-s1" });
  expect(findingOutcome(reportOn(EAST, wan))).toBe("clear");
  expect(findingOutcome(reportOn(EAST, { view: wan, isFailing: true }))).toBe("unknown");
  const api = withFinding(askedAt(EAST, "east-s1", "api"), "quorumLost", /^$/);
  expect(findingOutcome(reportOn(EAST, api))).toBe("trouble");
});

it("keeps its column of names while no member is added, so that they aren't sorted again", () => {
  const { name } = wholeOf(EAST, WAN).view.columns;
  expect(wholeOf(EAST, structuredClone(WAN)).view.columns.name).toBe(name);
  expect(names(wholeOf(EAST, poolOf("wan", { east: "east-s1 east-s2", north: "n-s1 n-s2" })))).toContain(
    "n-s2.north",
  );
});

it("lets only a datacenter's own LAN pool count its servers, from whichever pool it is seen", () => {
  const lan = withFinding(
    poolOf("lan", { east: "east-s1:failed east-s2 east-s3:left" }),
    "quorumLost",
    /s[13]/,
  );
  const wan = withFinding(poolOf("wan", { east: "east-s1 east-s2 east-s3:failed" }), "serversDown", /s3/);
  for (const cluster of [wholeOf(lan, wan), wholeOf(wan, lan)]) {
    const { view } = cluster;
    const report = makeReport({ cluster });
    expect(countStates(view)).toMatchObject({ alive: 1, failed: 1, left: 1 });
    expect(findingsIn(report).map(({ kind }) => kind)).toEqual(["quorumLost"]);
    expect(report.problems[0]?.tone).toBe("outage");
  }
});

it("is well after a separation, although each pool lists the other's members as left", () => {
  const east = poolOf("lan", { east: "east-s1", cache: "cache-1:left" });
  const cache = poolOf("lan", { east: "east-s1:left", cache: "cache-1" });
  const cluster = wholeOf(east, { ...cache, info: { ...cache.info, id: "cache" } });
  const { view } = cluster;
  const report = makeReport({ cluster });
  expect([view.count, countStates(view).alive, findingOutcome(report)]).toEqual([2, 2, "clear"]);
});

it("takes the WAN pool's word once a LAN pool is silent, and calls none of its clients alive", () => {
  const wan = withFinding(
    poolOf("wan", { east: "east-s1:failed east-s2:failed", west: "west-s1" }),
    "wanUnreachable",
    /east/,
  );
  const cluster = wholeOf({ view: EAST, isFailing: true }, wan);
  const { view } = cluster;
  const report = makeReport({ cluster });
  expect(countStates(view)).toMatchObject({ alive: 1, failed: 2, unknown: 1 });
  expect([findingOutcome(report), report.problems[0]?.tone]).toEqual(["trouble", "outage"]);
});

it("tells members of one name in two datacenters apart", () => {
  const whole = wholeOf(poolOf("lan", { east: "web-1" }), poolOf("lan", { west: "web-1:failed web-2" }));
  expect(makeReport({ cluster: whole }).problems).toMatchObject([{ kind: "failed", names: ["web-1.west"] }]);
});

it("says at once that another datacenter has no leader, before a failed client", () => {
  const servers = [
    { cluster: "west", size: 1, running: 1, leader: "", mayFail: undefined, areFollowersRead: true },
  ];
  const report = reportOn(EAST, { ...poolOf("lan", { west: "west-s1 west-c1:failed" }), servers });
  expect(report.problems.map(({ kind }) => kind)).toEqual(["election", "failed"]);
});

it("doesn't take its own leader for that of another datacenter", () => {
  const servers = [
    { cluster: "east", size: 2, running: 2, leader: "east-s1", mayFail: 0, areFollowersRead: true },
  ];
  const { survey } = reportOn(
    { ...EAST, servers },
    poolOf("wan", { east: "east-s1 east-s2", west: "west-s1" }),
  );
  expect(textOf(uncheckedBy(survey).sentence)).toContain("Raft's leader in west (");
});

it("asks no longer whether groups are one pool, once another pool shows their merge", () => {
  const census = { by: [], groups: [], question: { id: "q", sentence: "", sides: ["a", "b"], caution: "" } };
  const wan = { ...poolOf("wan", { east: "east-s1 east-s2" }), census };
  const kinds = [EAST, withFinding(EAST, "raft", /s2/)].map((lan) =>
    reportOn(lan, wan).problems.map(({ kind }) => kind),
  );
  expect(kinds).toEqual([["question"], ["raft"]]);
});

it.each([
  ["raft", "likely", "pools", 1],
  ["raft", "likely", "raft", 1],
  ["raft", "possible", "raft", 2],
  ["pools", "certain", "raft", 2],
] as const)(
  "joins a LAN pool's merge (%s, %s) and the WAN pool's (%s) to %i",
  (kind, certainty, ofWan, count) => {
    const lan = withFinding(EAST, kind, /s2/, { certainty });
    const wan = withFinding(poolOf("wan", { east: "east-s1 east-s2" }), ofWan, /s2/, {
      certainty: "certain",
    });
    expect(findingsIn(reportOn(lan, wan))).toHaveLength(count);
  },
);

it.each([
  ["east-s1 stray-s1:left", "stray-s1 has left the LAN pool, but is still in the WAN pool."],
  ["east-s1", "One pool?"],
])("asks the WAN pool's question about one server, unless that has left: %s", (lan, sentence) => {
  const sides = ["east-*", "stray-*"];
  const groups = sides.map((selector, id) => ({
    selector,
    label: "",
    members: 1,
    ids: [id],
    description: "",
  }));
  const census = { by: ["name"], groups, question: { id: "q", sentence: "One pool?", sides, caution: "" } };
  const wan = { ...poolOf("wan", { east: "east-s1 stray-s1" }), census };

  const report = reportOn(poolOf("lan", { east: lan }), wan);
  expect(findingOutcome(report)).toBe("unknown");
  expect(report.problems.map((reason) => textOf(reason.sentence))).toContain(sentence);
});

it.each([
  ["has lost", "east-s1 east-s2:failed"],
  ["has never listed", "east-s1"],
])("takes a running server that the WAN pool %s for one error, with an alarm", (_, east) => {
  const subject = { kind: "datacenter", name: "east" } as const;
  const wan = withFinding(poolOf("wan", { east }), "serversDown", /s2/, { subject });
  const report = reportOn(EAST, wan);

  const finding = { id: wan.findings[0]?.id, kind: "wanUnreachable" };
  expect(report.problems).toMatchObject([{ check: "wan", names: ["east-s2"], live: { finding } }]);
  expect([toCheckVerdict(report), toObserveCode(report, { alarmOn: "trouble" })]).toEqual(["problem", 4]);
});

it("gives a dead server one finding, and both of its pools a share in it", () => {
  const servers = { east: "east-s1 east-s2:failed east-s3" };
  const lan = withFinding(poolOf("lan", servers), "serversDown", /s2/);
  const report = reportOn(lan, withFinding(poolOf("wan", servers), "serversDown", /s2/));
  expect(liveAmong(report.problems).map(({ live }) => live.view)).toEqual([lan]);
  expect([...report.shares.values()].map(({ status }) => status)).toEqual(["error", "error"]);
});

it("isn't well while a server of another datacenter is leaving, and no longer in its Raft", () => {
  const wan = poolOf("wan", { east: "east-s1 east-s2", west: "west-s1 west-s2:leaving" });
  const outcomeWith = (...ids: number[]): string => {
    const peers = ids.map((id) => ({
      id: "",
      node: "",
      address: rpcAddressOf(wan, id),
      voter: true,
      leader: false,
    }));
    return findingOutcome(
      reportOn(EAST, { ...wan, raftAnswers: [{ from: "", peers, forwardedTo: "west" }] }),
    );
  };
  expect([outcomeWith(2), outcomeWith(2, 3)]).toEqual(["unknown", "clear"]);
});

it("has one problem for a datacenter that two pools find without a leader", () => {
  const subject = { kind: "datacenter", name: "west" } as const;
  const wan = poolOf("wan", { east: "east-s1 east-s2", west: "west-s1" });
  const { problems } = reportOn(
    withFinding(EAST, "noLeader", /^$/, { subject, id: "by address" }),
    withFinding(wan, "noLeader", /^$/, { subject, id: "by name" }),
  );
  expect(problems).toMatchObject([{ subject, tone: "outage" }]);
});

it("doesn't give the typed address to a command about another datacenter", () => {
  const brief = { names: [], step: [{ text: "", commands: ["recover"], needsSource: true }] } as const;
  const west = withFinding(poolOf("lan", { west: "west-s1 west-s2:failed" }), "quorumLost", /s2/, { brief });
  const commands = [wholeOf(EAST, west), wholeOf(west, EAST)].map((cluster) =>
    textOf(makeReport({ cluster }, { source: "TYPED" }).step[0]?.commands?.[0] ?? ""),
  );
  expect(commands).toEqual(["recover URL_OF_A_SERVER_IN_west", "recover TYPED"]);
});

it("lets no second list of the WAN pool count the servers of a datacenter that is known to be down", () => {
  const subject = { kind: "datacenter", name: "west" } as const;
  const lagging = withFinding({ ...WAN, info: { ...WAN.info, id: "api" } }, "quorumLost", /west-s1/, {
    subject,
  });
  const report = reportOn(EAST, lagging, withFinding(WAN, "wanUnreachable", /west/, { subject }));
  expect(findingsIn(report).map(({ kind }) => kind)).toEqual(["wanUnreachable"]);
});

it("keeps one headline while a datacenter that doesn't answer may be cut off", () => {
  const west = {
    cluster: "west",
    size: 1,
    running: 1,
    gone: [],
    leader: undefined,
    mayHaveLeader: false,
    mayFail: undefined,
    areFollowersRead: false,
  };
  const east = { ...EAST, servers: [{ ...west, proof: "failed" as const, failure: "No path." }] };
  const wan = poolOf("wan", { east: "east-s1 east-s2", west: "west-s1" });
  const doubt = { certainty: "possible", subject: { kind: "datacenter", name: "west" } } as const;

  for (const each of [wan, withFinding(wan, "wanUnreachable", /west/, doubt)])
    expect(textOf(reportOn(east, each).headline)).toBe(
      "Can't tell whether west is healthy: it doesn't answer",
    );
});

it("says of three datacenters that not all links between them were pinged", () => {
  const servers = { ams: "ams-s1", fra: "fra-s1", nyc: "nyc-s1" };
  const lanOf = (cluster: keyof typeof servers) => ({
    ...poolOf("lan", { [cluster]: servers[cluster] }),
    servers: [{ cluster, size: 1, running: 1, leader: servers[cluster], mayFail: 0, areFollowersRead: true }],
  });
  const headlineWith = (passing: number) => {
    const wan = { ...poolOf("wan", servers), links: { all: 3, passing, failing: 0 } };
    const { status, headline } = reportOn(lanOf("ams"), lanOf("fra"), lanOf("nyc"), wan);
    return [status, textOf(headline).includes("not all links")];
  };
  expect([0, 2, 3].map(headlineWith)).toEqual([
    ["ok", true],
    ["ok", true],
    ["ok", false],
  ]);
});

it("leaves it to a guest to say whether a member flaps, if the guest saw it come back", () => {
  const guest = poolOf("lan", { east: "east-s1 east-s2 east-c1" });
  const api = withFinding(askedAt(EAST, "east-s1", "api"), "flapping", /c1/);
  expect(findingsIn(reportOn(guest, api))).toHaveLength(1);

  guest.columns.returnedAtMs[2] = guest.atMs - 50_000;
  expect(findingsIn(reportOn(guest, api))).toEqual([]);
});

it("counts the members of a pool that is only listed, and only mentions its failed clients", () => {
  const wan = poolOf("wan", { east: "east-s1 east-s2", west: "west-s1" });
  const west = withFinding(poolOf("lan", { west: "west-s1 west-c1 west-c2:failed" }), "flapping", /c1/);
  const listed = { ...west, info: { ...west.info, isOnlyListed: true } } as const;
  const [report, counted, unread] = [
    reportOn(EAST, wan, listed),
    reportOn(EAST, wan, west),
    reportOn(EAST, wan),
  ];

  expect(countStates(wholeOf(EAST, wan, listed).view)).toEqual(countStates(wholeOf(EAST, wan, west).view));
  expect([report.survey.alive, counted.survey.alive, unread.survey.alive]).toEqual([5, 5, 3]);
  expect([report.problems, report.status]).toEqual([unread.problems, unread.status]);
  expect(textOf(report.backgroundLines.federated)).toBe(
    "Failed clients of west: west-c2. They count only with --federation.",
  );
});

it("still finds a dead server of a datacenter whose pool is only listed", () => {
  const west = poolOf("lan", { west: "west-s1:failed west-s2:failed west-c1" });
  const report = reportOn(EAST, WAN, { ...west, info: { ...west.info, isOnlyListed: true } });
  const said = ({ problems }: typeof report) => problems.map(({ sentence }) => textOf(sentence));
  expect([findingOutcome(report), said(report)]).toEqual(["trouble", said(reportOn(EAST, WAN))]);
});
