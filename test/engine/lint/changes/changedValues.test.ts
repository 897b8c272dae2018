import { describe, expect, it } from "vitest";
import { ChangedValues } from "../../../../engine/lint/changes/changedValues.ts";
import type { LintFinding } from "../../../../engine/lint/finding.ts";
import { applyEdits } from "../../../../engine/lint/fixes/edits.ts";
import { SourceText } from "../../../../engine/lint/model/source.ts";

type Files = Readonly<Record<string, string>>;

/** The files have `«before→after»` at each edit. */
function versions(files: Files, side: "$1" | "$2"): [string, string][] {
  return Object.entries(files).map(([path, text]) => [path, text.replace(/«(.*?)→(.*?)»/gs, side)]);
}

function find(files: Files): LintFinding[] {
  const sources = versions(files, "$2").map(([path, text]) => new SourceText(path, text));
  return new ChangedValues(new Map(versions(files, "$1"))).find(sources);
}

const JOIN = { "boot.sh.tftpl": 'retry_join = ["provider=aws tag_key=mesh tag_value=${fleet}"]\n' };
const twice = (path: string, text: string): Files => ({
  [path.replace("ENV", "prod")]: text.replace("VALUE", "blue"),
  [path.replace("ENV", "staging")]: text.replace("VALUE", "«green→blue»"),
});

const CAUGHT: Record<string, Files> = {
  "a variable file": { ...JOIN, ...twice("ENV.tfvars", 'size = 3\nfleet = "VALUE"\n') },
  "a variable's default": {
    ...JOIN,
    ...twice("ENV/vars.tf", 'variable "fleet" {\n  default = "VALUE"\n}\n'),
  },
  "a module's name": {
    "mesh/main.tf": 'locals {\n  retry_join = ["${var.name}.example.net"]\n}\n',
    ...twice("ENV/main.tf", 'module "mesh" {\n  name = "VALUE"\n}\n'),
  },
  "a map on one line": {
    ...JOIN,
    "main.tf":
      'locals {\n  pools = { prod = "blue", staging = "«green→blue»" }\n  fleet = local.pools[terraform.workspace]\n}\n',
  },
  "a condition on one line": {
    ...JOIN,
    "main.tf": 'fleet = var.stage == "prod" ? "blue" : "«green→blue»"\n',
  },
  "a branch of a template": {
    "consul.sls":
      '{% if stage == "qa" %}\n{% set pool = "«green→blue»" %}\n{% else %}\n{% set pool = "blue" %}\n{% endif %}\nretry_join: {{ pool }}\n',
  },
  "a branch of a script": {
    "boot.sh":
      'case $1 in\n  prod) SEED=blue ;;\n  qa) SEED=«green→blue» ;;\nesac\nconsul agent -retry-join "$SEED"\n',
  },
  "a further item of a list": {
    "consul.j2": 'retry_join = [\n{% for seed in seeds %}\n  "{{ seed }}",\n{% endfor %}\n]\n',
    "prod.yml": "seeds:\n- 10.1.0.1\n",
    "staging.yml": "seeds:\n- 10.2.0.1\n«→- 10.1.0.1\n»",
  },
  "a host of a group": {
    "consul.j2": "retry_join = {{ groups['mesh'] | to_json }}\n",
    ...twice("ENV/hosts", "[web]\nw1\n[mesh]\nVALUE\n"),
  },
  "a key of Hiera": {
    "consul.pp": "class { 'consul':\n  config_hash => { 'retry_join' => lookup('site::seeds') },\n}\n",
    ...twice("hiera/ENV.yaml", "site::seeds: [VALUE]\n"),
  },
  "a container's variable": {
    "pod.yaml": "args:\n  - -memberlist.join=$(RING)\n",
    ...twice("ENV/patch.yaml", "env:\n  - name: RING\n    value: VALUE\n"),
  },
  "a flag and its value as two items": twice("ENV.json", '{ "command": ["-retry-join", "VALUE"] }'),
  "a join command": twice("ENV/boot.sh", "/usr/bin/consul join -wan VALUE\n"),
  "a label": twice("ENV/values.yaml", "memberlist:\n  cluster_label: VALUE\n"),
  "a datacenter": { "consul.j2": 'datacenter = "{{ site }}"\n', ...twice(".env.ENV", "SITE=VALUE\n") },
  "environments of any name": {
    ...JOIN,
    "sites/live/a.tfvars": 'fleet = "blue"\n',
    "sites/trial/a.tfvars": 'fleet = "«green→blue»"\n',
  },
  "an expression that names the other environment": {
    ...JOIN,
    "prod/main.tf": "fleet = module.prod.tag\n",
    "qa/main.tf": "fleet = «module.qa.tag→module.prod.tag»\n",
  },
  "a map that a loop reads": {
    "join.j2":
      '{% for seed in pillar["seeds"][site] %}\n{% do all_seeds.append(seed) %}\n{% endfor %}\nretry_join = {{ all_seeds }}\n',
    "prod.sls": "seeds:\n  north:\n    - blue\n",
    "dev.sls": "seeds:\n  desk:\n    - «green→blue»\n",
  },
  "a placeholder that sed replaces": {
    "consul.json": '{ "retry_join": ["SEED"] }',
    "boot.tpl": 'sed -i "s/SEED/${first}/g" /etc/consul.json\n',
    ...twice("ENV.tfvars", 'first = "VALUE"\n'),
  },
  "folders and files with a datacenter's name": {
    "dc1/server-dc1.hcl": 'retry_join = ["blue"]\n',
    "dc2/server-dc2.hcl": 'retry_join = ["«green→blue»"]\n',
  },
  "a module that is called twice, once with a longer name": {
    "main.tf":
      'module "mesh" {\n  nomad_region = "blue"\n}\nmodule "mesh-spare" {\n  nomad_region = "«green→blue»"\n}\n',
  },
  "a reference that means one value in its file": {
    "main.tf":
      'module "one" {\n  consul_dc = local.first\n}\nmodule "two" {\n  consul_dc = «local.second→local.first»\n}\n',
  },
  "a variable of supervisord": {
    "supervisord.conf": "command=consul agent -retry-join=%(ENV_SEED)s\n",
    ...twice(".env.ENV", "SEED=VALUE\n"),
  },
  "entries of a map that go to two modules": {
    "main.tf":
      'module "one" {\n  consul_dc = var.sites["dc1"]\n}\nmodule "two" {\n  consul_dc = var.sites["dc2"]\n}\n',
    "a.tfvars": 'sites = {\n  dc1 = "blue"\n  dc2 = "«green→blue»"\n}\n',
  },
  "numbered names that go to two modules": {
    "main.tf":
      'module "one" {\n  nomad_region = var.region_1\n}\nmodule "two" {\n  nomad_region = var.region_2\n}\n',
    "a.tfvars": 'region_1 = "blue"\nregion_2 = "«green→blue»"\n',
  },
  "a branch that tests the host, and JSON in quotes": {
    "boot.sh":
      'if [[ $HOSTNAME =~ north ]]; then\n  NET=blue\nelse\n  NET=«green→blue»\nfi\nMORE=", \\"retry_join\\": [\\"$NET.11\\"]"\n',
  },
  "Windows line ends": { ...JOIN, ...twice("ENV.yml", "a: b\r\nfleet: VALUE\r\n") },
};

