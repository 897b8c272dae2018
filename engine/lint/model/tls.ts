/** How an agent uses TLS for RPC with the servers. Sources: consul tlsutil/config.go, nomad helper/tlsutil/config.go. */
import { memoize, memoizeByText } from "../../base/collections.ts";
import type { Agent } from "./agent.ts";
import { stateOf, type State } from "./settingState.ts";
import type { Assignment } from "./assignments.ts";

export interface RpcTls {
  /** It refuses callers that have no certificate. */
  readonly incoming: State;
  /** It calls the servers over TLS. */
  readonly outgoing: State;
  readonly authority: State;
  readonly certificate: State;
  readonly privateKey: State;
  /** It is a Consul client that gets its certificate from the servers. */
  readonly automatic: State;
}

export const rpcTlsOf = memoize((agent: Agent): RpcTls =>
  agent.product === "nomad" ? nomadTls(agent) : consulTls(agent),
);

function nomadTls(agent: Agent): RpcTls {
  return {
    incoming: stateOf(agent, "tls.rpc"),
    outgoing: stateOf(agent, "tls.rpc"),
    authority: stateOf(agent, "tls.ca_file"),
    certificate: stateOf(agent, "tls.cert_file"),
    privateKey: stateOf(agent, "tls.key_file"),
    automatic: { is: "off" },
  };
}

/** The most specific setting wins. Those outside the `tls` block are from before Consul 1.12. */
const consulKeysOf = memoizeByText(Infinity, (name) => [
  `tls.internal_rpc.${name}`,
  `${name}_rpc`,
  `tls.defaults.${name}`,
  name,
]);

function consulTls(agent: Agent): RpcTls {
  const state = (name: string): State => stateOf(agent, ...consulKeysOf(name));
  return {
    incoming: state("verify_incoming"),
    outgoing: anyOn(state("verify_outgoing"), state("verify_server_hostname")),
    authority: anyOn(state("ca_file"), state("ca_path")),
    certificate: state("cert_file"),
    privateKey: state("key_file"),
    automatic: anyOn(stateOf(agent, "auto_encrypt.tls"), stateOf(agent, "auto_config.enabled")),
  };
}

function anyOn(one: State, other: State): State {
  return one.is === "on" || other.is === "off" ? one : other;
}

/** A file that the agent's own TLS settings need, and that it doesn't name. */
export function missingTlsFile(agent: Agent): { name: string; neededBy: Assignment } | undefined {
  const { incoming, outgoing, authority, certificate, privateKey, automatic } = rpcTlsOf(agent);
  const verifies = anyOn(incoming, outgoing);
  if (verifies.is === "on" && authority.is === "off") return { name: "ca_file", neededBy: verifies.setting };

  if (incoming.is !== "on" || automatic.is !== "off") return undefined;
  if (certificate.is === "off") return { name: "cert_file", neededBy: incoming.setting };
  return privateKey.is === "off" ? { name: "key_file", neededBy: incoming.setting } : undefined;
}
