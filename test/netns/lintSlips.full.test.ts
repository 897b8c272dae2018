/** A check of the linter is admitted only if real agents fail on its example. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isConsulFrom, skip } from "../support/agents/agents.ts";
import { DEPLOYMENTS } from "../support/lint/slips/deployments.ts";
import { EXAMPLES } from "../support/lint/slips/examples.ts";
import { buildLab, fateOf } from "../support/lint/slips/realAgents.ts";
import { labObstacle, type Lab } from "./lab.ts";

const obstacle = labObstacle(["consul", "nomad", "serf"], ["curl", "openssl"]);

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))("real agents", () => {
  const isOldConsul = obstacle !== undefined || !isConsulFrom(1, 18);
  let lab: Lab;
  beforeAll(async () => {
    lab = await buildLab();
  });
  afterAll(() => lab.remove());

  for (const [name, deployment] of Object.entries(DEPLOYMENTS))
    it.skipIf(isOldConsul && name === "currentConsul")(`form a cluster with ${name}`, async () => {
      expect(await fateOf(deployment, lab, 120_000)).toBe("works");
    });

  for (const { title, rule, edited, needsCurrentConsul } of EXAMPLES)
    it.skipIf(isOldConsul && needsCurrentConsul)(`fail with ${title}`, async () => {
      expect(/^(?:setting|syntax)/.test(rule) ? ["refused", "exits"] : ["apart", "exits"]).toContain(
        await fateOf(edited, lab),
      );
    });
});
