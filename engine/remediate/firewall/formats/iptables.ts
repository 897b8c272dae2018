/**
 * iptables and ip6tables, both backends: one chain of our own in the table `raw`, which PREROUTING enters
 * first. That is before connection tracking, NAT and every stateful accept, and covers what a machine
 * receives and what it forwards. iptables-restore loads each address family in one transaction, but not both
 * families in the same one.
 */
import { msg } from "../../../base/message.ts";
import type { FirewallFormat, RuleFile } from "../format.ts";
import { hostTargets, routerTargets, type Policy, type RuleTarget } from "../policy.ts";
import { chainName, countMatches, dropMatches, familiesOf } from "./iptablesRules.ts";
import { hostFiles, type HostParts } from "./hostScript.ts";
import { heredoc, withInput } from "./header.ts";

/**
 * A router has one rule for each pair of source and target. More rules than this slow down every forwarded
 * packet.
 */
const ROUTER_RULES_MAX = 500;

const PROGRAMS = { 4: "iptables", 6: "ip6tables" } as const;

export const iptables: FirewallFormat = {
  id: "iptables",
  title: msg`iptables and ip6tables`,
  group: "Host",
  isScript: true,
  isTested: true,
  card: msg`denies · IPv4 and IPv6 · atomic per family · undo · dry run`,
  render: (policy) => files(policy, "iptables and ip6tables", hostTargets(policy)),
};

export const iptablesRouter: FirewallFormat = {
  id: "iptables-router",
  title: msg`iptables on the routers between`,
  group: "Router",
  isScript: true,
  isTested: true,
  card: msg`denies what crosses the router · IPv4 and IPv6 · atomic per family · undo · dry run`,
  render: (policy) => files(policy, "iptables on the routers between", routerTargets(policy)),
};

function files(policy: Policy, title: string, targets: readonly RuleTarget[]): RuleFile[] {
  return hostFiles(policy, {
    title,
    isTested: true,
    targets,
    needs: ["ip"],
    notes: [
      "The rules are lost after a reboot, and when the table raw is restored as a whole.",
      "To use the legacy backend, set IPTABLES=iptables-legacy IP6TABLES=ip6tables-legacy. `iptables -V` shows which one this host uses.",
      "They are in their own chain in table raw, called first from PREROUTING, so they come before connection tracking and every stateful accept.",
      ...manyRules(policy, targets),
    ],
    names: [
      `chain='${chainName(policy)}'`,
      "ipv4=${IPTABLES:-iptables}",
      "ipv6=${IP6TABLES:-ip6tables}",
      'has_family() { command -v "$1" >/dev/null 2>&1; }',
      "leave() {",
      '  has_family "$1" || return 0',
      '  while "$1" -w 5 -t raw -D PREROUTING -j "$chain" 2>/dev/null; do :; done',
      '  "$1" -w 5 -t raw -F "$chain" 2>/dev/null || return 0',
      '  "$1" -w 5 -t raw -X "$chain"',
      "}",
    ],
    rules: [
      ...targets.flatMap((target) =>
        ([4, 6] as const).flatMap((family) =>
          heredoc(`rules_${target.key}_${family}`, restoreBlock(policy, target, family)),
        ),
      ),
      "wants_family() { \"rules_${side}_$1\" | grep -q '^-A'; }",
      'enter() { "$1" -w 5 -t raw -C PREROUTING -j "$chain" 2>/dev/null || "$1" -w 5 -t raw -I PREROUTING 1 -j "$chain"; }',
    ],
    ...bareParts(policy),
    dryRun: [
      "wants_family 4 || wants_family 6 || return 1",
      'if wants_family 4; then "rules_${side}_4" | "$ipv4-restore" -w 5 --test --noflush || return 1; fi',
      'if wants_family 6; then "rules_${side}_6" | "$ipv6-restore" -w 5 --test --noflush || return 1; fi',
    ],
    load: [
      "# An address family without rules in this revision loses its old ones.",
      'if wants_family 4; then "rules_${side}_4" | "$ipv4-restore" -w 5 --noflush && enter "$ipv4" || return 1; else leave "$ipv4"; fi',
      'if wants_family 6; then "rules_${side}_6" | "$ipv6-restore" -w 5 --noflush && enter "$ipv6" || return 1; else leave "$ipv6"; fi',
    ],
    unload: ['leave "$ipv4"', 'leave "$ipv6"'],
    list: [
      'for program in "$ipv4" "$ipv6"; do',
      '  has_family "$program" || continue',
      '  "$program" -w 5 -t raw -C PREROUTING -j "$chain" 2>/dev/null || continue',
      '  "$program" -w 5 -t raw -L "$chain" -v -n -x 2>/dev/null | sed -n "/rev=$revision/s/^[[:space:]]*//p"',
      "done",
    ],
    loaded: [
      `for program in "$ipv4" "$ipv6"; do "$program" -w 5 -t raw -S "$chain" 2>/dev/null | sed -n '/^-A/p'; done`,
    ],
    dropped: ["list_rules | awk '{ sum += $1 } END { print sum + 0 }'"],
    rulesOn: (target) => countMatches(policy, target),
  });
}

function manyRules(policy: Policy, targets: readonly RuleTarget[]): string[] {
  const [router] = targets;
  const count = router?.key === "R" ? countMatches(policy, router) : 0;
  return count <= ROUTER_RULES_MAX
    ? []
    : [
        `${count} RULES slow down this router, because iptables checks them one by one for every packet. Use nftables on this router, or accept wider ranges.`,
      ];
}

/** Naming the chain in a restore empties it; with `--noflush`, the rest of `raw` stays as it is. */
function restoreBlock(
  policy: Policy,
  target: RuleTarget,
  family: 4 | 6,
  more: readonly string[] = [],
): string[] {
  return [
    "*raw",
    `:${chainName(policy)} - [0:0]`,
    ...dropMatches(policy, target, family).map((match) => `-A ${chainName(policy)} ${match}`),
    ...more,
    "COMMIT",
  ];
}

function bareParts(policy: Policy): Pick<HostParts, "plain" | "bare" | "bareUndo"> {
  const chain = chainName(policy);
  return {
    plain: (target) =>
      familiesOf(policy).map((family) => ({
        place: `${PROGRAMS[family]}-restore`,
        lines: restoreBlock(policy, target, family, [`-I PREROUTING 1 -j ${chain}`]),
      })),
    bare: (target) =>
      familiesOf(policy).flatMap((family) => [
        ...withInput(`${PROGRAMS[family]}-restore --noflush`, restoreBlock(policy, target, family)),
        `${PROGRAMS[family]} -t raw -I PREROUTING 1 -j ${chain}`,
      ]),
    bareUndo: familiesOf(policy).flatMap((family) =>
      ["-D PREROUTING -j", "-F", "-X"].map((task) => `${PROGRAMS[family]} -t raw ${task} ${chain}`),
    ),
  };
}
