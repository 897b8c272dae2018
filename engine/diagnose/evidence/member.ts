/** A pool member. The same type is used everywhere, from member lists to firewall rules. */
import { hasRaft, PRODUCTS, type PoolKind, type Plane } from "../../base/products.ts";
import { NO_FACTS, type AgentFacts } from "../../protocol/products/agentFacts.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import type { MemberOrigin } from "../../view/pool/columns.ts";
import { takesPart } from "../../view/members/memberStates.ts";
import { systemOfName } from "../../view/members/ringRoles.ts";
import type { MemberId, MemberState } from "../../view/pool/poolView.ts";
import type { TextLine } from "./logFact.ts";

export interface Member {
  readonly name: string;
  /** Canonical IP literal, "" when the list does not say. */
  readonly ip: string;
  /** Its row in pasted text, if that shows no address. */
  readonly row?: TextLine;
  readonly port: number;
  readonly state: MemberState;
  /** What its tags say: product, role, datacenter, region and so on. */
  readonly agent: AgentFacts;
  /** What is known of `agent`: all its `tags`, only a table's `type`, datacenter and build, or `nothing`. */
  readonly known: "tags" | "type" | "nothing";
  /** ms since 1970 when the observer first saw it; undefined in pasted text. */
  readonly firstSeenMs?: number | undefined;
  /** Which pool it joined first, as the pool's clock shows; absent where that is unknown. */
  readonly origin?: Exclude<MemberOrigin, "unknown">;
  /** The datacenter that it had when it was first seen, where its tags have changed since. */
  readonly beganIn?: string;
  /** The observer has seen it at another address before. */
  readonly hasMoved?: boolean;
  /** Its product, such as `loki` or `alertmanager`, where more than a host's name shows it. */
  readonly system?: string;
  /** Its rings, such as `ingester,distributor`. */
  readonly roles?: string;
  /** Only on the page of a ring: its zone, and whether it is still pending or joining. */
  readonly zone?: string;
  readonly isJoining?: true;
  /** The instance is new in the ring, and gets no writes yet. */
  readonly hasNoTokens?: true;
  /** The instance stays active, but gets no writes. Mimir scales ingesters down in this way. */
  readonly isReadOnly?: true;
  /** Its installation in Kubernetes, such as `prod/loki`, or `NO_POD`; "" or absent if no pods show it. */
  readonly release?: string;
  /** Such as `prod/alertmanager-0`, if its own name is random. */
  readonly pod?: string;
  /** The table of Nomad's servers says that it leads its region. */
  readonly isLeader?: true;
  /** Its row in the view; undefined in pasted text. */
  readonly id?: MemberId | undefined;
}

/** A member that firewall rules or a runbook can refer to. */
export interface RosterMember extends Member {
  /** Its row in the view, or its position in the list. */
  readonly id: number;
  /** A hint at its side, such as `joined by dc1`. */
  readonly clue?: string;
}

/**
 * The name of the member's cluster: Consul's datacenter, Nomad's region, a ring's product; "" if unknown. Servers
 * that have the same one and meet in a pool form one Raft.
 */
export function clusterName({ agent, system }: Pick<Member, "agent" | "system">): string {
  return PRODUCTS[agent.product].clusterNoun === "region" ? agent.region : (system ?? agent.datacenter);
}

/** The product whose commands apply to one side. A Serf cluster that has merged with Consul still uses Serf's. */
export function kindOfSide(kind: PoolKind, side: readonly Member[]): PoolKind {
  const isSerf = ({ agent }: Member): boolean =>
    agent.product === "serf" && agent.build === "" && agent.datacenter !== "";
  return hasRaft(kind) && side.length > 0 && side.every(isSerf) ? "serf" : kind;
}

/** Its product in a ring's pool, such as `loki`; "" if not even its name shows one. */
export function systemOfMember({ system, name }: Member): string {
  return system ?? systemOfName(name);
}

/** A member of which nothing else is known. */
export function memberByName(name: string): Member {
  return { name, ip: "", port: 0, state: "unknown", agent: NO_FACTS, known: "nothing" };
}

