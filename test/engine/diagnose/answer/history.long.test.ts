import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { explain } from "../../../../engine/diagnose/explain/explain.ts";
import { explainText } from "../../../../engine/diagnose/explain/explainText.ts";
import { diagnose, type Diagnosis } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { toDiagnoseVerdict } from "../../../../engine/view/report/verdicts.ts";
import { findingOutcome } from "../../view/judged.ts";

/** A file of a real cluster, up to this line. */
function captured(file: string, lastLine = Infinity): string {
  return readFileSync(`test/fixtures/scenes/${file}`, "utf8").split("\n").slice(0, lastLine).join("\n");
}

function diagnosisOf(...texts: string[]): Diagnosis {
  return diagnose(texts.map((text, at) => ({ name: `${at}.log`, text })));
}

function outcomeOf(...texts: string[]): string {
  return findingOutcome(diagnosisOf(...texts).report);
}

it.each([
  ["consul-recovered", "prod-server-1", 85, 203],
  ["consul-port-reopened", "prod-server-1", 63, 112],
  ["consul-client-reconnected", "prod-client-1", 35, 65],
  ["nomad-port-reopened", "prod-server-1", 47, 79],
  ["nomad-port-reopened", "prod-server-3", 36, 101],
  ["nomad-wiped", "prod-server-1", 40, 132],
  ["serf-separated", "prod-node-1", 29, 77],
])(
  "%s: a healthy list doesn't clear the log of %s if it ends in lines %i to %i",
  (scene, agent, first, last) => {
    const list = captured(`${scene}/members.txt`);
    const isClearAt = (line: number): boolean =>
      outcomeOf(list, captured(`${scene}/${agent}.log`, line)) === "clear";
    expect(Array.from({ length: last - first + 1 }, (_, at) => first + at).filter(isClearAt)).toEqual([]);
    expect(isClearAt(Infinity)).toBe(true);
  },
);

describe("a trouble stays open", () => {
  const blocked = captured("consul-port-reopened/prod-server-1.log", 96);

  it("if only another agent's log has an election or a restart", () => {
    for (const other of ["prod-server-3", "prod-client-1"]) {
      const log = captured(`consul-port-reopened/${other}.log`);
      expect(outcomeOf(blocked, log)).toBe("trouble");
      expect(outcomeOf(`${blocked}\n${log}`)).toBe("trouble");
    }
  });

  it("if the leader merely writes, without the peer", () => {
    const time = blocked.trim().split("\n").at(-1)?.trim().split(" ")[0] ?? "";
    expect(outcomeOf(`${blocked}\n${time} [INFO]  agent: Synced node info`)).toBe("trouble");
  });

  it("if Autopilot promotes a server that the leader has just failed to reach", () => {
    const log = captured("nomad-promoted-again/prod-server-1.log");
    const failure =
      '    2026-12-31T00:20:48.000Z [ERROR] nomad.raft: failed to heartbeat to: peer=10.77.1.12:4647 backoff time=10ms error="dial tcp 10.77.1.12:4647: i/o timeout"';
    const promotion = /^.*00:20:48.*Promoting server/m;
    expect(outcomeOf(log)).toBe("clear");
    expect(outcomeOf(log.replace(promotion, (line) => `${failure}\n${line}`))).toBe("trouble");
  });

  it("if the newest line comes first", () => {
    expect(outcomeOf(blocked.split("\n").slice(12).reverse().join("\n"))).toBe("trouble");
  });

  it("if the server that catches up has brought a history of its own", () => {
    const log = captured("nomad-new-leader/prod-server-1.log");
    expect(outcomeOf(log)).toBe("clear");
    expect(outcomeOf(log.replace("next=1", "next=40"))).not.toBe("clear");
  });

  it("if the log ends with a failed member", () => {
    expect(outcomeOf(captured("consul-client-reconnected/prod-server-2.log", 49))).toBe("trouble");
  });
});

it.each([
  ["server-1", "unknown"],
  ["client-1", "apart"],
])("an excerpt that ends with the failure of %s has the verdict %s", (name, verdict) => {
  const ip = name === "server-1" ? "10.1.0.1" : "10.1.0.2";
  const log = [
    "2026-01-05T10:00:00.000Z [INFO]  agent.client.serf.lan: serf: EventMemberJoin: client-1 10.1.0.2",
    "2026-01-05T10:00:10.000Z [INFO]  agent.client.serf.lan: serf: EventMemberJoin: server-1 10.1.0.1",
    '2026-01-05T10:00:10.000Z [INFO]  agent.client: adding server: server="server-1 (Addr: tcp/10.1.0.1:8300) (DC: dc1)"',
    `2026-01-05T10:01:00.000Z [INFO]  agent.client.serf.lan: serf: EventMemberFailed: ${name} ${ip}`,
  ];
  expect(toDiagnoseVerdict(diagnosisOf(log.join("\n")).report)).toBe(verdict);
});

it("a failed server isn't taken for a client in a log that was filtered to Serf's lines", () => {
  const lines = captured("consul-recovered/prod-client-1.log").split("\n");
  const untilOutage = lines.slice(0, 42).filter((line) => /serf: .*prod-server-2/.test(line));
  expect(toDiagnoseVerdict(diagnosisOf(untilOutage.join("\n")).report)).toBe("unknown");
});

