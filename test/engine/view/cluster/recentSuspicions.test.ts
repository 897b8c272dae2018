import { expect, it } from "vitest";
import { concludedEvents } from "../../../../engine/incidents/past/concludedEvents.ts";
import type { PoolEvent } from "../../../../engine/view/pool/event.ts";
import { recentSuspicions, suspicionText } from "../../../../engine/view/cluster/recentSuspicions.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { eventsOf, logWith, reportedBy } from "../toldEvents.ts";

const POOL = poolOf("lan", { a: "a-s1 a-c1 a-c2 a-c3:suspect" });

function suspicionsAt(seconds: number, ...pools: (readonly [PoolView, PoolEvent[]])[]) {
  const [own, ...others] = pools.map(([view]) => ({ view, nowMs: view.atMs + 1_000 * seconds }));
  return recentSuspicions(
    new WholeCluster(own ?? { view: POOL }, others),
    concludedEvents(logWith(reportedBy(...pools))),
  );
}

function toldAt(...asked: Parameters<typeof suspicionsAt>): string[] {
  return suspicionsAt(...asked).map((each) =>
    `${each.name}: ${suspicionText(each)}`.replace(/\d\d:\d\d:\d\d/, "T"),
  );
}

it.each([
  ["0 a-c3 Suspected a-s1", "a-c3: suspected by a-s1 at T"],
  ["0 a-c1 Suspected a-s1, 2 a-c1 Refuted", "a-c1: suspected by a-s1 at T, refuted 2 s later"],
  ["0 a-c1 Suspected, 4 a-c1 Failed a-c2", "a-c1: suspected at T, failed 4 s later"],
  [
    "0 a-c1 Suspected, 1 a-c1 Suspected a-c2, 4 a-c1 Failed, 5 a-c1 Left",
    "a-c1: suspected by a-c2 at T, failed 4 s later",
  ],
  [
    "0 a-c1 Suspected a-s1, 4 a-c1 Failed, 9 a-c1 Joined",
    "a-c1: suspected by a-s1 at T, failed 4 s later, came back after 5 s",
  ],
  ["0 a-c1 Suspected a-s1, 3 a-c1 Left", "a-c1: suspected by a-s1 at T, left 3 s later"],
  ["0 a-c1 Suspected a-s1, 1 a-c1 Refuted, 5 a-c1 Refuted", "a-c1: suspected before T, and refuted it"],
])("tells of %s", (events, text) => {
  expect(toldAt(30, [POOL, eventsOf(events)])).toEqual([text]);
});

it.each([
  ["a failure whose suspicion wasn't seen", "0 a-c1 Suspected, 1 a-c1 Refuted, 9 a-c1 Failed"],
  ["what only the other side of a partition said", "0 a-c1 Suspected, 4 a-c1 Failed, 9 a-c1 Corrected"],
  ["a suspicion whose end was missed", "0 a-c1 Suspected"],
])("says nothing of %s", (_, events) => {
  expect(toldAt(30, [POOL, eventsOf(events)])).toEqual([]);
});

it("names an accuser that was heard only after a list had told of the suspicion", () => {
  const accusations = [{ accused: 3, accuser: 2, sinceMs: POOL.atMs, incarnation: 1 }];
  const events = eventsOf("0 a-c1 Suspected, 1 a-c3 Suspected, 2 a-c1 Refuted").map((event) =>
    event.kind === "memberRefuted" ? { ...event, suspectedBy: "a-s1" } : event,
  );
  expect(toldAt(30, [{ ...POOL, accusations }, events])).toEqual([
    "a-c1: suspected by a-s1 at T, refuted 2 s later",
    "a-c3: suspected by a-c2 at T",
  ]);
});

it("keeps a suspicion while it lasts and for ten minutes after its outcome, and knows nothing of later events", () => {
  const events = eventsOf("5 a-c1 Suspected, 6 a-c3 Suspected, 10 a-c1 Refuted");
  const namesAt = (seconds: number): string[] =>
    suspicionsAt(seconds, [POOL, events]).map(({ name }) => name);
  expect([0, 609, 610].map(namesAt)).toEqual([[], ["a-c1", "a-c3"], ["a-c3"]]);
});

it("tells the WAN pool's suspicion of a server only while that is alive in its own pool", () => {
  const wan = poolOf("wan", { a: "a-s1", b: "b-s1" });
  const events = eventsOf("0 a-s1.a Suspected b-s1.b, 8 a-s1.a Refuted");
  expect(toldAt(30, [POOL, []], [wan, events])).toEqual([
    "a-s1: suspected over the WAN by b-s1.b at T, refuted 8 s later",
  ]);
  expect(toldAt(30, [poolOf("lan", { a: "a-s1:failed a-c1" }), []], [wan, events])).toEqual([]);
});
