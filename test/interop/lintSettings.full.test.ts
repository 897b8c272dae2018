/** Holds the table of settings against the installed agents. They only read their config, and start nothing. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { MEANINGS } from "../../engine/lint/settings/meanings.ts";
import { blockOf, nameOf, shapeOf, type Setting } from "../../engine/lint/settings/setting.ts";
import { refusesUnknownName } from "../../engine/lint/settings/strictness.ts";
import { SETTINGS } from "../../engine/lint/settings/table.ts";
import { findAgent, isConsulFrom, skip } from "../support/agents/agents.ts";
import { textOf, type Config } from "../support/lint/slips/deployments.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-settings-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Serf can't validate, so it gets a key that it refuses after reading. */
const READERS = {
  consul: { name: "consul.hcl", words: ["validate"] },
  nomad: { name: "nomad.hcl", words: ["config", "validate"] },
  serf: { name: "serf.json", words: ["agent", "-bind=127.0.0.1:0", "-encrypt=?", "-config-file"] },
} as const;

const UNKNOWN_NAME = /invalid config key|unexpected keys|invalid keys/;
const UNREADABLE = /failed to parse|Error loading|Error decoding/i;

function sampleOf(setting: Setting): unknown {
  return { boolean: false, number: 1, string: "1s", list: ["a"], object: {} }[shapeOf(setting)];
}

describe.each(["consul", "nomad", "serf"] as const)("%s", (product) => {
  const program = findAgent(product);
  const isSkipped = skip("interop", program !== undefined, `${product} is not installed`);
  const { name, words } = READERS[product];

  function read(key: string, value: unknown): string {
    const config = key.split(/\.(?!\d)/).reduceRight((inner, each) => ({ [each]: inner }), value);
    writeFileSync(path.join(folder, name), textOf(config as Config, name));
    const { stdout, stderr } = spawnSync(program ?? "", [...words, name], {
      cwd: folder,
      encoding: "utf8",
      timeout: 60_000,
    });
    return stdout + stderr;
  }

  it.skipIf(isSkipped)("refuses a wrong name and a wrong type", () => {
    expect(read("retry_jion", "x")).toMatch(UNKNOWN_NAME);
    expect(read("leave_on_terminate", "1s")).toMatch(UNREADABLE);
  });

  it.skipIf(isSkipped)(
    "stops at a name that it doesn't have in just the places where the linter says so",
    () => {
      const table = SETTINGS[product];
      const blocks = [...table].flatMap(([key, { type }]) => (type === "block" ? key : []));
      const unknown = blocks.map((block): [string, unknown] => [`${block}.frobnicate`, 1]);
      // Nomad lets some names pass outside their block.
      const misplaced = [...(product === "nomad" ? table : [])].flatMap(
        ([key, setting]): [string, unknown][] => {
          const above = [blockOf(blockOf(key)), nameOf(key)].filter((part) => part !== "").join(".");
          return table.has(above) ? [] : [[above, sampleOf(setting)]];
        },
      );

      const wrong = [...new Map([...unknown, ...misplaced])].filter(
        ([key, value]) => UNKNOWN_NAME.test(read(key, value)) !== refusesUnknownName(product, key),
      );
      expect(wrong.map(([key]) => key)).toEqual([]);
    },
  );

  it.skipIf(isSkipped)(
    "reads each setting that it has with the table's type, and has all common ones",
    () => {
      const isOld = product === "consul" && !isConsulFrom(1, 12);
      const wrong = [...SETTINGS[product]].filter(([key, setting]) => {
        if (shapeOf(setting) === "object" && setting.isRemoved !== true) return false;

        const answer = read(key, sampleOf(setting));
        if (!UNKNOWN_NAME.test(answer)) return setting.isRemoved === true || UNREADABLE.test(answer);
        // The table unites several versions, so a rare setting may be another version's.
        return key in MEANINGS[product] && !(isOld && /^tls\.|^ui_config|initial_management/.test(key));
      });
      expect(wrong.map(([key]) => key)).toEqual([]);
    },
  );
});
