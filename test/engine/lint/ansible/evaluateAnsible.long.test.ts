import { describe, expect, it } from "vitest";
import { gapsOf } from "../../../../engine/lint/coverage.ts";
import { resolvableNames } from "../../../../engine/lint/model/fleet.ts";
import { known } from "../../../../engine/lint/model/source.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { createSession, type FleetSession } from "../../../../engine/lint/session.ts";
import {
  JOIN_LISTS,
  LEVELS,
  roleWith,
  TEMPLATE,
  withAllLevels,
  withJoinList,
  type Files,
} from "./workspaces.ts";

const open = (files: Files): FleetSession => createSession(Object.entries(files), { rules: RULES });

/** The join list of host `s1`, with `?` for what is unknown. */
function joinsOf(files: Files): string | undefined {
  const agent = open(files).fleet.agents.find(({ nodeName }) => known(nodeName) === "s1");
  return agent?.joins.map(({ target, text }) => (target.kind === "unknown" ? "?" : text)).join(" ");
}

function crossings(session: FleetSession): string[] {
  const found = session.findings().filter(({ rule }) => rule.startsWith("lan-join"));
  return found.map(({ path, line }) => `${path}:${line}`);
}

it.each(Object.entries(JOIN_LISTS))("works out %s", (joins, expected) => {
  expect(joinsOf(withJoinList(joins))).toBe(expected);
});

it("takes each variable from the place with the highest precedence", () => {
  expect(joinsOf(withAllLevels())).toBe(LEVELS.join(" "));
});

describe("a join that needs a variable from the command line prevents an all-clear", () => {
  const unreadOf = (files: Files): string[] => {
    const session = open(files);
    return session.coverage().unread.map(({ at }) => session.fleet.describe(at));
  };

  it.each([
    '["10.1.0.1"{% if more is defined %}, "{{ more }}"{% endif %}]',
    '["10.1.0.1"{% if migrating | default(false) %}, "10.2.0.1"{% endif %}]',
    "{{ (seeds + more | default([])) | to_json }}",
    '[]{% if more is undefined %}{% else %} retry_join_wan = ["10.2.0.1"]{% endif %}',
  ])("%s", (joins) => expect(unreadOf(withJoinList(joins))).toEqual([`${TEMPLATE}:5`]));

  it("in a file that only such a task writes", () => {
    const files = withJoinList("{{ seeds | to_json }}");
    const tasks = "roles/consul/tasks/main.yml";
    const more = "- template: src=more.hcl.j2 dest=/etc/consul.d/more.hcl\n  when: migrating is defined\n";
    const template = "roles/consul/templates/more.hcl.j2";
    expect(
      unreadOf({ ...files, [tasks]: `${files[tasks]}${more}`, [template]: 'retry_join = ["10.2.0.1"]\n' }),
    ).toEqual([`${template}:1`]);
  });

  it.each([
    '["10.1.0.1:{{ port | default(8301) }}"]',
    '{{ seeds | to_json }}\n{% if level is defined %}log_level = "{{ level }}"{% endif %}',
  ])("but not %s", (joins) => expect(unreadOf(withJoinList(joins))).toEqual([]));
});

