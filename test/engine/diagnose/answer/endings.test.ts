import { expect, it } from "vitest";
import { diagnose } from "./answer.ts";

const timeAt = (minute: number): string => new Date(Date.UTC(2026, 4, 4, 9, minute)).toISOString();
const consul = (minute: number, level: string, text: string): string =>
  `${timeAt(minute)} [${level}] agent: ${text}`;
const logfmt = (minute: number, level: string, fields: string): string =>
  `ts=${timeAt(minute)} caller=a.go:1 level=${level} ${fields}`;

const NO_NAME = "Failed to resolve kiln.store.svc: lookup kiln.store.svc on 10.96.0.10:53: no such host";
const unresolved = (minute: number): string => consul(minute, "WARN", `memberlist: ${NO_NAME}`);
const strayPing = (minute: number): string =>
  consul(minute, "WARN", "memberlist: Got ping for unexpected node 'oak' from=10.1.0.9:8301");
const goesOn = (minute: number): string => consul(minute, "INFO", "Caught: signal=hangup");

const JOINED = consul(1, "INFO", "(LAN) joined: number_of_nodes=1");
const ELECTED = consul(1, "INFO", "New leader elected: payload=kiln-0");
const REFUSED = consul(
  0,
  "ERROR",
  "memberlist: Failed push/pull merge: Member 'oak' part of wrong datacenter 'dc1' from=10.1.0.9:40112",
);
const JOIN_FAILED = logfmt(0, "warn", `msg="failed to join cluster" err="${NO_NAME}"`);
const RETRIES = logfmt(0, "info", 'msg="will retry joining cluster every 10s"');
const AN_HOUR_LATER = logfmt(60, "info", 'msg="Loading configuration file"');

function openIn(lines: readonly string[]): { hasFinding: boolean; hasOpenLine: boolean } {
  const { findings, warnings } = diagnose([{ name: "a.log", text: lines.join("\n") }]);
  return { hasFinding: findings.length > 0, hasOpenLine: warnings.some(({ end }) => end === undefined) };
}

it.each([
  ["a late name, once the server has joined and has a leader", [unresolved(0), JOINED, ELECTED, goesOn(9)]],
  ["a join that is retried, and no longer fails", [JOIN_FAILED, RETRIES, AN_HOUR_LATER]],
  [
    "a late name, once Alertmanager counts a peer",
    [JOIN_FAILED, logfmt(0, "info", 'msg="gossip not settled" now=2')],
  ],
  [
    "a late name, once a ring is joined",
    [JOIN_FAILED, logfmt(1, "info", 'msg="joining memberlist cluster succeeded" reached_nodes=3')],
  ],
  ["an old stray ping", [strayPing(0), goesOn(9)]],
  ["a refused agent that no longer calls", [REFUSED, goesOn(9)]],
])("is over: %s", (_, lines) => {
  expect(openIn(lines)).toEqual({ hasFinding: false, hasOpenLine: false });
});

it.each([
  ["a log that merely ends", [JOIN_FAILED, RETRIES]],
  ["a name that fails up to the end", [unresolved(0), JOINED, ELECTED, unresolved(9), goesOn(9)]],
  ["a server that joined only itself, and has no leader", [unresolved(0), JOINED, goesOn(9)]],
  ["a join that may have been given up", [JOIN_FAILED, AN_HOUR_LATER]],
  [
    "an Alertmanager that counts only itself",
    [JOIN_FAILED, logfmt(0, "info", 'msg="gossip not settled" now=1')],
  ],
  ["a line that isn't due again yet", [strayPing(0), strayPing(10), strayPing(20), goesOn(29)]],
  ["a refused agent that has just called", [REFUSED, goesOn(1)]],
  [
    "damage that is logged only once",
    [consul(0, "ERROR", "verification checksum FAILED: storage corruption"), goesOn(60)],
  ],
])("stays open: %s", (_, lines) => {
  expect(openIn(lines)).toEqual({ hasFinding: true, hasOpenLine: true });
});
