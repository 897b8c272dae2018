/** A Service that members join by, whose endpoints aren't the pods of their installation. */
import { joinMessages, listed, msg } from "../../base/message.ts";
import { canJoin } from "../census/releases.ts";
import { podName } from "../evidence/pods.ts";
import type { Detector } from "../verdict/finding.ts";

/** Endpoints follow the pods within seconds, so a mere difference is only possible trouble. */
export const joinService: Detector = {
  *inAll(all) {
    const { evidence, pools } = all;
    if (evidence.pods.length === 0) return;
    const { program } = all;
    const present = pools.flatMap((pool) => pool.present);
    const pods = evidence.pods.flatMap((list) => list.pods);
    for (const { name, strangers, missing } of evidence.pods.flatMap(({ services = [] }) => services)) {
      // Alertmanagers name their peers one by one, and one Service has all those of a namespace.
      const outsideIps =
        program === "alertmanager" ? [] : strangers.filter((ip) => !present.some((each) => each.ip === ip));
      const outsidePods = pods.filter(({ ips }) => ips.some((ip) => outsideIps.includes(ip)));
      const joinablePods = outsidePods.filter((pod) => canJoin(program, pod));
      const idleIps = outsideIps.filter((ip) => !joinablePods.some(({ ips }) => ips.includes(ip)));
      if (joinablePods.length > 0)
        yield {
          id: `foreignEndpoint/${name}`,
          kind: "foreignEndpoint",
          certainty: "likely",
          sentence: msg`Service ${name} also leads to ${listed(joinablePods.map(podName))} of another release. A member that joins by it may merge the two pools.`,
          evidence: joinablePods.slice(0, 10).map((pod) => msg`${podName(pod)}: ${listed(pod.ips)}`),
          checks: [
            msg`check whether members join by this Service, and whether the two releases have the same gossip key or label, or none`,
          ],
        };
      if (idleIps.length + missing.length > 0)
        yield {
          id: `wrongEndpoints/${name}`,
          kind: "wrongEndpoints",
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
  },
};
