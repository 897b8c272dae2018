/** A firewall format turns a policy into files that the user applies. Lanekeeper never runs them. */
import { t, type Message } from "../../base/message.ts";
import { isWanPool, PRODUCTS } from "../../base/products.ts";
import type { CommandGroup, PlainLines } from "../../view/separation/commandSheet.ts";
import type { Policy } from "./policy.ts";

export const FIREWALL_FORMAT_IDS = [
  "nftables",
  "iptables",
  "ufw",
  "firewalld",
  "nftables-router",
  "iptables-router",
  "aws-network-acl",
  "cilium",
  "calico",
  "kubernetes-networkpolicy",
  "consul-allowed-cidrs",
  "gossip-keys",
] as const;
export type FirewallFormatId = (typeof FIREWALL_FORMAT_IDS)[number];

export interface RuleFile {
  readonly name: string;
  /** VS Code's name of the language. */
  readonly languageId: "shellscript" | "yaml" | "terraform" | "plaintext" | "markdown";
  readonly text: string;
  /** For a script: the rules or commands that it applies. */
  readonly plain?: readonly PlainLines[];
}

/** The file as a sheet shows it. */
export function groupOfFile({ name, text, plain }: RuleFile, where = ""): CommandGroup {
  return { where, file: name, lines: text.split("\n"), ...(plain && { plain }) };
}

export interface FirewallFormat {
  readonly id: FirewallFormatId;
  readonly title: Message;
  readonly group: "Host" | "Router" | "Cloud" | "Kubernetes" | "Agent configuration";
  /**
   * Whether the format renders a script with a rollback timer, an undo script, and the bare rules. If not, its header says
   * how to undo it.
   */
  readonly isScript: boolean;
  /** Whether the tests apply this format to real clusters, as generated. If not, its header says so. */
  readonly isTested: boolean;
  /** What it can and can't do, in one line, for people who choose a format. */
  readonly card: Message;
  /** Why these rules won't separate merged pools, and what to do instead; undefined if they will. */
  shortcoming?(policy: Policy): string | undefined;
  /** The first file is the one to show. */
  render(policy: Policy): readonly RuleFile[];
}

/** What to know before the policy is applied in this format. */
export function setWarnings(policy: Policy, format: FirewallFormat): readonly string[] {
  const shortcoming = format.shortcoming?.(policy);
  return shortcoming === undefined ? policy.warnings : [shortcoming, ...policy.warnings];
}

/** The way from the block to its undo. */
export function stepsToApply(policy: Policy, { isScript, group }: FirewallFormat): string[] {
  const { confirmWithinSeconds } = policy;
  if (!isScript)
    return [
      t`The header of the file says where it belongs and what it can't do.`,
      ...stepsBeforeUndo(policy),
      t`Only then remove the rules. Any sooner, the pools merge again.`,
    ];

  return [
    group === "Router"
      ? t`Copy the script to every router between the two sides. A single missing router, or another path between the sides, keeps the pools connected.`
      : t`Copy the script to every host of both sides. It finds its side by itself.`,
    t`As root on each, run \`sh rules.sh check\`, which loads nothing, and then \`sh rules.sh apply\`.`,
    t`Check that your shell still works, and that an agent of each side still lists its own members as alive. If not, run \`sh rules.sh undo\` at once.`,
    ...(confirmWithinSeconds > 0
      ? [
          t`Within ${confirmWithinSeconds} s, run \`sh rules.sh confirm\` on each, or the rules are removed again. \`apply --confirm-within 600\` gives you longer.`,
        ]
      : []),
    t`\`sh rules.sh verify\` shows whether the rules are in place and drop packets.`,
    ...stepsBeforeUndo(policy),
    t`Only then run \`sh rules.sh undo\` on each. Any sooner, the pools merge again.`,
  ];
}

/** Rules only pause a merge: agents keep trying to reach their join addresses, and the members that they list as failed. */
function stepsBeforeUndo({ kind, plane }: Policy): string[] {
  const { commands } = PRODUCTS[kind];
  const removeJoin = t`Remove the join that merged the pools from the configs of both sides. \`lanekeeper lint\` finds it.`;
  if (commands === undefined)
    return [
      removeJoin,
      t`Restart the members that had that join, and wait until no member of either side lists one of the other.`,
    ];

  const members = isWanPool(kind, plane) ? `${commands.members} -wan` : commands.members;
  return [
    removeJoin,
    t`Once \`${members}\` shows the other side as failed, force-leave its members. Do that on both sides: \`lanekeeper force-leave\` writes a script for each.`,
    t`Check that no agent of either side still lists a member of the other as alive or failed.`,
  ];
}
