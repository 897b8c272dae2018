/**
 * Where a firewall may be in the way: the traffic that is missing, and the two ends. Rules that open ports are made for one.
 *
 *     udp:web-2.fra                   UDP gossip to web-2
 *     rpc:srv-1.fra                   Raft and requests between srv-1 and the rest of its datacenter
 *     wan:ams:nyc                     all that the servers of ams and nyc exchange
 *     gossip:web-2.fra:this-machine   our own pings and reads
 */
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { splitList } from "../../base/shell.ts";

/** `udp` and `tcp` are gossip that doesn't arrive. The others may be missing in either direction. */
export const TRAFFIC = ["udp", "tcp", "gossip", "rpc", "wan"] as const;
export type PathTraffic = (typeof TRAFFIC)[number];

export interface ClosedPath {
  readonly traffic: PathTraffic;
  /** Members, or datacenters, which stand for their servers. If it is empty, all members are meant. */
  readonly at: readonly string[];
  /** The other end, in the same way. If it is empty, that is all who exchange this traffic with `at`. */
  readonly to: readonly string[];
}

/** The end at which Lanekeeper runs. */
export const HERE = "this-machine";

/** The members on the two sides of rules that the user has saved to block traffic. */
export type SavedBlock = readonly [a: readonly Blocked[], b: readonly Blocked[]];

interface Blocked {
  readonly ip: string;
}

export function pathText({ traffic, at, to }: ClosedPath): string {
  return [traffic, at.join(), to.join()].join(":").replace(/:+$/, "");
}

export function parsePath(text: string): Result<ClosedPath, string> {
  const [first, at = "", to = "", ...rest] = text.split(":");
  const traffic = TRAFFIC.find((each) => each === first);
  return traffic === undefined || rest.length > 0
    ? fail(t`begin with ${TRAFFIC.join(", ")}, and go on with the ends, as in udp:web-2 or wan:ams:nyc`)
    : ok({ traffic, at: namesIn(at), to: namesIn(to) });
}

function namesIn(list: string): string[] {
  return splitList(list).filter((name) => name !== "");
}

/** Whether only the near end needs rules. */
export function isOneWay({ traffic, to }: ClosedPath): boolean {
  return traffic === "udp" || traffic === "tcp" || to.includes(HERE);
}
