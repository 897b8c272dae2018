/** Without an address, a command asks the local agent. Only in a namespace can a test do so and miss the developer's own. */
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { startAgent } from "../support/agents/start.ts";
import { Lab, labObstacle } from "./lab.ts";

const obstacle = labObstacle(["consul"], []);

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(
  "check-pool without an address",
  () => {
    let lab: Lab;
    const check = async (LANEKEEPER_NO_LOCAL_AGENT = ""): Promise<string> => {
      const words = [path.resolve("dist/lanekeeper.cjs"), "check-pool"];
      const { stdout, stderr } = await lab.exec("a1", process.execPath, words, { LANEKEEPER_NO_LOCAL_AGENT });
      return stderr + stdout;
    };

    beforeAll(() => (lab = new Lab("lklocal")).build(["a1"]));
    afterAll(() => lab.remove());

    it("asks for one until an agent runs, and then finds that agent", async () => {
      expect(await check()).toContain("give the gossip address");

      const verbatim = ["agent", "-dev", "-node=here", "-hcl=disable_update_check=true"];
      const agent = await startAgent("consul", { ...lab.place("a1"), verbatim });
      await agent.untilPrinted(/member joined/);
      expect(await check()).toMatch(/using the local Consul.*^\[ OK \] .* is healthy/ms);
      expect(await check("1")).toContain("give the gossip address");
    });
  },
);
