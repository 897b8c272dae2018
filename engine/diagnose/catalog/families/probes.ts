/**
 * Log lines of memberlist's probes, and of the suspicions that follow. Source: SWIM §3.1, §4.2; memberlist
 * state.go.
 */
import { family } from "../entry.ts";
import { ringMember } from "../facts.ts";

export const PROBES = family("memberlist", [
  {
    id: "probe-timeout",
    line: /^memberlist: Failed (?:UDP )?ping: (?<member>.+) \(timeout reached\)$/,
    example: "memberlist: Failed UDP ping: web-3 (timeout reached)",
    weight: "watch",
    means:
      "{member} didn't answer a direct UDP ping in time. This agent now asks other members to ping it, and tries a TCP connection. Only if these fail too does it suspect {member}.",
    todo: "Nothing for a single line. If it repeats for one member, check that member's load and UDP between the two. If it repeats for many, check this agent's own network.",
    source: "memberlist state.go, probeNode",
  },
  {
    id: "suspect",
    line: /^memberlist: Suspect (?<member>.+) has failed, no acks received$/,
    example: "memberlist: Suspect web-3 has failed, no acks received",
    weight: "watch",
    means:
      "This agent got no answer from {member}: not to its ping, not through other members, not over TCP. It now reports {member} as suspect to the pool. {member} has some seconds to refute.",
    todo: "Check whether {member} refutes (it logs “Refuting a suspect message”) or is marked failed. If it refutes again and again, packets between the two get lost, or one of them is overloaded.",
    source: "memberlist state.go, probeNode",
    fact: ringMember,
  },
  {
    id: "marked-failed",
    line: /^memberlist: Marking (?<member>.+) as failed, suspect timeout reached(?: \((?<confirmed>\d+ peer confirmations)\))?$/,
    example: "memberlist: Marking web-3 as failed, suspect timeout reached (2 peer confirmations)",
    weight: "act",
    isEffect: true,
    means:
      "{member} didn't refute in time, so this agent marks it as failed. The more members confirm a suspicion, the shorter that time is.",
    todo: "Check {member} and the network to it.",
    source: "memberlist state.go, suspectNode; suspicion.go",
    fact: ringMember,
  },
  {
    id: "refute-suspect",
    line: /^memberlist: Refuting a suspect message \(from: (?<by>.+)\)$/,
    example: "memberlist: Refuting a suspect message (from: web-1)",
    weight: "watch",
    means:
      "{by} suspected this agent. This agent is alive and refuted with a higher incarnation number. It also lowers its own health score, which makes it more patient with others.",
    todo: "If it repeats, this agent answers too slowly (CPU, swapping, a full network queue), or UDP packets from {by} to it get lost.",
    source: "memberlist state.go, suspectNode and refute",
    fact: ringMember,
  },
  {
    id: "refute-dead",
    line: /^memberlist: Refuting a dead message \(from: (?<by>.+)\)$/,
    example: "memberlist: Refuting a dead message (from: web-1)",
    weight: "act",
    endedBy: ["join"],
    means:
      "{by} had declared this agent failed, and the pool believed it. This agent is alive and refuted with a higher incarnation number. Other members log that it joined again.",
    todo: "Find out why it was unreachable for so long: a pause, a network outage, or two agents with this name.",
    source: "memberlist state.go, deadNode and refute",
  },
  {
    id: "refute-alive",
    line: /^memberlist: Refuting an alive message for '(?<member>.+?)' \((?<address>\S+)\) meta:.*$/s,
    example:
      "memberlist: Refuting an alive message for 'web-3' (10.1.0.3:7946) meta:([1] VS [2]), vsn:([1 5 2 2 5 4] VS [1 5 2 2 5 4])",
    weight: "watch",
    means:
      "The pool received outdated or wrong tags or versions for {member}, which is this agent. Usually they are left over from before a restart. They can also come from another agent with the same name and address.",
    todo: "Nothing, if it appears once after a restart. If it repeats, look for a second agent with this name.",
    endedBy: ["join", "write"],
    source: "memberlist state.go, aliveNode",
  },
  {
    id: "udp-broken-tcp-works",
    line: /^memberlist: Was able to (?:connect to|reach) (?<member>.+?)(?: via TCP| over TCP)? but (?:(?:other|UDP) probes failed|not UDP), network may be misconfigured(?: and not allowing bidirectional UDP)?$/,
    example:
      "memberlist: Was able to connect to web-3 over TCP but UDP probes failed, network may be misconfigured",
    weight: "act",
    endedBy: ["return", "update"],
    means:
      "{member} answers on a new TCP connection but misses pings, so it isn't suspected. Its gossip arrives late, by push/pull only.",
    todo: "{letPingsPass}",
    source: "memberlist state.go, probeNode",
  },
  {
    id: "fallback-ping-failed",
    line: /^memberlist: Failed fallback (?:TCP )?ping: (?<reason>.+)$/,
    example: "memberlist: Failed fallback TCP ping: dial tcp 10.1.0.3:7946: i/o timeout",
    weight: "watch",
    call: "gossip",
    means: "After the UDP ping, the TCP connection to the probed member failed too: {reason}.",
    todo: "Find the member's name in the lines around this one. It is suspected next, unless another member reached it.",
    source: "memberlist state.go, probeNode",
  },
  {
    id: "unexpected-ping",
    line: /^memberlist: Got ping for unexpected node '?(?<member>.*?)'? from=(?<from>\S+)$/,
    example: "memberlist: Got ping for unexpected node 'web-3' from=10.1.0.1:7946",
    weight: "act",
    means:
      "{from} looks for {member} at this agent's address, but this agent has another name. Either {member} had this address before, or two agents are confused with each other.",
    todo: "If the address was reused, {dropName}. If {from} belongs to another cluster, this address belonged to that cluster. Keep the two apart before they merge.",
    source: "memberlist net.go, handlePing",
  },
  {
    id: "ping-request-empty",
    line: /^memberlist: Failed to send indirect ping: lookup [<?].+ from=(?<from>\S+)$/,
    example: "memberlist: Failed to send indirect ping: lookup <nil>: no such host from=10.2.0.3:8301",
    weight: "act",
    means:
      "{from} sent something that reads as a request to ping no address. If {from} has a gossip key and this agent has none, a few encrypted packets look like this.",
    todo: "Compare the fingerprints of both gossip keys. If they match, a program that isn't an agent sends to this port.",
    blamesKey: true,
    source: "memberlist net.go, handleIndirectPing",
    fact: ({ from = "" }) => ({ kind: "strangerHeard", from }),
  },
  {
    id: "ping-send-failed",
    line: /^memberlist: Failed to send (?:UDP )?(?:compound )?(?:ping|indirect (?:UDP )?ping)(?: and suspect message to (?<to>\S+))?: (?<reason>.+)$/,
    example:
      "memberlist: Failed to send UDP ping: write udp 10.1.0.1:7946->10.1.0.3:7946: sendto: operation not permitted",
    weight: "act",
    call: "gossip",
    means: "This host couldn't send the ping: {reason}.",
    todo: "Check this host. The cause is its firewall (“operation not permitted”), its routes (“no route to host”, “network is unreachable”), or its interface.",
    source: "memberlist state.go, probeNode; net.go, handleIndirectPing",
  },
  {
    id: "ack-send-failed",
    line: /^memberlist: Failed to (?:send ack|send nack|forward ack): (?<reason>.+)$/,
    example:
      "memberlist: Failed to send ack: write udp 10.1.0.1:7946->10.1.0.3:7946: sendto: operation not permitted from=10.1.0.3:7946",
    weight: "act",
    call: "gossip",
    means:
      "This agent was pinged and couldn't send the answer: {reason}. The member that pinged it will suspect it.",
    todo: "Check this host's own firewall and routes for that address.",
    source: "memberlist net.go, handlePing and handleIndirectPing",
  },
  {
    id: "gossip-send-failed",
    line: /^memberlist: Failed to send gossip to (?<to>\S+): (?<reason>.+)$/,
    example:
      "memberlist: Failed to send gossip to 10.1.0.3:7946: write udp 10.1.0.1:7946->10.1.0.3:7946: sendto: operation not permitted",
    weight: "act",
    call: "gossip",
    means: "This host couldn't send gossip to {to}: {reason}.",
    todo: "Check this host's firewall and routes for {to}.",
    source: "memberlist state.go, gossip",
  },
  {
    id: "public-address-plain",
    line: /^memberlist: Binding to public address without encryption!$/,
    example: "memberlist: Binding to public address without encryption!",
    weight: "act",
    means:
      "This agent gossips on a public address without a gossip key. Anyone who can reach the port can read the pool and join it.",
    todo: "Bind to a private address, or set a gossip key.",
    source: "memberlist memberlist.go, setAlive",
  },
  {
    id: "leave-unknown",
    line: /^memberlist: Leave but we're not in the node map\.$/,
    example: "memberlist: Leave but we're not in the node map.",
    weight: "watch",
    means: "The agent was asked to leave but isn't in its own member list, so nothing was announced.",
    source: "memberlist memberlist.go, Leave",
  },
]);
