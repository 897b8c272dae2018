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
  ["error loading config from mimir.yaml: no such field", 'reports "error loading config'],
  ["==> Multiple private IPv4 addresses found. Please configure one", "“Multiple private"],
])("the answer to `%s` has `%s`", (line, words) => {
  expect(answer(line)).toContain(words);
});
