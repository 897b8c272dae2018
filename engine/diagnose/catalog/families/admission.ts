/** Log lines of memberlist admitting or refusing a member. Source: memberlist state.go, aliveNode. */
import { family } from "../entry.ts";
import { refusedHere } from "../facts.ts";

export const ADMISSION = family("memberlist", [
  {
    id: "address-conflict",
    line: /^memberlist: Conflicting address for (?<member>.+?)\. Mine: (?<mine>\S+) Theirs: (?<theirs>\S+)(?: Old state: (?<state>.+))?$/,
    example:
      "memberlist: Conflicting address for web-3. Mine: 10.1.0.3:7946 Theirs: 10.2.0.3:7946 Old state: 0",
    weight: "act",
    endedBy: ["departure", "return"],
    means: "Two addresses have the name {member}: {mine}, which this agent keeps, and {theirs}.",
    usually:
      "Usually the host came back with a new address before its old entry was gone, or a second host has the same node name.",
    todo: "If agents run at both addresses, give one of them another node name.",
    source: "memberlist state.go, aliveNode",
    fact: ({ member = "", mine = "", theirs = "", state = "0" }) => ({
      kind: "addressConflict",
      name: member,
      mine,
      theirs,
      isOldGone: /^[1-3]/.test(state),
    }),
  },
  {
    id: "address-updated",
    line: /^memberlist: Updating address for left or failed node (?<member>.+?) from (?<old>\S+) to (?<fresh>\S+)$/,
    example: "memberlist: Updating address for left or failed node web-3 from 10.1.0.3:7946 to 10.1.0.9:7946",
    weight: "watch",
    means:
      "{member} was gone and is back at another address, {fresh} instead of {old}. Its name was free for any agent to use.",
    todo: "Nothing, if the host was moved or rebuilt.",
    source: "memberlist state.go, aliveNode; config.go, DeadNodeReclaimTime",
  },
  {
    id: "alive-ignored",
    line: /^memberlist: ignoring alive message for '(?<member>.+?)'(?: \(\S+\))?: (?<reason>.+)$/,
    example: "memberlist: ignoring alive message for 'web-3': Member 'web-3' part of wrong datacenter 'dc2'",
    weight: "act",
    means:
      "The pool gossips about {member}, but this agent doesn't accept it: {reason}. Other members did, because only members that accept it pass it on.",
    todo: "Find out which members list {member}, and which join brought it there.",
    source: "memberlist state.go, aliveNode (the alive delegate)",
    fact: refusedHere,
  },
  {
    id: "alive-version",
    line: /^memberlist: (?:Ignoring an alive message for|ignoring alive message for) '(?<member>.+?)' \((?<address>\S+)\) because (?:protocol version\(s\) are wrong: .+|Vsn is not present)$/,
    example:
      "memberlist: Ignoring an alive message for 'web-3' (10.1.0.3:7946) because protocol version(s) are wrong: 0 <= 0 <= 0 should be >0",
    weight: "act",
    means:
      "Gossip about {member} has no valid protocol versions. Agents don't send that about themselves, so another program made the message, or it was damaged.",
    todo: "Find out what runs at {address}.",
    source: "memberlist state.go, aliveNode",
  },
  {
    id: "node-rejected",
    line: /^memberlist: Rejected node (?<member>.+) \((?<address>\S+)\): (?<reason>.+)$/,
    example: "memberlist: Rejected node web-3 (10.2.0.3): 10.2.0.3 is not allowed",
    weight: "act",
    means:
      "{member} at {address} is outside the IP ranges that this agent allows, so this agent didn't accept it.",
    todo: "If {member} belongs to another cluster, find out who joined it. Each agent checks only for itself, so others may have accepted it. If {member} is one of yours, add its IP range.",
    source: "memberlist state.go, aliveNode; config.go, IPAllowed",
    fact: refusedHere,
  },
  {
    id: "alive-blocked",
    line: /^memberlist: Blocked alive(?:\.Addr=(?<address>\S+))? message(?: from)?: (?<reason>.+?) from=(?<from>\S+)$/,
    example: "memberlist: Blocked alive message: 10.2.0.3 is not allowed from=10.2.0.3:8301",
    weight: "act",
    means:
      "This agent dropped gossip from {from} about a member, because the member's address is outside the allowed IP ranges: {reason}.",
    todo: "The allow list worked. Find out why {from} gossips into this pool.",
    source: "memberlist net.go, handleAlive",
    fact: refusedHere,
  },
  {
    id: "address-update-rejected",
    line: /^memberlist: Rejected IP update from (?<one>\S+) to (?<other>\S+) for node (?<member>.+?): (?<reason>.+)$/,
    example:
      "memberlist: Rejected IP update from web-3 to 10.1.0.3 for node 10.2.0.3: 10.2.0.3 is not allowed",
    weight: "act",
    means:
      "Gossip says that a known member moved to an address outside the allowed IP ranges: {reason}. The log line has its words in the wrong order: first the member's name, then its old address, then the new one.",
    todo: "Find out which agent took the name.",
    source: "memberlist state.go, aliveNode",
  },
  {
    id: "message-unencoded",
    needsPrefix: true,
    line: /^memberlist: (?:Failed to (?:(?:encode|encrypt|compress) .+|parse (?:address|local|remote).*)|Encryption of message failed): (?<reason>.+)$/,
    example: "memberlist: Failed to encode message for broadcast: EOF",
    weight: "watch",
    means: "The agent couldn't encode one of its own messages: {reason}. It didn't send the message.",
    todo: "If it repeats, report it to the product's makers. The defect is there, not in the network.",
    source: "memberlist broadcast.go and net.go",
  },
  {
    id: "bind-retry",
    line: /^memberlist: (?:Got bind error: (?<reason>.+)|Using dynamic bind port (?<port>\d+))$/,
    example: "memberlist: Using dynamic bind port 35791",
    weight: "routine",
    means:
      "The agent needs a port that is free for both UDP and TCP. With port 0 in its config, it tries others.",
    source: "memberlist memberlist.go, newMemberlist",
  },
]);
