/** Workspaces that `evaluateAnsible.long.test.ts` lints, and that `ansibleCore.full.test.ts` also gives to Ansible. */
export type Files = Readonly<Record<string, string>>;

export const TEMPLATE = "roles/consul/templates/agent.hcl.j2";

/** A role that writes one config, with this join list. `out` is the folder that stands for a host's `/etc`. */
export function roleWith(joins: string): Files {
  return {
    "site.yml": "- hosts: all\n  roles: [consul]\n",
    "roles/consul/tasks/main.yml": `- template: src=agent.hcl.j2 dest={{ out | default('/etc') }}/{{ inventory_hostname }}.hcl\n`,
    [TEMPLATE]: `datacenter = "main"\ndata_dir = "/d"\nencrypt = "{{ key | default('') }}"\nnode_name = "{{ inventory_hostname }}"\nretry_join = ${joins}\n`,
  };
}

const HOSTS = `[servers]
s1 ansible_host=10.1.0.1 rack=a
s2 ansible_host=10.1.0.2 rack=b ports="[1, 2]"
[clients]
c[08:09].example.net
[mesh:children]
servers
clients
[mesh:vars]
seeds=["10.1.0.2", "10.1.0.1"]
csv=10.1.0.1,10.1.0.2
`;

/** Ways to write a join list, each with what host `s1` gets. */
export const JOIN_LISTS: Readonly<Record<string, string>> = {
  "{{ seeds | to_json }}": "10.1.0.2 10.1.0.1",
  "{{ seeds | sort | to_nice_json }}": "10.1.0.1 10.1.0.2",
  "{{ csv.split(',') | to_json }}": "10.1.0.1 10.1.0.2",
  '["{{ seeds | join(\'", "\') }}"]': "10.1.0.2 10.1.0.1",
  '[{% for s in seeds %}"{{ s }}"{{ "" if loop.last else ", " }}{% endfor %}]': "10.1.0.2 10.1.0.1",
  '[{% set c = joiner(",") %}{% for s in seeds -%} {{ c() }}"{{ s }}:8301" {%- endfor %}]':
    "10.1.0.2:8301 10.1.0.1:8301",
  '[{% for h in groups.servers if h != inventory_hostname %}"{{ hostvars[h].ansible_host }}",{% endfor %}]':
    "10.1.0.2",
  "{{ groups['servers'] | map('extract', hostvars, 'ansible_host') | list | to_json }}": "10.1.0.1 10.1.0.2",
  "{{ groups.servers | map('extract', hostvars) | selectattr('rack', 'eq', 'b') | map(attribute='ansible_host') | list | to_json }}":
    "10.1.0.2",
  "{{ groups.mesh | difference(groups.servers) | sort | to_json }}": "c08.example.net c09.example.net",
  "{{ seeds | map('regex_replace', '^(.*)$', '\\\\1:8301') | list | to_json }}":
    "10.1.0.2:8301 10.1.0.1:8301",
  "{{ seeds | product(['8301']) | map('join', ':') | list | to_json }}": "10.1.0.2:8301 10.1.0.1:8301",
  "{% set all = [] %}{% for s in seeds %}{% set _ = all.append(s) %}{% endfor %}{{ all[1:] | to_json }}":
    "10.1.0.1",
  "{% set ns = namespace(l=[]) %}{% for s in seeds %}{% set ns.l = [s] + ns.l %}{% endfor %}{{ ns.l | to_json }}":
    "10.1.0.1 10.1.0.2",
  "{{ (absent | default(seeds[:1])) | to_json }}": "10.1.0.2",
  '[{% if \'clients\' in group_names %}"a"{% elif inventory_hostname is match(\'s\') %}"b"{% else %}"c"{% endif %}]':
    "b",
  "[\"{{ '%s:%d' % (seeds | last, 8300 + hostvars.s2.ports[0]) }}\"]": "10.1.0.1:8301",
};

export function withJoinList(joins: string): Files {
  return { ...roleWith(joins), hosts: HOSTS };
}

/** The places of a variable, from the lowest precedence to the highest. */
export const LEVELS = [
  "role-defaults",
  "inventory-all",
  "inventory-group",
  "group-vars-all",
  "play-group-vars-all",
  "parent-group",
  "child-group",
  "play-group-vars",
  "inventory-host",
  "host-vars",
  "play-host-vars",
  "play-vars",
  "vars-files",
  "role-vars",
  "block-vars",
  "task-vars",
  "include-vars",
  "set-fact",
  "role-parameter",
] as const;

/** Sets `seed_N` at the levels up to N to the level's name, so the join list must come out as `LEVELS`. */
export function withAllLevels(): Files {
  const at = (level: (typeof LEVELS)[number]): string =>
    JSON.stringify(
      Object.fromEntries(LEVELS.map((_, index) => [`seed_${index}`, level]).slice(LEVELS.indexOf(level))),
    );
  return {
    ...roleWith(JSON.stringify(LEVELS.map((_, index) => `{{ seed_${index} }}`))),
    "inventory/hosts.yml": `all:
  vars: ${at("inventory-all")}
  children:
    zone:
      children:
        servers:
          vars: ${at("inventory-group")}
          hosts:
            s1: ${at("inventory-host")}
`,
    "inventory/group_vars/all/main.yml": at("group-vars-all"),
    "inventory/group_vars/zone.yml": at("parent-group"),
    "inventory/group_vars/servers.yml": at("child-group"),
    "inventory/host_vars/s1.yml": at("host-vars"),
    "group_vars/all.yml": at("play-group-vars-all"),
    "group_vars/zone.yml": at("play-group-vars"),
    "host_vars/s1.yml": at("play-host-vars"),
    "vars/more.yml": at("vars-files"),
    "site.yml": `- hosts: zone:&servers
  vars: ${at("play-vars")}
  vars_files: [vars/more.yml]
  roles:
    - { role: consul, ${at("role-parameter").slice(1)}
`,
    "roles/consul/defaults/main.yml": at("role-defaults"),
    "roles/consul/vars/main.yml": at("role-vars"),
    "roles/consul/vars/included.yml": at("include-vars"),
    "roles/consul/tasks/main.yml": `- set_fact: ${at("set-fact")}
- include_vars: included.yml
- import_tasks: write.yml
`,
    "roles/consul/tasks/write.yml": `- vars: ${at("block-vars")}
  block:
    - template: { src: "{{ item }}", dest: "{{ out | default('/etc') }}/{{ inventory_hostname }}.hcl" }
      vars: ${at("task-vars")}
      loop: [agent.hcl.j2, absent.hcl.j2]
      when: item.startswith("agent")
`,
  };
}
