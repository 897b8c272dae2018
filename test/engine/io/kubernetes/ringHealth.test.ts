import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { Redactor } from "../../../../engine/observe/recording/redact.ts";
import { LineEncoder } from "../../../../engine/observe/recording/writer.ts";
import { isAnswering, isSeenWhole } from "../../../../engine/view/members/poolFacts.ts";
import { outcomeOf, toCheckVerdict } from "../../../../engine/view/report/verdicts.ts";
import { memberlistPage, pod, ringPage } from "../../../support/pods.ts";
import { reportOn } from "../../view/judged.ts";
import { ingesters, podsOf, watch } from "./watchedRing.ts";

const [ZERO = "", ONE = "", TWO = "", THREE = ""] = ingesters(4);
const ALL = [ZERO, ONE, TWO];

describe("the pods of an installation", () => {
  it("are all asked, and are well if they agree", async () => {
    const { view } = await watch(ALL).round();
    expect([view.reporters.length, outcomeOf(reportOn(view)), isSeenWhole(view)]).toEqual([3, "well", true]);
    expect(toCheckVerdict(reportOn(view))).toBe("healthy");
  });

  it("are named in their groups if they are in separate pools", async () => {
    const views = { "loki-write-1": [ONE], "loki-write-2": [TWO, THREE], "loki-write-3": [TWO, THREE] };
    const { found, text } = await watch([ZERO], { pods: podsOf(ingesters(4)), views }).round();
    expect(found).toEqual(["notJoined"]);
    expect(text).toMatch(
      /^loki-write-0\S* sees only[^]*^loki-write-1\S* sees only[^]*^loki-write-2\S* and loki-write-3\S* see only/m,
    );
  });

  it("may differ for a moment while they are watched, but not for long", async () => {
    const { cluster, round } = watch(ALL);
    await round();
    cluster.views = { "loki-write-2": [ONE, TWO] };
    expect((await round(30_000)).found).toEqual([]);
    const { view, text } = await round(20_000);
    expect(view.findings).toMatchObject([{ kind: "viewsDiffer", certainty: "likely" }]);
    expect(text).toMatch(/loki-write-2\S* sees all but loki-write-0/);
    cluster.views = {};
    expect((await round(30_000)).found).toEqual([]);
  });

  it("show a merge that only one of them is in, and get no advice to join it", async () => {
    const dev = ["loki-write-0 10.1.0.20", "loki-write-1 10.1.0.21"];
    const more = { pods: [...podsOf(ALL), ...podsOf(dev, "dev")], views: { "loki-write-2": [TWO, ...dev] } };
    const { found, text, view } = await watch([ZERO, ONE], more).round();
    const report = reportOn(view);
    expect([found, toCheckVerdict(report)]).toEqual([["pools", "notJoined"], "problem"]);
    expect(report.explained.map(({ kind }) => kind)).toContain("notJoined");
    expect(new Set(view.findings.map(({ firstStep }) => textOf(firstStep))).size).toBe(1);
    expect(text).toContain("one member of prod/loki and 2 members of dev/loki");
  });

  it("are sampled in a large pool, beginning with the one that isn't listed", async () => {
    const all = ingesters(100);
    const more = { pods: podsOf(all), views: { "loki-write-99": all.slice(99) } };
    const { view, found } = await watch(all.slice(0, 99), more).round();
    expect([view.reporters.length, found]).toEqual([30, ["notJoined"]]);
  });

  it("give no all-clear while a ready ingester doesn't answer, and count for nothing once none does", async () => {
    const { cluster, round } = watch(ALL, { down: /write-2/ });
    expect(outcomeOf(reportOn((await round()).view))).toBe("unknown");
    cluster.down = /write/;
    expect(isAnswering((await round()).view)).toBe(false);
  });
});

