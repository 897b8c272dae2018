/** What an agent tried and couldn't do: from where, to where, and with which error. */
import { AGENT_KINDS, productOfPort, PRODUCTS } from "../../base/products.ts";
import type { RepeatedLine } from "./logFact.ts";

/** By layer, the lowest first: name, connection, TLS, join, election or ring, request. */
export type FailureError =
  | ("noName" | "noResolver")
  | ("notSent" | "noAnswer" | "refused" | "cut")
  | ("expired" | "wrongName" | "untrusted" | "noTls")
  | "notJoined"
  | ("noPeers" | "noLeader" | "emptyRing" | "tooFewInstances")
  | "noPath";

export const OF_CONNECTION: readonly FailureError[] = ["notSent", "noAnswer", "refused", "cut"];
export const OF_TLS: readonly FailureError[] = ["expired", "wrongName", "untrusted", "noTls"];

/** Whether the error says only that something failed, and not why. */
export function isEffect(error: FailureError | undefined): boolean {
  return error !== undefined && !["noName", "noResolver", ...OF_TLS].includes(error);
}

export interface Failure extends RepeatedLine {
  readonly error: FailureError;
  /** The agent's own address, "" if the line doesn't have it. */
  readonly from: string;
  /** The other end: an address, a name, or a datacenter; "" if the line doesn't have it. */
  readonly to: string;
  /** The port there, 0 if the line doesn't have it. */
  readonly port: number;
  /** The operation that the line names, even if the port is for another. `discovery`: Nomad asks Consul for servers. */
  readonly purpose: "join" | "discovery" | PortRole | undefined;
  /** The status page of the ring that the line is about; undefined for the ingesters' ring. */
  readonly ringPage?: string | undefined;
  /** The other end called this agent, without TLS or a trusted certificate. */
  readonly isIncoming?: true;
  /** A command has just printed it, or it repeats up to the end of a log. Otherwise it may be long over. */
  readonly isCurrent: boolean;
  /** The agent has reloaded its certificates since the last such line. */
  readonly isBeforeReload?: boolean;
}

/** A failure without the lines that report it. */
export type FailedAttempt = Omit<Failure, "first" | "count" | "isCurrent">;

/** The error with which an agent's last start ended. */
export interface FailedStart extends RepeatedLine {
  /** The key of its group of messages. */
  readonly key: string;
  /** The text has no error of the agent, only systemd's word that it exited. */
  readonly isOfSystemd: boolean;
}

export type PortRole = "gossip" | "rpc" | "api";

/** Alertmanager's gossip port, the gRPC port of ring members, and the CLI's RPC port before Consul 0.8. */
const OTHER_PORTS: Readonly<Partial<Record<number, PortRole>>> = { 9094: "gossip", 9095: "rpc", 8400: "api" };

/** What a port is for by default. */
export function roleOfPort(port: number): PortRole | undefined {
  if (productOfPort(port) !== undefined) return "gossip";
  const product = AGENT_KINDS.map((kind) => PRODUCTS[kind]).find(({ services }) => port in services);
  if (product === undefined) return OTHER_PORTS[port];
  return product.raft?.port === port ? "rpc" : "api";
}

export function roleOf({ port, purpose }: Pick<Failure, "port" | "purpose">): PortRole | undefined {
  if (purpose === "discovery") return roleOfPort(port);
  return roleOfPort(port) ?? (purpose === "join" ? "gossip" : purpose);
}

export function failedWith(failures: readonly Failure[], ...errors: readonly FailureError[]): Failure[] {
  return failures.filter(({ error }) => errors.includes(error));
}
