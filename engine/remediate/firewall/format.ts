/** A firewall format turns a policy into files that the user applies. Lanekeeper never runs them. */
import { t, type Message } from "../../base/message.ts";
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

export function stepsToApply(
  { confirmWithinSeconds }: Policy,
  { isScript, group }: FirewallFormat,
): string[] {
  if (!isScript) return [t`The header of the file says where it belongs and what it can't do.`];

  return [
    group === "Router"
      ? t`Copy the script to every router between the two sides. A single missing router, or another path between the sides, keeps the pools connected.`
      : t`Copy the script to every host of both sides. It finds its side by itself.`,
    t`As root on each, run \`sh rules.sh check\`, which loads nothing, and then \`sh rules.sh apply\`.`,
    t`Check that your shell still works, and that an agent of each side still lists its own members as alive.`,
    ...(confirmWithinSeconds > 0
      ? [
          t`Within ${confirmWithinSeconds} s, run \`sh rules.sh confirm\` on each, or the rules are removed again. \`apply --confirm-within 600\` gives you longer.`,
        ]
      : []),
    t`\`sh rules.sh verify\` shows whether the rules are in place and drop packets.`,
    t`When the pools are separate for good, or if anything looks wrong, run \`sh rules.sh undo\`.`,
  ];
}
