/** When a guest reads which member, at rest and in trouble, and what that costs. */
import { describe, expect, it } from "vitest";
import { guestBudget, type GuestBudget } from "../../../../../engine/observe/client/guest/budget.ts";
import { Endpoint, GuestTransport } from "../../../../../engine/observe/client/guest/guestTransport.ts";
import { ReadSchedule, type ListedState } from "../../../../../engine/observe/client/guest/readSchedule.ts";

const DAY_MS = 86_400_000;
const OWNER = new GuestTransport({ label: "" }, [], []);
const endpoint = (n: number): Endpoint => new Endpoint({ ip: `10.1.0.${n}`, port: 8301 }, OWNER);

/** A pool of which five members may be asked. Each answers or fails at once. */
class Pool {
  readonly reads: { at: number; text: string; isExtra: boolean }[] = [];
  readonly listed = new Map<string, ListedState>();
  readonly schedule: ReadSchedule;
  /** Reads of these members fail. */
  readonly down = new Set<string>();
  /** Every list shows a suspicion of a server. */
  isFlapping = false;
  now = 0;

  constructor(
    budget = guestBudget(5_000),
    private readonly members = 5,
    private readonly listBytes = 1_000,
  ) {
    this.schedule = new ReadSchedule(budget);
    for (const n of [1, 2, 3, 4, 5]) {
      this.schedule.add(endpoint(n), false);
      this.listed.set(endpoint(n).text, "alive");
    }
  }

  run(untilMs: number): this {
    const { schedule } = this;
    while (schedule.deadline <= untilMs) {
      this.now = Math.max(this.now, schedule.deadline);
      const read = schedule.next(this.now, () => true);
      if (read === undefined) continue;
      this.reads.push({ at: this.now, text: read.endpoint.text, isExtra: read.isExtra });
      if (this.down.has(read.endpoint.text)) {
        schedule.ended(this.now, read, 0);
        schedule.failed(this.now, read, false);
        continue;
      }
      schedule.ended(this.now, read, this.listBytes);
      schedule.answered(read.endpoint, this.listBytes);
      schedule.learn(this.members, this.listed);
      if (this.isFlapping) schedule.hint(this.now, true);
    }
    this.now = untilMs;
    return this;
  }

  missPing(n: number): this {
    this.schedule.pinged(this.now, endpoint(n), false);
    return this;
  }

  get extras(): Pool["reads"] {
    return this.reads.filter(({ isExtra }) => isExtra);
  }
}

it("reads one member after another every five seconds at rest", () => {
  expect(new Pool().run(25_000).reads).toEqual(
    [1, 2, 3, 4, 5, 1].map((n, i) => ({ at: 5_000 * i, text: endpoint(n).text, isExtra: false })),
  );
});

describe("a member whose list is wanted", () => {
  function readsAfterWanting(pool: Pool, untilMs: number): [number, boolean][] {
    const before = pool.reads.length;
    pool.schedule.want(endpoint(1).text);
    const reads = pool.run(untilMs).reads.slice(before);
    return reads.filter(({ text }) => text === endpoint(1).text).map(({ at, isExtra }) => [at, isExtra]);
  }

  it("is read at once, and only once", () => {
    expect(readsAfterWanting(new Pool().run(6_000), 24_000)).toEqual([[6_000, true]]);
  });

  it("gets the next turn too if that fails, which shows that it is gone", () => {
    const pool = new Pool().run(6_000);
    pool.down.add(endpoint(1).text);
    expect(readsAfterWanting(pool, 24_000)).toEqual([
      [6_000, true],
      [10_000, false],
    ]);
  });

  it.each([
    ["through a tunnel", guestBudget(5_000, true), 5, 1_000],
    ["in a pool of 10,000", guestBudget(5_000), 10_000, 3_000_000],
  ])("gets the next turn within one interval %s", (_, budget, members, bytes) => {
    expect(readsAfterWanting(new Pool(budget, members, bytes).run(6_000), 24_000)).toEqual([[10_000, false]]);
  });
});

