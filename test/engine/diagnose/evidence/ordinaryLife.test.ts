/** Members restart, roll over and move one by one; another pool comes at once. And what other users of memberlist print. */
import { describe, expect, it } from "vitest";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { answerTo } from "../answer/answer.ts";

function verdictOf(...lines: readonly (string | readonly string[])[]): string {
  return answerTo(lines.flat().join("\n"));
}

function at(second: number): string {
  return new Date(Date.UTC(2026, 2, 1, 9, 0, second)).toISOString();
}

function event(second: number, what: string, name: string, ip: string): string {
  return `${at(second)} [INFO]  agent.server.serf.lan: serf: EventMember${what}: ${name} ${ip}`;
}

/** The server's Raft log doesn't match the leader's from `next` on. */
function rejected(second: number, name: string, ip: string, next: number): string {
  return `${at(second)} [INFO]  agent.server.raft: appendEntries rejected, sending older logs: peer="{Nonvoter ${name} ${ip}:8300}" next=${next}`;
}

/** A server comes, and Raft takes it with the log that it has. */
function added(second: number, name: string, ip: string, next = 812): string[] {
  const raft = `${at(second)} [INFO]  agent.server.raft:`;
  return [
    event(second, "Join", name, ip),
    `${at(second)} [INFO]  agent.server: Adding LAN server: server="${name} (Addr: tcp/${ip}:8300) (DC: oslo)"`,
    `${raft} updating configuration: command=AddNonvoter server-id=${name} server-addr=${ip}:8300`,
    rejected(second, name, ip, next),
  ];
}

describe("a part of a Consul server's log", () => {
  const NUMBERS = [1, 2, 3];

  it("shows no merge when servers restart one by one, with their disks and in other networks", () => {
    const rolling = NUMBERS.flatMap((n) => [
      event(n * 100, "Leave", `ash-${n}`, `10.4.${n}.7`),
      ...added(n * 100 + 30, `ash-${n}`, `10.5.${n}.7`),
    ]);
    expect(verdictOf(rolling)).toBe("apart");
  });

  it("shows one when the same servers come at once", () => {
    expect(verdictOf(NUMBERS.flatMap((n) => added(30, `ash-${n}`, `10.5.${n}.7`)))).toBe("mix");
  });

  it.each([
    { first: 1, later: 56, isMerge: false },
    { first: 56, later: 1, isMerge: true },
  ])("judges servers by the log that they came with: $first, not $later", ({ first, later, isMerge }) => {
    const came = NUMBERS.flatMap((n) => added(30, `ash-${n}`, `10.5.1.${n}`, first));
    const again = NUMBERS.map((n) => rejected(90, `ash-${n}`, `10.5.1.${n}`, later));
    expect(verdictOf(came, again) === "mix").toBe(isMerge);
  });

  it("can't tell whose members failed and came back together", () => {
    const all = (second: number, what: string): string[] =>
      NUMBERS.map((n) => event(second, what, `ash-${n}`, `10.4.1.${n}`));
    expect(verdictOf(all(0, "Failed"), all(60, "Join"))).toBe("unknown");
  });

  it("can't tell who follows a member of another network in the last line", () => {
    const first = event(0, "Join", "ash-1", "10.4.1.1");
    expect(verdictOf(first, event(60, "Join", "elm-1", "10.9.1.1"))).toBe("unknown");
  });

  it("shows a merge when servers and a client come long after a leader, and not when they bring it", () => {
    const came = [
      ...NUMBERS.flatMap((n) => added(600, `elm-${n}`, `10.4.1.${n}`).slice(0, 2)),
      event(600, "Join", "web-1", "10.4.1.9"),
    ];
    const led = (name: string): string =>
      `${at(0)} [INFO]  agent.server: New leader elected: payload=${name}`;
    expect([verdictOf(led("ash-1"), came), verdictOf(led("elm-1"), came)]).toEqual(["mix", "unknown"]);
  });
});

