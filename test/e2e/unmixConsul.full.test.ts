/**
 * Two aged Consul clusters named dc1, with ACLs and writers, were merged before anybody looked. They are
 * separated with a real VS Code alone.
 */
import { afterAll, describe, expect, it } from "vitest";
import { labObstacle } from "../netns/lab.ts";
import { MergedClusters } from "../netns/mergedClusters.ts";
import { CureUser, expectCured, STEPS_MAX, WORDS_MAX, wordsIn } from "../netns/shortCure.ts";
import { skip } from "../support/agents/agents.ts";
import { Operator } from "../support/vscode/operator.ts";
import { expectHeadline, openTab } from "../support/vscode/overview.ts";
import { canBoot } from "../support/vscode/workbench.ts";

const obstacle = labObstacle(["consul"], ["curl", "iptables"]);
const isSkipped =
  skip("netns", obstacle === undefined, obstacle ?? "") ||
  skip("vscode", canBoot(), "chromium is not installed");

describe.skipIf(isSkipped)("two Consul clusters named dc1", () => {
  const clusters = new MergedClusters("lkf-editor", {
    product: "consul",
    servers: { a: 3, b: 3 },
    keys: { a: 400, b: 200 },
    aged: ["a", "b"],
    wins: "a",
    hasAcls: true,
    isPlaintext: true,
  });
  let operator: Operator | undefined;

  afterAll(async () => {
    await operator?.close();
    await clusters.remove();
  });

  it("reach the runbook in five clicks, and are separated in eight short steps", async () => {
    await clusters.startApart();
    await clusters.merge();
    await clusters.settle();
    operator = await Operator.open(clusters.driven, "consul");
    const { workbench } = operator;
    await operator.observe(`${clusters.lab.ip("a1")}:8301`);
    const page = await workbench.webview(".age");
    await operator.click(page.getByRole("tab", { name: "Separate" }));
    await operator.click(page.getByText("Separate Pools…"));
    const sides = workbench.choice("a* | b*");
    expect(await sides.innerText()).toContain("a1, a2, a3, a9 | b1, b2, b3, b9");
    await operator.click(sides);
    await workbench.webview(".now");
    expect(operator.clicks).toBeLessThanOrEqual(5);

    const user = new CureUser(clusters);
    await operator.followRunbook("Force-leave the rest", (step) => user.read(step));

    await workbench.reload();
    await workbench.row("dc1").first().click();
    await expectHeadline(workbench, "consul-reloaded", /Separating/);
    await openTab(workbench, "Separate");
    await operator.finishRunbook((step) => user.read(step));

    // The last page says what is left.
    expect(operator.steps).toHaveLength(STEPS_MAX + 1);
    console.log(`${wordsIn(user.text)} words, in VS Code`);
    expect(wordsIn(user.text)).toBeLessThanOrEqual(WORDS_MAX);
    expect(user.text).toContain("and nothing of");
    await expectCured(clusters, user, operator.lastOutput);
    await expectHeadline(workbench, "consul-cured", /is healthy/);
  }, 1_500_000);
});
