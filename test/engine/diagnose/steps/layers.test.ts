/** Failures are compared, the lowest layer is the answer, and its step is for this product alone. */
import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { CATALOG } from "../../../../engine/diagnose/catalog/catalog.ts";
import { explain } from "../../../../engine/diagnose/explain/explain.ts";
import { checkText } from "../../../../engine/diagnose/model/checks.ts";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { chooseStep } from "../../../../engine/diagnose/steps/firstStep.ts";
import { inFull } from "../../../../engine/diagnose/steps/stepParts.ts";
import type { FindingKind } from "../../../../engine/view/kinds/findingKinds.ts";
import { toAssessment } from "../../../../engine/view/report/verdicts.ts";
import { memberlistPage, ringPage } from "../../../support/pods.ts";
import { repeating } from "../answer/answer.ts";
import { findingOutcome } from "../../view/judged.ts";

const at = (minute: number, text: string): string => `2026-03-01T09:0${minute}:00.000Z ${text}`;
const SERF = "[INFO]  agent.server.serf.lan: serf:";
const MEMBERLIST = "[ERROR] agent.server.memberlist.lan: memberlist:";
const timeout = (host: number): string =>
  at(1, `${MEMBERLIST} Push/Pull with n${host} failed: dial tcp 10.1.0.${host}:8301: i/o timeout`);
const VOTE = at(
  1,
  '[ERROR] agent.server.raft: failed to make requestVote RPC: error="dial tcp 10.1.0.2:8300: i/o timeout"',
);
const ELECTION = at(1, "[WARN]  agent.server.raft: Election timeout reached, restarting election");
const UNRESOLVED = at(
  1,
  `${MEMBERLIST} Failed to resolve kv.example: lookup kv.example on 10.0.0.2:53: no such host`,
);
const FOLLOWERS = [
  "Node  ID  Address        State     Voter  RaftProtocol",
  ...[1, 2, 3].map((host) => `n${host}    i${host}  10.1.0.${host}:8300  follower  true   3`),
];
const info = (leader: string): string[] => [
  "$ consul info",
  "consul:",
  `\tleader_addr = ${leader}`,
  "\tserver = true",
  "serf_lan:",
  "\tmembers = 3",
];
const diagnosed = (lines: readonly string[]) => diagnose([{ name: "log", text: lines.join("\n") }]);

it.each([
  ["one timeout", [timeout(2)], []],
  ["one target", repeating(timeout(2)), ["noAnswer"]],
  ["all targets", repeating(...[2, 3, 4].map(timeout)), ["cutOffHost"]],
  ["a target that came back", [...repeating(timeout(2)), at(2, `${SERF} EventMemberJoin: n2 10.1.0.2`)], []],
  ["a target that has left", [at(0, `${SERF} EventMemberLeave: n2 10.1.0.2`), ...repeating(timeout(2))], []],
  [
    "a target that left, came back, and then doesn't answer",
    [
      at(0, `${SERF} EventMemberLeave: n2 10.1.0.2`),
      at(0, `${SERF} EventMemberJoin: n2 10.1.0.2`),
      ...repeating(timeout(2)),
    ],
    ["noAnswer"],
  ],
  ["a server without a leader's address", info(""), ["noLeader"]],
  ["a leader whose address was masked", info("REDACTED"), []],
  ["a failure that passed", [...repeating(timeout(2)), at(9, "[INFO]  agent: Synced node info")], []],
  [
    "an empty address, which is no name",
    repeating(at(1, `${MEMBERLIST} Failed to send indirect ping: lookup <nil>: no such host`)),
    ["loggedError"],
  ],
  ["voters that don't answer", repeating(ELECTION, VOTE), ["noLeader", "noAnswer"]],
  [
    "a vote that doesn't arrive, which only a server without a leader asks for",
    repeating(VOTE),
    ["noLeader", "noAnswer"],
  ],
  [
    "a command that doesn't reach its API",
    [
      "Error querying jobs: Get http://10.1.0.2:5000/v1/jobs: dial tcp 10.1.0.2:5000: connect: connection refused",
    ],
    ["apiUnreachable"],
  ],
  ["an effect before its cause", [...repeating(ELECTION), UNRESOLVED], ["unresolvedName", "noLeader"]],
  [
    "a join that reached only a part",
    [UNRESOLVED, at(2, "[INFO]  agent: (LAN) joined: number_of_nodes=1")],
    ["unresolvedName"],
  ],
  [
    "the resolver itself",
    [UNRESOLVED.replace("no such host", "read udp 10.1.0.1:4000->10.0.0.2:53: i/o timeout")],
    ["resolverDown"],
  ],
  ["a join of the RPC port", [at(1, `${MEMBERLIST} Failed to join 10.1.0.2:8300: EOF`)], ["wrongPort"]],
  [
    "a client of Nomad that takes the HTTP port for its server's",
    [at(1, "[ERROR] client: RPC failed to server 10.1.0.2:4646: rpc error: EOF")],
    ["wrongPort"],
  ],
  [
    "a ping from a member that advertises no address",
    [at(1, `${MEMBERLIST} Got ping for unexpected node 'n2' from=0.0.0.0:8301`)],
    ["loggedError"],
  ],
  ["no leader in a log and among Raft's peers", [...repeating(ELECTION), ...FOLLOWERS], ["noLeader"]],
  [
    "a health check",
    [at(1, '[WARN]  agent: Check socket connection failed: error="dial tcp 10.1.0.2:5432: i/o timeout"')],
    [],
  ],
])("%s", (_, lines, kinds) => {
  expect(diagnosed(lines).findings.map(({ kind }) => kind)).toEqual(kinds);
});