it("an agent that names itself and joins at once is starting, whichever line comes first", () => {
  const lines = (second: number): string[] => [
    event(0, "Join", "ash-1", "10.4.1.1"),
    `${at(second)} [INFO]  agent: (LAN) joining: [10.4.1.2]`,
    ...[2, 3, 4, 5].map((n) => event(second, "Join", `ash-${n}`, `10.4.1.${n}`)),
  ];
  expect([
    verdictOf(lines(1)),
    verdictOf(lines(1).reverse()),
    verdictOf(lines(1).filter((line) => !line.includes("joining"))),
  ]).toEqual(["apart", "apart", "unknown"]);
});

describe("other users of memberlist", () => {
  const FORMS: Readonly<Record<string, (name: string, ip: string) => string>> = {
    "memberlist's example": (name, ip) => `2026/03/01 09:00:00 Member: ${name} ${ip}`,
    "a dump of Serf's members": (name, ip) =>
      `member: {Name:${name} Addr:${ip} Port:7946 Tags:map[role:web] Status:alive}`,
    "Go's %+v": (name, ip) => `&{Name:${name} Addr:${ip} Port:7946 Tags:map[role:web] Status:1}`,
    MetalLB: (name, ip) =>
      JSON.stringify({
        caller: "speakerlist.go:310",
        msg: "node event - forcing sync",
        "node addr": ip,
        "node event": "NodeJoin",
        "node name": name,
      }),
  };

  it.each(Object.entries(FORMS))("%s shows two environments, and one", (_, form) => {
    const lines = (...names: string[]): string[] => names.map((name, n) => form(name, `10.4.1.${n + 1}`));
    expect(verdictOf(lines("prod-1", "prod-2", "lab-1", "lab-2"))).toBe("question");
    expect(verdictOf(lines("prod-1", "prod-2", "prod-3"))).toBe("apart");
  });

  it("a dump that other output breaks apart gives no all-clear", () => {
    const member = (name: string, n: number): string => `Member: ${name}-${n} 10.4.1.${n}`;
    expect(verdictOf(member("prod", 1), member("prod", 2), "cache warmed", member("lab", 3))).toBe("unknown");
    expect(verdictOf(member("lab", 3), "cache warmed", member("prod", 1), member("prod", 2))).toBe("unknown");
  });

  it("Swarm's start shows its pool", () => {
    const said = (text: string): string => `time="${at(0)}" level=info msg="${text}"`;
    const joins = [1, 2, 3, 4].map((n) => said(`Node 0a1b2c3d4e5${n}/10.4.1.${n}, joined gossip cluster`));
    expect(verdictOf(said("Gossip cluster hostname 0a1b2c3d4e51"), joins)).toBe("apart");
    expect(verdictOf(joins.slice(0, 1))).toBe("unknown");
    expect(verdictOf(`ts=${at(0)} caller=main.go:9 level=info msg="listening"`, joins.slice(0, 3))).toBe(
      "unknown",
    );
    const added = joins.map((line) =>
      line.replace(at(0), at(3_600)).replace("10.4.1.", "10.9.1.").replace("0a1b", "ffff"),
    );
    expect(verdictOf(joins, added)).toBe("question");
    expect(verdictOf(said("Gossip cluster hostname 0a1b2c3d4e51"), joins, added)).toBe("question");
  });

  it("a line of Docker in the same journal hides no merge of Serf", () => {
    const joins = (time: string, name: string, net: number): string[] =>
      [1, 2, 3, 4].map(
        (n) =>
          `Mar  1 ${time} web-1 serf[77]: 2026/03/01 ${time} [INFO] serf: EventMemberJoin: ${name}-${n} 10.${net}.0.${n}`,
      );
    const docker = `Mar  1 07:00:00 web-1 dockerd[812]: time="${at(0)}" level=info msg="NetworkDB stats web-1(0a1b2c3d4e51) - netPeers:3"`;
    expect(verdictOf(docker, joins("08:00:00", "web", 1), joins("09:00:00", "db", 2))).toBe("mix");
  });

  it.each([
    [
      "journalctl -u docker",
      `time="${at(0)}" level=info msg="Node 0a1b2c3d4e51/10.4.1.1, joined gossip cluster"`,
    ],
    [
      "kubectl -n metallb-system logs",
      [1, 2].map((n) => FORMS["MetalLB"]?.(`w${n}`, `10.${n}.1.1`)).join("\n"),
    ],
    [
      "journalctl -u docker",
      `Mar  1 09:00:00 dock-1 dockerd[812]: time="${at(0)}" level=info msg="memberlist: Suspect 0a1b2c3d4e51 has failed, no acks received"`,
    ],
    [
      "journalctl -u docker",
      `time="${at(0)}" level=info msg="Node join event for dock-2-0a1b2c3d4e51/10.4.1.2"`,
    ],
    [
      "kubectl -n metallb-system logs",
      [
        JSON.stringify({
          caller: "level.go:63",
          msg: "partial join",
          error:
            "1 error occurred:\n\t* Failed to join 10.4.1.1: dial tcp 10.4.1.1:7946: connect: connection refused\n\n",
        }),
        FORMS["MetalLB"]?.("w1", "10.4.1.1"),
      ].join("\n"),
    ],
    [
      ":9093/api/v2/status",
      `level=info ts=${at(0)} caller=cluster.go:595 component=cluster msg="gossip not settled" polls=0`,
    ],
    [
      "journalctl -u docker",
      `time="${at(0)}" level=warning msg="memberlist: Refuting a suspect message (from: 0a1b2c3d4e51)"`,
    ],
    [
      "journalctl -u docker",
      `Mar  1 09:00:00 dock-1 dockerd[812]: time="${at(0)}" level=info msg="2026/03/01 09:00:00 [INFO] memberlist: Suspect dock-2 has failed, no acks received"`,
    ],
    [
      "kubectl -n metallb-system logs",
      JSON.stringify({
        caller: "net.go:210",
        component: "MemberList",
        msg: "[DEBUG] memberlist: Stream connection from=10.4.1.2:50100",
      }),
    ],
    [
      "/memberlist",
      [
        `Mar  1 09:00:00 web-1 dockerd[812]: time="${at(0)}" level=info msg="NetworkDB stats web-1(0a1b2c3d4e51) - netPeers:3"`,
        `Mar  1 09:00:01 web-1 loki[90]: ts=${at(1)} caller=memberlist_logger.go:74 level=info msg="Suspect loki-2 has failed, no acks received"`,
      ].join("\n"),
    ],
    [
      "lanekeeper check-pool",
      "Mar  1 09:00:00 dock-1 dockerd[812]: 2026/03/01 09:00:00 [INFO] memberlist: Suspect web-1 has failed, no acks received",
    ],
  ])("`%s` is asked for by who wrote the log", (command, text) => {
    const { gaps } = diagnose([{ name: "paste", text }]);
    expect([...new Set(gaps.map(({ ask }) => ask.command))]).toEqual([expect.stringContaining(command)]);
  });

  it("each address of a failed join keeps its own reason, although all stand in one line", () => {
    const failures = [
      "10.4.1.1: dial tcp 10.4.1.1:7946: i/o timeout",
      "10.4.1.2: No installed keys could decrypt the message",
    ].map((why) => `\\n* Failed to join ${why}`);
    const text = `time="${at(0)}" level=error msg="Failed to join memberlist [10.4.1.1 10.4.1.2] on retry: 2 error(s) occurred:\\n${failures.join("")}"`;
    const { findings, gaps } = diagnose([{ name: "paste", text }]);
    expect(findings.map(({ id }) => id)).toEqual(["join/paste/10.4.1.2"]);
    expect(gaps[0]?.ask.command).toContain("journalctl -u docker");
  });

  it("a record whose status is a record is no member, and no reason to stop reading", () => {
    expect(
      verdictOf("[{'name': 'a', 'addr': '10.4.1.1', 'status': {'code': 1}, 'state': {'code': 1}}]"),
    ).not.toBe("mix");
  });

  it("a log right below a ring's table is read", () => {
    const table = ["Instance ID State Address", "loki-ingester-0 ACTIVE 10.4.1.1:9095"];
    const forgot = `ts=${at(0)} caller=ingester.go:438 msg="autoforget removed ingester tempo-ingester-2 from the ring"`;
    expect(verdictOf(table, forgot)).toBe("mix");
  });

  it.each([" ", " | "])("a ring's table with %j between its cells shows another product", (between) => {
    const rows = [
      ["Instance ID", "Availability Zone", "State", "Address", "Tokens"],
      ["loki-ingester-0", "", "ACTIVE", "10.4.1.1:9095", "128"],
      ["tempo-ingester-0", "a", "ACTIVE", "10.4.1.2:9095", "128"],
    ];
    expect(verdictOf(rows.map((cells) => cells.join(between).replace("  ", " ")))).toBe("mix");
  });

  it("Grafana's state is foreign to Alertmanager, and not to Grafana", () => {
    const heard = `level=warn component=cluster received="unknown state key" len=90 key=silences:1`;
    expect(verdictOf(`ts=${at(0)} caller=delegate.go:206 ${heard}`)).toBe("mix");
    expect(verdictOf(`logger=ngalert.multiorg.alertmanager t=${at(0)} ${heard}`)).toBe("unknown");
  });

  it.each([
    [[0, 1].map((n) => `alertmanager-main-${n}   2/2   Running   0   9d`)],
    [["alertmanager --cluster.peer=10.4.1.1:9094 --cluster.peer=10.4.1.2:9094"]],
  ])("Alertmanager has more peers than %j", (deployed) => {
    const status = (count: number): string => {
      const peers = Array.from({ length: count }, (_, n) => ({
        name: `01JN38HQ74WJHMX342AF61KG4${n}`,
        address: `10.4.1.${n + 1}:9094`,
      }));
      return JSON.stringify({ cluster: { status: "ready", peers } });
    };
    const page = [1, 2, 3, 4].flatMap((n) => [
      `Name: 01JN38HQ74WJHMX342AF61KG4${n}`,
      `Address: 10.4.1.${n}:9094`,
    ]);
    expect(verdictOf(deployed, "", "Peers:", page)).toBe("mix");
    expect([verdictOf(deployed, status(4)), verdictOf(deployed, status(2))]).toEqual(["mix", "apart"]);
  });
});

