/** What a guest costs a very large pool, and one that is never at rest, in virtual time. */
import { expect, it } from "vitest";
import { SeededRandom } from "../../engine/base/random.ts";
import { guestBudget } from "../../engine/observe/client/guest/budget.ts";
import { GuestTransport } from "../../engine/observe/client/guest/guestTransport.ts";
import { Guest } from "../../engine/observe/client/guest/guest.ts";
import { memberAddress } from "../../engine/simulate/world/swimPool.ts";
import { FakeNetwork, type FakeMember } from "./fakePool.ts";

function watch(members: readonly FakeMember[]): FakeNetwork {
  const [seed, security] = [memberAddress(1), { label: "" }];
  const transport = new GuestTransport(security, [seed], [{ base: "10.0.0.0", prefixBits: 8 }]);
  const times = { pingTimeoutMs: 800, streamTimeoutMs: 10_000 };
  const guest = new Guest(
    transport,
    { seed, security, budget: guestBudget(5_000), ...times },
    new SeededRandom(1),
  );
  return new FakeNetwork(guest, members, [], new SeededRandom(2));
}

/** Members listed per second, between the second answer and the last one. */
function rowsASecond(size: number, isGrowing: boolean): number {
  const members = Array.from({ length: size }, (_, i) => ({ name: `m${i}`, address: memberAddress(i + 1) }));
  const network = watch(members);
  network.onEvent = (_, { kind }) => {
    if (isGrowing && kind === "stateRead")
      members.push({ name: `m${members.length}`, address: memberAddress(members.length + 1) });
  };
  network.run((isGrowing ? 2 : 6) * size + 30_000);
  const [, first, ...later] = network.uttered.filter(({ over }) => over === "tcp");
  return (1_000 * size * later.length) / ((later.at(-1)?.at ?? 0) - (first?.at ?? 0));
}

it.each([false, true])("50,000 members give a guest no more than 10,000 do; growing: %s", (isGrowing) => {
  const large = rowsASecond(50_000, isGrowing);
  expect(large).toBeGreaterThan(0);
  expect(large).toBeLessThanOrEqual(1.001 * rowsASecond(10_000, isGrowing));
});

/** The bytes of all lists that a guest reads in that time. If the pool flaps, a member is always suspect. */
function bytesRead(size: number, forMs: number, isFlapping: boolean): number {
  const members = Array.from({ length: size }, (_, i): FakeMember => ({
    name: `m${i}`,
    address: memberAddress(i + 1),
    state: isFlapping && i === 1 ? "suspect" : "alive",
  }));
  const network = watch(members);
  network.onEvent = () => (network.events.length = network.uttered.length = 0);
  network.run(forMs);
  return network.listBytes;
}

it.each([
  { size: 10_000, forMs: 120_000 },
  { size: 1_000, forMs: 120_000 },
])(
  "$size members that flap for $forMs ms cost at most 1 MB and 10 kB a second more than at rest",
  ({ size, forMs }) => {
    const [atRest, flapping] = [bytesRead(size, forMs, false), bytesRead(size, forMs, true)];
    expect(flapping).toBeGreaterThan(2 * atRest);
    expect(flapping - atRest).toBeLessThanOrEqual(1_000_000 + 10 * forMs);
  },
  600_000,
);
