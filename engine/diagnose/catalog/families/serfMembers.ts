/** Changes in Serf's member list. Consul and Nomad write the same lines through their own loggers. */
import { family } from "../entry.ts";
import { memberEvent } from "../facts.ts";

export const SERF_MEMBERS = family("Serf", [
  {
    id: "member-join",
    ...memberEvent("Join", "memberJoined"),
    example: "serf: EventMemberJoin: web-3 10.1.0.3",
    weight: "routine",
    means: "This agent lists {member} at {address} as alive, either new or back from failed.",
    source: "serf serf.go, handleNodeJoin",
  },
  {
    id: "member-failed",
    ...memberEvent("Failed", "memberFailed"),
    example: "serf: EventMemberFailed: web-3 10.1.0.3",
    weight: "act",
    means: "{member} stopped answering without leaving, so this agent listed it as failed.",
    usually:
      "Usually such a member is down or overloaded, the gossip port is closed for {transports} in one direction, or one of the two advertises a wrong address.",
    todo: "Check the host. If it is gone for good, force-leave it. If it still answers, force-leave has no lasting effect.",
    source: "serf serf.go, handleNodeLeave",
  },
  {
    id: "member-leave",
    ...memberEvent("Leave", "memberLeft"),
    example: "serf: EventMemberLeave: web-3 10.1.0.3",
    weight: "routine",
    means:
      "{member} left gracefully: it announced that before it stopped. It stays in the list as left until it is reaped (removed from the list).",
    source: "serf serf.go, handleNodeLeave",
  },
  {
    id: "member-force-left",
    ...memberEvent("Leave \\(forced\\)", "memberForced"),
    example: "serf: EventMemberLeave (forced): web-3 10.1.0.3",
    weight: "routine",
    means:
      "{member} was failed, and a force-leave moved it to left. Members no longer try to reconnect to it.",
    source: "serf serf.go, handleNodeLeaveIntent",
  },
  {
    id: "member-reaped",
    line: /^serf: EventMemberReap: (?<member>\S+)$/,
    example: "serf: EventMemberReap: web-3",
    weight: "routine",
    means: "{member} was failed or left for so long that this agent removed it from its list.",
    source: "serf serf.go, reap",
    fact: ({ member = "" }) => ({ kind: "memberReaped", name: member, ip: "" }),
  },
  {
    id: "member-force-reaped",
    line: /^serf: EventMemberReap \(forced\): (?<member>.+) (?<address>\S+)$/,
    example: "serf: EventMemberReap (forced): web-3 10.1.0.3",
    weight: "routine",
    means: "A force-leave with -prune was run for {member}. This agent removed it from its list at once.",
    source: "serf serf.go, handlePrune",
    fact: ({ member = "", address = "" }) => ({ kind: "memberReaped", name: member, ip: address }),
  },
  {
    id: "member-update",
    line: /^serf: EventMemberUpdate: (?<member>\S+)$/,
    example: "serf: EventMemberUpdate: web-3",
    weight: "routine",
    means:
      "{member} changed its tags, port, or versions, for example after an upgrade or a restart with another config.",
    source: "serf serf.go, handleNodeUpdate",
  },
  {
    id: "leave-bad-state",
    line: /^serf: Bad state when leave: (?<state>.+)$/,
    example: "serf: Bad state when leave: 3",
    weight: "watch",
    means:
      "A member left that was already listed as gone. The two layers of the agent disagreed for a moment.",
    source: "serf serf.go, handleNodeLeave",
  },
  {
    id: "reconnect-attempt",
    line: /^serf: attempting reconnect to (?<member>.+) (?<address>\S+)$/,
    example: "serf: attempting reconnect to web-3 10.1.0.3:7946",
    weight: "watch",
    means:
      "{member} is failed, and this agent tries to reconnect to it with a push/pull to {address}. If that succeeds, both sides exchange everything that they know.",
    todo: "Nothing, if {member} will come back. If it is gone for good, force-leave it before another host gets its address.",
    source: "serf serf.go, reconnect",
  },
  {
    id: "reconnect-throttled",
    line: /^serf: forgoing reconnect for random throttling$/,
    example: "serf: forgoing reconnect for random throttling",
    weight: "routine",
    means: "Only a few members at a time try to reconnect to failed ones. This time, this agent didn't.",
    source: "serf serf.go, reconnect",
    isOnlyCounted: true,
  },
  {
    id: "rejoin-attempt",
    line: /^serf: Attempting re-join to previously known node: (?<node>.+)$/,
    example: "serf: Attempting re-join to previously known node: web-3: 10.1.0.3:7946",
    weight: "watch",
    means:
      "After a restart, this agent joins {node} because its snapshot file names it, whatever its config says now.",
    source: "serf serf.go, handleRejoin",
  },
  {
    id: "rejoined",
    line: /^serf: Re-joined to previously known node: (?<node>.+)$/,
    example: "serf: Re-joined to previously known node: web-3: 10.1.0.3:7946",
    weight: "routine",
    means: "The join from the snapshot file worked. The agent is in the pool of {node}.",
    source: "serf serf.go, handleRejoin",
  },
  {
    id: "rejoin-failed",
    line: /^serf: Failed to re-join any previously known node$/,
    example: "serf: Failed to re-join any previously known node",
    weight: "watch",
    endedBy: ["join"],
    means:
      "This agent reached none of the members in its snapshot file. It is alone unless its join list brings it into the pool, or others reach it.",
    usually: "Usually the others were down too, or have new addresses.",
    todo: "Check that it has a join list, and whether it joined later.",
    source: "serf serf.go, handleRejoin",
  },
  {
    id: "name-conflict",
    line: /^serf: Name conflict for '(?<member>.+?)' both (?<one>\S+) and (?<other>\S+) are claiming$/,
    example: "serf: Name conflict for 'web-3' both 10.1.0.3:7946 and 10.2.0.3:7946 are claiming",
    weight: "act",
    endedBy: ["departure", "return"],
    means: "{one} and {other} both use the name {member}. Each member keeps the one that it knew first.",
    usually:
      "Usually the host came back with a new address before its old entry was gone, or a second host has the same node name.",
    todo: "If agents run at both addresses, give one of them another name.",
    source: "serf serf.go, handleNodeConflict",
    fact: ({ member = "", one = "", other = "" }) => ({
      kind: "addressConflict",
      name: member,
      mine: one,
      theirs: other,
    }),
  },
  {
    id: "own-name-conflict",
    line: /^serf: Node name conflicts with another node at (?<address>\S+?)\. Names must be unique! \(Resolution enabled: (?<enabled>\w+)\)$/,
    example:
      "serf: Node name conflicts with another node at 10.2.0.3:7946. Names must be unique! (Resolution enabled: true)",
    weight: "act",
    means:
      "The agent at {address} has the same name as this agent. If resolution is enabled ({enabled} here), the members are asked which agent they know by that name. The agent in the minority shuts down.",
    todo: "Give one of the two another name before it comes back.",
    source: "serf serf.go, handleNodeConflict",
  },
  {
    id: "conflict-query",
    line: /^serf: Got conflict resolution query for '(?<member>.+)'$/,
    example: "serf: Got conflict resolution query for 'web-3'",
    weight: "act",
    means:
      "Two agents use the name {member}. One of them asked all members which agent they know by that name. The agent in the minority shuts down.",
    todo: "Give one of the two another name.",
    source: "serf internal_query.go, handleConflict",
  },
  {
    id: "conflict-majority",
    line: /^serf: majority in name conflict resolution \[(?<own>\d+) \/ (?<all>\d+)\]$/,
    example: "serf: majority in name conflict resolution [5 / 7]",
    weight: "act",
    means:
      "{own} of {all} members know this agent by its name, so it stays. The other agent with that name shuts down.",
    todo: "Rename the other agent.",
    source: "serf serf.go, resolveNodeConflict",
  },
  {
    id: "conflict-minority",
    line: /^serf: minority in name conflict resolution, quitt?ing \[(?<own>\d+) \/ (?<all>\d+)\]$/,
    example: "serf: minority in name conflict resolution, quitting [2 / 7]",
    weight: "act",
    means:
      "Only {own} of {all} members know this agent by its name. The others know another agent by it, so this agent shuts down.",
    todo: "Give it another name.",
    source: "serf serf.go, resolveNodeConflict",
  },
  {
    id: "shutdown-without-leave",
    line: /^serf: Shutdown without a Leave$/,
    example: "serf: Shutdown without a Leave",
    weight: "watch",
    means:
      "The agent stops without leaving. Other members will mark it as failed and try to reconnect. Consul servers do this on purpose, to keep their place.",
    todo: "If it restarts, do nothing. If it is gone for good, force-leave it.",
    source: "serf serf.go, Shutdown",
  },
  {
    id: "leave-timeout",
    line: /^serf: timeout (?:while waiting for graceful leave|waiting for leave broadcast: (?<reason>.+))$/,
    example: "serf: timeout while waiting for graceful leave",
    weight: "watch",
    means:
      "The agent announced that it leaves, but couldn't confirm in time that the message spread. Some members may mark it as failed.",
    todo: "If it still shows as failed a minute later, force-leave it.",
    source: "serf serf.go, Leave",
  },
]);
