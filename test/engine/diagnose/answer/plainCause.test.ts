/** What the agent says itself comes first, and the everyday fix comes before the rare one. */
import { describe, expect, it } from "vitest";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { diagnose } from "./answer.ts";

const answer = (...texts: string[]): string =>
  diagnosisText(diagnose(texts.map((text, at) => ({ name: `${at}.log`, text }))));
const headline = (...texts: string[]): string => answer(...texts).split("\n")[0] ?? "";

it.each([
  "* Failed to join 10.8.0.4:8301: Member 'oak' part of wrong datacenter 'moor'",
  "[ERROR] memberlist: Failed push/pull merge: Member 'oak' part of wrong datacenter 'moor' from=10.8.0.4:40112",
])("a wrong datacenter is corrected before the join address: %s", (line) => {
  expect(headline(line)).toContain("oak is in moor");
  expect(answer(line)).toMatch(/`datacenter`.*`retry_join`.*would merge/s);
  expect(answer(line)).not.toContain("key");
});

describe("connections that are cut", () => {
  const cut =
    '[ERROR] nomad.raft: failed to heartbeat to: peer=10.4.0.2:4647 error="read tcp 10.4.0.1:52201->10.4.0.2:4647: read: connection reset by peer"';
  const limit = (ip: string): string => `[ERROR] nomad.rpc: over the limit: remote_addr=${ip}:40101`;

  it.each([
    ["the same log", [`${limit("10.4.0.2")}\n${cut}`]],
    ["the other end's log", [cut, limit("10.4.0.1")]],
  ])("are explained by an unknown error in %s", (_, texts) => {
    expect(headline(...texts)).toContain("over the limit");
    expect(answer(...texts)).not.toMatch(/TLS|gossip key|Read the log/);
    expect(answer(...texts).match(/remote_addr/g)).toHaveLength(1);
  });

  it("aren't blamed on an error about another host", () => {
    expect(headline(`${limit("10.4.0.22")}\n${cut}`)).not.toContain("over the limit");
  });
});

it.each([
  ["node is not in configuration", true],
  ["node is not a voter", true],
  ["our last term is greater", false],
])("a vote that is refused since %s explains a missing leader: %s", (why, explains) => {
  const log = [
    "[WARN] nomad.raft: Election timeout reached, restarting election",
    `[WARN] nomad.raft: rejecting vote request since ${why}: from=10.4.0.2:4647`,
  ].join("\n");
  expect(headline(log).includes("isn't among its Raft voters")).toBe(explains);
  expect(answer(log).includes("too few servers")).toBe(!explains);
  expect(answer(log)).toContain("Don't delete any data");
});

it.each([" (23000111)", " (xxx)", ""])("a state that is too large%s comes before the full queue", (size) => {
  const lines = [
    "[ERROR] memberlist: Too many pending push/pull requests",
    `[ERROR] memberlist: Push/Pull with oak failed: Remote node state is larger than limit${size}`,
  ];
  expect(headline(lines.join("\n"))).toContain("20 MiB");
});

it("a line with an error comes before a more frequent one without", () => {
  const bare = "[ERROR] nomad.autopilot: Error when computing next state\n".repeat(3);
  const withError = '[ERROR] nomad: failed to reconcile: error="oak is listed twice"';
  expect(answer(bare + withError)).toMatch(/oak is listed twice.*computing next state/s);
});

it("a Nomad client without servers is told what Consul answered, and which port it needs", () => {
  const log = [
    "[WARN] client.server_mgr: no servers available",
    '[ERROR] client.consul: error discovering nomad servers: error="nothing is registered in moor"',
    "[WARN] manager: No servers available",
  ].join("\n");
  expect(answer(log)).toMatch(/nothing is registered in moor.*Consul's catalog.*4647 for clients/s);
});

it("a cause that was quoted without its level comes before its effect", () => {
  const lines = [
    'nomad: peer has a conflicting expect value. All nodes should expect the same number: member="{oak.eu 10.4.0.2 4648}"',
    "[WARN] nomad.raft: failed to contact quorum of nodes, stepping down",
  ];
  expect(headline(lines.join("\n"))).toContain("bootstrap_expect");
});

it.each([
  ['Error querying agent: Get "http://127.0.0.1:8500/v1/agent/self": EOF', "http_max_conns_per_client"],
  [
    '2026-05-04T09:00:00Z [ERROR] client: error registering: error="rpc error: Permission denied"',
    "node's secret",
  ],
  ["Failed to resolve kiln.store.svc.cluster.local: no such host", "kubectl -n store get endpoints kiln"],
  ['[ERROR] agent.client: RPC failed: error="dial tcp <server>:8300: i/o timeout"', "firewall"],
  ["* Failed to join 10.8.0.4:8301: dial tcp 10.8.0.4:8301: i/o timeout", "`retry_join`"],
  ["error loading config from mimir.yaml: no such field", 'exited with "error loading config'],
  ["==> Multiple private IPv4 addresses found. Please configure one", "“Multiple private"],
])("the answer to `%s` has `%s`", (line, words) => {
  expect(answer(line)).toContain(words);
});
