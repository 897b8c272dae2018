import { describe, expect, it } from "vitest";
import { textOf } from "../../../../../engine/base/message.ts";
import { diagnosisText } from "../../../../../engine/diagnose/answer/diagnosisText.ts";
import { explain } from "../../../../../engine/diagnose/explain/explain.ts";
import { diagnose } from "../../answer/answer.ts";

function at(minute: number, message: string, second = 0): string {
  return `2026-09-01T09:${String(minute).padStart(2, "0")}:0${second}.000Z ${message}`;
}

function healthy(minute: number): string[] {
  return [
    "==> Starting Consul agent...",
    at(minute, "[INFO]  agent.server.serf.lan: serf: EventMemberJoin: heron-1 10.8.0.1"),
    "==> Consul agent running!",
    at(minute, "[INFO]  agent.server: New leader elected: payload=heron-1", 1),
    at(minute, "[INFO]  agent: Synced node info", 2),
  ];
}

function diagnosed(lines: readonly string[]) {
  return diagnose([{ name: "agent.log", text: lines.join("\n") }]);
}

function failedStarts(lines: readonly string[]): string[] {
  return diagnosed(lines).findings.flatMap(({ kind, sentence }) =>
    kind === "failedStart" ? textOf(sentence) : [],
  );
}

function inJournal(tag: string, lines: readonly string[]): string[] {
  return lines.map((line) => `Sep 01 09:10:00 heron-1 ${tag}[7]: ${line}`);
}

const REFUSED = "==> bind_addr cannot be empty";
const WRONG_TYPES = [
  "==> failed to parse a.hcl: decoding failed due to the following error(s):",
  "",
  "'ports.http' expected type 'int', got unconvertible type 'string'",
  "'node_meta[a b]' expected type 'string', got unconvertible type 'bool'",
];
const UNIT_FAILED = inJournal("systemd", ["consul.service: Failed with result 'exit-code'."]);
const PORT_TAKEN = "listen tcp 10.8.0.1:4647: bind: address already in use";

describe.each([
  ["a refused value", [REFUSED], "bind_addr cannot be empty", "lanekeeper lint"],
  [
    "a list of errors",
    ["==> failed to parse /etc/consul.d/a.hcl: 1 error(s) decoding:", "", "* 'server' expected type 'bool'"],
    "'server' expected type 'bool'",
    "lanekeeper lint /etc/consul.d/a.hcl",
  ],
  ["Consul 2's list of errors", WRONG_TYPES, "'ports.http' expected type 'int'", "lanekeeper lint a.hcl"],
  [
    "a flag, and the help below it",
    ["flag provided but not defined: -sever", "==> Usage: nomad agent [options]"],
    "not defined: -sever",
    "lanekeeper lint",
  ],
  ["an unknown envelope", [`2026-09-01 09:10:00 ${REFUSED}`], "bind_addr cannot be empty", "lanekeeper lint"],
  [
    "a known cause, in several lines",
    [
      "==> Starting Nomad agent...",
      `==> Error starting agent: ${PORT_TAKEN}`,
      at(10, `[ERROR] nomad: failed to start RPC layer: error="${PORT_TAKEN}"`),
      at(10, `[ERROR] agent: error starting agent: error="${PORT_TAKEN}"`),
    ],
    PORT_TAKEN,
    "its own ports",
  ],
  [
    "an unknown error and a shutdown",
    [
      "==> Starting Consul agent...",
      at(10, "[ERROR] agent: the moon is down"),
      at(10, "[INFO]  agent: Exit code: code=1"),
    ],
    "the moon is down",
    "Lanekeeper doesn't know this error.",
  ],
  [
    "an unknown error about Raft's data",
    ["==> Error starting agent: raft.db: bad page"],
    "bad page",
    "Copy a server's data directory",
  ],
  [
    "a folder of another user",
    ["==> failed to setup node ID: open /srv/c/node-id: permission denied"],
    "node ID",
    "namei -l /srv/c/node-id",
  ],
  [
    "details that lost their indentation",
    [
      "failed parsing config: loki.yaml: yaml: unmarshal errors:",
      "line 12: field shared_store not found in type compactor.Config",
    ],
    "line 12: field shared_store",
    "Correct that",
  ],
  [
    "a gossip setting of Loki",
    [
      "failed parsing config: loki.yaml: yaml: unmarshal errors:",
      "  line 3: field join not found in type memberlist.KVConfig",
    ],
    "field join",
    "lanekeeper lint loki.yaml",
  ],
  [
    "Alertmanager's file",
    [
      'time=2026-09-01T09:10:00.000Z level=INFO source=main.go:191 msg="Starting Alertmanager"',
      'time=2026-09-01T09:10:00.000Z level=ERROR source=coordinator.go:117 msg="Loading configuration file failed" component=configuration err="no route"',
    ],
    "no route",
    "amtool check-config",
  ],
])("a start that fails with %s", (_, lines, error, step) => {
  it.each([
    ["alone", lines],
    ["after a healthy run", [...healthy(0), ...lines]],
    ["before a start that is cut off", [...lines, "==> Starting Consul agent..."]],
  ])("is the answer, %s", (_where, log) => {
    const { verdict, findings } = diagnosed(log);
    expect(verdict).toBe("problem");
    expect(findings.map(({ kind }) => kind)).toEqual(["failedStart"]);
    expect(textOf(findings[0]?.sentence ?? "")).toContain(error);
    expect(textOf(findings[0]?.firstStep ?? "")).toContain(step);
  });

  it("is over once a later start works", () => {
    const { findings, warnings } = diagnosed([...lines, ...healthy(20)]);
    expect(findings).toEqual([]);
    expect(warnings.filter(({ end }) => end === undefined)).toEqual([]);
  });
});

