import { describe, expect, it, onTestFinished } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent } from "../support/agents/start.ts";

const ip = `${LOOPBACK}.1.1`;

describe.each(["consul", "nomad", "serf"] as const)("a start of %s", (product) => {
  const isSkipped = skip("interop", findAgent(product) !== undefined, `${product} is not here`);

  it.skipIf(isSkipped)("fails with the agent's own word on a wrong setting", async () => {
    await expect(startAgent(product, { name: "odd", ip, extra: { colour: "red" } })).rejects.toThrow(
      /^odd ended with exit code 1:.*colour/s,
    );
  });

  it.skipIf(isSkipped)(
    "returns an agent that answers, and doesn't take it for the next one at its address",
    async () => {
      const first = await startAgent(product, { name: "first", ip });
      onTestFinished(() => first.stop());

      expect(await first.members()).toMatchObject([{ address: `${ip}:${first.port}`, status: "alive" }]);
      await expect(startAgent(product, { name: "second", ip })).rejects.toThrow("address already in use");
    },
  );
});
