/**
 * The advice (a `Step`) for peers that are missing from a pool, or that run but don't reach the others. For example:
 * "Start ingester-2 again, or check its network." In each function, `who` names the peers concerned.
 *
 * Two callers share it, so that they word it alike: `diagnose/steps/healthSteps.ts`, which sees the trouble in one
 * pool, and `judge/gather`, which sees it by comparing the member lists of several peers.
 */
import { listed, msg, term, type Message } from "../../base/message.ts";
import { familyOf, hasForceLeave, PRODUCTS, type ProductId } from "../../base/products.ts";
import { CLI, withValues } from "./commandWords.ts";
import type { Refused } from "../kinds/kindRow.ts";
import type { Step } from "../kinds/reportParts.ts";

export function startPeer(who: Message): Step {
  return [
    { text: msg`Start ${who} again, or check its network.` },
    { text: msg`If you removed it on purpose, ${withValues(CLI.acceptOne, who)}.` },
  ];
}

/**
 * For peers that run, but don't list each other. It advises checking both the network and the settings, because in a
 * pool that forgets failed members, a network cut looks like a peer that never joined.
 */
export function reconnectPeers(product: ProductId, who: Message, port = 0): Step {
  const { join, label } = PRODUCTS[product].settings;
  const check = msg`Check routes and firewalls between ${who} and the others, for ${transportsOf(product)} on ${gossipPort(port)}.`;
  const settings = hasForceLeave(product)
    ? [msg`gossip keys`]
    : [label ?? [], join ?? []].flat().map((name) => msg`\`${name}\``);
  const text = settings.length === 0 ? check : msg`${check} Then compare their ${listed(settings)}.`;
  return [{ text }, ...keepMembers(product)];
}

/** For a peer that refuses the gossip key or the memberlist label that the other peers accept. */
export function compareSecret(product: ProductId, who: Message, refuses: Refused): Step {
  const { label } = PRODUCTS[product].settings;
  const setting = label === undefined ? msg`label` : msg`\`${label}\``;
  const secret = refuses === "key" ? msg`gossip key` : setting;
  return [
    { text: msg`If ${who} belongs to this pool, give it the same ${secret} as the others, and restart it.` },
    ...keepMembers(product),
  ];
}

/**
 * A caution not to remove members that look dead, but are running. Loki, Mimir and Tempo have no force-leave; there,
 * one removes ("forgets") an instance from the hash ring.
 */
function keepMembers(product: ProductId): Step {
  if (hasForceLeave(product))
    return [{ text: msg`Don't force-leave the failed members: they are running.`, caution: "always" }];
  return familyOf(product) === "ring"
    ? [{ text: msg`Don't forget their instances in the ring: they are running.`, caution: "always" }]
    : [];
}

export function gossipPort(port = 0): Message {
  return port === 0 ? msg`the gossip port` : msg`port ${port}`;
}

export function transportsOf(product: ProductId): Message {
  return PRODUCTS[product].isTcpOnly ? term("TCP") : msg`TCP and UDP`;
}
