/** A line that may be over is still explained: what it means, its usual causes, and one command that reads. */
import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { CATALOG } from "../../../../engine/diagnose/catalog/catalog.ts";
import { CAUSES } from "../../../../engine/diagnose/catalog/causes.ts";
import { explain } from "../../../../engine/diagnose/explain/explain.ts";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { isMerge } from "../../../../engine/view/kinds/findingKinds.ts";
import { diagnose } from "./answer.ts";

const diagnosed = (...texts: string[]) => diagnose(texts.map((text, at) => ({ name: `${at}.log`, text })));
const answer = (...texts: string[]): string => diagnosisText(diagnosed(...texts));
const line = (level: string, logger: string, text: string, time = "09:00"): string =>
  `2026-03-01T${time}:00.000Z [${level}] agent.server.${logger}: ${text}\n`;

const tcpOnly = (name: string, pool: string): string =>
  line(
    "WARN",
    `memberlist.${pool}`,
    `memberlist: Was able to connect to ${name} over TCP but UDP probes failed, network may be misconfigured`,
  );
const joined = (member: string): string =>
  line("INFO", "serf.lan", `serf: EventMemberJoin: ${member}`, "08:00");

it("a warning is quoted once, below its meaning and above its usual causes", () => {
  const text = answer(tcpOnly("oak", "lan"));
  expect(text).toMatch(/^\[WARN\] UDP pings .*\n\n.*Was able.*\n\nUsually a firewall/);
  expect(text.split("Was able")).toHaveLength(2);
});

it.each([
  ["oak:8301", tcpOnly("oak", "lan")],
  ["HOST:8301", tcpOnly("$(reboot)", "lan")],
  ["--plane wan HOST:8302", tcpOnly("oak.dc2", "wan")],
  [
    "10.1.0.1:8301 --cidr 10.1.0.0/24,10.1.7.0/24",
    joined("fir 10.1.0.1") + joined("oak 10.1.7.2") + tcpOnly("oak", "lan"),
  ],
])("the only command is `check-pool %s`", (words, log) => {
  expect(answer(log).match(/^ {4}\S.*/gm)).toEqual([`    lanekeeper check-pool ${words}`]);
});

it("one suspicion is explained without a warning", () => {
  const log = line("WARN", "memberlist.lan", "memberlist: Refuting a suspect message (from: oak)");
  expect(answer(log)).toMatch(/^\[ \?\? \] oak suspected this agent.*Usually/s);
});

it.each([
  [
    "list-peers",
    line("ERROR", "http", 'Coordinate update error: error="No cluster leader"'),
    "Node  ID  Address  State  Voter  RaftProtocol\noak  i1  10.1.0.1:8300  leader  true  3",
  ],
  [
    "-wan",
    "$ consul catalog services -datacenter dc2\nError listing services: Unexpected response code: 500 (No path to datacenter)",
    "$ consul members -wan\nNode  Address  Status  Type  Build  Protocol  DC\noak.dc1  10.1.0.1:8302  alive  server  1.21.4  2  dc1",
  ],
  [
    "curl",
    'level=warn caller=a.go:1 msg=push err="at least 2 live replicas required, could only find 1"',
    '{"shards":[{"id":"loki-0","state":"ACTIVE","address":"10.1.0.1:9095","timestamp":"2026-03-01T09:00:00Z","registered_timestamp":"2026-03-01T08:00:00Z"}],"now":"2026-03-01T09:00:01Z"}',
  ],
])("the output of `%s` is asked for only until it is given", (command, log, output) => {
  const asks = new RegExp(`^ {4}.*${command}`, "m");
  expect(answer(log)).toMatch(asks);
  expect(answer(log, output)).not.toMatch(asks);
});

