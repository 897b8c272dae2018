/** AWS network ACL as Terraform: numbered, stateless deny rules, one per range, protocol and run of ports. */
import { formatCidr } from "../../../base/address.ts";
import { msg } from "../../../base/message.ts";
import { familyOf } from "../cidrs.ts";
import type { FirewallFormat } from "../format.ts";
import { closedPorts, type Policy, type Side } from "../policy.ts";
import { header } from "./header.ts";

/** Maximum number of rules per direction in one ACL, unless AWS raised the quota. */
const RULES_MAX = 20;
/** The numbers of our rules begin here; a lower number wins. */
const FIRST_NUMBER = 10;

export const awsNetworkAcl: FirewallFormat = {
  id: "aws-network-acl",
  title: msg`AWS network ACL (Terraform)`,
  group: "Cloud",
  isScript: false,
  isTested: false,
  canDeny: true,
  card: msg`denies · stateless · IPv4 and IPv6 · between subnets only · few rules`,
  render: (policy) => [{ name: "network_acl.tf", languageId: "terraform", text: module(policy) }],
};

/** The protocol and ports of one rule. "-1" with port 0 means all traffic. */
interface Target {
  readonly protocol: "tcp" | "udp" | "-1";
  readonly from: number;
  readonly to: number;
}

interface AclRule extends Target {
  readonly cidr: string;
  readonly isV6: boolean;
}

function module(policy: Policy): string {
  // AWS has a separate quota for IPv4 and IPv6.
  const counts = [policy.a, policy.b].flatMap((side) =>
    [true, false].map((isV6) => rulesOf(policy, side).filter((rule) => rule.isV6 === isV6).length),
  );
  const notes = [
    "Network ACLs filter between subnets. They don't separate two agents in one subnet. Security groups can't deny.",
    `The rules are numbered from ${FIRST_NUMBER}. They must come before the rules that allow.`,
    // Two rules of the quota are taken: the final deny, and one that allows.
    ...(Math.max(...counts) > RULES_MAX - 2
      ? [
          `TOO MANY: ${Math.max(...counts)} rules for one ACL. AWS accepts ${RULES_MAX} per direction, unless your quota is higher. Accept wider ranges.`,
        ]
      : []),
    "If the resource of the ACL has ingress blocks, add these rules there too. Terraform removes every rule that it doesn't list.",
    "Undo: remove this file, then run terraform apply.",
  ];
  const head = header(policy, {
    title: "AWS network ACL (Terraform)",
    isTested: false,
    tried:
      "OpenTofu 1.11 with version 6.46 of the AWS provider applied it to a simulation of AWS, never to AWS itself",
    runsOn: undefined,
    notes,
  });
  return `${[...head, "", ...side(policy, policy.a), "", ...side(policy, policy.b)].join("\n")}\n`;
}

function side(policy: Policy, of: Side): string[] {
  const key = of.key;
  return [
    `variable "network_acl_id_${key}" {`,
    "  type        = string",
    `  description = "Network ACL of the subnets of side ${key.toUpperCase()}"`,
    "}",
    "",
    "locals {",
    `  lanekeeper_${key} = [`,
    ...rulesOf(policy, of).map(
      ({ cidr, isV6, protocol, from, to }) =>
        `    { cidr = "${cidr}", ipv6 = ${isV6}, protocol = "${protocol}", from = ${from}, to = ${to} },`,
    ),
    "  ]",
    "}",
    "",
    `resource "aws_network_acl_rule" "lanekeeper_${key}" {`,
    `  count           = length(local.lanekeeper_${key})`,
    `  network_acl_id  = var.network_acl_id_${key}`,
    `  rule_number     = ${FIRST_NUMBER} + count.index`,
    "  egress          = false",
    '  rule_action     = "deny"',
    `  protocol        = local.lanekeeper_${key}[count.index].protocol`,
    `  cidr_block      = local.lanekeeper_${key}[count.index].ipv6 ? null : local.lanekeeper_${key}[count.index].cidr`,
    `  ipv6_cidr_block = local.lanekeeper_${key}[count.index].ipv6 ? local.lanekeeper_${key}[count.index].cidr : null`,
    `  from_port       = local.lanekeeper_${key}[count.index].from`,
    `  to_port         = local.lanekeeper_${key}[count.index].to`,
    "}",
  ];
}

function rulesOf(policy: Policy, { key }: Side): AclRule[] {
  const statements = policy.statements.filter(({ on }) => on === key);
  const ranges = new Map(statements.flatMap(({ from }) => from).map((range) => [formatCidr(range), range]));
  const closed = closedPorts(statements);
  const targets: Target[] =
    closed === "all"
      ? [{ protocol: "-1", from: 0, to: 0 }]
      : (["tcp", "udp"] as const).flatMap((protocol) =>
          runs(closed[protocol]).map(([from, to]) => ({ protocol, from, to })),
        );
  return [...ranges].flatMap(([cidr, range]) =>
    targets.map((target) => ({ cidr, isV6: familyOf(range) === 6, ...target })),
  );
}

/**
 * Joins consecutive ports, because an ACL holds few rules: 8300, 8301, 8311 → 8300 to 8301 and 8311 to 8311.
 */
function runs(sorted: readonly number[]): [from: number, to: number][] {
  const found: [number, number][] = [];
  for (const port of sorted) {
    const last = found.at(-1);
    if (last?.[1] === port - 1) last[1] = port;
    else found.push([port, port]);
  }
  return found;
}
