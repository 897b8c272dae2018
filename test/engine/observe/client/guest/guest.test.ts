/** A guest goes on when agents hang or restart, keys are rotated, and UDP is blocked. */
import { expect, it } from "vitest";
import type { Outbox } from "../../../../../engine/base/machine.ts";
import { SeededRandom } from "../../../../../engine/base/random.ts";
import { Secret } from "../../../../../engine/base/secret.ts";
import { NodeAead } from "../../../../../engine/io/network/gossip/aead.ts";
import { guestBudget } from "../../../../../engine/observe/client/guest/budget.ts";
import { GuestTransport } from "../../../../../engine/observe/client/guest/guestTransport.ts";
import { Guest, type GuestEvent } from "../../../../../engine/observe/client/guest/guest.ts";
import { Keyring } from "../../../../../engine/protocol/wire/encryption.ts";
import type { StreamMessage } from "../../../../../engine/protocol/wire/messages.ts";
import { sealStream, StreamReader } from "../../../../../engine/protocol/wire/stream.ts";
import { FakeNetwork, type FakeMember } from "../../../../simulation/fakePool.ts";

const SEED = { ip: "10.1.0.1", port: 7946 };
const SECURITY = { label: "" };

/** A guest without confirmed ranges, which may ask only its seed. */
function watching(members: readonly FakeMember[], isWan = false): FakeNetwork {
  const times = { pingTimeoutMs: 800, streamTimeoutMs: 10_000 };
  const options = { seed: SEED, security: SECURITY, budget: guestBudget(5_000), isWan, ...times };
  const guest = new Guest(new GuestTransport(SECURITY, [SEED], []), options, new SeededRandom(1));
  return new FakeNetwork(guest, members, [], new SeededRandom(2));
}

it("goes on asking an agent that hung, was killed and runs again", () => {
  const members: FakeMember[] = [{ name: "a", address: SEED }];
  const network = watching(members);
  network.run(3_000);
  const [agent] = members.splice(0);
  network.refusal = "reset";
  network.run(20_000);
  members.push(...(agent === undefined ? [] : [agent]));
  network.events.length = 0;
  network.run(90_000);
  expect(network.events.map(({ kind }) => kind)).toContain("stateRead");
});

it("accepts an answer from another address of the machine that was asked", () => {
  const network = watching([{ name: "a", address: SEED, speaksFrom: { ip: "10.2.0.1", port: 7946 } }]);
  network.run(10_000);
  const kinds = new Set(network.events.map(({ kind }) => kind));
  expect([...kinds].sort()).toEqual(["pong", "stateRead"]);
});

it("says when UDP no longer passes, and when it does again", () => {
  const network = watching([{ name: "a", address: SEED }]);
  const told = (untilMs: number): number[] => {
    network.run(untilMs);
    return network.events
      .splice(0)
      .flatMap((event) => (event.kind === "poolProblems" ? [event.problems.length] : []));
  };
  expect(told(10_000)).toEqual([]);
  network.isUdpBlocked = true;
  expect(told(60_000)).toEqual([1]);
  network.isUdpBlocked = false;
  expect(told(90_000)).toEqual([0]);
});

it("pings a WAN pool that has never answered only once an hour, and as usual once it does", () => {
  const network = watching([{ name: "a", address: SEED }], true);
  const count = (wanted: GuestEvent["kind"], untilHour: number): number => {
    network.run(untilHour * 3_600_000);
    return network.events.splice(0).filter(({ kind }) => kind === wanted).length;
  };

  network.isUdpBlocked = true;
  expect([1, 2, 3].map((hour) => count("missed", hour))).toEqual([13, 1, 1]);
  network.isUdpBlocked = false;
  expect(count("pong", 3.5)).toBeGreaterThan(100);
});

const secretOf = (byte: number): Secret => new Secret(new Uint8Array(16).fill(byte));
const keyringOf = (...keys: readonly Secret[]): Keyring => new Keyring(new NodeAead(), keys);

