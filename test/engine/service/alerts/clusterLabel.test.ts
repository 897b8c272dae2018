import { expect, it } from "vitest";
import { ClusterLabel } from "../../../../engine/service/alerts/clusterLabel.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { samplePool } from "../../../webview/samplePool.ts";
import { reportOn } from "../../view/judged.ts";

/** Shows it a dc1 whose servers always have the same names and addresses. Each letter is a node ID. */
function see(ids: string, clusterId?: string, identity = new ClusterLabel(undefined, "desk")): ClusterLabel {
  const observer = new Observer({ ...samplePool(3).info, attach: "api" });
  const members = ids.split("").map((id, at) => ({
    ...{ name: `server-${at}`, ip: `127.9.0.${at + 1}`, port: 8301 },
    status: "alive" as const,
    versions: [1, 5, 2, 2, 5, 4] as const,
    tags: Object.entries({ role: "consul", dc: "dc1", port: "8300", build: "1.21.4:", vsn: "2", id }),
  }));
  observer.handleReading(1, {
    ...{ reporter: "agent", self: "server-0", members, clusterId, raft: [] },
    ...{ partial: undefined, isEncrypted: false, problems: [], coordinates: [] },
  });

  const view = observer.viewBuilder.snapshot(1);
  identity.update(view, reportOn(view));
  return identity;
}

it("tells like-named clusters apart, with a mesh or without", () => {
  expect(see("abc", "11111111").owns(see("def", "22222222").owner)).toBe(false);
  expect(see("abc").owns(see("def").owner)).toBe(false);
});

it("tells copies with the same node IDs apart by their meshes, or by their names", () => {
  const named = (name: string) => see("abc", "11111111", new ClusterLabel(name, "desk"));
  expect(see("abc", "11111111").owns(see("abc", "22222222").owner)).toBe(false);
  expect(["prod", "staging"].map((name) => named(name).owns(named("prod").owner))).toEqual([true, false]);
});

it("knows a mesh after all its servers were replaced", () => {
  const later = see("def", "11111111-2222");
  expect(later).toMatchObject({ isLasting: true, owner: { label: "dc1-11111111" } });
  expect(later.owns(see("abc", "11111111-2222").owner)).toBe(true);
});

it("keeps its label without a mesh, and a later watcher knows it by any current server", () => {
  const first = see("abc");
  const { label } = first.owner;
  expect(see("def", undefined, first)).toMatchObject({ isLasting: false, owner: { label } });
  expect(see("ghf", undefined, new ClusterLabel("prod", "other")).owns(first.owner)).toBe(true);
});

it("leaves the alert about a cluster that never answered to watchers on the same machine", () => {
  const ownerOn = (host: string) => new ClusterLabel(undefined, host).owner;
  expect(["desk", "other"].map((host) => see("abc").owns(ownerOn(host)))).toEqual([true, false]);
});
