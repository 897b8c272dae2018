/** Pasted output of real commands, mixed in the ways in which people paste it. */
import { readdirSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import type { Member } from "../../../../engine/diagnose/evidence/member.ts";
import { itInLongRun, runsOf } from "../../../support/longRun.ts";

const CONSUL = `Node    Address            Status  Type     Build  Protocol  DC   Segment
s1      127.85.250.1:8301  alive   server   1.8.7  2         dc1  <all>
c1      127.85.250.2:8301  failed  client   1.8.7  2         dc1  <default>
plain   127.85.250.3:7946  alive   unknown                        
`;
/** As Consul prints it since it has partitions. */
const CONSUL_PARTITIONS = `Node  Address            Status  Type    Build       Protocol  DC   Partition  Segment
s1    127.85.250.1:8301  alive   server  1.20.1+ent  2         dc1  default    <all>
c1    127.85.250.2:8301  left    client  1.20.1+ent  2         dc1  default    <default>
c2    127.85.250.4:8301  alive   client  1.20.1+ent  2         dc1  team-a     
`;
const WAN = `Node    Address            Status  Type    Build  Protocol  DC   Segment
s1.dc1  127.85.250.1:8302  alive   server  1.8.7  2         dc1  <all>
`;
const DETAILED = `Node    Address            Status  Tags
s1      127.85.250.1:8301  alive   acls=0,bootstrap=1,build=1.8.7:,dc=dc1,id=06b8,port=8300,raft_vsn=3,role=consul,vsn=2,wan_join_port=8302
plain   [fd00::3]:7946     left    a=b,note=x y,z,segment=<default>
`;
const SERF = `plain   127.85.250.3:7946  alive  a=b,note=x y,z
plain2  127.85.250.4:7946  leaving
`;
const NOMAD = `Name       Address       Port  Status  Leader  Raft Version  Build  Datacenter  Region
n1.global  127.85.250.1  4648  alive   true    3             1.6.1  dc1         global
n2.eu      fd00::3       4648  failed  false   3             1.6.1  fra         eu
`;
const NOMAD_VERBOSE = `Name       Address       Port  Status  Leader  Protocol  Raft Version  Build  Datacenter  Region  Tags
n1.global  127.85.250.1  4648  alive   true    2         3             1.6.1  dc1         global  dc=dc1,expect=3,port=4647,region=global,role=nomad
`;
const RAFT = `Node       ID    Address            State     Voter  RaftProtocol
s1         06b8  127.85.250.1:8300  leader    true   3
(unknown)  07c9  127.85.250.9:8300  follower  false  3
`;
/** As newer releases of Consul print it. */
const RAFT_INDEXES = `Node       ID    Address            State     Voter  RaftProtocol  Commit Index  Trails Leader By
s1         06b8  127.85.250.1:8300  leader    true   3             1167          -
(unknown)  07c9  127.85.250.9:8300  follower  false  3             1159          8 commits
`;
const SERF_JSON = `{
  "members": [
    { "name": "plain", "addr": "127.85.250.3:7946", "port": 7946, "tags": { "a": "{[" }, "status": "alive" }
  ]
}
`;
const CONSUL_JSON =
  '[{"Name":"s1","Addr":"127.85.250.1","Port":8301,"Tags":{"role":"node","dc":"dc1"},"Status":4}]';

function brief({ name, ip, port, state, agent, known }: Member): string {
  return `${name} ${ip} ${port} ${state} ${known} ${agent.product} ${agent.role} ${agent.datacenter}`;
}

function listsOf(text: string): string[][] {
  return readPaste(text, "x").evidence.lists.map(({ members }) => members.map(brief));
}

describe("lists", () => {
  it.each([
    [
      "consul members",
      CONSUL,
      [
        "s1 127.85.250.1 8301 alive type consul server dc1",
        "c1 127.85.250.2 8301 failed type consul client dc1",
        "plain 127.85.250.3 7946 alive type serf unknown ",
      ],
    ],
    [
      "consul members with partitions",
      CONSUL_PARTITIONS,
      [
        "s1 127.85.250.1 8301 alive type consul server dc1",
        "c1 127.85.250.2 8301 left type consul client dc1",
        "c2 127.85.250.4 8301 alive type consul client dc1",
      ],
    ],
    [
      "nomad server members",
      NOMAD,
      [
        "n1.global 127.85.250.1 4648 alive type nomad server dc1",
        "n2.eu fd00::3 4648 failed type nomad server fra",
      ],
    ],
    [
      "nomad server members -verbose",
      NOMAD_VERBOSE,
      ["n1.global 127.85.250.1 4648 alive tags nomad server dc1"],
    ],
    [
      "consul members -detailed",
      DETAILED,
      ["s1 127.85.250.1 8301 alive tags consul server dc1", "plain fd00::3 7946 left tags serf unknown "],
    ],
    [
      "serf members",
      SERF,
      [
        "plain 127.85.250.3 7946 alive tags serf unknown ",
        "plain2 127.85.250.4 7946 leaving tags serf unknown ",
      ],
    ],
    ["serf members -format=json", SERF_JSON, ["plain 127.85.250.3 7946 alive tags serf unknown "]],
    [
      "lanekeeper observe --format json",
      '{"version":1,"pool":{"plane":"wan","isWhole":true},"members":[{"name":"s1.dc1","address":"10.0.0.1","port":8302,"state":"suspect","tags":{"role":"node","dc":"dc1"}}]}',
      ["s1.dc1 10.0.0.1 8302 suspect tags consul client dc1"],
    ],
    [
      "Nomad's /v1/agent/members",
      '{"ServerName":"n1","ServerRegion":"eu","Members":[{"Name":"n1.eu","Addr":"10.0.0.1","Port":4648,"Status":"alive","Tags":{"role":"nomad","region":"eu","dc":"dc1","port":"4647"}}]}',
      ["n1.eu 10.0.0.1 4648 alive tags nomad server dc1"],
    ],
    ["/v1/agent/members", CONSUL_JSON, ["s1 127.85.250.1 8301 failed tags consul client dc1"]],
  ])("of %s are read", (_, text, members) => {
    expect(listsOf(text)).toEqual([members]);
    expect(readPaste(text, "x").unreadCount).toBe(0);
  });

  it("have releases without what is behind them, as tags have", () => {
    const [list] = readPaste(CONSUL_PARTITIONS, "x").evidence.lists;
    expect(list?.members.map(({ agent }) => agent.build)).toEqual(["1.20.1", "1.20.1", "1.20.1"]);
  });

  it("have admin partitions where the table has a column for them, and none for the default one", () => {
    const partitions = (text: string): (string | undefined)[] =>
      readPaste(text, "x").evidence.lists.flatMap(({ members }) =>
        members.map(({ agent }) => agent.partition),
      );
    expect(partitions(CONSUL_PARTITIONS)).toEqual(["", "", "team-a"]);
    expect(partitions(CONSUL)).toEqual(["", "", ""]);
    expect(partitions(CONSUL_JSON.replace('"role"', '"ap":"team-a","role"'))).toEqual(["team-a"]);
  });

  it("get their pool, their host and whether they are filtered from the command", () => {
    const text = `root@s1:~# consul members -wan\n${WAN}\n[ops@c7 ~]$ sudo consul members | grep alive\n${CONSUL}$ curl -s http://10.0.0.9:8500/v1/agent/members?wan=1\n${CONSUL_JSON}root@c7:~# exit`;
    const { evidence, unreadCount } = readPaste(text, "x");
    expect(evidence.lists.map(({ reporter, plane, isPartial }) => [reporter, plane, isPartial])).toEqual([
      ["s1", "wan", false],
      ["c7", "lan", true],
      ["10.0.0.9", "wan", false],
    ]);
    expect(unreadCount).toBe(0);
  });

  it.each([
    ["# consul members -wan", "wan", false],
    ["/ # consul members -wan -status=alive", "wan", true],
    ["/consul/data # consul members", "lan", false],
    ["~ $ serf members -status=alive", undefined, true],
    ["# consul of dc1", undefined, false],
    ["$ kubectl -n ops exec consul-server-0 -c consul -- consul members -wan -status=alive", "wan", true],
    ["$ docker compose exec agent consul members -wan", "wan", false],
  ])("are understood by what was typed at the prompt %s", (typed, plane, isPartial) => {
    const [list] = readPaste(`${typed}\n${CONSUL}`, "x").evidence.lists;
    expect([list?.plane, list?.isPartial]).toEqual([plane, isPartial]);
  });

  it.each(["-q", "-p 2222", "-i key.pem -4"])(
    "belong to the host where the command ran: ssh %s",
    (options) => {
      const text = `ops@desk:~$ ssh ${options} root@s1 'consul members -wan'\n${WAN}`;
      const [list] = readPaste(text, "x").evidence.lists;
      expect([list?.reporter, list?.plane]).toEqual(["s1", "wan"]);
    },
  );

  it("end where a name is repeated", () => {
    expect(listsOf(`${SERF}${SERF}`)).toHaveLength(2);
  });

  it("end where tags follow types: that is the output of another command", () => {
    expect(listsOf(`${CONSUL}${SERF}`).map(({ length }) => length)).toEqual([3, 2]);
  });

  const [head = "", first = "", ...others] = CONSUL.split("\n");
  const rest = others.join("\n");
  it.each([
    ["a name was replaced by a longer one", CONSUL.replace("s1 ", "server-of-site-1 ")],
    ["a row can't be read", CONSUL.replace("\nc1 ", "\n\u2588\u2588 10.\nc1 ")],
    ["an empty line follows each row", CONSUL.replaceAll("\n", "\n\n")],
    ["rows were sorted, with the header among them", [first, head, rest].join("\n")],
    ["a log line was printed between rows", [head, first, "2026/11/23 01:36:34 [INFO] x", rest].join("\n")],
  ])("do not end where %s", (_, text) => {
    expect(listsOf(text).map(({ length }) => length)).toEqual([3]);
  });

  const broken = (text: string, width: number): string =>
    text.replace(new RegExp(`.{${width}}(?!\\n)`, "g"), "$&\n");
  const marked = (mark: string, text: string, ending = ""): string =>
    text.replace(/^.+$/gm, (line) => `${mark}${line}${ending}`);
  it.each([
    ["a terminal broke it", broken(CONSUL, 50)],
    ["a terminal broke its tags", broken(DETAILED.replace("plain ", "s2    "), 50)],
    ["it was quoted in a mail", marked("> ", CONSUL)],
    ["it stands in a comment", `/**\n${marked(" * ", CONSUL)} */`],
    ["a job's log put the time before it", marked("2026-11-23T01:36:34Z ", CONSUL)],
    ["a page's source ends its lines", marked("", CONSUL, "<br>")],
    ["it is a table of Markdown", marked("| ", CONSUL.replaceAll(/ {2,}/g, " | "), " |")],
    ["it begins with a byte order mark", `\ufeff${CONSUL}`],
  ])("are read as they were printed where %s", (_, text) => {
    const { evidence, unread } = readPaste(text, "x");
    const plain = readPaste(
      text.includes("raft_vsn") ? DETAILED.replace("plain ", "s2    ") : CONSUL,
      "x",
    ).evidence;
    expect(unread.map((line) => line.text).filter((line) => !/^\/\*\*$|^ \*\/$/.test(line))).toEqual([]);
    expect(evidence.lists.map(({ members, coverage }) => ({ members, coverage }))).toEqual(
      plain.lists.map(({ members, coverage }) => ({ members, coverage })),
    );
  });

  it("carry the rows that were not understood, and those of which the end is missing", () => {
    const text = `${CONSUL.replace("\nc1 ", "\nc0  127.85.2\nc1 ")}...\ns2      127.85.250.7:8301  ali`;
    const cut = text.replace("1.8.7  2         dc1  <default>", "1.8.7");
    const [list] = readPaste(cut, "x").evidence.lists;
    expect(list?.coverage.unread.map(({ line, text: told }) => `${line} ${told}`)).toEqual([
      "3 c0  127.85.2",
      "6 ...",
      "7 s2      127.85.250.7:8301  ali",
    ]);
    expect(list?.coverage.truncated.map(({ line }) => line)).toEqual([4]);
    expect(readPaste(`${CONSUL}\nThank you,\nbest wishes`, "x").evidence.lists[0]?.coverage.unread).toEqual(
      [],
    );
  });

  it.each(["10.x.x.4:8301", "[removed]:8301", "xxx", "\u2588\u2588\u2588\u2588:8301", ""])(
    "have members whose address was replaced by %j",
    (mask) => {
      const masked = CONSUL.replace("127.85.250.2:8301", mask.padEnd(17));
      const [list] = readPaste(masked, "x").evidence.lists;
      expect(list?.members[1]).toMatchObject({
        name: "c1",
        ip: "",
        state: "failed",
        row: { from: "x", line: 3 },
      });
      expect(list?.coverage).toEqual({ unread: [], truncated: [] });
    },
  );

  it.each([
    "web 2",
    "a b c",
    'the "old" one',
    "web\u00a02",
    "CORP\\web-2",
    "alive",
    "failed 7",
    "42",
    "10.0.0.9",
  ])("have a member called %j", (name) => {
    const tables = [
      CONSUL.replace("\nc1    ", `\n${name}  `),
      SERF.replace("plain2", name),
      NOMAD.replace("n2.eu  ", `${name}  `),
    ];
    for (const table of tables)
      expect(readPaste(table, "x").evidence.lists[0]?.members.map((one) => one.name)).toContain(name);
  });

  it("that follow each other directly are separated if one of them is known", () => {
    const a = "a1  10.1.0.1:7946  alive\na2  10.1.0.2:7946  alive\n";
    const b = "b1  10.2.0.1:7946  alive\nb2  10.2.0.2:7946  alive\n";
    expect(listsOf(`${a}${a}${b}${b}`).map(({ length }) => length)).toEqual([2, 2, 2, 2]);
  });

  it("are loose without a header and without a command of their own", () => {
    const isLoose = (text: string): boolean[] =>
      readPaste(text, "x").evidence.lists.map((one) => one.isLoose);
    expect(isLoose(SERF)).toEqual([true]);
    expect(isLoose(`$ serf members\n${SERF}${SERF}`)).toEqual([false, true]);
    expect(isLoose(`${CONSUL}${DETAILED}`)).toEqual([false, false]);
    expect(isLoose(DETAILED.replaceAll(/ +/g, " "))).toEqual([true]);
  });

  it("are partial without their header: somebody picked out rows", () => {
    const [, ...rows] = CONSUL.split("\n");
    expect(readPaste(rows.join("\n"), "x").evidence.lists[0]).toMatchObject({ isPartial: true });
  });
});

describe("Raft configurations", () => {
  it.each([
    ["the table", RAFT],
    ["the table with indexes", RAFT_INDEXES],
  ])("are read from %s", (_, text) => {
    expect(readPaste(text, "x").unreadCount).toBe(0);
    expect(readPaste(text, "x").evidence.raft).toEqual([
      {
        from: "x, lines 1 to 3",
        coverage: { unread: [], truncated: [] },
        peers: [
          { node: "s1", id: "06b8", address: "127.85.250.1:8300", voter: true, leader: true },
          {
            node: "(unknown)",
            id: "07c9",
            address: "127.85.250.9:8300",
            voter: false,
            leader: false,
            ...(text === RAFT_INDEXES && { hasEntries: true }),
          },
        ],
      },
    ]);
  });

  it.each([0, 57])(
    "have no vote for a non-voter at index %i, although Autopilot means it to vote",
    (LastIndex) => {
      const server = {
        ID: "06b8",
        Name: "s1",
        Address: "127.85.250.1:8300",
        Status: "non-voter",
        NodeType: "voter",
      };
      const [raft] = readPaste(JSON.stringify({ Servers: [{ ...server, LastIndex }] }), "x").evidence.raft;
      expect(raft?.peers.map(({ voter, hasEntries = false }) => [voter, hasEntries])).toEqual([
        [false, LastIndex > 0],
      ]);
    },
  );

  it("are read from JSON", () => {
    const text =
      '{"Servers":[{"ID":"06b8","Node":"s1","Address":"127.85.250.1:8300","Leader":true,"ProtocolVersion":"3","Voter":true}],"Index":0}';
    expect(readPaste(text, "x").evidence.raft).toMatchObject([{ peers: [{ node: "s1", leader: true }] }]);
  });
});

describe("logs", () => {
  const joined = "serf: EventMemberJoin: b1 10.77.2.11";
  it.each([
    ["Serf's format", `    2026/11/23 01:36:34 [INFO] ${joined}`, ""],
    ["Consul's format", `    2026-11-23T01:36:34.000Z [INFO]  agent.server.serf.lan: ${joined}`, "lan"],
    [
      "journald before it",
      `Nov 23 01:36:34 host7 consul[123]:     2026-11-23T01:36:34.000Z [INFO]  agent.client.serf.wan: ${joined}`,
      "wan",
    ],
    [
      "docker compose before it",
      `consul-1  |     2026-11-23T01:36:34.000Z [INFO]  agent.server.serf.lan: ${joined}`,
      "lan",
    ],
    [
      "log_json",
      `{"@level":"info","@message":"${joined}","@module":"agent.server.serf.lan","@timestamp":"2026-11-23T01:36:34.000Z"}`,
      "lan",
    ],
  ])("in %s are read", (_, line, plane) => {
    const [log] = readPaste(line, "x").evidence.logs;
    expect(log?.facts).toEqual([
      {
        kind: "memberJoined",
        name: "b1",
        ip: "10.77.2.11",
        line: 1,
        atMs: Date.UTC(2026, 10, 23, 1, 36, 34),
        plane: plane === "" ? undefined : plane,
      },
    ]);
  });

  it("of several agents are separated by heading, host and banner", () => {
    const line = (host: string): string =>
      `Nov 23 01:36:34 ${host} serf[1]: 2026/11/23 01:36:34 [INFO] ${joined}`;
    const banner =
      "==> Starting Serf agent...\n==> Serf agent running!\n              Node name: 'a1'\n              Bind addr: '10.77.1.11:7946'\n";
    const text = `${line("h1")}\n${line("h2")}\n# host c\n2026/11/23 01:36:34 [INFO] ${joined}\n${banner}\n2026/11/23 01:36:34 [INFO] ${joined}\n`;
    const { logs } = readPaste(text, "x").evidence;
    expect(logs.map(({ reporter, ip }) => [reporter, ip])).toEqual([
      ["h1", ""],
      ["h2", ""],
      ["", ""],
      ["a1", "10.77.1.11"],
    ]);
  });

  describe("tell why a join failed, in the lines below", () => {
    const reason = "* Failed to join 10.77.2.11:8301: Member 's21' part of wrong datacenter 'dc2'";
    const at = "2026-11-23T01:38:28.257Z";
    const head = `${at} [WARN]  agent: (LAN) couldn't join: number_of_nodes=0`;
    const quoted = `${head} error="1 error occurred:\n\t${reason}\n\n"`;
    const barred = `${head}\n  error=\n  | 1 error occurred:\n  | \\t${reason}\n  | \n  `;
    const behind = (prefix: string, text: string): string =>
      text.split("\n").join(`\n${prefix}`).replace(/^/, prefix);
    const json = {
      "@level": "warn",
      "@message": "(LAN) couldn't join",
      "@module": "agent",
      "@timestamp": at,
      error: `1 error occurred:\n\t${reason}\n\n`,
    };
    it.each([
      ["as Consul 1.8 writes them", quoted],
      ["as newer agents write them", barred],
      ["of a journal", behind("Nov 23 01:38:28 s11 consul[812]: ", barred)],
      ["of an old agent's journal", behind("Nov 23 01:38:28 s11 consul[812]: ", quoted)],
      ["of Docker Compose", behind("consul-1  | ", barred)],
      ["in JSON", JSON.stringify(json)],
      [
        "once, though memberlist said it before",
        `${at} [DEBUG] agent.server.memberlist.lan: memberlist: ${reason.slice(2)}\n${barred}`,
      ],
    ])("%s", (_, text) => {
      const paste = readPaste(`${text}\n${at} [INFO]  agent.server.serf.lan: ${joined}\n`, "x");
      expect(paste.unread).toEqual([]);
      const facts = paste.evidence.logs.flatMap((log) => log.facts);
      expect(facts).toHaveLength(2);
      expect(facts[0]).toMatchObject({
        kind: "joinFailed",
        address: "10.77.2.11:8301",
        refusal: "wrongDatacenter",
        plane: "lan",
      });
    });
  });

  it.each([
    ["Consul 1.8", "lan_addresses=[10.77.2.11, 10.77.2.12:8302]"],
    ["newer agents, which quote them", 'lan_addresses=["10.77.2.11", "10.77.2.12:8302"]'],
  ])("name the addresses of a join list: %s", (_, list) => {
    const line = `2026-11-23T01:38:28.257Z [INFO]  agent: (LAN) joining: ${list}`;
    expect(readPaste(line, "x").evidence.logs[0]?.facts).toMatchObject([
      { kind: "joinStarted", addresses: ["10.77.2.11", "10.77.2.12:8302"] },
    ]);
  });

  it("name them in JSON too", () => {
    const line = `{"@level":"info","@message":"(LAN) joining","@module":"agent","lan_addresses":["10.77.2.11"]}`;
    expect(readPaste(line, "x").evidence.logs[0]?.facts).toMatchObject([
      { kind: "joinStarted", addresses: ["10.77.2.11"] },
    ]);
  });

  it.each([
    'Promoting server to voter: server="Server (ID: "578440f4-e3f0" Address: "10.1.0.3:8300")"',
    "Promoting server: id=578440f4-e3f0 address=10.1.0.3:8300 name=s3",
  ])("tell who became a voter: %s", (text) => {
    const line = `2026-11-23T01:38:28.257Z [INFO]  agent.server.autopilot: ${text}`;
    expect(readPaste(line, "x").evidence.logs[0]?.facts).toMatchObject([
      { kind: "raftPeerPromoted", id: "578440f4-e3f0", address: "10.1.0.3:8300" },
    ]);
  });

  it("are read where a terminal filled the lines with blanks", () => {
    const line = `2026-11-23T01:36:34.000Z [INFO]  agent.server.serf.lan: ${joined}      `;
    expect(readPaste(line, "x").evidence.logs[0]?.facts).toMatchObject([{ name: "b1", ip: "10.77.2.11" }]);
  });
});

it("names the lines that were not understood", () => {
  const paste = readPaste(`hello there\n${CONSUL}what is this?\n`, "x");
  expect(paste.unread).toEqual([
    { from: "x", line: 1, text: "hello there" },
    { from: "x", line: 6, text: "what is this?" },
  ]);
});

it.each(readdirSync("test/fixtures/logs").filter((file) => file.endsWith(".log")))(
  "understands every line of %s",
  (file) => {
    const paste = readPaste(readFileSync(`test/fixtures/logs/${file}`, "utf8"), file);
    expect(paste.unread).toEqual([]);
    expect(paste.evidence.logs.length).toBeGreaterThan(0);
  },
);

describe("against the classification of our captured logs", () => {
  const index = "test/fixtures/logs/index.json";
  const KINDS: Readonly<Record<string, string>> = {
    "member-join": "memberJoined",
    "member-failed": "memberFailed",
    "member-force-left": "memberForced",
    "member-leave": "memberLeft",
    "merge-refused-remote": "refusedHere",
    "alive-ignored": "refusedHere",
    "member-address-rejected": "refusedHere",
    "address-conflict": "addressConflict",
    "raft-add-peer": "raftPeerAdded",
    "autopilot-promote": "raftPeerPromoted",
    "bootstrap-conflict": "bootstrapConflict",
    "reconcile-skipped": "notReconciled",
    "join-failed": "joinFailed",
  };

  it("reads each line as what it is", () => {
    const { files } = JSON.parse(readFileSync(index, "utf8")) as {
      files: { file: string; events: { line: number; kind: string; node?: string }[] }[];
    };
    let compared = 0;
    for (const { file, events } of files) {
      const { logs } = readPaste(readFileSync(`test/fixtures/logs/${file}`, "utf8"), file).evidence;
      const facts = new Map(logs.flatMap(({ facts }) => facts).map((fact) => [fact.line, fact]));
      for (const { line, kind, node } of events) {
        const expected = KINDS[kind];
        if (expected === undefined) continue;
        expect(facts.get(line), `${file}:${line}`).toMatchObject({ kind: expected });
        const fact = facts.get(line);
        if (node !== undefined && fact !== undefined && "name" in fact) expect(fact.name).toBe(node);
        compared += 1;
      }
    }
    expect(compared).toBeGreaterThan(150);
  });
});

it("reads 20,000 members that stand in one line", () => {
  const members = Array.from({ length: 20_000 }, (_, i) => ({
    Name: `n${i}`,
    Addr: `10.1.${i >> 8}.${i & 255}`,
    Port: 8301,
    Status: 1,
    Tags: {
      role: "node",
      dc: "dc1",
      id: "4876afa8-f59f-7a02-46d3-05a687f60340",
      build: "1.8.7:",
      segment: "",
    },
  }));
  expect(listsOf(JSON.stringify(members))[0]).toHaveLength(20_000);
});

describe("never throws, loses no line count and stays in bounds", () => {
  const pieces = [
    CONSUL,
    WAN,
    DETAILED,
    SERF,
    RAFT,
    SERF_JSON,
    CONSUL_JSON,
    "root@a:~# consul members -wan\n",
    "\t* x\n",
    '"\n',
    "[{\n",
    '{"members":[',
    "}]",
  ];
  const runs = Number(process.env["FUZZ_CASES"] ?? runsOf(1_000));

  it("for real output cut into pieces and shuffled", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.constantFrom(...pieces), fc.nat(300), fc.nat(300)), { maxLength: 12 }),
        (parts) => {
          const text = parts
            .map(([piece, from, to]) => piece.slice(Math.min(from, to), 50 + Math.max(from, to)))
            .join("");
          const paste = readPaste(text, "x");
          expect(paste.lines).toBe(text.match(/[^\n]+$|\n/g)?.length ?? 0);
          expect(paste.unread.length).toBeLessThanOrEqual(Math.min(20, paste.unreadCount));
        },
      ),
      { numRuns: runs },
    );
  });

  it("for any text", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "binary", maxLength: 400 }), (text) => {
        expect(readPaste(text, "x").isCutOff).toBe(false);
      }),
      { numRuns: runs },
    );
  });

  it("for lines made to be slow to match", () => {
    const slow = [
      "Node" + " ".repeat(60_000),
      "[".repeat(60_000),
      "a ".repeat(30_000),
      "root@" + "a.".repeat(30_000),
      "=".repeat(50_000) + "x",
      "Failed to join ".repeat(4_000),
      "from=".repeat(12_000),
    ];
    // A pattern that backtracks too much would exceed the test's own time limit.
    for (const line of slow) expect(readPaste(`${line}\n`.repeat(20), "x").lines).toBe(20);
  });

  itInLongRun("for nested lists that contain no members", () => {
    const depth = 40_000;
    const text = `${'{ "a":\n'.repeat(depth)}1\n${"}\n".repeat(depth)}`;
    expect(readPaste(text, "x").lines).toBeGreaterThan(depth);
  });
});

