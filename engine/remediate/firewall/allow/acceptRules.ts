/**
 * Writes the openings of one kind of host as shell lines for its firewall, with their undo. The lines stay English.
 * test/netns/allow.full.test.ts applies them as printed.
 *
 * Invariant: they only add accepts. They never flush, reload or enable a firewall.
 * Invariant: they come before the host's own drops, but after Lanekeeper's blocks, which drop a packet earlier.
 * Invariant: a second run changes nothing, and the undo removes all that they added.
 * Invariant: they never say that a port is open. Only a packet from another host can show that.
 * Invariant: they fail while they can see a rule that drops this traffic, in any firewall. A packet must pass all.
 */
import { formatAddress, formatCidr } from "../../../base/address.ts";
import { msg, t, term, type Message } from "../../../base/message.ts";
import type { AllowFormat, PlainLines } from "../../../view/separation/commandSheet.ts";
import { familyOf } from "../cidrs.ts";
import { fingerprint } from "../plainText.ts";
import type { Opening } from "./openings.ts";
import { findUfwObstacle } from "./ufwSkips.ts";
import { findEarlyDrop, FIRST_DROP, portDropIn, type AllowedTraffic } from "./visibleDrops.ts";

export interface AcceptRules {
  readonly lines: readonly string[];
  readonly plain: readonly PlainLines[];
  readonly undo: readonly string[];
}

