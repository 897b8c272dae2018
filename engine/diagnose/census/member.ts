/** What the census needs to know of a member, whether it comes from a live pool or from pasted text. */
import type { Member } from "../evidence/member.ts";
import { environmentOf } from "./names.ts";

/** Strings are "" where they are not known. */
export interface CensusMember {
  readonly name: string;
  readonly ip: string;
  /** For Nomad, the region. For a ring, the product. */
  readonly datacenter: string;
  /** For Nomad, its datacenter. For plain Serf, its tags `env` and `cluster`. */
  readonly tags?: readonly string[];
  readonly isServer: boolean;
  readonly state?: Member["state"];
  /** The agent's version. */
  readonly build: string;
  /** How many servers a server waits for (`bootstrap_expect`). */
  readonly expect?: number;
  readonly nodeId?: string;
  /** Its ring roles, such as `ingester,distributor`. */
  readonly roles?: string;
  /** Its installation in Kubernetes, as in `Member`. */
  readonly release?: string;
  readonly origin?: NonNullable<Member["origin"]>;
}

/** The member with the census's fields added. */
export function censusMember(member: Member): Member & CensusMember {
  const { product, role, region, datacenter, build, nodeId, environment = "", cluster = "" } = member.agent;
  return {
    ...member,
    datacenter: product === "nomad" ? region : (member.system ?? datacenter),
    tags: product === "nomad" ? [datacenter] : [environmentOf(environment) || environment, cluster],
    isServer: role === "server",
    build,
    expect: member.agent.isBootstrap ? 1 : member.agent.expect,
    nodeId,
  };
}
