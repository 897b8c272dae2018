import { expect, it } from "vitest";
import { parse } from "yaml";
import { applyFixes } from "../../../../engine/lint/fixes/edits.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { alternativesOf, FixVerifier } from "../../../../engine/lint/fixes/verifyFixes.ts";
import { createSession } from "../../../../engine/lint/session.ts";

/** The text of the file after the fixes of that rule that hold. `offer` 1 takes the second fix of each. */
function fixed(
  code: string,
  files: Readonly<Record<string, string>>,
  path: string,
  offer = 0,
): string | undefined {
  const session = createSession(Object.entries(files), { rules: RULES });
  const found = session
    .findings()
    .filter((finding) => finding.code === code)
    .flatMap((finding) => alternativesOf(finding)[offer] ?? []);
  const fixes = new FixVerifier(session, (_, findings) => findings)
    .together(found)
    .flatMap(({ fix }) => (fix === undefined ? [] : [fix]));
  return applyFixes(fixes, (name) => files[name]).texts.get(path);
}

const dc1 = 'datacenter = "dc1"\nserver = true\nbind_addr = "10.1.0.10"\n';

it("a server's foreign seed moves to the WAN list, and the comments stay", () => {
  const text = `datacenter = "dc2"
server = true
# the seeds of this datacenter
retry_join = [
  "10.2.0.11", # the first
  "10.1.0.10",
]
`;
  expect(fixed("GM101", { "1.hcl": dc1, "2.hcl": text }, "2.hcl", 1)).toBe(`datacenter = "dc2"
server = true
# the seeds of this datacenter
retry_join_wan = ["10.1.0.10"]
retry_join = [
  "10.2.0.11", # the first
]
`);
});

it.each([
  [
    "1.hcl",
    '  datacenter = "dc2"\n  server = true\n  retry_join = [\n    "10.1.0.10"\n  ]\n',
    '  datacenter = "dc2"\n  server = true\n  retry_join_wan = [\n    "10.1.0.10"\n  ]\n',
  ],
  [
    "1.json",
    '{\n  "datacenter": "dc2",\n  "server": true,\n  "retry_join": ["10.1.0.10"]\n}\n',
    '{\n  "datacenter": "dc2",\n  "server": true,\n  "retry_join_wan": ["10.1.0.10"]\n}\n',
  ],
])("%s: the only seed moves with its list", (path, before, after) => {
  expect(fixed("GM101", { "0.hcl": dc1, [path]: before }, path, 1)).toBe(after);
});

it("a seed that moves to the WAN list loses the LAN port", () => {
  const text = 'datacenter = "dc2"\nserver = true\nretry_join = ["10.1.0.10:8301"]\n';
  expect(fixed("GM101", { "1.hcl": dc1, "2.hcl": text }, "2.hcl", 1)).toContain(
    'retry_join_wan = ["10.1.0.10"]',
  );
});

it("it joins the WAN list that is there", () => {
  const text =
    'datacenter = "dc2"\nserver = true\nretry_join = ["10.1.0.10", "10.2.0.11"]\nretry_join_wan = ["10.3.0.1"]\n';
  expect(fixed("GM101", { "1.hcl": dc1, "2.hcl": text }, "2.hcl", 1)).toBe(
    'datacenter = "dc2"\nserver = true\nretry_join = ["10.2.0.11"]\nretry_join_wan = ["10.1.0.10", "10.3.0.1"]\n',
  );
});

it("a client's foreign seed goes, in JSON with its comma", () => {
  const text =
    '{\n  "datacenter": "dc2",\n  "server": false,\n  "retry_join": ["10.2.0.11", "10.1.0.10"]\n}\n';
  expect(fixed("GM101", { "1.hcl": dc1, "2.json": text }, "2.json")).toBe(
    '{\n  "datacenter": "dc2",\n  "server": false,\n  "retry_join": ["10.2.0.11"]\n}\n',
  );
});

