/** How long a user waits in the dashboard's page with 10,000 members: for the first picture, changes, and the filter. */
import { pickRows } from "../../../engine/view/pool/columns.ts";
import type { ViewDelta } from "../../../engine/view/pool/delta.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { post } from "../../support/vscode/stage/inPage.ts";
import { samplePush } from "../../webview/sampleDay.ts";
import { samplePool } from "../../webview/samplePool.ts";

const MEMBERS = 10_000;
const CHANGES = 500;
const ROUNDS = 25;

/** ms, and MB for the page's memory. */
export interface WaitTimes {
  readonly firstPaint: number;
  /** Changes on the overview and in the table. */
  readonly grid: number[];
  readonly table: number[];
  readonly filter: number[];
  /** The longest task that the browser counted after the first picture, 0 for none above 50 ms; and what we did then. */
  readonly longestTask: { readonly ms: number; readonly during: string };
  readonly memoryMb: number;
}

/** Time until everything that `act` causes has run and the browser has computed the layout, ms. */
async function settled(act: () => void): Promise<number> {
  const started = performance.now();
  act();
  // A message arrives only after all microtasks of this task.
  await new Promise((done) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = done;
    port2.postMessage(0);
  });
  document.body.getBoundingClientRect();
  return performance.now() - started;
}

function painted(): Promise<unknown> {
  return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
}

/** 500 members with new round trips, and every tenth of them with another state. */
export function deltaOf(view: PoolView, round: number): ViewDelta {
  const ids = Uint32Array.from({ length: CHANGES }, (_, i) => (19 * i + round) % MEMBERS).sort();
  const columns = pickRows(view.columns, ids);
  for (let row = 0; row < CHANGES; row += 1) {
    columns.rttMs[row] = 1 + ((row + round) % 9);
    if (row % 10 === 0) columns.state[row] = 1 + (round % 2);
  }
  return {
    revision: view.revision + round,
    atMs: view.atMs + 250 * round,
    count: view.count,
    strings: [],
    tagSets: [],
    rows: { ids, columns },
  };
}

function write(filter: string): void {
  const field = document.querySelector<HTMLInputElement>(".filter");
  if (field === null) throw new Error("there is no filter");
  field.value = filter;
  field.dispatchEvent(new Event("input"));
}

export async function waits(): Promise<WaitTimes> {
  const view = samplePool(MEMBERS, Date.now());
  post({ kind: "page", page: "overview" });
  const started = performance.now();
  post(samplePush(view));
  await painted();
  const firstPaint = performance.now() - started;
  let longestTask = { ms: 0, during: "" };
  const parts = [{ name: "changes, overview", atMs: performance.now() }];
  const begin = (name: string): number => parts.push({ name, atMs: performance.now() });
  const observer = new PerformanceObserver((list) => {
    for (const { duration, startTime } of list.getEntries()) {
      const during = parts.findLast(({ atMs }) => atMs <= startTime + duration / 2)?.name ?? "";
      if (duration > longestTask.ms && during !== "") longestTask = { ms: duration, during };
    }
  });
  observer.observe({ entryTypes: ["longtask"] });
  let round = 0;
  const changes = async (): Promise<number[]> => {
    const times: number[] = [];
    for (const last = round + ROUNDS; round < last; await painted()) {
      const delta = deltaOf(view, (round += 1));
      times.push(await settled(() => post({ kind: "delta", delta })));
    }
    return times.slice(5);
  };
  const grid = await changes();
  begin("opening the table");
  post({ kind: "page", page: "members" });
  await painted();
  begin("changes, table");
  const table = await changes();
  begin("filter");
  const filter: number[] = [];
  for (const text of ["web-1", "state:alive web-1", "rtt>3ms -name:web-2", "dc:dc1 role:client", ""]) {
    filter.push(await settled(() => write(text)));
    await painted();
  }
  observer.disconnect();
  const { memory } = performance as Performance & { memory?: { usedJSHeapSize: number } };
  return {
    firstPaint,
    grid,
    table,
    filter,
    longestTask,
    memoryMb: (memory?.usedJSHeapSize ?? 0) / 1e6,
  };
}
