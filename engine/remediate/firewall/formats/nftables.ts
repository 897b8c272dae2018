/**
 * nftables: one table of our own, one base chain before connection tracking, NAT and every other filter, for
 * what a machine receives and for what it forwards: to a router's other side, or to a container whose port it
 * publishes. Loading is one transaction. A drop anywhere is final, whatever other tables accept.
 */
import { formatCidr, type Cidr } from "../../../base/address.ts";
import { chunks } from "../../../base/collections.ts";
import { msg } from "../../../base/message.ts";
import type { FirewallFormat, RuleFile } from "../format.ts";
import { tagText } from "../plainText.ts";
import type { DroppedTraffic } from "../ports.ts";
import { hostTargets, routerTargets, type Policy, type DropRule, type RuleTarget } from "../policy.ts";
import { hostFiles } from "./hostScript.ts";
import { heredoc, withInput } from "./header.ts";

export const nftables: FirewallFormat = {
  id: "nftables",
  title: "nftables",
  group: "Host",
  isScript: true,
  isTested: true,
  card: msg`denies · IPv4 and IPv6 · atomic · undo · dry run`,
  render: (policy) => files(policy, "nftables", hostTargets(policy)),
};

export const nftablesRouter: FirewallFormat = {
  id: "nftables-router",
  title: msg`nftables on the routers between`,
  group: "Router",
  isScript: true,
  isTested: true,
  card: msg`denies what crosses the router · IPv4 and IPv6 · atomic · undo · dry run`,
  render: (policy) => files(policy, "nftables on the routers between", routerTargets(policy)),
};

function files(policy: Policy, title: string, targets: readonly RuleTarget[]): RuleFile[] {
  return hostFiles(policy, {
    title,
    isTested: true,
    targets,
    needs: ["nft", "ip"],
    notes: [
      "The rules are lost after a reboot, after `flush ruleset`, and after a restart of nftables.service, which begins with it.",
      "They are in their own table, hook prerouting, priority -300, so they come before NAT and every stateful accept.",
    ],
    names: [`table='lanekeeper_${policy.id}'`],
    rules: targets.flatMap((target) => heredoc(`rules_${target.key}`, ruleset(policy, target))),
    plain: (target) => [{ place: "nftables.conf", lines: plainTable(policy, target) }],
    bare: (target) => withInput("nft -f -", ruleset(policy, target)),
    bareUndo: [`nft delete table inet lanekeeper_${policy.id}`],
    dryRun: ['"rules_$side" | nft -c -f -'],
    load: ['"rules_$side" | nft -f -'],
    unload: ['if nft -t list table inet "$table" >/dev/null 2>&1; then nft delete table inet "$table"; fi'],
    list: [`nft -t list table inet "$table" 2>/dev/null | sed -n "/rev=$revision/s/^[[:space:]]*//p"`],
    loaded: [`nft -t list table inet "$table" 2>/dev/null | sed -n '/ saddr /p'`],
    dropped: [
      `list_rules | awk '{ for (i = 1; i < NF; i++) if ($i == "packets") sum += $(i + 1) } END { print sum + 0 }'`,
    ],
    rulesOn: ({ statements }) => statements.length,
  });
}

/**
 * The first two lines make a reload replace the table within one transaction. The chain comes before the sets,
 * which may be long; nft creates a table's sets first wherever they are written.
 */
function ruleset(policy: Policy, { key, statements }: RuleTarget): string[] {
  const table = `table inet lanekeeper_${policy.id}`;
  const isRouter = key === "R";
  const sets = new Map<string, string[]>();
  for (const statement of statements) {
    const { source, target } = setNames(statement);
    sets.set(source, addressSet(source, statement.family, statement.from));
    if (isRouter) sets.set(target, addressSet(target, statement.family, statement.to));
  }

  return [
    `${table} {}`,
    `delete ${table}`,
    `${table} {`,
    ...chain(statements.map((statement) => rule(policy, statement, isRouter))),
    ...[...sets.values()].flat(),
    "}",
  ];
}

/** The same table with the addresses in its rules, and without what only the script needs: counters and tags. */
function plainTable(policy: Policy, { key, statements }: RuleTarget): string[] {
  const inline = (ranges: readonly Cidr[]): string => `{ ${ranges.map(formatCidr).join(", ")} }`;
  const rules = statements.map(
    (each) => `${match(each, inline(each.from), key === "R" ? inline(each.to) : "")} drop`,
  );
  return [`table inet lanekeeper_${policy.id} {`, ...chain(rules), "}"];
}

function chain(rules: readonly string[]): string[] {
  return [
    "  chain unmix {",
    "    type filter hook prerouting priority -300; policy accept;",
    ...rules.map((each) => `    ${each}`),
    "  }",
  ];
}

/** One set for each side and family. */
function setNames({ on, family }: DropRule): { readonly source: string; readonly target: string } {
  return { source: `side_${on === "a" ? "b" : "a"}_ipv${family}`, target: `side_${on}_ipv${family}` };
}

function addressSet(name: string, family: 4 | 6, ranges: readonly Cidr[]): string[] {
  const rows = chunks(ranges.map(formatCidr), 6).map((row) => row.join(", "));
  return [
    `  set ${name} {`,
    `    type ipv${family}_addr; flags interval;`,
    `    elements = { ${rows.join(",\n      ")} }`,
    "  }",
  ];
}

function rule(policy: Policy, statement: DropRule, namesTarget: boolean): string {
  const { source, target } = setNames(statement);
  const tag = `lanekeeper ${tagText(policy.a.name, 24)}-${tagText(policy.b.name, 24)} ${statement.number} rev=${policy.revision}`;
  return `${match(statement, `@${source}`, namesTarget ? `@${target}` : "")} counter drop comment "${tag}"`;
}

/** `from` and `to` are sets of addresses. `to` is "" for any. */
function match({ family, traffic }: DropRule, from: string, to: string): string {
  const ip = family === 4 ? "ip" : "ip6";
  return [`${ip} saddr ${from}`, ...(to === "" ? [] : [`${ip} daddr ${to}`]), ...trafficMatch(traffic)].join(
    " ",
  );
}

/** A single protocol is matched by its name; `th`, the transport header, matches both at once. */
function trafficMatch(traffic: DroppedTraffic): string[] {
  if (traffic === "everything") return [];
  const { protocols, ports } = traffic;
  const [only] = protocols;
  return [
    protocols.length > 1
      ? `meta l4proto { ${protocols.join(", ")} } th dport { ${ports.join(", ")} }`
      : `${only ?? "tcp"} dport { ${ports.join(", ")} }`,
  ];
}