it("a flag and a command say -wan", () => {
  const text = "consul agent -server -datacenter=dc2 -retry-join=10.1.0.10\nconsul join 10.1.0.10\n";
  expect(fixed("GM101", { "1.hcl": dc1, "2.sh": text }, "2.sh", 1)).toBe(
    "consul agent -server -datacenter=dc2 -retry-join-wan=10.1.0.10\nconsul join -wan 10.1.0.10\n",
  );
});

it.each([
  [
    "GM203",
    'server = false\nretry_join_wan = [\n  "10.1.0.9",\n] # why?\nlog_level = "INFO"',
    'server = false\nlog_level = "INFO"',
  ],
  ["GM211", 'retry_join = ["[fd00::1]:8500"] # http', 'retry_join = ["[fd00::1]:8301"] # http'],
  ["GM212", 'retry_join = ["a:", "b,c"]', 'retry_join = ["a", "b", "c"]'],
  ["GM212", 'retry_join = "a1 b1"', 'retry_join = ["a1", "b1"]'],
  ["GM304", 'node_name = "web.dc9"', 'node_name = "web-dc9"'],
  [
    "GM405",
    'encrypt = "{{ key }}"\nencrypt_verify_incoming = false # later\nserver = true',
    'encrypt = "{{ key }}"\nserver = true',
  ],
])("%s: %s becomes %s", (code, before, after) => {
  const head = 'datacenter = "dc1"\n';
  expect(fixed(code, { "a.hcl": `${head}${before}\n` }, "a.hcl")).toBe(`${head}${after}\n`);
});

it("a port of the other pool is put right where the address is known to be in the right list", () => {
  const own = 'datacenter = "dc1"\nretry_join = ["10.1.0.10:8302"]\n';
  expect(fixed("GM201", { "1.hcl": dc1, "2.hcl": own }, "2.hcl")).toBe(own.replace("8302", "8301"));
  const other = 'datacenter = "dc2"\nserver = true\nretry_join_wan = ["10.1.0.10:8301"]\n';
  expect(fixed("GM202", { "1.hcl": dc1, "2.hcl": other }, "2.hcl")).toBe(other.replace("8301", "8302"));
  expect(fixed("GM201", { "1.hcl": dc1, "2.hcl": own.replace("dc1", "dc2") }, "2.hcl")).toBeUndefined();
});

it("where nobody knows whose address it is, the author chooses what it is", () => {
  const text = 'datacenter = "dc1"\nserver = true\nretry_join = ["10.1.0.9", "10.2.0.9:8302"]\n';
  const session = createSession([["a.hcl", text]], { rules: RULES });
  const found = session.findings().filter(({ code }) => code === "GM201");
  expect(found.map(({ fix }) => fix)).toEqual([undefined]);
  const proven = new FixVerifier(session, (_, findings) => findings).each(found.flatMap(alternativesOf));
  const texts = [...proven].map(({ fix }) => applyFixes([fix], () => text).texts.get("a.hcl"));
  expect(texts).toEqual([
    text.replace("8302", "8301"),
    text.replace(
      'retry_join = ["10.1.0.9", "10.2.0.9:8302"]',
      'retry_join_wan = ["10.2.0.9"]\nretry_join = ["10.1.0.9"]',
    ),
  ]);
});

it("a target without a WAN pool is not joined at port -1", () => {
  const target = `${dc1}ports { serf_wan = -1 }\n`;
  const text = 'datacenter = "dc2"\nserver = true\nretry_join_wan = ["10.1.0.10:8300"]\n';
  expect(fixed("GM211", { "1.hcl": target, "2.hcl": text }, "2.hcl")).toBe(text.replace("8300", "8302"));
});

it("JSON in a variable of a Compose file stays whole", () => {
  const compose = (variable: string): string => `services:
  b:
    image: consul
    command: agent
    environment:
      CONSUL_LOCAL_CONFIG: ${variable}
`;
  const config = (name: string): string => `{"${name}":"dc2","server":true}`;
  const plain = (name: string): string => compose(`'${config(name)}'`);
  expect(fixed("GM308", { "a.yaml": plain("datacentre") }, "a.yaml")).toBe(plain("datacenter"));
  const misplaced = compose(JSON.stringify('{"datacenter":"dc2","probe_interval":"2s"}'));
  expect(fixed("GM308", { "a.yaml": misplaced }, "a.yaml")).toBeUndefined();
});

