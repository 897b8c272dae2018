import { describe, expect, it } from "vitest";
import { createSession } from "../../../../engine/lint/session.ts";
import { completionsAt } from "../../../../engine/lint/editor/completion.ts";
import type { ConfigCompletion } from "../../../../engine/lint/editor/lintProtocol.ts";
import { FleetSession } from "../../../../engine/lint/session.ts";

const server = (datacenter: string, ip: string, more = ""): string =>
  `datacenter = "${datacenter}"\nserver = true\ndata_dir = "/d"\nbind_addr = "${ip}"\n${more}`;

const FILES = {
  "hosts/e1/consul.hcl": server("east", "10.1.0.1"),
  "hosts/e2/consul.hcl": server("east", "10.1.0.2", 'retry_join = ["10.1.0.1"]\nports { serf_lan = 9301 }\n'),
  "hosts/w1/consul.hcl": server("west", "10.2.0.1"),
};
const CLIENT = 'datacenter = "east"\ndata_dir = "/d"\nbind_addr = "10.1.0.9"\n';

/** The items at the `|` of a text, each with the text that choosing it gives. */
function complete(path: string, marked: string): (ConfigCompletion & { result: string })[] {
  const text = marked.replace("|", "");
  const session = new FleetSession({ rules: [] });
  for (const [name, each] of Object.entries({ ...FILES, [path]: text })) session.open(name, each);
  session.update();
  const { span, items, commaAt } = completionsAt(session.fleet, path, text, marked.indexOf("|"));
  const before =
    commaAt === undefined
      ? text.slice(0, span.start)
      : `${text.slice(0, commaAt)},${text.slice(commaAt, span.start)}`;
  return items.map((item) => ({
    ...item,
    result: before + item.snippet + text.slice(span.end),
  }));
}

const labels = (path: string, marked: string): string[] => complete(path, marked).map(({ label }) => label);

describe("settings", () => {
  it.each([
    [
      "a/agent.hcl",
      `${CLIENT}gossip_|\nserver = false\n`,
      `${CLIENT}gossip_lan {\n\t$1\n}\nserver = false\n`,
    ],
    ["a/agent.hcl", `${CLIENT}ports {\n  se|\n}\n`, `${CLIENT}ports {\n  serf_lan = $1\n}\n`],
    ["a/agent.hcl", `${CLIENT}retry_j|ion = []\n`, `${CLIENT}retry_join = []\n`],
    ["a/agent.hcl", `${CLIENT}\r\n|\r\n`, `${CLIENT}\r\nencrypt = "$1"\r\n`],
    [
      "serf.json",
      '{\n  "rpc_addr": "a:1",\n  "enc|"\n}',
      '{\n  "rpc_addr": "a:1",\n  "encrypt_key": "$1"\n}',
    ],
    ["serf.json", '{\n  |\n  "rpc_addr": "a:1"\n}', '{\n  "discover": "$1",\n  "rpc_addr": "a:1"\n}'],
    ["a/agent.hcl", `${CLIENT}server = |`, `${CLIENT}server = true`],
    ["a/agent.hcl", `${CLIENT}log_level = "|"`, `${CLIENT}log_level = "warn"`],
    ["consul.d/tls.hcl", "tls {\n defaults {\n ca|\n }\n}", 'tls {\n defaults {\n ca_file = "$1"\n }\n}'],
    ["consul.json", '{"server": true,\n "da|"}', '{"server": true,\n "data_dir": "$1"}'],
    ["consul.json", '{"server": true\n "da|"}', '{"server": true,\n "data_dir": "$1"}'],
    ["consul.json", '{"retry_join": ["a"]\n |\n}', '{"retry_join": ["a"],\n "data_dir": "$1"\n}'],
    [
      "consul.json",
      '{"ports": {}\n |\n "server": true}',
      '{"ports": {},\n "data_dir": "$1",\n "server": true}',
    ],
    ["nomad.hcl", "server {\n en|\n}", "server {\n enabled = ${1|true,false|}\n}"],
    ["consul.d/new.hcl", "|", 'datacenter = "$1"'],
    [
      "n.hcl",
      "server {\n enabled = true\n server_join {\n |\n }\n}",
      'server {\n enabled = true\n server_join {\n retry_join = ["$1"]\n }\n}',
    ],
    ["loki.yaml", "memberlist:\n  clu|\nserver: {}\n", 'memberlist:\n  cluster_label: "$1"\nserver: {}\n'],
    [
      "values.yaml",
      "loki:\n  extraMemberlistConfig:\n    |\n",
      "loki:\n  extraMemberlistConfig:\n    bind_port: $1\n",
    ],
  ])("are completed in %s: %j", (path, marked, result) => {
    expect(complete(path, marked).map((item) => item.result)).toContain(result);
  });

  it("are those of the block, without the ones that it has", () => {
    expect(labels("a/agent.hcl", `${CLIENT}locality {\n region = "a"\n |\n}`)).toEqual(["zone"]);
  });

  it("don't include those that current versions refuse", () => {
    const offered = labels("a/agent.hcl", `${CLIENT}connect {\n |\n}`);
    expect(offered).toContain("ca_provider");
    expect(offered).not.toContain("enable_serverless_plugin");
  });

  it.each([
    ["a value", "a/agent.hcl", `${CLIENT}node_name = "we|"`],
    ["a value without quotes", "a/agent.hcl", `${CLIENT}retry_max = |`],
    ["a comment", "a/agent.hcl", `${CLIENT}# |`],
    ["a service", "a/agent.hcl", `${CLIENT}service {\n |\n}`],
    ["a job", "nomad/web.hcl", 'job "web" {\n}\n|'],
    ["another program's file", "consul/package.json", '{"name": "a",\n|\n}'],
    ["the rest of a ring's config", "loki.yaml", "memberlist:\n  bind_port: 1\n|"],
  ])("aren't offered in %s", (_, path, marked) => {
    expect(labels(path, marked)).toEqual([]);
  });
});

