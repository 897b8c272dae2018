import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { COLLECT_SCRIPT } from "../../../engine/cli/commands/collect.ts";
import { gapsOf } from "../../../engine/lint/coverage.ts";
import { renderAdvice } from "../../../engine/lint/report/renderAdvice.ts";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { createSession } from "../../../engine/lint/session.ts";
import { rehearse } from "../../../engine/simulate/rehearse/rehearse.ts";
import { verdict } from "../../../engine/simulate/rehearse/report.ts";

function check(files: Record<string, string>) {
  const session = createSession(Object.entries(files), { rules: RULES });
  const { fleet } = session;
  const coverage = session.coverage();
  return {
    joins: coverage.joinCount,
    gaps: gapsOf(coverage).map(({ at }) => fleet.describe(at)),
    advice: renderAdvice(coverage, fleet, "lint").join("\n"),
    isClear: verdict(rehearse(session)).includes("No pools merge"),
    agents: fleet.agents.map(({ home }) => home.path),
  };
}

const consul = (joins: string): string => `datacenter = "osl"\ndata_dir = "/d"\nretry_join = [${joins}]\n`;
const LOKI = `apiVersion: v1
kind: ConfigMap
metadata: { name: loki }
data:
  loki.yaml: |
    memberlist:
      cluster_label: logs
      join_members: [loki-memberlist]
`;
const OVERLAY = "namespace: logs\nresources: [../../base]\n";
const BASE = { "base/loki.yaml": LOKI, "base/kustomization.yaml": "resources: [loki.yaml]\n" };

it("is clear only if every join is worked out", () => {
  expect(check({ "a.hcl": consul('"10.1.0.1", "10.1.0.2"') })).toMatchObject({
    joins: 2,
    gaps: [],
    isClear: true,
  });
  expect(check({ "a.hcl": consul('"10.1.0.1", "${seed}"') })).toMatchObject({
    joins: 2,
    gaps: ["a.hcl:3"],
    isClear: false,
  });
});

describe("two clusters called osl, whose join lists have a retired server", () => {
  /** Servers 10.1.0.1 to 3 in red/, and 10.2.0.1 to 3 in blue/. A join of `1.9` is 10.1.0.9. */
  function fleet(red: string, blue: string): Record<string, string> {
    const files = Object.entries({ red, blue }).flatMap(([folder, joins], side) =>
      [1, 2, 3].map((number) => [
        `${folder}/${folder}-${number}.hcl`,
        `${consul(joins.replaceAll(/(\d)\.(\d)/g, '"10.$1.0.$2"'))}server = true\nbootstrap_expect = 3\nbind_addr = "10.${side + 1}.0.${number}"\n`,
      ]),
    );
    return Object.fromEntries(files) as Record<string, string>;
  }

  it.each([
    ["one joins the other", "1.1, 1.2, 1.9", "2.1, 2.2, 2.9, 1.1"],
    ["each joins the other", "1.1, 1.2, 1.9, 2.1", "2.1, 2.2, 2.9, 1.1"],
    ["only one of their servers is still listed", "1.1, 1.8, 1.9", "2.1, 2.8, 2.9, 1.1"],
  ])("merge if %s", (_, red, blue) => {
    const session = createSession(Object.entries(fleet(red, blue)), { rules: RULES });
    expect(session.findings().map(({ rule }) => rule)).toContain("lan-join-second-cluster");
    expect(verdict(rehearse(session))).toBe("2 pools merge into one.");
  });

  it("get no all-clear, since that address may be the other's", () => {
    expect(check(fleet("1.1, 1.2, 1.3", "2.1, 2.2, 2.3"))).toMatchObject({ gaps: [], isClear: true });
    expect(check(fleet("1.1, 1.2, 1.3", "2.1, 2.2, 2.3, 1.9"))).toMatchObject({
      gaps: ["blue/blue-1.hcl:3", "blue/blue-2.hcl:3", "blue/blue-3.hcl:3"],
      isClear: false,
    });
  });
});

it("isn't clear about a template that gives clusters of any name one join list", () => {
  const template = (joins: string): string => consul(joins).replace("osl", "${site}");
  expect(check({ "a.hcl": template('"10.1.0.1"') })).toMatchObject({ gaps: ["a.hcl:3"], isClear: false });
  expect(check({ "a.hcl": template('"${seed}"') }).gaps).toEqual(["a.hcl:3"]);
});

