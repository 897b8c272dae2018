/** How what a page claims relates to a true trouble. It goes by an alert's fields, and never by its wording. */
import { whereIs } from "../../engine/view/kinds/subject.ts";
import { TROUBLES as SCENE_TROUBLES } from "../scenes/rules.ts";
import { HOME } from "./acts.ts";
import type { Claim } from "./play/receiver.ts";
import type { Trouble } from "./truth.ts";

const NO_WRITES = [...SCENE_TROUBLES.noLeader.names, ...SCENE_TROUBLES.leaderUnreachable.names, "election"];

/** Whether somebody who reads this is sent to the trouble. */
export function tellsOf(claim: Claim, { kind, datacenter, member }: Trouble): boolean {
  const { topic, subject, names } = claim;
  const isThere = whereIs(subject).includes(datacenter);
  const isOfServers = topic === "servers" && isThere;
  const stopsWrites = isOfServers && NO_WRITES.includes(claim.kind);
  const namesMember = isThere && topic !== "merge" && names.includes(member ?? "");

  switch (kind) {
    case "merged":
      return topic === "merge";
    case "twinMerged":
      return topic === "merge" || topic === "nearMerge";
    case "wave":
    case "clientsDown":
      return topic === "members" && isThere && claim.kind !== "leftovers";
    // An agent that is cut off can't tell that from an outage.
    case "sourceLost":
      return topic === "blind" || isOfServers || namesMember;
    case "quorumLost":
    case "noLeader":
    case "leaderUnreachable":
    case "askedLeaderUnreachable":
      return stopsWrites;
    case "datacenterUnreachable":
      return (
        stopsWrites ||
        reachesNoOther(claim) ||
        (isOfServers && SCENE_TROUBLES.datacenterUnreachable.names.includes(claim.kind))
      );
    case "datacenterForgotten":
    case "datacenterPruned":
      return false;
    // A server that Consul has forgotten has no name.
    case "serverDown":
    case "serverRestarts":
    case "serverLeft":
    case "notFollowing":
    case "farServerDown":
      return namesMember || (isOfServers && names.length === 0 && claim.kind === "serversDown");
  }
}

/** “Requests from fra reach no other datacenter”, or “fra is cut off from the other datacenters”. */
function reachesNoOther({ kind, subject }: Claim): boolean {
  return (
    ["forwardingFails", "wanUnreachable", "datacenterCut"].includes(kind) && whereIs(subject).includes(HOME)
  );
}

/** Whether the trouble makes the claim true. An outage shows in its servers too, and at home it blinds the asked agent. */
export function mayExplain(trouble: Trouble, claim: Claim): boolean {
  if (trouble.kind === "datacenterUnreachable")
    return (
      reachesNoOther(claim) ||
      (claim.topic === "servers" && whereIs(claim.subject).includes(trouble.datacenter))
    );

  // The leader itself can only say that a request to it has failed.
  if (trouble.kind === "askedLeaderUnreachable")
    return claim.topic === "servers" && whereIs(claim.subject).includes(trouble.datacenter);

  const isOutage = ["quorumLost", "noLeader", "leaderUnreachable"].includes(trouble.kind);
  return tellsOf(claim, trouble) || (isOutage && tellsOf(claim, { ...trouble, kind: "sourceLost" }));
}
