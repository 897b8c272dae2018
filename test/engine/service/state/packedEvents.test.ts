import { expect, it } from "vitest";
import { msg } from "../../../../engine/base/message.ts";
import { EVENT_PACKING } from "../../../../engine/service/state/packedEvents.ts";
import type { JournalEvent } from "../../../../engine/view/cluster/journalEvents.ts";

it("gives back every field of every event, also of those that 0.6.0 has stored", () => {
  const old = {
    atMs: 1_799_440_006_134.27,
    kind: "memberFailed",
    member: "web-1",
    by: "",
    incarnation: 3,
    detail: "",
  } as const;
  const events: JournalEvent[] = [
    old,
    {
      ...old,
      atMs: 5,
      member: "s1",
      by: "web-1",
      datacenter: "fra",
      pool: "wan",
      isSecondhand: true,
      was: "suspect",
    },
    { ...old, kind: "note", member: "", detail: msg`Server ${"s1"} is down.` },
    { ...old, incarnation: 4 },
  ];
  expect(EVENT_PACKING.unpack(JSON.parse(JSON.stringify(EVENT_PACKING.pack(events))))).toStrictEqual(events);
});
