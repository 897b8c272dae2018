/** A Service that members join by, whose endpoints aren't the pods of their installation. */
import { joinMessages, listed, msg } from "../../base/message.ts";
import { canJoin } from "../census/releases.ts";
import { podName, type JoinService, type Pod } from "../evidence/pods.ts";
import { aboutDatacenter } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import type { Detection } from "../model/finding.ts";
import type { Pools } from "../model/pools.ts";

export const joinService: Detector = {
  *inAll(all) {
    for (const service of all.evidence.pods.flatMap(({ services = [] }) => services)) {
      const { joinablePods, idleIps } = sortEndpoints(service, all);
      if (joinablePods.length > 0) yield leadsToOtherPool(service, joinablePods);
      if (idleIps.length + service.missing.length > 0) yield doesNotMatchPods(service, idleIps);
    }
  },
};

/** The endpoints that are neither the installation's pods nor members of its pool. */
interface OutsideEndpoints {
  /** Pods that speak this pool's protocol. */
  readonly joinablePods: readonly Pod[];
  /** The addresses of all others. */
  readonly idleIps: readonly string[];
}

function sortEndpoints({ strangers }: JoinService, { program, pools, evidence }: Pools): OutsideEndpoints {
  // Alertmanagers name their peers one by one, and one Service has all those of a namespace.
  const outside = new Set(program === "alertmanager" ? [] : strangers);
  for (const { ip } of pools.flatMap(({ present }) => present)) outside.delete(ip);

  const pods = evidence.pods.flatMap((list) => list.pods);
  const joinablePods = pods.filter((pod) => canJoin(program, pod) && pod.ips.some((ip) => outside.has(ip)));
  for (const ip of joinablePods.flatMap(({ ips }) => ips)) outside.delete(ip);
  return { joinablePods, idleIps: [...outside] };
}

/** The selector of loki-memberlist also matches tempo-ingester-0. */
function leadsToOtherPool({ name }: JoinService, joinablePods: readonly Pod[]): Detection {
  return {
    id: `foreignEndpoint/${name}`,
    kind: "foreignEndpoint",
    subject: aboutDatacenter(""),
    certainty: "likely",
    sentence: msg`Service ${name} also leads to ${listed(joinablePods.map(podName))} of another release. A member that joins by it may merge the two pools.`,
    evidence: joinablePods.slice(0, 10).map((pod) => msg`${podName(pod)}: ${listed(pod.ips)}`),
    checks: [
      msg`check whether members join by this Service, and whether the two releases have the same gossip key or label, or none`,
    ],
  };
}

/** loki-memberlist lacks loki-write-2. Endpoints follow the pods within seconds, so this is only possible trouble. */
function doesNotMatchPods({ name, missing }: JoinService, idleIps: readonly string[]): Detection {
  return {
    id: `wrongEndpoints/${name}`,
    kind: "wrongEndpoints",
    subject: aboutDatacenter(""),
    certainty: "possible",
    sentence: joinMessages([
      missing.length > 0
        ? msg`Service ${name} lacks the ready ${missing.length}{pod|pods} ${listed(missing.map(podName))}.`
        : "",
      idleIps.length > 0
        ? msg`Service ${name} leads to ${listed(idleIps)}, where this installation has no pod.`
        : "",
      msg`A member that starts may not find its pool.`,
    ]),
    evidence: [],
    checks: [msg`look again in a minute, and check whether members join by this Service`],
  };
}
