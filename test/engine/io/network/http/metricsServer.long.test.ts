import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { serveMetrics } from "../../../../../engine/io/network/http/metricsServer.ts";

// Node's HTTP server has its own clock. By default, it would notice the stall only after 30 s.
it("ends a request that stalls, and serves others meanwhile", { timeout: 28_000 }, async () => {
  const served = await serveMetrics({ host: "127.0.0.1", port: 0 }, () => "up 1\n");
  if (!served.ok) return expect.fail(served.error);
  const { url } = served.value;
  onTestFinished(() => served.value.end());

  const stalled = connect(Number(new URL(url).port), "127.0.0.1");
  stalled.write("GET /metrics HTTP/1.1\r\nHost: local");

  expect(await (await fetch(url)).text()).toBe("up 1\n");
  expect(await text(stalled)).toMatch(/^HTTP\/1.1 408/);
});
