/** The input of a rehearsal: pools, their members, and who would contact whom. */
import type { Address } from "../../base/address.ts";
import type { Agent, GossipProduct } from "../../lint/model/agent.ts";
import type { GossipEncryption } from "../../lint/model/gossip.ts";
import type { Location } from "../../lint/model/source.ts";
import type { MergeGuard } from "../../protocol/serf/mergeGuard.ts";
import type { Tags } from "../../protocol/serf/tags.ts";

/** Members that are meant to be one gossip pool. */
export interface PlannedPool {
  readonly id: string;
  readonly product: GossipProduct;
  readonly plane: "lan" | "wan";
  /** For people: `Consul LAN pool of dc1`. */
  readonly title: string;
}

/** One gossip member: an agent in its LAN or WAN pool, or a seed that is known only from a join list. */
export interface SimulatedMember {
  /** Unique in the rehearsal, and its name in gossip. */
  readonly name: string;
  readonly pool: PlannedPool;
  /** Undefined for a seed that no file describes. */
  readonly agent: Agent | undefined;
  readonly address: Address;
  /** The bind address of the member's network segment, if it differs from the agent's address. */
  readonly bind: string | undefined;
  readonly tags: Tags;
  readonly guard: MergeGuard | undefined;
  readonly seal: GossipEncryption;
  readonly label: string;
  /** Whether this member's allow list admits the configured address of `other`; undefined without a list. */
  readonly admits: ((other: SimulatedMember) => boolean) | undefined;
}

/** One member would contact another, because a file says so. */
export interface PlannedContact {
  readonly from: SimulatedMember;
  readonly to: SimulatedMember;
  /** The entry of the join list. */
  readonly at: Location;
  /** As written there. */
  readonly text: string;
}

/** An entry that cannot be simulated, and why. */
export interface SkippedJoin {
  readonly at: Location;
  readonly text: string;
  readonly why: string;
}

export interface RehearsalPlan {
  readonly members: readonly SimulatedMember[];
  /** Contacts between two pools. */
  readonly crossings: readonly PlannedContact[];
  readonly skipped: readonly SkippedJoin[];
  readonly assumptions: readonly string[];
}
