import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  spanAt,
  swimlanesOf,
  withUnwatched,
  type Swimlane,
} from "../../../engine/incidents/past/swimlanes.ts";
import { EVENT_KINDS } from "../../../engine/view/pool/event.ts";
import {
  flapsOf,
  swimlanesWithin,
  marksOf,
  neighbourMs,
  eventsText,
  markSentence,
  swimlaneSentence,
} from "../../../webview/timeline/swimlanes.ts";
import { confirmed, faulted, happened, logOf } from "./sampleLog.ts";
import { clockText } from "../../../engine/view/text/formatting.ts";

const KILLED = [
  faulted(100, 2, "kill web-1"),
  happened(110, "memberSuspected"),
  confirmed(112),
  happened(130, "memberFailed"),
  faulted(150, 2, "undone: kill web-1", "undone"),
  happened(155, "memberJoined"),
];

it("draws a killed member as alive, suspect, failed and alive again", () => {
  const [lane] = swimlanesOf(logOf(KILLED, [["web-1", "alive"]], 50), 200);
  expect(lane?.spans.map(({ state, fromMs, toMs }) => [state, fromMs, toMs])).toEqual([
    ["alive", 50, 110],
    ["suspect", 110, 130],
    ["failed", 130, 155],
    ["alive", 155, 200],
  ]);
  expect(flapsOf(KILLED)).toEqual([KILLED[5]]);
});

it("draws what was not known as unknown, never as alive", () => {
  const [lane] = swimlanesOf(logOf([happened(110, "memberSuspected")], [], 50), 120);
  expect(lane?.spans[0]).toEqual({ state: "unknown", fromMs: 50, toMs: 110, by: "" });
});

it("draws a time in which nobody watched as unknown", () => {
  const lanes = swimlanesOf(logOf(KILLED, [["web-1", "alive"]], 50), 200);
  const gaps = [
    { kind: "unwatched", fromMs: 0, toMs: 60 },
    { kind: "unwatched", fromMs: 170, toMs: 190 },
  ] as const;
  const spans = lanes.flatMap((lane) => withUnwatched(lane, gaps).spans);
  expect(spans.map(({ state, fromMs }) => `${fromMs} ${state}`).join(", ")).toBe(
    "50 unknown, 60 alive, 110 suspect, 130 failed, 155 alive, 170 unknown, 190 alive",
  );
});

it("counts a flap only if a member failed and was back within a minute, as Serf does", () => {
  const flaps = (backMs: number, gone: "memberFailed" | "memberLeft"): number | undefined =>
    flapsOf([happened(1_000, gone), happened(backMs, "memberJoined")]).length;
  expect([flaps(60_999, "memberFailed"), flaps(61_000, "memberFailed"), flaps(2_000, "memberLeft")]).toEqual([
    1, 0, 0,
  ]);
});

it("counts a refuted suspicion", () => {
  const log = logOf([happened(10, "memberSuspected"), happened(12, "memberRefuted")], [["web-1", "alive"]]);
  expect(swimlanesOf(log, 20).map((each) => swimlaneSentence(each, 20))).toEqual([
    expect.stringMatching(/\. refuted 1×\.$/),
  ]);
});

it("marks a fault from when it was injected until it was undone, and one in force without an end", () => {
  const again = faulted(170, 2, "kill web-1");
  expect(marksOf([...KILLED, again])).toEqual([
    { kind: "fault", text: "kill web-1", fromMs: 100, toMs: 150 },
    { kind: "fault", text: "kill web-1", fromMs: 170, toMs: undefined },
  ]);
});

it("notes the end of a fault whose beginning is no longer kept", () => {
  expect(marksOf([faulted(5, 3, "undone: pause db-1", "undone")])).toEqual([
    { kind: "note", text: "undone: pause db-1", fromMs: 5, toMs: 5 },
  ]);
});

