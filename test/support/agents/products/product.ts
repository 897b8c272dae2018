/** What the starter must know about a product. */
import type { AgentOptions, Config } from "../options.ts";

export interface Product {
  readonly gossipPort: number;
  readonly apiPort: number;
  /** Without `security` and `extra`. Settings that are undefined are left out. */
  config(agent: Agent): Config;
  /** The words after the program that start it with that config. */
  words(agent: Agent): string[];
  /** Stands for the program, if that can't run as it is. */
  wrapper?(program: string, agent: Agent): string[];
  /** What it prints once it gossips and its API listens. Unlike an open port, that can't come from another process. */
  readyLine(agent: Agent): RegExp;
  /** They point the product's command line at this API. */
  variables?(api: URL, agent: Agent): Record<string, string | undefined>;
  members(access: Access, isWan: boolean): Promise<ListedMember[]>;
}

/** The options with their gaps filled. */
export interface Agent extends AgentOptions {
  readonly apiIp: string;
  readonly join: readonly string[];
  readonly joinWan: readonly string[];
  /** Holds `agent.json`. */
  readonly configDir: string;
  readonly dataDir: string;
}

export interface Access {
  /** The JSON of a route of its API. */
  read(route: string): Promise<unknown>;
  /** Runs the product's command line against the agent, with all rights, and returns the standard output. */
  command(...words: string[]): Promise<string>;
}

export interface ListedMember {
  readonly name: string;
  readonly address: string;
  readonly status: string;
  readonly tags: Readonly<Record<string, string>>;
}

/** A member as the APIs of Consul and Nomad have it. Consul's status is a number. */
export interface ApiMember {
  readonly Name: string;
  readonly Addr: string;
  readonly Port: number;
  readonly Status: number | string;
  readonly Tags: Record<string, string>;
}

const STATUSES = ["none", "alive", "leaving", "left", "failed"];

export function listedMember({ Name, Addr, Port, Status, Tags }: ApiMember): ListedMember {
  const status = typeof Status === "string" ? Status : (STATUSES[Status] ?? "none");
  return { name: Name, address: `${Addr}:${Port}`, status, tags: Tags };
}
