/**
 * A separate program: prints the results of some seeds and of every guided scenario, to compare two versions of Node.
 */
import { runScenario } from "../../engine/simulate/testCluster/scenarios/scenario.ts";
import { SCENARIOS } from "../../engine/simulate/testCluster/scenarios/index.ts";
import { digestOf } from "../engine/simulate/world/roughMinute.ts";

const digests = [1, 2, 3, 4].map((seed) => [`seed ${seed}`, digestOf(seed)]);
const transcripts = SCENARIOS.map((scenario) => [scenario.id, runScenario(scenario, 7).transcript]);
process.stdout.write(JSON.stringify(Object.fromEntries([...digests, ...transcripts])));