describe("variables that weren't read prevent an all-clear, and are named", () => {
  const files: Files = {
    ...withJoinList("{{ more | to_json }}"),
    "group_vars/all.yml": "more: [10.1.0.1]\n",
  };
  const gapsWith = (more: Files): string[] => {
    const session = open(files);
    session.coverage();
    for (const [path, text] of Object.entries(more)) session.open(path, text);
    session.update();
    return gapsOf(session.coverage()).map(({ at }) => session.fleet.describe(at));
  };
  const [VAULT, OTHER] = ["$ANSIBLE_VAULT;1.1;AES256\n6162\n", "more: [10.2.0.1]\n"];
  const play = (first: string): Files => ({ "site.yml": `- hosts: all\n  roles: [${first}, consul]\n` });
  const base = (tasks: string): Files => ({ ...play("base"), "roles/base/tasks/main.yml": tasks });
  const before = (task: string): Files => ({
    "site.yml": `- hosts: all\n  tasks:\n    - ${task}\n${files["site.yml"]}`,
  });

  it.each<[string, Files]>([
    ["group_vars/mesh.yml:1", { "group_vars/mesh.yml": VAULT }],
    ["group_vars/all/vault.yml:1", { "group_vars/all/vault.yml": VAULT }],
    ["host_vars/s2.yml:1", { "host_vars/s2.yml": "more: [a]\nb: c: d\n" }],
    ["group_vars/servers.yml:1", { "group_vars/servers.yml": "more\u00a0: [a]\n" }],
    ["group_vars/clients.yml:1", { "group_vars/clients.yml": "```yaml\nmore: [a]\n```\n" }],
    ["group_vars/all.sops.yml:1", { "group_vars/all.sops.yml": `${OTHER}sops:\n  version: 3\n` }],
    ["secrets.yml:1", { "secrets.yml": VAULT }],
    ["vars/a.yml:1", { ...base("- include_vars: ../../../vars/a.yml\n"), "vars/a.yml": OTHER }],
    ["roles/base/tasks/main.yml:1", base("- include_vars: /etc/site.yaml\n")],
    ["roles/base/tasks/main.yml:1", base('- set_fact:\n    "{{ item.key }}": 1\n')],
    [
      "roles/deep/vars/main.yml:1",
      { ...base("- include_role: name=deep\n"), "roles/deep/vars/main.yml": OTHER },
    ],
    ["all.yml:3", { "all.yml": `- import_playbook: site.yml\n  vars:\n    ${OTHER}` }],
    ["site.yml:2", play("somebody.base")],
    ["Makefile:2", { Makefile: "deploy:\n\tansible-playbook site.yml -e more=10.2.0.1\n" }],
    ["ansible.cfg:1", { "ansible.cfg": "[defaults]\nhash_behaviour = merge\n" }],
    ["vars_plugins/cmdb.py:1", { "vars_plugins/cmdb.py": "class VarsModule: pass\n" }],
    [`${TEMPLATE}:5`, { ...before("include_vars: a.yml"), "a.yml": OTHER }],
    [`${TEMPLATE}:5`, { ...before("group_by: key=clients"), "group_vars/clients.yml": OTHER }],
  ])("%s", (place, more) => expect(gapsWith(more)).toContain(place));

  it.each<[string, Files]>([
    ["sets other names", { ...base("- include_vars: '{{ os }}.yml'\n"), "roles/base/vars/a.yml": "b: c\n" }],
    [
      "is outranked",
      {
        "roles/consul/defaults/main.yml": VAULT,
        [TEMPLATE]: 'data_dir = "/d"\nretry_join = {{ more }}',
        "roles/consul/tasks/main.yml": "- template: src=agent.hcl.j2 dest=/etc/consul.hcl\n",
      },
    ],
    ["is for another group", { "group_vars/clients.yml": OTHER }],
  ])("but not a file that %s", (_, more) => expect(gapsWith(more)).toEqual([]));

  it("keeps the findings in a plain file beside an encrypted one", () => {
    const session = open({
      ...withJoinList("{{ wan | to_json }}"),
      "group_vars/all/vars.yml": "wan: ['10.9.0.1:8302']\n",
      "group_vars/all/vault.yml": VAULT,
    });
    expect(crossings(session)).toEqual(["group_vars/all/vars.yml:1"]);
  });
});

