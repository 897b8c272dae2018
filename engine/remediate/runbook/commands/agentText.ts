/**
 * Pieces of the commands that run on an agent's host. Lanekeeper doesn't know how the agent is started there.
 */
import { joinMessages, listed, msg, t, textOf } from "../../../base/message.ts";
import { agentProductOf, raftProductOf } from "../../../base/products.ts";
import { commentText, lineText } from "../../firewall/plainText.ts";
import type { PoolKind } from "../../../view/pool/poolView.ts";
import type { CaseMember } from "../state/case.ts";

/** Shell variable that the operator has to set: the `data_dir` of the agent's configuration. */
export const DATA_DIR = "DATA_DIR";

export const RUN_NOTE = msg`How the agents are started is not known from here: the lines are those of systemd with a unit named after the product.`;
export const DATA_DIR_NOTE = msg`${DATA_DIR} is the data_dir of the agent's configuration on that host; it is not known from here.`;

export function stopLine(kind: PoolKind): string {
  return `systemctl stop ${agentProductOf(kind).program}`;
}

export function startLine(kind: PoolKind): string {
  return `systemctl start ${agentProductOf(kind).program}`;
}

/** A comment that says on whose machine the next lines are run. */
export function onEach(members: readonly Pick<CaseMember, "name">[], when = ""): string[] {
  const where = members.length === 0 ? t`on no host` : t`on ${hostNames(members)}`;
  return [`# ${commentText(joinMessages([when, where], ": "))}`];
}

/** Lists all names, however many, because one forgotten host can undo the whole step. */
export function hostNames(members: readonly Pick<CaseMember, "name">[]): string {
  const names = members.map(({ name }) => lineText(name, 40));
  return textOf(listed(names, Infinity));
}

/** A server's folder with `node-id`, `raft` and `serf`, to be put in double quotes in a script. */
export function serverFolder(kind: PoolKind, dataDir = DATA_DIR): string {
  return `\${${dataDir}:?}${raftProductOf(kind).files.subfolder}`;
}

/** Copies the keystore, which every copy of Raft needs: before Nomad 1.9, variables can't be read without it. */
export function copyKeystore(kind: PoolKind): string[] {
  const { keystore } = raftProductOf(kind).files;
  if (keystore === undefined) return [];
  const folder = `${serverFolder(kind)}/${keystore}`;
  // Stays English: it is a command.
  return [`[ ! -d "${folder}" ] || cp -a "${folder}" "${folder}.copy-$(date +%s)"`];
}