it("marks a mix where it was found", () => {
  expect(marksOf([happened(7, "mixFound", "edge-1", "Members of dc2 are here.")])).toEqual([
    { kind: "mix", text: "Members of dc2 are here.", fromMs: 7, toMs: 7 },
  ]);
});

it("shows the members that changed most, in the order in which they changed first", () => {
  const log = logOf([
    happened(10, "memberSuspected", "late-but-busy"),
    happened(11, "memberRefuted", "late-but-busy"),
    happened(5, "memberUpdated", "early"),
    happened(6, "memberFailed", "once"),
    happened(7, "memberJoined", "early"),
    happened(99, "memberFailed", "outside"),
  ]);
  const { shown, left } = swimlanesWithin(swimlanesOf(log, 200), { fromMs: 0, toMs: 50 }, 2);
  expect(shown.map(({ member }) => member)).toEqual(["early", "late-but-busy"]);
  expect(left).toBe(1);
});

it("goes from event to event of a lane", () => {
  const [lane] = swimlanesOf(logOf(KILLED, [["web-1", "alive"]], 50), 200);
  if (lane === undefined) throw new Error("no lane");
  expect([neighbourMs(lane, 112, 1), neighbourMs(lane, 112, -1), neighbourMs(lane, 155, 1)]).toEqual([
    130,
    110,
    undefined,
  ]);
  expect(spanAt(lane, 130)?.state).toBe("failed");
  expect(spanAt(lane, 49)).toBeUndefined();
});

it("covers the time from the first moment until now without a gap, whatever happened", async () => {
  const events = fc.array(
    fc.record({
      kind: fc.constantFrom(...EVENT_KINDS),
      member: fc.constantFrom("a", "b"),
      after: fc.nat(50),
    }),
  );
  await fc.assert(
    fc.property(events, (drawn) => {
      let atMs = 100;
      const log = logOf(
        drawn.map(({ kind, member, after }) => happened((atMs += after), kind, member)),
        [["a", "alive"]],
        100,
      );
      for (const { spans } of swimlanesOf(log, atMs + 10)) {
        expect(spans[0]?.fromMs).toBe(100);
        expect(spans.at(-1)?.toMs).toBe(atMs + 10);
        spans.slice(1).forEach((span, i) => {
          expect(span.fromMs).toBe(spans[i]?.toMs);
          expect(span.state).not.toBe(spans[i]?.state);
        });
      }
    }),
  );
});

const events = [happened(60_000, "memberSuspected"), happened(65_000, "memberFailed")];

function lane(): Swimlane {
  const [first] = swimlanesOf(logOf(events, [], 1_000), 90_000);
  if (first === undefined) throw new Error("no lane");
  return first;
}

it("reads a lane at a moment", () => {
  expect(swimlaneSentence(lane(), 65_000)).toBe(
    `web-1 at ${clockText(65_000)}: failed; failed since ${clockText(65_000)}, reported by srv-1.`,
  );
  expect(swimlaneSentence(lane(), 2_000)).toBe(`web-1 at ${clockText(2_000)}: its state was unknown.`);
});

it("says how long a fault lasted, or lasts", () => {
  const fault = { kind: "fault", text: "kill web-1", fromMs: 60_000 } as const;
  expect(markSentence({ ...fault, toMs: 70_000 }, 99_000)).toMatch(/^Fault: kill web-1, from .* for 10 s\.$/);
  expect(markSentence({ ...fault, toMs: undefined }, 99_000)).toMatch(/since .*, for 39 s now\.$/);
});

it("copies events as a table", () => {
  expect(eventsText(events).split("\n")).toEqual([
    "time\tmember\twhat\tby\tincarnation",
    "1970-01-01T00:01:00.000Z\tweb-1\tsuspected\tsrv-1\t1",
    "1970-01-01T00:01:05.000Z\tweb-1\tfailed\tsrv-1\t1",
  ]);
});

it("copies a member's name as text, never as a formula", () => {
  expect(eventsText(events.map((event) => ({ ...event, member: "=1+1" })))).toContain("\t'=1+1\t");
});
