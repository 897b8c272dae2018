/** What a test can say about an agent. Only `name` and `ip` are needed. */
import type { Launched } from "./launch.ts";
import type { Flaws, Security } from "./secured.ts";

export type Config = Readonly<Record<string, unknown>>;

export interface AgentOptions extends Role, Place, Protections, Tuning {
  readonly name: string;
}

export interface Role {
  /** In Nomad, the region. */
  readonly datacenter?: string;
  /** By default, Consul runs as a client, and Nomad as a server. */
  readonly server?: boolean;
  /** How many servers a server waits for; 1 by default. */
  readonly bootstrapExpect?: number;
  /** Makes it a Nomad client, which is allowed only on a lab's host. */
  readonly runsTasks?: boolean;
  /** Of a Serf agent. */
  readonly tags?: Readonly<Record<string, string>>;
  /** Addresses, with or without a port. It tries them until one answers. */
  readonly join?: string | readonly string[];
  readonly joinWan?: string | readonly string[];
}

/** An address on loopback, or `lab.place(host)`. */
export interface Place {
  readonly ip: string;
  /** Where the API listens. By default that is `ip` on loopback, and 127.0.0.1 on a lab's host. */
  readonly apiIp?: string;
  /** Keeps `config/` and `data/` for the next start. Without it, they are deleted when the agent ends. */
  readonly folder?: string | undefined;
  readonly host?: {
    readonly namespace: string;
    launch(name: string, command: readonly string[]): Launched;
  };
}

export interface Protections extends Flaws {
  /** The gossip key, TLS, and ACLs of a cluster of Consul or Nomad. */
  readonly security?: Security | undefined;
  /** Only a gossip key, in Base64. */
  readonly key?: string;
  /** What Serf's RPC port asks for. */
  readonly authKey?: string;
}

export interface Tuning {
  /** Keeps the product's timings and log level. Otherwise, elections and joins are quick, and the level is debug. */
  readonly hasDefaults?: boolean;
  /** Further settings. They are merged into the config, block by block. */
  readonly extra?: Config;
  /** Further flags. */
  readonly args?: readonly string[];
  /** The whole command line after the program, where that or its config is under test. No config is written then. */
  readonly verbatim?: readonly string[];
}
