/** What a guest costs a very large pool, in virtual time. */
import { expect, it } from "vitest";
import { SeededRandom } from "../../engine/base/random.ts";
import { guestBudget } from "../../engine/observe/client/budget.ts";
import { GuestTransport } from "../../engine/observe/client/guestTransport.ts";
import { Guest } from "../../engine/observe/client/guest.ts";
import { memberAddress } from "../../engine/simulate/world/swimPool.ts";
import { FakeNetwork } from "./fakePool.ts";

/** Members listed per second, between the second answer and the last one. */
function rowsASecond(size: number, isGrowing: boolean): number {
  const members = Array.from({ length: size }, (_, i) => ({ name: `m${i}`, address: memberAddress(i + 1) }));
  const [seed, security] = [memberAddress(1), { label: "" }];
  const transport = new GuestTransport(security, [seed], [{ base: "10.0.0.0", prefixBits: 8 }]);
  const times = { pingTimeoutMs: 800, streamTimeoutMs: 10_000 };
  const guest = new Guest(
    transport,
    { seed, security, budget: guestBudget(5_000), ...times },
    new SeededRandom(1),
  );
  const network = new FakeNetwork(guest, members, [], new SeededRandom(2));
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
