/** Members and Raft's servers in whatever a program prints them: the same answer as from the API's own JSON. */
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { diagnose } from "../answer/answer.ts";

interface Member {
  readonly Name: string;
  readonly Addr: string;
  readonly Port: number;
  readonly Tags: Readonly<Record<string, string>>;
  readonly Status: number;
}

function member(name: string, ip: string, dc: string, role = "consul"): Member {
  return { Name: name, Addr: ip, Port: 8301, Tags: { dc, role }, Status: 1 };
}

const OWN = [
  member("oak-1", "10.50.1.11", "uppsala"),
  member("oak-2", "10.50.1.12", "uppsala"),
  member("web-1", "10.50.1.31", "uppsala", "node"),
];
const MERGED = [...OWN, member("fir-1", "10.60.1.11", "tartu")];

function pairs(tags: Member["Tags"], between: string, separator: string, quote = ""): string {
  return Object.entries(tags)
    .map(([key, value]) => `${quote}${key}${quote}${between}${quote}${value}${quote}`)
    .join(separator);
}

function pretty(value: unknown): string {
  return JSON.stringify(value, null, 4);
}

function table(members: readonly Member[]): string {
  const rows = members.map(({ Name, Addr, Port, Tags }) => {
    const type = Tags["role"] === "node" ? "client" : "server";
    return `${Name}  ${Addr}:${Port}  alive   ${type}  1.15.4  2         ${Tags["dc"] ?? ""}  default    <all>`;
  });
  return [
    "Node   Address          Status  Type    Build   Protocol  DC       Partition  Segment",
    ...rows,
  ].join("\n");
}

const NOTATIONS: Readonly<Record<string, (members: readonly Member[]) => string>> = {
  "an API's answer": (members) => pretty({ status: 200, data: { result: members } }),
  "jq '.[]'": (members) => members.map(pretty).join("\n"),
  "jq -c '.[]'": (members) => members.map((one) => JSON.stringify(one)).join("\n"),
  YAML: (members) => stringify(members),
  "YAML below a key": (members) => stringify({ pool: "lan", members }),
  "YAML in another order": (members) =>
    stringify(members.map(({ Name, Addr, ...other }) => ({ Addr, ...other, Name }))),
  "Go's %+v": (members) =>
    `[${members.map(({ Name, Addr, Port, Tags, Status }) => `{Name:${Name} Addr:${Addr} Port:${Port} Tags:map[${pairs(Tags, ":", " ")}] Status:${Status}}`).join(" ")}]`,
  "Go's %#v": (members) =>
    `[]api.AgentMember{${members.map(({ Name, Addr, Port, Tags, Status }) => `api.AgentMember{Name:"${Name}", Addr:"${Addr}", Port:${Port}, Tags:map[string]string{${pairs(Tags, ":", ", ", '"')}}, Status:${Status}}`).join(", ")}}`,
  Python: (members) => JSON.stringify(members).replaceAll('"', "'"),
  Ruby: (members) => JSON.stringify(members).replaceAll('":', '"=>'),
  "PowerShell's list": (members) =>
    members
      .map(
        ({ Name, Addr, Tags }) =>
          `Name   : ${Name}\nAddr   : ${Addr}\nStatus : 1\nTags   : @{${pairs(Tags, "=", "; ")}}\n`,
      )
      .join("\n"),
  "key=value": (members) =>
    members
      .map(
        ({ Name, Addr, Tags }) =>
          `name=${Name} addr=${Addr}:8301 status=alive tags="${pairs(Tags, "=", ",")}"`,
      )
      .join("\n"),
  "a task's result of Ansible": (members) => `ok: [oak-1] => ${pretty({ "members.json": members })}`,
  "the output in a task's result": (members) =>
    `ok: [oak-1] => ${pretty({ out: { rc: 0, stdout: table(members), stdout_lines: table(members).split("\n") } })}`,
  "the lines of an output": (members) =>
    `ok: [oak-1] => ${pretty({ "out.stdout_lines": table(members).split("\n") })}`,
  "an ad-hoc command of Ansible": (members) => `oak-1 | CHANGED | rc=0 >>\n${table(members)}`,
  "a page's table": (members) =>
    `<table>\n<tr><th>Node</th><th>Address</th><th>Status</th><th>Type</th><th>DC</th></tr>\n${members
      .map(
        ({ Name, Addr, Tags }) =>
          `<tr><td>${Name}</td><td>${Addr}:8301</td>\n<td>alive</td><td>server</td><td>${Tags["dc"] ?? ""}</td></tr>`,
      )
      .join("\n")}\n</table>`,
};

