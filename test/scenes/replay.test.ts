import path from "node:path";
import { describe, expect, it } from "vitest";
import { findCaptures, readCapture } from "./capture.ts";
import { replay } from "./replay.ts";
import { findFailures } from "./rules.ts";

const FOLDER = "test/fixtures/scenes";

type Need = "Raft's own word" | "the reading of logs";

/** The failures that aren't mended yet, by capture. */
const KNOWN: Record<string, Record<string, Need>> = {
  "consul-follower-blocked": {
    "notNamed api": "Raft's own word",
    "falseAlarm targetLog": "the reading of logs",
    "falseAlarm members+detailed+peers+log+targetLog+clientLog": "the reading of logs",
  },
  "consul-recovered": {
    "falseAlarm log": "the reading of logs",
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+peers+log+targetLog+clientLog": "the reading of logs",
  },
  "nomad-new-follower": {
    "falseAlarm log": "the reading of logs",
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+peers+log": "the reading of logs",
  },
  "nomad-new-leader": {
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+peers+log": "the reading of logs",
  },
  "nomad-port-reopened": {
    "falseAlarm log": "the reading of logs",
    "falseAlarm targetLog": "the reading of logs",
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+peers+log+targetLog": "the reading of logs",
  },
  "serf-separated": {
    "falseAlarm log": "the reading of logs",
    "falseAlarm targetLog": "the reading of logs",
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+log+targetLog": "the reading of logs",
  },
  "consul-udp-reopened": {
    "falseAlarm targetLog": "the reading of logs",
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+peers+log+targetLog+clientLog": "the reading of logs",
  },
  "serf-udp-reopened": {
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+log+targetLog": "the reading of logs",
  },
  "nomad-recovered": {
    "falseAlarm log": "the reading of logs",
    "falseAlarm targetLog": "the reading of logs",
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+peers+log+targetLog": "the reading of logs",
  },
  "nomad-wiped": {
    "falseAlarm log": "the reading of logs",
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+peers+log+targetLog": "the reading of logs",
  },
  "consul-client-reconnected": {
    "falseAlarm log": "the reading of logs",
    "falseAlarm targetLog": "the reading of logs",
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+peers+log+targetLog+clientLog": "the reading of logs",
  },
  "serf-thawed": {
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+log+targetLog": "the reading of logs",
  },
  "consul-port-reopened": {
    "falseAlarm log": "the reading of logs",
    "falseAlarm targetLog": "the reading of logs",
    "worseWithMore members+log": "the reading of logs",
    "worseWithMore members+detailed+peers+log+targetLog+clientLog": "the reading of logs",
  },
  "consul-new": {
    "worseWithMore members+log": "the reading of logs",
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
