/**
 * What a keystroke costs in an Ansible repository of 1,000 files, in a file that half of the hosts depend on.
 */
import { RULES } from "../../engine/lint/rules/index.ts";
import { createSession } from "../../engine/lint/session.ts";
import { roleWith } from "../engine/lint/ansible/workspaces.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const EDITED = "inventories/staging/group_vars/all.yml";
const WARM_UP = 30;

function repositoryOf(hostCount: number): [string, string][] {
  const role = roleWith(
    "{{ groups[seed_group] | map('extract', hostvars, 'ansible_host') | list | to_json }}",
  );
  const inventories = ["prod", "staging"].flatMap((name, net): [string, string][] => {
    const hosts = Array.from(
      { length: hostCount / 2 },
      (_, n) => `${name}-${n} ansible_host=10.${net}.0.${n}`,
    );
    return [
      [
        `inventories/${name}/hosts`,
        ["[servers]", ...hosts.slice(0, 3), "[clients]", ...hosts.slice(3)].join("\n"),
      ],
      [`inventories/${name}/group_vars/all.yml`, "seed_group: servers\n"],
    ];
  });
  const others = Array.from({ length: 993 }, (_, n): [string, string] => [
    `roles/role-${n}/tasks/main.yml`,
    "- name: Install\n  package: { name: curl }\n",
  ]);
  return [...Object.entries(role), ...inventories, ...others];
}

/** The median CPU time from an edit to its findings. */
function keystrokeMs(hostCount: number): number {
  const session = createSession(repositoryOf(hostCount), { rules: RULES });
  const times = Array.from({ length: WARM_UP + 21 }, (_, turn) => {
    const before = process.cpuUsage();
    session.open(EDITED, `# ${"x".repeat(turn)}\nseed_group: servers\nkey: k${turn}\n`);
    session.update();
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1_000;
  });
  return median(times.slice(WARM_UP));
}

const [few, many] = [keystrokeMs(100), keystrokeMs(200)];
report({
  what: "findings after an edit in Ansible, 1,000 files, 100 hosts",
  measured: `${few.toFixed(0)} ms`,
  beside: `200 hosts take ${(many / few).toFixed(1)} times as long`,
});
