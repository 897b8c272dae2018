import { expect, it } from "vitest";
import { Contact } from "../../../../../engine/observe/client/connection/contact.ts";
import { Departures } from "../../../../../engine/observe/client/findings/departures.ts";
import { ViewBuilder } from "../../../../../engine/observe/client/members/viewBuilder.ts";
import { poolOf } from "../../../../webview/overview/scenes.ts";

it.each([
  [[5_000], true],
  [[5_000, 10_000], true],
  [[10_000], false],
  [[10_000, 15_000], false],
])(
  "a member that is alive at 0 ms, and goes in the lists at %j ms, was seen to leave: %s",
  (times, isGraceful) => {
    const contact = new Contact(new ViewBuilder({ ...poolOf("lan", { fra: "s1" }).info, attach: "shadow" }));
    const departures = new Departures(contact);
    contact.answered(0, "s2");

    for (const atMs of times) {
      contact.answered(atMs, "s2");
      const kind = atMs === times.at(-1) ? "memberLeft" : "memberLeaving";
      const event = { atMs, kind, member: "s1", by: "s2", incarnation: 1, detail: "" } as const;
      departures.record(event, atMs === times[0] ? "alive" : "leaving");
    }
    expect(departures.recent(20_000).has("s1")).toBe(isGraceful);
  },
);

it("a member that memberlist has as left has left gracefully, however rarely the lists are read", () => {
  const departures = new Departures(new Contact(new ViewBuilder(poolOf("lan", { fra: "s1" }).info)));
  departures.recordOwnLeave(0, "s1", "alive");
  departures.recordOwnLeave(0, "s2", "unknown");
  expect([[...departures.recent(20_000)], [...departures.earlier]]).toEqual([["s1"], ["s2"]]);
});