it("an Alertmanager that was marked as failed gets no all-clear from a list that still has it, until the log is quiet", () => {
  const [failed, other] = ["01HKCF8XQ3V5R7T9W1Y2Z4A6B1", "01HKCF8XQ3V5R7T9W1Y2Z4A6B2"];
  const log = `ts=2026-01-05T10:00:00Z caller=cluster.go:329 level=debug component=cluster memberlist="2026/01/05 10:00:00 [INFO] memberlist: Marking ${failed} as failed, suspect timeout reached (0 peer confirmations)"`;
  const peers = [failed, other].map((name, at) => ({ name, address: `10.1.0.${at + 1}:9094` }));
  const status = JSON.stringify({ cluster: { status: "ready", peers } });
  const later = 'ts=2026-01-05T11:00:00Z caller=nflog.go:334 level=debug msg="Running maintenance"';
  expect(diagnosed(log, status).verdict).toBe("unknown");
  expect(diagnosed(`${log}\n${later}`, status).verdict).toBe("apart");
});

it("each file's worst line is quoted, and a long one keeps the start of its error", () => {
  const filler = "tag:value ".repeat(40);
  const text = answer(
    line("ERROR", "raft", 'failed to get log: index=7 error="log not found"'),
    line("ERROR", "raft", `failed to restore snapshot: meta="${filler}" error="unknown type 42 ${filler}"`),
  );
  expect(text).toMatch(/0\.log.*log not found/);
  expect(text).toMatch(/1\.log.*failed to restore snapshot.*error="unknown type 42/);
});

it("only a line that points to a merge by itself gets advice for one", () => {
  const unfounded = [...CATALOG, ...CAUSES]
    .filter(({ todo }) => /\bmerg|\{(?:copyRaft|saveRaft|planRing)\}/.test(todo))
    .filter(
      ({ example }) =>
        !diagnosed(`2026-03-01T09:00:00.000Z [WARN]  agent: ${example}`).findings.some(isMerge),
    );
  expect(unfounded.map(({ id }) => id)).toEqual([]);
});

it("a member that failed and came back gets the usual causes, but no warning", () => {
  const log =
    line("INFO", "serf.lan", "serf: EventMemberFailed: oak 10.1.0.2", "07:59") + joined("oak 10.1.0.2");
  expect(answer(log)).toMatch(/^\[ \?\? \] No open problem.*Earlier: oak.*Usually/s);
});

it("an error that ends a start gets its usual causes, though it names no address", () => {
  expect(answer("==> Joining cluster...\n==> EOF")).toContain("another gossip key");
});

it("Raft's lines without a logger get the port of the program around them", () => {
  const [first] = explain(
    "2018/01/01 09:00:00 [WARN] raft: Election timeout reached, restarting election\n2018/01/01 09:00:00 [INFO] raft: Node at 10.1.0.1:4647 [Candidate] entering Candidate state",
  ).explained;
  expect(textOf(first?.usually ?? "")).toContain("TCP port 4647");
});

it.each([
  ["09:03", false],
  ["09:05", true],
])("an error of 09:00 and 09:02 is over at %s: %s", (time, isOver) => {
  const errors = ["09:00", "09:02"].map((at) => line("ERROR", "cache", "refresh went wrong", at));
  const [warning] = diagnosed(
    errors.join("") + line("INFO", "serf.lan", "serf: EventMemberJoin: oak 10.1.0.2", time),
  ).warnings;
  expect(warning).toMatchObject({ count: 2 });
  expect(warning?.end !== undefined).toBe(isOver);
});

it("the innermost component says which ring is empty", () => {
  const log =
    'level=error caller=a.go:1 component=querier component=scheduler-worker msg=lookup err="empty ring"';
  expect(answer(log)).toContain("/scheduler/ring");
});

it("another file's worst line is quoted beside a merge", () => {
  const texts = [
    'level=warn caller=a.go:1 msg=push err="rpc error: code = Unimplemented desc = unknown service logproto.Pusher"',
    'level=warn caller=a.go:1 msg=push err="at least 2 live replicas required, could only find 1"',
  ];
  expect(answer(...texts)).toMatch(/Merged pools.*1\.log, line 1.*live replicas/s);
});
