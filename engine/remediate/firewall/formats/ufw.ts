/**
 * ufw: a marked block in before.rules and before6.rules, ahead of the first rule of ufw-before-input. ufw's
 * own `deny` rules come after its stateful accept, where a drop never ends existing flows.
 */
import { msg, t } from "../../../base/message.ts";
import type { FirewallFormat } from "../format.ts";
import { hostTargets, type Policy, type RuleTarget } from "../policy.ts";
import { hostFiles, type HostParts } from "./hostScript.ts";
import { countMatches, dropMatches, familiesOf } from "./iptablesRules.ts";
import { heredoc } from "./header.ts";

export const ufw: FirewallFormat = {
  id: "ufw",
  title: "ufw",
  group: "Host",
  isScript: true,
  isTested: true,
  card: msg`denies · IPv4 and IPv6 · reloads ufw · undo · dry run`,
  render: (policy) =>
    hostFiles(policy, {
      title: "ufw",
      isTested: true,
      targets: hostTargets(policy),
      needs: ["ufw", "iptables", "ip6tables", "ip"],
      notes: NOTES,
      names: NAMES,
      rules: [
        ...hostTargets(policy).flatMap((target) =>
          ([4, 6] as const).flatMap((family) =>
            heredoc(`rules_${target.key}_${family}`, block(policy, target, family)),
          ),
        ),
        "# with_block FILE FAMILY: prints it with Lanekeeper's block before the first rule of its input chain.",
        "with_block() {",
        '  without_block "$1" | while IFS= read -r line; do',
        '    case "$line" in',
        '      "-A ufw-before-input"* | "-A ufw6-before-input"*)',
        '        [ -n "${placed:-}" ] || { echo "$begin"; "rules_${side}_$2"; echo "$end"; placed=yes; } ;;',
        "    esac",
        "    printf '%s\\n' \"$line\"",
        "  done",
        "}",
      ],
      ...bareParts(policy),
      dryRun: [
        `is_active || { echo "ufw is not active" >&2; return 1; }`,
        'with_block "$etc/before.rules" 4 | iptables-restore -w 5 --test --noflush || return 1',
        'with_block "$etc/before6.rules" 6 | ip6tables-restore -w 5 --test --noflush || return 1',
      ],
      load: [
        'with_block "$etc/before.rules" 4 | put "$etc/before.rules" || return 1',
        'with_block "$etc/before6.rules" 6 | put "$etc/before6.rules" || return 1',
        "reload",
      ],
      unload: [
        'for file in "$etc/before.rules" "$etc/before6.rules"; do',
        '  if grep -qxF "$begin" "$file" 2>/dev/null; then without_block "$file" | put "$file"; changed=yes; fi',
        "done",
        'if [ -n "${changed:-}" ]; then reload; fi',
      ],
      list: [
        'iptables -w 5 -L ufw-before-input -v -n -x 2>/dev/null | sed -n "/rev=$revision/s/^[[:space:]]*//p"',
        'ip6tables -w 5 -L ufw6-before-input -v -n -x 2>/dev/null | sed -n "/rev=$revision/s/^[[:space:]]*//p"',
      ],
      // In the kernel, nothing tells this set's rules from those of another.
      loaded: [`sed -n "/^$begin\\$/,/^$end\\$/{/^-A/p;}" "$etc/before.rules" "$etc/before6.rules"`],
      dropped: ["list_rules | awk '{ sum += $1 } END { print sum + 0 }'"],
      rulesOn: (target) => countMatches(policy, target),
    }),
};

const NOTES = [
  "If agents run in containers with published ports, use nftables or iptables instead. ufw filters only what the host itself receives.",
  "The rules are a marked block in before.rules and before6.rules, before ufw's stateful accept. A plain `ufw deny` comes after it and doesn't end existing connections.",
  "The rules stay after a reboot, but the rollback timer doesn't. To remove them, run undo.",
];

const NAMES = [
  "etc=${UFW_ETC:-/etc/ufw}",
  `begin="# BEGIN lanekeeper $set_id"`,
  `end="# END lanekeeper $set_id"`,
  "# Prints a rules file without Lanekeeper's block.",
  'without_block() { awk -v begin="$begin" -v end="$end" \'$0 == begin { skip = 1 } !skip { print } $0 == end { skip = 0 }\' "$1"; }',
  "# ufw speaks the language of its user.",
  "is_active() { LANGUAGE=C LC_ALL=C ufw status | grep -q '^Status: active'; }",
  "reload() { if is_active; then ufw reload >/dev/null; fi; }",
  "# Replaces a file by standard input, keeping its mode and owner.",
  'put() { cat >"$1.lanekeeper" && cat "$1.lanekeeper" >"$1" && rm -f "$1.lanekeeper"; }',
];

const FILES = { 4: "before.rules", 6: "before6.rules" } as const;
const CHAINS = { 4: "ufw-before-input", 6: "ufw6-before-input" } as const;

function block(policy: Policy, target: RuleTarget, family: 4 | 6): string[] {
  return dropMatches(policy, target, family).map((match) => `-A ${CHAINS[family]} ${match}`);
}

function bareParts(policy: Policy): Pick<HostParts, "plain" | "bare" | "bareUndo"> {
  return {
    plain: (target) =>
      familiesOf(policy).map((family) => ({
        place: t`the top of ${CHAINS[family]} in /etc/ufw/${FILES[family]}`,
        lines: block(policy, target, family),
      })),
    bare: (target) => [
      ...familiesOf(policy).flatMap((family) => [
        `# Put these lines into /etc/ufw/${FILES[family]}, before its first -A ${CHAINS[family]}:`,
        `# BEGIN lanekeeper ${policy.id}`,
        ...block(policy, target, family),
        `# END lanekeeper ${policy.id}`,
      ]),
      "# Then run:",
      "ufw reload",
    ],
    bareUndo: [
      ...familiesOf(policy).map(
        (family) =>
          `sed -i '/^# BEGIN lanekeeper ${policy.id}$/,/^# END lanekeeper ${policy.id}$/d' /etc/ufw/${FILES[family]}`,
      ),
      "ufw reload",
    ],
  };
}