it("a journal's list of errors is quoted whole, until that host's agent runs", () => {
  const lines = inJournal("consul", WRONG_TYPES);
  expect(failedStarts(lines)).toEqual([expect.stringMatching(/'ports\.http' .* 'node_meta\[a b\]' /)]);
  expect(failedStarts([...lines, ...inJournal("consul", ["==> Consul agent running!"])])).toEqual([]);
});

it("a log gets its all-clear back when the agent has started", () => {
  expect(diagnosed([REFUSED, REFUSED, ...healthy(20)]).verdict).toBe("apart");
});

it("an agent that gives up joining has failed to start, and the reason of its join is shown too", () => {
  const refused = "Failed to join 10.8.0.9:8301: dial tcp 10.8.0.9:8301: connect: connection refused";
  const diagnosis = diagnosed([
    ...healthy(0),
    at(0, `[WARN]  agent: Join cluster failed, will retry: error="${refused}"`, 3),
    at(0, `[WARN]  agent: Join cluster failed, will retry: error="${refused}"`, 4),
    at(0, `[WARN]  agent: Join cluster failed, will retry: error="${refused}"`, 5),
    at(0, '[ERROR] agent: Retry join failed: error="agent: max join LAN retry exhausted, exiting"', 6),
  ]);
  expect(diagnosisText(diagnosis)).toMatch(/^.*Failed start.*retry exhausted[^]*10\.8\.0\.9:8301/);
});

it("only the last of several errors counts", () => {
  const { findings } = diagnosed([`==> Error starting agent: ${PORT_TAKEN}`, REFUSED]);
  expect(findings.map(({ sentence }) => textOf(sentence))).toEqual([expect.stringContaining("bind_addr")]);
});

it.each([
  [
    "another program of the host starts",
    [...inJournal("consul", [REFUSED]), ...inJournal("nomad", ["==> Nomad agent started!"])],
  ],
  [
    "another host's agent starts",
    [`consul-1  | ${REFUSED}`, ...healthy(20).map((line) => `consul-2  | ${line}`)],
  ],
  ["the next file has another agent", ["==> a.log <==", REFUSED, "==> b.log <==", ...healthy(20)]],
  ["the newest line comes first", [...healthy(0), REFUSED].reverse()],
  ["systemd reports the exit", [...inJournal("consul", [REFUSED]), ...UNIT_FAILED]],
])("the error stays if %s", (_, lines) => {
  expect(failedStarts(lines)).toEqual([expect.stringContaining("bind_addr")]);
});

it("a start that systemd has ended stays failed until systemd says that one worked", () => {
  const timedOut = inJournal("systemd", ["consul.service: start operation timed out. Terminating."]);
  const loop = [...inJournal("consul", healthy(0)), ...timedOut, ...inJournal("consul", healthy(2))];
  expect(failedStarts(loop)).toEqual([expect.stringContaining("timed out")]);
  expect(failedStarts([...loop, ...inJournal("systemd", ["Started Daily apt upgrade."])])).toHaveLength(1);
  for (const started of ["Started consul.service.", 'Started "HashiCorp Consul - A service mesh solution".'])
    expect(failedStarts([...loop, ...inJournal("systemd", [started])])).toEqual([]);
});