function answer(text: string): unknown {
  const diagnosis = diagnose([{ name: "x", text }]);
  return {
    members: readPaste(text, "x").evidence.lists.map(({ members }) =>
      members.map(({ name, ip, state }) => [name, ip, state]),
    ),
    findings: diagnosis.findings.map(({ kind, step }) => [kind, step]),
    verdict: diagnosis.verdict,
  };
}

describe.each(Object.entries(NOTATIONS))("members as %s", (_, print) => {
  it("get the answer of the API's own list", () => {
    for (const members of [OWN, MERGED]) {
      const text = print(members);
      expect(answer(text), text).toEqual(answer(JSON.stringify(members)));
      expect(answer(`$ ./members\n${text}\n$ exit\n`), text).toEqual(answer(JSON.stringify(members)));
    }
  });

  it("are never called clean where the text ends too early", () => {
    const text = print(MERGED);
    const last = text.indexOf("fir-1");
    for (const end of [last + 3])
      expect(diagnose([{ name: "x", text: text.slice(0, end) }]).verdict, text.slice(0, end)).not.toBe(
        "apart",
      );
  });
});

describe("Raft's servers", () => {
  const peers = [
    ["oak-1", "6513270e-269e-4d37-b2a7-4de452e6b438", "10.50.1.11:8300"],
    ["fir-1", "d23f0824-128b-4f33-8c5c-7fd0a6a3a450", "10.60.1.11:8300"],
  ] as const;
  const records = peers.map(([Name, ID, Address], at) => ({
    ID,
    Name,
    Address,
    Leader: at === 0,
    Voter: true,
  }));
  it.each([
    ["/v1/operator/raft/configuration", pretty({ Servers: records, Index: 22 })],
    ["/v1/operator/autopilot/health", pretty({ Healthy: true, Servers: records })],
    [
      "/v1/operator/autopilot/state",
      pretty({ Servers: Object.fromEntries(records.map((one) => [one.ID, { ...one, NodeType: "voter" }])) }),
    ],
    ["/v1/status/peers", JSON.stringify(peers.map(([, , address]) => address))],
    ["the file peers.json", pretty(peers.map(([, id, address]) => ({ id, address, non_voter: false })))],
    [
      "consul info",
      `raft:\n\tapplied_index = 60412\n\tlatest_configuration = [${peers.map(([, id, address]) => `{Suffrage:Voter ID:${id} Address:${address}}`).join(" ")}]\n\tnum_peers = 1\nserf_lan:\n\tmembers = 2`,
    ],
    [
      "a table without Raft's version",
      `Node   ID                                    Address          State     Voter\n${peers.map(([node, id, address]) => `${node}  ${id}  ${address}  follower  true`).join("\n")}`,
    ],
  ])("are read from %s", (_, text) => {
    const { raft, lists } = readPaste(text, "x").evidence;
    expect(raft.map((one) => one.peers.map(({ address, voter }) => [address, voter]))).toEqual([
      peers.map(([, , address]) => [address, true]),
    ]);
    expect(lists).toEqual([]);
  });
});

it("takes no service, setting or container for a member", () => {
  for (const text of [
    pretty([{ name: "web", address: "10.0.0.1" }]),
    'name = "web"\naddress = "10.0.0.1"\nport = 80',
    pretty([{ Names: ["/consul"], State: "running", Status: "Up 2 days" }]),
    "metadata:\n  name: consul\nspec:\n  replicas: 3",
  ])
    expect(readPaste(text, "x").evidence.lists, text).toEqual([]);
});

it("reads two pages of rings as two lists", () => {
  const page = (name: string): string => `Name\tAddress\tState\n${name}\t10.52.1.4:7946\t0\n`;
  const { lists } = readPaste(`${page("loki-0")}\n${page("tempo-0")}`, "x").evidence;
  expect(lists.map(({ members }) => members.map(({ name }) => name))).toEqual([["loki-0"], ["tempo-0"]]);
});

it("calls no list clean that tells neither tags nor datacenters", () => {
  const text = pretty(MERGED.map(({ Name, Addr, Status }) => ({ Name, Addr, Status })));
  expect(diagnose([{ name: "x", text }]).verdict).toBe("unknown");
});
