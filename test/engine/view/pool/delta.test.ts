import { expect, it } from "vitest";
import { applyDelta, type ViewDelta } from "../../../../engine/view/pool/delta.ts";
import { pickRows } from "../../../../engine/view/pool/columns.ts";
import {
  addressOf,
  allAddresses,
  idsByShownName,
  shownName,
  stateCode,
  stateOf,
} from "../../../../engine/view/pool/poolView.ts";
import { samplePool } from "../../../webview/samplePool.ts";

const view = samplePool(20);

function delta(ids: readonly number[], count = view.count): ViewDelta {
  const columns = pickRows(view.columns, Uint32Array.from(ids));
  columns.state.fill(stateCode("failed"));
  return {
    revision: view.revision + 1,
    atMs: view.atMs + 1,
    count,
    strings: [],
    tagSets: [],
    rows: { ids: Uint32Array.from(ids), columns },
  };
}

it("changes the rows that are named, and leaves the view before as it was", () => {
  const after = applyDelta(view, delta([3, 7]));
  expect([3, 7, 8].map((id) => stateOf(after.columns.state[id]))).toEqual(["failed", "failed", "alive"]);
  expect(stateOf(view.columns.state[7])).toBe("alive");
});

it("keeps the columns in which nothing changed, so that their readers need not look", () => {
  const after = applyDelta(view, delta([3]));
  expect(after.columns.datacenter).toBe(view.columns.datacenter);
  expect(after.columns.rttMs).toBe(view.columns.rttMs);
  expect(after.columns.state).not.toBe(view.columns.state);
});

it("keeps what is cached about the members until a port, an address or a pod changes", () => {
  const failed = applyDelta(view, delta([3]));
  expect(allAddresses(failed)).toBe(allAddresses(view));
  expect(idsByShownName(failed)).toBe(idsByShownName(view));

  // Each value is one that the view has already, so only one column is new.
  for (const column of ["port", "ip", "pod"] as const) {
    const change = delta([3]);
    change.rows.columns[column][0] = view.columns.ip[4] ?? 0;
    const moved = applyDelta(view, change);
    expect(allAddresses(moved)[3]).toBe(addressOf(moved, 3));
    expect(idsByShownName(moved).get(shownName(moved, 3))).toEqual([3]);
    expect(allAddresses(moved)).not.toBe(allAddresses(view));
  }
});

it("makes room for members that are new", () => {
  const after = applyDelta(view, delta([20, 21], 22));
  expect(after.count).toBe(22);
  const { name, state, rttMs } = after.columns;
  for (const column of [name, state, rttMs]) expect(column.length).toBeGreaterThanOrEqual(22);
  expect(after.columns.name[5]).toBe(view.columns.name[5]);
});
