/**
 * Gives each test process a folder of its own for state and configs, away from the developer's home. Tests use the same addresses for new
 * clusters, so what watchers remember is removed after each.
 */
import { rmSync } from "node:fs";
import path from "node:path";
import { afterEach, beforeAll } from "vitest";

const folder = path.resolve("out/state", String(process.pid));
process.env["XDG_STATE_HOME"] = folder;
process.env["XDG_CONFIG_HOME"] = folder;

function forgetClusters(): void {
  rmSync(path.join(folder, "lanekeeper", "clusters"), { recursive: true, force: true, maxRetries: 5 });
}

beforeAll(forgetClusters);
afterEach(forgetClusters);