it("says what is wrong, why, and what to do in five lines, and the rest only when asked", () => {
  const diagnosis = diagnosed(repeating(timeout(2)));
  const text = diagnosisText(diagnosis);
  expect(text).toMatch(
    /^\[FAIL\] No answer \(likely\): .*10\.1\.0\.2.*\n\n {2}log, line 2 \(3 times, last at 2026-03-01 09:01:00\): .*\n\n.* usually .*\n.*\n {4}ss .*8301'\n$/,
  );
  expect(diagnosisText(diagnosis, [], undefined, true).split(text)).toEqual([
    "",
    expect.stringContaining("\nIn the log"),
  ]);
});

it.each(["<nil>", "?1f"])(
  "takes a request to ping %s for unreadable gossip, and blames no resolver",
  (to) => {
    const line = at(
      1,
      `${MEMBERLIST} Failed to send indirect ping: lookup ${to}: no such host from=10.1.0.2:8301`,
    );
    const text = diagnosisText(diagnosed([line]));
    expect([text.includes("gossip keys"), text.includes("resolve")]).toEqual([true, false]);
  },
);

it("quotes no secret that stands beside an error", () => {
  const line = at(1, '[ERROR] agent: Request error: url=/v1/kv?token=Zq7MadeUp9x error="No cluster leader"');
  const text = diagnosisText(diagnosed(repeating(line)));
  expect([text.startsWith("[FAIL] No leader"), text.includes("Zq7MadeUp9x")]).toEqual([true, false]);
});

const LAYERS: readonly FindingKind[] = [
  "noLeader",
  "alone",
  "podStuck",
  "unresolvedName",
  "resolverDown",
  "boundToLoopback",
  "wrongPort",
  "otherNetwork",
  "cutOffHost",
  "noAnswer",
  "nothingListens",
  "certificate",
  "loggedError",
  "connectionCut",
  "joinFailed",
  "noPath",
  "apiUnreachable",
];

it.each([
  ["consul", /nomad|server_join|join_members/i],
  ["nomad", /consul|advertise_addr|retry_join|join_members/i],
  ["alertmanager", /consul|nomad|serf|_addr|join_members/i],
  ["memberlist", /consul|nomad|serf|_addr|_join|join_members/i],
] as const)("%s gets no setting or command of another product", (program, foreign) => {
  const kinds = [...LAYERS, "quorumLost", "sharedAddress", "one-sided"] as const;
  const steps = kinds.flatMap((kind) =>
    (["kubernetes", "docker", "unknown"] as const).map((platform) =>
      textOf(
        inFull(
          chooseStep({
            kind,
            program,
            platform,
            certainty: "likely",
            ...(kind === "joinFailed" && { isEffect: true }),
          }).parts,
        ),
      ),
    ),
  );
  expect(steps.filter((step) => foreign.test(step))).toEqual([]);
});