it("takes the time of a syslog line from syslog, where the agent writes none", () => {
  const text =
    "2026-11-23T01:54:36Z web-1 consul[812]: [INFO]  agent.server.serf.lan: serf: EventMemberJoin: web-3 10.1.0.3\n";
  const [log] = readPaste(text, "x").evidence.logs;
  expect(log).toMatchObject({ reporter: "web-1", product: "consul" });
  expect(log?.facts).toEqual([
    {
      kind: "memberJoined",
      name: "web-3",
      ip: "10.1.0.3",
      line: 1,
      plane: "lan",
      atMs: Date.UTC(2026, 10, 23, 1, 54, 36),
    },
  ]);
});

// With a pattern that can read an option in two ways, this line takes longer than any test may.
it("reads a command of a hundred options at once", () => {
  expect(readPaste(`$ ssh ${"-p ".repeat(100)}!`, "paste").evidence.lists).toEqual([]);
});

it("keeps the counts and the missing leader in the answers of several hosts", () => {
  const lines =
    `${CONSUL}consul:\n\tleader_addr = \n\tserver = true\nserf_lan:\n\tfailed = 0\n\tmembers = 9`.split("\n");
  const text = ["s1", "s2"].flatMap((host) => lines.map((line) => `${host}: ${line}`)).join("\n");
  const { counts, failures } = readPaste(text, "paste").evidence;
  expect(counts).toMatchObject([{ members: 9 }, { members: 9 }]);
  expect(failures).toMatchObject([{ error: "noLeader" }, { error: "noLeader" }]);
});
