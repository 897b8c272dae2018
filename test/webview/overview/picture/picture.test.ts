import { describe, expect, it } from "vitest";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { ORIGINS } from "../../../../engine/view/pool/columns.ts";
import { furtherProblems } from "../../../../webview/overview/report/banner.ts";
import type { Subject } from "../../../../engine/view/kinds/subject.ts";
import type { Coordinate, PoolView } from "../../../../engine/view/pool/poolView.ts";
import { kindOf } from "../../../../webview/overview/report/checkMarks.ts";
import { linkDetails } from "../../../../webview/overview/picture/details.ts";
import { dotOf, dotText, notableDots, prefixLength } from "../../../../webview/overview/picture/dots.ts";
import { textOf } from "../../../../webview/l10n.ts";
import { pageHints } from "../../../../webview/overview/hints.ts";
import { sidesOf } from "../../../../webview/overview/picture/links.ts";
import { countsText, pictureOf } from "../../../../webview/overview/picture/picture.ts";
import { LinkRoundTrips } from "../../../../webview/overview/picture/roundTrips.ts";
import { startCluster } from "../../../outputs/testCluster.ts";
import { SAMPLE_MS } from "../../samplePool.ts";
import { askedAt, idsOf, numbered, poolOf, withFinding, withMerge, withSplit } from "../scenes.ts";
import { wholeOf } from "../../../engine/view/judged.ts";
import { refutedIn } from "../../../engine/view/toldEvents.ts";

/** The picture as lines of text. */
function read(...pools: Parameters<typeof wholeOf>) {
  const cluster = wholeOf(...pools);
  const report = makeReport({ cluster }, pageHints(cluster));
  const picture = pictureOf(cluster, report);
  return {
    picture,
    report,
    headline: `${kindOf(report)}: ${textOf(report.headline)}`,
    cards: picture.cards.map((card) => `${card.title}: ${countsText(card)}`),
    links: picture.links.map(({ from, to, kind, detail }) =>
      `${from.title} ${to.title} ${kind} ${detail}`.trim(),
    ),
    dots: picture.cards.flatMap(({ dots }) => dots.map((dot) => `${dot.name}: ${dotText(dot, SAMPLE_MS)}`)),
  };
}

const EAST = poolOf("lan", { east: "east-s1 east-c1 east-c2" });
const WAN = poolOf("wan", { east: "east-s1", west: "west-s1" });

it("rings a member of a crowd for a minute after its suspicion, and leaves it in its place", () => {
  const view = poolOf("lan", { east: `east-s1 ${numbered("east-c", 50)}` });
  const cardsAfter = (ms: number) => {
    const cluster = wholeOf({ view, nowMs: SAMPLE_MS + ms });
    return pictureOf(cluster, makeReport({ cluster }), undefined, refutedIn(cluster, "east-c7", "east-s1"))
      .cards;
  };

  expect(cardsAfter(0).map(({ crowd }) => crowd)).toEqual([read(view).picture.cards[0]?.crowd]);
  expect(cardsAfter(0).map((card) => dotText(dotOf(card, 7), SAMPLE_MS))).toEqual([
    expect.stringMatching(/^alive, suspected by east-s1 at [\d:]+, refuted 2 s later$/),
  ]);
  expect([0, 60_000].flatMap(cardsAfter).map((card) => dotOf(card, 7).halo)).toEqual(["over", undefined]);
});

it.each([
  ["fra-s1 fra-web-1", 4],
  ["fra-s1 web-1", 0],
  ["fra-1 fra-2", 0],
  ["frank-1 frank-2", 0],
])("drops the datacenter from the names %s only if all have it, and a word remains", (names, length) => {
  const { cards } = read(poolOf("lan", { fra: names })).picture;
  expect(cards.map(({ title, dots }) => prefixLength(title, dots))).toEqual([length]);
});

it("draws pools that never joined as two boxes", () => {
  const datacenters = [{ name: "east", servers: 3, clients: 2 }];
  const { cluster, runtime } = startCluster({ product: "consul", datacenters, seed: 1 });
  cluster.inject({ fault: { kind: "separate", targets: ["east-client-1", "east-client-2"] } });
  runtime.run(40_000);

  const [pool] = cluster.pools.values();
  expect(pool && read(pool.snapshot()).links).toEqual([expect.stringContaining("neither lists the other")]);
});

