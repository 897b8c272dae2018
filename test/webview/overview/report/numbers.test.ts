import { expect, it } from "vitest";
import type { PoolEvent } from "../../../../engine/view/pool/event.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import type { ServerSummary } from "../../../../engine/view/pool/raft.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { numbersOf } from "../../../../webview/overview/report/numbers.ts";
import { wholeOf } from "../../../engine/view/judged.ts";
import { eventsOf, pastWith } from "../../../engine/view/toldEvents.ts";
import { SAMPLE_MS } from "../../samplePool.ts";
import { askedAt, poolOf, withFinding } from "../scenes.ts";

const GOSSIP = poolOf("lan", { east: "east-s1 east-s2 east-s3 east-c1" });

function east(changes: Partial<ServerSummary> = {}): PoolView {
  const led = { cluster: "east", size: 3, running: 3, mayFail: 1, leader: "east-s1", areFollowersRead: true };
  return { ...GOSSIP, servers: [{ ...led, ...changes }] };
}

function shown(pools: Parameters<typeof wholeOf>, events: readonly PoolEvent[] = []): string[] {
  const cluster = wholeOf(...pools);
  return numbersOf(cluster, makeReport({ cluster }), pastWith(events).events).map(
    ({ title, value, detail, tone = "" }) => `${title}: ${value} ${detail} [${tone}]`,
  );
}

it("counts the servers and the leader of one datacenter", () => {
  expect(shown([east()])).toEqual([
    "Members: 4 alive [well]",
    "Servers: 3 of 3 run [well]",
    "Leader: 1 of 1 [well]",
    "Suspected in 10 min: 0 members []",
  ]);
});

it("counts the leaders and the broken links of a federation", () => {
  const wan = poolOf("wan", { east: "east-s1", north: "north-s1", west: "west-s1" });
  const subject = { kind: "link", between: ["east", "west"] } as const;
  expect(shown([east(), withFinding(wan, "wanUnreachable", /west/, { subject })]).slice(1, 3)).toEqual([
    "Leaders: 1 of 3 · 2 unknown [doubt]",
    "Links: 1 of 3 broken [outage]",
  ]);
});

it("shows the lost leader of another datacenter as an outage", () => {
  const wan = poolOf("wan", { east: "east-s1", west: "west-s1 west-s2:failed west-s3:failed" });
  const subject = { kind: "datacenter", name: "west" } as const;
  expect(shown([east(), withFinding(wan, "quorumLost", /west-s[23]/, { subject })])[1]).toMatch(
    /^Leaders: 1 of 2.*\[outage\]/,
  );
});

it("has no servers for Serf", () => {
  expect(shown([{ ...GOSSIP, info: { ...GOSSIP.info, kind: "serf" } }]).slice(1, 3)).toEqual([
    "Merges: 0 problems found [well]",
    "Network: – not checked [doubt]",
  ]);
});

it("doesn't pass a server that runs without its vote", () => {
  const unready = [{ name: "east-s3", why: "noVote" }] as const;
  expect(shown([east({ unready, mayFail: 0 })])[1]).toMatch(/3 of 3 run · 1 not ready \[(?!well)/);
  expect(shown([east({ mayFail: undefined })])[1]).toContain("3 of 3 run · votes not checked");
});

it("doesn't call the leader unchecked while the report misses it", () => {
  expect(shown([withFinding(GOSSIP, "noLeader", /s[123]/)])[2]).toBe("Leader: – none seen [outage]");
});

it("counts nothing as current once the pool is silent", () => {
  expect(shown([{ view: east(), isFailing: true }])).toEqual([
    "Members, last known: 4 alive · 0 failed [silent]",
    "Servers: – not checked [doubt]",
    "Leader: – not checked [doubt]",
    "Suspected in 10 min: – not checked []",
  ]);
});

it("counts a fresh failure as suspected, also if its suspicion wasn't seen", () => {
  const view = poolOf("lan", { east: "east-s1 east-c1:failed east-c2:failed east-c3:failed" });
  expect(shown([view], eventsOf("-700 east-c2 Failed, -90 east-c1 Failed"))[3]).toContain(
    "1 member · none now",
  );
});

it("counts each member that was suspected lately once, and none that an API can't see", () => {
  const suspected = (member: string, agoMs: number): PoolEvent => ({
    ...{ kind: "memberSuspected", member, atMs: SAMPLE_MS - agoMs, by: "", incarnation: 1, detail: "" },
  });
  const events = [suspected("east-s2", 700_000), suspected("east-c1", 9_000), suspected("east-c1", 2_000)];
  expect(shown([east()], events)[3]).toContain("1 member · none now");
  expect(shown([askedAt(east(), "east-s1", "api")])[3]).toContain("– an API doesn't tell");
});
