/** The evidence and the finding that several detectors of this folder report in the same words. */
import { msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { NamedDetection } from "../model/detector.ts";
import type { Tally } from "../model/tally.ts";

/** The evidence that the pool itself has doubts about a member; none if it has no doubts. */
export function doubtsAbout(tally: Tally, member: string): Message[] {
  const name = tally.names([member]);
  const returns = tally.count("returned", member);
  const rises = tally.count("rise", member);
  return [
    ...(returns > 0 ? [msg`${name} failed and came back ${returns}{once|# times}.`] : []),
    ...(rises > 0
      ? [msg`${name} raised its incarnation ${rises}{once|# times}, as a suspected member does.`]
      : []),
  ];
}

/** The pool may be well: the trouble is between it and the machine that Lanekeeper runs on. */
export function thisMachine(
  affected: readonly string[],
  sentence: Message,
  evidence: Message,
): NamedDetection {
  return {
    kind: "thisMachine",
    subject: { kind: "source", address: "" },
    certainty: "likely",
    members: [],
    affected,
    sentence,
    evidence: [evidence],
    toBeCertain: msg`Try again from the host of a member.`,
  };
}

export function otherClusters({ pool }: Tally): Message {
  return PRODUCTS[pool.kind].clusterNoun === "region" ? msg`the other regions` : msg`the other datacenters`;
}
