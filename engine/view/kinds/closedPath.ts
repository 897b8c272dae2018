/**
 * A "closed path" is traffic that a firewall may be blocking: the kind of traffic, and its two ends. The diagnosis
 * attaches one to a finding such as "UDP blocked", and `engine/remediate/firewall/allow` writes the rules that open it.
 *
 * On the command line (`--only`), a path is written as `traffic:at:to`:
 *
 *     udp:web-2.fra                   UDP gossip to web-2
 *     rpc:srv-1.fra                   Raft and requests between srv-1 and the rest of its datacenter
 *     wan:ams:nyc                     all traffic between the servers of ams and nyc
 *     gossip:web-2.fra:this-machine   Lanekeeper's own pings and reads of web-2
 */
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { splitList } from "../../base/shell.ts";

/**
 * - `udp`, `tcp`: gossip over that protocol doesn't arrive at the end `at`.
 * - `gossip`: gossip over both protocols.
 * - `rpc`: Raft, and requests to the servers.
 * - `wan`: all traffic between the servers of different datacenters.
 *
 * The last three may be blocked in either direction.
 */
export const TRAFFIC = ["udp", "tcp", "gossip", "rpc", "wan"] as const;
export type PathTraffic = (typeof TRAFFIC)[number];

export interface ClosedPath {
  readonly traffic: PathTraffic;
  /** One end, as names of members or datacenters. A datacenter means its servers. An empty list means all members. */
  readonly at: readonly string[];
  /** The other end, named like `at`. An empty list means every member that exchanges this traffic with `at`. */
  readonly to: readonly string[];
}

/** The name, in `to`, of the machine on which Lanekeeper runs. */
export const HERE = "this-machine";

/**
 * Two groups of hosts, `a` and `b`, that the user keeps apart on purpose with saved firewall rules. We don't offer to
 * open a path between them.
 */
export type SavedBlock = readonly [a: readonly Blocked[], b: readonly Blocked[]];

interface Blocked {
  readonly ip: string;
}

/** The path as text, such as `wan:ams:nyc`. `parsePath` reads it back. */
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

/** Whether only the hosts in `at` need firewall rules, and those in `to` need none. */
export function isOneWay({ traffic, to }: ClosedPath): boolean {
  return traffic === "udp" || traffic === "tcp" || to.includes(HERE);
}
