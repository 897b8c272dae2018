import { expect, it } from "vitest";
import { NO_EVENTS, type PoolEvent } from "../../../engine/view/pool/event.ts";
import type { Lead } from "../../../engine/incidents/lead.ts";
import { asInHeadline, lanesWithin } from "../../../webview/overview/lanes.ts";
import { happened, logOf } from "../timeline/sampleLog.ts";

it("has what lasts first, and nothing that ended before its time", () => {
  const event = (kind: PoolEvent["kind"], member: string, atMs: number): PoolEvent => ({
    kind,
    member,
    atMs,
    by: "",
    incarnation: 1,
    detail: "",
  });
  const events = [
    event("memberFailed", "leftover", 120),
    event("memberFailed", "web-1", 150),
    event("memberFailed", "web-2", 160),
    event("memberJoined", "web-2", 170),
  ];
  const before = [
    ["web-1", "alive"],
    ["web-2", "alive"],
  ] as const;
  const outage = {
    kind: "incident",
    incident: "",
    isOutage: true,
    label: "No leader",
    sentence: "",
  } as const;
  const story = [
    { ...outage, state: "over", fromMs: 10, toMs: 20 },
    { ...outage, state: "recovering", fromMs: 90, toMs: 180 },
  ] as const;

  const lanes = lanesWithin({ fromMs: 100, toMs: 200 }, story, { ...NO_EVENTS, events, before });
  expect(
    lanes.map(({ title, bars }) => [title, ...bars.map(({ kind, toMs }) => `${kind} until ${toMs}`)]),
  ).toEqual([
    ["No leader (recovering)", "broken until 180", "recovering until 200"],
    ["web-1", "broken until 200"],
    ["web-2", "broken until 170"],
  ]);
});

it("goes on for a member that is alive again, while the report warns of it", () => {
  const log = logOf([happened(150, "memberFailed"), happened(170, "memberJoined")], [["web-1", "alive"]]);
  const [lane] = lanesWithin({ fromMs: 100, toMs: 200 }, [], log, new Map([["web-1", "cut off"]]));
  expect(lane).toMatchObject({ isPast: false, bars: [{ toMs: 170 }, { word: "cut off", toMs: 200 }] });
});

it("calls an incident recovering for as long as its headline does", () => {
  const entry = {
    kind: "incident",
    incident: "",
    isOutage: true,
    label: "",
    sentence: "",
    state: "over",
    fromMs: 10,
  } as const;
  const recovering = (id: string) => ({ state: "recovering", incident: { id } }) as Lead;

  expect(asInHeadline(entry, recovering(entry.incident))).toMatchObject({ state: "recovering" });
  expect(asInHeadline(entry, recovering("another"))).toBe(entry);
});