describe("a list of Consul's members", () => {
  function list(servers: readonly string[], clients: readonly string[]): string[] {
    const rows = [...servers, ...clients].map(
      (name, n) =>
        `${name.padEnd(16)}10.4.1.${n + 10}:8301  alive   ${n < servers.length ? "server" : "client"}  1.18.1  2         oslo`,
    );
    return ["Node            Address         Status  Type    Build   Protocol  DC", ...rows];
  }
  const CLIENTS = ["shop-web-1", "shop-db-1", "mail-web-1", "mail-db-1"];

  it("shows two clusters that each have servers and clients of their own name", () => {
    expect(verdictOf(list(["shop-srv-1", "shop-srv-2", "shop-srv-3", "mail-srv-1"], CLIENTS))).toBe(
      "question",
    );
    expect(verdictOf(list(["shop-srv-1", "shop-srv-2", "mail-srv-1"], CLIENTS))).toBe("apart");
  });

  it("shows two server sets of which one is called after virtual machines too", () => {
    const set = (name: string): string[] => [1, 2, 3].map((n) => `${name}-${n}`);
    expect(verdictOf(list([...set("shop"), ...set("vm-mail")], []))).toBe("question");
    expect(verdictOf(list([...set("shop"), ...set("vm-shop")], []))).not.toBe("mix");
  });

  it("is read when a mail has put the tags below their rows", () => {
    const rows = (dc: string, n: number): string[] => [
      `ash-${n}  10.4.1.${n}:8301  alive`,
      `build=1.18.1:a,dc=${dc},port=8300,role=consul,vsn=2`,
    ];
    const head = "Node   Address        Status  Tags";
    expect(verdictOf(head, rows("oslo", 1), rows("oslo", 2))).toBe("apart");
    expect(verdictOf(head, rows("oslo", 1), rows("riga", 2))).toBe("mix");
  });

  it("is read from the columns that jq printed, and proves nothing about whom it lacks", () => {
    const row = (n: number, dc: string): string => `ash-${n}\t10.4.1.${n}\tnode\t${dc}`;
    expect(verdictOf(row(1, "oslo"), row(2, "riga"))).toBe("mix");
    expect(verdictOf(row(1, "oslo"), row(2, "oslo"))).toBe("unknown");
  });

  it("keeps its answer wherever a terminal breaks its rows", () => {
    const rows = list(["ash-1", "ash-2", "ash-3"], ["web-1"]);
    for (let width = 44; width < 64; width += 1) {
      const broken = rows.flatMap((row) => [row.slice(0, width), row.slice(width)]);
      expect(verdictOf(broken), String(width)).toBe("apart");
    }
  });

  it("shows a member on loopback among others that aren't, and no cluster on one machine", () => {
    const rows = list(["ash-1", "ash-2", "ash-3"], ["web-1"]).join("\n");
    expect(verdictOf(rows.replace("10.4.1.13", "127.0.1.1"))).toBe("problem");
    expect(verdictOf(rows.replaceAll("10.4.1.", "127.0.0."))).toBe("apart");
  });

  it("shows another datacenter's WAN names among clients", () => {
    const wan = "elm-1.riga      10.9.1.10:8302  alive   server  1.18.1  2         riga";
    expect(verdictOf("$ consul members", list(["ash-1"], ["web-1"]), wan)).toBe("mix");
  });

  it("is read from the health of the service consul", () => {
    const entries = ["prod-1", "qa-1"].map((Node, n) => ({
      Node: { Node, Address: `10.4.1.${n + 1}`, Datacenter: "oslo" },
      Service: { Service: "consul" },
    }));
    expect(verdictOf(JSON.stringify(entries))).toBe("mix");
  });

  it("with a node ID at another address later shows a move, and with another ID maybe a conflict", () => {
    const detailed = (ip: string, id: string): string[] => [
      "$ consul members -detailed",
      "Node   Address        Status  Tags",
      "ash-1  10.4.1.1:8301  alive   build=1.18.1:a,dc=oslo,id=a,port=8300,role=consul,vsn=2",
      `web-1  ${ip}:8301  alive   build=1.18.1:a,dc=oslo,id=${id},role=node,vsn=2`,
    ];
    const later = (id: string): string => verdictOf(detailed("10.4.1.2", "b"), detailed("10.4.1.3", id));
    expect([later("b"), later("c")]).toEqual(["apart", "unknown"]);
  });

  it("that one host printed before and after a join is no one-sided merge", () => {
    const rows = list(["ash-1", "ash-2"], []);
    const prompt = "root@ash-1:~# consul members";
    expect(verdictOf(prompt, rows.slice(0, 2), prompt, rows)).toBe("apart");
    const several = list(["ash-1", "ash-2"], ["web-1", "web-2"]);
    expect(verdictOf(prompt, rows, prompt, several)).toBe("unknown");
  });
});

it("a password in the tag dc of a Serf agent isn't repeated", () => {
  const text =
    "a  10.4.1.1:7946  alive  dc=oslo\nb  10.4.1.2:7946  alive  dc=https://me:hunter2pass@db.example";
  const { findings } = diagnose([{ name: "paste", text }]);
  expect(findings).toHaveLength(1);
  expect(
    JSON.stringify(findings.map(({ id, sentence, evidence }) => [id, sentence, evidence])),
  ).not.toContain("hunter2");
});