it.each([
  [`lineinfile: { path: /etc/consul.d/a.hcl, line: 'retry_join = ["10.2.0.1"]' }`, ["site.yml:3"]],
  [`lineinfile: dest=/etc/consul.d/a.hcl line='retry_join = {{ seeds }}'`, ["site.yml:3"]],
  [`ansible.builtin.replace: { path: a.hcl, regexp: '(retry_join = ).*', replace: '\\1[]' }`, ["site.yml:3"]],
  [`lineinfile: { path: /etc/consul.d/a.hcl, line: 'log_level = "info"' }`, []],
])("isn't clear about a task that edits a join: %s", (task, gaps) => {
  const files = { "a.hcl": consul('"10.1.0.1"'), "site.yml": `- hosts: all\n  tasks:\n    - ${task}\n` };
  expect([...new Set(check(files).gaps)]).toEqual(gaps);
});

it.each([
  ["add.sh", `echo 'retry_join = ["10.2.0.1"]' >> /etc/consul.d/b.hcl`],
  ["more.sh", `echo '{ "log_level": "info", "retry_join": ["10.2.0.1"] }' >> /etc/consul.d/b.json`],
  ["add.sls", `/etc/consul.d/b.hcl: { file.append: [{ text: 'retry_join = ["10.2.0.1"]' }] }`],
  ["add.pp", `file_line { "join": path => "/etc/consul.d/b.hcl", line => 'retry_join = ["10.2.0.1"]' }`],
])("isn't clear about a join that %s adds to an unknown agent", (path, text) => {
  expect(check({ "osl/a.hcl": consul('"10.1.0.1"'), [path]: `${text}\n` }).gaps).toEqual([`${path}:1`]);
});

it("names a join list that a Secret holds in base64, and no other Secret", () => {
  const withSecret = (text: string): Record<string, string> => ({
    "loki.yaml": LOKI,
    "secret.yaml": `apiVersion: v1\nkind: Secret\ndata:\n  file: ${btoa(text)}\n`,
  });
  expect(check(withSecret("memberlist:\n  join_members: [loki-memberlist.prod]\n")).gaps).toEqual([
    "secret.yaml:4",
  ]);
  expect(check(withSecret("a password that is long enough")).gaps).toEqual([]);
});

it.each([
  ["consul.service", "[Service]\nExecStart=/usr/bin/consul agent -config-dir=/etc/consul.d\n", 2, /^$/],
  ["stack/boot.py", '# retry_join = []\nsettings = {"retry_join": seeds(stage)}\n', 2, /^$/],
  ["infra/index.ts", "const config = { retryJoin: [seed] };\n", 1, /^$/],
  ["envs/logs/main.jsonnet", "(import 'loki/loki.libsonnet') + {}\n", 1, /-redirect envs\/logs\)/],
  [
    "chart/templates/map.yaml",
    LOKI.replace("[loki-memberlist]", '["{{ .Values.seed }}"]'),
    8,
    /helm template chart\)/,
  ],
])("names %s, and the command that renders it, if there is one", (path, text, line, command) => {
  expect(check({ [path]: text })).toMatchObject({
    gaps: [`${path}:${line}`],
    advice: expect.stringMatching(command),
    isClear: false,
  });
});

it("names what follows the first object in JSON", () => {
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: [] });
  expect(check({ "all.json": `${list}\n${list}\n` }).gaps).toEqual(["all.json:2"]);
});

it("leaves out tests and the libraries of others", () => {
  const code = 'settings = {"retry_join": []}\n';
  expect(
    check({ "tests/boot.py": code, "vendor/a/b.libsonnet": "import 'loki/loki.libsonnet'" }).gaps,
  ).toEqual([]);
});

it("names the overlays on an agent's base, and builds them in one command", () => {
  const overlays = { "overlays/a/kustomization.yaml": OVERLAY, "overlays/b/kustomization.yaml": OVERLAY };
  const other = { "web/kustomization.yaml": "namespace: web\nresources: [web.yaml]\n" };
  expect(check({ ...BASE, ...overlays, ...other })).toMatchObject({
    gaps: Object.keys(overlays).map((path) => `${path}:1`),
    advice: expect.stringContaining("lint <(kustomize build overlays/a) <(kustomize build overlays/b)"),
  });
});

