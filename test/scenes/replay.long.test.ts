import path from "node:path";
import { describe, expect, it } from "vitest";
import { findCaptures, readCapture } from "./capture.ts";
import { replay } from "./replay.ts";
import { findFailures } from "./rules.ts";

const FOLDER = "test/fixtures/scenes";

/** The failures that remain, by capture. */
const KNOWN: Record<string, readonly string[]> = {
  // Alertmanager logs nothing when a peer is back.
  "alertmanager-restarted": ["falseAlarm log"],
  // A pasted list of five may be two clusters, so `diagnose` asks whether it is one.
  "alertmanager-five": ["notNamed members", "notNamed members+log", "notNamed members+log+targetLog"],
  // The log ends with vote requests that were delayed, and arrived after the server had begun to follow again.
  "nomad-late-vote": [
    "falseAlarm log",
    "worseWithMore members+detailed+peers+log+targetLog",
    "worseWithMore members+log",
  ],
  // The WAN pool really has two servers at their old addresses, which the scene's truth doesn't look at.
  "consul-moved-in-wan": [
    "worseWithMore members+detailed+peers+log+targetLog+clientLog",
    "worseWithMore members+log",
  ],
  // The logs end with the last warning, just as they do while UDP is still blocked.
  "consul-udp-reopened": [
    "falseAlarm targetLog",
    "worseWithMore members+detailed+peers+log+targetLog+clientLog",
    "worseWithMore members+log",
  ],
};

describe("the capture of a real cluster", () => {
  const captured = findCaptures(FOLDER).map((folder) => path.basename(folder));

  for (const name of new Set([...captured, ...Object.keys(KNOWN)]))
    it(name in KNOWN ? `known: ${name} has its failures` : `${name} has no failure`, async () => {
      const folder = path.join(FOLDER, name);
      const failures = findFailures(readCapture(folder), await replay(folder));
      const found = failures.map(({ rule, answer }) => `${rule} ${answer.sources.join("+")}`);
      expect(found.sort()).toEqual(KNOWN[name] ?? []);
    });
});
