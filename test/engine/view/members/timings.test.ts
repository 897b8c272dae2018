import { expect, it } from "vitest";
import { lan, suspicionTimeoutMs, wan } from "../../../../engine/protocol/swim/config.ts";
import { timingsOf } from "../../../../engine/view/members/timings.ts";
import { samplePool } from "../../../webview/samplePool.ts";

const { info } = samplePool(1);

it.each([
  ["LAN", { ...info, plane: "lan" }, lan()],
  ["WAN", { ...info, plane: "wan" }, wan()],
  ["WAN", { ...info, kind: "nomad", plane: "lan" }, wan()],
] as const)("gives a %s pool the times that its members use", (_profile, pool, config) => {
  for (const members of [1, 9, 10, 412, 10_000]) {
    const timings = timingsOf(pool, members);
    const shortest = suspicionTimeoutMs(config.suspicionMult, members, config.probeIntervalMs);
    expect(timings).toMatchObject({ probeTimeoutMs: config.probeTimeoutMs });
    // Members cut the logarithm to three decimals.
    expect(Math.abs(timings.suspicionMs.shortest - shortest)).toBeLessThanOrEqual(30);
    expect(timings.suspicionMs.longest).toBe(config.suspicionMaxTimeoutMult * timings.suspicionMs.shortest);
  }
});
