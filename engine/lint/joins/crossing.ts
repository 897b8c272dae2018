/** A join that leaves its cluster, and the one table that says which rule reports it. */
import { PRODUCTS } from "../../base/products.ts";
import type { Agent } from "../model/agent.ts";
import type { Join } from "../model/join.ts";
import type { Location } from "../model/source.ts";

/** The other end of a join. */
export interface JoinDestination {
  /** The agent there, or one of its cluster. Absent if only a DNS name shows the cluster. */
  readonly other: Agent | undefined;
  readonly name: string | undefined;
  readonly site: string;
  /**
   * How it is known, the surest first:
   *
   *     address     an agent's own files have the address
   *     dnsName     the name says it: `consul.service.dc2.consul`, `consul.prod.svc`
   *     inventory   only one environment's inventory lists it
   *     seed        the other cluster joins it too
   *     selector    the other cluster has the same auto-join string
   */
  readonly evidence: "address" | "dnsName" | "inventory" | "seed" | "selector";
  /** Where that is written. */
  readonly at: Location;
}

/**
 * Whose address it is, for an agent of datacenter "fra" in staging:
 *
 *     neighbor            "lon" in staging
 *     namesake            a second cluster "fra" in staging
 *     foreigner           "lon" in production
 *     foreignNamesake     "fra" in production
 *     foreignUnnamed      a cluster in production, if no file shows its name or the agent's
 *     realCluster         any cluster, if the agent runs with `-dev`
 */
export type AddressOwner =
  | "neighbor"
  | "namesake"
  | "foreigner"
  | "foreignNamesake"
  | "foreignUnnamed"
  | "realCluster";

/** What stops the join, if the network doesn't. */
export type JoinBarrier = "none" | "name" | "key";

export interface Crossing extends JoinDestination {
  readonly agent: Agent;
  readonly join: Join;
  readonly owner: AddressOwner;
  readonly barrier: JoinBarrier;
}

/** `lan` and `wan` are the lists of Consul and Serf, `servers` and `rpc` those of Nomad's servers and clients. */
export type ListKind = "lan" | "wan" | "servers" | "rpc" | "ring";

export function listKindOf({ list }: Join, { product }: Agent): ListKind {
  if (product === "memberlist") return "ring";
  return list === "lan" && PRODUCTS[product].onlyServersGossip ? "servers" : list;
}

const DATACENTER = "lan-join-other-datacenter";
const SEED = "lan-join-shared-seed";
const SECOND_CLUSTER = "lan-join-second-cluster";
const ENVIRONMENT = "lan-join-other-environment";
const DEV = "dev-agent-joins-cluster";
const WAN = "wan-join-other-environment";
const REGION = "nomad-client-other-region";
const COLLISION = "nomad-region-name-collision";

export type CrossingRule =
  | typeof DATACENTER
  | typeof SEED
  | typeof SECOND_CLUSTER
  | typeof ENVIRONMENT
  | typeof DEV
  | typeof WAN
  | typeof REGION
  | typeof COLLISION;

/**
 * A rule, or the reason why none of them reports the join:
 *
 *     federation   the list exists to reach other clusters
 *     trial        the `-dev` agent doesn't become one of that cluster's servers
 *     byName       `datacenter-name-reused` compares the two clusters
 *     bySelector   the `auto-join-…` rules compare the strings
 *     byRing       the `memberlist-…` rules compare systems and labels
 */
type Outcome = CrossingRule | "federation" | "trial" | "byName" | "bySelector" | "byRing";

/** One outcome, or one for each kind of evidence. */
type Cell = Outcome | Readonly<Record<JoinDestination["evidence"], Outcome>>;

// prettier-ignore
const OUTCOMES: Readonly<Record<ListKind, Readonly<Record<AddressOwner, Cell>>>> = {
  lan: {
    neighbor:        { address: DATACENTER, dnsName: DATACENTER, inventory: SEED, seed: SEED, selector: "bySelector" },
    namesake:        SECOND_CLUSTER,
    foreigner:       { address: DATACENTER, dnsName: ENVIRONMENT, inventory: SEED, seed: ENVIRONMENT, selector: "bySelector" },
    foreignNamesake: ENVIRONMENT,
    foreignUnnamed:  ENVIRONMENT,
    realCluster:     DEV,
  },
  wan: {
    neighbor:        "federation",
    namesake:        "byName",
    foreigner:       WAN,
    foreignNamesake: WAN,
    foreignUnnamed:  WAN,
    realCluster:     "trial",
  },
  servers: {
    neighbor:        "federation",
    namesake:        SECOND_CLUSTER,
    foreigner:       ENVIRONMENT,
    foreignNamesake: { address: COLLISION, dnsName: COLLISION, inventory: COLLISION, seed: COLLISION, selector: "bySelector" },
    foreignUnnamed:  ENVIRONMENT,
    realCluster:     DEV,
  },
  rpc: {
    neighbor:        { address: REGION, dnsName: REGION, inventory: SEED, seed: SEED, selector: "bySelector" },
    namesake:        SECOND_CLUSTER,
    foreigner:       { address: REGION, dnsName: ENVIRONMENT, inventory: SEED, seed: ENVIRONMENT, selector: "bySelector" },
    foreignNamesake: ENVIRONMENT,
    foreignUnnamed:  ENVIRONMENT,
    realCluster:     "trial",
  },
  ring: {
    neighbor:        "byRing",
    namesake:        "byRing",
    foreigner:       "byRing",
    foreignNamesake: ENVIRONMENT,
    foreignUnnamed:  ENVIRONMENT,
    realCluster:     "byRing",
  },
};

export function outcomeOf({ agent, join, owner, evidence }: Crossing): Outcome {
  const cell = OUTCOMES[listKindOf(join, agent)][owner];
  return typeof cell === "string" ? cell : cell[evidence];
}