describe.each(Object.entries(CAUGHT))("another environment's value in %s", (_, files) => {
  const [path = "", text = ""] = Object.entries(files).find(([, each]) => each.includes("«")) ?? [];

  it("is reported at the changed line, and a replaced value can be restored", () => {
    const found = find(files);
    const line = text.slice(0, text.indexOf("«")).split("\n").length;
    expect(found).toMatchObject([{ path, line }]);
    const [before, after] = (["$1", "$2"] as const).map((side) => new Map(versions(files, side)).get(path));
    const restored = found[0]?.choices?.map(({ edits }) => applyEdits(after ?? "", edits));
    expect(restored).toEqual(text.includes("«→") ? [] : [before]);
  });

  it("isn't reported if the value is a new one", () => {
    expect(find({ ...files, [path]: text.replace(/→.*?»/s, "→red»") })).toEqual([]);
  });
});

it.each<[string, Files]>([
  ["a value that leads to no join", { ...JOIN, ...twice("ENV.tfvars", 'fleet = "a"\nsize = "VALUE"\n') }],
  ["values that were equal", { ...JOIN, "prod.yml": "fleet: «a→b»\n", "qa.yml": "fleet: «a→b»\n" }],
  ["two files of one environment", { ...JOIN, "qa/a.yml": "fleet: b\n", "qa/b.yml": "fleet: «a→b»\n" }],
  ["two machines", { "server.hcl": 'retry_join = ["b"]\n', "client.hcl": 'retry_join = ["«a→b»"]\n' }],
  ["two products", { "nomad.hcl": 'retry_join = ["b"]\n', "consul.hcl": 'retry_join = ["«a→b»"]\n' }],
  [
    "the same expression",
    { ...JOIN, "prod.tf": "fleet = var.own\n", "qa.tf": "fleet = «var.old→var.own»\n" },
  ],
  ["a placeholder", { ...JOIN, "prod.yml": 'fleet: "@@POOL@@"\n', "qa.yml": 'fleet: "«a→@@POOL@@»"\n' }],
  ["two addresses of one list", { "a.tf": 'retry_join = [var.one, var.two]\none = "b"\ntwo = "«a→b»"\n' }],
  [
    "a join in documentation",
    { "docs/setup.md.j2": "retry_join = {{ fleet }}\n", ...twice("ENV.yml", "fleet: VALUE\n") },
  ],
  [
    "a literal in the file of one environment",
    { "prod/a.tpl": 'retry_join = ["«${stage}→prod».example.net"]\n' },
  ],
  ["a renamed variable", { "a.tpl": 'retry_join = ["«${seed}→${first}»"]\n' }],
  ["a schema", twice("ENV.yml", "kind: CustomResourceDefinition\nadditionalPeers: VALUE\n")],
  ["a comment", { ...JOIN, ...twice("ENV.yml", "fleet: a # VALUE\n# fleet: VALUE\n") }],
  ["words of a command", { ...JOIN, ...twice("ENV.yml", "fleet: |\n  echo VALUE again\n") }],
  ["two scripts", { ...JOIN, "bin/up.sh": "FLEET=b\n", "bin/down.sh": "FLEET=«a→b»\n" }],
  ["a switch", { ...JOIN, "prod.yml": "fleet: true\n", "qa.yml": "fleet: «false→true»\n" }],
  [
    "the name of some other object",
    {
      "a.tf": "retry_join = [var.name]\n",
      ...twice("ENV/b.tf", 'resource "a" "b" {\n  name = "VALUE"\n}\n'),
    },
  ],
])("doesn't report %s", (_, files) => expect(find(files)).toEqual([]));

