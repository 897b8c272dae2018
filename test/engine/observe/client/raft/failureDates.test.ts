import { expect, it } from "vitest";
import { memoryOf } from "../../../../../engine/observe/client/connection/poolMemory.ts";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import { FailureDates } from "../../../../../engine/observe/client/raft/failureDates.ts";
import { samplePool } from "../../../../webview/samplePool.ts";

it("dates only the failures that it saw begin, also across a catalog that wasn't read", () => {
  const dates = new FailureDates();
  const readings = [["old"], undefined, ["new", "old"], ["new"], ["new", "old"]].map((failed, at) => {
    const ams = {
      name: "ams",
      servers: [],
      size: 1,
      mayFail: 0,
      failedClients: failed ?? [],
      areClientsRead: failed !== undefined,
    };
    return dates.add(at * 10, { datacenters: [ams], areClientsCounted: true }).datacenters[0]?.failedAtMs;
  });
  expect(readings).toEqual([[0], undefined, [20, 0], [20], [20, 40]]);
});

it("knows after a restart when a client failed, until that client has been back", () => {
  const read = (observer: Observer, nowMs: number, failedClients: string[]) => {
    const ams = { name: "ams", servers: [], size: 1, mayFail: 0, failedClients, areClientsRead: true };
    const federated = { datacenters: [ams], areClientsCounted: true };
    observer.raft.handleApis(nowMs, [{ reporter: "10.1.0.1:8500", self: undefined, federated }]);
    return observer.viewBuilder.get("federated")?.datacenters[0]?.failedAtMs;
  };
  const { info } = samplePool(3);
  const first = new Observer(info);
  read(first, 10, ["old"]);
  read(first, 20, ["new", "old"]);

  const second = new Observer(info, undefined, memoryOf(first.viewBuilder.snapshot(20), "10.1.0.1", []));
  expect(read(second, 30, ["new", "old"])).toEqual([20, 0]);
  read(second, 40, ["old"]);
  expect(read(second, 50, ["new", "old"])).toEqual([50, 0]);
});
