/** Log lines of memberlist reading packets on its UDP port. */
import { family } from "../entry.ts";
import { refusedHere } from "../facts.ts";

export const PACKETS = family("memberlist", [
  {
    id: "decrypt-failed",
    line: /^memberlist: Decrypt packet failed: (?<reason>.+?) from=(?<from>\S+)$/,
    example:
      "memberlist: Decrypt packet failed: No installed keys could decrypt the message from=10.2.0.3:8301",
    weight: "act",
    means:
      "{from} sends gossip that this agent can't decrypt with any of its keys: {reason}. {from} has another gossip key, or none.",
    todo: "If {from} belongs to this pool, give it the key. If it belongs to another pool, don't: the key keeps the pools apart. Look for the join list or reused address that leads it here.",
    blamesKey: true,
    source: "memberlist net.go, ingestPacket",
  },
  {
    id: "packet-undecodable",
    line: /^memberlist: Failed to decode (?<what>.+?(?: request| response| message| ping)?): (?<reason>.+) from=(?<from>\S+)$/,
    example:
      "memberlist: Failed to decode indirect ping request: codec.decoder: Only encoded map or array can be decoded into a struct. (valueType: 5) from=10.2.0.3:8301",
    weight: "act",
    means:
      "{from} sent something that begins like gossip but isn't. If {from} has a gossip key and this agent has none, encrypted packets look like this.",
    todo: "Compare the fingerprints of both gossip keys. If they match, a program that isn't an agent sends to this port.",
    blamesKey: true,
    source: "memberlist net.go, handlePing and its neighbours",
    fact: ({ from = "" }) => ({ kind: "strangerHeard", from }),
  },
  {
    id: "packet-type-unknown",
    line: /^memberlist: (?:msg type|Message type) \((?<type>\d+)\) not supported from=(?<from>\S+?)(?: \(packet handler\))?$/,
    example: "memberlist: msg type (147) not supported from=10.2.0.3:8301",
    weight: "act",
    means:
      "{from} sent a packet that isn't a gossip message. If {from} has a gossip key and this agent has none, encrypted packets look like this.",
    todo: "Compare the gossip keys of the two. If they match, find out what sends to this port.",
    blamesKey: true,
    source: "memberlist net.go, handleCommand",
  },
  {
    id: "packet-checksum",
    line: /^memberlist: Got invalid checksum for UDP packet: .+$/,
    example: "memberlist: Got invalid checksum for UDP packet: 1a2b3c4d, 5e6f7081",
    weight: "watch",
    means: "A packet was damaged on its way, or isn't gossip. This agent dropped it.",
    todo: "If it repeats, look for a device that changes packets, or for another program that sends to this port.",
    source: "memberlist net.go, ingestPacket",
  },
  {
    id: "packet-truncated",
    line: /^memberlist: Compound request had (?<count>\d+) truncated messages from=(?<from>\S+)$/,
    example: "memberlist: Compound request had 3 truncated messages from=10.1.0.3:7946",
    weight: "act",
    means:
      "A packet from {from} arrived incomplete, and {count} of its messages are lost. The network carries smaller packets than the agents send (1,400 bytes, 512 across the WAN).",
    todo: "Check the MTU of tunnels and overlays between the two.",
    source: "memberlist net.go, handleCompound",
  },
  {
    id: "label-unacceptable",
    line: /^memberlist: (?<reason>discarding (?<form>packet|stream)(?: connection)? with unacceptable label "?(?<label>.*?)"?): (?:from=)?(?<from>\S+)$/,
    example: 'memberlist: discarding packet with unacceptable label "tempo": from=10.1.0.3:7946',
    weight: "act",
    means:
      "{from} belongs to a pool with the label “{label}”, but this pool has a different label. The label kept them apart.",
    todo: "Find the join entry or the Kubernetes service that names members of both. If you are introducing a label right now, this splits the pool. `lanekeeper rules memberlist-label-missing` shows the three rounds that avoid it.",
    source: "memberlist net.go, ingestPacket and handleConn",
    fact: refusedHere,
  },
  {
    id: "label-double",
    line: /^memberlist: unexpected double (?<form>packet|stream) label header: (?:from=)?(?<from>\S+)$/,
    example: "memberlist: unexpected double packet label header: from=10.1.0.3:7946",
    weight: "act",
    means: "{from} put a label before its gossip, but this agent doesn't verify labels and has none.",
    todo: "Give this agent the label of its pool, or find out why {from} talks to it.",
    source: "memberlist net.go, ingestPacket and handleConn",
  },
  {
    id: "handler-queue-full",
    line: /^memberlist: handler queue full, dropping message \((?<type>\d+)\) from=(?<from>\S+)$/,
    example: "memberlist: handler queue full, dropping message (4) from=10.1.0.3:7946",
    weight: "act",
    means:
      "This agent receives gossip faster than it can process it, and drops some. Either many members join and fail, the agent has too little CPU, or a client floods it.",
    todo: "Check the agent's CPU, and how many members join and fail per minute.",
    source: "memberlist net.go, handleCommand",
  },
  {
    id: "packet-compressed-bad",
    line: /^memberlist: Failed to decompress payload: (?<reason>.+) from=(?<from>\S+)$/,
    example: "memberlist: Failed to decompress payload: lzw: invalid code from=10.1.0.3:7946",
    weight: "watch",
    means: "This agent couldn't decompress a packet from {from}: {reason}. It dropped the packet.",
    todo: "If it repeats, the packets are damaged or aren't gossip.",
    source: "memberlist net.go, handleCompressed",
  },
  {
    id: "udp-read-failed",
    line: /^memberlist: (?:Error reading UDP packet: (?<reason>.+)|UDP packet too short \((?<size>\d+) bytes\) (?:from=)?\S+)$/,
    example: "memberlist: UDP packet too short (0 bytes) from=10.1.0.3:7946",
    weight: "watch",
    means: "The UDP port returned an error or an empty packet. Port scanners send empty packets.",
    todo: "If it repeats, find out who sends them.",
    source: "memberlist net_transport.go, udpListen",
  },
]);