describe("an instance in the ring", () => {
  const ring = [...ALL, `${THREE} UNHEALTHY`];
  const foreign = [...podsOf(ALL), ...podsOf([THREE], "dev")];
  it.each([
    {
      that: "has its pod",
      more: { pods: podsOf([...ALL, "loki-write-3 10.1.0.99"]), down: /write-3/ },
      kind: "strayInstance",
    },
    { that: "has no pod", more: {}, kind: "goneInstance" },
    { that: "has no pod and still counts as active", more: { ring: ingesters(4) }, kind: "goneInstance" },
    { that: "is another release's", more: { pods: foreign }, kind: "goneInstance" },
    {
      that: "is another release's and still active",
      more: { pods: foreign, ring: ingesters(4) },
      kind: "goneInstance",
    },
    {
      that: "is of a zone with a release of its own",
      more: { pods: [...podsOf(ALL), pod("loki", "prod/loki-write-3", "10.1.0.13", { release: "zone-b" })] },
      kind: "strayInstance",
    },
    { that: "may be hidden by rights", more: { pods: foreign, mayListAll: false }, kind: "strayInstance" },
    {
      that: "may be hidden by rights, and whose address was reused nearby",
      more: { pods: [...podsOf(ALL), pod("web", "prod/web-0", "10.1.0.13")], mayListAll: false },
      kind: "strayInstance",
    },
    {
      that: "is named after no pod, like the others",
      more: { ring: ring.map((each) => each.replace("loki-write", "id")) },
      kind: "strayInstance",
    },
  ])("that $that is a $kind, and is started before all else", async ({ more, kind }) => {
    const { found, text } = await watch(ALL, { ring, ...more }).round();
    expect(found).toEqual([kind]);
    expect(text).toMatch(/start (?:it|the instances) again/i);
    expect(/forget/i.test(text)).toBe(kind === "goneInstance");
  });

  it("is forgotten in this cluster and on the page of its own ring", async () => {
    const store = (page: string): string => page.replace('"Store":{}', '"Store":{"collectors/compactor":{}}');
    const backend = "loki-backend-0 10.1.0.30";
    const pages = {
      "/memberlist": store(memberlistPage([...ALL, backend])),
      "loki-backend-0/compactor/ring": ringPage([backend, "loki-backend-1 10.1.0.31 UNHEALTHY"]),
    };
    const { text, view } = await watch([...ALL, backend], { pages }).round();
    expect(text).toContain("kubectl --context lab -n prod port-forward loki-backend-0 17946:3100");
    expect(text).toContain("curl -d forget=loki-backend-1 http://127.0.0.1:17946/compactor/ring");
    expect(text).not.toContain("Writes");
    const redacted = new Redactor(new Uint8Array(16)).entry({ kind: "view", view });
    expect(JSON.stringify(new LineEncoder().lines(redacted))).not.toMatch(
      /prod|\blab\b|loki-|10\.1\.0\.[1-9]/,
    );
  });

  it.each([
    { states: "ACTIVE,ACTIVE,UNHEALTHY", replicas: 3, fail: false },
    { states: "ACTIVE,ACTIVE,UNHEALTHY", replicas: 2, fail: true },
    { states: "ACTIVE,ACTIVE,UNHEALTHY", replicas: 1, fail: true },
    { states: "ACTIVE,JOINING,UNHEALTHY", replicas: 3, fail: true },
    { states: "ACTIVE,JOINING,UNHEALTHY", replicas: 0, fail: false },
    { states: "ACTIVE,ACTIVE,ACTIVE,UNHEALTHY,UNHEALTHY", replicas: 3, fail: true },
    { states: "ACTIVE,ACTIVE,ACTIVE,UNHEALTHY,UNHEALTHY", replicas: 5, fail: false },
    { states: "ACTIVE a,ACTIVE b,UNHEALTHY c,UNHEALTHY c", replicas: 3, fail: false },
    { states: "ACTIVE a,UNHEALTHY b,ACTIVE c,UNHEALTHY c", replicas: 3, fail: true },
    { states: "ACTIVE,ACTIVE,LEAVING", replicas: 3, fail: false },
    { states: "ACTIVE,PENDING,PENDING", replicas: 3, fail: true },
    { states: "ACTIVE", replicas: 3, fail: true },
    { states: "ACTIVE", replicas: 0, fail: false },
  ])("among $states with $replicas replicas fails writes: $fail", async ({ states, replicas, fail }) => {
    const members = ingesters(states.split(",").length);
    const instances = states.split(",").map((state, n) => `${members[n] ?? ""} ${state}`);
    const pages = replicas === 0 ? {} : { "/metrics": `loki_distributor_replication_factor ${replicas}\n` };
    const { found, text } = await watch(members, { ring: instances, pages }).round();
    expect(found.includes("ringUnusable")).toBe(fail);
    expect(text.includes("still have enough replicas")).toBe(
      !fail && replicas > 0 && states.includes("UNHEALTHY"),
    );
  });

  it.each([
    { running: 2, kind: "strayInstance" },
    { running: 1, kind: "ringUnusable" },
  ])(
    "is down with its pod, though still active: $running of 3 running is a $kind",
    async ({ running, kind }) => {
      const pods = ALL.map((_, n) =>
        pod("loki", `prod/loki-write-${n}`, `10.1.0.1${n}`, { isReady: n < running }),
      );
      const pages = { "/metrics": "loki_distributor_replication_factor 3\n" };
      expect((await watch(ALL.slice(0, running), { pods, ring: ALL, pages }).round()).found).toEqual([kind]);
    },
  );

  it("costs no write while it is new and has no tokens", async () => {
    const added = ingesters(5)
      .slice(3)
      .map((each) => `${each} PENDING`);
    const page = ringPage([...ALL, ...added]).replaceAll('"PENDING"', '"PENDING","tokens":null');
    expect((await watch(ingesters(5), { pages: { "/ring": page } }).round()).found).toEqual([]);
  });

  it.each(["ACTIVE,UNHEALTHY", "ACTIVE,UNHEALTHY,UNHEALTHY"])(
    "fails writes among %s with any replication factor",
    async (states) => {
      const instances = states.split(",").map((state, n) => `tempo-ingester-${n} 10.1.0.1${n} ${state}`);
      const pods = instances.map((_, n) => pod("tempo", `prod/tempo-ingester-${n}`, `10.1.0.1${n}`));
      expect((await watch(instances, { pods }, "prod/tempo").round()).found).toEqual(["ringUnusable"]);
    },
  );

  it.each(["ACTIVE,ACTIVE,UNHEALTHY", "ACTIVE,PENDING,PENDING"])(
    "of Tempo is named among %s, without a guess at the replication factor",
    async (states) => {
      const instances = states.split(",").map((state, n) => `tempo-ingester-${n} 10.1.0.1${n} ${state}`);
      const pods = instances.map((_, n) => pod("tempo", `prod/tempo-ingester-${n}`, `10.1.0.1${n}`));
      const { found, text } = await watch(instances, { pods }, "prod/tempo").round();
      expect(found).toEqual(["strayInstance"]);
      expect(text).toContain("the replication factor wasn't read");
      expect(text).not.toMatch(/Writes fail|enough replicas/);
    },
  );

  it("is missed in an empty ring", async () => {
    expect((await watch(ALL, { ring: [] }).round()).found).toEqual(["ringUnusable"]);
  });

  it.each(["", "<html>Sign in</html>"])("is unknown if the page is %j", async (page) => {
    const { view } = await watch(ALL, { pages: { "/ring": page } }).round();
    expect(outcomeOf(reportOn(view))).toBe("unknown");
  });
});