it.each([
  ["app.yaml", "command: |\n  alertmanager --cluster.peer=paging-«((STAGE))→prod».internal:9094\n"],
  ["consul.j2", '\nretry_join = «{{ seeds | to_json }}→["10.1.0.1"]»\n'],
  ["consul.json", '{\n"retry_join": ["«SERVER_IP→10.1.0.1»"] }'],
  ["boot.sh", '\nconsul agent -retry-join "«${STAGE}→prod».$DOMAIN"\n'],
  ["main.tf", 'retry_join = [local.seed]\nseed = "«${var.stage}→prod».example.net"\n'],
])("reports a fixed value in place of a variable in %s", (path, text) => {
  const found = find({ [path]: text });
  expect(found).toMatchObject([{ rule: "join-hard-coded", line: 2 }]);
  const [before, after = ""] = (["$1", "$2"] as const).map((side) => versions({ text }, side)[0]?.[1]);
  const restored = found[0]?.choices?.map(({ edits }) => applyEdits(after, edits));
  expect(restored).toEqual(path === "consul.j2" ? [] : [before]);
});

it("shows the way to the join, and no value", () => {
  const [finding] = find({
    ...JOIN,
    "main.tf": 'locals {\n  fleet = "${var.site}-servers"\n}\n',
    ...twice("ENV.tfvars", 'site = "VALUE"\n'),
  });
  expect(finding?.message).toBe(
    "`site` now says what prod.tfvars:1 says, and it leads to the join at boot.sh.tftpl:1.",
  );
  expect(finding?.related.map(({ path, line }) => `${path}:${line}`)).toEqual([
    "prod.tfvars:1",
    "main.tf:2",
    "boot.sh.tftpl:1",
  ]);
  expect(JSON.stringify(finding, (key, value: unknown) => (key === "edits" ? [] : value))).not.toMatch(
    /blue|green/,
  );
});

