/** Our engine as a member among real agents: what we see is what they see, of us and of each other. */
import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { base64FromBytes, textFromBytes } from "../../engine/base/bytes.ts";
import type { LiveMember } from "../../engine/io/network/gossip/liveMember.ts";
import type { SerfEvent } from "../../engine/protocol/serf/events.ts";
import { estimatedRttSeconds } from "../../engine/protocol/serf/coordinate.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import type { RunningAgent } from "../support/agents/start.ts";
import { MergedPool } from "./memberPools.ts";

/** These pools run side by side, and each test runs in all of them. */
const pools = [
  new MergedPool({ program: "serf", net: `${LOOPBACK}.1`, key: undefined, compress: true }),
  new MergedPool({
    program: "serf",
    net: `${LOOPBACK}.2`,
    key: randomBytes(16),
    compress: false,
    protocol: 4,
  }),
  new MergedPool({ program: "serf-0.10", net: `${LOOPBACK}.3`, key: undefined, compress: false }),
  new MergedPool({ program: "serf-0.10", net: `${LOOPBACK}.4`, key: randomBytes(32), compress: true }),
].filter(({ isPossible }) => isPossible);
const isSkipped = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
const heard = new Map<LiveMember, SerfEvent[]>();

beforeAll(async () => {
  if (isSkipped) return;
  await inAll(async (pool) => {
    await pool.agent(1);
    await Promise.all([2, 3, 4].map((index) => pool.agent(index)));
    for (const index of [11, 12]) {
      const member = await pool.member(index);
      const events: SerfEvent[] = [];
      heard.set(member, events);
      member.onEvent((event) => events.push(event));
    }
  });
});
afterAll(async () => {
  await Promise.all(pools.map((pool) => pool.stop()));
});

it.skipIf(isSkipped)("joins them, is joined by them, and all list the same", async () => {
  await inAll(async (pool) => {
    const m11 = pool.ours("m11");
    expect(await m11.join([{ ip: `${pool.kind.net}.1`, port: 7946 }])).toMatchObject({
      reached: 1,
      failures: [],
    });
    await pool.theirs("a2").command("join", `${pool.kind.net}.12:7946`);
    await eventually(`all lists of ${pool.kind.net} to be one`, async () => {
      const [first, ...others] = await pool.lists();
      const isComplete = Object.keys(first ?? {}).length === 6;
      return isComplete && others.every((list) => isSame(list, first));
    });
  });
});

it.skipIf(isSkipped)("spreads new tags both ways", async () => {
  await inAll(async (pool) => {
    await pool.theirs("a3").command("tags", "-set", "role=db");
    pool.ours("m11").command({ kind: "setTags", tags: [["role", "ours"]] });
    await eventually(`tags in ${pool.kind.net}`, async () => {
      const lists = await pool.lists();
      return lists.every((list) => list["a3"]?.tags["role"] === "db" && list["m11"]?.tags["role"] === "ours");
    });
  });
});

it.skipIf(isSkipped)("hears user events of agents once", async () => {
  await inAll(async (pool) => {
    const ours = [pool.ours("m11"), pool.ours("m12")];
    await pool.theirs("a1").command("event", "-coalesce=false", "deploy", "ü");
    // With four transmissions per member, gossip sometimes misses one of six, upstream too; the next push/pull brings it.
    await eventually(`the event in ${pool.kind.net}`, () =>
      Promise.resolve(ours.every((member) => told(member, "userEvent").length > 0)),
    );
    const heard = ours.flatMap((member) => told(member, "userEvent"));
    expect(heard.map(({ name, payload }) => `${name} ${textFromBytes(payload)}`)).toEqual([
      "deploy ü",
      "deploy ü",
    ]);
  });
});

it.skipIf(isSkipped)("acknowledges their queries, if the filter means us", async () => {
  await inAll(async (pool) => {
    const acksAre = (wanted: string, ...filter: string[]): Promise<boolean> =>
      // A push/pull does not carry queries, so if gossip missed a member, the query is repeated.
      eventually(`${wanted} of ${pool.kind.net} to acknowledge`, async () => {
        const answer = await pool
          .theirs("a2")
          .command("query", "-format=json", "-timeout=2s", "-relay-factor=1", ...filter, "load");
        return (JSON.parse(answer) as { Acks: string[] | null }).Acks?.sort().join() === wanted;
      });
    await acksAre("a1,a2,a3,a4,m11,m12");
    await acksAre("m11", "-tag", "role=^o(u|v)rs$");
  });
});

it.skipIf(isSkipped)("answers Serf's reachability query", async () => {
  await inAll(async (pool) => {
    await eventually(`a1 to reach all of ${pool.kind.net}`, async () => {
      const answer = await pool
        .theirs("a1")
        .command("reachability")
        .catch(() => "");
      return answer.includes("Successfully contacted all live nodes");
    });
  });
});

it.skipIf(isSkipped)("has a coordinate from which agents estimate the same round trip", async () => {
  await inAll(async (pool) => {
    const m11 = pool.ours("m11");
    // Coordinates move with every ping, and a lot on a busy machine, so both estimates only have to agree at some moment.
    await eventually(`estimates to agree within 2 ms in ${pool.kind.net}`, async () => {
      const shown = await pool
        .theirs("a1")
        .command("rtt", "a1", "m11")
        .catch(() => "");
      const theirs = Number(/rtt: ([\d.]+) ms/.exec(shown)?.[1] ?? NaN);
      const a1 = told(m11, "coordinateHeard").findLast(({ name }) => name === "a1")?.coordinate;
      if (a1 === undefined) return false;
      const ours = 1_000 * estimatedRttSeconds(m11.node.vivaldi.coordinate, a1);
      return Math.abs(ours - theirs) < 2;
    });
  });
});

