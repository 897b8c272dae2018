import { expect, it } from "vitest";
import { StoredClusters } from "../../../extension/pools/storedClusters.ts";

it("calls every way into a federation by its name, unless the user has chosen one", async () => {
  const values = new Map<string, unknown>();
  const stored = new StoredClusters({
    keys: () => [...values.keys()],
    get: (key: string, otherwise?: unknown) => values.get(key) ?? otherwise,
    update: (key, value) => Promise.resolve(void values.set(key, value)),
  });
  await stored.setFederation("api", "ams and fra");
  await stored.add("api", "gossip");
  expect(stored.nameOf({ id: "gossip", name: "fra LAN" })).toBe("ams and fra");
  expect(stored.nameOf({ id: "gossip", name: "payments" })).toBe("payments");

  await stored.setFederation("gossip", undefined);
  expect(stored.nameOf({ id: "api", name: "fra LAN" })).toBe("fra LAN");
});
