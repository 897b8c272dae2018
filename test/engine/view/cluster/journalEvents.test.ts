import { expect, it } from "vitest";
import { rowIn, toJournalEvents } from "../../../../engine/view/cluster/journalEvents.ts";
import { addressOf } from "../../../../engine/view/pool/poolView.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { happened } from "../../../webview/timeline/sampleLog.ts";
import { wholeOf } from "../judged.ts";

it("names the member that reported an event, unless its address is unknown", () => {
  const view = poolOf("lan", { east: "web-1 web-2" });
  const events = [addressOf(view, 1), "10.9.9.9:8301", "web-1", ""].map((by) => ({
    ...happened(1, "memberFailed"),
    by,
  }));
  const names = toJournalEvents(events, view, new Set()).map(({ by }) => by);
  expect(names).toEqual(["web-2", "10.9.9.9:8301", "web-1", ""]);
});

it("notes the pool of an event, and whether the member's own pool was read too", () => {
  const wan = poolOf("wan", { east: "s1", west: "s1" });
  const events = ["s1.east", "s1.west"].map((member) => happened(1, "memberFailed", member));
  const [east, west] = toJournalEvents(events, wan, new Set(["east"]));
  expect(east).toMatchObject({ member: "s1.east", datacenter: "east", pool: "wan", isSecondhand: true });
  expect(west).toEqual({ ...events[1], datacenter: "west", pool: "wan" });
});

it("finds a member's row, and not its namesake's in another datacenter", () => {
  const { view } = wholeOf(poolOf("lan", { east: "c1 s1" }), poolOf("wan", { east: "s1", west: "s1" }));
  const rows = ["east", "west", "north"].map((datacenter) => rowIn(view, { member: "s1", datacenter }));
  expect(rows).toEqual([1, 2, undefined]);
});
