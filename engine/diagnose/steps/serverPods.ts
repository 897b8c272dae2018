/**
 * If the cluster was read through Kubernetes (`--kube`), the advice about missing servers begins with the state of their
 * pods. `firstStep.ts` puts these sentences before the rest of the advice. For example: "Pod consul-server-2 is Pending. For
 * details:", followed by the `kubectl describe` command.
 */
import { joinMessages, listed, msg } from "../../base/message.ts";
import { isServer } from "../evidence/member.ts";
import { installationOf, kubectlLine } from "../evidence/pods.ts";
import type { StepSituation } from "../model/finding.ts";
import { say, type Parts } from "./stepParts.ts";

export function podsOfMissing({ podList, members = [] }: StepSituation): Parts {
  if (podList?.kube === undefined) return [];
  const { kube, from } = podList;

  // A pod that has never started is in no member list. So besides the pods of the missing members, take every server pod
  // that isn't running and belongs to the same installation of Consul or Nomad (named by `from`).
  const names = members.filter(isServer).map(({ name }) => name);
  const servers = podList.pods.filter(
    ({ namespace, agent }) => namespace === kube.namespace && agent?.isServer,
  );
  const pods = servers.filter(
    (pod) => names.includes(pod.name) || (installationOf(pod) === from && pod.status !== "Running"),
  );
  const podless = names.filter((name) => !pods.some((pod) => pod.name === name));

  const states = [...Map.groupBy(pods, ({ status = "" }) => status)].map(
    ([status, same]) =>
      msg`${same.length}{Pod|Pods} ${listed(same.map(({ name }) => name))} ${same.length}{is|are} ${status}.`,
  );
  const describe = kubectlLine(kube, "describe", "pod", ...pods.map(({ name }) => name));
  return [
    ...(pods.length === 0 ? [] : [say(msg`${joinMessages(states)} For details:`, describe)]),
    ...(podless.length === 0
      ? []
      : [say(msg`No pod is named ${listed(podless)}:`, kubectlLine(kube, "describe", "statefulsets"))]),
  ];
}
