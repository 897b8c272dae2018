/** A log tells what one agent saw, and when. Only a list or a live reading gives the state of the cluster. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { diagnose, repeating } from "../answer/answer.ts";

const diagnosed = (...texts: string[]) => diagnose(texts.map((text, at) => ({ name: `${at}.txt`, text })));
const captured = (file: string): string => readFileSync(`test/fixtures/scenes/${file}`, "utf8");
const at = (minute: number, text: string): string => `2026-03-01T09:0${minute}:00.000Z ${text}`;

const NO_LEADER = at(1, '[ERROR] agent: Coordinate update error: error="No cluster leader"');
const PLAIN_CALL = at(
  1,
  "[WARN]  nomad.rpc: non-TLS connection attempted with RequireTLS set: remote_addr=10.1.0.200:45364",
);

it.each([
  ["an effect that repeats up to the end", repeating(NO_LEADER), "problem"],
  ["the same without INFO lines", [NO_LEADER, NO_LEADER, NO_LEADER], "unknown"],
  [
    "an effect that stopped minutes before the end",
    [...repeating(NO_LEADER), at(4, "[INFO]  agent: Caught: signal=hangup")],
    "unknown",
  ],
  [
    "a join whose command can't reach its own agent",
    [
      "Error joining address '10.1.0.2': Put http://127.0.0.1:8500/v1/agent/join/10.1.0.2: dial tcp 127.0.0.1:8500: connect: connection refused",
    ],
    "unknown",
  ],
  ["one call without TLS", [PLAIN_CALL], "unknown"],
  ["many calls without TLS", [PLAIN_CALL, PLAIN_CALL, PLAIN_CALL], "problem"],
])("%s", (_, lines, verdict) => {
  expect(diagnosed(lines.join("\n")).verdict).toBe(verdict);
});

it.each([
  { listedOn: "n1", leader: 2, verdict: "unknown" },
  { listedOn: "n2", leader: 1, verdict: "unknown" },
  { listedOn: "n2", leader: 2, verdict: "problem" },
])(
  "n1 logs that it has no leader, and $listedOn lists leader $leader: $verdict",
  ({ listedOn, leader, verdict }) => {
    const log = [
      "==> Starting Consul agent...",
      at(0, "[INFO]  agent.server.serf.lan: serf: EventMemberJoin: n1 10.1.0.1"),
      ...repeating(NO_LEADER),
    ];
    const peers = [
      `root@${listedOn}:~# consul operator raft list-peers -stale`,
      "Node  ID  Address        State     Voter  RaftProtocol",
      ...[1, 2, 3].map(
        (n) => `n${n}    i${n}  10.1.0.${n}:8300  ${n === leader ? "leader  " : "follower"}  true   3`,
      ),
    ];
    expect(diagnosed(log.join("\n"), peers.join("\n")).verdict).toBe(verdict);
  },
);

it.each([
  "panic: runtime error: invalid memory address or nil pointer dereference",
  "fatal error: concurrent map writes",
  "2026-12-29T03:10:00+0000 prod-server-1 consul[812]: panic: log not found",
])("a clean log gets no all-clear if it ends in `%s`", (line) => {
  const log = captured("consul-recovered/prod-server-1.log");
  expect([diagnosed(log).verdict, diagnosed(`${log}\n${line}\n`).verdict]).toEqual(["apart", "unknown"]);
});

it.each([
  "consul-1.21-recovered",
  "consul-recovered",
  "consul-udp-reopened",
  "nomad-recovered",
  "nomad-promoted-again",
])("the warnings of %s, which is healthy again, get no finding and no repair", (scene) => {
  const lines = captured(`${scene}/prod-server-1.log`).split("\n");
  const warnings = lines.filter((line) => /WARN|ERROR/.test(line)).join("\n");
  const { findings, gaps } = diagnosed(warnings);
  expect([...findings, ...gaps.filter(({ todo }) => todo)]).toEqual([]);
  expect(
    diagnosed(warnings, captured(`${scene}/members.txt`), captured(`${scene}/peers.txt`)).findings,
  ).toEqual([]);
});