describe("a join list", () => {
  it.each(["[|]", '["10.|"]', '[\n  "|"\n]'])("offers its own datacenter's servers in %j", (list) => {
    const items = complete("hosts/c/consul.hcl", `${CLIENT}retry_join = ${list}\n`);
    expect(items.map(({ label }) => label)).toEqual(["10.1.0.1", "10.1.0.2:9301"]);
    expect(items[0]?.result).toMatch(/retry_join = \[\s*"10\.1\.0\.1"\s*\]\n$/);
  });

  it.each([
    ['["a" |]', '["a", "10.1.0.1"]'],
    ['[| "a"]', '["10.1.0.1", "a"]'],
  ])("gets its comma in %s", (list, result) => {
    const [item] = complete("hosts/c/consul.hcl", `${CLIENT}retry_join = ${list}\n`);
    expect(item?.result).toBe(`${CLIENT}retry_join = ${result}\n`);
  });

  it("offers no namesake's servers to a server that forms a cluster alone", () => {
    const alone = server("east", "10.9.0.1", "bootstrap_expect = 1\nretry_join = [|]");
    expect(labels("hosts/x/consul.hcl", alone)).toEqual(["10.9.0.1"]);
  });

  it("leaves out the servers that it has, and offers none for the WAN pool", () => {
    expect(labels("hosts/c/consul.hcl", `${CLIENT}retry_join = ["10.1.0.1", |]`)).toEqual(["10.1.0.2:9301"]);
    expect(labels("hosts/c/consul.hcl", `${CLIENT}retry_join_wan = [|]`)).toEqual([]);
  });
});

it("completes the flags of an agent that a Compose file starts", () => {
  const text = "services:\n  a:\n    image: hashicorp/consul\n    command: agent -server -retr\n";
  const { fleet } = createSession([["compose.yaml", text]], { rules: [] });
  const { span, items } = completionsAt(fleet, "compose.yaml", text, text.length - 1);
  expect(text.slice(span.start, span.end)).toBe("-retr");
  expect(items.map(({ snippet }) => snippet)).toContain("-retry-join=$1");
});
