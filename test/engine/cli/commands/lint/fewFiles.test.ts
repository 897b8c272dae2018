/** What one person with a few files is told. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { describe, expect, it, onTestFinished } from "vitest";
import { stripVTControlCharacters } from "node:util";
import { runLint } from "../../../../../engine/cli/commands/lint/lint.ts";
import { LINT_FORMATS } from "../../../../../engine/cli/options.ts";
import type { LintFinding } from "../../../../../engine/lint/finding.ts";
import { runInProcess } from "../../../../support/inProcess.ts";

type Files = Readonly<Record<string, string>>;

function workspace(files: Files): string {
  const root = mkdtempSync(path.join(tmpdir(), "lanekeeper-few-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), text);
  }
  return root;
}

async function found(files: Files, place = "."): Promise<string[]> {
  const { stdout } = await runInProcess(
    "lint",
    path.join(workspace(files), place),
    "--format=json",
    "--show=information",
  );
  const { findings } = JSON.parse(stdout) as { findings: LintFinding[] };
  return findings.map(
    (each) => `${each.severity} ${each.rule} ${path.posix.join(place, each.path)}:${each.line}`,
  );
}

async function printed(files: Files, isTTY = true): Promise<string> {
  const stdout = Object.assign(new PassThrough(), { isTTY, columns: 100 });
  await runLint(
    {
      places: [workspace(files)],
      format: "stylish",
      failOn: "error",
      show: "information",
      fix: false,
      resolve: false,
    },
    { stdin: new PassThrough(), stdout, stderr: stdout },
  );
  return stripVTControlCharacters(String(stdout.read()));
}

const KEY = Buffer.from("an invented key of 32 bytes, too").toString("base64");
const THREE = '["10.7.0.21", "10.7.0.22", "10.7.0.23"]';
const SERVER = "server = true\nbootstrap_expect = 3\n";
const ALONE = "server = true\nbootstrap_expect = 1\n";
const consul = (more = "", joins = THREE): string =>
  `datacenter = "quay"\ndata_dir = "/d"\nencrypt = "${KEY}"\nretry_join = ${joins}\n${more}`;
const nomad = (top: string, inServer = ""): string =>
  `${top}\nserver {\n${inServer}\nenabled = true\nencrypt = "${KEY}"\n}\nregion = "bay"\ndata_dir = "/d"\n`;
const chart = (more: string): string => `server: { replicas: 3 }\nglobal:\n  datacenter: quay\n${more}\n`;
const loki = (more: string): string => `loki:\n  auth_enabled: false\n${more}\nwrite: { replicas: 3 }\n`;
const ring = (joins: string, label = "logs", more = ""): string =>
  `schema_config: {}\nmemberlist:\n  cluster_label: ${label}\n  join_members: [${joins}]\n  ${more}\n`;
const threeFiles = (textOf: (number: number) => string): Files =>
  Object.fromEntries([1, 2, 3].map((number) => [`s${number}.hcl`, textOf(number)]));
const compose = (...joins: string[]): Files => ({
  "compose.yaml": joins.reduce(
    (text, join, at) =>
      `${text}  s${at + 1}:\n    image: hashicorp/consul\n    command: agent -server -bootstrap-expect=3 -datacenter=quay -encrypt=${KEY} -retry-join=${join}\n`,
    "services:\n",
  ),
});

describe.each(["consul.d", "mesh-test", "mesh-dev"])(
  "the folder %s, from above and by its name",
  (folder) => {
    it.each<[string, Files, string, string]>([
      [
        "is one server",
        {
          "consul.hcl": consul('retry_join_wan = ["10.9.0.1"]'),
          "server.hcl": `${SERVER}advertise_addr = "127.0.0.1"`,
        },
        "warning gossip-advertise-unreachable",
        "server.hcl:3",
      ],
      [
        "has a broken part",
        { "consul.hcl": consul(), "log.hcl": 'log_level = "INFO\n' },
        "error syntax",
        "log.hcl:1",
      ],
      [
        "has a staging copy",
        { "consul.hcl": consul(SERVER), "staging/consul.hcl": consul(SERVER) },
        "warning lan-join-other-environment",
        "staging/consul.hcl:4",
      ],
      [
        "has a copy with the environment in its name",
        { "consul.hcl": consul(SERVER), "consul-dev.hcl": consul(SERVER) },
        "warning lan-join-other-environment",
        "consul-dev.hcl:4",
      ],
      [
        "has the unit file that names it",
        {
          "consul.hcl": consul('retry_join_wan = ["10.9.0.1"]'),
          "consul.service": `[Service]\nExecStart=/usr/bin/consul agent -server -advertise=127.0.0.1 -config-dir=/etc/${folder}/\n`,
        },
        "warning gossip-advertise-unreachable",
        "consul.service:2",
      ],
    ])("%s", async (_, inside, what, where) => {
      const files = Object.fromEntries(
        Object.entries(inside).map(([name, text]) => [`${folder}/${name}`, text]),
      );
      for (const place of [".", folder])
        expect(await found(files, place)).toEqual([`${what} ${folder}/${where}`]);
    });
  },
);

it.each<[string, Files, ...string[]]>([
  [
    "one self-electing file for three servers",
    { "a.hcl": consul(ALONE) },
    "warning several-self-bootstrapping-servers a.hcl:6",
  ],
  [
    "a self-electing server that joins a name",
    { "a.hcl": consul(ALONE, '["quay.example.net"]') },
    "information several-self-bootstrapping-servers a.hcl:6",
  ],
  [
    "a key that a later file overrides",
    { "a.hcl": consul(SERVER).replace(KEY, ""), "z.hcl": `encrypt = "${KEY}"` },
  ],
  [
    "a copy of the only Nomad cluster",
    Object.fromEntries(
      ["a.hcl", "qa/a.hcl"].map((name) => [name, nomad("", `server_join { retry_join = ${THREE} }`)]),
    ),
    "error nomad-region-name-collision qa/a.hcl:3",
  ],
  ["a single server that joins itself", { "a.hcl": consul(ALONE, '["10.7.0.21"]') }],
  ["a first server, and a file for its peers", { "a.hcl": consul(ALONE), "b.hcl": consul("server = true") }],
  [
    "a copy with the environment in its name",
    { "consul.hcl": consul(SERVER), "consul-dev.hcl": consul(SERVER) },
    "warning lan-join-other-environment consul-dev.hcl:4",
  ],
  [
    "a base that an environment builds on",
    { "base/consul.hcl": consul(SERVER), "staging/consul.hcl": consul(SERVER) },
  ],
  ["clients outside their servers' folder", { "client.hcl": consul(), "prod/server.hcl": consul(SERVER) }],
  [
    "Nomad's join at the top",
    { "a.hcl": nomad(`retry_join = ${THREE}`) },
    "warning setting-ineffective a.hcl:1",
  ],
  [
    "a server's join in Nomad's client block",
    { "a.hcl": nomad(`client { servers = ${THREE} }`) },
    "warning setting-ineffective a.hcl:1",
  ],
  [
    "a join that Nomad 2.1 removes",
    { "a.hcl": nomad("", `retry_join = ${THREE}`) },
    "information setting-misspelt a.hcl:3",
  ],
  [
    "a secret without its key",
    { "values.yaml": chart("  gossipEncryption: { secretName: a }") },
    "warning gossip-encryption-missing values.yaml:4",
  ],
  ["a secret with its key", { "values.yaml": chart("  gossipEncryption: { secretName: a, secretKey: b }") }],
  [
    "a join that Consul's chart ignores",
    { "values.yaml": chart("  join: [a]\n  gossipEncryption: { autoGenerate: true }") },
    "warning setting-ineffective values.yaml:4",
  ],
  [
    "a label in a block that the chart ignores",
    { "values.yaml": loki("  memberlist: { cluster_label: a }") },
    "warning memberlist-label-missing values.yaml:3",
  ],
  [
    "a label outside any block",
    { "values.yaml": loki("  cluster_label: a") },
    "warning memberlist-label-missing values.yaml:3",
  ],
  [
    "a label where the chart reads it",
    { "values.yaml": loki("  structuredConfig: { memberlist: { cluster_label: a } }") },
  ],
  [
    "a chart with two rings",
    { "Chart.yaml": "dependencies:\n  - { name: lgtm-distributed, repository: grafana }\n" },
    "warning memberlist-label-missing Chart.yaml:2",
    "warning memberlist-label-missing Chart.yaml:2",
  ],
  [
    "an address that lacks a dot",
    { "a.hcl": consul("", '["10.7.021"]') },
    "error join-address-malformed a.hcl:4",
  ],
  [
    "one wrong port in a whole list",
    { "a.hcl": consul("", '["10.7.0.21:8500",\n"10.7.0.22:8500"]') },
    "error join-non-gossip-port a.hcl:4",
  ],
  [
    "a fixed name in the only file for three servers",
    { "a.hcl": consul(`${SERVER}node_name = "a"`) },
    "information duplicate-node-identity a.hcl:7",
  ],
  [
    "a fixed name beside the machine's address",
    { "a.hcl": consul(`${SERVER}node_name = "a"\nbind_addr = "10.7.0.21"`) },
  ],
  ["a fixed name in each server's file", threeFiles((n) => consul(`${SERVER}node_name = "s${n}"`))],
  [
    "two files with different keys",
    { "a.hcl": consul(SERVER), "b.hcl": consul().replace(KEY, `b${KEY.slice(1)}`) },
    "error encryption-inconsistent-in-datacenter a.hcl:3",
  ],
  [
    "two servers with one address",
    threeFiles((n) => consul(`${SERVER}node_name = "s${n}"\nadvertise_addr = "10.7.0.2${Math.min(n, 2)}"`)),
    "warning gossip-address-reused s3.hcl:8",
  ],
  [
    "one of three servers in another region",
    threeFiles((n) =>
      nomad("", `bootstrap_expect = 3\nserver_join { retry_join = ${THREE} }`).replace(
        "bay",
        n === 3 ? "bya" : "bay",
      ),
    ),
    "warning nomad-region-lacks-servers s3.hcl:8",
  ],
  [
    "a ring that joins the default gRPC port",
    { "a.yaml": ring("a:9095") },
    "error join-non-gossip-port a.yaml:4",
  ],
  ["a ring that gossips on that port", { "a.yaml": ring("a:9095", "logs", "bind_port: 9095") }],
  [
    "a ring that advertises loopback",
    { "a.yaml": ring("a, b", "logs", "advertise_addr: 127.0.0.1") },
    "warning gossip-advertise-unreachable a.yaml:5",
  ],
  ["a single member that advertises loopback", { "a.yaml": ring("a", "logs", "advertise_addr: 127.0.0.1") }],
  [
    "clients that miss the servers' port",
    { "a.hcl": consul(`${SERVER}ports { serf_lan = 9301 }`), "b.hcl": consul() },
    "warning join-cannot-work b.hcl:4",
  ],
  [
    "one label in two spellings",
    { "a.yaml": ring("a"), "b.yaml": ring("a", "Logs") },
    "warning memberlist-cannot-form b.yaml:3",
  ],
  [
    "two labels for one join address",
    { "a.yaml": ring("a"), "b.yaml": ring("a", "audit") },
    "information memberlist-cannot-form b.yaml:3",
  ],
])("%s", async (_, files, ...findings) => {
  expect(await found(files)).toEqual(findings);
});

it.each(["\tcommonConfig: {}", "  memberlistConfig:\n    cluster_label:\u00a0logs"])(
  "broken YAML is named: %j",
  async (lines) => {
    expect(await found({ "values.yaml": loki(lines) })).toContainEqual(
      expect.stringMatching(/^error syntax/),
    );
  },
);

it.each([
  ["one folder", "logs", "error"],
  ["two folders", "metrics", "information"],
])("a service and pods without a namespace, in %s", async (_, folder, severity) => {
  const pods = (name: string): string =>
    `apiVersion: apps/v1\nkind: StatefulSet\nmetadata: { name: ${name} }\nspec:\n  template:\n    metadata: { labels: { ring: a } }\n    spec: { containers: [{ image: grafana/${name} }] }\n`;
  const files = {
    "logs/service.yaml":
      "apiVersion: v1\nkind: Service\nmetadata: { name: memberlist }\nspec: { clusterIP: None, selector: { ring: a } }\n",
    "logs/loki.yaml": pods("loki"),
    [`${folder}/mimir.yaml`]: pods("mimir"),
  };
  expect(await found(files)).toEqual([
    `${severity} memberlist-service-selects-other-system logs/service.yaml:4`,
  ]);
});

it.each<[string, Files]>([
  ["servers without a join", { "a.hcl": consul(SERVER, "[]") }],
  ["servers that join only themselves", { "a.hcl": consul(SERVER, '["127.0.0.1"]') }],
  [
    "servers that each join their own address",
    threeFiles((n) => consul(`${SERVER}bind_addr = "10.7.0.2${n}"`, `["10.7.0.2${n}"]`)),
  ],
  ["containers of which one joins a mistyped name", compose("s1", "s1", "s-1")],
])("%s get no all-clear", async (_, files) => {
  expect(await printed(files)).toContain("can't tell");
});

it.each<[string, Files]>([
  ["servers", threeFiles((n) => consul(`${SERVER}bind_addr = "10.7.0.2${n}"`, '["10.7.0.21"]'))],
  ["containers", compose("s1", "s1", "s1")],
])("%s that all join the first one get an all-clear", async (_, files) => {
  expect(await printed(files)).toContain("nothing found");
});

it.each(LINT_FORMATS)("--format %s shows nothing after a secret's name in a query", async (format) => {
  const queries = ["token=/hush", "token=$HUSH", "token=a&hush", "token_file=/a&token=./hush"];
  const root = workspace({
    "a.hcl": consul("", JSON.stringify([...queries, "token=a hush"].map((query) => `quay?${query}`))),
    "b.hcl": consul("", JSON.stringify(["10.7.0.21:8500", ...queries.map((query) => `quay?${query}`)])),
  });

  const { stdout, stderr } = await runInProcess("lint", root, `--format=${format}`, "--fix", "--dry-run");
  expect(stdout).toContain("has a query");
  expect(stdout + stderr).toContain("+retry_join");
  expect(stdout + stderr).not.toMatch(/hush/i);
});

describe("the source line", () => {
  it("is marked on a terminal, and left out of a pipe", async () => {
    const files = { "a.hcl": consul("", '["10.7.0.21:8500"]').replaceAll("\n", "\r\n\t") };
    expect(await printed(files)).toMatch(/\| retry_join = \["10\.7\.0\.21:8500"\]\n +\| {16}\^{14}\n/);
    expect(await printed(files, false)).not.toContain("retry_join =");
  });

  it("is cut around the place if it is long", async () => {
    const text = await printed({ "a.hcl": consul("", `[${'"10.7.0.1", '.repeat(30)}"10.7.0.21:8500"]`) });
    const [line = "", marks = ""] = text.split("\n").filter((row) => row.includes("| "));
    expect(line.length).toBeLessThanOrEqual(100);
    expect(line.slice(marks.indexOf("^"), marks.length)).toBe("10.7.0.21:8500");
  });

  it.each([
    'encrypt = "hush"',
    'encrypt "hush hush',
    'encrpyt = "hush4a2V5IG9mIDMyIGJ5dG"',
    'acl { tokens { agent = "hush" hush" } }',
    'start_join = ["https://token-addr:8500/?token=hush"]',
    'start_join = ["quay.example.net?token=a:hush,hush"]',
  ])("shows no secret of %s", async (line) => {
    const text = await printed({ "consul.hcl": consul(`${line}\n`) });
    expect(text).toMatch(/5:\d+ +error/);
    expect(text).not.toContain("hush");
  });
});