describe("what no file gives stays an unknown join", () => {
  it.each([
    "{{ absent | to_json }}",
    "{{ seeds | shuffle | to_json }}",
    "{{ (lookup('env', 'SEEDS') | default(seeds, true)) | to_json }}",
    "{{ (seeds if ansible_os_family == 'Debian' else []) | to_json }}",
    "{{ groups.absent | default([]) | to_json }}",
    "{{ seeds | select('match', '1.*2') | list | to_json }}",
    '[{% if absent %}"10.1.0.1"{% endif %}]',
    '[{% if absent %}{% else %}"10.1.0.1"{% endif %}]',
    '[{% for s in absent %}"{{ s }}",{% endfor %}]',
    '[{% for s in absent %}"10.1.0.1",{% endfor %}]',
    "{% set l = [] %}{% if absent %}{% set l = seeds %}{% endif %}{{ l | to_json }}",
    "{% set l = [] %}{% for s in absent %}{{ l.append('a') }}{% endfor %}{{ l | to_json }}",
    "{{ seeds | | }}",
  ])("%s", (joins) => {
    expect(joinsOf(withJoinList(joins))).toBe("?");
  });

  const files = withJoinList("{{ more | default([]) | to_json }}");
  const task = files["roles/consul/tasks/main.yml"] ?? "";

  it.each<[string, Files]>([
    ["an encrypted file", { "group_vars/all/vault.yml": "$ANSIBLE_VAULT;1.1;AES256\n6162\n" }],
    ["a broken file", { "group_vars/all.yml": "more: [a\nb: }" }],
    [
      "a fact of an earlier play",
      {
        "group_vars/all.yml": "more: []\n",
        "site.yml": `- hosts: all\n  tasks:\n    - set_fact: { more: [a] }\n${files["site.yml"]}`,
      },
    ],
    [
      "a fact of a role that isn't about gossip",
      {
        "group_vars/all.yml": "more: []\n",
        "site.yml": "- hosts: all\n  roles: [base, consul]\n",
        "roles/base/tasks/main.yml": "- set_fact:\n    more: [a]\n",
      },
    ],
    ["an encrypted value", { "group_vars/all.yml": "more: !vault |\n  6162\n" }],
    ["a variable that refers to itself", { "group_vars/all.yml": "more: '{{ more }}'\n" }],
    ["a task's result", { "roles/consul/tasks/main.yml": `- command: seeds\n  register: more\n${task}` }],
    [
      "a fact that may be set",
      { "roles/consul/tasks/main.yml": `- set_fact: { more: [a] }\n  when: absent\n${task}` },
    ],
  ])("%s", (_, more) => {
    expect(joinsOf({ ...files, ...more })).toBe("?");
  });

  it("of a play for unknown hosts, although another play's are known", () => {
    const session = open({
      ...withJoinList("{{ seeds | to_json }}"),
      "other.yml": '- hosts: "{{ target }}"\n  roles: [consul]\n',
    });
    expect(session.coverage().computed.map((at) => session.fleet.describe(at))).toEqual([`${TEMPLATE}:5`]);
  });

  it("of a template that takes too many steps", () => {
    const loops = "{% for a in groups.all %}".repeat(30) + "{% endfor %}".repeat(30);
    const session = open(withJoinList(`${loops}{{ seeds | to_json }}`));
    expect(session.coverage().computed.map((at) => session.fleet.describe(at))).toEqual([`${TEMPLATE}:5`]);
  });

  it("of variables that double in size", () => {
    const doubling = Array.from({ length: 60 }, (_, n) => `v${n + 1}: ["{{ v${n} }}", "{{ v${n} }}"]`);
    const variables = { "group_vars/all.yml": ["v0: a", ...doubling].join("\n") };
    expect(joinsOf({ ...withJoinList("{{ v60 | flatten | to_json }}"), ...variables })).toBe("?");
  });
});

