/** The rows of `findingKinds.ts` for the hash rings of Loki, Tempo and Mimir. */
import { msg } from "../../base/message.ts";

const RECONNECT_RING = { isApart: true, step: "reconnectSides" } as const;
const START_PODS = { isOfPods: true, step: "startPods" } as const;
const IN_RING = [{ isReadOnly: true, step: "makeWritable" }, START_PODS, RECONNECT_RING] as const;

export const RING_KINDS = {
  strayInstance: {
    title: msg`Unhealthy instances in a ring`,
    check: "rings",
    nature: "absence",
    when: IN_RING,
    step: "forgetInstances",
  },
  ringAddress: { title: msg`Odd ring address`, check: "rings", nature: "hint", step: "correctRingAddress" },
  goneInstance: {
    title: msg`Ring instances without a pod`,
    check: "rings",
    nature: "fault",
    step: "startOrForget",
  },
  ringUnusable: {
    title: msg`Ring unusable`,
    check: "rings",
    nature: "outage",
    when: [
      ...IN_RING,
      { isOfRing: true, step: "forgetInstances" },
      { isListed: true, step: "compareReplicas" },
    ],
    step: "readRing",
  },
  ownerlessPartition: {
    title: msg`Partition without an owner`,
    check: "rings",
    nature: "outage",
    when: [RECONNECT_RING],
    step: "startOwners",
  },
} as const;
