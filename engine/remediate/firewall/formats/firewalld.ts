/**
 * firewalld: direct rules in the table `raw`, before connection tracking. Zones and rich rules of any
 * priority come after firewalld's stateful accept, where a drop never ends existing flows.
 */
import { msg } from "../../../base/message.ts";
import type { FirewallFormat } from "../format.ts";
import { hostTargets, type Policy, type RuleTarget } from "../policy.ts";
import { hostFiles, type HostParts } from "./hostScript.ts";
import { chainName, countMatches, dropMatches, familiesOf } from "./iptablesRules.ts";
import { heredoc } from "./header.ts";

export const firewalld: FirewallFormat = {
  id: "firewalld",
  title: "firewalld",
  group: "Host",
  isScript: true,
  isTested: true,
  card: msg`denies · IPv4 and IPv6 · rule by rule, not atomic · undo`,
  render: (policy) =>
    hostFiles(policy, {
      title: "firewalld",
      isTested: true,
      targets: hostTargets(policy),
      needs: ["firewall-cmd", "iptables", "ip6tables", "ip"],
      notes: NOTES,
      names: [
        `chain='${chainName(policy)}'`,
        'direct() { firewall-cmd -q --direct "$@"; }',
        "forget() {",
        '  direct --query-chain "$1" raw "$chain" || return 0',
        '  direct --remove-rule "$1" raw PREROUTING 0 -j "$chain" || :',
        '  direct --remove-rules "$1" raw "$chain" || :',
        '  direct --remove-chain "$1" raw "$chain"',
        "}",
      ],
      rules: [
        ...hostTargets(policy).flatMap((target) =>
          ([4, 6] as const).flatMap((family) =>
            heredoc(`rules_${target.key}_${family}`, restoreBlock(policy, target, family)),
          ),
        ),
        "# add FAMILY: every rule of a side, one by one. Only the comment has blanks in it.",
        "add() {",
        "  family=$1",
        '  "rules_${side}_$family" | sed -n "s/^-A $chain //p" | while IFS= read -r rule; do',
        '    eval "set -- $rule"',
        '    direct --add-rule "ipv$family" raw "$chain" 0 "$@" || exit 1',
        "  done",
        "}",
      ],
      ...bareParts(policy),
      dryRun: [
        "firewall-cmd --state >/dev/null 2>&1 || { echo 'firewalld is not running' >&2; return 1; }",
        '"rules_${side}_4" | iptables-restore -w 5 --test --noflush || return 1',
        '"rules_${side}_6" | ip6tables-restore -w 5 --test --noflush || return 1',
      ],
      load: [
        "unload || return 1",
        "for family in 4 6; do",
        '  direct --add-chain "ipv$family" raw "$chain" || return 1',
        '  add "$family" || return 1',
        '  direct --add-rule "ipv$family" raw PREROUTING 0 -j "$chain" || return 1',
        "done",
      ],
      unload: ["forget ipv4", "forget ipv6"],
      list: [
        "for program in iptables ip6tables; do",
        // With its iptables backend, firewalld puts the jump into PREROUTING_direct.
        '  "$program" -w 5 -t raw -S 2>/dev/null | grep -Eqx -e "-A PREROUTING(_direct)? -j $chain" || continue',
        '  "$program" -w 5 -t raw -L "$chain" -v -n -x 2>/dev/null | sed -n "/rev=$revision/s/^[[:space:]]*//p"',
        "done",
      ],
      loaded: [
        `for program in iptables ip6tables; do "$program" -w 5 -t raw -S "$chain" 2>/dev/null | sed -n '/^-A/p'; done`,
      ],
      dropped: ["list_rules | awk '{ sum += $1 } END { print sum + 0 }'"],
      rulesOn: (target) => countMatches(policy, target),
    }),
};

const NOTES = [
  "The rules are lost after `firewall-cmd --reload` and after a reboot. Then apply them again. They are direct rules of the running firewalld, in their own chain in table raw.",
  "They are loaded one by one, which is slow for many ranges. Newer versions of firewalld call the direct interface deprecated.",
];

function direct(task: string, family: 4 | 6, words: string): string {
  return `firewall-cmd --direct --${task} ipv${family} raw ${words}`;
}

function restoreBlock(policy: Policy, target: RuleTarget, family: 4 | 6): string[] {
  const chain = chainName(policy);
  return [
    "*raw",
    `:${chain} - [0:0]`,
    ...dropMatches(policy, target, family).map((match) => `-A ${chain} ${match}`),
    "COMMIT",
  ];
}

function bareParts(policy: Policy): Pick<HostParts, "plain" | "bare" | "bareUndo"> {
  const chain = chainName(policy);
  const bare = (target: RuleTarget): string[] =>
    familiesOf(policy).flatMap((family) => [
      direct("add-chain", family, chain),
      ...dropMatches(policy, target, family).map((match) =>
        direct("add-rule", family, `${chain} 0 ${match}`),
      ),
      direct("add-rule", family, `PREROUTING 0 -j ${chain}`),
    ]);
  return {
    plain: (target) => [{ place: "firewalld", lines: bare(target) }],
    bare,
    bareUndo: familiesOf(policy).flatMap((family) => [
      direct("remove-rule", family, `PREROUTING 0 -j ${chain}`),
      direct("remove-rules", family, chain),
      direct("remove-chain", family, chain),
    ]),
  };
}
