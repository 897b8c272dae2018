import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { currentStep, WRONG_ADDRESS, type DemoProgress } from "../../../extension/testClusters/demoSteps.ts";

const START: DemoProgress = {
  ownFault: undefined,
  isPaused: false,
  suspecting: 0,
  wasSuspected: false,
  isSettling: false,
  isStopped: false,
  stoppedState: "alive",
  config: "wrong",
  hasMerged: false,
  runbook: undefined,
};
const at = (step: string | undefined, isReady: boolean, hasAlarm = false): Partial<DemoProgress> => ({
  runbook: { step, isReady, hasAlarm, isCut: false },
});
const actionOf = (...changes: Partial<DemoProgress>[]) =>
  currentStep(changes.reduce<DemoProgress>((seen, change) => ({ ...seen, ...change }), START)).action;

it("leads from the first pause to separate pools, and never counts backwards", () => {
  const story: readonly (readonly [Partial<DemoProgress>, string | undefined])[] = [
    [{}, "pause"],
    [{ isPaused: true }, undefined],
    [{ wasSuspected: true, suspecting: 5 }, undefined],
    [{ isPaused: false }, undefined],
    [{ suspecting: 0 }, "stop"],
    [{ isStopped: true, stoppedState: "suspect" }, undefined],
    [{ stoppedState: "failed" }, "forceLeave"],
    [{ stoppedState: "left" }, "deploy"],
    [{ hasMerged: true }, "fix"],
    [{ config: "unsaved" }, "fix"],
    [{ config: "fixed" }, "startRunbook"],
    [at("freeze", true), "doRunbookStep"],
    [at("evidence", false), undefined],
    [at("isolate", true), "doRunbookStep"],
    [at("waitFailed", false), undefined],
    [at("forceLeave", false), undefined],
    [at("forceLeave", true), "doRunbookStep"],
    [{ ...at("cause", true), hasMerged: false }, "doRunbookStep"],
    [at("lift", false), undefined],
    [at("lift", true), "doRunbookStep"],
    [at("watch", false), undefined],
    [at(undefined, false), "observe"],
  ];
  let seen = START;
  const steps = story.map(([change]) => currentStep((seen = { ...seen, ...change })));
  expect(steps.map(({ action }) => action)).toEqual(story.map(([, action]) => action));
  expect(steps.map(({ speed }) => speed > 1)).toEqual(story.map(([, action]) => action === undefined));
  const numbers = steps.map(({ number = 0 }) => number);
  expect(numbers).toEqual(numbers.toSorted((a, b) => a - b));
  expect(numbers.at(-1)).toBe(steps[0]?.count);
});

it("lets an earlier step's trouble pass quickly, but not the user's own fault", () => {
  const settling = { ...START, wasSuspected: true, isSettling: true };
  expect(currentStep(settling)).toMatchObject({ action: "stop", speed: 20 });
  expect(currentStep({ ...settling, ownFault: 3 }).speed).toBe(1);
});

it("doesn't deploy an address that the config no longer has", () => {
  expect(actionOf({ stoppedState: "left", config: "fixed" })).toBe("restore");
});

it("follows a user who skips ahead, but has the config fixed before the runbook's first step is confirmed", () => {
  expect(actionOf({ isStopped: true, stoppedState: "failed" })).toBe("forceLeave");
  expect(actionOf({ hasMerged: true }, at("freeze", true))).toBe("fix");
});

it("offers a way on after a fault of the user's own, and after an alarm", () => {
  expect(actionOf({ ownFault: 3 }, at("waitFailed", false, true))).toBe("undoFault");
  expect(actionOf(at("waitFailed", false, true))).toBe("startAgain");
  expect(actionOf(at("isolate", true, true))).toBe("doRunbookStep");
});

it("names the address that the shipped config has", () => {
  expect(readFileSync("extension/demo/serf-cache.json", "utf8")).toContain(`"${WRONG_ADDRESS}"`);
});
