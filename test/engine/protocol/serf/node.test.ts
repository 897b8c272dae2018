/** Stories of a small Serf pool: the status in which members see each other after each thing that can happen. */
import { pack } from "msgpackr";
import { describe, expect, it } from "vitest";
import { bytesFromText, concatBytes } from "../../../../engine/base/bytes.ts";
import { Secret } from "../../../../engine/base/secret.ts";
import { NodeAead } from "../../../../engine/io/network/gossip/aead.ts";
import { encodeSerfMessage } from "../../../../engine/protocol/serf/messages.ts";
import { decodeTags } from "../../../../engine/protocol/serf/tags.ts";
import { Keyring } from "../../../../engine/protocol/wire/encryption.ts";
import { keyRequest, queryOf, SmallPool, type Peer } from "./smallPool.ts";

describe("joining", () => {
  it("makes each see the other, and tells both", () => {
    const pool = new SmallPool();
    const [a, b] = pool.joined("a", "b");
    expect([a?.view, b?.view]).toEqual([
      { a: "alive", b: "alive" },
      { a: "alive", b: "alive" },
    ]);
    expect(b?.told("joinFinished")).toEqual([{ kind: "joinFinished", join: 1, reached: 1, failures: [] }]);
    expect(a?.told("memberJoined").map(({ name }) => name)).toEqual(["a", "b"]);
  });

  it("says who could not be reached", () => {
    const pool = new SmallPool();
    const a = pool.add("a");
    a.tell({ kind: "join", join: 7, addresses: [{ ip: "10.9.9.9", port: 7946 }] });
    pool.run(1_000);
    expect(a.told("joinFinished")).toMatchObject([
      { join: 7, reached: 0, failures: [{ peer: { ip: "10.9.9.9" } }] },
    ]);
  });
});

describe("leaving and failing", () => {
  it("shows a member that left as left, and remembers it", () => {
    const pool = new SmallPool();
    const [a, b, c] = pool.joined("a", "b", "c");
    c?.tell({ kind: "leave" });
    pool.run(10_000);
    expect(c?.told("left")).toEqual([{ kind: "left", isSpread: true }]);
    expect([a?.view["c"], b?.view["c"]]).toEqual(["left", "left"]);
    expect(a?.told("memberLeft").map(({ name, isForced }) => ({ name, isForced }))).toEqual([
      { name: "c", isForced: false },
    ]);
  });

  it("shows a member that fell silent as failed, and alive again once it is back", () => {
    const pool = new SmallPool();
    const [a, b, c] = pool.joined("a", "b", "c");
    if (c === undefined) throw new Error("no c");
    pool.world.network.partition(["c"], ["a", "b"]);
    pool.world.network.partition(["a", "b"], ["c"]);
    pool.run(40_000);
    expect([a?.view["c"], b?.view["c"]]).toEqual(["failed", "failed"]);
    pool.world.network.heal();
    pool.run(120_000);
    expect([a?.view["c"], b?.view["c"], c.view["a"]]).toEqual(["alive", "alive", "alive"]);
  });

  it("lets an operator take a failed member for left, on all members", () => {
    const pool = new SmallPool();
    const [a, b, c] = pool.joined("a", "b", "c");
    c?.stop();
    pool.run(40_000);
    a?.tell({ kind: "forceLeave", node: "c", prune: false });
    pool.run(5_000);
    expect([a?.view["c"], b?.view["c"]]).toEqual(["left", "left"]);
    expect(a?.told("forceLeaveFinished")).toEqual([
      { kind: "forceLeaveFinished", node: "c", isSpread: true },
    ]);
    expect(b?.told("memberLeft").map(({ isForced }) => isForced)).toEqual([true]);
  });

  it("erases a failed member that is pruned, on all members", () => {
    const pool = new SmallPool();
    const [a, b, c] = pool.joined("a", "b", "c");
    c?.stop();
    pool.run(40_000);
    a?.tell({ kind: "forceLeave", node: "c", prune: true });
    pool.run(5_000);
    expect([a?.view, b?.view]).toEqual([
      { a: "alive", b: "alive" },
      { a: "alive", b: "alive" },
    ]);
    expect(b?.told("memberReaped").map(({ name, isForced }) => ({ name, isForced }))).toEqual([
      { name: "c", isForced: true },
    ]);
  });

  it("refuses to prune a member that is alive", () => {
    const pool = new SmallPool();
    const [a] = pool.joined("a", "b");
    a?.tell({ kind: "forceLeave", node: "b", prune: true });
    expect(a?.told("commandRefused").map(({ reason }) => reason)).toEqual([
      expect.stringContaining("b is alive"),
    ]);
    pool.run(5_000);
    expect(a?.view["b"]).toBe("alive");
  });

  it("lets a live member refute that it leaves", () => {
    const pool = new SmallPool();
    const [a, b] = pool.joined("a", "b", "c");
    a?.tell({ kind: "forceLeave", node: "b", prune: false });
    expect(a?.view["b"]).toBe("leaving");
    pool.run(5_000);
    expect([a?.view["b"], b?.view["b"]]).toEqual(["alive", "alive"]);
  });

  it("forgets the failed after the reconnect timeout and those who left after the tombstone timeout", () => {
    const pool = new SmallPool();
    const config = { reconnectTimeoutMs: 100_000, tombstoneTimeoutMs: 60_000 };
    const a = pool.add("a", { config });
    const [b, c] = ["b", "c"].map((name) => pool.add(name));
    for (const peer of [b, c]) if (peer !== undefined) pool.join(peer, a);
    pool.run(3_000);
    b?.stop();
    c?.tell({ kind: "leave" });
    pool.run(10_000);
    c?.stop();
    pool.run(70_000);
    expect(a.view).toEqual({ a: "alive", b: "failed" });
    pool.run(80_000);
    expect(a.view).toEqual({ a: "alive" });
  });
});