it("a name is lower-cased in its own quotes", () => {
  const text = '{"datacenter": "DC1", "retry_join": ["10.0.0.1"]}\n';
  expect(fixed("GM301", { "a.json": text }, "a.json")).toBe(
    '{"datacenter": "dc1", "retry_join": ["10.0.0.1"]}\n',
  );
});

it("a running ring gets its label in three rounds, each of which is the fix that is offered next", () => {
  const loki = (...settings: string[]): string =>
    `schema_config: {}\nmemberlist:\n${settings.map((each) => `  ${each}\n`).join("")}  join_members: [loki-memberlist]\n`;
  const off = "cluster_label_verification_disabled";
  const next = (code: string, text: string | undefined): string | undefined =>
    fixed(code, { "loki.yaml": text ?? "" }, "loki.yaml");
  const first = next("GM1001", loki());
  expect(first).toBe(loki("rejoin_interval: 20s", `${off}: true`));
  expect(next("GM1003", first)).toBeUndefined();
  const second = next("GM1001", first);
  expect(second).toBe(loki("rejoin_interval: 20s", `${off}: true`, "cluster_label: loki"));
  expect(next("GM1003", second)).toBe(loki("rejoin_interval: 20s", `${off}: false`, "cluster_label: loki"));
  expect(next("GM1001", loki("rejoin_interval: 0s", `${off}: false`))).toBe(first);
  expect(next("GM1001", loki("rejoin_interval: 1m"))).toBe(loki("rejoin_interval: 1m", `${off}: true`));
});

it("a label that is made of a folder's name is what YAML reads, and another one for each folder", () => {
  const off = "cluster_label_verification_disabled: true";
  const text = `memberlist:\n  ${off}\n  join_members: [loki-memberlist]\n`;
  const folders = ["hall #1", "hall #2", "hall: north"];
  const files = Object.fromEntries(folders.map((folder) => [`environments/${folder}/loki.yaml`, text]));
  const labels = Object.keys(files).map((path): unknown => parse(fixed("GM1001", files, path) ?? ""));
  expect(new Set(labels.map((written) => JSON.stringify(written))).size).toBe(3);
  expect(JSON.stringify(labels)).toContain("north");
});

it("no server of several gets a key that its neighbours don't have", () => {
  const keys = [
    "jRxaLZfOHp9F40LDa7FJkgcwPeYiVCZ/9Z949fxF+xE=",
    "iPy6McPcSPH2VvrZNj/Zj6PfMyOaRIlXpTPe0T8HGC8=",
  ];
  const server = (dc: string, ip: string, key = ""): string =>
    `datacenter = "${dc}"\nserver = true\nbind_addr = "${ip}"\nencrypt = "${key}"\n`;
  const files = {
    "1.hcl": server("dc1", "10.1.0.10", keys[0]),
    "2.hcl": `${server("dc2", "10.2.0.10", keys[1])}retry_join_wan = ["10.1.0.10"]\n`,
    "3.hcl": `${server("dc2", "10.2.0.11", keys[1])}retry_join = ["10.2.0.10"]\n`,
  };
  expect(fixed("GM404", files, "2.hcl")).toBeUndefined();
});

it("a key under Serf's name gets Consul's", () => {
  const key = "LfS0OlMy/2cmoU3bP+6oKVCQrAH8KRtdhXVnDHfmTKU=";
  const text = `datacenter = "dc1"\ndata_dir = "/x"\nencrypt_key = "${key}"\n`;
  expect(fixed("GM406", { "a.hcl": text }, "a.hcl")).toBe(
    `datacenter = "dc1"\ndata_dir = "/x"\nencrypt = "${key}"\n`,
  );
});

