/** Advice about TLS, logins and tokens. It names only the products that are likely to be at `address`, a `host:port`. */
import { joinMessages, msg, term, type Message } from "../../../base/message.ts";
import { CONSUL, NOMAD, type RaftKind } from "../../../base/products.ts";
import { raftProductsAt } from "./usualPorts.ts";

export function useHttpsPort(address: string): Message {
  return joinMessages([
    msg`Use its HTTPS port, or http:// for this port.`,
    forProductsAt(address, {
      consul: msg`CONSUL_HTTP_SSL and CONSUL_HTTP_ADDR can turn TLS on.`,
      nomad: msg`NOMAD_ADDR can turn TLS on.`,
    }),
  ]);
}

export function giveCa(address: string): Message {
  return joinMessages([
    msg`Give the certificate of the CA that signed it. Lanekeeper always verifies certificates.`,
    forProductsAt(address, {
      consul: msg`It ignores CONSUL_HTTP_SSL_VERIFY.`,
      nomad: msg`It ignores NOMAD_SKIP_VERIFY.`,
    }),
  ]);
}

export function giveServerName(address: string): Message {
  return joinMessages([
    msg`Give the name in the certificate as the server name.`,
    forProductsAt(address, {
      consul: msg`In Consul, it looks like server.dc1.consul.`,
      nomad: msg`In Nomad, it looks like server.global.nomad.`,
    }),
  ]);
}

export const GIVE_TOKEN = {
  consul: msg`Give a token that may read all of agent_prefix "", node_prefix "" and operator.`,
  nomad: msg`Give a token that may read node, agent and operator.`,
  either: msg`Give a token that may read all of agent_prefix "", node_prefix "" and operator (Nomad: node, agent and operator).`,
};

export function giveToken(address: string): Message {
  const [product, other] = raftProductsAt(address);
  if (product === undefined) return msg`Check the rules of the proxy in front of it.`;
  return GIVE_TOKEN[other === undefined ? product : "either"];
}

export function asksForToken(advice: Message): boolean {
  return Object.values<Message>(GIVE_TOKEN).includes(advice);
}

/** Agents refuse with 403, so their 401 comes from a proxy in front of them. */
export function giveLogin(address: string): Message {
  const variables = forProductsAt(
    address,
    { consul: term("CONSUL_HTTP_AUTH"), nomad: term("NOMAD_HTTP_AUTH") },
    " or ",
  );
  return variables === ""
    ? msg`Put NAME:PASSWORD@ before the host in the URL.`
    : msg`Set ${variables} to NAME:PASSWORD of the proxy in front of the agent.`;
}

export function nameGateway(address: string): Message {
  const variables = forProductsAt(
    address,
    { consul: term("CONSUL_HTTP_ADDR"), nomad: term("NOMAD_ADDR") },
    " or ",
  );
  return msg`If a gateway hides the agent without one, put this address in ${variables}.`;
}

export function checkServerPort(address: string): Message {
  return joinMessages([
    msg`Check the RPC port from this agent to the servers.`,
    forProductsAt(address, {
      consul: msg`Consul uses ${String(CONSUL.raft.port)}.`,
      nomad: msg`Nomad uses ${String(NOMAD.raft.port)}.`,
    }),
  ]);
}

function forProductsAt(
  address: string,
  texts: Readonly<Record<RaftKind, Message>>,
  separator = " ",
): Message {
  return joinMessages(
    raftProductsAt(address).map((kind) => texts[kind]),
    separator,
  );
}
