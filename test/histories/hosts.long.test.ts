/** The hosts of the watch tell the same incidents. `play/hosts.ts` gets a process of its own, for its clock. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { itInFullRun } from "../support/fullRun.ts";
import { drawHistory } from "./draw.ts";
import type { Told, ToldByHosts } from "./play/hosts.ts";

const SEED = 4;
const MORE_SEEDS = [1, 2, 3, 5, 6, 7, 8, 9, 10];
/** Each host reads and judges by timers of its own. */
const APART_S = 2;
/**
 * By seed: a trouble that ends within a second of its wait. VS Code gets each reading half a second later, from a thread, so
 * one host may open an incident for it while another doesn't.
 */
const AT_THE_WAIT: Readonly<Record<number, string>> = { 2: "No leader in lon", 7: "Server down: fra-srv-5" };

async function play(scene: string | number): Promise<ToldByHosts> {
  const words = ["test/script.mjs", "test/histories/play/hosts.ts", `${scene}`];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  return JSON.parse(stdout.trimEnd().split("\n").at(-1) ?? "") as ToldByHosts;
}

function expectAlike({ observe, dashboard, editor }: ToldByHosts): void {
  const near = (wantedS: number): unknown =>
    expect.toSatisfy((atS: number) => Math.abs(atS - wantedS) <= APART_S, `about ${wantedS}`);
  const wanted = observe.map(({ fromS, toS, ...told }) => ({
    ...told,
    fromS: near(fromS),
    ...(toS !== undefined && { toS: near(toS) }),
  }));
  expect({ dashboard, editor }).toEqual({ dashboard: wanted, editor: wanted });
}

it("observe, the dashboard and the extension get the same incidents from one history, across restarts", async () => {
  const told = await play(SEED);
  const isCrossed = ({ fromS, toS = Infinity }: Told): boolean =>
    (drawHistory(SEED).restarts ?? []).some(({ atS }) => fromS < atS && atS < toS);
  expect(told.observe.length).toBeGreaterThan(2);
  expect(told.observe.filter(isCrossed)).not.toEqual([]);
  expectAlike(told);
});

itInFullRun.each(MORE_SEEDS)("they also agree on history %d", async (seed) => {
  const { observe, dashboard, editor } = await play(seed);
  const clear = (told: readonly Told[]): Told[] => {
    const kept = told.filter(({ label }) => label !== AT_THE_WAIT[seed]);
    const numbers = [...new Set(kept.map(({ incident }) => incident))];
    return kept.map((each) => ({ ...each, incident: numbers.indexOf(each.incident) + 1 }));
  };
  expectAlike({ observe: clear(observe), dashboard: clear(dashboard), editor: clear(editor) });
});

it.each(["agentDies", "twoAddresses"])(
  "if the first agent dies, all name it, and none goes blind: %s",
  async (scene) => {
    const told = await play(scene);
    expect(told.observe).toMatchObject([{ label: "Server down: fra-srv-1", state: "over" }]);
    expectAlike(told);
  },
);

it("all find a merge from the URLs of its two sides", async () => {
  const { editor, ...commands } = await play("mergedSides");
  const merge = { label: "merged", state: "lasting" };
  expect(commands).toMatchObject({ observe: [merge], dashboard: [merge] });
  // Each side has a row of its own, whereas a command has one set of receivers.
  expect(editor).toMatchObject([merge, merge]);
});
