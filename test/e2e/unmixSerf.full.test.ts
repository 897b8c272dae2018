/**
 * Two real Serf pools without tags, merged before anybody looked, are separated with a real VS Code alone.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { labObstacle } from "../netns/lab.ts";
import { SerfLab } from "../netns/serfLab.ts";
import { skip } from "../support/agents/agents.ts";
import { Operator } from "../support/vscode/operator.ts";
import { canBoot } from "../support/vscode/workbench.ts";

const obstacle = labObstacle(["serf"], ["nft"]);
const isSkipped =
  skip("netns", obstacle === undefined, obstacle ?? "") ||
  skip("vscode", canBoot(), "chromium is not installed");

const HOSTS = ["a1", "a2", "a3", "a4", "b1", "b2", "b3", "b4"];

describe.skipIf(isSkipped)("two Serf pools without tags", () => {
  let serf: SerfLab;
  let operator: Operator | undefined;

  beforeAll(async () => {
    serf = new SerfLab("lkf-editor");
    await serf.startPools(HOSTS, { tags: {}, args: ["-snapshot=serf.snapshot"] });
    await serf.mix(HOSTS);
  });

  afterAll(async () => {
    await operator?.close();
    await serf.lab.remove();
  });

  it("reach the runbook in six clicks, and end with their own members", async () => {
    operator = await Operator.open(serf.driven(HOSTS, { SNAPSHOT: "serf.snapshot" }), "serf");
    const { workbench } = operator;
    await operator.observe(serf.address("a1"));
    const page = await workbench.webview(".age");
    // Nothing shows this merge, so the page has no tab.
    await operator.click(page.getByTitle("Advanced"));
    await operator.click(page.getByRole("button", { name: "Separate", exact: true }));
    await operator.click(page.getByText("Separate Pools…"));
    await operator.click(workbench.choice("a1, a2, a3, a4 | b1, b2, b3, b4"));
    await operator.click(workbench.choice("Merged pools"));
    await workbench.webview(".now");
    expect(operator.clicks).toBeLessThanOrEqual(6);

    await operator.finishRunbook();

    expect(operator.steps.join("\n")).not.toContain("Raft");
    expect(operator.copied.filter((text) => /apply[^]*confirm/.test(text))).toEqual([]);
    for (const host of HOSTS) {
      const own = HOSTS.filter((other) => other[0] === host[0]);
      expect([host, await serf.alive(host, own)]).toEqual([host, true]);
      expect((await serf.lab.exec(host, "nft", ["list", "ruleset"])).stdout).toBe("");
    }
  }, 900_000);
});