describe("a federation", () => {
  it("marks the links of a datacenter that loses packets", () => {
    const wan = withFinding(WAN, "packetLoss", /west/, { subject: { kind: "datacenter", name: "west" } });
    expect(read(EAST, wan).picture.links).toMatchObject([{ label: "packet loss" }]);
  });

  it("is one picture of its LAN and WAN pools, in which each server appears once", () => {
    for (const pools of [
      [EAST, WAN],
      [WAN, EAST],
    ] as const)
      expect(read(pools[0], pools[1])).toMatchObject({
        headline: "question: Gossip in east is healthy; the leader wasn't checked",
        cards: ["east: 1 server · 2 clients", "west: 1 server · only servers seen"],
        links: ["east west well"],
      });
  });

  it("has no healthy link to a datacenter whose only server has failed", () => {
    const wan = poolOf("wan", { east: "east-s1", west: "west-s1:failed" });
    expect(read(EAST, wan)).toMatchObject({
      headline: "degraded: west-s1 (10.1.0.1) is down",
      links: ["east west question"],
    });
    expect(read(EAST, withFinding(wan, "wanUnreachable", /west/)).links).toEqual(["east west broken"]);
  });

  it.each<[Subject, string, string]>([
    [{ kind: "datacenter", name: "west" }, "outage", "broken"],
    [{ kind: "link", between: ["east", "west"] }, "doubt", "question"],
  ])("colours only what is cut off: %o", (subject, west, third) => {
    const wan = poolOf("wan", { east: "east-s1", north: "north-s1", west: "west-s1:failed" });
    const { picture, links } = read(EAST, withFinding(wan, "wanUnreachable", /west/, { subject }));
    expect(picture.cards.map(({ tone }) => tone)).toEqual(["well", "well", west]);
    expect(links).toEqual(["east north well", "east west broken", `north west ${third}`]);
  });

  it("draws a cut between two other datacenters, marks none of their servers, and calls only a pinged link good", () => {
    const servers = poolOf("wan", { east: "east-s1", north: "north-s1", west: "west-s1" });
    const wan: PoolView = { ...servers, passingLinks: [["north", "east"]] };
    const subject = { kind: "link", between: ["north", "west"] } as const;
    const { links, dots } = read(EAST, withFinding(wan, "wanUnreachable", /west/, { subject }));
    expect(links).toEqual(["east north well", "east west question", "north west broken"]);
    expect(dots).toContain("west-s1: server, alive");
  });

  it("has nothing green or failed in a datacenter that is cut off, whether its own pool is read or not", () => {
    const subject = { kind: "datacenter", name: "west" } as const;
    const wan = poolOf("wan", { east: "east-s1", west: "west-s1:failed west-s2" });
    const cut = withFinding(wan, "wanUnreachable", /west/, { subject });
    const west = poolOf("lan", { west: "west-s1 west-s2 west-c1:failed" });

    expect(read(EAST, cut).cards).toEqual(["east: 1 server · 2 clients", "west: unreachable · 2 members"]);
    expect(read(EAST, west, cut).dots.slice(3)).toEqual([
      "west-s1: server, cut off",
      "west-s2: server, cut off",
      "west-c1: failed 6 s",
    ]);
  });

  it("has no green server in a LAN pool that has fallen silent, though the WAN pool still lists it", () => {
    expect(read({ view: EAST, isFailing: true }, WAN).dots).toEqual([
      "east-s1: server, unknown",
      "east-c1: unknown",
      "east-c2: unknown",
      "west-s1: server, alive",
    ]);
  });

  it("says who misses whom on a link, and which end wasn't asked", () => {
    const wan = askedAt(poolOf("wan", { east: "east-s1", west: "west-s1:failed west-s2" }), "east-s1.east");
    expect(read(EAST, wan).picture.links.flatMap((link) => linkDetails(link).accounts)).toEqual([
      expect.stringContaining("east-s1.east: 1 of 2 alive in west"),
      "Lanekeeper has no current member list from west.",
    ]);
  });

  it("begins a broken link's details with the evidence, or else with the problem", () => {
    const subject = { kind: "link", between: ["east", "west"] } as const;
    const reasonsFor = (evidence: readonly string[]) =>
      read(EAST, withFinding(WAN, "wanUnreachable", /west/, { subject, evidence })).picture.links.flatMap(
        (link) => linkDetails(link).reasons?.map((each) => textOf(each)),
      );
    expect(reasonsFor(["6 pings got no answer."])).toEqual(["6 pings got no answer."]);
    expect(reasonsFor([])).toEqual(["A finding of the kind wanUnreachable."]);
    expect(read(EAST, WAN).picture.links.flatMap((link) => linkDetails(link).reasons)).toEqual([]);
  });

  it("shows an outage within a datacenter on its box, not on its link, and only once", () => {
    const wan = poolOf("wan", { east: "east-s1", west: "west-s1 west-s2:failed west-s3:failed" });
    const lost = withFinding(withFinding(wan, "quorumLost", /s[23]/), "noLeader", /west/);
    const { picture, links, report } = read(withFinding(EAST, "flapping", /c2/), lost);
    expect(links).toEqual(["east west well"]);
    expect(picture.cards.map(({ tone }) => tone)).toEqual(["trouble", "outage"]);
    expect(furtherProblems(report).flatMap(({ finding }) => finding?.kind ?? [])).toEqual(["flapping"]);
  });

  it("shows an accepted datacenter as neither well nor in trouble", () => {
    const wan = poolOf("wan", { east: "east-s1", west: "west-s1:failed" });
    const cluster = wholeOf(EAST, withFinding(wan, "wanUnreachable", /west/));
    const background = { accepted: [{ kind: "name", name: "west" }], inWaves: [] } as const;

    const { cards, links } = pictureOf(cluster, makeReport({ cluster, background }));
    expect(cards[1]).toMatchObject({ tone: "known", dots: [{ look: "known", wan: undefined }] });
    expect(links).toMatchObject([{ kind: "known", label: "accepted" }]);
  });

  it("keeps its order when the datacenter from which it was seen fails", () => {
    const { picture } = read(poolOf("wan", { a: "a-s1:failed", b: "b-s1", c: "c-s1" }));
    expect(picture.cards.map(({ title }) => title)).toEqual(["a", "b", "c"]);
  });

  it("shows a server that is alive in its LAN pool, but failed in the WAN pool", () => {
    const { headline, dots } = read(
      poolOf("lan", { west: "west-s1" }),
      poolOf("wan", { east: "east-s1", west: "west-s1:failed" }),
    );
    expect(headline).toBe("degraded: west-s1 runs, but is out of reach over the WAN");
    expect(dots).toContain("west-s1: server, alive, out of reach over the WAN");
  });

  it("has a healthy link between the only two datacenters that gossip, and none to a datacenter that left", () => {
    const wan = poolOf("wan", {
      a: "a-s1",
      b: "b-s1:suspect",
      c: "c-s1 c-s2:failed c-s3:left",
      d: "d-s1:left",
    });
    expect(read(wan).links).toEqual(["a b question", "a c well", "b c question"]);
  });

  it("has no healthy link in a pool that no longer answers", () => {
    expect(read(EAST, { view: WAN, isFailing: true }).links).toEqual(["east west question"]);
  });

  it("shows a datacenter from its own pool once its members have left this one", () => {
    const { cards, links } = read(poolOf("lan", { east: "east-s1", west: "west-c1:left" }), WAN);
    expect(cards).toEqual(["east: 1 server", "west: 1 server · only servers seen"]);
    expect(links).toEqual(["east west well"]);
  });

  it("gives a steady round-trip time only from settled coordinates, and never this machine's", () => {
    const at = (seconds: number, error: number): Coordinate => ({
      vec: [seconds],
      error,
      adjustment: 0,
      height: 0,
    });
    const roundTrips = new LinkRoundTrips();
    const shown = (seconds: number, error: number) => {
      const columns = { ...WAN.columns, rttMs: Float32Array.of(1, 12) };
      const cluster = wholeOf({
        ...WAN,
        columns,
        coordinates: new Map([at(0, 0.1), at(seconds, error)].entries()),
      });
      return pictureOf(cluster, makeReport({ cluster }), roundTrips).links[0]?.roundTripMs;
    };
    expect([
      shown(0.04, 1.5),
      shown(0.04, 0.2),
      shown(0.043, 0.2),
      shown(0.5, 1.5),
      shown(0.08, 0.2),
    ]).toEqual([undefined, 40, 40, 40, 80]);
  });

  it("of built-in members has a good link only where their probes pass", () => {
    const datacenters = ["a", "b", "c"].map((name) => ({ name, servers: 1, clients: 0 }));
    const { cluster, runtime } = startCluster({ product: "consul", datacenters, seed: 1 });
    for (const pool of cluster.pools.values()) pool.watchLinks();
    const goodAt = (ms: number) => {
      runtime.run(ms);
      const wan = cluster.pools.get("wan")?.snapshot();
      return wan && read(wan).links.filter((link) => link.endsWith("well"));
    };

    expect(goodAt(30_000)).toHaveLength(3);
    cluster.inject({ fault: { kind: "partition", from: ["b"], to: ["c"], isOneWay: false } });
    expect(goodAt(60_000)).toEqual(["a b well", "a c well"]);
  });

  it("of 20 datacenters has 190 links, and colours only the one in trouble", () => {
    const names = numbered("dc", 20).split(" ");
    const wan = poolOf("wan", {
      ...Object.fromEntries(names.map((name) => [name, numbered(`${name}-s`, 3)])),
      dc7: "dc7-s1 dc7-s2:failed",
    });
    const { picture } = read(wan);
    expect(picture.cards.map(({ title }) => title)).toEqual(names);
    expect(picture.links).toHaveLength(190);
    expect(picture.cards.filter(({ tone }) => tone !== "well")).toMatchObject([{ title: "dc7" }]);
  });
});

