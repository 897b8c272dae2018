/** Reports the servers whose certificates have expired, as a handshake on their RPC ports has shown. */
import { msg, series } from "../../base/message.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import { ownDatacenter } from "../../view/members/datacenters.ts";
import { expiredSentence, withCertificate } from "../../view/pool/raft.ts";
import { NAMED_MAX } from "../../view/text/formatting.ts";
import type { Reason } from "../reason.ts";

export function expiredCertificates({ pools, own }: WholeCluster): Reason[] {
  const answers = pools.flatMap(({ view, isStale }) => (isStale ? [] : (view.raftAnswers ?? [])));
  const names = [...new Set(answers.flatMap(({ certificates }) => withCertificate("expired", certificates)))];
  if (names.length === 0) return [];

  const count = names.length;
  const text = msg`Renew ${count}{it|them}, and reload the ${count}{agent|agents}. Until then, don't stop a server: an election needs new connections.`;
  return [
    {
      kind: "certificateExpired",
      subject: { kind: "members", names, datacenters: distinctDatacenters([ownDatacenter(own)]) },
      names,
      sentence: expiredSentence(names),
      label: msg`Certificate expired: ${series(names, NAMED_MAX)}`,
      step: [{ text }],
    },
  ];
}