/** One format's lines for a `RuleSet`. `isApplied` is a command that fails if the host doesn't use that firewall. */
interface Written extends Pick<AcceptRules, "lines" | "plain" | "undo"> {
  readonly isApplied: string;
  /** Lines that look for what else keeps this firewall from taking the rules. */
  readonly check?: readonly string[];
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

const FORMATS: Readonly<Record<AllowFormat, (set: RuleSet) => Written>> = {
  nftables,
  iptables,
  ufw,
  firewalld,
};

export const HOW_LONG_RULES_LAST: Readonly<Record<AllowFormat, Message>> = {
  nftables: msg`The rules last until a reload or reboot. To keep them, put the accept rules into the input chain of the host's nftables.conf.`,
  iptables: msg`The rules last until a reload or reboot. To keep them, save them as you do the host's other rules.`,
  ufw: msg`ufw keeps the rules after a reboot.`,
  firewalld: msg`The rules last until a reload or reboot. To keep them, run them again with ${term("`--permanent`")}.`,
};

/** `host` is the address of the one host that gets these rules, for the command that tests them. */
export function acceptRules(
  format: AllowFormat,
  openings: readonly Opening[],
  calledPorts: readonly number[],
  host = "THIS_HOST",
): AcceptRules {
  const sets = ([4, 6] as const).flatMap((family) => {
    const rules = openings.flatMap((opening) => rulesOf(opening, family));
    const tag = `lanekeeper-allow-${fingerprint(JSON.stringify([rules, calledPorts]))}`;
    return rules.length === 0 ? [] : { family, tag, rules, calledPorts };
  });
  const written = sets.map(FORMATS[format]);

  const check = [
    "# Another firewall may drop these packets too.",
    format === "ufw" ? "other= drop= obstacle=" : "other= drop=",
    ...FIRST_DROP,
    ...written.map(({ isApplied }) => `${isApplied} || other='its own firewall'`),
    ...written.flatMap((each) => each.check ?? []),
    ...sets.flatMap((set) => findOthers(format, set)),
    `if [ "$other" ]; then echo "Not open yet: this host needs these rules for $other." >&2; false`,
    ...(format === "ufw" ? [`elif [ "$obstacle" ]; then echo "${UFW_SKIPPED}" >&2; false`] : []),
    `elif [ "$drop" ]; then echo "Not open yet: this rule drops the packets first: $drop" >&2; false`,
    `else echo "${whatWasAdded(format, sets, host)}"; fi`,
  ];
  return {
    lines: [...written.flatMap(({ lines }) => lines), ...check],
    plain: written.flatMap(({ plain }) => plain),
    undo: written.flatMap(({ undo }) => undo),
  };
}

const UFW_SKIPPED =
  "Not open yet: ufw skipped a rule, because it has an equal one. In the way is: $obstacle. Find that with 'ufw status numbered', and delete or move it.";

/** `check-pool` tests a gossip port over both protocols, and `nc` any other. */
function whatWasAdded(format: AllowFormat, sets: readonly RuleSet[], host: string): string {
  const rules = sets.flatMap((set) => set.rules);
  const added = new Set(rules.map(({ protocol, port }) => `${port}/${protocol}`));
  const tests = [...new Set(rules.map(({ port }) => port))].map((port) =>
    added.has(`${port}/udp`)
      ? `'lanekeeper check-pool ${formatAddress({ ip: host, port })}'`
      : `'nc -vzw 3 ${host} ${port}'`,
  );
  return `Added to ${format}, unless it had them: rules that accept ${[...added].join(", ")}. To test the path, run ${tests.join(" and ")} on a host that they admit.`;
}

/**
 * Sets `other` to a firewall that drops this traffic and lacks the rules, and `drop` to a rule that the rules can't
 * overrule. ufw works through iptables.
 */
function findOthers(format: AllowFormat, set: RuleSet): string[] {
  const { family, tag } = set;
  const program = iptablesFor(family);
  const admitted = admittedBy(set);
  const nft = [
    `nft -s list ruleset 2>/dev/null | awk -v RS='\\n}' '/table (inet|${ipFor(family)}) / && /hook input/ && !/inet firewalld|ip6? filter.*INPUT/ &&`,
    `  /hook input[^\\n]*drop|\\t(counter )?(log.* )?(drop|reject)|${portDropIn(admitted)}/ && !/${tag}/' | grep -q . && other=nftables`,
  ];
  const unlessApplied = format === "ufw" || format === "iptables" ? '[ "$other" ] && ' : "";
  const netfilter = [
    `admitted='${admitted.flat().join(" ")}'`,
    ...findEarlyDrop(program, admitted),
    `late=$(first_drop ${program} filter INPUT); drop=\${drop:-$late}`,
    `${unlessApplied}[ "$late" ] &&`,
    `  ! { ${program} -S INPUT; ufw status; } 2>&1 | grep -q ${tag} && other=$(${usesUfw(family)} && echo ufw || echo iptables)`,
  ];
  const daemon = `firewall-cmd -q --state 2>/dev/null && ! firewall-cmd -q --query-rich-rule='${richRules(set).at(-1)}' && other=firewalld`;

  return [...(format === "nftables" ? [] : nft), ...netfilter, ...(format === "firewalld" ? [] : [daemon])];
}

function admittedBy({ rules }: RuleSet): AllowedTraffic[] {
  return rules.flatMap(({ protocol, port, from }) => from.map((range) => [range, protocol, port] as const));
}

function ipFor(family: RuleSet["family"]): string {
  return family === 4 ? "ip" : "ip6";
}

function iptablesFor(family: RuleSet["family"]): string {
  return family === 4 ? "iptables" : "ip6tables";
}

function usesUfw(family: RuleSet["family"]): string {
  return `${iptablesFor(family)} -w -S | grep -q '^-A ufw.*-before-input'`;
}

function rulesOf({ from: ranges, ports, protocols }: Opening, family: 4 | 6): RuleSet["rules"] {
  const from = ranges.filter((range) => familyOf(range) === family).map(formatCidr);
  return from.length === 0
    ? []
    : ports.flatMap((port) => protocols.map((protocol) => ({ protocol, port, from })));
}

/**
 * An accept doesn't overrule another chain's drop, so the rules go into each of the host's input chains. Those of
 * firewalld and iptables are left alone: iptables can't read its table any more once it has such a rule. A chain with
 * one of iptables' names, such as `ip filter INPUT`, is the host's own if iptables can't list it.
 */
function nftables({ family, tag, rules, calledPorts }: RuleSet): Written {
  const ip = ipFor(family);
  const matches = [
    ...rules.map(
      ({ protocol, port, from }) => `${ip} saddr { ${from.join(", ")} } ${protocol} dport ${port}`,
    ),
    ...(calledPorts.length === 0 ? [] : [`tcp sport { ${calledPorts.join(", ")} } ct state established`]),
  ];
  const inEachChain = (lines: readonly string[]): string[] => [
    `nft list chains | awk '$1 == "table" { t = $2 " " $3 } $1 == "chain" { c = $2 } /filter hook input/ { print t, c }' |`,
    `  grep -E '^(inet|${ip}) ' | grep -v '^inet firewalld ' | while read -r chain; do`,
    ...lines.map((line) => `    ${line}`),
    "  done",
  ];

  return {
    lines: inEachChain([
      `table=$(echo "$chain" | sed -En 's/^${ip} (filter|mangle|security) INPUT$/\\1/p')`,
      `[ "$table" ] && ${iptablesFor(family)}-nft -w -t "$table" -S INPUT >/dev/null 2>&1 && continue`,
      `nft list chain "$chain" | grep -q ${tag} && continue`,
      ...matches.map((match) => `nft insert rule "$chain" '${match} accept comment "${tag}"'`),
    ]),
    plain: [{ place: t`At the top of the input chain`, lines: matches.map((match) => `${match} accept`) }],
    isApplied: `nft list ruleset 2>&1 | grep -q ${tag}`,
    undo: inEachChain([
      `nft -a list chain "$chain" | awk '/${tag}/ { print $NF }' | xargs -r -n 1 nft delete rule "$chain" handle`,
    ]),
  };
}

/**
 * Under ufw, Lanekeeper's blocks are reached from INPUT, so an accept at its top would overrule them. If nftables has
 * written to INPUT, iptables can still add rules there, but can no longer list them.
 */
function iptables({ family, tag, rules, calledPorts }: RuleSet): Written {
  const program = iptablesFor(family);
  const accept = `-m comment --comment ${tag} -j ACCEPT`;
  const matchOf = ({ protocol, port }: RuleSet["rules"][number], from: string): string =>
    `-s ${from} -p ${protocol} --dport ${port}`;
  const replies = calledPorts.map((port) => `-p tcp --sport ${port} -m conntrack --ctstate ESTABLISHED`);
  const matches = [...rules.map((rule) => matchOf(rule, rule.from.join(","))), ...replies];
  const deleteAll = (match: string): string =>
    `while ${program} -w -D INPUT ${match} ${accept} 2>/dev/null; do :; done`;
  const canList = `${program} -w -S INPUT >/dev/null`;

  return {
    lines: [
      `if ${canList} && ! ${usesUfw(family)} && ! ${program} -w -S INPUT | grep -q ${tag}; then`,
      ...matches.map((match) => `  ${program} -w -I INPUT ${match} ${accept}`),
      "fi",
    ],
    plain: [
      {
        place: t`In the table filter of ${program}`,
        lines: matches.map((match) => `-I INPUT ${match} -j ACCEPT`),
      },
    ],
    isApplied: `${program} -w -S INPUT | grep -q ${tag}`,
    check: [
      `${canList} 2>&1 || ! nft list chain ${ipFor(family)} filter INPUT >/dev/null 2>&1 || other=nftables`,
    ],
    // A rule can be deleted by its text even where it can't be listed.
    undo: [
      ...rules.map(
        (rule) => `for from in ${rule.from.join(" ")}; do ${deleteAll(matchOf(rule, '"$from"'))}; done`,
      ),
      ...replies.map(deleteAll),
      `[ "$(id -u)" = 0 ] || { echo "Nothing was removed: run this as root." >&2; false; }`,
    ],
  };
}

/**
 * ufw accepts replies by itself. While it is off, its rules do nothing. With the comment, `ufw delete` spares an equal
 * rule that the host had before.
 */
function ufw(set: RuleSet): Written {
  const { family, tag } = set;
  const admitted = admittedBy(set);
  const allows = admitted.map(
    ([range, protocol, port]) => `allow from ${range} to any port ${port} proto ${protocol}`,
  );
  return {
    lines: allows.map((allow) => `ufw prepend ${allow} comment ${tag}`),
    plain: [{ place: "", lines: allows.map((allow) => `ufw prepend ${allow}`) }],
    isApplied: usesUfw(family),
    check: findUfwObstacle(iptablesFor(family), `${family === 4 ? "ufw" : "ufw6"}-user-input`, admitted),
    undo: allows.map((allow) => `ufw delete ${allow} comment ${tag}`),
  };
}

/** firewalld accepts replies by itself too. Members may arrive in any zone that is in use. */
function firewalld(set: RuleSet): Written {
  const inEachZone = (task: "add" | "remove"): string[] => [
    "for zone in $({ firewall-cmd --get-default-zone; firewall-cmd --get-active-zones; } | cut -d ' ' -f 1 | sort -u); do",
    ...richRules(set).map((rule) => `  firewall-cmd --zone="$zone" --${task}-rich-rule='${rule}'`),
    "done",
  ];
  return {
    lines: inEachZone("add"),
    plain: [{ place: t`Rich rules, for each zone in use`, lines: richRules(set) }],
    isApplied: "firewall-cmd -q --state",
    undo: inEachZone("remove"),
  };
}

function richRules({ family, rules }: RuleSet): string[] {
  return rules.flatMap(({ protocol, port, from }) =>
    from.map(
      (range) =>
        `rule priority=-1 family=ipv${family} source address=${range} port port=${port} protocol=${protocol} accept`,
    ),
  );
}