describe("production's seed in staging is reported where it is written", () => {
  const hosts = (name: string, net: number): string =>
    `[servers]\n${name}-1 ansible_host=10.${net}.0.1\n${name}-2 ansible_host=10.${net}.0.2\n`;
  const role = roleWith('[{% for s in seeds %}"{{ s }}",{% endfor %}]');
  const facts = roleWith(
    "{{ groups[seed_group] | map('extract', hostvars, ['ansible_default_ipv4', 'address']) | list | to_json }}",
  );
  const oneInventory = "[prod_servers]\np-1\np-2\n[staging_servers]\ns-1\ns-2\n";

  const layouts: Record<string, { files: (own: string) => Files; right: string; wrong: string; at: string }> =
    {
      "a folder for each inventory": {
        files: (seed) => ({
          ...role,
          "inventories/prod/hosts": `${hosts("p", 1)}[all:vars]\nseeds=["10.1.0.1"]\n`,
          "inventories/staging/hosts": hosts("s", 2),
          "inventories/staging/group_vars/servers.yml": `seeds:\n  - 10.2.0.1\n  - ${seed}\n`,
        }),
        right: "10.2.0.2",
        wrong: "10.1.0.2",
        at: "inventories/staging/group_vars/servers.yml:3",
      },
      "a host's address in the inventory": {
        files: (address) => ({
          ...roleWith("{{ groups.servers | map('extract', hostvars, 'ansible_host') | list | to_json }}"),
          "inventories/prod/hosts": hosts("p", 1),
          "inventories/staging/hosts": `${hosts("s", 2)}s-3 ansible_host=${address}\n`,
        }),
        right: "10.2.0.3",
        wrong: "10.1.0.2",
        at: "inventories/staging/hosts:4",
      },
      "a file for each inventory": {
        files: (seed) => ({
          ...role,
          production: `${hosts("p", 1)}[all:vars]\nseeds=["10.1.0.1"]\n`,
          "staging.ini": `${hosts("s", 2)}[all:vars]\nseeds=["${seed}"]\n`,
        }),
        right: "10.2.0.2",
        wrong: "10.1.0.2",
        at: "staging.ini:5",
      },
      "groups of one inventory, with addresses from facts": {
        files: (group) => ({
          ...facts,
          hosts: oneInventory,
          "group_vars/prod_servers.yml": "seed_group: prod_servers\n",
          "group_vars/staging_servers.yml": `seed_group: ${group}\n`,
        }),
        right: "staging_servers",
        wrong: "prod_servers",
        at: "group_vars/staging_servers.yml:1",
      },
      "a file of variables for each environment, and a published role": {
        files: (seed) => ({
          "site.yml": '- hosts: all\n  vars_files: ["vars/{{ stage }}.yml"]\n  roles: [community.consul]\n',
          "vars/prod.yml": "consul_datacenter: main\nconsul_join: [10.1.0.1]\n",
          "vars/staging.yml": `consul_datacenter: main\nconsul_join: [${seed}]\n`,
        }),
        right: "10.2.0.1",
        wrong: "10.1.0.1",
        at: "vars/staging.yml:2",
      },
      "a play for each environment, with the config in a task": {
        files: (seed) => {
          const play = (own: string): string =>
            `- hosts: all\n  vars: { seed: ${own} }\n  tasks:\n    - copy:\n        dest: /etc/consul.d/a.json\n        content: "{{ {'datacenter': 'main', 'retry_join': [seed]} | to_json }}"\n`;
          return { "prod.yml": play("10.1.0.1"), "staging.yml": play(seed) };
        },
        right: "10.2.0.1",
        wrong: "10.1.0.1",
        at: "staging.yml:2",
      },
    };

  it.each(Object.entries(layouts))("%s", (_, { files, right, wrong, at }) => {
    const session = open(files(right));
    expect(crossings(session)).toEqual([]);
    expect(resolvableNames(session.fleet)).toEqual([]);
    for (const [path, text] of Object.entries(files(wrong))) session.open(path, text);
    session.update();
    expect(crossings(session)).toEqual([at]);
    expect(session.findings()).toEqual(open(files(wrong)).findings());
  });
});

it("reports a Nomad seed of two environments, although all servers of each read it", () => {
  const findingsWith = (seed: string): string[] =>
    open({
      ...roleWith(""),
      [TEMPLATE]:
        'region = "eu"\nserver {\n enabled = true\n server_join { retry_join = ["{{ seed }}"] }\n}\n',
      "inventories/prod/hosts": "p[1:3]\n[all:vars]\nseed=10.1.0.1\n",
      "inventories/staging/hosts": `s[1:3]\n[all:vars]\nseed=${seed}\n`,
    })
      .findings()
      .flatMap(({ rule, path }) => (rule === "nomad-region-name-collision" ? [path] : []));
  expect(findingsWith("10.2.0.1")).toEqual([]);
  expect(findingsWith("10.1.0.1")).toContain("inventories/staging/hosts");
});

it("offers no fix for a value that a template takes from a variable", () => {
  const files = { ...withJoinList("{{ wan | to_json }}"), "group_vars/all.yml": "wan: ['10.9.0.1:8302']\n" };
  const found = open(files)
    .findings()
    .filter(({ rule }) => rule === "lan-join-wan-port");
  expect(found.map(({ path, fix }) => [path, fix])).toEqual([["group_vars/all.yml", undefined]]);
});

it("keeps its agents while a file that isn't Ansible's is edited", () => {
  const session = open({ ...withJoinList("{{ seeds | to_json }}"), "other.yml": "a: 1\n" });
  const { fleet } = session;
  session.open("other.yml", "a: 2\n");
  session.update();
  expect(session.fleet).toBe(fleet);
});

it.each([
  ["all", "always"],
  ["all", "rescue"],
  ["~s.*", "always"],
])("reads a config that a play for %s writes under %s", (hosts, section) => {
  const { fleet } = open({
    "hosts.ini": "[servers]\ns1\n",
    "site.yml": `- hosts: "${hosts}"
  vars: { seed: 10.1.0.1 }
  tasks:
    - block: [{ debug: {} }]
      ${section}: [{ template: { src: consul.hcl.j2, dest: /etc/consul.d/consul.hcl } }]
`,
    "templates/consul.hcl.j2": 'datacenter = "dc1"\nretry_join = ["{{ seed }}"]\n',
  });
  expect(fleet.agents.flatMap(({ joins }) => joins.map(({ text }) => text))).toEqual(["10.1.0.1"]);
});
