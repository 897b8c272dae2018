import { expect, it } from "vitest";
import { PoolMirror } from "../../../engine/view/pool/poolMirror.ts";
import { FederationFeed } from "../../../webview/feeds/federationFeed.ts";
import { poolOf } from "../overview/scenes.ts";
import { samplePool } from "../samplePool.ts";

it("sends a pool when it is new, with the next status when it changes, and says when it is gone", () => {
  const feed = new FederationFeed();
  const wan = poolOf("wan", { east: "east-s1" });
  const changed = { ...wan, revision: 2 };
  expect(feed.next([], 0)).toBeUndefined();
  expect(feed.next([wan], 0)).toMatchObject({ ids: ["east WAN"], changed: [{ view: { revision: 1 } }] });
  expect(feed.next([changed], 250)).toMatchObject({ changed: [{ changes: [{ kind: "delta" }] }] });
  expect(feed.next([changed], 9_000)).toBeUndefined();
  expect(feed.next([], 9_000)).toMatchObject({ ids: [], changed: [] });
});

it("sends a large pool less often", () => {
  const feed = new FederationFeed();
  const pool = samplePool(2_000);
  const isSentAt = (ms: number): boolean => feed.next([{ ...pool }], ms) !== undefined;
  expect([0, 250, 1_000].map(isSentAt)).toEqual([true, false, true]);
});

it("sends a pool's log and round trips once, even if nothing has happened in it", () => {
  const feed = new FederationFeed();
  const view = { ...poolOf("wan", { east: "east-s1" }), answeredPings: 1 };
  const mirror = new PoolMirror();
  mirror.handle({ kind: "view", view });

  expect(feed.next([view], 0, () => mirror)).toMatchObject({
    changed: [{ id: "east WAN", log: { fromMs: view.atMs }, samples: [{ atMs: view.atMs }] }],
  });
  expect(feed.next([{ ...view }], 1_000, () => mirror)).toMatchObject({
    changed: [{ changes: [{ kind: "delta" }], samples: [] }],
  });
});
