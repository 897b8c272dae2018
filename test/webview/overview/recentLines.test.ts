import { expect, it } from "vitest";
import type { Lead } from "../../../engine/incidents/lead.ts";
import type { JournalEntry } from "../../../engine/incidents/journal.ts";
import { recentSuspicions } from "../../../engine/view/cluster/recentSuspicions.ts";
import { asInHeadline, mostUrgent, recentLines } from "../../../webview/overview/recentLines.ts";
import { wholeOf } from "../../engine/view/judged.ts";
import { eventsOf, pastWith, reportedBy } from "../../engine/view/toldEvents.ts";
import { SAMPLE_MS } from "../samplePool.ts";
import { poolOf } from "./scenes.ts";

const view = poolOf("lan", { a: "s1 c1 c2 c3 c4 c5:suspect old:failed" });

/** `events` is as for `eventsOf`, in seconds before now. All members but `old` were alive before. */
function linesAfter(events: string, entries: readonly JournalEntry[] = []) {
  const reported = reportedBy([view, eventsOf(events)]).map((event) => ({
    ...event,
    was: event.member === "old" ? ("failed" as const) : ("alive" as const),
  }));
  const past = pastWith(reported, entries);
  return recentLines({ view, past, suspicions: recentSuspicions(wholeOf(view), past.events) }, SAMPLE_MS);
}

function textsAfter(inLan: string | undefined, inWan: string, states: string): string[] {
  const wan = poolOf("wan", { a: states });
  const whole = wholeOf(view, wan);
  const past = pastWith(
    reportedBy([view, inLan === undefined ? [] : eventsOf(inLan)], [wan, eventsOf(inWan)]),
  );
  const suspicions = recentSuspicions(whole, past.events);
  return recentLines({ view: whole.view, past, suspicions }, SAMPLE_MS).map(({ text }) => text);
}

it.each([
  ["-3 c5 Suspected s1", ["s1 suspects c5"]],
  ["-3 c5 Suspected", ["c5 is suspected"]],
  ["-500 c1 Suspected s1, -498 c1 Refuted", ["s1 suspected c1 · refuted 2 s later"]],
  ["-9 c1 Refuted", ["c1 refuted a suspicion"]],
  ["-9 c1 Failed", ["c1 failed"]],
  ["-9 c1 Failed, -5 c1 Left", ["c1 failed"]],
  ["-9 c1 Failed, -5 c1 Joined", ["c1 was gone, and came back"]],
  ["-9 c1 Leaving, -8 c1 Left", ["c1 left"]],
  ["-700 c1 Suspected s1, -698 c1 Refuted, -650 c2 Failed", []],
  ["-90 old Failed, -5 old Left", []],
])("tells of %s", (events, texts) => {
  expect(linesAfter(events).map(({ text, detail }) => (detail ? `${text} · ${detail}` : text))).toEqual(
    texts,
  );
});

it("puts like events on one line, and keeps others and later ones apart", () => {
  const lines = linesAfter(
    "-300 c1 Suspected s1, -299 c2 Suspected s1, -298 c3 Suspected s1, -297 c3 Refuted, " +
      "-270 c1 Failed, -254 c2 Failed, -20 c4 Suspected, -10 c4 Failed",
  );
  expect(lines).toMatchObject([
    { kind: "broken", text: "c4 was suspected", detail: "failed 10 s later", member: 4 },
    { kind: "well", text: "s1 suspected c3" },
    {
      kind: "broken",
      text: "s1 suspected c1 and c2",
      detail: "failed 30 s to 45 s later",
      member: undefined,
    },
  ]);
});

it("counts many members, and names accusers only if all are known", () => {
  const textWith = (accuser: string) =>
    linesAfter(
      `-9 c1 Suspected s1, -9 c2 Suspected s1, -9 c3 Suspected s1, -9 c4 Suspected ${accuser}, ` +
        "-7 c1 Refuted, -7 c2 Refuted, -7 c3 Refuted, -7 c4 Refuted",
    ).map(({ text }) => text);
  expect(["c5", ""].flatMap(textWith)).toEqual(["c5 and s1 suspected 4 members", "4 members were suspected"]);
});

it.each([
  ["-40 s1.a Suspected, -9 s1.a Failed", "s1 was suspected over the WAN"],
  ["-9 s1.a Failed", "s1 failed over the WAN"],
])("tells once of what only the WAN pool saw: %s", (events, text) => {
  expect(textsAfter(undefined, events, "s1:failed")).toEqual([text]);
});

it("doesn't let a suspicion over the WAN hide a failure in the LAN pool", () => {
  const texts = textsAfter("-12 s1 Failed, -7 s1 Joined", "-400 s1.a Suspected, -396 s1.a Refuted", "s1");
  expect(texts).toEqual(["s1 was gone, and came back", "s1 was suspected over the WAN"]);
});

it("keeps an old incident that goes on, even if there is room for only one line", () => {
  const outage = {
    kind: "incident",
    incident: "",
    isOutage: true,
    label: "No leader",
    sentence: "",
  } as const;
  const lines = linesAfter("-9 c1 Refuted", [
    { ...outage, state: "over", fromMs: 10, toMs: 20 },
    { ...outage, state: "lasting", fromMs: 30 },
  ]);
  expect(lines.map(({ text }) => text)).toEqual(["c1 refuted a suspicion", "No leader (ongoing)"]);
  expect(mostUrgent(lines, 1)).toMatchObject([{ kind: "broken" }]);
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

it("no longer calls a peer dropped once it is back", () => {
  const texts = (events: string) => linesAfter(events).map(({ text }) => text);
  expect(texts("-90 c1 Reaped")).toEqual(["c1 was dropped from the list"]);
  expect(texts("-90 c1 Reaped, -30 c1 Joined")).toEqual(["c1 was gone, and came back"]);
});

it("doesn't stretch a shared bar back to an old failure", () => {
  const [line] = linesAfter("-3000 c1 Failed, -2900 c1 Joined, -60 c1 Failed, -50 c2 Failed");
  expect(line?.bars.at(-1)).toMatchObject({ kind: "broken", fromMs: SAMPLE_MS - 60_000 });
});
