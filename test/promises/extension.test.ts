/** What `activate()` returns, as another extension uses it; the same program runs in a real VS Code in `test/e2e`. */
import { createRequire } from "node:module";
import path from "node:path";
import type * as vscode from "vscode";
import { afterAll, expect, it } from "vitest";
import { Editor, Emitter } from "../support/vscode/editor.ts";
import { offered } from "./offered.ts";

const editor = new Editor(path.resolve("test/fixtures/workspace"));
afterAll(() => editor.close());

it("has all that it offered", () => {
  expect(offered("api").filter((name) => !(name in editor.api))).toEqual([]);
});

it("serves an extension that was written for it", async () => {
  const other = createRequire(path.resolve("package.json"))("./test/support/vscode/other/index.cjs") as {
    run(): Promise<void>;
  };
  await other.run();
});

it("lists the pools of a provider, and asks again when it says so", async () => {
  const asking = new Emitter();
  let names = ["inventory one"];
  const provider = editor.api.registerPoolProvider("inventory", {
    providePools: () => names.map((name, at) => ({ name, kind: "consul", seed: `10.1.0.${at + 1}:8301` })),
    onDidChangePools: asking.event as vscode.Event<void>,
  });
  await expect.poll(() => editor.rows("lanekeeper.pools")).toEqual(["inventory one: not observed"]);
  expect(await editor.tooltips("lanekeeper.pools")).toContain(
    "Click to observe inventory one at 10.1.0.1:8301.",
  );
  names = ["inventory one", "inventory two"];
  asking.fire(undefined);
  await expect.poll(() => editor.rows("lanekeeper.pools")).toHaveLength(2);
  provider.dispose();
  expect(await editor.rows("lanekeeper.pools")).toEqual([]);
});