describe("the Service that members join by", () => {
  const slice = (members: readonly string[], service = "loki-memberlist", port = 7946) => ({
    metadata: { labels: { "kubernetes.io/service-name": service, "app.kubernetes.io/instance": "loki" } },
    ports: [{ name: "tcp", port }],
    endpoints: members
      .map((each) => each.split(" "))
      .map(([name, ip]) => ({ addresses: [ip], targetRef: { name } })),
  });
  const pods = [
    ...podsOf(ALL),
    pod("tempo", "prod/tempo-0", "10.1.0.40"),
    pod("tempo", "dev/tempo-0", "10.1.0.41"),
  ];
  it.each([
    { has: "the pods, in two slices", slices: [slice([ZERO]), slice([ONE, TWO])], found: [] },
    {
      has: "the pods, beside another Service",
      slices: [slice(ALL), slice([ZERO, "tempo-0 10.1.0.40"], "all", 80)],
      found: [],
    },
    {
      has: "another release too",
      slices: [slice([...ALL, "tempo-0 10.1.0.40"])],
      found: ["foreignEndpoint"],
    },
    {
      has: "only another release",
      slices: [slice(["tempo-0 10.1.0.40"])],
      found: ["foreignEndpoint", "wrongEndpoints"],
    },
    {
      has: "an old address that was reused",
      slices: [slice([...ALL, "loki-write-3 10.1.0.41"])],
      found: ["foreignEndpoint"],
    },
    { has: "an old address", slices: [slice(ingesters(4))], found: ["wrongEndpoints"] },
    { has: "too few pods", slices: [slice([ZERO, ONE])], found: ["wrongEndpoints"] },
    { has: "no pod", slices: [slice([])], found: ["wrongEndpoints"] },
  ])("with $has gives $found", async ({ slices, found }) => {
    expect((await watch(ALL, { pods, slices }).round()).found).toEqual(found);
  });

  it("isn't seen whole without the right to list endpoints", async () => {
    expect(isSeenWhole((await watch(ALL, { slices: "forbidden" }).round()).view)).toBe(false);
  });
});
