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
      "{member} didn't answer a direct ping in time. It is suspected only if pings through other members and over TCP fail too.",
    usually:
      "Usually such a member is down or overloaded, the gossip port is closed for {transports} in one direction, or one of the two advertises a wrong address.",
    todo: "Nothing for a single line. If it repeats for one member, check that member's load and UDP between the two. If it repeats for many, check this agent's own network.",
    source: "memberlist state.go, probeNode",
  },
  {
    id: "suspect",
    line: /^memberlist: Suspect (?<member>.+) has failed, no acks received$/,
    example: "memberlist: Suspect web-3 has failed, no acks received",
    weight: "watch",
    means: "This agent got no answer from {member}, directly or through other members, and so suspects it.",
    usually:
      "Usually such a member is down or overloaded, the gossip port is closed for {transports} in one direction, or one of the two advertises a wrong address.",
    todo: "Check whether {member} refutes (it logs “Refuting a suspect message”) or is marked failed.",
    source: "memberlist state.go, probeNode",
    fact: ringMember,
  },
  {
    id: "marked-failed",
    line: /^memberlist: Marking (?<member>.+) as failed, suspect timeout reached(?: \((?<confirmed>\d+ peer confirmations)\))?$/,
    example: "memberlist: Marking web-3 as failed, suspect timeout reached (2 peer confirmations)",
    weight: "act",
    isEffect: true,
    means: "{member} was suspected and didn't answer in time, so this agent marked it as failed.",
    usually:
      "Usually such a member is down or overloaded, the gossip port is closed for {transports} in one direction, or one of the two advertises a wrong address.",
    todo: "Check {member} and the network to it.",
    source: "memberlist state.go, suspectNode; suspicion.go",
    fact: ringMember,
  },
  {
    id: "refute-suspect",
    line: /^memberlist: Refuting a suspect message \(from: (?<by>.*)\)$/,
    example: "memberlist: Refuting a suspect message (from: web-1)",
    weight: "watch",
    means: "{by|A member} suspected this agent, which answered that it is alive.",
    usually:
      "Usually this agent is overloaded or was paused, its gossip port is closed for incoming {transports}, or it advertises an address that the others can't reach.",
    todo: "If it repeats, check this agent's CPU and swapping, and the network from {by|that member} to it.",
    source: "memberlist state.go, suspectNode and refute",
    fact: ringMember,
  },
  {
    id: "refute-dead",
    line: /^memberlist: Refuting a dead message \(from: (?<by>.+)\)$/,
    example: "memberlist: Refuting a dead message (from: web-1)",
    weight: "act",
    endedBy: ["join"],
    means: "{by|A member} had declared this agent failed, although it runs.",
    usually:
      "Usually this agent is overloaded or was paused, its gossip port is closed for incoming {transports}, or it advertises an address that the others can't reach.",
    todo: "Find out why it was unreachable for so long, or whether two agents have this name.",
    source: "memberlist state.go, deadNode and refute",
  },
  {
    id: "refute-alive",
    line: /^memberlist: Refuting an alive message for '(?<member>.+?)' \((?<address>\S+)\) meta:.*$/s,
    example:
      "memberlist: Refuting an alive message for 'web-3' (10.1.0.3:7946) meta:([1] VS [2]), vsn:([1 5 2 2 5 4] VS [1 5 2 2 5 4])",
    weight: "watch",
    means: "The pool received outdated or wrong tags or versions for {member}, which is this agent.",
    usually: "Usually they are left over from before a restart, or come from a second agent with this name.",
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
    means: "{pings} didn't pass between this agent and {member}, while a new TCP connection did.",
    usually: "{whyPingsFail}",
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
    todo: "If the address was reused, {dropName}. Otherwise check that no two agents advertise this address and port.",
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
    usually: "Usually this host's firewall, routes, or bind address are at fault, or the agent was stopping.",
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
    usually: "Usually this host's firewall, routes, or bind address are at fault, or the agent was stopping.",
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
    usually: "Usually this host's firewall, routes, or bind address are at fault, or the agent was stopping.",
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