it("counts a base only while some overlay leaves its ring as it is", () => {
  const patched = { ...BASE, "overlays/a/kustomization.yaml": OVERLAY, "overlays/a/patch.yaml": LOKI };
  expect(check(patched).agents).toEqual(["overlays/a/patch.yaml"]);
  expect(check({ ...patched, "overlays/b/kustomization.yaml": OVERLAY }).agents).toContain("base/loki.yaml");
});

const ALERTMANAGER = "apiVersion: monitoring.coreos.com/v1\nkind: Alertmanager\nspec:\n  replicas: 2\n";

it.each([
  ["a.yaml", `${ALERTMANAGER}  additionalPeers:\n    {{- toYaml .Values.peers | nindent 4 }}\n`, 5],
  [
    "b.yaml",
    `${ALERTMANAGER}  {{- with .Values.peers }}\n  additionalPeers:\n    {{- toYaml . }}\n  {{- end }}\n`,
    6,
  ],
  ["c.yaml", `${ALERTMANAGER}  {{- include "more" . | nindent 2 }}\n`, 4],
  [
    "values.yaml.j2",
    "global:\n  datacenter: osl\nserver:\n  replicas: 3\nconnectInject: {}\n{{ more }}\n",
    3,
  ],
  ["consul.hcl.tftpl", `${consul('"10.1.0.1"')}\${more}\n`, 3],
  ["app.yaml", "route: paging-((STAGE))\ncommand: alertmanager --cluster.peer=paging.example.net:9094\n", 2],
])("gives the template %s no all-clear", (path, text, line) => {
  expect(check({ [path]: text })).toMatchObject({ gaps: [`${path}:${line}`], isClear: false });
});

it("doesn't take the tags of an alert in rendered output for a template", () => {
  const text = `---\n# Source: logs/templates/map.yaml\n${LOKI}  alert: "{{ $labels.job }} is down"\n`;
  expect(check({ "stdin.yaml": text }).gaps).toEqual([]);
  expect(check({ "templates/map.yaml": text }).gaps).toHaveLength(1);
});

it("doesn't take an address that the agent looks up itself for a template", () => {
  expect(check({ "a.hcl": `${consul('"10.1.0.1"')}bind_addr = "{{ GetPrivateIP }}"\n` }).gaps).toEqual([]);
});

it.each([
  'scrape_configs:\n  - consul_sd_configs:\n      - { server: "${API}", datacenter: osl }\n',
  "discovery:\n  consul:\n    server: catalog.example.net:8500\n    datacenter: osl\n",
])("sees no agent in a client of the API: %j", (text) => {
  expect(check({ "a.yaml": text })).toMatchObject({ agents: [], gaps: [] });
});

it("leaves out downloaded charts, and the samples of a published one", () => {
  const { agents } = check({
    "logs/Chart.yaml": "dependencies:\n  - { name: store, repository: https://charts.example.net }\n",
    "logs/charts/store/templates/map.yaml": LOKI,
    "logs/charts/own/templates/map.yaml": LOKI,
    "logs/ci/map.yaml": LOKI,
    "copy/Chart.yaml": "home: https://example.net\n",
    "copy/ci/map.yaml": LOKI,
  });
  expect(agents).toEqual(["logs/charts/own/templates/map.yaml", "logs/ci/map.yaml"]);
});

it("names a container's command that looks like an agent's, but couldn't be read", () => {
  const gapsWith = (command: string): string[] =>
    check({ "compose.yaml": `services:\n  a:\n    build: a\n    command: ${command}\n` }).gaps;
  expect(gapsWith("agent -server oops -datacenter=osl")).toEqual(["compose.yaml:4"]);
  expect(gapsWith("agent -server -datacenter=osl -retry-join=10.1.0.1")).toEqual([]);
  expect(gapsWith("agent run -config=/etc/vault.hcl")).toEqual([]);
});

it.each([
  ["cure.sh", readFileSync("test/fixtures/stored/v1/short-cure/cure.sh", "utf8")],
  ["rules.sh", readFileSync("test/fixtures/stored/v1/runbook/rules.sh", "utf8")],
  ["collect.sh", COLLECT_SCRIPT],
])("Lanekeeper's own %s changes no answer", (name, text) => {
  const files = { "agent.hcl": consul('"10.0.0.1"') };
  expect(check({ ...files, [`unmix/${name}`]: text })).toEqual(check(files));
});
