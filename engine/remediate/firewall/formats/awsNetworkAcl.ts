/** AWS network ACL as Terraform: numbered, stateless deny rules, one per range, protocol and run of ports. */
import { formatCidr } from "../../../base/address.ts";
import { msg, t } from "../../../base/message.ts";
import { CLI } from "../../../view/text/commandWords.ts";
import { familyOf } from "../cidrs.ts";
import type { FirewallFormat } from "../format.ts";
import { closedPorts, type Policy, type Side } from "../policy.ts";
import { header } from "./header.ts";

/** Of the 20 inbound rules of an ACL's default quota, one is the final deny and one allows. */
const RULES_MAX = 18;
/** The numbers of our rules begin here; a lower number wins. */
const FIRST_NUMBER = 10;

export const awsNetworkAcl: FirewallFormat = {
  id: "aws-network-acl",
  title: msg`AWS network ACL (Terraform)`,
  group: "Cloud",
  isScript: false,
  isTested: false,
  card: msg`denies · stateless · IPv4 and IPv6 · between subnets only · few rules`,
  shortcoming: exceededLimit,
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

/** AWS has a separate quota for IPv4 and IPv6. */
function ruleCount(policy: Policy): number {
  const counts = [policy.a, policy.b].flatMap((side) =>
    [true, false].map((isV6) => rulesOf(policy, side).filter((rule) => rule.isV6 === isV6).length),
  );
  return Math.max(...counts);
}

function exceededLimit(policy: Policy): string | undefined {
  const count = ruleCount(policy);
  if (count <= RULES_MAX) return undefined;
  return t`Too many rules for AWS: one network ACL needs ${count}, and has room for ${RULES_MAX}. Have the quota raised and set the variable \`lanekeeper_rules_max\`.${CLI.widen}`;
}

function module(policy: Policy): string {
  const limit = exceededLimit(policy);
  const head = header(policy, {
    title: "AWS network ACL (Terraform)",
    isTested: false,
    tried:
      "OpenTofu 1.11 with version 6.46 of the AWS provider applied it to a simulation of AWS, never to AWS itself",
    runsOn: undefined,
    notes: [
      ...(limit === undefined ? [] : [limit]),
      "EACH SIDE NEEDS NETWORK ACLS OF ITS OWN. Subnets share the VPC's default ACL unless you give them another. An inbound rule matches no destination, so in a shared ACL it also blocks a side from itself. To see the ACL of each subnet:",
      "     aws ec2 describe-network-acls --query 'NetworkAcls[].Associations[].[SubnetId,NetworkAclId]'",
      "Network ACLs filter between subnets. They don't separate two agents in one subnet. Security groups can't deny.",
      `The rules are numbered from ${FIRST_NUMBER}. They must come before the rules that allow.`,
      "If the resource of the ACL has ingress blocks, add these rules there too. Terraform removes every rule that it doesn't list.",
      "Undo: remove this file, then run terraform apply.",
    ],
  });

  const rulesMax = [
    'variable "lanekeeper_rules_max" {',
    "  type        = number",
    `  default     = ${RULES_MAX}`,
    '  description = "Inbound rules that each network ACL has room for"',
    "}",
  ];
  return `${[...head, "", ...rulesMax, "", ...side(policy, policy.a), "", ...side(policy, policy.b)].join("\n")}\n`;
}

/** Both sides have both preconditions, so that a plan that fails one applies nothing. */
function side(policy: Policy, of: Side): string[] {
  const key = of.key;
  const rules = `local.lanekeeper_${key}`;
  const acls = `local.lanekeeper_acls_${key}`;
  // `element` wraps around, so each ACL gets all rules.
  const rule = `element(${rules}, count.index)`;

  return [
    `variable "network_acl_id_${key}" {`,
    "  type        = string",
    `  description = "Network ACL of the subnets of side ${key.toUpperCase()}"`,
    "}",
    "",
    `variable "more_network_acl_ids_${key}" {`,
    "  type        = list(string)",
    "  default     = []",
    `  description = "Further network ACLs, if the subnets of side ${key.toUpperCase()} have several"`,
    "}",
    "",
    "locals {",
    `  lanekeeper_acls_${key} = concat([var.network_acl_id_${key}], var.more_network_acl_ids_${key})`,
    "",
    `  lanekeeper_${key} = [`,
    ...rulesOf(policy, of).map(
      ({ cidr, isV6, protocol, from, to }) =>
        `    { cidr = "${cidr}", ipv6 = ${isV6}, protocol = "${protocol}", from = ${from}, to = ${to} },`,
    ),
    "  ]",
    "}",
    "",
    `resource "aws_network_acl_rule" "lanekeeper_${key}" {`,
    `  count           = length(${acls}) * length(${rules})`,
    `  network_acl_id  = ${acls}[floor(count.index / length(${rules}))]`,
    `  rule_number     = ${FIRST_NUMBER} + count.index % length(${rules})`,
    "  egress          = false",
    '  rule_action     = "deny"',
    `  protocol        = ${rule}.protocol`,
    `  cidr_block      = ${rule}.ipv6 ? null : ${rule}.cidr`,
    `  ipv6_cidr_block = ${rule}.ipv6 ? ${rule}.cidr : null`,
    `  from_port       = ${rule}.from`,
    `  to_port         = ${rule}.to`,
    "",
    "  lifecycle {",
    ...precondition(
      "length(setintersection(local.lanekeeper_acls_a, local.lanekeeper_acls_b)) == 0",
      "Both sides use the same network ACL, so these rules would block each side from itself. Give the subnets of one side an ACL of their own first.",
    ),
    ...precondition(
      `var.lanekeeper_rules_max >= ${ruleCount(policy)}`,
      "A network ACL has no room for these rules. Generate them with wider ranges, or have the quota raised and set lanekeeper_rules_max.",
    ),
    "  }",
    "}",
  ];
}

function precondition(condition: string, message: string): string[] {
  return [
    "    precondition {",
    `      condition     = ${condition}`,
    `      error_message = "${message}"`,
    "    }",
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