/** A guest of one agent that reads and writes under `keysNow` alone. */
function encrypted(guestKeys: Keyring, keysNow: () => Keyring) {
  const security = { label: "", keyring: guestKeys };
  const times = { pingTimeoutMs: 800, streamTimeoutMs: 10_000 };
  const options = { seed: SEED, security, budget: guestBudget(5_000), ...times };
  const guest = new Guest(new GuestTransport(security, [SEED], []), options, new SeededRandom(1));
  const kinds: string[] = [];
  const pending: (() => void)[] = [];
  let [now, sent, streams] = [0, 0, 0];
  const step = (input: Parameters<Guest["step"]>[1]): void => guest.step(now, input, out);
  const out: Outbox<GuestEvent> = {
    send: () => (sent += 1),
    dial: () => {
      const stream = (streams += 1);
      pending.push(() => step({ kind: "streamOpened", stream, peer: SEED, dialed: true }));
      return stream;
    },
    write: (stream, bytes) => {
      sent += 1;
      const agentKeys = keysNow();
      const asked = new StreamReader({ label: "", keyring: agentKeys, dialed: false }).push(bytes);
      const nodes = [
        { name: "a", ...SEED, meta: new Uint8Array(0), incarnation: 1, state: "alive" },
      ] as const;
      const state = nodes.map((node) => ({ ...node, versions: [1, 5, 2, 2, 5, 4] as const }));
      const answer: StreamMessage =
        asked?.ok === true
          ? { kind: "pushPull", join: false, nodes: state, userState: new Uint8Array(0) }
          : { kind: "err", error: "No installed keys could decrypt the message" };
      const sealed = sealStream(answer, { label: "", keyring: agentKeys, dialed: false, compress: true });
      pending.push(() => step({ kind: "streamData", stream, bytes: sealed }));
    },
    close: () => undefined,
    event: ({ kind }) => kinds.push(kind),
  };
  const run = (ms: number): number => {
    const before = sent;
    for (const end = now + ms; now < end; now += 100) {
      step({ kind: "deadline" });
      for (const deliver of pending.splice(0)) deliver();
    }
    return sent - before;
  };
  return { kinds, run, step };
}

it("switches to the pool's new key after a key rotation", () => {
  const [old, fresh] = [secretOf(1), secretOf(2)];
  const agentKeys = keyringOf(old);
  const { kinds, run } = encrypted(keyringOf(old, fresh), () => agentKeys);
  run(6_000);
  agentKeys.add(fresh);
  agentKeys.use(fresh);
  agentKeys.remove(old);
  kinds.length = 0;
  run(20_000);
  expect(kinds).toContain("stateRead");
  expect(kinds).not.toContain("unanswered");
});

it("asks only twice a minute if a member refuses each of its keys in turn", () => {
  const [old, fresh] = [secretOf(1), secretOf(2)];
  const guestKeys = keyringOf(old, fresh);
  const { kinds, run } = encrypted(guestKeys, () => keyringOf(guestKeys.primary === old ? fresh : old));
  run(60_000);
  expect(kinds).toContain("unanswered");
  expect(run(600_000)).toBe(20);
});

it("rarely asks an agent that refuses its key, until it is given the new one", () => {
  const agentKeys = keyringOf(secretOf(1));
  const { kinds, run, step } = encrypted(keyringOf(secretOf(1)), () => agentKeys);
  run(6_000);
  agentKeys.add(secretOf(2));
  agentKeys.use(secretOf(2));
  agentKeys.remove(secretOf(1));
  run(10_000);
  expect(kinds).toContain("unanswered");
  expect(run(600_000)).toBe(20);

  kinds.length = 0;
  step({ kind: "command", command: { kind: "keys", keys: [secretOf(2)] } });
  run(15_000);
  expect(kinds).toContain("stateRead");
});

it("reads again when the pool goes back to the old key", () => {
  let agentKeys = keyringOf(secretOf(2));
  const { kinds, run } = encrypted(keyringOf(secretOf(1)), () => agentKeys);
  run(100_000);
  agentKeys = keyringOf(secretOf(1));
  run(40_000);
  expect(kinds).toContain("stateRead");
});

it("goes on at the new address of the host name that the user gave", () => {
  const members: FakeMember[] = [{ name: "a", address: SEED }];
  const network = watching(members);
  network.run(3_000);
  const address = { ip: "10.1.0.9", port: 7946 };
  members.splice(0, 1, { name: "a", address });
  network.run(60_000);
  network.events.length = 0;
  network.command({ kind: "seed", address });
  network.run(70_000);
  expect(network.events.map(({ kind }) => kind)).toContain("stateRead");
});
