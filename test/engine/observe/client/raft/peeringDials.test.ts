import { expect, it } from "vitest";
import { readPeerings } from "../../../../../engine/observe/client/raft/meshJson.ts";
import { PeeringDials } from "../../../../../engine/observe/client/raft/peeringDials.ts";

const NEVER = "0001-01-01T00:00:00Z";
const LATELY = "2027-01-04T04:51:17Z";

/** The states in two readings, ten seconds apart. */
function statesOf(...readings: readonly (readonly [state: string, lastSend: string | null])[]): string[] {
  const dials = new PeeringDials();
  return readings.flatMap(([State, LastSend], at) => {
    const read = readPeerings(
      JSON.stringify([{ Name: "oslo", State, StreamStatus: { LastSend, LastReceive: NEVER } }]),
    );
    return dials.update(at * 10_000, read.ok ? read.value : []).map(({ state }) => state);
  });
}

it("calls a peering failing whose dials go unanswered under a new leader", () => {
  expect(statesOf(["ESTABLISHING", LATELY], ["ESTABLISHING", LATELY])).toEqual(["connecting", "failing"]);
});

it("doesn't, if it connects, or hasn't been dialled", () => {
  expect(statesOf(["ESTABLISHING", LATELY], ["ACTIVE", LATELY])).toEqual(["connecting", "active"]);
  expect(statesOf(["ESTABLISHING", null], ["ESTABLISHING", NEVER])).toEqual(["connecting", "connecting"]);
});
