import { expect, it } from "vitest";
import { stateCode, type PoolView } from "../../../engine/view/pool/poolView.ts";
import { accusedRows, readings } from "../../../webview/suspicion/suspicions.ts";
import { samplePool } from "../samplePool.ts";

function accused(pairs: readonly (readonly [accuser: number, accused: number])[]): PoolView {
  const view = samplePool(20);
  view.columns.state.fill(stateCode("alive"));
  return {
    ...view,
    accusations: pairs.map(([accuser, of]) => ({ accuser, accused: of, sinceMs: view.atMs, incarnation: 1 })),
  };
}

it("lists the most accused member first", () => {
  const rows = accusedRows(
    accused([
      [1, 7],
      [1, 8],
      [2, 8],
    ]),
  );
  expect(rows.map(({ name, accusers }) => [name, accusers.length])).toEqual([
    ["web-6", 2],
    ["web-5", 1],
  ]);
});

it("lists a suspected member whose accuser is unknown", () => {
  const view = accused([[1, 7]]);
  view.columns.state[8] = stateCode("suspect");
  expect(accusedRows(view).map(({ name, accusers }) => [name, accusers.length])).toEqual([
    ["web-5", 1],
    ["web-6", 0],
  ]);
});

it("suspects a lone accuser of many, and says that it may be so", () => {
  expect(
    readings(
      accused([
        [1, 7],
        [1, 8],
        [1, 9],
      ]),
    ),
  ).toEqual([
    "srv-2 is the only member that suspects others, and it suspects 3. It may itself be slow or unreachable.",
  ]);
});

it("reads nothing into one suspicion", () => {
  expect(readings(accused([[1, 7]]))).toEqual([]);
});

it("blames no accuser where several accuse everybody", () => {
  const agreed = [7, 8, 9].flatMap((of) => [[1, of] as const, [2, of] as const]);
  expect(readings(accused(agreed))).toEqual([]);
});
