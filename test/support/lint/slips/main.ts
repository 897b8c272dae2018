/**
 * Makes random edits in correct deployments, and counts how many of those that break real agents the linter catches. Needs root.
 *
 *     node test/script.mjs test/support/lint/slips/main.ts SEED [COUNT]
 */
import { SeededRandom } from "../../../../engine/base/random.ts";
import { isErrorOrWarning } from "../../../../engine/lint/finding.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { isConsulFrom } from "../../agents/agents.ts";
import { lintFleet } from "../lintFleet.ts";
import { DEPLOYMENTS } from "./deployments.ts";
import { randomEdit } from "./randomEdits.ts";
import { buildLab, fateOf, type Fate } from "./realAgents.ts";

const [seed = 1, count = 150] = process.argv.slice(2).map(Number);
const { consul, currentConsul, openConsul, nomad, serf } = DEPLOYMENTS;
const deployments = [isConsulFrom(1, 12) ? currentConsul : consul, openConsul, nomad, serf];

const random = new SeededRandom(seed);
const results: { fate: Fate; findings: number }[] = [];
const lab = await buildLab();
try {
  for (let index = 0; index < count; index += 1) {
    const { edited, ...edit } = randomEdit(deployments[index % deployments.length] ?? consul, random);
    const findings = lintFleet(Object.entries(edited.files), { rules: RULES }).filter(isErrorOrWarning);
    const fate = await fateOf(edited, lab);

    results.push({ fate, findings: findings.length });
    console.log(
      JSON.stringify({
        fate,
        ...edit,
        found: findings.map(({ rule, path, line }) => `${rule} ${path}:${line}`),
      }),
    );
  }
} finally {
  await lab.remove();
}

const broken = results.filter(({ fate }) => fate !== "works");
console.table({
  "edits that break the cluster": broken.length,
  "caught by the validator": broken.filter(({ fate }) => fate === "refused").length,
  "caught by the linter": broken.filter(({ findings }) => findings > 0).length,
  "with exactly one finding": broken.filter(({ findings }) => findings === 1).length,
  "findings although the cluster forms": results.filter(
    ({ fate, findings }) => fate === "works" && findings > 0,
  ).length,
});
