/**
 * Writes the openings of one kind of host as shell lines for its firewall, with their undo. The lines stay English.
 * test/netns/allow.full.test.ts applies them as printed.
 *
 * Invariant: they only add accepts. They never flush, reload or enable a firewall.
 * Invariant: they come before the host's own drops, but after Lanekeeper's blocks, which drop a packet earlier.
 * Invariant: a second run changes nothing.
 */
import { formatCidr } from "../../../base/address.ts";
import { msg, term, type Message } from "../../../base/message.ts";
import type { AllowFormat } from "../../../view/commandSheet.ts";
import { familyOf } from "../cidrs.ts";
import { fingerprint } from "../plainText.ts";
import type { Opening } from "./openings.ts";

export interface AcceptRules {
  readonly lines: readonly string[];
  readonly undo: readonly string[];
}

/** The rules of one address family. */
interface RuleSet {
  readonly family: 4 | 6;
  /** The comment by which the rules are found again. */
  readonly tag: string;
  readonly rules: readonly { protocol: "tcp" | "udp"; port: number; from: readonly string[] }[];
  /** The TCP ports that this host calls. A firewall that drops all input drops their replies too. */
  readonly calledPorts: readonly number[];
}

const FORMATS: Readonly<Record<AllowFormat, (set: RuleSet) => AcceptRules>> = {
  nftables,
  iptables,
  ufw,
  firewalld,
};

export const HOW_LONG_RULES_LAST: Readonly<Record<AllowFormat, Message>> = {
  nftables: msg`The rules last until a reload or reboot. To keep them, add them to the host's nftables.conf.`,
  iptables: msg`The rules last until a reload or reboot. To keep them, save them as you do the host's other rules.`,
  ufw: msg`ufw keeps the rules after a reboot. The undo also removes an equal rule that you had before.`,
  firewalld: msg`The rules last until a reload or reboot. To keep them, run them again with ${term("`--permanent`")}.`,
};

export function acceptRules(
  format: AllowFormat,
  openings: readonly Opening[],
  calledPorts: readonly number[],
): AcceptRules {
  const written = ([4, 6] as const).flatMap((family) => {
    const rules = openings.flatMap((opening) => rulesOf(opening, family));
    const tag = `lanekeeper-allow-${fingerprint(JSON.stringify([rules, calledPorts]))}`;
    return rules.length === 0 ? [] : FORMATS[format]({ family, tag, rules, calledPorts });
  });
  return { lines: written.flatMap(({ lines }) => lines), undo: written.flatMap(({ undo }) => undo) };
}

function rulesOf({ from: ranges, ports, protocols }: Opening, family: 4 | 6): RuleSet["rules"] {
  const from = ranges.filter((range) => familyOf(range) === family).map(formatCidr);
  return from.length === 0
    ? []
    : ports.flatMap((port) => protocols.map((protocol) => ({ protocol, port, from })));
}

/**
 * An accept doesn't overrule another chain's drop, so the rules go into each of the host's input chains. Those of
 * firewalld and iptables are left alone: iptables can't read its table any more once it has such a rule.
 */
function nftables({ family, tag, rules, calledPorts }: RuleSet): AcceptRules {
  const ip = family === 4 ? "ip" : "ip6";
  const matches = [
    ...rules.map(
      ({ protocol, port, from }) => `${ip} saddr { ${from.join(", ")} } ${protocol} dport ${port}`,
    ),
    `tcp sport { ${calledPorts.join(", ")} } ct state established`,
  ];
  const inEachChain = (lines: readonly string[]): string[] => [
    `chains=$(nft list chains | awk '$1 == "table" { t = $2 " " $3 } $1 == "chain" { c = $2 } /filter hook input/ { print t, c }' |`,
    `  grep -Ev '^inet firewalld |^${ip} (filter|mangle|security) INPUT$' |`,
    `  grep -E '^(inet|${ip}) ') || { echo 'This host has no input chain of its own. Use another format.' >&2; false; }`,
    'echo "$chains" | grep . |',
    "  while read -r chain; do",
    ...lines.map((line) => `    ${line}`),
    "  done",
  ];

  return {
    lines: inEachChain([
      `nft list chain "$chain" | grep -q ${tag} && continue`,
      ...matches.map((match) => `nft insert rule "$chain" '${match} accept comment "${tag}"'`),
    ]),
    undo: inEachChain([
      `nft -a list chain "$chain" | awk '/${tag}/ { print $NF }' | xargs -r -n 1 nft delete rule "$chain" handle`,
    ]),
  };
}

/** Under ufw, Lanekeeper's blocks are reached from INPUT, so an accept at its top would overrule them. */
function iptables({ family, tag, rules, calledPorts }: RuleSet): AcceptRules {
  const program = family === 4 ? "iptables" : "ip6tables";
  const matches = [
    ...rules.map(({ protocol, port, from }) => `-s ${from.join(",")} -p ${protocol} --dport ${port}`),
    ...calledPorts.map((port) => `-p tcp --sport ${port} -m conntrack --ctstate ESTABLISHED`),
  ];

  return {
    lines: [
      `if ${program} -w -S | grep -q '^-A ufw.*-before-input'; then`,
      "  echo 'This host uses ufw. Use that format.' >&2; false",
      `elif ! ${program} -w -S INPUT | grep -q ${tag}; then`,
      ...matches.map((match) => `  ${program} -w -I INPUT ${match} -m comment --comment ${tag} -j ACCEPT`),
      "fi",
    ],
    undo: [`${program} -w -S INPUT | sed -n '/${tag}/s/^-A/-D/p' | xargs -r -L 1 ${program} -w`],
  };
}

/** ufw accepts replies by itself, and skips a rule that it has. */
function ufw({ rules }: RuleSet): AcceptRules {
  const allows = rules.flatMap(({ protocol, port, from }) =>
    from.map((range) => `allow from ${range} to any port ${port} proto ${protocol}`),
  );
  return {
    lines: allows.map((allow) => `ufw prepend ${allow} comment lanekeeper`),
    undo: allows.map((allow) => `ufw delete ${allow}`),
  };
}

/** So does firewalld. Members may arrive in any zone that is in use. */
function firewalld({ family, rules }: RuleSet): AcceptRules {
  const richRules = rules.flatMap(({ protocol, port, from }) =>
    from.map(
      (range) =>
        `rule priority=-1 family=ipv${family} source address=${range} port port=${port} protocol=${protocol} accept`,
    ),
  );
  const inEachZone = (task: "add" | "remove"): string[] => [
    "for zone in $({ firewall-cmd --get-default-zone; firewall-cmd --get-active-zones; } | cut -d ' ' -f 1 | sort -u); do",
    ...richRules.map((rule) => `  firewall-cmd --zone="$zone" --${task}-rich-rule='${rule}'`),
    "done",
  ];
  return { lines: inEachZone("add"), undo: inEachZone("remove") };
}