/** An agent of which only the product and the `clusterName` are known. */
export function agentIn(kind: PoolKind, cluster: string): AgentFacts {
  const agent = hasRaft(kind) ? { ...NO_FACTS, product: kind } : NO_FACTS;
  return PRODUCTS[kind].clusterNoun === "region"
    ? { ...agent, region: cluster }
    : { ...agent, datacenter: cluster };
}

/**
 * Gossip soon forgets the tags of a failed member. In a WAN pool, the name still has the datacenter: `srv-1.dc2`.
 * Neither datacenters nor regions have dots in their names.
 */
export function placedByName(member: Member, kind: PoolKind, plane: Plane): Member {
  const dot = member.name.lastIndexOf(".");
  const hasWanName = dot > 0 && (plane === "wan" || PRODUCTS[kind].onlyServersGossip);
  if (!hasWanName || member.known !== "nothing" || clusterName(member) !== "") return member;
  return { ...member, agent: { ...agentIn(kind, member.name.slice(dot + 1)), role: "server" } };
}

/** How many servers a server waits for before the first election; 0 if its tags don't say. */
export function expectedServers({ agent }: Pick<Member, "agent">): number {
  return agent.isBootstrap ? 1 : agent.expect;
}

export function isServer({ agent }: Pick<Member, "agent">): boolean {
  return agent.role === "server";
}

export function isClient({ agent }: Pick<Member, "agent">): boolean {
  return agent.role === "client";
}

/** Whether a server that is gone runs under another name, with its address and node ID, and so with its vote. */
export function isOldName(gone: Member, members: readonly Member[]): boolean {
  return gone.agent.nodeId !== "" && successorOf(gone, members)?.agent.nodeId === gone.agent.nodeId;
}

/** The server that runs at the gossip address of one that is gone. */
export function successorOf<Server extends Member>(
  gone: Member,
  members: readonly Server[],
): Server | undefined {
  if (!isServer(gone) || isPresent(gone) || gone.ip === "") return undefined;
  return members.find(
    (each) =>
      isServer(each) &&
      isPresent(each) &&
      each.ip === gone.ip &&
      each.port === gone.port &&
      each.name !== gone.name &&
      clusterName(each) === clusterName(gone),
  );
}

/** Whether this is a server under its WAN name, `node.dc`. Only its LAN entry has a tag with the WAN port. */
export function isWanSelf({ name, agent }: Pick<Member, "name" | "agent">): boolean {
  const isConsulServer = agent.product === "consul" && agent.role === "server";
  return isConsulServer && agent.wanJoinPort === 0 && nodeOfWanName(name, agent.datacenter) !== undefined;
}

/** Whether this is a server under its LAN name. */
export function isLanSelf(member: Member): boolean {
  return member.agent.product === "consul" && member.agent.role === "server" && !isWanSelf(member);
}

/** Whether the member takes part in the pool, according to the list. */
export function isPresent({ state }: Pick<Member, "state">): boolean {
  return takesPart(state);
}

/** The members of two pools that merged while one was watched, as the pool's clock shows. */
export interface SidesByOrigin<Item> {
  readonly own: readonly Item[];
  readonly came: readonly Item[];
  /** They joined after the merge, so only the user knows their side. */
  readonly either: readonly Item[];
}

const CAME: readonly Member["origin"][] = ["elsewhere", "bridge", "ahead"];
const EITHER: readonly Member["origin"][] = ["either", "unheard"];

/** Undefined if no member came from another pool. */
export function sidesByOrigin<Item extends Pick<Member, "origin">>(
  members: readonly Item[],
): SidesByOrigin<Item> | undefined {
  const came = members.filter(({ origin }) => CAME.includes(origin));
  if (came.length === 0) return undefined;
  return {
    own: members.filter(({ origin }) => !CAME.includes(origin) && !EITHER.includes(origin)),
    came,
    either: members.filter(({ origin }) => EITHER.includes(origin)),
  };
}
