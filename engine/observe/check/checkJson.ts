/** A check and its report, as `check-pool` has them in JSON. */
import { msg } from "../../base/message.ts";
import { utcText } from "../../base/time.ts";
import { currentRaftAnswers } from "../../view/cluster/wholeCluster.ts";
import { datedCertificates, type DatedCertificate } from "../../view/pool/raft.ts";
import { howToConfirm } from "../../diagnose/steps/findingText.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { IdReading } from "../../view/pool/clusterIds.ts";
import type { FederatedDatacenter } from "../../view/pool/otherDatacenters.ts";
import { toPublicKind } from "../../view/kinds/publicNames.ts";
import type { PlainFinding } from "../../view/report/inputs.ts";
import { gapsIn, toAssessment, toCheckVerdict } from "../../view/report/verdicts.ts";
import { findingsIn, type Report } from "../../view/report/report.ts";
import type { CheckRun } from "./checkRun.ts";

export function checkJson(
  { scope, poolSize, members, pairs, pairsTried, cost }: CheckRun,
  report: Report,
  ids?: IdReading,
) {
  return {
    version: 1,
    verdict: toCheckVerdict(report),
    assessment: toAssessment(report),
    summary: report.problems[0]?.sentence ?? report.headline,
    findings: findingsIn(report).map(toPublicFinding),
    gaps: gapsIn(report).map(({ kind, sentence }) =>
      kind === "question" ? msg`${sentence} If they are, say so${CLI.onePool}.` : sentence,
    ),
    scope,
    poolSize,
    members,
    pairs,
    pairsTried,
    cost,
    clusterId: ids?.own,
    serverIds: ids?.servers.map(({ name, id }) => ({ name, isTested: id !== undefined, clusterId: id })),
    certificates:
      report.whole && datedCertificates(currentRaftAnswers(report.whole)).map(toPublicCertificate),
    otherDatacenters: report.survey.federated?.datacenters.map(toPublicDatacenter),
  };
}

function toPublicCertificate({ server, state, expiresAtMs }: DatedCertificate) {
  return { server, state, expiresAt: utcText(expiresAtMs).replace(" ", "T") };
}

function toPublicDatacenter({
  name,
  unread,
  servers,
  mayFail,
  failedClients,
  areClientsRead,
}: FederatedDatacenter) {
  if (unread !== undefined) return { name, unread };
  return {
    name,
    servers: servers.map(({ node, address, state, voter, leader }) => ({
      name: node,
      address,
      state,
      voter,
      leader,
    })),
    mayFail,
    failedClients,
    areClientsRead,
  };
}

function toPublicFinding({
  brief: _brief,
  subject: _subject,
  isByLooks: _isByLooks,
  loggedIn: _loggedIn,
  ...finding
}: PlainFinding): PlainFinding {
  return {
    ...finding,
    kind: toPublicKind(finding.kind),
    toBeCertain: howToConfirm(finding),
  };
}
