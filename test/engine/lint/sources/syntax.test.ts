/** Syntax and types in templates, and in configs inside other files. `»` marks where the one finding begins. */
import { describe, expect, it } from "vitest";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { lintFleet } from "../../../support/lint/lintFleet.ts";

type Files = Readonly<Record<string, string>>;

const json = (body: string): string =>
  `{\n  "datacenter": "moor",\n  "retry_join": ["10.7.0.1"],\n${body}\n}\n`;
const hcl = (body: string): string => `datacenter = "moor"\nretry_join = ["10.7.0.1"]\n${body}\n`;
const inJson = (body: string, ending = "j2"): Files => ({ [`consul.json.${ending}`]: json(body) });
const inHcl = (body: string, ending = "j2"): Files => ({ [`consul.hcl.${ending}`]: hcl(body) });
const indented = (text: string): string => text.replace(/^(?=.)/gm, "      ");

function script(text: string, command = "cat > /etc/consul.d/consul.json <<EOF"): Files {
  return { "boot.sh": `#!/bin/sh\n${command}\n${text}EOF\n` };
}

function role(template: string, task = "template: src=consul.json.j2 dest=/etc/consul.d/consul.json"): Files {
  return {
    "hosts.ini": "[all]\nfen1\n",
    "site.yml": "- hosts: all\n  roles: [consul]\n",
    "roles/consul/tasks/main.yml": `- ${task}\n`,
    "roles/consul/templates/consul.json.j2": template,
  };
}

const FROM_YAML = `copy:\n    dest: /etc/consul.d/consul.json\n    content: "{{ lookup('template', file) | from_yaml | to_json }}"`;

function findingsIn(files: Files) {
  const plain = Object.entries(files).map(([path, text]) => [path, text.replace("»", "")] as const);
  return lintFleet(plain, { rules: RULES }).filter(
    ({ rule }) => rule === "syntax" || rule.startsWith("setting-"),
  );
}

function expectOne(rule: string, files: Files): void {
  const [path, text = ""] = Object.entries(files).find(([, each]) => each.includes("»")) ?? [];
  expect(findingsIn(files)).toMatchObject([{ rule, path, span: { start: text.indexOf("»") } }]);
}

describe("one syntax error", () => {
  it.each<[string, Files]>([
    ["a comma in a branch", inJson('{% if a %}\n"server": tru»e\n{% endif %}\n"ui": true')],
    [
      "a comma in a later branch",
      inJson('{% if a %}"ui": true,{% elif b %}"ui": fals»e{% endif %}\n"server": true'),
    ],
    ["a comma after a tag", inJson('"server": »{{ is_server }}\n"ui": true')],
    [
      "a comma after the last item of a loop",
      inJson('"recursors": [{% for a in all %}"{{ a }}"»,{% endfor %}]'),
    ],
    ["a quote", inHcl('node_name = »"{{ name }}')],
    [
      "a brace, and nothing that follows from it",
      inHcl('ui_config »{\n  enabled = {{ ui }}\nlog_level = "INFO"'),
    ],
    [
      "a brace in a role",
      role(json('"ports": { "http": {{ port }},\n"log_level": "INFO"').replace("{", "»{")),
    ],
    [
      "a file with Ansible's options",
      { "consul.json.j2": `#jinja2: trim_blocks: True\n${json('"ui": tru»e "server": true')}` },
    ],
    ["Terraform", inJson('%{ if a ~}\n"server": tru»e\n%{ endif ~}\n"ui": ${ui}', "tftpl")],
    ["Go", inJson('{{ if .A }}"ui": true,{{ else }}"ui": fals»e{{ end }}\n"server": true', "tmpl")],
    ["ERB", inJson('<% if @a -%>\n"server": tru»e\n<% end -%>\n"ui": <%= @ui %>', "erb")],
    ["a missing comma in what is loaded as YAML", role(json('"server": tru»e\n"ui": true,'), FROM_YAML)],
    [
      "a heredoc",
      script(json('"server": $SERVER,\n"ui": tru»e\n"node_name": "$(hostname | cut -d "." -f 1)"')),
    ],
    ["a heredoc for tee", script(hcl("node_name = »fen"), "cat <<EOF | sudo tee /etc/consul.d/consul.hcl")],
    [
      "cloud-init",
      {
        "init.yml": `write_files:\n  - path: /etc/consul.d/a.json\n    content: |\n${indented(json('"ui": true»,'))}`,
      },
    ],
    [
      "a ConfigMap",
      {
        "map.yml": `apiVersion: v1\nkind: ConfigMap\ndata:\n  consul.json: |\n${indented(json('"ui": true»,'))}`,
      },
    ],
    ["Jinja's if without an end", inHcl("»{% if a %}\nserver = true")],
    ["Jinja's wrong end", inHcl("{% for a in all %}\nserver = true\n»{% endif %}")],
    ["Jinja's tag with one brace", inHcl('node_name = "»{{ name }"\nserver = {{ a }}')],
    ["Jinja's tag in a tag", inHcl("»{% if {{ a }} %}\nserver = true\n{% endif %}")],
    ["Jinja's elif", inHcl("{% if a %}\nserver = true\n»{% else if b %}\nui = true\n{% endif %}")],
    ["Jinja's comparison", inHcl('»{% if a = "b" %}\nserver = true\n{% endif %}')],
    ["an address template in Jinja", inHcl('bind_addr = "»{{ GetInterfaceIP \\"eth0\\" }}"')],
    [
      "Jinja in a unit",
      { "consul.service.j2": "[Service]\nExecStart=consul agent -retry-join=a »{% if b %} -ui\n" },
    ],
  ])("%s", (_, files) => expectOne("syntax", files));

  it("is only a warning if a task that isn't in sight may load the text as YAML", () => {
    const severities = (files: Files) => findingsIn(files).map(({ severity }) => severity);
    expect(severities(inJson('"ui": true,'))).toEqual(["warning"]);
    expect(severities(role(json('"ui": true,')))).toEqual(["error"]);
    expect(severities(inJson('"ui": true "server": true'))).toEqual(["error"]);
  });

  it("names the condition that leaves a comma behind, without its strings", () => {
    const files = inJson('"ui": true»,\n{% if token != "s3cret" %}\n"server": true\n{% endif %}');
    expectOne("syntax", files);
    expect(findingsIn(files)[0]?.message).toContain('when `{% if token != "…" %}` is false');
  });
});

