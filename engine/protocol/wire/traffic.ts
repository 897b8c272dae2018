/** Counts the packets and bytes that a node received and sent. */

/** Since the node started. On sockets the bytes include those of streams. */
export interface NodeTraffic {
  packetsOut: number;
  bytesOut: number;
  packetsIn: number;
  bytesIn: number;
  streamsOut: number;
}

export function noTraffic(): NodeTraffic {
  return { packetsOut: 0, bytesOut: 0, packetsIn: 0, bytesIn: 0, streamsOut: 0 };
}
