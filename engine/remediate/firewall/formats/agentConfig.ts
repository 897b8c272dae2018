/**
 * Two formats for the agents' own configuration. Neither can deny, and only cluster labels separate merged
 * pools.
 */
import { formatCidr } from "../../../base/address.ts";
import { msg } from "../../../base/message.ts";
import { hasWanPool, PRODUCTS, SERF } from "../../../base/products.ts";
import type { FirewallFormat, RuleFile } from "../format.ts";
import type { Policy, Side } from "../policy.ts";
import { clusterLabels } from "./clusterLabels.ts";
import { header } from "./header.ts";

export const consulAllowedCidrs: FirewallFormat = {
  id: "consul-allowed-cidrs",
  title: msg`Consul's allowed CIDRs`,
  group: "Agent configuration",
  isScript: false,
  isTested: false,
  card: msg`can't deny: a list of who may join · needs a restart · both sides · Consul only`,
  render: (policy) => [
    { name: "allowed-cidrs.hcl", languageId: "plaintext", text: allowedText(policy) },
    ...[policy.a, policy.b].map((side): RuleFile => ({
      name: `side-${side.key}.hcl`,
      languageId: "plaintext",
      text: `${allowedLine(policy, side)}\n`,
    })),
  ],
};

export const gossipKeys: FirewallFormat = {
  id: "gossip-keys",
  title: msg`A gossip key for each side`,
  group: "Agent configuration",
  isScript: false,
  isTested: false,
  card: msg`can't deny · use it once the pools are separate · keeps them from merging again`,
  render: (policy) => [
    policy.kind === "ring"
      ? clusterLabels(policy)
      : { name: "gossip-keys.txt", languageId: "plaintext", text: keysText(policy) },
  ],
};

function allowedText(policy: Policy): string {
  const setting = settingOf(policy);
  const notes = [
    `${setting} is an allow list: Consul refuses every address that isn't in it, also those of new agents of the same side. It is read only when an agent starts.`,
    "Set it on BOTH sides. On one side alone, the side without the list still lists the members of the other.",
    "If several config files of an agent have such a list, Consul joins them. Check that no other file allows more.",
    policy.kind === "consul"
      ? "It doesn't remove members that are in the pool already. Separate the pools first, with firewall rules and force-leave. This setting then keeps them apart."
      : `This pool is ${policy.kind}, which doesn't have this setting. Only Consul does.`,
  ];

  const blocks = [policy.a, policy.b].flatMap((side) => [
    "",
    `# ---- every agent of side ${side.key.toUpperCase()}, ${side.name} (file side-${side.key}.hcl)`,
    allowedLine(policy, side),
  ]);
  return text(
    header(policy, { title: "Consul's allowed CIDRs", isTested: false, runsOn: undefined, notes }),
    blocks,
  );
}

function settingOf({ plane }: Policy): string {
  return plane === "wan" ? "serf_wan_allowed_cidrs" : "serf_lan_allowed_cidrs";
}

function allowedLine(policy: Policy, { ranges }: Side): string {
  return `${settingOf(policy)} = [${ranges.map((range) => `"${formatCidr(range)}"`).join(", ")}]`;
}

function keysText(policy: Policy): string {
  const ownSetting = "the product's own setting";
  const {
    keygen = SERF.commands.keygen,
    keyring = ownSetting,
    listKeys = ownSetting,
  } = PRODUCTS[policy.kind].commands ?? {};
  const steps = [policy.a, policy.b].flatMap((side) => [
    "",
    `Side ${side.key.toUpperCase()}, ${side.name}:`,
    `  1. ${keygen}      (makes a new key; keep it out of tickets, logs and shell history)`,
    `  2. ${keyring}: install the new key, then use it, then remove the old one. After each step, wait until all members of this side have it.`,
    `  3. ${listKeys}: every member shows one key, the new one.`,
    "  4. Write the new key into the config of every agent. Otherwise a restart brings the old one back.",
  ]);

  const notes = [
    "Do this only when each side lists its own members only. While the pools are merged, a new key reaches both sides.",
    "With different keys, a wrong join fails with an error instead of merging the pools.",
    // Source: consul agent/consul/internal_endpoint.go, KeyringOperation; only -list can be kept to one
    // datacenter.
    ...(hasWanPool(policy.kind)
      ? [
          "Don't do this if the two sides are federated: `consul keyring` on a server changes the keys of all datacenters in its WAN pool.",
        ]
      : []),
    "Lanekeeper never writes a key into a file.",
  ];
  return text(
    header(policy, { title: "a gossip key for each side", isTested: false, runsOn: undefined, notes }),
    steps,
  );
}

function text(head: readonly string[], body: readonly string[]): string {
  return `${[...head, ...body].join("\n")}\n`;
}
