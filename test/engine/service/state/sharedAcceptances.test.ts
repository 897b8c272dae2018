import { existsSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { acceptArgument } from "../../../../engine/observe/monitor/decision.ts";
import { clustersFolder, findStoredCluster } from "../../../../engine/service/state/folderIndex.ts";
import { SharedAcceptances } from "../../../../engine/service/state/sharedAcceptances.ts";
import { EMPTY_SURVEY } from "../../../../engine/view/cluster/survey.ts";
import { runBuilt } from "../../../support/standInApi.ts";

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
