/** How what a page claims relates to a true trouble. It goes by an alert's fields, and never by its wording. */
import { placesOf } from "../../engine/view/report/places.ts";
import { TROUBLES as SCENE_TROUBLES } from "../scenes/rules.ts";
import type { Claim } from "./play/receiver.ts";
import type { Trouble } from "./truth.ts";

const NO_WRITES = [...SCENE_TROUBLES.noLeader.names, ...SCENE_TROUBLES.leaderUnreachable.names, "election"];

/** Whether somebody who reads this is sent to the trouble. */
export function tellsOf(claim: Claim, { kind, datacenter, member }: Trouble): boolean {
  const { topic, subject, names } = claim;
  // A link is blamed on the end that isn't reached.
  const places = subject.kind === "link" ? subject.between.slice(1) : placesOf(subject);
  const isThere = places.includes(datacenter);
  const isOfServers = topic === "servers" && isThere;
  const stopsWrites = isOfServers && NO_WRITES.includes(claim.kind);
  const namesMember = isThere && topic !== "merge" && names.includes(member ?? "");

  switch (kind) {
    case "merged":
      return topic === "merge";
    case "wave":
    case "clientsDown":
      return topic === "members" && isThere;
    // An agent that is cut off can't tell that from an outage.
    case "sourceLost":
      return topic === "blind" || isOfServers || namesMember;
    case "quorumLost":
    case "noLeader":
    case "leaderUnreachable":
    case "askedLeaderUnreachable":
      return stopsWrites;
    case "datacenterUnreachable":
      return isOfServers;
    // A server that Consul has forgotten has no name.
    case "serverDown":
    case "serverLeft":
    case "notFollowing":
    case "farServerDown":
      return namesMember || (isOfServers && names.length === 0 && !stopsWrites);
  }
}

/** Whether the trouble makes the claim true. An outage also blinds the asked agent, and cuts off its servers. */
export function mayExplain(trouble: Trouble, claim: Claim): boolean {
  const isOutage = ["quorumLost", "noLeader", "leaderUnreachable"].includes(trouble.kind);
  return tellsOf(claim, trouble) || (isOutage && tellsOf(claim, { ...trouble, kind: "sourceLost" }));
}