it("the reason of an indented error is kept", () => {
  const lines = [
    "    ==> 1 error(s) occurred:",
    "",
    "    * Failed to resolve seeds.example: lookup seeds.example: no such host",
  ];
  expect(failedStarts(lines)).toEqual([expect.stringContaining("no such host")]);
});

it("systemd's word counts if the agent left none, but not for the exit of one that ran", () => {
  const stopped = [...inJournal("consul", healthy(0)), ...UNIT_FAILED];
  expect(failedStarts(stopped)).toEqual([]);
  expect(diagnosisText(diagnosed([...stopped, ...UNIT_FAILED]))).toContain("journalctl -u consul.service");
});

it.each([
  [
    "a failed reload",
    [
      "==> Reloading configuration...",
      "==> Error loading configuration from a.hcl",
      "==> Failed to reload configs",
    ],
  ],
  ["warnings", ["==> WARNING: Bootstrap mode enabled!", "==> Newer Consul version available: 1.21.4"]],
  ["other commands", ["==> Saved dc1-server-consul-0.pem", '==> Monitoring evaluation "5d1c"', "==> Done!"]],
  ["Vagrant", ["==> heron-1: Running provisioner: shell"]],
])("no start has failed in the lines of %s", (_, lines) => {
  expect(failedStarts([...healthy(0), ...lines])).toEqual([]);
});

it.each([
  [
    "==> failed to parse a.hcl: At 8:11: Unknown token: 8:11 IDENT SECRET",
    "Zq3vN8xKp1LmT7wYb5RcHd9fGs2JuA6eXo4iVk0tQ",
  ],
  ["==> Unexpected extra arguments: [SECRET]", "7c1f2b9e-55aa-4e0d-9b31-c0ffee12ab34"],
  [
    "==> failed to parse a.hcl: 1 error(s) decoding:\n\n* 'encrypt' expected type 'string', value: '[SECRET x]'",
    "horsebattery",
  ],
  [
    "==> failed to parse a.hcl: decoding failed due to the following error(s):\n\n'encrypt' expected type 'string', value: '[SECRET x]'",
    "horsebattery",
  ],
  ["==> Error starting agent: can't reach https://ops:SECRET@vault.example", "horsebattery"],
  [
    "==> failed to parse a.hcl: 1 error occurred:\n\t* invalid config key SECRET",
    "7c1f2b9e-55aa-4e0d-9b31-c0ffee12ab34",
  ],
])("no output has the secret of `%s`", (error, secret) => {
  const text = error.replace("SECRET", secret);
  const diagnosis = diagnosed([text]);
  const { findings, warnings, gaps, unread } = diagnosis;
  const shown = diagnosisText(diagnosis) + JSON.stringify([findings, warnings, gaps, unread, explain(text)]);
  expect(shown).toContain("•••");
  expect(shown).not.toContain(secret.slice(0, 8));
});

const NO_LEADER = "Error getting peers: Unexpected response code: 500 (No cluster leader)";
const LOGGED = at(0, '[ERROR] agent: Coordinate update error: error="No cluster leader"');

it.each([
  ["another host's command", ["ops@heron-3:~$ consul operator raft list-peers", NO_LEADER]],
  ["a command of unknown time", ["ops@heron-1:~$ consul operator raft list-peers", NO_LEADER]],
  ["another host's log", ["ops@heron-3:~$ less agent.log", LOGGED]],
])("a start that finds a leader doesn't end the error of %s", (_, trouble) => {
  for (const log of [healthy(5), healthy(5).slice(1)])
    for (const program of ["cat", "less"])
      expect(diagnosed([...trouble, `ops@heron-1:~$ ${program} agent.log`, ...log]).verdict).not.toBe(
        "apart",
      );
});

it("one refused connection in a whole log comes after the loss of the leader", () => {
  const refused =
    "memberlist: failed to receive: No installed keys could decrypt the message from=10.9.0.7:50958";
  const { report } = diagnosed([
    ...healthy(0),
    at(1, `[ERROR] agent.server.memberlist.lan: ${refused}`),
    ...[1, 2, 3].map((second) =>
      at(2, '[ERROR] agent: Coordinate update error: error="No cluster leader"', second),
    ),
  ]);
  expect(textOf(report.headline)).toContain("No leader");
  expect(report.problems.map(({ kind }) => kind)).toContain("foreignJoin");
});
