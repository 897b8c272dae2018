/** How soon a watcher pages doesn't depend on the size of the pool. `scenes.ts` gets a process of its own, for its clock. */
import { beforeAll, describe, expect, it } from "vitest";
import { resultOf } from "./script.ts";
import type { PostedByScene } from "./scenes.ts";
import { isFullRun } from "../support/fullRun.ts";

describe.each(isFullRun ? [50, 500, 5_000] : [500])("in a pool of %i", (size) => {
  let posted: PostedByScene;
  beforeAll(async () => {
    posted = await resultOf<PostedByScene>("scenes", size);
  });

  it("six seconds of 502 page nobody", () => {
    expect(posted.sixBadSeconds).toEqual([]);
  });

  it("a rolling restart, with its elections, pages nobody", () => {
    expect(posted.rollingRestart).toEqual([]);
  });

  it("an API that goes on failing pages", () => {
    expect(posted.deadProxy).toMatchObject([{ text: expect.stringContaining("No member answers") }]);
  });

  it("a lost quorum pages within 20 s", () => {
    expect(posted.lostQuorum).toMatchObject([{ text: expect.stringContaining("fra has lost its quorum") }]);
    expect(posted.lostQuorum[0]?.afterS).toBeLessThanOrEqual(20);
  });
});
