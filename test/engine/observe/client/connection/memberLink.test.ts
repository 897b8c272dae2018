import { expect, it } from "vitest";
import { MemberLink } from "../../../../../engine/observe/client/connection/memberLink.ts";
import type { ProbeOutcome } from "../../../../../engine/protocol/swim/events.ts";

const times = (count: number, outcome: ProbeOutcome): ProbeOutcome[] =>
  Array.from({ length: count }, () => outcome);

/** The first news of these probes, and its second. */
function firstNews(outcomes: readonly ProbeOutcome[], intervalMs = 1_000): string | undefined {
  const link = new MemberLink(intervalMs, 0);
  for (const [at, outcome] of outcomes.entries()) {
    const news = link.handleProbe(at * intervalMs, outcome);
    if (news !== undefined) return `${news} at ${(at * intervalMs) / 1_000}`;
  }
  return undefined;
}

it("finds within half a minute that only TCP works, also with WAN timings, and beside dead members", () => {
  expect(firstNews(times(60, "tcpOnly"))).toBe("noUdp at 20");
  expect(firstNews(times(12, "tcpOnly"), 5_000)).toBe("noUdp at 20");
  expect(firstNews(times(30, "tcpOnly").flatMap((each) => [each, "failed"] as const))).toBe("noUdp at 20");
});

it("doesn't blame UDP for lost packets, or for a link that is down", () => {
  expect(firstNews(times(60, "ackedLate").flatMap((each) => [each, ...times(3, "tcpOnly")]))).toBeUndefined();
  expect(firstNews(["tcpOnly", ...times(60, "failed"), "tcpOnly"])).toBeUndefined();
});

it("tells of the end of a silence in which the pool may have given up on us", () => {
  expect(firstNews(["acked", ...times(10, "failed"), "acked"])).toBe("isBack at 11");
  expect(firstNews([...times(10, "failed"), "acked"])).toBe("isBack at 10");
  expect(firstNews(["acked", "failed", "acked"])).toBeUndefined();
});
