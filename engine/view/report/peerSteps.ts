/** The steps for peers that are missing or apart, whether one pool shows that, or only several lists together. */
import { listed, msg, term, type Message } from "../../base/message.ts";
import { familyOf, hasForceLeave, PRODUCTS, type ProductId } from "../../base/products.ts";
import { CLI, withValues } from "../text/commandWords.ts";
import type { Refused } from "../kinds/kindRow.ts";
import type { Step } from "../kinds/reportParts.ts";

export function startPeer(who: Message): Step {
  return [
    { text: msg`Start ${who} again, or check its network.` },
    { text: msg`If you removed it on purpose, ${withValues(CLI.acceptOne, who)}.` },
  ];
}

/** In a pool that forgets its dead, a cut looks like a peer that never joined. */
export function reconnectPeers(product: ProductId, who: Message, port = 0): Step {
  const { join, label } = PRODUCTS[product].settings;
  const check = msg`Check routes and firewalls between ${who} and the others, for ${transportsOf(product)} on ${gossipPort(port)}.`;
  const settings = hasForceLeave(product)
    ? [msg`gossip keys`]
    : [label ?? [], join ?? []].flat().map((name) => msg`\`${name}\``);
  const text = settings.length === 0 ? check : msg`${check} Then compare their ${listed(settings)}.`;
  return [{ text }, ...keepMembers(product)];
}

export function compareSecret(product: ProductId, who: Message, refuses: Refused): Step {
  const { label } = PRODUCTS[product].settings;
  const setting = label === undefined ? msg`label` : msg`\`${label}\``;
  const secret = refuses === "key" ? msg`gossip key` : setting;
  return [
    { text: msg`If ${who} belongs to this pool, give it the same ${secret} as the others, and restart it.` },
    ...keepMembers(product),
  ];
}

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