it.skipIf(isSkipped)("follows a change of keys", async () => {
  await inAll(async (pool) => {
    const { key } = pool;
    if (key === undefined) return;
    const fresh = randomBytes(32);
    // If gossip did not bring a query to all, it is repeated, as an operator would do; these operations allow that.
    const keys = (word: string): Promise<string> =>
      eventually(`a1 to ${word.split("=")[0]} in all of ${pool.kind.net}`, () =>
        pool
          .theirs("a1")
          .command("keys", word)
          .catch(() => false as const),
      );
    for (const operation of ["install", "use"]) await keys(`-${operation}=${base64FromBytes(fresh)}`);
    await keys(`-remove=${base64FromBytes(key)}`);
    pool.key = fresh;
    expect((await keys("-list")).match(/\S+ +\[\d\/\d\]/g)).toEqual([`${base64FromBytes(fresh)}  [6/6]`]);
  });
});

it.skipIf(isSkipped)(
  "sees an agent stopped, one killed, and agents see ours crash: all agree who failed",
  async () => {
    await inAll(async (pool) => {
      const a3 = pool.theirs("a3");
      a3.signal("SIGSTOP");
      await Promise.all([pool.kill("a4"), pool.kill("m12")]);
      for (const name of ["a3", "a4", "m12"]) await pool.allSee(name, "failed", ["a3"]);
      const failed = told(pool.ours("m11"), "memberFailed").map(({ name }) => name);
      expect(failed).toEqual(expect.arrayContaining(["a3", "a4", "m12"]));
      // On a busy machine others are taken for failed too, and come back at once.
      for (const name of ["a1", "a2", "m11"]) await pool.allSee(name, "alive", ["a3"]);
      a3.signal("SIGCONT");
      await pool.agent(4);
      for (const name of ["a3", "a4"]) await pool.allSee(name, "alive");
      expect(a3.log()).toContain("Refuting a");
    });
  },
);

it.skipIf(isSkipped)("marks a failed member as left after a force-leave, from either side", async () => {
  await inAll(async (pool) => {
    await pool.theirs("a1").command("force-leave", "m12");
    // a4 was restarted and has never known m12.
    await pool.allSee("m12", "left", ["a4"]);
    // Every push/pull advances the tombstone's Lamport time, so one attempt of ours may be too old.
    await eventually(`m12 to be pruned in ${pool.kind.net}`, async () => {
      pool.ours("m11").command({ kind: "forceLeave", node: "m12", prune: true });
      await pause(1_000);
      return (await pool.lists()).every((list) => list["m12"] === undefined);
    });
  });
});

it.skipIf(isSkipped)(
  "leaves when the pool votes that its name belongs to an agent; that agent stays",
  async () => {
    await inAll(async (pool) => {
      const double = await pool.member(15, { name: "a2" });
      const votes: boolean[] = [];
      double.onEvent((event) => event.kind === "nameVoteFinished" && votes.push(event.isWon));
      await double.join([{ ip: `${pool.kind.net}.1`, port: 7946 }]);
      await eventually(`the vote in ${pool.kind.net}`, () => Promise.resolve(votes.length > 0));
      expect(votes).toEqual([false]);
      expect((await pool.theirs("a1").members()).find(({ name }) => name === "a2")).toMatchObject({
        status: "alive",
        address: `${pool.kind.net}.2:7946`,
      });
      expect(pool.theirs("a2").log()).not.toContain("minority in name conflict resolution");
      pool.forget("a2");
    });
  },
);

it.skipIf(isSkipped)("sees a graceful leave, and leaves gracefully", async () => {
  await inAll(async (pool) => {
    await pool.theirs("a3").command("leave");
    await pool.allSee("a3", "left", ["a3"]);
    const m11 = pool.ours("m11");
    await m11.leave();
    await pool.allSee("m11", "left", ["a3"]);
    for (const name of ["a1", "a2"]) expect(complaints(pool.theirs(name))).toEqual([]);
  });
});

async function inAll(story: (pool: MergedPool) => Promise<void>): Promise<void> {
  await Promise.all(pools.map(story));
}

function told<K extends SerfEvent["kind"]>(
  member: LiveMember | undefined,
  kind: K,
): Extract<SerfEvent, { kind: K }>[] {
  const events = member === undefined ? [] : (heard.get(member) ?? []);
  return events.filter((event): event is Extract<SerfEvent, { kind: K }> => event.kind === kind);
}

/** What an agent complained about our member, without slowness, which a busy machine causes for anybody. */
function complaints(agent: RunningAgent): string[] {
  const slowness =
    /TCP ping|i\/o timeout|UDP probes failed|no acks received|Suspect|Refuting|non-running query/;
  return agent
    .log()
    .split("\n")
    .filter((line) => /\[(WARN|ERR)\]/.test(line) && /m11|127\.\d+\.\d+\.11/.test(line))
    .filter((line) => !slowness.test(line));
}

function isSame(a: unknown, b: unknown): boolean {
  return JSON.stringify(canonical(a)) === JSON.stringify(canonical(b));
}

function canonical(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return entries.map(([key, inner]) => [key, canonical(inner)]);
}
