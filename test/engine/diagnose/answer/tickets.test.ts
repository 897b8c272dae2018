import { expect, it } from "vitest";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { diagnose } from "./answer.ts";

function answer(lines: readonly string[], name = "ticket.txt") {
  const diagnosis = diagnose([{ name, text: lines.join("\n") }]);
  return { ...diagnosis, text: diagnosisText(diagnosis) };
}

const HEALTHY = [
  "2026-09-01T10:00:00.000Z [INFO]  agent.client.serf.lan: serf: EventMemberJoin: web-1 10.8.0.7",
  "2026-09-01T10:00:01.000Z [INFO]  agent: Synced node info",
];
const NO_UDP = [1, 2, 3].map(
  (n) =>
    `2026-09-01T10:00:2${n}.000Z [WARN]  agent.client.memberlist.lan: memberlist: Was able to connect to heron-${n} over TCP but UDP probes failed, network may be misconfigured`,
);
const SENTENCE = "Last week we had address already in use, but that is fixed.";

it("a log's trouble outranks the one that a sentence mentions", () => {
  const { text } = answer([SENTENCE, ...NO_UDP]);
  expect(text).toContain("UDP");
  expect(text).not.toContain("already in use");
});

it("beside a healthy log, a sentence about a trouble is no finding, but rules out an all-clear", () => {
  expect(answer(HEALTHY).verdict).toBe("apart");
  expect(answer([SENTENCE, ...HEALTHY]).verdict).toBe("unknown");
});

it("an error without a level is no sentence", () => {
  const { findings } = answer([...NO_UDP, "listen tcp 10.8.0.7:8301: bind: address already in use"]);
  expect(findings.map(({ kind }) => kind)).toContain("loggedError");
});

it("a whole message that a sentence quotes counts as that message", () => {
  const message = "No servers successfully responded to the auto-encrypt request";
  expect(answer([`Our client keeps printing \`${message}\` every few seconds.`]).text).toBe(
    answer([message]).text,
  );
});

it.each([
  ["a.hcl", ['datacenter = "moor"', 'retry_join = ["10.20.0.11:8300", "10.20.0.12:8300"]']],
  ["a.json", ["{", '  "datacenter": "moor",', '  "retry_join": [', '    "10.20.0.11:8300"', "  ]", "}"]],
  ["a.yaml", ["memberlist:", "  join_members:", "    - 10.20.0.11:7946"]],
])("the config %s has neither peers nor damaged rows, and leads to the linter", (name, lines) => {
  const { verdict, read, unreadCount, text } = answer(lines, name);
  expect([verdict, read.raftConfigurations, unreadCount]).toEqual(["unknown", 0, 0]);
  expect(text).toContain(`lanekeeper lint ${name}`);

  const ticket = answer([...lines, "", ...HEALTHY]);
  expect(ticket.verdict).toBe("unknown");
  expect(ticket.text).toContain("lanekeeper lint CONFIG-FOLDER");
});

it("the output below a config is still read", () => {
  const { read } = answer(['data_dir = "/opt/consul"', "", '["10.20.0.11:8300","10.20.0.12:8300"]']);
  expect(read.raftConfigurations).toBe(1);
});

it.each([
  [
    '[ERROR] agent: Cannot discover address: cluster=LAN error="discover: unknown provider awz"',
    '[WARN]  agent: Join cluster failed, will retry: cluster=LAN retry_interval=2s error="No servers to join"',
  ],
  ['[ERROR] agent.joiner: discovering join addresses failed: error="discover: unknown provider awz"'],
])("no usual causes stand beside the reason in `%s`", (...lines) => {
  const { text } = answer(lines);
  expect(text.split("\n")[0]).toContain("unknown provider awz");
  expect(text).not.toMatch(/usually|\bport\b|7946/i);
});

it("a join that has tried an address keeps that address's reason", () => {
  const { text } = answer([
    '[WARN]  agent: Join cluster failed, will retry: error="Failed to join 10.8.0.9:8301: dial tcp 10.8.0.9:8301: connect: connection refused"',
    '[ERROR] agent: Retry join failed: error="too many attempts"',
  ]);
  expect(text.split("\n")[0]).toContain("10.8.0.9:8301");
});

it.each([
  [
    "a reason that the catalog doesn't know",
    "[ERROR] memberlist: Failed to send gossip to 10.5.0.11:8302: node name does not encode a datacenter: a.b.c",
    "does not encode a datacenter",
  ],
  ["an unknown error", "[ERROR] agent.server: the moon is down", "the moon is down"],
  ["an error without a level", "failed to setup node ID: the moon is down", "the moon is down"],
])("%s is quoted, and nothing is guessed", (_, line, quote) => {
  const { text, verdict } = answer(["It stops at once:", line]);
  expect(verdict).toBe("unknown");
  expect(text).toContain(quote);
  expect(text).toContain("Lanekeeper doesn't know");
  expect(text).not.toMatch(/usually|check-pool|consul members/i);
});

it("a reason of the network gets its usual causes", () => {
  const line =
    "[ERROR] memberlist: Failed to send gossip to 10.5.0.11:8302: write udp 10.5.0.1:8302->10.5.0.11:8302: sendto: operation not permitted";
  expect(answer([line]).text).toContain("firewall");
});

it("a flag behind the addresses isn't blamed on the resolver", () => {
  const { text } = answer([
    "Error joining address '-wan': 1 error occurred:",
    "\t* Failed to resolve -wan: lookup -wan: no such host",
  ]);
  expect(text).toContain("Put -wan before the addresses");
});

it("a ring that isn't kept in gossip is no merge", () => {
  const line =
    'level=warn caller=logging.go:1 msg="push" err="rpc error: code = Unimplemented desc = unknown service logproto.Pusher"';
  expect(answer([line]).verdict).toBe("mix");
  expect(answer([line, "", "kvstore:", "  store: consul"]).verdict).toBe("problem");
});
