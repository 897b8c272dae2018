/** memberlist over TCP: joins and push/pull, in which two members exchange their whole tables. */
import { family } from "../entry.ts";
import { refusalOf, refusedHere, ringMember } from "../facts.ts";

export const STREAMS = family("memberlist", [
  {
    id: "stream-accepted",
    line: /^memberlist: Stream connection from=(?<from>\S+)$/,
    example: "memberlist: Stream connection from=10.1.0.3:43124",
    weight: "routine",
    means:
      "{from} opened a TCP connection to the gossip port. It can be a join, the regular push/pull, a TCP ping, or any client that knows the port. The next lines show the result, if there was one.",
    source: "memberlist net.go, handleConn",
    isOnlyCounted: true,
  },
  {
    id: "push-pull-started",
    line: /^memberlist: Initiating push\/pull sync with:\s+(?:(?<member>\S+) )?(?<address>\S+)$/,
    example: "memberlist: Initiating push/pull sync with: web-3 10.1.0.3:7946",
    weight: "routine",
    means:
      "This agent exchanges its full member list with the member at {address}. If a name precedes the address, it is the regular exchange (every 30 s in small LAN pools) or a reconnect. If not, it is a join to an address from a list.",
    source: "memberlist net.go, sendAndReceiveState",
    fact: ringMember,
  },
  {
    id: "join-failed",
    line: /^(?:memberlist: |\* )?[Ff]ailed to join (?!(?:cluster|memberlist|ring): )(?<address>\S+): (?<reason>.+)$/,
    example: "memberlist: Failed to join 10.1.0.3: dial tcp 10.1.0.3:7946: connect: connection refused",
    weight: "watch",
    endedBy: ["join"],
    means:
      "The exchange of member lists with {address} failed: {reason}. This agent accepted nothing from that side.",
    todo: "Check the reason, and that address in {joinSetting}.",
    source: "memberlist memberlist.go, Join",
    fact: ({ address = "", reason = "" }) => ({
      kind: "joinFailed",
      address,
      refusal: refusalOf(reason),
      text: reason,
    }),
  },
  {
    id: "resolve-failed",
    line: /^(?:memberlist: |\* )?[Ff]ailed to resolve (?<address>\S+?): (?<reason>.+)$/,
    example: "memberlist: Failed to resolve consul.example.net: lookup consul.example.net: no such host",
    weight: "act",
    endedBy: ["join"],
    means: "The name {address} in a join list doesn't resolve on this host: {reason}.",
    todo: "Check the name and this host's resolver.",
    source: "memberlist memberlist.go, Join",
  },
  {
    id: "push-pull-merge-refused",
    line: /^memberlist: Failed push\/pull merge: (?<reason>.+?) from=(?<from>\S+)$/,
    example:
      "memberlist: Failed push/pull merge: Member 'web-3' part of wrong datacenter 'dc2' from=10.2.0.3:43124",
    weight: "act",
    means: "{from} offered its member list, and this agent refused all of it: {reason}. No member was added.",
    todo: "Find the agent at {from} and the join entry that leads it here. This check compares only names, so it doesn't refuse another cluster with the same name.",
    source: "memberlist net.go, handleConn and mergeRemoteState",
    fact: refusedHere,
  },
  {
    id: "push-pull-failed",
    line: /^memberlist: Push\/Pull with (?<member>.+?) failed: (?<reason>.+)$/,
    example: "memberlist: Push/Pull with web-3 failed: dial tcp 10.1.0.3:7946: i/o timeout",
    weight: "watch",
    call: "gossip",
    means:
      "The regular exchange with {member} failed: {reason}. This agent chooses another member next time.",
    todo: "Check the reason. If it is a timeout and repeats for many members, TCP on the gossip port may be blocked. If the reason names a member, one of the two sides doesn't accept that member.",
    source: "memberlist state.go, pushPull",
    fact: ringMember,
  },
  {
    id: "receive-failed",
    line: /^memberlist: failed to receive(?<header> and remove the stream label header)?: (?<reason>.+?)(?: from=(?<from>\S+))?$/i,
    example:
      "memberlist: failed to receive: Encryption is configured but remote state is not encrypted from=10.1.0.3:41678",
    weight: "act",
    isEffect: true,
    means: "This agent couldn't read a TCP connection from {from|another host}: {reason}.",
    usually:
      "Usually the caller is a health check, a proxy, or a port scan, or an agent with another gossip key.",
    todo: "Check the reason, and what runs at that address.",
    source: "memberlist net.go, handleConn",
    fact: (names) => (names["header"] === undefined ? refusedHere(names) : undefined),
  },
  {
    id: "remote-state-unread",
    line: /^memberlist: Failed to (?:read remote state|receive user message|push local state): (?<reason>.+?) from=(?<from>\S+)$/,
    example: "memberlist: Failed to read remote state: EOF from=10.1.0.3:41678",
    weight: "watch",
    means: "An exchange with {from} ended before it was complete: {reason}.",
    todo: "Nothing for a single line. If it repeats, check the network and the timeouts of devices in between.",
    source: "memberlist net.go, handleConn",
  },
  {
    id: "too-many-push-pulls",
    line: /^memberlist: Too many pending push\/pull requests$/,
    example: "memberlist: Too many pending push/pull requests",
    weight: "act",
    isEffect: true,
    means: "This agent refused a push/pull because 128 others were already waiting.",
    usually:
      "Usually many agents start at once, all of them join through this agent, or each exchange is slow because the member list is very large.",
    todo: "Give the agents several join addresses, and restart large fleets in steps.",
    source: "memberlist net.go, handleConn and maxPushPullRequests",
  },
  {
    id: "remote-state-large",
    line: /^memberlist: Remote node state (?:size is \((?<size>\d+)\) limit is|is larger than limit) \(\d+\)$/,
    example: "memberlist: Remote node state size is (22020096) limit is (20971520)",
    weight: "act",
    means:
      "This agent refused a member list of more than 20 MiB before reading it. Either the pool's state has grown that large, or the sender isn't an agent.",
    todo: "Find out who sends it. If it is a member, look for members that left and were never removed. If not, close the gossip port to other networks.",
    source: "memberlist net.go, decryptRemoteState and maxPushStateBytes",
  },
  {
    id: "stream-invalid-type",
    line: /^memberlist: Received invalid msgType \((?<type>\d+)\) (?:from=)?(?<from>\S+)$/,
    example: "memberlist: Received invalid msgType (71) from=10.1.0.3:41678",
    weight: "act",
    means:
      "{from} sent data over TCP that isn't gossip. It begins with {type}. 71 and 80 are HTTP (G, P), 22 is TLS.",
    todo: "Point the health check, proxy, or scanner at another port.",
    source: "memberlist net.go, handleConn",
  },
  {
    id: "tcp-accept-failed",
    line: /^memberlist: Error accepting TCP connection: (?<reason>.+)$/,
    example: "memberlist: Error accepting TCP connection: accept tcp [::]:7946: too many open files",
    weight: "act",
    means: "The operating system gave this agent no new TCP connection: {reason}.",
    todo: "If the reason is “too many open files”, raise the limit of open files for the agent's unit.",
    source: "memberlist net_transport.go, tcpListen",
  },
]);
