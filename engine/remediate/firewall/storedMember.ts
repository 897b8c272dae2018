/** A member as runbooks and rule sets store it. These fields are released, and never change. */
import type { PoolKind } from "../../base/products.ts";
import {
  agentIn,
  clusterName,
  expectedServers,
  isServer,
  type RosterMember,
} from "../../diagnose/evidence/member.ts";

export interface StoredMember extends Pick<
  RosterMember,
  "id" | "name" | "ip" | "port" | "state" | "system" | "roles" | "release" | "origin"
> {
  /** Its `clusterName`: for Nomad the region, for a ring the product. */
  readonly datacenter: string;
  readonly isServer: boolean;
  readonly wanPort: number;
  readonly rpcPort: number;
  readonly build: string;
  readonly expect?: number;
  readonly partition?: string;
  readonly nodeId?: string;
  readonly usesTls?: true;
}

export function toStoredMember(member: RosterMember): StoredMember {
  const { id, name, ip, port, state, agent, system, roles, release, origin } = member;
  const { wanJoinPort: wanPort, rpcPort, build, partition, nodeId, usesTls } = agent;
  const expect = expectedServers(member);

  return {
    id,
    name,
    ip,
    port,
    datacenter: clusterName(member),
    isServer: isServer(member),
    state,
    wanPort,
    rpcPort,
    build,
    ...(expect > 0 && { expect }),
    ...(system !== undefined && { system }),
    ...(partition !== "" && { partition }),
    ...(nodeId !== "" && { nodeId }),
    ...(usesTls && { usesTls }),
    ...(roles !== undefined && { roles }),
    ...(release !== undefined && { release }),
    ...(origin !== undefined && { origin }),
  };
}

export function fromStoredMember(stored: StoredMember, kind: PoolKind): RosterMember {
  const {
    datacenter,
    isServer: hasServerRole,
    wanPort,
    rpcPort,
    build,
    expect = 0,
    partition = "",
    nodeId = "",
    usesTls,
    ...rest
  } = stored;

  const placed = agentIn(kind, rest.system === undefined ? datacenter : "");
  const role = hasServerRole ? "server" : "unknown";
  return {
    ...rest,
    known: "type",
    agent: {
      ...placed,
      role,
      wanJoinPort: wanPort,
      rpcPort,
      build,
      expect,
      partition,
      nodeId,
      ...(usesTls && { usesTls }),
    },
  };
}
