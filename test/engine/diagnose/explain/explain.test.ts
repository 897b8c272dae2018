/** Finds the meaning of a message in any log format, and says so when it does not know it. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { explain, explainMessages, type Explained } from "../../../../engine/diagnose/explain/explain.ts";
import { explainMarkdown, explainText } from "../../../../engine/diagnose/explain/explainText.ts";
import { CATALOG } from "../../../../engine/diagnose/catalog/catalog.ts";
import { PasteStream } from "../../../../engine/diagnose/input/paste.ts";
import { worded } from "../../../support/worded.ts";
import { itInLongRun, runsOf } from "../../../support/longRun.ts";

function only(text: string): Explained {
  const { explained } = explain(text);
  expect(explained).toHaveLength(1);
  const [one] = explained;
  if (one === undefined) throw new Error("nothing was explained");
  return one;
}

function idOf({ answer }: Explained): string {
  return answer.kind === "known" ? answer.explanation.of.id : answer.kind;
}

describe("a suspicion is recognised", () => {
  const said = "memberlist: Suspect web-3 has failed, no acks received";
  it.each([
    ["alone", said],
    ["with its level", `[INFO] ${said}`],
    ["as Serf writes it", `    2026/11/23 01:36:39 [INFO] ${said}`],
    ["as Consul writes it", `2026-11-23T01:54:36.935Z [INFO]  agent.server.memberlist.wan: ${said}`],
    ["as Nomad writes it", `2026-11-23T01:54:36.935Z [INFO]  nomad: ${said}`],
    [
      "in Consul's JSON",
      `{"@level":"info","@message":"${said}","@module":"agent.server.memberlist.lan","@timestamp":"2026-11-23T01:54:36.935Z"}`,
    ],
    ["behind syslog", `Nov 23 01:54:36 web-1 serf[812]: 2026/11/23 01:36:39 [INFO] ${said}`],
    [
      "behind Docker Compose",
      `consul-1  | 2026-11-23T01:54:36.935Z [INFO]  agent.server.memberlist.lan: ${said}`,
    ],
    ["copied from a chat", `2026/11/23\u00a001:36:39\u00a0[INFO]\u00a0${said}`],
    ["in colours", `\u001b[32m2026/11/23 01:36:39 [INFO] ${said}\u001b[0m`],
    [
      "in Loki's logfmt",
      `level=info ts=2026-11-23T01:36:39Z caller=memberlist_logger.go:74 msg="Suspect web-3 has failed, no acks received"`,
    ],
  ])("%s", (_, line) => {
    const one = only(line);
    expect(idOf(one)).toBe("suspect");
    expect(worded(one.answer.kind === "known" && one.answer.explanation.means)).toContain(
      "no answer from web-3",
    );
  });
});

it.each([
  ["10.2.0.1%3A4648", "10.2.0.1:4648"],
  ["%5Bfd00%3A%3A1%5D%3A4648", "[fd00::1]:4648"],
  ["srv-9.example", "srv-9.example"],
  ["%60rm%60", "%60rm%60"],
])("the address of a join that Nomad logs as %s is shown as it was typed", (logged, typed) => {
  const request = `request complete: method=PUT path=/v1/agent/join?address=${logged} duration=4ms`;
  const { answer } = only(`2026-11-23T01:54:36.935Z [DEBUG] http: ${request}`);
  expect(worded(answer.kind === "known" && answer.explanation.means)).toContain(
    `to join ${typed}, from \`nomad server join\``,
  );
});

describe("a line without a time of its own is recognised", () => {
  const timeout = "[WARN]  agent.server.raft: heartbeat timeout reached, starting election: last-leader=";
  it.each([
    ["quoted", timeout, "raft-heartbeat-timeout"],
    ["in syslog", `Nov 23 01:54:36 web-1 consul[812]: ${timeout}`, "raft-heartbeat-timeout"],
    [
      "in a journal with whole dates",
      `2026-11-23T01:54:36+0000 web-1 consul[812]:     ${timeout}`,
      "raft-heartbeat-timeout",
    ],
    ["of Consul's agent itself", "[WARN]  agent: Coordinate update blocked by ACLs", "acl-write-blocked"],
    ["of Serf's agent", "[INFO] agent: joined: 1 nodes", "serf-joined"],
    ["of a banner", "Nov 23 01:54:36 web-1 consul[812]: ==> Starting Consul agent...", "agent-starting"],
  ])("%s", (_, line, id) => {
    expect(idOf(only(line))).toBe(id);
  });
});

it("does not take Consul's banner for Serf's", () => {
  const { explained } = explain("==> Starting Consul agent...\nDatacenter: 'dc1'");
  const speakers = explained.map(({ answer }) => answer.kind === "known" && answer.explanation.of.saidBy);
  expect(speakers).toEqual(["Serf, Consul or Nomad", "Serf, Consul or Nomad"]);
});

it("keeps an error of several lines one message and gives each reason", () => {
  const one = only(
    "2026-11-23T01:42:08.695Z [WARN]  agent: (LAN) couldn't join: number_of_nodes=0 error=\"2 errors occurred:\n" +
      "\t* Failed to join 10.77.2.12: No installed keys could decrypt the message\n" +
      "\t* Failed to join 10.77.2.11: Member 's21' part of wrong datacenter 'dc2'\n\n\"\n",
  );
  expect(idOf(one)).toBe("consul-join-failed");
  expect(one.causes.map(({ of }) => of.id)).toEqual(["no-key-fits", "wrong-datacenter"]);
  expect(worded(one.causes[1]?.means)).toContain("s21 is in dc2");
});

it("keeps a value that newer agents write below the line", () => {
  const one = only(
    "2026-11-23T01:42:08.695Z [WARN]  agent: (LAN) couldn't join: number_of_nodes=0\n  error=\n" +
      "  | 1 error occurred:\n  | \t* Failed to join 10.77.2.12:8500: received invalid msgType (72), expected pushPullMsg (6)\n  | \n  \n",
  );
  expect(idOf(one)).toBe("consul-join-failed");
  expect(one.causes.map(({ of }) => of.id)).toEqual(["port-of-another-protocol"]);
});

itInLongRun("reads a text that comes in pieces as it reads the whole, and keeps only its kinds", () => {
  const log =
    "2026/11/23 01:36:39 [INFO] memberlist: Suspect web-3 has failed, no acks received\n" +
    "2026-11-23T01:42:08.695Z [WARN]  agent: (LAN) couldn't join: number_of_nodes=0 error=\"1 error occurred:\n" +
    '\t* Failed to join 10.77.2.12: No installed keys could decrypt the message\n\n"\n' +
    "the kettle is on\n";
  const text = log.repeat(5_000);
  const stream = new PasteStream("");
  for (let at = 0; at < text.length; at += 60_007) stream.add(text.slice(at, at + 60_007));
  const whole = explainMessages(stream.end().messages);
  expect(whole).toMatchObject({ messages: 15_000, unknown: 5_000, isCutOff: false });
  expect(whole.explained.map(({ count, first }) => [first.line, count])).toEqual([
    [1, 5_000],
    [2, 5_000],
    [6, 5_000],
  ]);
  expect(explain(text)).toEqual(whole);
});

it("finds the reason that stands in a field of its own", () => {
  const one = only(
    'caller=memberlist_client.go:592 level=warn msg="joining memberlist cluster failed" err="1 error occurred:\\n\\t* Failed to join 10.1.2.3:7946: dial tcp 10.1.2.3:7946: i/o timeout"',
  );
  expect(idOf(one)).toBe("ring-join-failed");
  expect(one.causes.map(({ of }) => of.id)).toEqual(["io-timeout"]);
});

it("explains the old format of Consul as it does the new one", () => {
  const old = only(
    "2018/03/01 10:00:00 [INFO] consul: Adding LAN server web-3 (Addr: tcp/10.1.0.3:8300) (DC: dc1)",
  );
  const fresh = only(
    '2026-11-23T01:43:02.056Z [INFO]  agent.server: Adding LAN server: server="web-3 (Addr: tcp/10.1.0.3:8300) (DC: dc1)"',
  );
  expect([idOf(old), idOf(fresh)]).toEqual(["lan-server-added", "lan-server-added"]);
});

it.each([
  ["memberlist: Conflicting address for a. Mine: 10.1.0.3:7946 Theirs: 10.2.0.3:7946", "address-conflict"],
  [
    "raft: Rejecting vote request from 10.1.0.3:8300 since we have a leader: 10.1.0.1:8300",
    "raft-vote-rejected",
  ],
  ['agent: Syncing service "web" failed. rpc error making call: EOF', "sync-failed"],
  ['Syncing service failed.: service=web error="rpc error making call: EOF"', "sync-failed"],
  [
    "consul: Member {web-3 10.1.0.3 8301 map[] alive} has a conflicting expect value. All nodes should expect the same number.",
    "bootstrap-expects-differ",
  ],
  ["nomad.rpc: RPC request for region 'eu', no path found", "nomad-region-unknown"],
  [
    'nomad: error getting server health from "web-3.eu": last request still outstanding',
    "server-health-unknown",
  ],
  ["==> Failed to join 10.1.0.3: dial tcp 10.1.0.3:8301: i/o timeout", "join-failed"],
])("knows another version's %s", (line, id) => {
  expect(idOf(only(line))).toBe(id);
});

describe("says that a line is not known", () => {
  it("where it only resembles one, and names that one without its meaning", () => {
    const one = only("memberlist: Suspect web-3 has not failed, acks received");
    expect(one.answer.kind).toBe("unknown");
    const text = explainText(explain("memberlist: Suspect web-3 has not failed, acks received"));
    expect(text).toContain("Unknown Lanekeeper has no explanation.");
    expect(text).toContain("Similar memberlist: Suspect web-3 has failed, no acks received");
    expect(text).not.toContain("refute");
  });

  it("but explains a reason inside it", () => {
    const one = only("dial tcp 10.1.0.3:8301: connect: connection refused");
    expect(one.answer.kind).toBe("unknown");
    expect(one.causes.map(({ of }) => of.id)).toEqual(["connection-refused"]);
  });

  it("and takes no failed join for a join that worked", () => {
    expect(
      idOf(
        only("2017/03/01 10:00:00 [INFO] agent: (LAN) joined: 0 Err: dial tcp 10.1.0.3:8301: i/o timeout"),
      ),
    ).toBe("consul-join-failed");
    expect(idOf(only("2017/03/01 10:00:00 [INFO] agent: (LAN) joined: 2 Err: <nil>"))).toBe("consul-joined");
  });
});

it("counts what means the same instead of repeating it", () => {
  const { explained, messages } = explain(
    Array.from({ length: 40 }, (_, i) => `2026/11/23 01:36:31 [DEBUG] serf: messageJoinType: b${i}`).join(
      "\n",
    ),
  );
  expect(explained).toHaveLength(1);
  expect([explained[0]?.count, messages]).toEqual([40, 40]);
  const failed = ["web-3", "web-4", "web-3"].map((name) => `serf: EventMemberFailed: ${name} 10.1.0.3`);
  expect(explainText(explain(failed.join("\n")))).toContain("(line 1 and 2 more like it, also about web-4)");
});

it("shows a name that is HTML, Markdown or a terminal escape as harmless text", () => {
  const hostile = "<img src=x onerror=alert(1)>[a](command:x)\u0007\u202e";
  const explained = explain(`memberlist: Suspect ${hostile} has failed, no acks received`);
  expect(explainMarkdown(explained)).not.toMatch(/(?<!\\)<img|(?<!\\)\]\(/);
  expect(explainText(explained)).not.toMatch(/[\u0000-\u0008\u000b-\u001f\u202e]/);
});

describe("whatever it is given", () => {
  const words = fc.constantFrom(
    ...CATALOG.map(({ example }) => example),
    "\n",
    "\t* ",
    ": ",
    " from=",
    '"',
    "[ERR] ",
    "memberlist: Failed to decode ",
  );
  const text = fc.oneof(
    fc.string({ unit: "binary", maxLength: 300 }),
    fc.array(words, { maxLength: 30 }).map((parts) => parts.join("")),
  );

  it("never throws, and accounts for every message", async () => {
    await fc.assert(
      fc.property(text, (given) => {
        const { explained, messages } = explain(given);
        expect(explained.reduce((sum, { count }) => sum + count, 0)).toBe(messages);
        expect(explainMarkdown(explain(given))).not.toContain("undefined");
      }),
      { numRuns: runsOf(400) },
    );
  });

  it("never claims to know a line that was changed by a word", async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...CATALOG), (one) => {
        const [answer] = explain(`zebra ${one.example} zebra`).explained;
        expect(answer?.answer.kind).toBe("unknown");
      }),
      { numRuns: runsOf(300) },
    );
  });

  // A pattern that backtracks would need hours for this: the test's own time limit is the check.
  it("ends with lines that are made to be slow", () => {
    const slow = `memberlist: Failed to decode ${": from=".repeat(20_000)} `;
    expect(explain(slow).explained).toHaveLength(1);
  });
});

it("writes whole sentences for a line that lacks a name", () => {
  expect(worded(explain("consul.rpc: unrecognized RPC byte: 71").explained)).toMatchObject([
    { answer: { explanation: { means: expect.stringMatching(/^A program sends HTTP/) } } },
  ]);
});

it("names a server by its node ID, which is no secret", () => {
  const id = "578440f4-e3f0-be22-0c5c-e7c701409a79";
  const text = explainText(
    explain(`[INFO]  agent.server.raft: added peer, starting replication: peer=${id}`),
  );
  expect(text).toContain(`copy its log to ${id}`);
});

it("leaves out banners and systemd's lines, but not why an agent didn't start", () => {
  const lines = [
    "-- Logs begin at Mon 2026-03-02 09:00:00 UTC. --",
    "Mar 02 10:00:00 oak systemd[1]: Started Nomad.",
    "Mar 02 10:00:01 oak nomad[7]: ==> Nomad agent configuration:",
    "Mar 02 10:00:01 oak nomad[7]:              Log Level: INFO",
    "Mar 02 10:00:01 oak nomad[7]: ==> the tea is cold",
  ];
  const text = explainText(explain(lines.join("\n")));
  expect(text).toContain("the tea is cold");
  expect(text).not.toMatch(/Logs begin|Started|configuration|Log Level/);
});
