import { expect, it } from "vitest";
import { ClusterFinder } from "../../../../engine/observe/cluster/clusterFinder.ts";
import { ClusterReader } from "../../../../engine/observe/cluster/clusterReader.ts";
import { givenIn } from "../../../../engine/observe/cluster/session.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import type { KnownPool } from "../../../../extension/pools/pool.ts";
import type { PoolSession } from "../../../../extension/pools/poolSession.ts";
import { hostOf } from "../../../outputs/watch.ts";
import { nomadServer, nomadView } from "../../../support/nomadViews.ts";
import { askedAt, namesakeOf, poolOf } from "../../../webview/overview/scenes.ts";
import { idleSession, KNOWN_POOL } from "../../../extension/samplePool.ts";

const EAST = poolOf("lan", { east: "east-s1 east-s2" });
const WAN = poolOf("wan", { east: "east-s1 east-s2", west: "west-s1" });
const API = askedAt(EAST, "east-s2", "api");

function observing(view: PoolView, more: Partial<KnownPool> = {}): PoolSession {
  const api = view.info.attach === "api" ? { api: { kind: "consulHttp", url: "" } as const } : {};
  const session = idleSession({
    ...KNOWN_POOL,
    id: view.info.id,
    plane: view.info.plane,
    ...api,
    ...more,
  });
  session.handle({ kind: "snapshot", view });
  return session;
}

function rows(sessions: PoolSession[], finder = new ClusterFinder()): string[] {
  return finder
    .find(sessions, EAST.atMs)
    .map(({ main, parts }) => [main, ...parts].map(({ pool }) => pool.id).join(" + "));
}

it("a LAN pool, its WAN pool and an API are one row, whichever came first", () => {
  expect(rows([API, WAN, EAST].map((view) => observing(view)))).toEqual([
    "east LAN + api/east-s2 + east WAN",
  ]);
});

it("two datacenters of a federation are one row", () => {
  const sessions = [EAST, WAN, poolOf("lan", { west: "west-s1" })].map((view) => observing(view));
  expect(rows(sessions)).toEqual(["east LAN + west LAN + east WAN"]);
  const watch = new ClusterReader(hostOf(sessions), () => EAST.atMs);
  expect(watch.clusters().map(({ whole }) => whole?.view.count)).toEqual([3]);
});

it.each<[string, PoolView, Partial<KnownPool>]>([
  ["of a namesake", namesakeOf(API), {}],
  ["behind another bastion", API, { via: { kind: "socks5", host: "127.0.0.1", port: 1080 } }],
  ["declared for another environment", API, { environment: "staging" }],
])("an API %s has its own row", (_, view, more) => {
  expect(rows([observing(EAST, { environment: "production" }), observing(view, more)])).toHaveLength(2);
});

it("an API of another cluster keeps its row when the two merge", () => {
  const finder = new ClusterFinder();
  const sessions = [observing(poolOf("lan", { east: "east-s1" })), observing(API)];
  expect(rows(sessions, finder)).toHaveLength(2);
  sessions[0]?.handle({ kind: "snapshot", view: EAST });
  expect([rows(sessions, finder).length, rows(sessions).length]).toEqual([2, 1]);
});

it("addresses that are stored as one cluster are one row while one has no answer, or its agent restarts", () => {
  const finder = new ClusterFinder({ areStoredAsOne: () => true });
  const waiting = idleSession({ ...KNOWN_POOL, id: "waiting" });
  expect(rows([waiting, observing(API)], finder)).toEqual(["api/east-s2 + waiting"]);
  expect(rows([observing(poolOf("lan", { east: "east-s1" })), observing(API)], finder)).toHaveLength(1);
});

it("a stored address that now leads into another cluster has its own row", () => {
  expect(
    rows([observing(EAST), observing(namesakeOf(API))], new ClusterFinder({ areStoredAsOne: () => true })),
  ).toHaveLength(2);
});

it("a datacenter without an answer stays in the row of the WAN pool that was found through it", () => {
  const down = idleSession({ ...KNOWN_POOL, id: "east" });
  const sessions = [down, observing(WAN, { id: "wan-of/east" })];
  expect(rows(sessions)).toEqual(["wan-of/east + east"]);
  expect(new ClusterFinder().find(sessions, EAST.atMs).map(givenIn)).toEqual([down]);
});

it.each([
  ["west", "failed", 1],
  ["west", "left", 2],
  ["east", "failed", 2],
] as const)(
  "Nomad servers of east and %s that list each other as %s get %d rows",
  (region, status, count) => {
    const near = nomadServer(1, "east");
    const far = nomadServer(2, region);
    const views = [nomadView([near, { ...far, status }]), nomadView([far, { ...near, status }])];
    expect(rows(views.map((view) => observing(view)))).toHaveLength(count);
  },
);

it.each<[string, Partial<KnownPool>, Partial<KnownPool>, number]>([
  ["two addresses", {}, {}, 1],
  ["an address and a name", {}, { entry: "prod" }, 1],
  ["two names", { entry: "prod" }, { entry: "staging" }, 2],
])("%s of one pool are a merge only if both are names", (_, first, second, count) => {
  const other = askedAt(EAST, "east-s2");
  const sessions = [
    observing(askedAt(EAST, "east-s1", "shadow"), first),
    observing({ ...other, info: { ...other.info, id: "second" } }, second),
  ];
  const clusters = new ClusterFinder().find(sessions, EAST.atMs);
  expect(clusters.map(({ compared = [] }) => compared.length)).toEqual(Array(count).fill(count - 1));
});

it("names for two regions of one Nomad are no merge", () => {
  const servers = [nomadServer(1, "east"), nomadServer(2, "west")];
  const sessions = [servers, servers.toReversed()].map((each, at) =>
    observing(nomadView(each), { id: `${at}`, entry: `${at}` }),
  );
  expect(new ClusterFinder().find(sessions, EAST.atMs).flatMap(({ compared = [] }) => compared)).toEqual([]);
});

it("two pools in Kubernetes keep their rows in every host, and their pods decide whether they have merged", () => {
  const api = { kind: "kubernetes", context: "prod", target: "loki" } as const;
  const sessions = [askedAt(EAST, "east-s1", "api"), API].map((view) => observing(view, { api }));
  for (const finder of [
    new ClusterFinder(),
    new ClusterFinder({ givenAs: "oneCluster", areStoredAsOne: () => true }),
  ])
    expect(finder.find(sessions, EAST.atMs).map(({ compared }) => compared)).toEqual([[], []]);
});
