/** Lines of Docker Swarm's overlay networks and of MetalLB's speakers, which have memberlist inside. */
import { family, NOT_JOINED } from "../entry.ts";

export const CONTAINER_NETWORKS = family("Docker", [
  {
    id: "swarm-node-state",
    line: /^Node (?<member>\S+) change state Node(?<before>\w+) --> Node(?<now>\w+)$/,
    example: "Node 9b21c07e55d4 change state NodeActive --> NodeFailed",
    weight: "watch",
    means: "In the gossip of overlay networks, the Swarm node {member} changed from {before} to {now}.",
    usually:
      "If it repeats without a restart, usually port 7946 is closed for UDP or TCP between the nodes, in at least one direction.",
    todo: "Nothing, if that node was restarted.",
    source: "moby libnetwork/networkdb, changeNodeState",
  },
  {
    id: "swarm-node-event",
    line: /^(?:\S+: )?Node (?<event>join|leave) event for (?<member>[^\s/]+)\/(?<address>\S+)$/,
    example: "dock-2(51aa0c3e77f0): Node join event for 9b21c07e55d4/10.1.0.21",
    weight: "routine",
    means: "The Swarm node {member} at {address} announced a {event}.",
    source: "moby libnetwork/networkdb, handleNodeEvent",
  },
  {
    id: "swarm-node-gossip",
    line: /^Node (?<member>\w+)\/(?<address>\S+), (?<event>joined|left) gossip cluster$/,
    example: "Node 9b21c07e55d4/10.1.0.3, joined gossip cluster",
    weight: "routine",
    means: "The Swarm node {member} at {address} {event} the gossip of overlay networks.",
    source: "moby libnetwork/networkdb, NotifyJoin and NotifyLeave",
    fact: ({ member = "", address = "", event }) => ({
      kind: event === "joined" ? "memberJoined" : "memberLeft",
      name: member,
      ip: address,
    }),
  },
  {
    id: "swarm-sync-timeout",
    line: /^Bulk sync to node (?<member>\S+) timed out$/,
    example: "Bulk sync to node 9b21c07e55d4 timed out",
    weight: "watch",
    means: "This Swarm node sent its network tables to {member}, and received none in return within 30 s.",
    todo: "Check that {member} can connect to TCP port 7946 of this node.",
    source: "moby libnetwork/networkdb, bulkSyncNode",
  },
  {
    id: "swarm-join-failed",
    line: /^Failed to join memberlist \[(?<addresses>.*?)\] on retry: .*$/s,
    example: "Failed to join memberlist [10.1.0.21] on retry: 1 error occurred:",
    weight: "act",
    endedBy: ["join"],
    means:
      "This Swarm node can't gossip with {addresses}, so its overlay networks miss the containers there.",
    todo: "Open port 7946 for UDP and TCP in both directions. If the keys differ, restart Docker on this node: it gets the current ones from the managers.",
    fails: NOT_JOINED,
    source: "moby libnetwork/networkdb, retryJoin",
  },
  {
    id: "speaker-node-event",
    line: /^node event - forcing sync(?:: .*)?$/,
    example: "node event - forcing sync",
    saidBy: "MetalLB or Alertmanager",
    weight: "watch",
    means: "A speaker of MetalLB joined or left, so this one decides again which addresses it announces.",
    usually:
      "If it repeats without a restart, usually port 7946 is closed for UDP or TCP between the nodes, in at least one direction.",
    todo: "Nothing, if a speaker was restarted.",
    source: "metallb internal/speakerlist, memberlistWatchEvents",
  },
  {
    id: "speaker-partial-join",
    line: /^partial(?: join|ly joined the memberlist cluster)$/,
    example: "partial join",
    saidBy: "MetalLB or Alertmanager",
    weight: "act",
    isEffect: true,
    means:
      "This speaker of MetalLB didn't reach all others. Speakers that don't see each other may announce the same address.",
    usually:
      "Usually port 7946 is closed for UDP or TCP between the nodes, or the speakers have different secrets.",
    todo: "Open port 7946 for UDP and TCP between the nodes. If the memberlist secret was changed, restart all speakers.",
    source: "metallb internal/speakerlist, mlJoin",
  },
]);
