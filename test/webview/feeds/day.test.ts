import { expect, it } from "vitest";
import {
  DAY_MS,
  dayOf,
  worstPast,
  SLOT_MS,
  type DayIncident,
  type StoredDay,
} from "../../../webview/feeds/day.ts";
import { dayText } from "../../../webview/wall/texts.ts";

const MINUTE_MS = 60_000;
/** Ten minutes into a slot. */
const NOW_MS = 1_000_000 * SLOT_MS + 10 * MINUTE_MS;
const CALM: StoredDay = { incidents: [], troubles: [], unwatched: [] };

function ago(fromMinutes: number, toMinutes?: number) {
  const toMs = toMinutes === undefined ? undefined : NOW_MS - toMinutes * MINUTE_MS;
  return { fromMs: NOW_MS - fromMinutes * MINUTE_MS, toMs };
}

function barOf(stored: Partial<StoredDay>, state: "healthy" | "warning" = "healthy"): string {
  const { runs } = dayOf({ ...CALM, ...stored }, state, NOW_MS);
  return runs.map((run) => `${run.slots} ${run.state}`).join(", ");
}

it("gives a half hour its worst state, however short that was", () => {
  const troubles = [
    { state: "warning", ...ago(125, 45) },
    { state: "outage", ...ago(80, 80) },
  ] as const;
  expect(barOf({ troubles })).toBe("43 healthy, 1 warning, 1 outage, 1 warning, 2 healthy");
});

it("ends with the present state, even if that is no incident", () => {
  expect(barOf({}, "warning")).toBe("47 healthy, 1 warning");
});

it("paints no time green before the first watch, and claims nothing of it", () => {
  const unwatched = [{ fromMs: NOW_MS - DAY_MS, toMs: NOW_MS - 12 * MINUTE_MS }];
  expect(barOf({ unwatched })).toBe("46 unwatched, 2 healthy");
  expect(dayText(dayOf({ ...CALM, unwatched }, "healthy", NOW_MS), NOW_MS)).toMatch(
    /^No incident since [^·]+$/,
  );
});

it("doesn't say that there was no incident if nothing is stored", () => {
  const unwatched = [{ fromMs: NOW_MS - DAY_MS, toMs: NOW_MS }];
  expect(dayText(dayOf({ ...CALM, unwatched }, "warning", NOW_MS), NOW_MS)).toBe("No past is stored");
});

it("draws a long gap, and counts a short one too", () => {
  const unwatched = [ago(190, 135), ago(50, 48)];
  expect(barOf({ unwatched })).toBe("41 healthy, 2 unwatched, 5 healthy");
  expect(dayText(dayOf({ ...CALM, unwatched }, "healthy", NOW_MS), NOW_MS)).toBe(
    "No incident in 24 h · not watched for 57 min",
  );
});

it("lets no storm of incidents push out one that is open, or an outage", () => {
  const over = Array.from({ length: 30 }, (_, at): DayIncident => ({
    id: `${at}`,
    state: at === 29 ? "outage" : "warning",
    label: "",
    outcome: "over",
    ...ago(at + 2, at + 1),
  }));
  const open: DayIncident = { id: "open", state: "warning", label: "", outcome: "ongoing", ...ago(900) };
  const { incidents, incidentCount } = dayOf({ ...CALM, incidents: [...over, open] }, "warning", NOW_MS);
  expect([0, 1, -1].map((at) => incidents.at(at)?.id)).toEqual(["open", "0", "29"]);
  expect(incidentCount).toBe(31);
});

it("recalls last night's outage before a later warning, and nothing that goes on", () => {
  const incident = (
    state: DayIncident["state"],
    outcome: DayIncident["outcome"],
    minutes: number,
  ): DayIncident => ({
    id: `${state} ${minutes}`,
    state,
    label: "",
    outcome,
    ...ago(minutes),
  });
  const going = [
    incident("outage", "ongoing", 2),
    incident("outage", "unread", 3),
    incident("outage", "accepted", 4),
  ];
  const over = [
    incident("outage", "over", 900),
    incident("outage", "over", 400),
    incident("warning", "over", 9),
  ];
  expect(worstPast([...going, ...over])?.id).toBe("outage 400");
  expect(worstPast(going)).toBeUndefined();
});
