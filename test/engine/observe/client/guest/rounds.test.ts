/** Which members a guest goes on asking although others list them as dead. */
import { assert, expect, it } from "vitest";
import { SeededRandom } from "../../../../../engine/base/random.ts";
import { guestBudget } from "../../../../../engine/observe/client/guest/budget.ts";
import { GuestTransport } from "../../../../../engine/observe/client/guest/guestTransport.ts";
import { ReadSchedule } from "../../../../../engine/observe/client/guest/readSchedule.ts";
import { Rounds } from "../../../../../engine/observe/client/guest/rounds.ts";
import { encodeTags } from "../../../../../engine/protocol/serf/tags.ts";
import type { PushPullNode } from "../../../../../engine/protocol/wire/messages.ts";
import { encodePushPull } from "../../../../../engine/protocol/wire/pushPull.ts";
import {
  decodePushPullColumns,
  type PushPullColumns,
} from "../../../../../engine/protocol/wire/pushPullColumns.ts";

const SEED = { ip: "10.1.0.1", port: 7946 };
const OTHER = { ip: "10.2.0.1", port: 7946 };
const IN_TURN = { isExtra: false, expectedBytes: 0 };

function answer(
  states: Readonly<Record<string, PushPullNode["state"]>>,
  meta: Uint8Array = new Uint8Array(0),
): PushPullColumns {
  const nodes = Object.entries(states).map(([name, state]): PushPullNode => {
    const place = name === "a" ? SEED : OTHER;
    return { name, ...place, state, meta, incarnation: 1, versions: [1, 5, 2, 2, 5, 4] };
  });
  const rows = decodePushPullColumns(
    encodePushPull({ kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) }),
  );
  if (!rows.ok) throw new Error(rows.error.message);
  return rows.value;
}

/** Addresses in the order in which they are asked, one a minute. */
function asked(reads: ReadSchedule, fromMinute: number): string[] {
  return [0, 1].flatMap((i) => reads.next((fromMinute + i) * 60_000, () => true)?.endpoint.text ?? []);
}

it("a member that answers from behind a cut is asked and found until it is silent", () => {
  const transport = new GuestTransport({ label: "" }, [SEED], [{ base: "10.0.0.0", prefixBits: 8 }]);
  const reads = new ReadSchedule(guestBudget(5_000));
  const rounds = new Rounds(transport, reads, SEED, new SeededRandom(1));
  rounds.learn(0, answer({ a: "alive", b: "alive" }));
  const other = transport.admit(OTHER);
  if (typeof other === "string") throw new Error(other);
  reads.answered(other, 100);
  rounds.learn(0, answer({ a: "alive", b: "dead" }));
  rounds.learn(0, answer({ a: "alive" }));
  expect(asked(reads, 1).sort()).toEqual(["10.1.0.1:7946", "10.2.0.1:7946"]);
  expect(typeof rounds.find("b")).toBe("object");
  for (let silence = 0; silence < 4; silence += 1) reads.failed(0, { endpoint: other, ...IN_TURN }, false);
  rounds.learn(0, answer({ a: "alive" }));
  expect(asked(reads, 10)).toEqual(["10.1.0.1:7946", "10.1.0.1:7946"]);
  expect(rounds.find("b")).toContain("no member is called");
});

it("a member that left in order is not asked again while others answer, unless the user has named it", () => {
  const transport = new GuestTransport({ label: "" }, [SEED], [{ base: "10.0.0.0", prefixBits: 8 }]);
  const reads = new ReadSchedule(guestBudget(5_000));
  const rounds = new Rounds(transport, reads, SEED, new SeededRandom(1));
  const [seed, other] = [transport.admit(SEED), transport.admit(OTHER)];
  if (typeof seed === "string" || typeof other === "string") throw new Error("not admitted");
  rounds.learn(0, answer({ a: "alive", b: "alive" }));
  reads.answered(seed, 100);
  reads.answered(other, 100);
  rounds.learn(0, answer({ a: "alive", b: "left" }));
  reads.failed(0, { endpoint: other, ...IN_TURN }, false);
  expect(asked(reads, 10)).toEqual(["10.1.0.1:7946", "10.1.0.1:7946"]);
  reads.failed(0, { endpoint: seed, ...IN_TURN }, false);
  expect(asked(reads, 20).sort()).toEqual(["10.1.0.1:7946", "10.2.0.1:7946"]);

  rounds.learn(0, answer({ a: "left", b: "alive" }));
  reads.answered(other, 100);
  expect(asked(reads, 30).sort()).toEqual(["10.1.0.1:7946", "10.2.0.1:7946"]);
});

it.each(["gossip", "a list"])(
  "a member that %s shows to be back is asked once, though it fails again",
  (by) => {
    const transport = new GuestTransport({ label: "" }, [SEED], [{ base: "10.0.0.0", prefixBits: 8 }]);
    const reads = new ReadSchedule(guestBudget(5_000));
    const rounds = new Rounds(transport, reads, SEED, new SeededRandom(1));
    const failed = answer({ a: "alive", b: "dead" });
    rounds.learn(0, failed);
    if (by === "gossip") rounds.addNewcomer(OTHER);
    else rounds.learn(0, answer({ a: "alive", b: "alive" }));
    rounds.learn(0, failed);
    const read = reads.next(60_000, () => true);
    if (read === undefined) throw new Error("nobody is asked");
    rounds.learn(0, failed);
    expect(rounds.failedAt(read.endpoint)).toBe("b");
    reads.failed(60_000, read, false);
    rounds.learn(0, failed);
    expect(asked(reads, 10)).toEqual(["10.1.0.1:7946", "10.1.0.1:7946"]);
  },
);

it.each([
  [10, "node", true],
  [300, "node", false],
  [300, "consul", true],
])("among %i members, a suspect with the role %s brings an extra read: %s", (size, role, isExtra) => {
  const reads = new ReadSchedule(guestBudget(5_000));
  const rounds = new Rounds(new GuestTransport({ label: "" }, [SEED], []), reads, SEED, new SeededRandom(1));
  const meta = encodeTags(Object.entries({ role, dc: "dc1", port: "8300", vsn: "2", build: "1.8.7:" }));
  assert(meta.ok);
  const others = Object.fromEntries(Array.from({ length: size }, (_, at) => [`m${at}`, "alive" as const]));

  for (const b of ["alive", "suspect"] as const)
    rounds.learn(0, answer({ ...others, a: "alive", b }, meta.value));
  expect(reads.next(1_000, () => true)?.isExtra === true).toBe(isExtra);
  expect(rounds.isServer("b")).toBe(role === "consul");
});