const NO_ADDRESS = 'msg="push error" err="rpc error: dial tcp 0.0.0.0:9095: connect: connection refused"';
const TOO_FEW = 'err="at least 2 live replicas required, could only find 1"';
const NO_PRIVATE_IP = 'msg=failed err="Failed to get final advertise address: No private IP address found"';
const ringLog = (first: string, error: string): string[] => [
  `ts=2026-03-01T09:00:00Z caller=main.go:1 level=info msg="${first}"`,
  `ts=2026-03-01T09:01:00Z caller=main.go:2 level=error ${error}`,
];

it.each([
  ["Starting Loki", /ingesters: `common.ring.instance_addr`/],
  ["joining mimir-gossip-ring", /ingesters: `ingester.ring.instance_addr`/],
  ["Starting Tempo", /ingesters: `ingester.lifecycler.address`/],
  ["query of the tenant loki", /Loki: `common.+Mimir: `ingester.ring.+Tempo: `ingester.lifecycler/],
  ["loki-write-0 and tempo-ingester-0", /Loki: .+Mimir: .+Tempo: /],
])("a wrong ring address in a log with `%s` is set with %s", (first, setting) => {
  expect(textOf(diagnosed(ringLog(first, NO_ADDRESS)).findings[0]?.firstStep ?? "")).toMatch(setting);
});

it.each([
  ["Starting Loki", /(?:page |MEMBER)\/ring\b/, `msg=push ${TOO_FEW}`],
  ["Starting Tempo", /\/ingester\/ring`?\./, `msg=push ${TOO_FEW}`],
  ["starting", /^(?=.*\/ingester\/ring).*Loki.*(?: |MEMBER)\/ring/, `msg=push ${TOO_FEW}`],
  ["Starting Loki", "/compactor/ring", `msg="who should run the compactor" ${TOO_FEW}`],
  ["Starting Loki", "`memberlist.advertise_addr`", NO_PRIVATE_IP],
  ["Starting Alertmanager", "`--cluster.advertise-address`", NO_PRIVATE_IP],
])("after `%s`, both `diagnose` and `explain` name %s", (first, fact, error) => {
  const log = ringLog(first, error);
  expect(textOf(diagnosed(repeating(...log)).findings[0]?.firstStep ?? "")).toMatch(fact);
  expect(textOf(explain(log.join("\n")).explained[1]?.causes[0]?.todo ?? "")).toMatch(fact);
});

it.each([
  ["consul", "raftStranger", "consul operator raft remove-peer -id=", /nomad/],
  ["nomad", "raftStranger", "nomad operator raft remove-peer -peer-id=", /consul/],
  ["ring", "one-sided", "/memberlist", /api\/v2/],
  ["alertmanager", "one-sided", "/api/v2/status", /memberlist/],
  ["ring", "foreignJoin", "join_members", /--cluster/],
  ["alertmanager", "foreignJoin", "--cluster.peer", /join_members|cluster_label|rejoin_interval/],
  ["ring", "reusedAddress", "cluster_label", /--cluster/],
  ["alertmanager", "reusedAddress", "--cluster.label", /cluster_label/],
] as const)("the step of %s for %s names %s", (program, kind, own, foreign) => {
  const step = textOf(inFull(chooseStep({ kind, program, platform: "unknown", certainty: "likely" }).parts));
  expect(step).toContain(own);
  expect(step).not.toMatch(foreign);
});

it.each([
  ["10.0.7.15", "203.0.113.45", "correctJoin"],
  ["172.17.0.2", "10.1.0.2", "testPort"],
  ["198.51.100.7", "203.0.113.45", "testPort"],
])("an agent at %s whose join of %s is refused gets the step %s", (own, target, step) => {
  const { findings } = diagnosed([
    at(0, `${SERF} EventMemberJoin: n1 ${own}`),
    ...repeating(
      at(1, `${MEMBERLIST} Failed to join ${target}: dial tcp ${target}:8301: connect: connection refused`),
    ),
  ]);
  expect(findings.map((finding) => finding.step)).toEqual([step]);
});

