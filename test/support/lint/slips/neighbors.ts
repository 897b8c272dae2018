/** For each two settings that exclude each other: a config that the agent refuses, and the nearest ones that it accepts. */
import { KEY, type Config } from "./deployments.ts";

export interface Neighbors {
  readonly product: "consul" | "serf";
  readonly pair: readonly [string, string];
  readonly refused: Config;
  /** Each is a change of the refused config. */
  readonly accepted: readonly Config[];
  readonly needsCurrentConsul?: true;
}

const AUTO_CONFIG = {
  auto_config: { enabled: true, intro_token: "invented", server_addresses: ["127.0.0.1"] },
  verify_outgoing: true,
  ca_file: "ca.pem",
};

export const BASES: Readonly<Record<Neighbors["product"], Config>> = {
  consul: { datacenter: "moor", data_dir: "data", bind_addr: "127.0.0.1" },
  serf: { node_name: "cache", bind: "127.0.0.1:0", rpc_addr: "127.0.0.1:0" },
};

export const NEIGHBORS: readonly Neighbors[] = [
  {
    product: "consul",
    pair: ["bootstrap", "bootstrap_expect"],
    refused: { server: true, bootstrap: true, bootstrap_expect: 2 },
    accepted: [{ bootstrap_expect: 1 }, { bootstrap_expect: 0 }, { bootstrap: false }],
  },
  {
    product: "consul",
    pair: ["auto_encrypt.tls", "server"],
    refused: { server: true, auto_encrypt: { tls: true } },
    accepted: [{ server: false }, { auto_encrypt: { tls: false } }],
  },
  {
    product: "consul",
    pair: ["auto_config.enabled", "server"],
    refused: { server: true, ...AUTO_CONFIG },
    accepted: [{ server: false }, { auto_config: { enabled: false } }],
  },
  {
    product: "consul",
    pair: ["auto_encrypt.tls", "auto_config.enabled"],
    refused: { auto_encrypt: { tls: true }, ...AUTO_CONFIG },
    accepted: [{ auto_encrypt: { tls: false } }, { auto_config: { enabled: false } }],
  },
  {
    product: "consul",
    pair: ["advertise_reconnect_timeout", "server"],
    refused: { server: true, advertise_reconnect_timeout: "1s" },
    accepted: [{ server: false }, { advertise_reconnect_timeout: "0s" }],
    needsCurrentConsul: true,
  },
  {
    product: "serf",
    pair: ["tags_file", "tags"],
    refused: { tags_file: "tags", tags: { role: "cache" } },
    accepted: [{ tags: {} }, { tags_file: "" }],
  },
  {
    product: "serf",
    pair: ["keyring_file", "encrypt_key"],
    refused: { keyring_file: "keyring", encrypt_key: KEY },
    accepted: [{ encrypt_key: "" }, { keyring_file: "" }],
  },
];
