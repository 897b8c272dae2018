import path from "node:path";
import { describe, expect, it } from "vitest";
import { findCaptures, readCapture } from "./capture.ts";
import { replay } from "./replay.ts";
import { findFailures } from "./rules.ts";

const FOLDER = "test/fixtures/scenes";

type Need = "Raft's own word" | "a line after the cure";

/** The failures that aren't mended yet, by capture. */
const KNOWN: Record<string, Record<string, Need>> = {
  // Alertmanager logs nothing when a peer is back.
  "alertmanager-restarted": { "falseAlarm log": "a line after the cure" },
  // The logs end with the last warning, just as they do while UDP is still blocked.
  "consul-udp-reopened": {
    "falseAlarm targetLog": "a line after the cure",
    "worseWithMore members+log": "a line after the cure",
    "worseWithMore members+detailed+peers+log+targetLog+clientLog": "a line after the cure",
  },
};

describe("the capture of a real cluster", () => {
  const captured = findCaptures(FOLDER).map((folder) => path.basename(folder));

  it.each([...new Set([...captured, ...Object.keys(KNOWN)])])(
    "%s has exactly its known failures",
    async (name) => {
      const folder = path.join(FOLDER, name);
      const failures = findFailures(readCapture(folder).troubles, await replay(folder));
      const found = failures.map(({ rule, answer }) => `${rule} ${answer.sources.join("+")}`);
      expect(found.sort()).toEqual(Object.keys(KNOWN[name] ?? {}).sort());
    },
  );
});
