/**
 * Pieces of the commands that run on an agent's host. Lanekeeper doesn't know how the agent is started there.
 */
import { joinMessages, listed, msg, t, textOf } from "../../base/message.ts";
import { CONSUL_PORTS, NOMAD_PORTS } from "../../protocol/products/agentFacts.ts";
import { NOMAD_WRITE } from "../../diagnose/verdict/steps.ts";
import { lineText } from "../firewall/plainText.ts";
import type { PoolKind } from "../../view/view.ts";
import type { CaseMember } from "./case.ts";

/** Shell variable that the operator has to set: the `data_dir` of the agent's configuration. */
export const DATA_DIR = "DATA_DIR";

export const RUN_NOTE = msg`How the agents are started is not known from here: the lines are those of systemd with a unit named after the product.`;
export const DATA_DIR_NOTE = msg`${DATA_DIR} is the data_dir of the agent's configuration on that host; it is not known from here.`;

export function unitOf(kind: PoolKind): string {
  return kind === "memberlist" ? "serf" : kind;
}

export function stopLine(kind: PoolKind): string {
  return `systemctl stop ${unitOf(kind)}`;
}

export function startLine(kind: PoolKind): string {
  return `systemctl start ${unitOf(kind)}`;
}

/** A comment that says on whose machine the next lines are run. */
export function onEach(members: readonly CaseMember[], when = ""): string[] {
  const where = members.length === 0 ? t`on no host` : t`on ${hostNames(members)}`;
  return [`# ${lineText(joinMessages([when, where], ": "), Infinity)}`];
}

/** Lists all names, however many, because one forgotten host can undo the whole step. */
export function hostNames(members: readonly CaseMember[]): string {
  const names = members.map(({ name }) => lineText(name, 40));
  return textOf(listed(names, Infinity));
}

/**
 * The commands and files of a product with Raft. Source: consul command/snapshot; nomad
 * command/operator_snapshot_*.go, nomad/server.go setupRaft.
 */
export interface ServerTools {
  readonly program: string;
  /** The prefix of the variables that its command line reads. */
  readonly variablePrefix: string;
  readonly addressVariable: string;
  readonly tokenVariable: string;
  /** Followed by `save`, `inspect` or `restore`. */
  readonly snapshot: string;
  readonly listPeers: string;
  readonly forceLeave: string;
  readonly keygen: string;
  /** After servers were added, Raft takes no snapshot until something is written. */
  readonly harmlessWrite: string;
  /** Lists the data of the server that it runs on: top-level keys, or jobs. */
  readonly listData: string;
  /** Prints this server's own keys or jobs. They are equal on all servers of one Raft cluster. */
  readonly exportData: string;
  /** Lists what a user would look through for the other side's data. */
  readonly review: readonly string[];
  /** The folder with `node-id`, `raft` and `serf`, as a shell word without its closing quote. */
  readonly folder: string;
  readonly rpcPort: number;
}

const CONSUL: ServerTools = {
  program: "consul",
  variablePrefix: "CONSUL",
  addressVariable: "CONSUL_HTTP_ADDR",
  tokenVariable: "CONSUL_HTTP_TOKEN",
  snapshot: "consul snapshot",
  listPeers: "consul operator raft list-peers",
  forceLeave: "consul force-leave",
  keygen: "consul keygen",
  harmlessWrite: "consul kv delete lanekeeper-no-such-key",
  listData: "consul kv get -stale -keys",
  exportData: "consul kv export -stale ''",
  review: ["consul kv get -keys -separator=''", "consul catalog services"],
  folder: `"\${${DATA_DIR}:?}`,
  rpcPort: CONSUL_PORTS.rpc,
};

const NOMAD: ServerTools = {
  program: "nomad",
  variablePrefix: "NOMAD",
  addressVariable: "NOMAD_ADDR",
  tokenVariable: "NOMAD_TOKEN",
  snapshot: "nomad operator snapshot",
  listPeers: "nomad operator raft list-peers",
  forceLeave: "nomad server force-leave",
  keygen: "nomad operator gossip keyring generate",
  harmlessWrite: NOMAD_WRITE,
  listData: `nomad operator api '/v1/jobs?stale&namespace=*&pretty' </dev/null | sed -n '/"ID"/p'`,
  exportData: "nomad operator api '/v1/jobs?stale&namespace=*' </dev/null",
  review: ["nomad namespace list", "nomad job status -namespace='*'", "nomad var list -namespace='*'"],
  folder: `"\${${DATA_DIR}:?}/server`,
  rpcPort: NOMAD_PORTS.rpc,
};

export function serverTools(kind: PoolKind): ServerTools {
  return kind === "nomad" ? NOMAD : CONSUL;
}

/** The port that the server advertises, or else its product's usual one. */
export function rpcPortOf(server: Pick<CaseMember, "rpcPort"> | undefined, kind: PoolKind): number {
  return server?.rpcPort || serverTools(kind).rpcPort;
}
