/** What members ask of a random member, or of all, ends as it would without an observer. In virtual time. */
import { expect, it } from "vitest";
import { SeededRandom } from "../../engine/base/random.ts";
import { Secret } from "../../engine/base/secret.ts";
import { NodeAead } from "../../engine/io/network/gossip/aead.ts";
import { isObserver, OBSERVER_TAGS } from "../../engine/protocol/products/tags.ts";
import { asObserver, serfAgent } from "../../engine/protocol/serf/config.ts";
import type { SerfEvent } from "../../engine/protocol/serf/events.ts";
import { Keyring } from "../../engine/protocol/wire/encryption.ts";
import { Network, plainLink } from "../../engine/simulate/world/network.ts";
import { SerfWorld, type ProcessOptions, type SerfProcess } from "../../engine/simulate/world/serfWorld.ts";

const OBSERVER: Partial<ProcessOptions> = {
  tags: OBSERVER_TAGS,
  config: asObserver(serfAgent()),
  ignores: ({ tags }) => isObserver(tags),
};

class Pool {
  private readonly world = new SerfWorld(
    new Network(new SeededRandom(1), plainLink({ kind: "uniform", minMs: 0.2, maxMs: 2 })),
  );
  private readonly members: SerfProcess[] = [];
  readonly events: SerfEvent[] = [];

  start(name: string, options: Partial<ProcessOptions> = {}): SerfProcess {
    const address = { ip: `10.0.0.${this.members.length + 1}`, port: 7946 };
    const onEvent = (event: SerfEvent): void => void this.events.push(event);
    const member = this.world.start({ name, address, tags: [], config: serfAgent(), onEvent, ...options });
    this.members.push(member);
    return member;
  }

  join(name: string, options: Partial<ProcessOptions> = {}): SerfProcess {
    const [first] = this.members;
    const member = this.start(name, options);
    if (first !== undefined) member.join(first.node.address);
    this.run(5_000);
    return member;
  }

  run(ms: number): void {
    this.world.runFor(ms);
  }
}

it("a restarted member is back at once, whomever it picks from its snapshot", () => {
  const pool = new Pool();
  pool.join("web-1");
  pool.join("laptop", OBSERVER);
  const member = pool.join("web-2", { keepsSnapshot: true });

  for (let restart = 0; restart < 20; restart += 1) {
    member.command({ kind: "leave" });
    pool.run(10_000);
    member.file.text = "alive: web-1 10.0.0.1:7946\nalive: laptop 10.0.0.2:7946\n";
    member.restart(true);
    pool.run(100);
    expect(member.aliveNames()).toContain("web-1");
    pool.run(5_000);
  }
});

it("an observer has no vote on a name", () => {
  const pool = new Pool();
  pool.join("web-1");
  pool.join("web-2");
  pool.join("laptop", OBSERVER);
  pool.join("web-2");
  pool.run(10_000);
  const votes = pool.events.filter(({ kind }) => kind === "nameVoteFinished");
  expect(votes).toEqual([{ kind: "nameVoteFinished", isWon: false, forUs: 0, answers: 1 }]);
});

it("two observers stay in one pool, though each one's guard would refuse the other", () => {
  const guard: ProcessOptions["guard"] = (members) =>
    members.some(({ name }) => !name.startsWith("web")) ? { member: "", reason: "foreign" } : undefined;
  const pool = new Pool();
  const member = pool.join("web-1");
  const observers = ["one", "two"].map((name) => pool.join(name, { ...OBSERVER, guard }));
  pool.run(120_000);

  expect(member.aliveNames().sort()).toEqual(["one", "two", "web-1"]);
  expect(observers.map((each) => each.aliveNames().sort().join())).toEqual(["one,web-1", "two,web-1"]);
  expect(pool.events.filter(({ kind }) => kind === "mergeRefused")).toEqual([]);
});

it.each([
  ["the same keys", [1, 2], 0, [1, 2]],
  ["too few", [1], 1, [1]],
  ["a key of another pool, which it drops", [2, 3, 1], 0, [2, 1]],
])("an observer finds out before it joins that it has %s", (_, given, lacking, kept) => {
  const keyringOf = (bytes: number[]): Keyring =>
    new Keyring(
      new NodeAead(),
      bytes.map((byte) => new Secret(new Uint8Array(32).fill(byte))),
    );
  const pool = new Pool();
  const member = pool.join("web-1", { keyring: keyringOf([1, 2]) });
  const keyring = keyringOf(given);
  const observer = pool.start("laptop", { ...OBSERVER, keyring });
  observer.command({ kind: "checkKeys", address: member.node.address, queryTime: 1 });
  pool.run(5_000);

  expect(pool.events).toContainEqual({ kind: "keysChecked", lacking });
  expect(keyring.all.map((key) => key.reveal()[0])).toEqual(kept);
  expect(member.aliveNames()).toEqual(["web-1"]);
});
