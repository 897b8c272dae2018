import { expect, it } from "vitest";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { differingVersions } from "../../../webview/timeline/versions.ts";
import { poolOf } from "../overview/scenes.ts";

/** Three servers and three clients, of which the last has failed. `builds` are their tags in that order. */
function running(...builds: string[]): PoolView {
  const view = poolOf("lan", { a: "a-s1 a-s2 a-s3 a-c1 a-c2 a-c3:failed" });
  const strings = [...view.strings, "build"];
  const key = strings.length - 1;
  const tagSets = builds.map((build, id) => [
    ...(view.tagSets[view.columns.tags[id] ?? 0] ?? []),
    ...(build === "" ? [] : [key, strings.push(build) - 1]),
  ]);
  return {
    ...view,
    strings,
    tagSets,
    columns: { ...view.columns, tags: view.columns.tags.map((_, id) => id) },
  };
}

it("counts the servers and clients of each version, the newest first", () => {
  expect(
    differingVersions(running("1.9.1:a", "1.21.0:b", "1.21.0:c", "1.9.1:a", "1.9.1:a", "1.8.7:")),
  ).toEqual([
    { version: "1.21.0", members: "2 servers" },
    { version: "1.9.1", members: "1 server and 2 clients" },
  ]);
});

it("sees no difference in a commit, a missing tag, or a member that is down", () => {
  expect(differingVersions(running("2.0.4:a", "2.0.4:b", "2.0.4:a", "2.0.4:a", "", "1.8.7:"))).toEqual([]);
});
