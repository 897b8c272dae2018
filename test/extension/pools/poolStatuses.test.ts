import { expect, it, onTestFinished, vi } from "vitest";
import { PoolStatuses } from "../../../extension/pools/poolStatuses.ts";
import type { Sessions } from "../../../extension/pools/sessions.ts";
import { Emitter } from "../../support/vscode/editor.ts";

vi.mock("vscode", async () => ({
  EventEmitter: (await import("../../support/vscode/editor.ts")).Emitter,
  Disposable: { from: () => ({ dispose: () => undefined }) },
  l10n: { t: String },
}));

it.each([
  ["a routine answer", "delta", true, 0],
  ["an answer with news", "delta", false, 1],
  ["an event", "events", true, 1],
  ["a failed session", "problem", true, 1],
])("reads %s, and judges only what can change a report", (_what, kind, isAtRest, reports) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const updates = new Emitter();
  const never = new Emitter().event;
  const watch = {
    read: vi.fn<() => void>(),
    follow: () => [],
    monitor: { save: () => undefined },
    reports: { isAtRest: () => isAtRest, renew: vi.fn<() => never[]>(() => []) },
  };
  const stored = { noteApart: () => undefined };
  const sessions = { watch, stored, list: () => [], onUpdate: updates.event, onListChange: never };
  const statuses = new PoolStatuses(sessions as unknown as Sessions, { onChange: never } as never);
  onTestFinished(() => statuses.dispose());

  updates.fire({ update: { kind } });
  vi.advanceTimersByTime(1_000);
  expect([watch.read.mock.calls.length, watch.reports.renew.mock.calls.length]).toEqual([1, reports]);
});
