/** Sending a snapshot and a delta from the extension to the page, as VS Code does it. */
import { pickRows } from "../../../engine/view/pool/columns.ts";
import { applyDelta, type ViewDelta } from "../../../engine/view/pool/delta.ts";
import { NO_EVENTS } from "../../../engine/view/pool/event.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { decodeView, encodePush } from "../../../webview/channel.ts";
import type { FromExtension } from "../../../webview/protocol.ts";
import type { PostedPush } from "../../../webview/protocol.ts";
import { samplePool } from "../../webview/samplePool.ts";
import { report } from "../rows.ts";
import { median } from "../statistics.ts";

const MEMBERS = 10_000;
const ROUNDS = 20;
/** Rounds before measuring. A snapshot comes once, but deltas come four times a second, so their code is fully compiled. */
const [SNAPSHOTS_BEFORE, DELTAS_BEFORE] = [5, 100];

export function transportRows(): void {
  const view = samplePool(MEMBERS);
  const plain = { ...view, coordinates: [], columns: asLists(view.columns) };
  const jsonMs = median(rounds(() => JSON.parse(JSON.stringify(plain))));
  let bytes = 0;
  const ours = rounds(() => {
    const posted = posts(encodePush({ kind: "snapshot", view, log: NO_EVENTS, roundTrips: [] }));
    bytes = posted.bytes;
    if (posted.push.kind === "snapshot") decodeView(posted.push.view);
  });
  const ms = median(ours);
  report({
    what: "snapshot of 10,000 to the page, both ends",
    isDetail: true,
    measured: `${ms.toFixed(2)} ms, ${(bytes / 1e6).toFixed(2)} MB`,
    beside: `as JSON: ${jsonMs.toFixed(1)} ms`,
  });
  const delta = {
    revision: view.revision + 1,
    atMs: view.atMs,
    count: MEMBERS,
    strings: [],
    tagSets: [],
    rows: changedRows(view, 50),
  };
  const deltaMs = median(
    rounds(() => {
      const { push } = posts({ kind: "delta", delta } as never);
      if (push.kind === "delta") applyDelta(view, push.delta);
    }, DELTAS_BEFORE),
  );
  report({
    what: "delta of 50 to a page of 10,000, and folded",
    isDetail: true,
    measured: `${deltaMs.toFixed(3)} ms`,
    beside: "",
  });
}

/** Rows of members that have a new state and a new round trip. */
function changedRows({ columns: from, atMs }: PoolView, count: number): ViewDelta["rows"] {
  const ids = Uint32Array.from({ length: count }, (_, i) => 199 * i);
  const columns = pickRows(from, ids);
  columns.state.fill(2);
  columns.stateSinceMs.fill(atMs);
  columns.rttMs.fill(7);
  return { ids, columns };
}

/** Sends a message as JSON that refers to buffers, which are sent beside it. Source: vscode extHostWebviewMessaging.ts. */
function posts(push: PostedPush): { readonly push: PostedPush; readonly bytes: number } {
  const buffers: ArrayBuffer[] = [];
  const kinds: TypedArrayMaker[] = [];
  const json = JSON.stringify({ kind: "push", push }, (_key, value: unknown) => {
    if (!ArrayBuffer.isView(value)) return value;
    const { buffer, byteOffset, byteLength, constructor } = value as Uint8Array;
    buffers.push((buffer as ArrayBuffer).slice(byteOffset, byteOffset + byteLength));
    kinds.push(constructor as unknown as TypedArrayMaker);
    return { $$buffer: buffers.length - 1 };
  });
  const message = JSON.parse(json, (_key, value: unknown) => {
    if (typeof value !== "object" || value === null || !("$$buffer" in value)) return value;
    const at = Number(value.$$buffer);
    const Kind = kinds[at];
    return Kind === undefined ? value : new Kind(buffers[at] ?? new ArrayBuffer(0));
  }) as FromExtension;
  if (message.kind !== "push") throw new Error("the page would not take it");
  return {
    push: message.push,
    bytes: json.length + buffers.reduce((sum, { byteLength }) => sum + byteLength, 0),
  };
}

type TypedArrayMaker = new (buffer: ArrayBuffer) => Uint8Array;

function asLists(columns: object): Record<string, number[]> {
  return Object.fromEntries(
    Object.entries(columns).map(([name, column]) => [name, [...(column as Uint8Array)]]),
  );
}

function rounds(act: () => unknown, before = SNAPSHOTS_BEFORE): number[] {
  const times: number[] = [];
  for (let round = 0; round < before + ROUNDS; round += 1) {
    const { user: before, system } = process.cpuUsage();
    act();
    const after = process.cpuUsage();
    times.push((after.user - before + after.system - system) / 1_000);
  }
  return times.slice(before);
}
