import { expect, it } from "vitest";
import { ipOf, portIn, withoutPort } from "../../../engine/base/hostPort.ts";

it.each([
  ["10.1.0.4:8301", "10.1.0.4", 8301],
  ["db:8301", "db", 8301],
  ["db", "db", undefined],
  [":9094", "", 9094],
  ["[fd00::1]:8301", "[fd00::1]", 8301],
  ["fd00::1", "fd00::1", undefined],
  ["::1", "::1", undefined],
])("takes %s apart", (text, host, port) => {
  expect([withoutPort(text), portIn(text)]).toEqual([host, port]);
});

it.each(["[fd00::1]:8301", "fd00::1:8301"])(
  "finds the IP of %s, which is known to have a port",
  (address) => {
    expect(ipOf(address)).toBe("fd00::1");
  },
);
