import { expect, it } from "vitest";
import { oneSided, ViewReader, type Gaps } from "../../../../engine/diagnose/evidence/fromView.ts";
import { ViewBuilder } from "../../../../engine/observe/client/members/viewBuilder.ts";
import { stateCode, type MemberState, type Reporter } from "../../../../engine/view/pool/poolView.ts";

/** For how many seconds a has listed b alone, after rounds 30 s apart in which a lists b so, and b never lists a. */
function secondsAfter(...rounds: readonly MemberState[]): number[] {
  const pool = { id: "p", name: "p", kind: "serf", plane: "lan", attach: "shadow" } as const;
  const builder = new ViewBuilder({ ...pool, environment: "unknown", encrypted: false });
  for (const name of ["a", "b"]) builder.setBelief(builder.table.idOf(name, 0), "alive", 1, 0);
  const { count, columns, strings, tagSets } = builder.table;
  const rows = { info: builder.get("info"), count, columns, strings: strings.strings, tagSets };

  let gaps: Gaps = new Map();
  let seconds: number[] = [];
  for (const [round, state] of rounds.entries()) {
    const lists: MemberState[][] = [
      ["alive", state],
      ["unknown", "alive"],
    ];
    const reporters = lists.map((states, member): Reporter => ({
      address: `10.1.0.${member}:7946`,
      member,
      problem: undefined,
      incarnations: new Uint32Array(2),
      answeredAtMs: (round + 1) * 30_000,
      states: Uint8Array.from(states, stateCode),
    }));
    const found = oneSided(rows, reporters, new ViewReader(), gaps);
    gaps = found.gaps;
    seconds = found.pairs.map(({ forMs }) => forMs / 1_000);
  }
  return seconds;
}

it("the time of a cut doesn't count towards a one-sided list", () => {
  expect(secondsAfter("unknown", "unknown", "unknown", "unknown", "alive")).toEqual([0]);
  expect(secondsAfter("alive", "failed", "failed", "failed", "alive")).toEqual([0]);
});

it("a one-sided list keeps its time through a failure", () => {
  expect(secondsAfter("alive", "alive", "failed", "alive", "alive", "alive")).toEqual([90]);
});
