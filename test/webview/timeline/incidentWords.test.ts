import { expect, it } from "vitest";
import type { IncidentEntry, JournalEntry } from "../../../engine/incidents/journal.ts";
import { pastIncidents } from "../../../engine/incidents/past/pastIncidents.ts";
import { deliveryText, lastedText, phaseLines } from "../../../webview/timeline/incidentWords.ts";

const NOW_MS = 600_000;

function down(more: Partial<IncidentEntry> = {}): IncidentEntry {
  const words = { label: "Server down: s1", sentence: "s1 is down." };
  return {
    kind: "incident",
    incident: "1",
    isOutage: false,
    state: "over",
    fromMs: 0,
    toMs: 120_000,
    ...words,
    ...more,
  };
}

function rowOf(...entries: JournalEntry[]): string[] {
  return pastIncidents(entries, [], NOW_MS).flatMap((each) => [
    lastedText(each, NOW_MS),
    ...phaseLines(each),
  ]);
}

it("claims no duration that wasn't seen", () => {
  expect(rowOf(down())).toEqual(["2 min"]);
  expect(rowOf(down({ isEndUnseen: true }))).toEqual(["at most 2 min"]);
  expect(rowOf(down({ state: "lasting" }))).toEqual(["10 min so far"]);
  expect(rowOf(down({ state: "unread" }))).toEqual(["can't tell"]);
});

it("says how an incident ended if it didn't recover, and lists its phases", () => {
  expect(rowOf(down({ isUnlisted: true }))).toEqual(["2 min", "Server down: s1 (no longer listed)"]);
  expect(rowOf(down(), down({ isOutage: true, label: "Quorum lost", fromMs: 60_000 }))).toEqual([
    "2 min",
    "Server down: s1 (recovered after 2 min)",
    "Quorum lost (recovered after 60 s)",
  ]);
});

it("says which of a receiver's alerts didn't arrive", () => {
  const alert = (kind: "delivered" | "undelivered", isEnd: boolean): JournalEntry => ({
    ...{ kind, isEnd, incident: "1", fromMs: isEnd ? 130_000 : 16_000, label: "", receiver: "Slack" },
  });
  const told = (...alerts: JournalEntry[]) =>
    pastIncidents([down(), ...alerts], [], NOW_MS).map(deliveryText);
  expect(told(alert("undelivered", false))).toEqual(["not delivered"]);
  expect(told(alert("delivered", false), alert("undelivered", true))).toEqual([
    "after 16 s · its end not delivered",
  ]);
  const again = { ...alert("delivered", false), fromMs: 140_000 };
  expect(told(alert("delivered", false), alert("delivered", true), again)).toEqual(["after 16 s"]);
});