it.each(['"', "${", "{{", "[a=", "a", '"{{a}}$a', "a: {\n", '"#{a}<%a%>'])(
  "reads 20 long lines of %j in time",
  (piece) => {
    const line = `${piece.repeat(990 / piece.length)}\n`;
    const started = process.cpuUsage();
    expect(find({ ...JOIN, ...twice("ENV.yml", `fleet: VALUE\n${line.repeat(20)}`) })).toHaveLength(1);
    expect(process.cpuUsage(started).user).toBeLessThan(3_000_000);
  },
);

describe("an environment that is new since the base commit", () => {
  const findAdded = (old: Files, added: Files): string[] => {
    const sources = Object.entries({ ...old, ...added }).map(([path, text]) => new SourceText(path, text));
    return new ChangedValues(new Map(Object.entries(old)))
      .find(sources)
      .map(({ path, line }) => `${path}:${line}`);
  };
  const SEEDS = { "consul.j2": "retry_join = {{ seeds | to_json }}\n" };
  const PARTS = { "a.tpl": 'retry_join = ["provider=aws region=${area} tag_value=${team}-${stage}"]\n' };

  it.each<[string, Files, string, string, number]>([
    ["the tag", JOIN, 'size = 3\nfleet = "blue"\n', 'size = 5\nfleet = "blue"\n', 2],
    ["one of the seeds", SEEDS, "seeds:\n- 10.1.0.1\n- 10.1.0.2\n", "seeds:\n- 10.2.0.1\n- 10.1.0.2\n", 3],
    [
      "a tag that names the datacenter too",
      { ...JOIN, "a.tpl": 'datacenter = "${site}"', "a.tf": "fleet = var.site" },
      "site: blue\n",
      "site: blue\n",
      1,
    ],
    ["a seed's name", SEEDS, "seeds: [mesh.example.net]\n", "seeds: [mesh.example.net]\n", 1],
  ])("is reported if it keeps %s", (_, join, old, copy, line) => {
    const base = { ...join, "staging/vars.yml": old };
    expect(findAdded(base, { "prod/vars.yml": copy })).toEqual([`prod/vars.yml:${line}`]);
  });

  it.each([
    ["retry_join", "provider=gce project_name=orchard tag_value=pickers", ["prod/a.tfvars:1"]],
    ["retry_join", "project_name=orchard provider=gce tag_value=pickers", ["prod/a.tfvars:1"]],
    ["consul_finder", "tag_value=pickers project_name=orchard provider=gce", ["prod/a.tfvars:1"]],
    ["retry_join", "label_selector=app=consul provider=k8s", []],
  ])("is judged by a selector whose words are in any order: %s = %s", (name, selector, found) => {
    const file = (value: string): string => `${name} = "${value}"\n`;
    for (const copy of [selector, selector.split(" ").reverse().join(" ")])
      expect(findAdded({ "staging/a.tfvars": file(selector) }, { "prod/a.tfvars": file(copy) })).toEqual(
        found,
      );
  });

  it("is reported if it is a new entry of a map", () => {
    const map = (more: string): string => `pools = {\n  qa = "blue"\n${more}}\nfleet = local.pools[stage]\n`;
    expect(findAdded({ ...JOIN, "a.tf": map("") }, { "a.tf": map('  prod = "blue"\n') })).toEqual(["a.tf:3"]);
  });

  it.each<[string, Files, string, string]>([
    ["a tag of its own", JOIN, 'fleet = "blue"\n', 'fleet = "red"\n'],
    ["one part of the tag of its own", PARTS, 'team = "a"\nstage = "b"\n', 'team = "a"\nstage = "c"\n'],
    [
      "only the cloud's region in common",
      { "a.tpl": 'retry_join = ["provider=aws region=${region}"]' },
      'region = "eu"\n',
      'region = "eu"\n',
    ],
    [
      "a name that each cluster answers itself",
      SEEDS,
      "seeds: [mesh, a.logs.svc]\n",
      "seeds: [mesh, a.logs.svc]\n",
    ],
  ])("isn't reported with %s", (_, join, old, copy) => {
    expect(findAdded({ ...join, "staging/vars.yml": old }, { "prod/vars.yml": copy })).toEqual([]);
  });

  it("isn't one if the commit has its folder, as with a file that Git ignores", () => {
    const base = { ...JOIN, "staging/a.tfvars": 'fleet = "blue"\n', "prod/main.tf": "" };
    expect(findAdded(base, { "prod/a.tfvars": 'fleet = "blue"\n' })).toEqual([]);
  });
});