describe("one wrong type", () => {
  it.each<[string, Files]>([
    ["a quoted tag for a boolean", inJson('"server": »"{{ is_server }}"')],
    ["a quoted variable for a number", script(json('"server": true, "bootstrap_expect": »"$COUNT"'))],
    ["a quoted tag for a list", inHcl('retry_join_wan = »"{{ peer }}"')],
    ["a literal in a branch", inHcl('{% if a %}\nserver = »"true"\n{% endif %}')],
    [
      "an address template with backticks",
      { "consul.hcl": hcl('bind_addr = »"{{ GetInterfaceIp `eth1` }}"') },
    ],
  ])("%s", (_, files) => expectOne("setting-invalid", files));
});

it.each<[string, Files]>([
  [
    "a tag that writes a comma",
    inJson('"recursors": [{% for a in all %}"{{ a }}"{{ "," if more }}{% endfor %} "b"]'),
  ],
  ["a tag that writes a name", inJson('"node_meta": { {{ name }}: "a" }')],
  ["tags that write entries", inJson('{{ some }}\n"ui": true\n{% include "more.j2" %}')],
  [
    "tags in HCL",
    inHcl('{{ more }}\nnode_meta { {{ name }} = "a"\n rack_{{ n }} = "b" }\nrecursors = [{{ all }} "a"]'),
  ],
  [
    "commas between the items of a loop",
    inJson('"recursors": [{% for a in b %}"{{ a }}"{% if not loop.last %},{% endif %}{% endfor %}]'),
  ],
  [
    "a comma under the condition of what follows",
    inJson('"ui": true{% if a %},{% endif %}\n{% if a %}"server": true{% endif %}'),
  ],
  [
    "conditions that exclude each other",
    inJson('{% if a %}"ui": true{% endif %}\n{% if b %}"ui": false{% endif %}'),
  ],
  [
    "a block that two conditions open and close",
    inHcl("{% if a %}\nports {\n{% endif %}\n{% if a %}\n}\n{% endif %}"),
  ],
  [
    "quotes that a loop closes",
    inJson('"recursors": ["{% for a in b %}{{ a }}"{% if not loop.last %}, "{% endif %}{% endfor %}]'),
  ],
  [
    "a secret that Go fetches",
    inHcl('encrypt = {{ with secret "a" }}"{{ .Data.key }}"{{ end }}\nui = true', "ctmpl"),
  ],
  ["a chain that covers all cases", inJson('"server": {% if a == 1 %}true{% elif a == 2 %}false{% endif %}')],
  [
    "a string over several lines",
    inJson('"node_name": "{% if a -%}\n one\n{%- else -%}\n two\n{%- endif %}"'),
  ],
  ["braces in a tag", inJson(`"node_meta": {{ {'a': {'b': '}}'}} | to_json }}`)],
  [
    "a macro and a raw block",
    inHcl(
      '{% macro m() %}]{% endmacro %}\nbind_addr = "{% raw %}{{ GetInterfaceIP \\"eth0\\" }}{% endraw %}"',
    ),
  ],
  ["what YAML takes", role(json("# A comment.\n'ui': yes,\n\"server\": true,"), FROM_YAML)],
  [
    "other delimiters",
    inHcl('[% if a %]\nserver = [[ b ]]\n[% endif %]\nbind_addr = "{{ GetInterfaceIP \\"eth0\\" }}"'),
  ],
  [
    "delimiters that a task sets",
    role(
      json('"bind_addr": "{{ GetInterfaceIP `eth0` }}"'),
      "template: src=consul.json.j2 dest=/a variable_start_string=((",
    ),
  ],
  ["an address from facts", role(json('"advertise_addr": "{{ ansible_default_ipv4.address }}"'))],
  ["quotes that sed may replace", { "consul.hcl": hcl('retry_join_wan = "$PEERS"') }],
  [
    "variables that a script writes for a template",
    script(json('"retry_join_wan": "${PEER}"'), "cat > values.json <<EOF"),
  ],
  ["a word in braces for sed", { "consul.hcl": hcl("acl {\n  enabled = {ACLs-ON}\n}") }],
  ["a word for sed in a heredoc", script(json('"bootstrap_expect": SERVER_COUNT'))],
  [
    "what Nomad takes",
    { "nomad.json.j2": '{ "server": { "enabled": "{{ a }}", "bootstrap_expect": 1, }, "data_dir": "/a" }' },
  ],
  [
    "a file in pieces",
    script(`{ "retry_join": ["10.7.0.1"],\nEOF\ncat >> /etc/consul.d/consul.json <<EOF\n"ui": true }\n`),
  ],
  [
    "a heredoc for another program",
    script(json("ui: true"), "jq -n -f /dev/stdin > /etc/consul.d/consul.json <<EOF"),
  ],
])("nothing is wrong with %s", (_, files) => expect(findingsIn(files)).toEqual([]));
