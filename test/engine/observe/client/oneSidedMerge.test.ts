/** Two asked members of which only one lists the other: half of a mix, which a suspicion may hide for a while. */
import { expect, it } from "vitest";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import type { PoolInfo } from "../../../../engine/view/pool/poolView.ts";
import type { NodeState, PushPullNode } from "../../../../engine/protocol/wire/messages.ts";
import { encodePushPull } from "../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../engine/protocol/wire/pushPullColumns.ts";

const INFO: PoolInfo = {
  id: "p",
  name: "p",
  kind: "serf",
  plane: "lan",
  environment: "unknown",
  attach: "shadow",
  encrypted: false,
};
const observer = new Observer(INFO);

/** The member's whole list, by the last byte of the addresses. */
function answers(
  nowMs: number,
  from: number,
  list: Readonly<Record<number, NodeState>>,
  to = observer,
): void {
  const nodes = Object.entries(list).map(([host, state]): PushPullNode => {
    const place = { ip: `10.1.0.${host}`, port: 7946, meta: new Uint8Array(0) };
    return { name: `m${host}`, ...place, incarnation: 1, state, versions: [1, 5, 2, 2, 5, 4] };
  });
  const message = encodePushPull({ kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) });
  const rows = decodePushPullColumns(message);
  if (!rows.ok) throw new Error(rows.error.message);
  to.handleState(nowMs, `10.1.0.${from}:7946`, rows.value, undefined);
}

const kinds = (): string[] => observer.viewBuilder.get("findings").map(({ kind }) => kind);

it("is found once the suspicion is over, though no list names anybody new", () => {
  for (let atMs = 5_000; atMs <= 600_000; atMs += 5_000) {
    answers(atMs, 1, { 1: "alive", 2: "suspect" });
    answers(atMs + 100, 2, { 2: "alive" });
  }
  expect(kinds()).toEqual([]);
  for (let atMs = 605_000; atMs <= 630_000; atMs += 5_000) {
    answers(atMs, 1, { 1: "alive", 2: "alive" });
    answers(atMs + 100, 2, { 2: "alive" });
  }
  expect(kinds()).toHaveLength(1);
});

it("is none while an agent that began anew has not joined again", () => {
  const restarted = new Observer(INFO);
  for (let atMs = 5_000; atMs <= 600_000; atMs += 5_000) {
    const isAlone = atMs > 300_000 && atMs <= 312_000;
    answers(atMs, 1, { 1: "alive", 2: "alive" }, restarted);
    answers(atMs + 100, 2, isAlone ? { 2: "alive" } : { 1: "alive", 2: "alive" }, restarted);
    expect(restarted.viewBuilder.get("findings")).toEqual([]);
  }
});
