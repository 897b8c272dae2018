import { expect, it } from "vitest";
import { encodePushPull } from "../../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../../engine/protocol/wire/pushPullColumns.ts";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import type { PoolInfo } from "../../../../../engine/view/pool/poolView.ts";
import { worded } from "../../../../support/worded.ts";

const info: PoolInfo = {
  id: "p",
  name: "p",
  kind: "serf",
  plane: "lan",
  environment: "unknown",
  attach: "shadow",
  encrypted: false,
};
const SEED = "10.0.0.1:7946";

/** A member's list of a pool with `count` members. */
function hear(observer: Observer, count: number): void {
  const nodes = Array.from({ length: count }, (_, index) => ({
    name: `n${index}`,
    ip: `10.0.${index >> 8}.${index & 255}`,
    port: 7946,
    meta: new Uint8Array(0),
    incarnation: 1,
    state: "alive" as const,
    versions: [1, 5, 2, 2, 5, 5] as const,
  }));
  const state = { kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) } as const;
  const rows = decodePushPullColumns(encodePushPull(state));
  if (!rows.ok) throw new Error(rows.error.message);
  observer.handleState(1_000, SEED, rows.value, undefined);
}

it("takes in members up to the limit, and says how many it leaves out", () => {
  const observer = new Observer(info, 300);
  hear(observer, 300);
  expect(observer.viewBuilder.snapshot(2_000)).toMatchObject({ count: 300, problems: [] });
  hear(observer, 1_350);
  const { count, problems } = observer.viewBuilder.snapshot(3_000);
  expect(count).toBe(300);
  expect(worded(problems.map(({ message }) => message))).toEqual([
    "300 members are shown, and 1,050 more are left out.",
  ]);
});

it("takes no new member from gossip either, and still updates those that it has", () => {
  const observer = new Observer(info, 3);
  hear(observer, 3);
  const alive = {
    kind: "alive",
    incarnation: 2,
    port: 7946,
    meta: new Uint8Array(0),
    versions: undefined,
  } as const;
  observer.handleGossip(2_000, SEED, { ...alive, node: "n9", ip: "10.0.0.9" });
  observer.handleGossip(2_000, SEED, { kind: "suspect", node: "n2", from: "n1", incarnation: 1 });
  const { count, accusations } = observer.viewBuilder.snapshot(3_000);
  expect(count).toBe(3);
  expect(accusations).toMatchObject([{ accused: 2, accuser: 1 }]);
});