it.each([
  ["nomad", "nomad server members"],
  ["alertmanager", "/api/v2/status"],
  ["swarm", "journalctl -u docker"],
  ["metallb", "metallb-system"],
] as const)("%s is asked for its members with %s", (program, own) => {
  const check = textOf(checkText("members", program));
  expect(check).toContain(own);
  expect(check).not.toMatch(/consul|serf|memberlist/);
});

it("explains no line of a library in Nomad's log with a port, a setting or a command of Consul", () => {
  const advice = CATALOG.filter(({ saidBy }) => ["Raft", "Serf", "memberlist"].includes(saidBy)).flatMap(
    ({ example }) => explain(at(1, `[WARN]  nomad: ${example}`)).explained,
  );
  const steps = advice.flatMap(({ answer }) =>
    answer.kind === "known" ? textOf(answer.explanation.todo) : [],
  );
  expect(steps.length).toBeGreaterThan(80);
  expect(steps.filter((step) => /consul|retry_join|port \(?830/i.test(step))).toEqual([]);
});

it.each([
  ['raft: failed to make requestVote RPC: error="dial tcp 10.1.0.2:7000: i/o timeout"', "memberlist"],
  ['raft: failed to make requestVote RPC: error="dial tcp 10.1.0.2:8300: i/o timeout"', "consul"],
  ["agent: Coordinate update error: No cluster leader", "consul"],
])("the writer of `%s` is %s", (message, program) => {
  expect(diagnosed([`2026/03/01 09:01:00 [ERR] ${message}`]).program).toBe(program);
});

it.each(["8301", "9000"])("a refused join of port %s gets a test, and no guess", (port) => {
  const line = `${MEMBERLIST} Failed to join 10.1.0.2:${port}: dial tcp 10.1.0.2:${port}: connect: connection refused`;
  expect(diagnosed(repeating(at(1, line))).findings.map(({ step }) => step)).toEqual(["testPort"]);
});

it("quotes the field that has the cause, behind the name of a pod", () => {
  const line = '[store-0] level=error msg="module failed" err="memberlist: no private IP address found"';
  expect(diagnosisText(diagnosed([line]))).toMatch(/\n {2}log, line 1: .*no private IP address found/);
});

const SYNC = at(1, "[DEBUG] agent.server.memberlist.lan: memberlist: Stream connection from=10.1.0.2:40000");

it.each([
  ["routine gossip", [SYNC], true],
  [
    "a suspicion",
    [SYNC, at(2, "[INFO]  agent.server.memberlist.lan: memberlist: Suspect n2 has failed, no acks received")],
    false,
  ],
  ["a member that failed", [SYNC, at(2, `${SERF} EventMemberFailed: n2 10.1.0.2`)], false],
  ["an unknown warning about a join", [SYNC, at(2, "[WARN]  agent: unable to join anything")], false],
  ["a line that nobody can classify", [SYNC, "==> Merge canceled"], false],
  ["nothing about gossip", [at(1, "[INFO]  agent: Something else")], false],
])("an excerpt with %s is no all-clear, and is called quiet: %s", (_, lines, isQuiet) => {
  const diagnosis = diagnosed(lines);
  expect(findingOutcome(diagnosis.report)).not.toBe("clear");
  expect(diagnosisText(diagnosis).includes("Gossip shows no trouble")).toBe(isQuiet);
});

const STARTED = [
  "==> Starting Consul agent...",
  at(
    0,
    '[INFO]  agent.server.raft: entering follower state: follower="Node at 10.1.0.1:8300 [Follower]" leader=',
  ),
  at(0, `${SERF} EventMemberJoin: n1 10.1.0.1`),
];
const ELECTED = at(1, "[INFO]  agent.server: New leader elected: payload=n1");

it.each([
  ["has found a leader", [ELECTED], "clear"],
  ["has synced with the catalog", [at(1, "[INFO]  agent: Synced node info")], "clear"],
  ["hasn't found a leader yet", [], "unknown"],
  ["is still joining", [ELECTED, at(2, "[INFO]  agent: (LAN) joining: lan_addresses=[10.1.0.2]")], "unknown"],
  [
    "exits at its next start",
    [ELECTED, "==> Error starting agent: Failed to start Raft: timeout"],
    "trouble",
  ],
  ["waits for a pod that is pending", [ELECTED, "consul-server-1   0/1   Pending   0   42s"], "trouble"],
  ["runs beside another program's pending pod", [ELECTED, "shop-1   0/1   Pending   0   42s"], "clear"],
])("the log of a server that %s", (_, lines, outcome) => {
  expect(findingOutcome(diagnosed([...STARTED, ...lines]).report)).toBe(outcome);
});

it.each([
  [
    '[ERROR] agent.client: RPC failed to server: method=KVS.Get server=10.1.0.2:8300 error="Permission denied"',
    /ACL token/,
  ],
  ['[WARN]  agent: Sanity check failed: error="no such bucket"', /no such bucket/],
  ["[ERROR] agent: The disk cache is broken", /disk cache.*doesn't know this message.*\n\n.*disk cache/],
])("without a finding, the answer to `%s` is about that line", (line, words) => {
  expect(diagnosisText(diagnosed([at(1, line)]))).toMatch(words);
});

it("puts a cause that a line names before the connections that fail", () => {
  const { findings } = diagnosed([
    ...repeating(timeout(2)),
    "listen udp 10.1.0.1:8301: bind: address already in use",
  ]);
  expect(findings.map(({ kind }) => kind)).toEqual(["loggedError", "noAnswer"]);
});

it("sends a Nomad client that can't ask Consul for servers to Consul, until it has registered", () => {
  const refused = at(
    1,
    '[ERROR] client: error discovering nomad servers: error="client.consul: unable to query Consul datacenters: dial tcp 127.0.0.1:8500: connect: connection refused"',
  );
  expect(diagnosed([refused]).findings).toMatchObject([{ kind: "joinFailed", step: "startConsul" }]);
  expect(diagnosed([refused, at(2, "[INFO]  client: node registration complete")]).findings).toEqual([]);
});

it.each([
  { state: "ACTIVE", inPool: 3, outcome: "clear" },
  { state: "PENDING", inPool: 3, outcome: "unknown" },
  { state: "ACTIVE", inPool: 2, outcome: "unknown" },
])("a pasted ring of three $state instances, $inPool of them in the pool, is $outcome", (row) => {
  const instances = [0, 1, 2].map((n) => `mimir-ingester-${n} 10.1.0.1${n} ${row.state}`);
  const pages = [memberlistPage(instances.slice(0, row.inPool)), ringPage(instances)];
  expect(findingOutcome(diagnosed(pages).report)).toBe(row.outcome);
});

it("gives no all-clear for an excerpt that ends with a failed member, unless a later file has it back", () => {
  const event = (minute: number, kind: string): string =>
    at(minute, `${SERF} EventMember${kind}: n2 10.1.0.2`);
  const excerpt = { name: "a.log.1", text: `${event(1, "Join")}\n${event(2, "Failed")}` };
  expect(diagnose([excerpt]).report.problems).toMatchObject([
    { kind: "failed", names: ["n2"] },
    { kind: "gap" },
    { kind: "gap" },
  ]);
  expect(findingOutcome(diagnose([excerpt, { name: "a.log", text: event(3, "Join") }]).report)).toBe("clear");
});

it("can't tell from a log that ends among suspicions, but can after five quiet minutes", () => {
  const suspicion = at(
    1,
    "[INFO]  agent.server.memberlist.lan: memberlist: Suspect n2 has failed, no acks received",
  );
  const lines = [at(0, `${SERF} EventMemberJoin: n2 10.1.0.2`), suspicion, suspicion, suspicion];
  expect(findingOutcome(diagnosed(lines).report)).toBe("unknown");
  expect(findingOutcome(diagnosed([...lines, at(8, "[INFO]  agent: Synced node info")]).report)).toBe(
    "clear",
  );
});

it.each([
  ["mimir", true],
  ["tempo", true],
  ["loki", false],
])("the members of %s leave the owners of partitions unchecked: %s", (product, isUnchecked) => {
  const page = memberlistPage([0, 1, 2].map((n) => `${product}-ingester-${n} 10.1.0.1${n}`));
  expect(toAssessment(diagnosed([page]).report).unchecked.includes("partitions")).toBe(isUnchecked);
});
