/** Which changes of a member make an event, and which happened before we heard of it. */
import { expect, it, describe } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { memoryOf } from "../../../../engine/observe/client/connection/poolMemory.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import type { ListedMember, SerfStatus } from "../../../../engine/protocol/serf/tags.ts";
import { type PoolInfo, memberRow, stateOf } from "../../../../engine/view/pool/poolView.ts";
import { encodePushPull } from "../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../engine/protocol/wire/pushPullColumns.ts";
import { reportOn } from "../../view/judged.ts";

const INFO: PoolInfo = {
  id: "p",
  name: "p",
  kind: "serf",
  plane: "lan",
  environment: "unknown",
  attach: "api",
  encrypted: false,
};

function news(observer: Observer, atMs: number, members: Readonly<Record<string, SerfStatus>>): string[] {
  const listed = Object.entries(members).map(([name, status]): ListedMember => {
    return { name, ip: "10.0.0.1", port: 7946, status, tags: [], versions: [1, 5, 2, 2, 5, 4] };
  });
  observer.handleReading(atMs, {
    reporter: "10.0.0.1:7373",
    self: "a",
    members: listed,
    partial: undefined,
    isEncrypted: false,
    problems: [],
    raft: undefined,
    coordinates: [],
  });
  return observer.viewBuilder
    .takeEvents()
    .map(({ kind, member, detail }) => `${kind} ${member}${detail === "" ? "" : `, ${textOf(detail)}`}`);
}

it("reports no leave of a member that had left before we heard of it", () => {
  const observer = new Observer(INFO);
  expect(news(observer, 1_000, { a: "alive" })).toEqual(["memberJoined a"]);
  expect(news(observer, 2_000, { a: "alive", web: "left", db: "failed" })).toEqual([
    "memberFailed db, had failed before it first appeared",
  ]);
  expect(news(observer, 3_000, { a: "alive", web: "alive", db: "failed" })).toEqual(["memberJoined web"]);
  expect(news(observer, 4_000, { a: "alive", web: "left", db: "failed" })).toEqual(["memberLeft web"]);
});

it.each([
  [60_000, "failed", 58_000],
  [700_000, "leftovers", 698_000],
])(
  "%d ms after the start, a restarted watch has a client that the first saw fail as %s",
  (atMs, kind, forMs) => {
    const read = (observer: Observer, nowMs: number, status: SerfStatus) => {
      const client = {
        ip: "10.0.0.1",
        port: 8301,
        tags: [
          ["role", "node"],
          ["dc", "fra"],
        ],
        versions: [],
      } as const;
      const members = [
        { ...client, name: "a", status: "alive" },
        { ...client, name: "web", ip: "10.0.0.2", status },
      ] as const;
      const rest = { partial: undefined, isEncrypted: false, problems: [], raft: undefined, coordinates: [] };
      observer.handleReading(nowMs, { reporter: "10.0.0.1:8500", self: "a", members, ...rest });
      return observer.viewBuilder.snapshot(nowMs);
    };
    const info = { ...INFO, kind: "consul" } as const;
    const first = new Observer(info);
    read(first, 1_000, "alive");
    const memory = memoryOf(read(first, 2_000, "failed"), "10.0.0.1", []);

    const view = read(new Observer(info, undefined, memory), atMs, "failed");
    const { problems } = reportOn(view);
    expect(problems).toContainEqual(expect.objectContaining({ kind, names: ["web"], failedForMs: forMs }));
  },
);

it("reports no second leave of a reaped member when another pool still remembers it", () => {
  const observer = new Observer(INFO);
  news(observer, 1_000, { a: "alive", web: "left" });
  expect(news(observer, 2_000, { a: "alive" })).toEqual(["memberReaped web"]);
  expect(news(observer, 3_000, { a: "alive", web: "left" })).toEqual([]);
});

it("names the first accuser in the event that ends a suspicion, and in no later one", () => {
  const observer = new Observer(INFO);
  news(observer, 1_000, { a: "alive", db: "alive", web: "alive" });
  for (const from of ["db", "a"])
    observer.handleGossip(2_000, "a", { kind: "suspect", node: "web", from, incarnation: 1 });
  observer.handleGossip(6_000, "a", { kind: "dead", node: "web", from: "a", incarnation: 1 });
  observer.handleLeave(7_000, "a", { node: "web", prune: false });

  expect(observer.viewBuilder.takeEvents().map(({ kind, suspectedBy }) => [kind, suspectedBy])).toEqual([
    ["memberSuspected", undefined],
    ["memberFailed", "db"],
    ["memberLeft", undefined],
  ]);
});

it.each([
  ["lists it as left", ["web"], ["web"], "left"],
  ["has missed its intent to leave", ["web"], [], "failed"],
  ["has pruned it", [], [], "left"],
])("if memberlist has a member as left, and Serf %s, it is shown as Serf would", (_, known, left, state) => {
  const [meta, versions] = [new Uint8Array(0), [1, 5, 2, 2, 5, 4] as const];
  const web = {
    name: "web",
    ip: "10.1.0.2",
    port: 7946,
    meta,
    incarnation: 1,
    state: "left",
    versions,
  } as const;
  const rows = decodePushPullColumns(
    encodePushPull({ kind: "pushPull", join: false, nodes: [web], userState: meta }),
  );
  if (!rows.ok) throw new Error(rows.error.message);

  const observer = new Observer(INFO);
  const serf = { time: 2, known: new Map(known.map((name) => [name, 1])), left: new Set<string>(left) };
  observer.handleState(0, "10.1.0.1:7946", rows.value, serf);
  expect(memberRow(observer.viewBuilder.snapshot(0), 0).state).toBe(state);
});

describe("members that only Serf remembers", () => {
  const A = "10.1.0.1:7946";

  it("lists members that Serf still remembers and memberlist has forgotten, from the first answer on", () => {
    const info = { id: "p", name: "p", kind: "serf", plane: "lan", environment: "unknown" } as const;
    const observer = new Observer({ ...info, attach: "shadow", encrypted: false }, undefined, {
      observers: ["gone"],
    });
    const [meta, versions] = [new Uint8Array(0), [1, 5, 2, 2, 5, 4] as const];
    const alive = {
      name: "a",
      ip: "10.1.0.1",
      port: 7946,
      meta,
      incarnation: 1,
      state: "alive",
      versions,
    } as const;
    const rows = decodePushPullColumns(
      encodePushPull({ kind: "pushPull", join: false, nodes: [alive], userState: meta }),
    );
    if (!rows.ok) throw new Error(rows.error.message);
    const known = new Map(["a", "dead-1", "dead-2", "gone"].map((name) => [name, 1]));
    const serf = { time: 2, known, left: new Set(["gone"]) };
    for (const atMs of [0, 5_000]) {
      observer.handleState(atMs, A, rows.value, serf);
      const view = observer.viewBuilder.snapshot(atMs);
      const states = Array.from({ length: view.count }, (_, id) => memberRow(view, id)).map(
        ({ name, state }) => `${name} ${state}`,
      );
      expect(states).toEqual(["a alive", "dead-1 failed", "dead-2 failed"]);
      expect(view.observers).toEqual([{ name: "gone", address: "", state: "left" }]);
      expect(memoryOf(view, "10.1.0.1", []).observers).toEqual(["gone"]);
      expect(Array.from(view.reporters[0]?.states ?? [], stateOf)).toEqual(["alive", "failed", "failed"]);
    }
  });
});
