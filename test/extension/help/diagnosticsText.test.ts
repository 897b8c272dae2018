import { expect, it } from "vitest";
import { diagnosticsText } from "../../../extension/help/diagnosticsText.ts";
import { samplePool } from "../../webview/samplePool.ts";

it("tells of pools in diagnostics without a name, an address or a message", () => {
  const view = samplePool(500);
  const text = diagnosticsText({
    versions: { Lanekeeper: "0.1.0" },
    settings: { "observe.interval": 1_000 },
    pools: [
      { view, isMember: false, problemKind: undefined },
      { view: undefined, isMember: true, problemKind: "refused" },
    ],
  });
  expect(text).toContain("pool 1: consul lan, shadow, 500 rows");
  expect(text).toContain("pool 2: member, no answer yet; stopped by refused");
  expect(text).not.toMatch(/\d+\.\d+\.\d+\.\d+|dc1|dc2/);
  for (const { address } of view.reporters) expect(text).not.toContain(address);
});
