import { expect, it } from "vitest";
import { stateOf } from "../../../engine/view/pool/poolView.ts";
import { PoolHistories } from "../../../extension/dashboard/histories.ts";
import type { KnownPool } from "../../../extension/pools/pool.ts";
import { idleSession } from "../samplePool.ts";
import { sampleRecording, START_MS } from "../../engine/observe/recording/sampleRecording.ts";

const POOL: KnownPool = {
  ...({ id: "a", name: "dc1 LAN", kind: "consul", plane: "lan" } as const),
  host: "10.1.0.4",
  port: 8301,
  label: "",
  confirmedCidrs: [],
};

it("shows an attached pool at any moment since it was attached, and no other pool", () => {
  const pasts = new PoolHistories(() => 1e6);
  const session = idleSession(POOL);
  session.onUpdate((update) => pasts.handle(session, update));
  for (const entry of sampleRecording().entries) {
    if (entry.kind === "view") session.handle({ kind: "snapshot", view: entry.view });
    else if (entry.kind === "delta") session.handle({ kind: "delta", delta: entry.delta });
  }
  const second = (atMs: number): string => stateOf(pasts.viewAt(session, atMs)?.columns.state[1]);
  expect([second(START_MS), second(START_MS + 5_000), second(START_MS + 9_500)]).toEqual([
    "alive",
    "failed",
    "alive",
  ]);
  expect(pasts.viewAt(idleSession(POOL), START_MS)).toBeUndefined();
});
