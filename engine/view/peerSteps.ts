/** The steps for peers that are missing or apart, whether one pool shows that, or only several lists together. */
import { msg, term, type Message } from "../base/message.ts";
import { familyOf, hasForceLeave, PRODUCTS, type ProductId } from "../base/products.ts";
import { CLI, withValues } from "./commandWords.ts";
import type { Step } from "./report/parts.ts";

export function startPeer(who: Message): Step {
  return [
    { text: msg`Start ${who} again, or check its network.` },
    { text: msg`If you removed it on purpose, ${withValues(CLI.acceptOne, who)}.` },
  ];
}

/** In a pool that forgets its dead, a cut looks like a peer that never joined. */
export function reconnectPeers(product: ProductId, who: Message, port = 0): Step {
  const { join } = PRODUCTS[product].settings;
  const check = msg`Check routes and firewalls between ${who} and the others, for ${transportsOf(product)} on ${gossipPort(port)}.`;
  if (hasForceLeave(product))
    return [
      { text: check },
      { text: msg`Don't force-leave the failed members: they are running.`, caution: "always" },
    ];

  const keep = {
    text: msg`Don't forget their instances in the ring: they are running.`,
    caution: "always",
  } as const;
  return [
    { text: join === undefined ? check : msg`${check} Then compare their \`${join}\`.` },
    ...(familyOf(product) === "ring" ? [keep] : []),
  ];
}

export function gossipPort(port = 0): Message {
  return port === 0 ? msg`the gossip port` : msg`port ${port}`;
}

export function transportsOf(product: ProductId): Message {
  return PRODUCTS[product].isTcpOnly ? term("TCP") : msg`TCP and UDP`;
}
