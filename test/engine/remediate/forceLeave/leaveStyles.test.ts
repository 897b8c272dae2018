import { expect, it } from "vitest";
import { forceLeaveLine } from "../../../../engine/remediate/forceLeave/leaveFormats.ts";

it.each([
  ["consul", "lan", "", "web-1", "consul force-leave web-1"],
  ["consul", "wan", "", "s1.dc2", "consul force-leave -wan s1.dc2"],
  ["consul", "lan", "team", "web-1", "consul force-leave -partition team web-1"],
  ["nomad", "wan", "", "s1.global", "nomad server force-leave s1.global"],
  ["serf", "lan", "", "-prune", "serf force-leave -- -prune"],
  ["serf", "lan", "", "a;b", "serf force-leave 'a;b'"],
] as const)("writes one line for %s, %s, partition '%s', member %s", (kind, plane, partition, name, line) => {
  expect(forceLeaveLine({ kind, plane, partition }, name)).toBe(line);
});
