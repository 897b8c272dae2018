import { expect, it } from "vitest";
import { FailureDates } from "../../../../../engine/observe/client/raft/failureDates.ts";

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
