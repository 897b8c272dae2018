import { expect, it } from "vitest";
import { encodePushPull } from "../../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../../engine/protocol/wire/pushPullColumns.ts";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import { PoolMirror } from "../../../../../engine/view/pool/poolMirror.ts";
import { allIds, findMember, memberRow, type PoolInfo } from "../../../../../engine/view/pool/poolView.ts";
import { worded } from "../../../../support/worded.ts";

const info: PoolInfo = {
  id: "p",
  name: "p",
  kind: "serf",
  plane: "lan",
  environment: "unknown",
  attach: "shadow",
  encrypted: false,
};
const SEED = "10.0.0.1:7946";

const HOUR_MS = 3_600_000;

function names(prefix: string, count: number, first = 0): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${first + index}`);
}

/** A member's list of a pool with `count` members. */
function hear(observer: Observer, count: number): void {
  hearOf(observer, 1_000, names("n", count));
}

function hearOf(
  observer: Observer,
  atMs: number,
  alive: readonly string[],
  left: readonly string[] = [],
): void {
  const nodes = [...alive, ...left].map((name, index) => ({
    name,
    ip: `10.0.${index >> 8}.${index & 255}`,
    port: 7946,
    meta: new Uint8Array(0),
    incarnation: 1,
    state: index < alive.length ? ("alive" as const) : ("left" as const),
    versions: [1, 5, 2, 2, 5, 5] as const,
  }));
  const state = { kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) } as const;
  const rows = decodePushPullColumns(encodePushPull(state));
  if (!rows.ok) throw new Error(rows.error.message);
  observer.handleState(atMs, SEED, rows.value, undefined);
}

it("takes in members up to the limit, and says how many it leaves out", () => {
  const observer = new Observer(info, 300);
  hear(observer, 300);
  expect(observer.viewBuilder.snapshot(2_000)).toMatchObject({ count: 300, problems: [] });
  hear(observer, 1_350);
  const { count, problems } = observer.viewBuilder.snapshot(3_000);
  expect(count).toBe(300);
  expect(worded(problems.map(({ message }) => message))).toEqual([
    "Lanekeeper's limit is 300 members, so 1,050 more are left out.",
  ]);
});

it("takes no new member from gossip either, and still updates those that it has", () => {
  const observer = new Observer(info, 3);
  hear(observer, 3);
  const alive = {
    kind: "alive",
    incarnation: 2,
    port: 7946,
    meta: new Uint8Array(0),
    versions: undefined,
  } as const;
  observer.handleGossip(2_000, SEED, { ...alive, node: "n9", ip: "10.0.0.9" });
  observer.handleGossip(2_000, SEED, { kind: "suspect", node: "n2", from: "n1", incarnation: 1 });
  const { count, accusations } = observer.viewBuilder.snapshot(3_000);
  expect(count).toBe(3);
  expect(accusations).toMatchObject([{ accused: 2, accuser: 1 }]);
});

type Listed = Partial<Record<"alive" | "failed" | "left", readonly string[]>>;

/** An API's list, in the order of `listed`. The names that begin with "srv" are servers. */
function read(observer: Observer, atMs: number, listed: Listed, clock?: number): void {
  const members = Object.entries(listed).flatMap(([status, some]) =>
    some.map((name) => ({
      name,
      ip: "10.0.0.1",
      port: 8301,
      status: status as keyof Listed,
      tags: [
        ["dc", "fra"],
        ["port", "8300"],
        ["vsn", "2"],
        ["build", "1.21.4:"],
        ["id", `id-${name}`],
        ["role", name.startsWith("srv") ? "consul" : "node"],
      ] as const,
      versions: [1, 5, 2, 2, 5, 4] as const,
    })),
  );
  const rest = { self: undefined, partial: undefined, isEncrypted: undefined, problems: [], coordinates: [] };
  observer.handleReading(atMs, { reporter: "http://10.0.0.1:8500", members, clock, ...rest });
}

function byApi(membersMax?: number): Observer {
  return new Observer({ ...info, kind: "consul", attach: "api" }, membersMax);
}

function shown(observer: Observer) {
  const view = observer.viewBuilder.snapshot(0);
  return {
    names: allIds(view)
      .map((id) => memberRow(view, id).name)
      .sort(),
    problems: worded(view.problems.map(({ message }) => message)),
  };
}

it("keeps servers first, then the living, then the failed, wherever they are in the list", () => {
  const observer = byApi(4);
  read(observer, 1_000, { left: names("l", 5), failed: ["f0", "f1", "srv1"], alive: ["a0", "srv0"] });
  expect(shown(observer)).toEqual({
    names: ["a0", "f0", "srv0", "srv1"],
    problems: ["Lanekeeper's limit is 4 members, so 1 more are left out."],
  });
});

it("leaves out members that have left without calling that a cut, also to make room later", () => {
  const observer = byApi(4);
  read(observer, 1_000, { left: names("l", 5), alive: ["srv0", "a0"] });
  read(observer, 2_000, { left: [...names("l", 5), "a0"], alive: ["srv0", "a1", "a2"], failed: ["f0"] });
  expect(shown(observer)).toEqual({ names: ["a1", "a2", "f0", "srv0"], problems: [] });
});

it("makes room at once when a full pool is replaced", () => {
  const observer = byApi(4);
  read(observer, 1_000, { alive: ["srv0", ...names("a", 3)] });
  read(observer, 2_000, { alive: ["srv0", ...names("b", 3)] });
  expect(shown(observer)).toEqual({ names: ["b0", "b1", "b2", "srv0"], problems: [] });
});

it("gives a reused row nothing of its former member, in a mirror too, and still sees it arrive", () => {
  const observer = byApi(3);
  const { viewBuilder } = observer;
  read(observer, 1_000, { alive: ["srv0", "a0", "a1"] }, 10);
  viewBuilder.setRtt(1, 4, { vec: [1], error: 0, adjustment: 0, height: 0 }, 1_000);
  const mirror = new PoolMirror();
  mirror.handle({ kind: "view", view: viewBuilder.snapshot(1_000) });

  read(observer, 2_000, { alive: ["srv0", "b0", "b1"] }, 900);
  read(observer, 3_000, { alive: ["srv0", "b0", "b1"] }, 900);
  const delta = viewBuilder.takeDelta(3_000);
  if (delta !== undefined) mirror.handle({ kind: "delta", delta });

  const { view = viewBuilder.snapshot(0) } = mirror;
  expect(view.coordinates.size).toBe(0);
  expect(memberRow(view, 1)).toMatchObject({ state: "alive", firstSeenMs: 2_000 });
  expect(view.columns.rttMs[1]).toBeNaN();
  expect(
    observer.findings
      .members()
      .map(({ name, origin }) => `${name} ${origin}`)
      .sort(),
  ).toEqual(["b0 ahead", "b1 ahead", "srv0 undefined"]);
});

it.each([
  ["gossip", () => new Observer(info), hearOf],
  [
    "an API",
    byApi,
    (...[observer, atMs, alive, left = []]: Parameters<typeof hearOf>) =>
      read(observer, atMs, { alive, left }),
  ],
])("by %s, rows and texts follow the pool's size while 6,000 names pass", (_, create, tell) => {
  const observer = create();
  for (let hour = 1; hour <= 30; hour += 1) {
    const [before, now] = [names("job", 200, 200 * (hour - 1)), names("job", 200, 200 * hour)];
    tell(observer, hour * HOUR_MS, ["srv0", "srv1", ...now], before);
    observer.viewBuilder.snapshot(hour * HOUR_MS);
  }

  const view = observer.viewBuilder.snapshot(31 * HOUR_MS);
  expect(view.count).toBeLessThan(2_000);
  expect(view.tagSets.length).toBeLessThan(4_000);
  expect(observer.viewBuilder.size).toBe(402);
  expect(memberRow(view, findMember(view, "job6199") ?? 0)).toMatchObject({
    name: "job6199",
    state: "alive",
  });
});