it("a failed call to another datacenter's server is over when that server returns", () => {
  const log = [
    "2026-01-05T10:00:00.000Z [ERROR] agent.server.memberlist.wan: memberlist: Push/Pull with s1.dc2 failed: dial tcp 10.2.0.1:8302: connect: connection refused",
    "2026-01-05T10:00:30.000Z [INFO]  agent.server.serf.wan: serf: EventMemberFailed: s1.dc2 10.2.0.1",
    "2026-01-05T10:01:00.000Z [INFO]  agent.server.serf.wan: serf: EventMemberJoin: s1.dc2 10.2.0.1",
  ];
  const callIn = (lines: string[]) =>
    diagnosisOf(lines.join("\n")).warnings.find(({ first }) => first.line === 1);
  expect(callIn(log.slice(0, 2))).toMatchObject({ end: undefined });
  expect(callIn(log)?.end).toBeDefined();
});

describe("a quorum that was lost and recovered", () => {
  const log = captured("nomad-recovered/prod-server-1.log");

  it("is told as past", () => {
    expect(diagnosisText(diagnosisOf(log))).toMatch(/Earlier, .*failed to heartbeat.* ended when/);
  });

  it("is explained without a step", () => {
    const text = explainText(explain(log, diagnosisOf(log)));
    expect(text).toContain("That ended when");
    expect(text).not.toMatch(/cp -a|peers\.json/);
  });
});

it("tells how a trouble ended in the log that it names", () => {
  const leader = captured("nomad-promoted-again/prod-server-1.log");
  const formerLeader = captured("nomad-promoted-again/prod-server-2.log");
  expect(diagnosisText(diagnosisOf(leader, formerLeader))).toMatch(/Earlier, .*1\.log.*another server took/);
  expect(diagnosisText(diagnosisOf(formerLeader, leader))).toMatch(/Earlier, .*0\.log.*another server took/);
});

it("isn't certain of blocked UDP from logs, which don't show its end", () => {
  const logs = ["client-1", "server-1", "server-2"].map((agent) =>
    captured(`consul-udp-reopened/prod-${agent}.log`),
  );
  expect(diagnosisOf(...logs).findings).toMatchObject([{ kind: "udpBlocked", certainty: "likely" }]);
});

it("raises no alarm over calls that the restart of another datacenter's servers cut", () => {
  expect(outcomeOf(captured("consul-restarted/west-server-1.log", 85))).toBe("unknown");
  expect(diagnosisOf(captured("consul-restarted/west-server-1.log")).findings).toEqual([]);
});

describe("an expired certificate", () => {
  const at = (second: number, text: string): string => `2026-03-01T09:00:0${second}.000Z ${text}`;
  const expired = (second: number): string =>
    at(
      second,
      '[ERROR] agent.server.raft: failed to heartbeat to: peer=10.1.0.2:8300 error="x509: certificate has expired or is not yet valid"',
    );
  const reload = at(2, "[INFO]  agent: Caught: signal=hangup");
  const reaches = (ip: string): string =>
    at(3, `[INFO]  agent.server.raft: pipelining replication: peer="{Voter id ${ip}:8300}"`);

  it.each([
    ["is likely at the end of a log", [], ["likely"]],
    ["is only possible after a reload", [reload], ["possible"]],
    ["is likely if it outlasts a reload", [reload, expired(3)], ["likely"]],
    ["is over once that server takes the leader's log", [reaches("10.1.0.2")], []],
    ["isn't over once another server does", [reaches("10.1.0.3")], ["likely"]],
  ])("%s", (_, later, certainties) => {
    const { findings } = diagnosisOf([expired(1), ...later].join("\n"));
    expect(findings).toMatchObject(certainties.map((certainty) => ({ kind: "certificate", certainty })));
  });
});

it("gives no all-clear if Nomad refused the peers that the user asked for", () => {
  const members = captured("nomad-recovered/members.txt");
  const refusal = "Failed to retrieve raft configuration: Unexpected response code: 403 (Permission denied)";
  expect([outcomeOf(members), outcomeOf(members, refusal)]).toEqual(["clear", "unknown"]);
});

it("doesn't quote a warning that comes with each start", () => {
  const text = diagnosisText(diagnosisOf(captured("consul-restarted/west-server-1.log")));
  expect(text).toContain("ACL replication error");
  expect(text).not.toContain("BootstrapExpect");
});

it("prints the rows of a list below the words of a log, and no rows for a log alone", () => {
  const log = captured("consul-port-reopened/prod-server-1.log", 96);
  const both = diagnosisText(diagnosisOf(captured("consul-port-reopened/members.txt"), log));
  expect(both).toMatch(/^\[FAIL\] 1\.log: .*\n {2}1\.log, line \d+.*OK \] Members.*FAIL\] Network/s);
  expect(diagnosisText(diagnosisOf(log))).not.toContain("] Members");
});

it("takes Autopilot's failure for routine only in the first moments of a new leader", () => {
  const log = captured("consul-1.21-recovered/prod-server-1.log", 107);
  const failure = log.split("\n").at(-1) ?? "";
  const isOpen = (text: string): boolean =>
    diagnosisText(diagnosisOf(text)).includes("couldn't update Raft peers");
  expect([log, `${log}\n${failure.replace(":10.", ":20.")}`].map(isOpen)).toEqual([false, true]);
});
