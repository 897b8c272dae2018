/** Real agents refuse each pair of settings that the linter says exclude each other, and accept its nearest neighbors. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { findAgent, isConsulFrom, skip } from "../support/agents/agents.ts";
import { KEY, type Config } from "../support/lint/slips/deployments.ts";
import { BASES, NEIGHBORS } from "../support/lint/slips/neighbors.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-neighbors-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Serf can't validate, so it is started, and stopped when it runs. */
const WORDS = { consul: ["validate"], serf: ["agent", "-config-file"] };

describe.each(["consul", "serf"] as const)("%s", (product) => {
  const program = findAgent(product);
  const isSkipped = skip("interop", program !== undefined, `${product} is not installed`);

  async function accepts(config: Config): Promise<boolean> {
    writeFileSync(path.join(folder, "keyring"), JSON.stringify([KEY]));
    writeFileSync(path.join(folder, "agent.json"), JSON.stringify({ ...BASES[product], ...config }));
    const agent = spawn(program ?? "", [...WORDS[product], "agent.json"], {
      cwd: folder,
      stdio: ["ignore", "pipe", "ignore"],
    });

    let output = "";
    const isAccepted = (): boolean => /agent running!|Configuration is valid/.test(output);
    agent.stdout.on("data", (chunk: Buffer) => {
      output += chunk.toString();
      if (isAccepted()) agent.kill("SIGKILL");
    });
    await once(agent, "close");
    return isAccepted();
  }

  for (const { pair, refused, accepted, needsCurrentConsul } of NEIGHBORS.filter(
    (each) => each.product === product,
  ))
    it.skipIf(isSkipped || (needsCurrentConsul && !isConsulFrom(1, 9)))(pair.join(" and "), async () => {
      expect(await accepts(refused)).toBe(false);
      for (const change of accepted)
        expect(await accepts({ ...refused, ...change }), JSON.stringify(change)).toBe(true);
    });
});
