/** Texts in which only names, tags, or the servers that Raft lacks show the second cluster. */
import { describe, expect, it } from "vitest";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { answerTo } from "../answer/answer.ts";

function answer(lines: readonly string[]): string {
  const text = lines.join("\n");
  const { findings } = diagnose([{ name: "paste", text }]);
  return [answerTo(text), ...findings.slice(0, 1).flatMap(({ certainty, step }) => [certainty, step])].join(
    " ",
  );
}

const HEADER = "Node             Address           Status  Type    Build   Protocol  DC";

/** Servers `name-1` and on, all in one network. */
function servers(...sets: readonly (readonly [name: string, count: number])[]): [string, string][] {
  return sets.flatMap(([name, count], set) =>
    Array.from({ length: count }, (_, at): [string, string] => [
      `${name}-${at + 1}`,
      `10.7.0.${set + 1}${at}`,
    ]),
  );
}

function members(all: readonly (readonly [string, string])[]): string[] {
  const row = ([name, ip]: readonly [string, string]): string =>
    `${name.padEnd(17)}${`${ip}:8301`.padEnd(18)}alive   server  1.18.1  2         oslo`;
  return [HEADER, ...all.map(row)];
}

function peers(all: readonly (readonly [string, string])[]): string[] {
  return [
    "Node  ID  Address  State  Voter  RaftProtocol",
    ...all.map(
      ([name, ip], at) => `${name}  id-${at}  ${ip}:8300  ${at === 0 ? "leader" : "follower"}  true  3`,
    ),
  ];
}

describe("two sets of servers", () => {
  it.each([
    ["mail-srv", 3, "wiki-consul", 3],
    ["mail-server", 5, "wiki-node", 4],
    ["consul", 3, "wiki-consul", 3],
  ])("are seen in %s × %d beside %s × %d", (one, ones, other, others) => {
    const all = servers([one, ones], [other, others]);
    expect(answer(members(all))).toBe("question possible readRaft");
    expect(answer(peers(all))).toBe("question");
  });

  it.each(["mail-new", "mail-b", "mail-green-srv"])(
    "are only a question in a generation such as %s",
    (name) => {
      expect(answer(members(servers(["mail-srv", 3], [name, 3])))).toBe("question");
    },
  );

  it("are seen where Raft lacks servers that are alive", () => {
    const all = servers(["consul", 5]);
    expect(answer([...members(all), "", ...peers(all.slice(0, 3))])).toBe("mix possible readRaft");
    expect(answer([...members(all), "", ...peers(all)])).toBe("apart");
  });

  it("are not seen where Raft has the old addresses of replaced servers", () => {
    const [kept, replaced] = [servers(["consul", 3]), servers(["consul", 1], ["gone", 2])];
    expect(answer([...members(kept), "", ...peers(replaced)])).toBe("problem likely askRaftPeer");
  });

  it("are seen in the log of a Nomad server", () => {
    const log = (all: readonly (readonly [string, string])[]): string[] =>
      all.flatMap(([name, ip]) => [
        `2026-03-01T08:00:00.100Z [INFO]  nomad: serf: EventMemberJoin: ${name}.global ${ip}`,
        `2026-03-01T08:00:00.101Z [INFO]  nomad: adding server: server="${name}.global (Addr: ${ip}:4647) (DC: oslo)"`,
      ]);
    expect(answer(log(servers(["prod-nomad", 3], ["qa-nomad", 3])))).toBe("question");
    expect(answer(log(servers(["prod-nomad", 3])))).toBe("apart");
  });
});

it("reads the tag `cluster` of Serf agents", () => {
  const list = (one: string, other: string): string[] => [
    `a  10.1.0.1:7946  alive  cluster=${one}`,
    `b  10.2.0.1:7946  alive  cluster=${other}`,
  ];
  expect(answer(list("mail", "wiki"))).toBe("question");
  expect(answer(list("blue", "green"))).toBe("question");
  expect(answer(list("web,env=prod", "web"))).toBe("apart");
});

it.each(["env", "cluster"])("repeats no password or key of the tag %s", (tag) => {
  const key = Buffer.from(Array.from({ length: 32 }, (_, at) => 7 * at + 3)).toString("base64");
  const text = `a  10.1.0.1:7946  alive  ${tag}=https://kim:Tr0ub4dor@host/x\nb  10.2.0.1:7946  alive  ${tag}=${key}`;
  const printed = diagnosisText(diagnose([{ name: "paste", text }]));
  expect(printed).toContain("meant to be one pool?");
  expect(printed).not.toContain("Tr0ub4dor");
  expect(printed).not.toContain(key);
});

it.each([
  ["Serf", "serf members"],
  ["Nomad", "nomad server members"],
])("asks for the members of %s where a log has only its banner", (product, command) => {
  const printed = diagnosisText(diagnose([{ name: "log", text: `==> Starting ${product} agent...` }]));
  expect(printed).toContain(command);
});

it("finds two environments in a ring, also in a page that a mail quotes", () => {
  const page = (...names: string[]): string[] => [
    "Name\tAddress\tState",
    ...names.map((name, at) => `tempo-${name}-0a1b2c3${at}\t10.8.0.${at + 1}:7946\t0`),
  ];
  const merged = page("qa-ingester-0", "qa-ingester-1", "prod-ingester-0", "prod-ingester-1", "querier");
  expect(answer(merged)).toBe("question possible askOwners");
  expect(answer(merged.map((line) => `> ${line}`))).toBe("question possible askOwners");
  expect(answer(page("prod-ingester-0", "prod-ingester-1", "querier"))).toBe("apart");
});