describe("members", () => {
  it("that are cut off stay in their datacenter's box, and aren't green", () => {
    const view = { ...withSplit(poolOf("lan", { east: "east-s1 east-c1 east-c2:failed" })), findings: [] };
    const { cards, links, dots } = read(withFinding(view, "cutOff", /c2/));
    expect([cards, links, dots.at(-1)]).toEqual([
      ["east: 1 server · 2 clients, 1 cut off"],
      [],
      "east-c2: cut off",
    ]);
  });

  it("that are leftovers stay so while another datacenter's answer lists no servers", () => {
    const counts = { cluster: "west", size: 3, leader: "", mayFail: undefined, areFollowersRead: false };
    const west = poolOf("lan", { west: "west-s1 west-s2:failed west-s3:failed west-c1:failed" });
    west.columns.stateSinceMs[3] = 0;
    west.columns.tags[3] = west.tagSets.length;

    const { dots } = read(
      { ...EAST, servers: [{ ...counts, running: 0, gone: [] }] },
      { ...west, servers: [{ ...counts, running: 1, gone: ["west-s2", "west-s3"] }] },
    );
    expect(dots).toContain("west-c1: leftover");
  });

  it("of a pool that no longer answers aren't green", () => {
    expect(read({ view: EAST, isFailing: true }).dots).toContain("east-c1: was alive");
  });

  it("that flap are marked and named while they are alive", () => {
    const { headline, dots } = read(withFinding(EAST, "flapping", /c2/));
    expect(headline).toBe("degraded: Flapping in east: east-c2");
    expect(dots).toContain("east-c2: flapping");
  });

  it("that came back from a failure keep the headline from an all-clear for five minutes", () => {
    const after = (agoMs: number) => {
      const view = poolOf("lan", { east: "east-s1 east-c1 east-c2" });
      view.columns.returnedAtMs[2] = SAMPLE_MS - agoMs;
      return read(view).headline;
    };
    expect(after(30_000)).toBe("question: east-c2 failed, and has just come back");
    expect(after(301_000)).toBe(read(EAST).headline);
  });

  it("that came back are marked, as the headline names them", () => {
    const view = poolOf("lan", { east: "east-c1 east-c2" });
    view.columns.returnedAtMs[1] = SAMPLE_MS;
    expect(read(view).dots).toEqual(["east-c1: alive", "east-c2: came back"]);
  });

  it("with a random name go by that of their pod", () => {
    const view = poolOf("lan", { east: "01JB8ZQ4M5X7T2W9K3R6D0FNVC:failed" });
    view.columns.pod[0] = view.strings.length;
    const { headline } = read({ ...view, strings: [...view.strings, "prod/alertmanager-0"] });
    expect(headline).toBe("degraded: Client prod/alertmanager-0 (10.1.0.0) is down");
  });

  it("that are suspected have an accuser and a duration only where those are known", () => {
    const view = poolOf("lan", { east: "east-c1 east-c2:suspect east-c3:suspect" });
    view.columns.stateSinceMs[2] = 0;
    const { picture, dots } = read({
      ...view,
      accusations: [{ accused: 1, accuser: 0, sinceMs: 0, incarnation: 1 }],
    });
    expect(dots.slice(1)).toEqual(["east-c2: suspect 6 s, suspected by east-c1", "east-c3: suspect"]);
    expect(picture.cards[0]?.dots.map(({ halo }) => halo)).toEqual([undefined, "open", "open"]);
  });

  it("have a leader only if Raft was read", () => {
    const peers = [{ id: "id-east-s1", node: "east-s1", address: "", voter: true, leader: true }];
    expect(read(EAST).dots[0]).toBe("east-s1: server, alive");
    expect(read({ ...EAST, raft: [{ reporter: "", readAtMs: 0, peers }] }).dots[0]).toBe(
      "east-s1: leader, alive",
    );
  });

  it("are each drawn once, with a name or as a small dot", () => {
    const [card] = read(poolOf("lan", { east: `${numbered("web-", 50)} east-s1 db-1:failed` })).picture.cards;
    expect(card?.dots.map(({ id }) => id)).toEqual([50]);
    expect(card?.crowd).toEqual([...Array(50).keys(), 51]);
  });

  it("don't include an observer that an older recording lists", () => {
    const view = poolOf("lan", { "": "laptop", east: "east-s1 east-c1" });
    const tags = ["role", "observer", "by", "lanekeeper"];
    view.columns.tags[0] = view.tagSets.length;
    const { cards } = read({
      ...view,
      strings: [...view.strings, ...tags],
      tagSets: [...view.tagSets, tags.map((_, at) => view.strings.length + at)],
    });
    expect(cards).toEqual(["east: 1 server · 1 client"]);
  });

  it("of which only the name is known stay in the box of their LAN pool", () => {
    const view = poolOf("lan", { east: "east-s1 east-c1", "": "east-c2:failed" });
    view.columns.ip[2] = 0;
    expect(read(view)).toMatchObject({ cards: ["east: 1 server · 2 clients, 1 failed"], links: [] });
  });

  it("of a large pool are named in the table if they are servers or in trouble", () => {
    const view = poolOf("lan", { east: `east-s1 ${numbered("web-", 500)} db-1:failed` });
    const dots = read(withFinding(view, "slowMember", /^web-77$/)).picture.cards.flatMap(notableDots);
    expect(dots.map((dot) => `${dot.name}: ${dotText(dot, SAMPLE_MS)}`)).toEqual([
      "east-s1: server, alive",
      "db-1: failed 6 s",
      "web-77: slow member",
    ]);
  });
});