describe("tags", () => {
  it("reach all members while the node runs", () => {
    const pool = new SmallPool();
    const [a, b] = pool.joined("a", "b");
    b?.tell({ kind: "setTags", tags: [["role", "größer"]] });
    pool.run(3_000);
    const seen = decodeTags(a?.node.members.find("b")?.meta ?? new Uint8Array(0));
    expect(seen).toEqual({ ok: true, value: [["role", "größer"]] });
    expect(a?.told("memberUpdated").map(({ name }) => name)).toEqual(["b"]);
  });

  it("are refused when they are too long for the wire", () => {
    const [a] = new SmallPool().joined("a");
    a?.tell({ kind: "setTags", tags: [["long", "x".repeat(600)]] });
    expect(a?.told("commandRefused")[0]?.reason).toMatch(/exceeds limit of 512 bytes/);
  });
});

describe("user events", () => {
  const deploy = encodeSerfMessage({
    kind: "userEvent",
    time: 1,
    name: "deploy",
    payload: bytesFromText("7"),
    canCoalesce: false,
  });

  it("reach every member once, also through one that joins later", () => {
    const pool = new SmallPool();
    const [a, b, c] = pool.joined("a", "b", "c");
    if (a === undefined || b === undefined) throw new Error("three have joined");
    pool.sendRaw(b, a, deploy);
    pool.run(3_000);
    const [late, ignoring] = [pool.add("d"), pool.add("e")];
    pool.join(late, b);
    pool.join(ignoring, b, true);
    pool.run(3_000);
    const heard = [a, b, c, late, ignoring].map((peer) => peer?.told("userEvent").map(({ name }) => name));
    expect(heard).toEqual([["deploy"], ["deploy"], ["deploy"], ["deploy"], []]);
  });

  it("are passed on in the next round of gossip, however long there was nothing to send", () => {
    for (const restMs of [10_000, 10_333, 10_777]) {
      const pool = new SmallPool();
      const [a, b, c] = pool.joined("a", "b", "c");
      pool.run(restMs);
      if (a !== undefined && b !== undefined) pool.sendRaw(b, a, deploy);
      pool.run(450);
      expect([b, c].map((peer) => peer?.told("userEvent").length)).toEqual([1, 1]);
    }
  });
});

