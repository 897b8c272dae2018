import { expect, it } from "vitest";
import { OUTDATED_KEY } from "../../../../../engine/observe/client/connection/problems.ts";
import { KeyRefusals } from "../../../../../engine/observe/client/findings/keyRefusals.ts";
import type { PoolProblem } from "../../../../../engine/view/pool/poolView.ts";

const NAMES = ["a", "b", "c", "d", "e"];
const refusal = (): PoolProblem => ({ kind: "wrongKey", message: "", advice: "" });

function watch() {
  const refusals = new KeyRefusals();
  const reporters = NAMES.map((address) => ({
    address,
    state: "alive",
    answeredAtMs: 0,
    problem: undefined as PoolProblem | undefined,
  }));
  let nowMs = 0;

  /** Asks these members, and returns who is blamed then. */
  const ask = (names: string, problem?: PoolProblem): string => {
    nowMs += 5_000;
    for (const each of reporters.filter(({ address }) => names.includes(address)))
      Object.assign(each, { problem }, problem === undefined && { answeredAtMs: nowMs });
    return refusals.update(nowMs, reporters, reporters).blamed.join("");
  };
  return { ask, changeKey: () => refusals.excuse(reporters) };
}

it("blames a member only once most others have accepted the key since", () => {
  const { ask } = watch();
  expect([ask("a", refusal()), ask("bc"), ask("d"), ask("a")]).toEqual(["", "", "a", ""]);
});

it("doesn't blame it for refusing our old key, but for refusing the new one too", () => {
  const { ask, changeKey } = watch();
  ask("a", refusal());
  changeKey();
  expect([ask("bcde"), ask("a", refusal()), ask("bcde")]).toEqual(["", "", "a"]);
});

it("doesn't blame the last to be asked after the pool has gone back to our key", () => {
  const { ask } = watch();
  expect([ask("ab", refusal()), ask("c", OUTDATED_KEY), ask("bcde")]).toEqual(["", "", ""]);
});
