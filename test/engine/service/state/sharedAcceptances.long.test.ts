import assert from "node:assert";
import { existsSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { startJournal } from "../../../../engine/incidents/journal.ts";
import { withRunbooks } from "../../../../engine/incidents/merges.ts";
import { FolderStore } from "../../../../engine/io/files/stateFolder.ts";
import type { StoredParts } from "../../../../engine/observe/monitor/store.ts";
import { acceptArgument } from "../../../../engine/observe/monitor/decision.ts";
import {
  clustersFolder,
  findStoredCluster,
  type ClusterIndex,
} from "../../../../engine/service/state/folderIndex.ts";
import { SharedAcceptances } from "../../../../engine/service/state/sharedAcceptances.ts";
import { EMPTY_SURVEY } from "../../../../engine/view/cluster/survey.ts";
import { runBuilt } from "../../../support/standInApi.ts";
import { MergedWatch } from "../../judge/gather/mergedWatch.ts";

it("VS Code and `lanekeeper accept` see and undo each other's acceptances, without a watcher's lock", async () => {
  const editor = new SharedAcceptances("shared", []);
  const absent = (name: string) => ({ kind: "condition", condition: { kind: "name", name } }) as const;
  await editor.add([absent("web-2"), absent("ams")], { ...EMPTY_SURVEY, remote: ["ams"] });

  const { out } = await runBuilt(["accept", "shared"]);
  expect(out).toMatch(/^web-2, by .*, until /m);
  expect(out).toMatch(/^ams, by [^,]*$/m);

  await runBuilt(["accept", "shared", "web-2", "--undo"]);
  await runBuilt(["accept", "shared", "web-7", "--for", "1h"]);
  expect(editor.active().map(acceptArgument)).toEqual(["ams", "web-7"]);

  await editor.remove(["condition web-7"]);
  expect((await runBuilt(["accept", "shared"])).out).not.toContain("web-7");
  expect(
    existsSync(path.join(findStoredCluster(clustersFolder(undefined), "shared", []).folder, "writer")),
  ).toBe(false);
});

it("`both-clean` ends that merge in VS Code too, which has found it at another time, but no later one", async () => {
  const watch = new MergedWatch();
  watch.watch(60);
  const { merge } = watch;
  assert(merge !== undefined);

  const { folder } = findStoredCluster(clustersFolder(undefined), "parted", []);
  const store = new FolderStore<StoredParts & { index: ClusterIndex }>(folder, {
    mayWrite: () => true,
    warn: console.error,
  });
  const journal = startJournal("parted");
  store.write("index", { name: "parted", ways: [], readAtMs: 0 });
  store.write("stories", { parted: { ...journal, tracking: { ...journal.tracking, merges: [merge] } } });
  store.write("questions", [{ kind: "merge", sinceMs: merge.sinceMs, isClean: true }]);

  const editor = new SharedAcceptances("parted", []);
  const remembered = (sinceMs: number) => withRunbooks([{ ...merge, sinceMs }], editor.cleanedMerges());
  expect(remembered(merge.sinceMs + 700)).toHaveLength(1);
  expect(await runBuilt(["accept", "parted", "both-clean"])).toMatchObject({ code: 0 });
  expect(remembered(merge.sinceMs + 700)).toEqual([]);
  expect(remembered(Date.now() + 1)).toHaveLength(1);
});

it.each([
  ["fra:ams", "ams:fra"],
  ["leftovers=20", "leftovers=5"],
  ["web-7.ams", "web-7"],
  ["web-7", "web-7.ams"],
  ["new-id=77B0D412", "new-id=77B0D412"],
])("what was accepted as %s is undone as %s", async (accepted, undone) => {
  const name = `undo-${accepted.replaceAll(/\W/g, "_")}`;
  const { folder } = findStoredCluster(clustersFolder(undefined), name, []);
  const store = new FolderStore<StoredParts & { index: ClusterIndex }>(folder, {
    mayWrite: () => true,
    warn: console.error,
  });
  store.write("index", { name, ways: [], readAtMs: 0 });
  store.write("names", { all: ["fra", "ams", "web-7.ams", "web-70.ams"] });

  const lasting = accepted.startsWith("new-id") ? [] : ["--for", "1h"];
  expect(await runBuilt(["accept", name, accepted, ...lasting])).toMatchObject({ code: 0 });
  expect(await runBuilt(["accept", name, "web-70", "--undo"])).toMatchObject({ code: 2 });
  expect(await runBuilt(["accept", name, undone, "--undo"])).toMatchObject({ code: 0 });
  expect(store.read("answers")).toEqual([]);
});