it("finds members of a ring in the log of Alertmanager", () => {
  const joined = (name: string): string =>
    `ts=2026-03-01T08:00:00.000Z caller=delegate.go:236 level=debug component=cluster received=NotifyJoin node=${name} addr=10.8.0.1:9094`;
  expect(answer([joined("01HQX0Y7M3R5T9V2W4K6N8P0AB"), joined("mimir-ingester-0-0a1b2c3d")])).toBe(
    "mix likely readRings",
  );
});

it("keeps the datacenter of rows that a mail broke right after it", () => {
  const wrapped = (rows: readonly string[]): string[] => [
    HEADER,
    "Partition  Segment",
    ...rows.flatMap((row) => [row, "default    <all>"]),
  ];
  const [, lan = ""] = members([["mail", "10.7.0.1"]]);
  const wan = lan.replace("mail     ", "mail.oslo").replace(":8301", ":8302");
  expect(answer(wrapped([lan, wan]))).toBe("mix likely stopTogether");
  expect(answer(wrapped([lan]))).toBe("apart");
  expect(answer([...wrapped([]), lan, "..."])).toBe("unknown");
});

it("can't tell whether members share an address of which a part is hidden", () => {
  const hidden = (...ends: string[]): string[] => members(ends.map((end, at) => [`mail-${at}`, `xx.${end}`]));
  expect(answer(hidden("7.0.1", "17.0.1", "17.0.1"))).toBe("unknown");
  expect(answer(hidden("7.0.1", "7.0.2", "7.0.3"))).toBe("apart");
});

it.each(["mira  9:05 AM", "Jon Berg  [14:20]", "mira  Today at 09:05"])(
  "takes %j of a chat for no row",
  (line) => {
    expect(answer([...members(servers(["mail", 3])), line, "is this fine?"])).toBe("apart");
  },
);

it("reads JSON with curly quotes, and the part of Alertmanager's status that jq picks", () => {
  const status = JSON.stringify(
    {
      name: "01HQX0Y7M3R5T9V2W4K6N8P0AB",
      peers: [
        { address: "10.8.0.1:9094", name: "01HQX0Y7M3R5T9V2W4K6N8P0AB" },
        { address: "10.8.0.2:9094", name: "01HQX0Y7M3R5T9V2W4K6N8P0AC" },
      ],
      status: "ready",
    },
    undefined,
    2,
  );
  expect(answer([status])).toBe("apart");
  expect(answer([status.replace(/"([^"]*)"/g, "“$1”")])).toBe("apart");
});

describe("environments of Consul", () => {
  const catalog = (all: readonly (readonly [string, string])[]): string[] => [
    "Node  ID  Address  DC",
    ...all.map(([name, ip], at) => `${name}  0a1b2c3${at}  ${ip}  oslo`),
  ];
  const clients = (name: string): string[] =>
    members(servers(["unused", 0], [name, 2]))
      .slice(1)
      .map((row) => row.replace("server", "client"));

  it("are seen in a catalog", () => {
    expect(answer(catalog(servers(["prod-web", 2], ["uat-web", 2])))).toBe("question");
    expect(answer(catalog(servers(["prod-web", 2], ["prod-db", 2])))).toBe("apart");
  });

  it("are seen in clients of another one than the servers', but servers of none may serve all", () => {
    expect(answer([...members(servers(["prod-srv", 3])), ...clients("uat-web")])).toBe("question");
    expect(answer([...members(servers(["srv", 3])), ...clients("uat-web")])).toBe("apart");
  });

  it("are seen in the hosts that list the same members", () => {
    const on = (host: string): string[] => [`$ ssh ${host} consul members`, ...members(servers(["srv", 3]))];
    expect(answer([...on("prod-1"), ...on("uat-1")])).toBe("unknown");
    expect(answer([...on("prod-1"), ...on("prod-2")])).toBe("apart");
  });

  it("are not two agents of one name where a catalog has no port", () => {
    const all = servers(["srv", 3]);
    expect(answer([...members(all), "$ consul catalog nodes", ...catalog(all)])).toBe("apart");
  });
});

it("reads Alertmanager's page as a browser copies it, and knows whom curl asked", () => {
  const [one, other] = ["01HQX0Y7M3R5T9V2W4K6N8P0AB", "01HQX0Y7M3R5T9V2W4K6N8P0CD"];
  const page = [
    `Name:\t${one}`,
    "Status:\tready",
    "Peers:",
    `Name: ${one}`,
    "Address: 10.8.0.1:9094",
    `Name: ${other}`,
    "Address: 10.8.0.2:9094",
  ];
  expect(answer(page)).toBe("apart");
  const status = JSON.stringify({
    cluster: {
      peers: [
        { name: one, address: "10.8.0.1:9094" },
        { name: other, address: "10.8.0.2:9094" },
      ],
    },
  });
  const asked = (host: string): string[] => [`$ curl -s ${host}:9093/api/v2/status`, status];
  expect(answer([...asked("alerts-prod"), ...asked("alerts-uat")])).toBe("unknown");
});

it("knows a plain Serf agent by the two tags that Consul 1.16 prints for every member", () => {
  const list = [
    "Node   Address        Status  Tags",
    "srv    10.7.0.1:8301  alive   ap=default,build=1.16.4:,dc=oslo,role=consul,segment=<all>,vsn=2,wan_join_port=8302",
    "web    10.7.0.2:8301  alive   ap=default,build=1.16.4:,dc=oslo,role=node,segment=<default>,vsn=2",
    "plain  10.7.0.3:7946  alive   ap=default,segment=<default>",
  ];
  expect(answer(list)).toBe("mix certain stopBridge");
});
