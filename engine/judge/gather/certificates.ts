/** Reports the certificates that have expired or soon will: those that servers show on their RPC ports, and our own. */
import { listed, msg, series } from "../../base/message.ts";
import { utcText } from "../../base/time.ts";
import { currentRaftAnswers, type WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import { ownDatacenter } from "../../view/members/datacenters.ts";
import {
  datedCertificates,
  expiredSentence,
  withCertificate,
  type DatedCertificate,
  type RaftAnswer,
} from "../../view/pool/raft.ts";
import { NAMED_MAX } from "../../view/text/formatting.ts";
import type { Reason } from "../reason.ts";

export function certificateProblems(cluster: WholeCluster): Reason[] {
  const answers = currentRaftAnswers(cluster);
  const datacenters = distinctDatacenters([ownDatacenter(cluster.own)]);
  const expiring = datedCertificates(answers).filter(({ state }) => state === "expiring");
  return [
    ...expired(answers, datacenters),
    ...expiringOfServers(
      expiring.filter(({ server }) => server !== undefined),
      datacenters,
    ),
    ...expiring.filter(({ server }) => server === undefined).map(expiringOfOurs),
  ];
}

function expired(answers: readonly RaftAnswer[], datacenters: readonly string[]): Reason[] {
  const names = [...new Set(answers.flatMap(({ certificates }) => withCertificate("expired", certificates)))];
  if (names.length === 0) return [];

  const count = names.length;
  const text = msg`Renew ${count}{it|them}, and reload the ${count}{agent|agents}. Until then, don't stop a server: an election needs new connections.`;
  return [
    {
      kind: "certificateExpired",
      subject: { kind: "members", names, datacenters },
      names,
      sentence: expiredSentence(names),
      label: msg`Certificate expired: ${series(names, NAMED_MAX)}`,
      step: [{ text }],
    },
  ];
}

function expiringOfServers(expiring: readonly DatedCertificate[], datacenters: readonly string[]): Reason[] {
  const [first] = expiring;
  if (first === undefined) return [];

  const names = expiring.flatMap(({ server }) => server ?? []);
  const count = names.length;
  const date = utcText(first.expiresAtMs);
  return [
    {
      kind: "certificateExpiring",
      subject: { kind: "members", names, datacenters },
      names,
      sentence:
        count === 1
          ? msg`The certificate of ${listed(names)} expires at ${date}.`
          : msg`The certificates of ${listed(names)} expire soon, the first at ${date}.`,
      label: msg`Certificate expires soon: ${series(names, NAMED_MAX)}`,
      step: [{ text: msg`Renew ${count}{it|them}, and reload the ${count}{agent|agents}.` }],
    },
  ];
}

function expiringOfOurs({ expiresAtMs }: DatedCertificate): Reason {
  return {
    kind: "certificateExpiring",
    sentence: msg`Lanekeeper's client certificate expires at ${utcText(expiresAtMs)}.`,
    label: msg`Lanekeeper's client certificate expires soon`,
    step: [{ text: msg`Renew it, and replace its files.` }],
  };
}
