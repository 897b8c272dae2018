/** A lying member, hour after hour, cannot make an observer keep more than a real pool could. */
import { expect, it } from "vitest";
import { SeededRandom } from "../../../../engine/base/random.ts";
import { guestBudget } from "../../../../engine/observe/client/guest/budget.ts";
import { GuestTransport } from "../../../../engine/observe/client/guest/guestTransport.ts";
import { Guest, type GuestEvent } from "../../../../engine/observe/client/guest/guest.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { encodeTags } from "../../../../engine/protocol/serf/tags.ts";
import { memberRow, type PoolInfo } from "../../../../engine/view/pool/poolView.ts";
import type { PushPullNode } from "../../../../engine/protocol/wire/messages.ts";
import { encodeMessage } from "../../../../engine/protocol/wire/messageCodec.ts";
import { encodePushPull } from "../../../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../../../engine/protocol/wire/pushPullColumns.ts";
import { worded } from "../../../support/worded.ts";
import { itInFullRun } from "../../../support/fullRun.ts";

const INFO: PoolInfo = {
  id: "p",
  name: "p",
  kind: "serf",
  plane: "lan",
  environment: "unknown",
  attach: "shadow",
  encrypted: false,
};

function tell(observer: Observer, atMs: number, from: string, nodes: readonly PushPullNode[]): void {
  const message = encodePushPull({ kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) });
  const rows = decodePushPullColumns(message);
  if (!rows.ok) throw new Error(rows.error.message);
  observer.handleState(atMs, from, rows.value, undefined);
}

function node(i: number, more: Partial<PushPullNode> = {}): PushPullNode {
  return {
    name: `n${i}`,
    ip: `10.1.${i >> 8}.${i & 255}`,
    port: 7946,
    meta: new Uint8Array(0),
    incarnation: 1,
    state: "alive",
    versions: [1, 5, 2, 2, 5, 4] as const,
    ...more,
  };
}

function tags(value: string): Uint8Array {
  const meta = encodeTags([["v", value]]);
  if (!meta.ok) throw new Error(meta.error);
  return meta.value;
}

itInFullRun(
  "tags that are new in every answer are forgotten again, and readers then ask for a snapshot",
  () => {
    const observer = new Observer(INFO);
    let revision = 0;
    let gaps = 0;
    let longest = 0;
    const answers = 150;
    for (let answer = 1; answer <= answers; answer += 1) {
      const nodes = Array.from({ length: 300 }, (_, i) =>
        node(i, { incarnation: answer, meta: tags(`${answer}/${i}/${"x".repeat(400)}`) }),
      );
      tell(observer, answer * 5_000, "10.1.0.1:7946", nodes);
      const delta = observer.viewBuilder.takeDelta(answer * 5_000);
      if (delta === undefined) continue;
      if (delta.revision !== revision + 1) {
        gaps += 1;
        const view = observer.viewBuilder.snapshot(answer * 5_000);
        expect(view.strings.join("").length).toBeLessThan(300 * 450);
        expect(memberRow(view, 7)).toMatchObject({
          name: "n7",
          tags: { v: `${answer}/7/${"x".repeat(400)}` },
        });
        ({ revision } = view);
      } else ({ revision } = delta);
      longest = Math.max(longest, observer.viewBuilder.table.strings.length);
    }
    // One gap is the first delta, which has no snapshot before it.
    expect(gaps).toBeGreaterThan(3);
    expect(longest).toBeLessThan(5_000_000);
  },
);

it("names and tags that no packet could carry are left out, and a problem says so", () => {
  const observer = new Observer(INFO);
  const nodes = [
    node(1),
    node(2, { name: "x".repeat(1_048_576) }),
    node(3, { meta: new Uint8Array(100_000) }),
  ];
  tell(observer, 1_000, "10.1.0.1:7946", nodes);
  const view = observer.viewBuilder.snapshot(1_000);
  expect(view.count).toBe(2);
  expect(view.strings.join("").length).toBeLessThan(100);
  expect(worded(view.problems[0]?.message)).toMatch(/^Names of more than 1,400 characters are left out/);
});

it("a packet in which everybody accuses everybody costs no more than one with a few accusations", () => {
  const observer = new Observer(INFO);
  tell(
    observer,
    1_000,
    "10.1.0.1:7946",
    Array.from({ length: 2_000 }, (_, i) => node(i)),
  );
  for (let i = 0; i < 60_000; i += 1) {
    const [node, from] = [`n${i % 2_000}`, `n${(i * 7 + 1) % 1_999}`];
    observer.handleGossip(2_000, "10.1.0.1:7946", { kind: "suspect", incarnation: 1, node, from });
  }
  expect(observer.viewBuilder.get("accusations")).toHaveLength(1_000);
});

itInFullRun("what thousands of asked members said is not kept for ever", () => {
  const observer = new Observer(INFO);
  const nodes = Array.from({ length: 5_000 }, (_, i) => node(i));
  for (let i = 0; i < 110; i += 1) tell(observer, i * 5_000, `10.1.0.${i}:7946`, nodes);
  const { reporters } = observer.viewBuilder.snapshot(1_000_000);
  expect(reporters.length).toBeLessThanOrEqual(101);
  expect(reporters.at(-1)?.address).toBe("10.1.0.109:7946");
});

it("in a flood, no more packets are opened than our questions could ever bring back", () => {
  const seed = { ip: "10.1.0.1", port: 7946 };
  const transport = new GuestTransport({ label: "" }, [seed], []);
  const times = { pingTimeoutMs: 800, streamTimeoutMs: 10_000 };
  let unasked = 0;
  // Whoever opens a packet must read the label.
  const opened = new Set<number>();
  const security = {
    get label() {
      opened.add(unasked);
      return "";
    },
  };
  const options = { seed, security, budget: guestBudget(5_000), ...times };
  const guest = new Guest(transport, options, new SeededRandom(1));
  const out = {
    send: () => undefined,
    dial: () => 1,
    write: () => undefined,
    close: () => undefined,
    event: ({ kind }: GuestEvent) => (unasked += kind === "unasked" ? 1 : 0),
  };
  const bytes = encodeMessage({ kind: "ping", seqNo: 1, node: "you" });
  for (let i = 0; i < 10_000; i += 1) guest.step(i / 5, { kind: "datagram", from: seed, bytes }, out);
  expect(unasked).toBe(10_000);
  expect(opened.size).toBe(200);
});
