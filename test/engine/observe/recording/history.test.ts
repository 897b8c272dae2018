import { describe, expect, it } from "vitest";
import { PoolHistory } from "../../../../engine/observe/recording/history.ts";
import { WatchedSource } from "../../../../engine/observe/recording/updateSink.ts";
import { PoolMirror } from "../../../../engine/view/pool/poolMirror.ts";
import { applyDelta, ViewFold } from "../../../../engine/view/pool/delta.ts";
import { stateOf, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import { SampleRecording, sampleRecording, START_MS } from "./sampleRecording.ts";
import { itInLongRun } from "../../../support/longRun.ts";

function filled(bytesMax: number): PoolHistory {
  const history = new PoolHistory(bytesMax);
  for (const entry of sampleRecording().entries) history.handle(entry);
  return history;
}

const states = (view: PoolView | undefined): string[] =>
  view === undefined ? [] : Array.from(view.columns.state.subarray(0, view.count), stateOf);

describe("a history", () => {
  it("shows each moment as it was", () => {
    const history = filled(1e6);
    expect(states(history.viewAt(START_MS))).toEqual(["alive", "alive", "alive"]);
    expect(states(history.viewAt(START_MS + 4_999))).toEqual(["alive", "alive", "alive"]);
    expect(states(history.viewAt(START_MS + 5_000))).toEqual(["alive", "failed", "alive"]);
    expect(states(history.viewAt(START_MS + 9_500))).toEqual(["alive", "alive", "alive", "alive"]);
    expect(states(history.viewAt(START_MS + 99_000))).toEqual(["alive", "left", "alive", "alive"]);
  });

  it("gets a delta before the snapshot that an earlier sink asks for because of it", () => {
    const [view, delta] = sampleRecording().entries.filter(({ kind }) => kind !== "events");
    if (view?.kind !== "view" || delta?.kind !== "delta") throw new Error("the sample has changed");

    const next = applyDelta(view.view, delta.delta);
    const views = [view.view, { ...next, revision: next.revision + 2 }];
    const source = new WatchedSource({
      snapshot: () => views.shift() ?? next,
      takeDelta: () => ({ ...delta.delta, revision: next.revision + 1 }),
      takeEvents: () => [],
      onChange: () => undefined,
      detach: () => Promise.resolve(),
    });
    const history = new PoolHistory(1e6);
    source.add(new PoolMirror(() => source.snapshot()));
    source.add(history);

    source.snapshot();
    source.takeDelta();
    expect(history.entries().map(({ kind }) => kind)).toEqual(["view", "delta", "view"]);
  });

  it("shows the first moment for all that was earlier, and knows its span", () => {
    const history = filled(1e6);
    expect(states(history.viewAt(0))).toEqual(["alive", "alive", "alive"]);
    expect(history.span).toEqual({ fromMs: START_MS, toMs: START_MS + 20_000 });
    expect(history.isTruncated).toBe(false);
  });

  it("does not take for news what was there when it began", () => {
    const history = filled(1e6);
    expect(history.events.every(({ atMs }) => atMs > START_MS)).toBe(true);
    expect(history.events.map(({ kind, member }) => `${kind} ${member}`)).toContain(
      "memberFailed ledger-db-2",
    );
  });

  itInLongRun("lets the oldest go when its room is used up, and still shows the rest as it was", () => {
    const sink = new SampleRecording();
    const history = new PoolHistory(600_000);
    for (const entry of sink.entries) history.handle(entry);
    for (let second = 1; second <= 3_000; second += 1) {
      const flap = second % 2 === 0 ? "alive" : "failed";
      sink.list(second * 1_000, { "ledger-db-1": "alive", "ledger-db-2": flap, "ledger-web-7": "alive" });
      sink.entries.length = 0;
      sink.take(second * 1_000);
      for (const entry of sink.entries) history.handle(entry);
    }
    expect(history.isTruncated).toBe(true);
    const fromMs = history.span?.fromMs ?? 0;
    expect(fromMs).toBeGreaterThan(START_MS);
    expect(states(history.viewAt(START_MS + 2_999_000))[1]).toBe("failed");
    expect(states(history.viewAt(START_MS + 2_998_500))[1]).toBe("alive");
  });
});

it("folding in place gives the view that applying gives", () => {
  const { entries } = sampleRecording();
  const [first, ...rest] = entries;
  if (first?.kind !== "view") throw new Error("a tape begins with a view");
  const fold = new ViewFold(first.view);
  let applied = first.view;
  for (const entry of rest) {
    if (entry.kind !== "delta") continue;
    fold.apply(entry.delta);
    applied = applyDelta(applied, entry.delta);
  }
  expect(fold.view()).toEqual(applied);
});
