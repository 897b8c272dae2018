import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { parseSides } from "../../../../engine/diagnose/census/sides.ts";
import { Redactor } from "../../../../engine/observe/recording/redact.ts";
import { LineEncoder } from "../../../../engine/observe/recording/writer.ts";
import { rosterOfView } from "../../../../engine/remediate/firewall/roster.ts";
import { likelySides } from "../../../../engine/remediate/firewall/sideChoices.ts";
import { openCase } from "../../../../engine/remediate/runbook/state/case.ts";
import { isIncomplete, isSeenWhole } from "../../../../engine/view/members/poolFacts.ts";
import { outcomeOf } from "../../../../engine/view/report/verdicts.ts";
import { pod } from "../../../support/pods.ts";
import { reportOn } from "../../view/judged.ts";
import { ingesters, podsOf, watch as watchRing } from "./watchedRing.ts";

const OWN = ingesters(2);
const PROD = podsOf(OWN);
const DEV = [0, 1].map((n) => pod("loki", `dev/loki-write-${n}`, `10.1.0.2${n}`));
const MERGED = [...OWN, "loki-write-0 10.1.0.20", "loki-write-1 10.1.0.21"];

const watch = () => watchRing(OWN, { ring: OWN });

describe("a ring that is watched through kubectl", () => {
  it("costs no list of all pods while its namespace has every address", async () => {
    const { requests, round } = watch();
    await round();
    expect((await round()).found).toEqual([]);
    const pages = [
      "loki-write-0/memberlist",
      "loki-write-1/memberlist",
      "loki-write-0/ring",
      "loki-write-0/metrics",
    ];
    const lists = ["list prod", "endpointslices"];
    expect(requests).toEqual([...pages, ...lists, "list one", pages[0], ...lists]);
  });

  it("announces a reused address once, and then the merge with its sides", async () => {
    const { cluster, round } = watch();
    cluster.members = [...OWN, "loki-write-2 10.1.0.20"];
    await round();
    cluster.pods = [...PROD, ...DEV];
    expect(await round()).toMatchObject({ found: ["reusedAddress"], announced: ["healthFound"] });
    expect((await round()).announced).toEqual([]);
    cluster.members = MERGED;
    const { view, found, announced } = await round();
    expect([found, announced]).toEqual([["pools"], ["mixFound"]]);
    const sides = likelySides(view);
    expect([sides?.a.selector, sides?.b.selector].sort()).toEqual([
      "10.1.0.10,10.1.0.11",
      "10.1.0.20,10.1.0.21",
    ]);
  });

  it("gets no runbook for sides that divide a release", async () => {
    const { cluster, round } = watch();
    Object.assign(cluster, { pods: [...PROD, ...DEV], members: MERGED });
    const roster = rosterOfView((await round()).view);
    const sides = parseSides(roster.members, "10.1.0.10,10.1.0.20", "10.1.0.11,10.1.0.21");
    const opened =
      sides.ok && openCase(roster, sides.value, { firewallFormat: "nftables", findings: [], nowMs: 0 });
    expect(opened).toEqual({ ok: false, error: expect.stringContaining("don't follow the pods") as string });
  });

  it("is recorded without the names of namespaces, releases and pods", async () => {
    const { cluster, round } = watch();
    const pods = [...PROD, ...DEV, pod("loki", "billing/loki-0", "10.1.0.30")];
    Object.assign(cluster, { pods, members: [...MERGED.slice(1), "loki-write-2 10.1.0.30"] });
    const { view, found } = await round();
    const redacted = new Redactor(new Uint8Array(16)).entry({ kind: "view", view });
    const text = JSON.stringify(new LineEncoder().lines(redacted));
    expect(found).toEqual(["pools", "reusedAddress"]);
    expect(text).not.toMatch(/prod\/|dev\/|"prod|"dev|billing|loki-|10\.1\.0\.[1-9]/);
  });

  it("warns about a member that it has dropped, for as long as gossip is sent there", async () => {
    const { cluster, round } = watch();
    cluster.members = [...OWN, "loki-write-2 10.1.0.20"];
    await round();
    Object.assign(cluster, { members: OWN, pods: [...PROD, ...DEV] });
    expect((await round()).found).toEqual(["reusedAddress"]);
    expect((await round(60_000)).found).toEqual([]);
  });

  it("says what it can't see without the right to list all pods, and asks about the unseen members", async () => {
    const { cluster, round } = watch();
    Object.assign(cluster, { mayListAll: false, pods: [...PROD, ...DEV] });
    cluster.members = [...OWN, "loki-read-0 10.1.0.20"];
    const { view } = await round();
    expect(view.problems.map(({ kind }) => kind)).toEqual(["rights", "partial"]);
    expect(view.census?.question?.sides).toHaveLength(2);
  });

  it("is never seen whole without that right, and is well only while its own pods have every address", async () => {
    const { cluster, round } = watch();
    Object.assign(cluster, { mayListAll: false, members: [...OWN, "loki-read-0 10.1.0.20"] });
    await round();
    cluster.members = OWN;
    const verdicts = [await round(), await round(60_000)].map(({ view }) => [
      outcomeOf(reportOn(view)),
      isSeenWhole(view),
    ]);
    expect(verdicts).toEqual([
      ["unknown", false],
      ["well", false],
    ]);
  });

  it("is only partly seen if no pod lists a ready ingester", async () => {
    const { cluster, round } = watch();
    cluster.members = OWN.slice(0, 1);
    const { view } = await round();
    expect(isIncomplete(view)).toBe(true);
    expect(textOf(view.problems[0]?.message ?? "")).toContain("prod/loki-write-1");
  });

  it("turns to another pod if one doesn't answer, and stays with it", async () => {
    const { cluster, requests, round } = watch();
    cluster.down = /write-0/;
    await round();
    cluster.down = /^$/;
    requests.length = 0;
    await round();
    expect(requests.filter((path) => path.endsWith("/memberlist"))).toEqual(["loki-write-1/memberlist"]);
  });
});

describe("Alertmanagers that are read through kubectl", () => {
  const running = [0, 1].map((n) => pod("alertmanager", `prod/alertmanager-${n}`, `10.1.0.1${n}`));
  const third = (ip: string, phase: string) =>
    pod("alertmanager", "prod/alertmanager-2", ip, { phase, isReady: false });
  const peers = [0, 1].map((n) => ({ name: `01HZX3K9${"A".repeat(17)}${n}`, address: `10.1.0.1${n}:9094` }));
  const pages = { "/api/v2/status": JSON.stringify({ cluster: { status: "ready", peers } }) };

  it.each([
    ["well", "each pod is listed", []],
    ["unknown", "a pod crashes", [third("10.1.0.12", "Running")]],
    ["unknown", "a pod waits for a node", [third("", "Pending")]],
  ])("are %s if %s", async (outcome, _, more) => {
    const { round } = watchRing([], { pods: [...running, ...more], pages }, "prod/alertmanager");
    expect(outcomeOf(reportOn((await round()).view))).toBe(outcome);
  });
});