it("a name is not put right where the setting of that name is there already", () => {
  const misspelt = 'datacentre = "dc2"\nretry_join = ["10.1.0.10"]\n';
  expect(fixed("GM308", { "a.hcl": misspelt }, "a.hcl")).toBe(misspelt.replace("centre", "center"));
  expect(fixed("GM308", { "a.hcl": `datacenter = "dc1"\n${misspelt}` }, "a.hcl")).toBeUndefined();
  const beside = { "a.hcl": misspelt, "b.hcl": 'datacenter = "dc1"\n' };
  expect(fixed("GM308", beside, "a.hcl")).toBeUndefined();
});

it("a port is put right without asking only where the right one is known", () => {
  const isSafe = (more: string): boolean | undefined => {
    const text = `datacenter = "dc1"\n${more}retry_join = ["10.1.0.10:8500"]\n`;
    return createSession([["a.hcl", text]], { rules: RULES }).findings()[0]?.fix?.isSafe;
  };
  expect([isSafe(""), isSafe("ports { serf_lan = 8311 }\n")]).toEqual([true, false]);
});

it.each([
  [
    "a URL's port is none for gossip",
    "GM212",
    'retry_join = ["http://10.1.0.9:8500"]',
    'retry_join = ["10.1.0.9"]',
  ],
  ["one that is stays", "GM212", 'retry_join = ["http://10.1.0.9:8301"]', 'retry_join = ["10.1.0.9:8301"]'],
])("%s", (_, code, before, after) => {
  const head = 'datacenter = "dc1"\n';
  expect(fixed(code, { "a.hcl": `${head}${before}\n` }, "a.hcl")).toBe(`${head}${after}\n`);
});

it.each([
  ["GM101", "2.hcl", 'datacenter = "dc2"\nserver = true\nretry_join = ["10.2.0.1", "10.1.0.10"]\n'],
  ["GM106", "staging/2.hcl", 'datacenter = "dc1"\nserver = false\nretry_join = ["10.2.0.1", "10.1.0.10"]\n'],
  ["GM803", "serf.json", '{"rpc_addr": "a:1", "retry_join": ["10.2.0.1", "10.1.0.10:8301"]}'],
  ["GM1004", "loki.yaml", 'memberlist:\n  join_members: ["10.2.0.1", "tempo-gossip-ring"]\n'],
])("%s: a wrong join is first offered to be removed, but never automatically", (code, path, text) => {
  const files = { [code === "GM106" ? "prod/1.hcl" : "1.hcl"]: dc1, [path]: text };
  expect(fixed(code, files, path)).toBe(text.replace(/, "[^"]*"\]/, "]"));
  const findings = createSession(Object.entries(files), { rules: RULES }).findings();
  expect(findings.find((finding) => finding.code === code)?.fix?.isSafe).toBe(false);
});

it("a server expects as many as the others do", () => {
  const server = (name: number, count: number): string =>
    `datacenter = "dc1"\nnode_name = "s${name}"\nserver = true\nbootstrap_expect = ${count}\n`;
  const files = {
    "1.hcl": server(1, 1),
    "2.hcl": server(2, 1),
    "3.hcl": server(3, 5),
    "4.hcl": server(4, 5),
  };
  expect(fixed("GM306", files, "1.hcl")).toBe(server(1, 5));
});

it("braces for the agent are written only where no template engine reads them first", () => {
  const text = 'datacenter = "dc1"\nadvertise_addr = "127.0.0.1"\nretry_join = ["10.1.0.9"]\n';
  expect(fixed("GM605", { "a.hcl": text }, "a.hcl")).toBe(text.replace("127.0.0.1", "{{ GetPrivateIP }}"));
  expect(fixed("GM605", { "a.hcl.j2": text }, "a.hcl.j2")).toBeUndefined();
});

it("no fix writes a placeholder, with which the agent wouldn't start", () => {
  const text = 'data_dir = "/x"\nserver = true\nretry_join = ["10.1.0.9"]\n';
  const findings = [text, `datacenter = "osl"\n${text}`].flatMap((each) =>
    createSession([["a.hcl", each]], { rules: RULES }).findings(),
  );
  expect(findings.map(({ code }) => code)).toEqual(expect.arrayContaining(["GM103", "GM401"]));
  expect(findings.flatMap(alternativesOf).flatMap(({ fix }) => fix ?? [])).toEqual([]);
});