it("a split is two groups whose members run, with a broken link", () => {
  const view = withSplit(poolOf("lan", { east: "a-1 a-2 a-3 b-1:failed b-2:failed" }));
  expect(read(view)).toMatchObject({
    headline: "broken: Gossip in east is split in two",
    cards: ["a-*: 3 members", "b-*: 2 members, 2 split off"],
    links: ["a-* b-* broken each lists the other as failed"],
  });
});

describe("a merge", () => {
  const merged = () => withMerge(poolOf("lan", { dc1: "a-1 a-2", dc2: "b-1 b-2" }), "dc1", "dc2", /^b/);
  const namesakes = poolOf("lan", { dc1: "prod-s1 prod-c1 stage-s1 stage-c1" });
  const groups = ["prod", "stage"].map((name) => {
    const ids = idsOf(namesakes, new RegExp(name));
    return { selector: `${name}-*`, label: `${name}-*`, members: 2, description: "", ids };
  });
  const asked = {
    ...namesakes,
    census: {
      by: [],
      groups,
      question: { id: "q", sentence: "", sides: ["prod-*", "stage-*"], caution: "" },
    },
  };

  it("that is older than the first list has neither a time nor a culprit", () => {
    const { headline, links, dots, picture } = read(merged());
    expect(headline).toBe("merge: Pools dc1 and dc2 have probably merged");
    expect(links).toEqual(["dc1 dc2 merge before observing began"]);
    expect(dots).toEqual(["a-1: alive", "a-2: alive", "b-1: alive", "b-2: alive"]);
    expect(picture.links.map(sidesOf)).toEqual([{ edge: "edge/dc1/dc2" }]);
  });

  it("that was observed has its time", () => {
    const view = merged();
    view.columns.firstSeenMs.fill(SAMPLE_MS, 2);
    expect(read(view).links[0]).toMatch(/^dc1 dc2 merge since \d\d:\d\d:\d\d$/);
  });

  it("is one link, although both of its pools are observed", () => {
    const other = withMerge(poolOf("lan", { dc2: "b-1 b-2", dc1: "a-1 a-2" }), "dc2", "dc1", /^a/);
    const { cards, links, headline } = read(merged(), other);
    expect([cards.length, links.length, headline]).toEqual([2, 1, read(merged()).headline]);
  });

  it("of two clusters with one name has the census's groups as its sides", () => {
    const { headline, picture } = read(withFinding(asked, "raft", /-s1/));
    expect(headline).toBe("merge: Pools prod and stage have probably merged; Raft's data is at risk");
    expect(picture.links.map(sidesOf)).toEqual([{ members: [2, 3] }]);
  });

  it("has the sides of its finding, and asks for rules between those", () => {
    const sides = [
      { name: "old", members: [0] },
      { name: "new", members: [2, 3] },
    ] as const;
    const { picture } = read(withMerge(asked, "dc1", "dc1", /stage-s/, { sides }));
    expect(picture.cards.map(({ title }) => title)).toEqual(["old", "new", "side unknown"]);
    expect(picture.links.map(sidesOf)).toEqual([{ members: [2, 3] }]);
  });

  it("isn't also drawn as the question that its WAN pool has", () => {
    const wan = { ...asked, info: WAN.info };
    const { picture } = read(withFinding(asked, "raft", /-s1/), wan);
    expect(picture.links.map(({ kind }) => kind)).toEqual(["merge"]);
  });

  it("is drawn once if its WAN pool has merged too", () => {
    const lan = withFinding(asked, "raft", /-s1/);
    const { picture } = read(lan, withFinding({ ...asked, info: WAN.info }, "raft", /-s1/));
    expect(picture.pools.map(({ links }) => links.length)).toEqual([1, 1]);
    expect(picture.links.map(({ kind }) => kind)).toEqual(["merge"]);
    expect(picture.links.map(({ to }) => to.view.info.plane)).toEqual(["lan"]);
  });

  it("leaves a member that joined later on neither side", () => {
    const view = withMerge(poolOf("lan", { dc1: "a-1 a-2 a-3 a-4" }), "dc1", "dc1", /3/);
    view.columns.origin[3] = ORIGINS.indexOf("either");
    expect(read(view).cards).toEqual([
      "side A (a-1 and 1 more): 2 members",
      "a-3: 1 member",
      "side unknown: 1 member",
    ]);
  });

  it("is over once the other side has failed", () => {
    const view = withMerge(poolOf("lan", { dc1: "a-1", dc2: "b-1:failed" }), "dc1", "dc2", /^b/);
    expect(read(view).headline).toBe(
      "degraded: Pools dc1 and dc2 were merged, and aren't fully separated yet",
    );
  });

  it("is only a question without a finding, until the user has answered it", () => {
    expect(read(asked).links).toEqual(["prod stage question"]);
    expect(read({ view: asked, meant: [{ finding: "q", sides: [] }] }).cards).toEqual([
      "dc1: 2 of 2 servers · 2 clients",
    ]);
  });
});

it("a server of which the WAN pool has only the name stays in its datacenter's box", () => {
  const wan = poolOf("wan", { east: "east-s1", west: "west-s1:failed west-s2:failed west-s3:failed" });
  for (const column of [wan.columns.ip, wan.columns.datacenter]) column.fill(0, 2);
  wan.columns.tags.fill(wan.tagSets.length, 2);
  expect(read(wan).cards.slice(1)).toEqual(["west: 0 of 3 servers · only servers seen"]);
});

it("marks a missing leader red at once if the quorum is lost", () => {
  const counts = { cluster: "a", size: 3, running: 3, mayFail: undefined, areFollowersRead: false };
  const servers = [{ ...counts, leader: "", isPastElection: false }];
  const electing = { ...poolOf("lan", { a: "a-s1 a-s2 a-s3" }), servers };
  const leaderRow = (view: PoolView) => read(view).report.rows.filter(({ check }) => check === "leader");

  expect(leaderRow(electing).map(kindOf)).not.toEqual(["broken"]);
  expect(leaderRow(withFinding(electing, "quorumLost", /s[12]/)).map(kindOf)).toEqual(["broken"]);
});