describe("a missed ping", () => {
  it("has the healthy members read in rotation, every 500 ms for four seconds", () => {
    const pool = new Pool();
    pool.listed.set(endpoint(4).text, "suspect");
    const { extras } = pool.run(20_700).missPing(2).run(60_000);
    expect(extras.map(({ at }) => at - 20_700)).toEqual([0, 500, 1_000, 1_500, 2_000, 2_500, 3_000, 3_500]);
    expect(extras.map(({ text }) => text)).toEqual([1, 3, 5, 1, 3, 5, 1, 3].map((n) => endpoint(n).text));
  });

  it("moves no turn", () => {
    const { reads } = new Pool().run(20_700).missPing(2).run(60_000);
    expect(reads.filter(({ isExtra }) => !isExtra)).toEqual(new Pool().run(60_000).reads);
  });

  it("adds no reads if the member has missed the one before too", () => {
    const pool = new Pool().run(20_700).missPing(2).run(30_000);
    const { length } = pool.extras;
    for (let at = 31_000; at < 120_000; at += 1_000) pool.missPing(2).run(at);
    expect(pool.extras).toHaveLength(length);
  });

  it.each([
    ["the user chose a longer interval", guestBudget(5_001)],
    ["reads go through a tunnel", guestBudget(5_000, true)],
  ])("adds no reads if %s", (_, budget) => {
    expect(new Pool(budget).run(20_700).missPing(2).run(60_000).extras).toEqual([]);
  });
});

describe("a turn of a member that has failed", () => {
  function afterFailure(isDown: boolean, budget?: GuestBudget): Pool {
    const pool = new Pool(budget).run(21_000);
    pool.listed.set(endpoint(2).text, "failed");
    if (isDown) pool.down.add(endpoint(2).text);
    return pool.run(600_000);
  }

  it("is followed by one read of a healthy member, until the member is dropped", () => {
    const { reads, extras } = afterFailure(true);
    const lost = reads.filter(({ at, text }) => at > 21_000 && text === endpoint(2).text);
    expect(lost).toHaveLength(4);
    expect(extras.map(({ at }) => at)).toEqual(lost.map(({ at }) => at + 500));
  });

  it("adds no read if it answers, as it does behind a partition", () => {
    expect(afterFailure(false).extras).toEqual([]);
  });

  it("adds no read if the user chose a longer interval", () => {
    expect(afterFailure(true, guestBudget(5_001)).extras).toEqual([]);
  });
});

it.each([
  { members: 5, listBytes: 1_000, readsInTenSeconds: 18 },
  { members: 100, listBytes: 10_000, readsInTenSeconds: 18 },
  { members: 1_000, listBytes: 100_000, readsInTenSeconds: 8 },
  { members: 3_000, listBytes: 300_000, readsInTenSeconds: 2 },
  { members: 10_000, listBytes: 1_100_000, readsInTenSeconds: 0 },
])("keeps its budget while $members members flap all day", ({ members, listBytes, readsInTenSeconds }) => {
  const pool = new Pool(guestBudget(5_000), members, listBytes);
  pool.isFlapping = true;
  const { extras } = pool.run(DAY_MS);
  expect(extras.filter(({ at }) => at < 10_000)).toHaveLength(readsInTenSeconds);
  expect(extras.filter(({ at }, i) => (i + 1) * listBytes > 1_000_000 + 10 * at)).toEqual([]);
  expect(extras.filter(({ at }, i) => at - (extras[i - 1]?.at ?? 0) < 500)).toEqual([]);
});

it("pays for an answer that is larger than the one before", () => {
  const { schedule } = new Pool().run(700).missPing(2);
  const read = schedule.next(700, () => true);
  if (read?.isExtra !== true) throw new Error("no extra read was due");
  schedule.ended(700, read, 2_000_000);
  expect(schedule.deadline).toBe(5_000);
});

it("retries an outdated key only with members that run, however many have left", () => {
  const pool = new Pool();
  const gone = [6, 7, 8, 9].map(endpoint);
  for (const each of gone) {
    pool.schedule.add(each, false);
    pool.schedule.answered(each, 1_000);
  }
  pool.schedule.learn(9, new Map([...pool.listed, ...gone.map(({ text }) => [text, "left"] as const)]));
  for (const n of [1, 2, 3]) pool.schedule.keyRefused(0, endpoint(n));

  const retried = [1, 2, 3, 4, 5, 6].map(
    (n) => pool.schedule.next(n * 30_000, () => true)?.endpoint.text ?? "",
  );
  expect(retried.map((text) => pool.listed.get(text))).toEqual(Array(6).fill("alive"));
});

it("asks the only member that it may ask again within seconds, also in a large pool", () => {
  const pool = new Pool(guestBudget(5_000), 5_000);
  for (const n of [2, 3, 4, 5]) pool.listed.delete(endpoint(n).text);
  pool.run(100_000);

  const before = pool.reads.length;
  pool.down.add(endpoint(1).text);
  const [first, ...later] = pool.run(200_000).reads.slice(before);
  expect(later.slice(0, 4).map(({ at }) => at - (first?.at ?? 0))).toEqual([5_000, 10_000, 15_000, 20_000]);
});
