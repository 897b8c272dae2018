/** The advice for an address that doesn't answer as expected. If its port is one product's, it names only that product. */
import { portIn } from "../../../base/hostPort.ts";
import { joinMessages, msg, term, type Message } from "../../../base/message.ts";
import {
  AGENT_KINDS,
  hasRaft,
  PRODUCTS,
  RAFT_KINDS,
  raftProductOf,
  RING_PRODUCTS,
  type ProductId,
  type RaftKind,
} from "../../../base/products.ts";

/** The gossip port of a ring is Serf's too, but the user has to say that it is a ring. */
export function checkGossipPort(address: string, isRing = false): Message {
  const ports = productsAt(address, isRing ? ["ring"] : [...AGENT_KINDS, "alertmanager"]).map((product) => {
    const { name, gossipPort, wanPort } = PRODUCTS[product];
    return wanPort === undefined
      ? msg`${term(name)} ${String(gossipPort)}`
      : msg`${term(name)} LAN ${String(gossipPort)} and WAN ${String(wanPort)}`;
  });
  return msg`Check that it runs, and the gossip port: ${joinMessages(ports, ", ")}.`;
}

export function checkHttpPort(address: string): Message {
  const ports = productsAt(address, [...RAFT_KINDS, "alertmanager", ...RING_PRODUCTS]).map((product) => {
    const { name, httpPort } = PRODUCTS[product];
    const httpsPort = hasRaft(product) ? raftProductOf(product).api.ports.https : httpPort;
    return httpsPort === httpPort
      ? msg`${term(name)} ${String(httpPort)}`
      : msg`${term(name)} ${String(httpPort)} (HTTPS often ${String(httpsPort)})`;
  });
  return msg`Check that it runs, and the HTTP port: ${joinMessages(ports, ", ")}.`;
}

/**
 * Consul, Nomad, or both, as far as the port of `host:port` tells. It is neither at a port of a ring or Alertmanager,
 * except for Mimir's 8080, which any gateway may have.
 */
export function raftProductsAt(address: string): RaftKind[] {
  return productsAt(address, [...RAFT_KINDS, "alertmanager", "loki", "tempo"]).filter(hasRaft);
}

/** The products that use the port of `host:port` by default, or else all. */
function productsAt(address: string, all: readonly ProductId[]): readonly ProductId[] {
  const port = portIn(address) ?? 0;
  const users = all.filter((product) => {
    const { gossipPort, wanPort, httpPort, services } = PRODUCTS[product];
    return [gossipPort, wanPort, httpPort].includes(port) || port in services;
  });
  return users.length > 0 ? users : all;
}
