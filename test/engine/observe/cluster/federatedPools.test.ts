import { setImmediate as turn } from "node:timers/promises";
import { expect, it } from "vitest";
import type { PoolProblem, PoolView } from "../../../../engine/view/pool/poolView.ts";
import { raftOnly } from "../../../../engine/observe/client/connection/apiProblems.ts";
import { wanPoolOf } from "../../../../engine/observe/cluster/session.ts";
import type { KnownPool } from "../../../../extension/pools/pool.ts";
import { PoolSession } from "../../../../extension/pools/poolSession.ts";
import { FederatedPools } from "../../../../engine/observe/cluster/federatedPools.ts";
import { askedAt, namesakeOf, poolOf } from "../../../webview/overview/scenes.ts";
import { idleSession, KNOWN_POOL } from "../../../extension/samplePool.ts";

/** The servers are at 10.1.0.1 and 10.1.0.2. Nothing is sent in these tests. */
const EAST = poolOf("lan", { east: "east-c1 east-s1 east-s2" });
const WAN = poolOf("wan", { east: "east-s1 east-s2", west: "west-s1" });

/** A window with one LAN pool, in which each server of the WAN pool gives this answer. */
function windowWith(confirmedCidrs: string[], answer: PoolView | PoolProblem["kind"], view = EAST) {
  const api = view.info.attach === "api" ? { api: { kind: "consulHttp", url: "" } as const } : {};
  const lan = idleSession({ ...KNOWN_POOL, confirmedCidrs, ...api });
  lan.handle({ kind: "snapshot", view });
  const state = { listed: [lan], asked: [] as string[], nowMs: 0 };
  const observeUnlisted = (pool: KnownPool, secretsId: string): Promise<PoolSession> => {
    state.asked.push(`${pool.host}:${pool.port} with the key of ${secretsId}`);
    const end = (): Promise<void> => {
      state.listed = state.listed.filter((each) => each !== wan);
      return Promise.resolve(wan.ended(undefined));
    };
    const wan = new PoolSession(pool, "guest", { send: () => undefined, end, kill: end });
    if (typeof answer !== "string") wan.handle({ kind: "snapshot", view: answer });
    else wan.handle({ kind: "problem", problem: { kind: answer, message: "No.", advice: "" } });
    return Promise.resolve(wan);
  };
  const adopt = (wan: PoolSession): void => void state.listed.push(wan);
  const pools = new FederatedPools(
    {
      memoryOf: () => undefined,
      raftReaders: () => [],
      wantsFederation: () => true,
      list: () => state.listed,
      observeUnlisted,
      adopt,
    },
    () => state.nowMs,
  );
  const run = async (): Promise<void> => {
    for (let round = 0; round < 5; round += 1) await turn(pools.renew());
  };
  return Object.assign(state, {
    run,
    lan,
    missing: () => pools.missingSourcesOf(lan).map(({ pool, state }) => `${pool.name} ${state}`),
    note: () =>
      pools
        .unreadOf(lan)
        .map(({ sentence }) => sentence)
        .join(),
  });
}

it("observes the WAN pool with the LAN pool's key and ranges, and for as long as that one", async () => {
  const window = windowWith(["10.1.0.2/32"], WAN);
  await window.run();
  expect(window.asked).toEqual(["10.1.0.2:8302 with the key of lan/10.1.0.1:8301"]);
  expect(window.listed[1]?.pool).toMatchObject({ name: "dc1 WAN", confirmedCidrs: ["10.1.0.2/32"] });
  window.listed.shift();
  await window.run();
  expect(window.listed).toEqual([]);
});

it.each([
  ["no range", [], "10.1.0.1"],
  ["other ranges", ["10.2.0.0/16"], "10.1.0.1"],
  ["every range, if servers advertise a link-local address", ["0.0.0.0/0"], "169.254.0.1"],
  ["every range, if servers advertise this machine", ["0.0.0.0/0"], "127.0.0.1"],
])("contacts no server with %s", async (_, ranges, ip) => {
  const strings = EAST.strings.map((text) => (/^10\.1\.0\.[12]$/.test(text) ? ip : text));
  const window = windowWith(ranges, WAN, { ...EAST, strings });
  await window.run();
  expect(window.asked).toEqual([]);
  expect(window.note()).toContain("no server is in the IP ranges");
});

it.each([
  ["noListener", 2, 3],
  ["wrongKey", 1, 1],
] as const)("after %s, has asked %i servers at once, and %i after a minute", async (kind, first, later) => {
  const window = windowWith(["10.1.0.0/24"], kind);
  await window.run();
  expect(window.asked).toHaveLength(first);
  window.nowMs += 60_000;
  await window.run();
  expect([window.asked.length, window.listed.length]).toEqual([later, 1]);
  expect(window.note()).toContain("The WAN pool isn't read: No.");
});

