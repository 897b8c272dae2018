/**
 * Small pieces of the shell commands that the user runs on an agent's host, shared by the runbooks (the guided procedures
 * that separate merged clusters) and the recovery from a lost Raft quorum. Lanekeeper doesn't know how agents are installed
 * there. So it assumes systemd (`systemctl stop consul`), leaves the data directory to the variable DATA_DIR, and tells the
 * user so (`RUN_NOTE`, `DATA_DIR_NOTE`).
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

/** A shell comment that says on which hosts to run the next lines: `# one at a time: on srv-1 and srv-2`. */
export function onEach(members: readonly Pick<CaseMember, "name">[], when = ""): string[] {
  const where = members.length === 0 ? t`on no host` : t`on ${hostNames(members)}`;
  return [`# ${commentText(joinMessages([when, where], ": "))}`];
}

/** Lists all names, however many, because one forgotten host can undo the whole step. */
export function hostNames(members: readonly Pick<CaseMember, "name">[]): string {
  const names = members.map(({ name }) => lineText(name, 40));
  return textOf(listed(names, Infinity));
}

/**
 * A server's folder with `node-id`, `raft` and `serf`, to be put in double quotes in a script. For Consul, it is
 * `${DATA_DIR:?}`.
 */
export function serverFolder(kind: PoolKind, dataDir = DATA_DIR): string {
  return `\${${dataDir}:?}${raftProductOf(kind).files.subfolder}`;
}

/**
 * The line that copies Nomad's keystore; none for Consul. Before Nomad 1.9, the variables in a copy of Raft can't be read
 * without the keystore.
 */
export function copyKeystore(kind: PoolKind): string[] {
  const { keystore } = raftProductOf(kind).files;
  if (keystore === undefined) return [];
  const folder = `${serverFolder(kind)}/${keystore}`;
  // Stays English (isn't translated), because it is a shell command.
  return [`[ ! -d "${folder}" ] || cp -a "${folder}" "${folder}.copy-$(date +%s)"`];
}
