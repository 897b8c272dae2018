import { expect, it } from "vitest";
import { requestedPools } from "../../../../engine/service/watch/requestedPools.ts";

it("calls a named cluster's pools by its name, and others by their address without a login", () => {
  const addresses = ["https://kim:hunter2@10.1.0.4:8501", "10.1.0.4:8301"];
  const names = (cluster?: string) => requestedPools(addresses, [], cluster).map(({ name }) => name);
  expect(names()).toEqual(["https://10.1.0.4:8501", "10.1.0.4:8301"]);
  expect(names("prod")).toEqual(["prod API", "prod"]);
});