it("asks another server for the WAN pool once the first has left", async () => {
  const window = windowWith(["10.1.0.0/24"], WAN);
  await window.run();
  window.listed[1]?.handle({ kind: "snapshot", view: { ...WAN, isSilent: true } });
  await window.run();
  expect(window.asked).toHaveLength(1);

  window.lan.handle({ kind: "snapshot", view: poolOf("lan", { east: "east-c1 east-s1:left east-s2" }) });
  await window.run();
  expect(window.listed.slice(1).map(({ pool }) => pool.host)).toEqual(["10.1.0.2"]);
});

it("reads the WAN pool through a server's API only until a guest reads it", async () => {
  const window = windowWith([], WAN, askedAt(EAST, "east-s1", "api"));
  await window.run();
  expect(window.listed[1]?.pool).toMatchObject({ plane: "wan", api: { kind: "consulHttp" } });
  const guest = idleSession(wanPoolOf({ ...KNOWN_POOL, id: "another" }));
  guest.handle({ kind: "snapshot", view: WAN });
  window.listed.push(guest);
  await window.run();
  expect(window.listed.slice(1)).toEqual([guest]);
});

it("doesn't report the WAN pool of an API that gives no list at all, and asks as soon as it does", async () => {
  const api = askedAt(EAST, "east-s1", "api");
  const window = windowWith([], "forbidden", api);
  await window.run();
  expect(window.missing()).toEqual(["dc1 WAN failed"]);

  window.lan.handle({ kind: "snapshot", view: { ...api, problems: [raftOnly("")] } });
  await window.run();
  expect([window.missing(), window.asked.length]).toEqual([[], 1]);

  window.lan.handle({ kind: "snapshot", view: api });
  await window.run();
  expect(window.asked).toHaveLength(2);
});

it("doesn't list a WAN pool that lacks this pool's servers", async () => {
  const window = windowWith(["10.1.0.0/24"], namesakeOf(WAN));
  await window.run();
  expect(window.listed).toHaveLength(1);
  expect(window.note()).toContain("Another pool answered");
});

it("asks for the LAN pool of another datacenter only within the ranges, and lists no other pool as that", async () => {
  const at = (view: PoolView, port: number): PoolView => ({
    ...view,
    columns: { ...view.columns, port: view.columns.port.map(() => port) },
  });
  const outside = windowWith(["10.1.0.1/32"], at(WAN, 8302), at(EAST, 8301));
  const within = windowWith(["10.1.0.0/24"], at(WAN, 8302), at(EAST, 8301));
  await Promise.all([outside.run(), within.run()]);
  expect(outside.asked).toHaveLength(1);
  expect(within.asked[1]).toBe("10.1.0.2:8301 with the key of lan/10.1.0.1:8301");
  expect(within.note()).toContain("west LAN isn't read: Another pool answered");
});

it("awaits the WAN pool until its first answer or failure", async () => {
  for (const answer of [WAN, "noListener"] as const) {
    const window = windowWith(["10.1.0.2/32"], answer);
    const running = window.run();
    expect(window.missing()).toEqual(["dc1 WAN awaited"]);
    await running;
    expect(window.missing()).toEqual(answer === WAN ? [] : ["dc1 WAN failed"]);
  }
});

it.each([
  { change: "joining", ranges: undefined, meanwhile: 2, asked: 1 },
  { change: "a further range", ranges: ["10.1.0.2/32", "10.2.0.0/16"], meanwhile: 2, asked: 2 },
  { change: "a range taken back", ranges: ["10.1.0.1/32"], meanwhile: 1, asked: 2 },
])("lists $meanwhile pools just after $change", async ({ ranges, meanwhile, asked }) => {
  const window = windowWith(["10.1.0.2/32"], WAN);
  await window.run();
  const { pool, worker, observation } = window.lan;
  const next = new PoolSession(
    ranges ? { ...pool, confirmedCidrs: ranges } : pool,
    "guest",
    worker,
    observation,
  );
  next.handle({ kind: "snapshot", view: EAST });
  window.listed[0] = next;

  const running = window.run();
  expect(window.listed).toHaveLength(meanwhile);
  await running;
  expect(window.listed.slice(1).map((wan) => wan.pool.confirmedCidrs)).toEqual([next.pool.confirmedCidrs]);
  expect(window.asked.filter((line) => line.includes(":8302 "))).toHaveLength(asked);
});
