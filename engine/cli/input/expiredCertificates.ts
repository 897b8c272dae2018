/** A server whose certificate has expired keeps its old connections, so nothing that the agents report shows it. */
import { textOf } from "../../base/message.ts";
import { ViewReader } from "../../diagnose/evidence/fromView.ts";
import { clusterName, isServer } from "../../diagnose/evidence/member.ts";
import { expiredSentence } from "../../observe/check/okToStop.ts";
import { ownDatacenter } from "../../view/members/datacenters.ts";
import type { LocalSession } from "./localSession.ts";

/** Names the servers of the asked API's datacenter whose certificates have expired. Tests only those that `--cidr` allows. */
export async function expiredCertificates(sessions: readonly LocalSession[]): Promise<string[]> {
  const { view, request } = sessions.find((each) => each.view && each.pool.api?.kind === "consulHttp") ?? {};
  if (view === undefined || request === undefined || request.confirmedCidrs.length === 0) return [];

  const cluster = ownDatacenter(view);
  const voters = new ViewReader()
    .list(view)
    .members.filter((each) => isServer(each) && each.state === "alive" && clusterName(each) === cluster);
  const { testCertificates } = await import("../../io/network/api/consulNomad/rpcCertificate.ts");
  const sentence = expiredSentence(await testCertificates({ cluster, voters, mustElect: false }, request));
  return sentence === undefined ? [] : [textOf(sentence)];
}
