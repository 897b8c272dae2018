/** The hosts of the monitor tell the same incidents. `play/hosts.ts` gets a process of its own, for its clock. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { drawHistory } from "./draw.ts";
import type { Told, ToldByHosts } from "./play/hosts.ts";

const SEED = 4;
/** Each host reads and judges by timers of its own. */
const APART_S = 2;

it("observe, the dashboard and the extension get the same incidents from one history, across restarts", async () => {
  const words = ["test/script.mjs", "test/histories/play/hosts.ts", `${SEED}`];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  const { observe, dashboard, editor } = JSON.parse(stdout.trimEnd().split("\n").at(-1) ?? "") as ToldByHosts;

  const isCrossed = ({ fromS, toS = Infinity }: Told): boolean =>
    (drawHistory(SEED).restarts ?? []).some(({ atS }) => fromS < atS && atS < toS);
  expect(observe.length).toBeGreaterThan(2);
  expect(observe.filter(isCrossed)).not.toEqual([]);

  const near = (wantedS: number): unknown =>
    expect.toSatisfy((atS: number) => Math.abs(atS - wantedS) <= APART_S, `about ${wantedS}`);
  const wanted = observe.map(({ fromS, toS, ...told }) => ({
    ...told,
    fromS: near(fromS),
    ...(toS !== undefined && { toS: near(toS) }),
  }));
  expect({ dashboard, editor }).toEqual({ dashboard: wanted, editor: wanted });
});
