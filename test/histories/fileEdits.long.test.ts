/** `play/fileEdits.ts` gets a process of its own, for its clock. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import type { Played } from "./play/fileEdits.ts";

it("the service follows each edit of clusters.yaml, and every alert gets its end", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [
    "test/script.mjs",
    "test/histories/play/fileEdits.ts",
  ]);
  const played = JSON.parse(stdout.trimEnd().split("\n").at(-1) ?? "") as Played;

  const one = (text: RegExp): unknown[] => [expect.stringMatching(text)];
  expect(played.texts).toEqual({
    start: [],
    crash: one(/^prod: Server fra-srv-3 .* is down/),
    rename: [],
    repair: one(/^prod-eu: Over: .*fra-srv-3/),
    break: one(/^Lanekeeper: The clusters file can't be used: .*line 1/),
    "restart with the broken file": [],
    "crash with the broken file": one(/^prod-eu: Server fra-srv-3 .* is down/),
    "mend, and add an entry before its token": one(/^Lanekeeper: Over: .* can be used again/),
    "write the token": one(/^shop: Server fra-srv-3/),
    remove: one(/^prod-eu: This cluster is no longer watched/),
    "change to a token that doesn't exist": one(/^shop: .*cannot read the token file/),
  });
  expect(played.stored).toEqual(["prod-eu", "shop"]);
});