describe("queries", () => {
  const filter = (type: number, value: unknown): Uint8Array =>
    concatBytes([Uint8Array.of(type), pack(value)]);
  /** The asker is no application of ours, so each ack that reaches it is dropped with its sender's name. */
  const ackedBy = (asker: Peer): string[] =>
    asker.told("messageDropped").map(({ reason }) => reason.slice(-1));

  it("are acknowledged only by those whom the filters name", () => {
    const pool = new SmallPool();
    const a = pool.add("a", { tags: [["role", "web"]] });
    const b = pool.add("b", { tags: [["role", "db-main"]] });
    const c = pool.add("c", { tags: [["role", "db-copy"]] });
    for (const peer of [b, c]) pool.join(peer, a);
    pool.run(3_000);
    const filters = { q: filter(1, { Tag: "role", Expr: "^db-(main|spare)$" }), n: filter(0, ["c"]) };
    for (const [id, [name, one]] of Object.entries(filters).entries())
      pool.sendRaw(b, a, encodeSerfMessage({ ...queryOf(a.node.address, name), id, filters: [one] }));
    pool.run(2_000);
    expect([a, b, c].map((peer) => peer.told("query").map(({ name }) => name))).toEqual([[], ["q"], ["n"]]);
    expect(ackedBy(a).sort()).toEqual(["b", "c"]);
  });

  it("bring an ack through other members when the direct one is lost", () => {
    const pool = new SmallPool();
    const [a, b] = pool.joined("a", "b", "c", "d");
    if (a === undefined || b === undefined) throw new Error("four have joined");
    pool.world.network.partition(["b"], ["a"]);
    const query = { ...queryOf(a.node.address, "q"), relayFactor: 2, filters: [filter(0, ["b"])] };
    pool.sendRaw(a, b, encodeSerfMessage(query));
    pool.run(1_000);
    expect(new Set(ackedBy(a))).toEqual(new Set(["b"]));
  });

  it("change the keys of all members: install, use, remove", () => {
    const [old, fresh] = [new Uint8Array(16).fill(1), new Uint8Array(32).fill(2)];
    const pool = new SmallPool();
    const rings = [1, 2, 3].map(() => new Keyring(new NodeAead(), [new Secret(old)]));
    const [a, b, ...others] = rings.map((keyring, i) => pool.add(`n${i}`, { keyring }));
    if (a === undefined || b === undefined) throw new Error("three were added");
    for (const peer of [b, ...others]) pool.join(peer, a);
    pool.run(3_000);
    for (const [id, [operation, key]] of Object.entries({
      install: fresh,
      use: fresh,
      remove: old,
    }).entries()) {
      const query = { ...queryOf(a.node.address, `_serf_${operation}-key`), id, payload: keyRequest(key) };
      pool.sendRaw(b, a, encodeSerfMessage(query));
      pool.run(4_000);
    }
    expect(rings.map((ring) => ring.all.map((key) => key.sizeBytes))).toEqual([[32], [32], [32]]);
    expect(JSON.stringify(a.events)).not.toContain("AgICAg");
  });
});

describe("one name, two addresses", () => {
  it("lets the pool decide, and the newcomer stops", () => {
    const pool = new SmallPool();
    const [a, b] = pool.joined("a", "b", "c");
    const double = pool.add("b");
    if (a !== undefined) pool.join(double, a);
    pool.run(15_000);
    expect(double.told("nameVoteFinished")).toMatchObject([{ isWon: false }]);
    expect(double.node.deadline).toBe(Infinity);
    expect(b?.node.deadline).toBeLessThan(Infinity);
    expect(a?.node.members.find("b")).toMatchObject({ ip: "10.0.0.2", status: "alive" });
  });
});

describe("withdrawing", () => {
  it("answers no push/pull and passes nothing on, then leaves", () => {
    const pool = new SmallPool();
    const [a, b] = pool.joined("a", "b", "c");
    b?.tell({ kind: "withdraw" });
    const asked = pool.add("x");
    if (b !== undefined) pool.join(asked, b);
    pool.run(10_000);
    expect(asked.told("joinFinished")).toMatchObject([{ reached: 0 }]);
    expect(b?.told("left")).toEqual([{ kind: "left", isSpread: true }]);
    expect(a?.view["b"]).toBe("left");
  });
});

describe("malicious messages", () => {
  it("cannot make a member send to an address outside of the pool", () => {
    const pool = new SmallPool();
    const a = pool.add("a", { mayReach: ({ ip }) => ip.startsWith("10.0.0.") });
    const b = pool.add("b");
    pool.join(b, a);
    pool.run(2_000);
    const message = encodeSerfMessage({
      kind: "userEvent",
      time: 1,
      name: "x",
      payload: new Uint8Array(0),
      canCoalesce: false,
    });
    const relay = encodeSerfMessage({ kind: "relay", ip: "192.168.1.1", port: 8301, node: "", message });
    pool.sendRaw(b, a, relay);
    pool.run(100);
    expect(a.told("messageDropped").map(({ reason }) => reason)).toEqual([
      "nothing is sent to 192.168.1.1:8301: it is no address of this pool",
    ]);
  });
});
