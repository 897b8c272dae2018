import { expect, it } from "vitest";
import { eventsOf, pastWith } from "../../view/toldEvents.ts";

const [FIRST, SECOND, THIRD] = ["A", "B", "C"].map((time) => `01JB8ZQ4M${time}X7T2W9K3R6D0FNVC`);

function lanesAfter(line: string): string[] {
  const events = eventsOf(line).map((event) => ({
    ...event,
    title: "10.1.0.2",
    was: event.kind === "memberJoined" ? ("unknown" as const) : ("alive" as const),
  }));
  return pastWith(events).lanes.map(
    ({ member, spans }) => `${member}: ${spans.map(({ state }) => state).join(" ")}`,
  );
}

it("gives an Alertmanager one lane, whatever names it had", () => {
  expect(
    lanesAfter(`-90 ${FIRST} Reaped, -60 ${SECOND} Joined, -30 ${SECOND} Reaped, -9 ${THIRD} Joined`),
  ).toEqual([`${THIRD}: alive reaped alive reaped alive`]);
});

it("doesn't let the end of its old name end a peer that has restarted", () => {
  expect(lanesAfter(`-60 ${SECOND} Joined, -50 ${FIRST} Reaped`)).toEqual([`${SECOND}: unknown alive`]);
});
