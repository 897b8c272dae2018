/**
 * The instructions for recovering from a lost Raft quorum with peers.json if the servers run in Kubernetes. The
 * survivors, the servers that the file lists, come from `planRecovery` in `peersJson.ts`.
 *
 * A stopped pod can't be written to. So the file is written with `kubectl exec` while the servers run, and the pods are
 * then deleted. That works because a server reads the file only when it starts.
 */
import { paragraph, script, title, type Document } from "../../../base/document.ts";
import { msg } from "../../../base/message.ts";
import type { RaftKind } from "../../../base/products.ts";
import { kubectlLine } from "../../../diagnose/evidence/pods.ts";
import { listPeers } from "../../../diagnose/model/checks.ts";
import { findMember, type KubePlace, type PoolView } from "../../../view/pool/poolView.ts";
import { DATA_DIR, hostNames, serverFolder } from "../commands/agentText.ts";
import { ALL_VOTE_NOTE, idIn, peersJson, stepAboutOthers, type Recovery } from "./peersJson.ts";

export function podRecovery(
  kind: RaftKind,
  { survivors, raft }: Recovery,
  kube: KubePlace,
  view: PoolView,
): Document {
  const names = hostNames(survivors);
  const pods = survivors.map(({ name }) => podOf(name, view));
  const folder = serverFolder(kind);
  const file = peersJson(kind, survivors, (server) => idIn(raft, server));

  // Stays English (isn't translated), because these are shell commands.
  const copy = (pod: string): string =>
    `${kubectlLine(kube, "exec", pod)} -- tar -cf - -C "${folder}" raft node-id > "${pod}-$(date +%s).tar"`;
  const write = (pod: string): string =>
    `${kubectlLine(kube, "exec", "-i", pod)} -- tee "${folder}/raft/peers.json" < peers.json &&`;

  return [
    stepAboutOthers(survivors, raft),
    paragraph(
      msg`Kubernetes starts a lost server with its old volume as soon as it can. To prevent that and keep the data, set that volume's reclaim policy to Retain. Then delete its claim and its pod, so that it comes back empty.`,
    ),
    [
      title(msg`2. Copy the data of ${names} to this machine. The copies hold secrets.`),
      paragraph(msg`Set ${DATA_DIR} to the servers' data_dir, which is /consul/data in the official chart.`),
      script(pods.map(copy)),
    ],
    [
      title(msg`3. Only if that folder is on a persistent volume, write the file and restart ${names}.`),
      paragraph(survivors.some(({ agent }) => agent.isNonVoter) ? ALL_VOTE_NOTE : ""),
      // Stays English (isn't translated), because it is a shell command.
      script([
        ...`echo '${file.trimEnd()}' > peers.json &&`.split("\n"),
        ...pods.map(write),
        kubectlLine(kube, "delete", "pod", ...pods),
      ]),
      paragraph(
        msg`A minute after the restart, \`${listPeers(kind)}\` shows a leader, and each server has deleted the file. Never write it again, or leave it there: the next start would repeat the recovery.`,
      ),
    ],
  ];
}

/**
 * The name of a server's pod. Every survivor was asked and has answered, so the list of asked agents (`view.reporters`) has
 * it as `namespace/pod`.
 */
function podOf(server: string, view: PoolView): string {
  const id = findMember(view, server);
  return view.reporters.find(({ member }) => member === id)?.address.split("/")[1] ?? "POD";
}
