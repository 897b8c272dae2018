/** An Alertmanager forgets its peers within a minute of losing them, and then looks like a whole cluster. */
import { msg } from "../../base/message.ts";
import { aboutMembers } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { isComplete } from "../model/pools.ts";

export const loneAlertmanager: Detector = {
  *inPool(pool, { evidence }) {
    const [only, other] = pool.present;
    // In Kubernetes, the pods show how many there should be.
    if (pool.program !== "alertmanager" || !isComplete(pool) || evidence.pods.length > 0) return;
    if (only === undefined || other !== undefined) return;
    yield {
      id: `alone/${only.ip}`,
      kind: "alone",
      subject: aboutMembers([only]),
      certainty: "certain",
      sentence: msg`The Alertmanager at ${only.ip} has no peers.`,
      evidence: [msg`${pool.from} lists no other member that runs.`],
      members: [only],
    };
  },
};
