/**
 * The fields of one entry in the tables `problemKinds.ts` and `findingKinds.ts`. A finding is a conclusion of the
 * diagnosis, such as "UDP blocked", and a detector is the code that looks for it. A problem is anything that the
 * cluster's health report lists: a finding, a member's state, or something that wasn't read.
 *
 * A kind of finding also chooses its "first step", the advice on what to do first, from the `StepFacts` that the
 * detector reports. For example, `when: [{ platform: "kubernetes", step: "checkPolicies" }], step: "openUdp"` gives the
 * step `checkPolicies` in Kubernetes, and `openUdp` elsewhere.
 *
 * A "merge" means that two gossip pools which should be separate have joined. Its "sides" are those two pools.
 */
import type { Mark } from "../../base/document.ts";
import type { Sentence } from "../../base/message.ts";
import type { ProductId } from "../../base/products.ts";
import type { Check } from "./reportParts.ts";

/** The most certain first. */
export const CERTAINTIES = ["certain", "likely", "possible"] as const;
export type Certainty = (typeof CERTAINTIES)[number];

/** The broad category of a problem. Code that treats several kinds alike tests their nature, instead of listing kinds. */
export type Nature =
  | "merge" //    two pools are one
  | "question" // they may be, and only their owners know
  | "split" //    members of one pool run, but don't reach each other
  | "cut" //      datacenters don't reach each other
  | "outage" //   a datacenter or a ring has stopped serving
  | "absence" //  members are missing, for good or on and off; a user can accept that
  | "fault" //    anything else that is wrong
  | "hint" //     it may be intended, or isn't about the cluster, so it is never an error
  | "gap"; //     we haven't read something

export interface ProblemRow {
  readonly nature: Nature;
  /** The row of the report in which the problem is shown, such as "servers". */
  readonly check: Check;
  /**
   * The problem's severity, such as "warning". If absent, it is an error, unless its finding is only "possible" or a
   * hint.
   */
  readonly status?: Mark;
  /**
   * Set if members or datacenters are missing. Even as a warning, such a problem is shown in the color for trouble.
   * Other warnings get the color for doubt.
   */
  readonly isMissing?: true;
  /** Set if the problem says no more than that members are listed as failed or suspect. */
  readonly isListedDown?: true;
  /** Among problems that are otherwise equal, a lower rank comes first. `judge/rate/order.ts` has the defaults. */
  readonly rank?: number;
  /** The rank to use instead of `rank` if the finding is only "possible" or a hint. */
  readonly rankInDoubt?: number;
}

/** Which of our settings a member has refused: the memberlist label or the gossip key. */
export type Refused = "label" | "key";

/** The facts that a detector reports with a finding, and by which `KindRow.when` chooses the first step. */
export interface StepFacts {
  readonly certainty: Certainty;
  /** The program whose commands the advice names. In `when`, the value `ring` also matches Loki, Mimir and Tempo. */
  readonly program: ProductId;
  readonly platform: "kubernetes" | "docker" | "unknown";
  /** For a merge of two pools: what is known about whether the Raft clusters of the two sides have merged too. */
  readonly raft?:
    | "apart" //      each side has its own, or one has none
    | "otherNames" // not read, but no datacenter name has servers on both sides
    | "unread" //     not read on any server
    | "oneSide" //    read on one side only, or not from every server
    | "strayPeer" //  each side has its own, but with a peer that may be the other side's
    | "undecided" //  it lists the other side's servers, but doesn't show that they take part
    | "justMet" //    each side has its own, but their servers may have met less than two minutes ago
    | "split" //      several Raft clusters, which may be parts of one
    | "merged"
    | undefined;
  /** Set if an agent logged a failure, and nothing shows its cause. The step then only gathers more evidence. */
  readonly isEffect?: true;
  /** With `isEffect`: an agent has also logged the likely cause, in a message that our catalog of log messages lacks. */
  readonly hasOwnError?: true;
  /** With `isEffect`: whether the input also has the list that would say more, such as the members after a failed join. */
  readonly isListed?: boolean;
  /** The other end accepted the connection, so something listens there. */
  readonly isCut?: boolean;
  /** The port that the step is about. */
  readonly port?: number;
  /**
   * The extent of the trouble, if it isn't just the members that the finding names: a host, the paths between some
   * members, an IP range (`network`), or a whole datacenter.
   */
  readonly scope?: "host" | "paths" | "network" | "datacenter";
  /** Set if a member advertises an IPv6 address in a pool of IPv4 addresses, or the reverse. No firewall rule mends that. */
  readonly isOfOtherFamily?: true;
  /** What is known of the servers that are missing. */
  readonly missing?:
    | "peers" //     Raft was read, and still lists them as peers
    | "removed" //   Raft was read, and a minority leads without them
    | "majority" //  not read: the quorum is lost, or the others were recovered
    | "neverSeen" // not read, and nothing shows that they have ever run
    | "stopped" //   not read; they may have run before
    | undefined;
  /**
   * Why the servers have no leader:
   * - `neverElected`: the cluster is new, and hasn't held its first election.
   * - `portBlocked`: enough voters run, so their RPC port may be blocked.
   * - `majorityGone`: too few voters run.
   * - `oldAddresses`: the servers have moved, and Raft still has their old addresses.
   * - `ownEntry`: Raft lacks a server's entry, or has a wrong ID or port in it.
   */
  readonly cause?: "neverElected" | "portBlocked" | "majorityGone" | "oldAddresses" | "ownEntry" | undefined;
  /** Set if only some servers say that they know no leader. The rest weren't asked, but run and are enough to elect one. */
  readonly areOthersUnasked?: true;
  /** Why requests don't reach a leader. */
  readonly fault?: PathFault;
  /**
   * Set if a hash ring (Loki, Mimir, Tempo) was compared with the Kubernetes pods. That shows which ring entries have
   * no pod any more, and so are safe to remove.
   */
  readonly isOfPods?: true;
  /** Set if the hash ring was read, but not the pods. */
  readonly isOfRing?: true;
  /** Set if the ring has too few ingesters for writes only because some are read-only, and not because any is down. */
  readonly isReadOnly?: true;
  /** Set if instances that look unhealthy in one member's copy of the ring are working in another member's copy. */
  readonly isApart?: true;
  /** The peer refuses the label or the key that the others accept. */
  readonly refuses?: Refused;
  /**
   * Another explanation that the evidence doesn't rule out. `findingKinds.ts` has the first step for each.
   * - `intended`: the members are meant to share one pool.
   * - `misnamed`: only their names suggest that the members belong to another product.
   * - `moved`: the members were moved here from another cluster on purpose.
   * - `oneAgent`: a single agent is in the wrong pool, and the pools as a whole haven't merged.
   * - `otherKey`: the refused agent belongs here, but has another gossip key.
   * - `ownLeader`: servers that don't follow the leader belong to another cluster.
   * - `scraper`: the refused connections come from a health check or a scraper.
   * - `spreading`: the merge has two sides, and one member hasn't heard of it yet.
   * - `thisMachine`: UDP is blocked only between the members and the machine that Lanekeeper runs on.
   */
  readonly otherExplanation?:
    | "intended"
    | "misnamed"
    | "moved"
    | "oneAgent"
    | "otherKey"
    | "ownLeader"
    | "scraper"
    | "spreading"
    | "thisMachine"
    | undefined;
}

export interface KindRow<Step extends string = string> extends ProblemRow {
  readonly title: Sentence;
  /** Set if the finding is about missing servers, as in "2 of 3 servers run". Its members are then the missing ones. */
  readonly countsServers?: true;
  /**
   * Set if continuous monitoring drops the finding as soon as it is no longer detected, as when a server is back. Other
   * findings stay on screen for a while, in case they recur.
   */
  readonly endsAtOnce?: true;
  /**
   * Only for merges: the title of its runbook (the guided procedure that separates the pools), and a hint for choosing
   * it.
   */
  readonly runbook?: { readonly title: Sentence; readonly detail: Sentence };
  /** Firewall rules or a force-leave make this merge worse. */
  readonly forbidsCut?: true;
  /** Set if stopping one agent ends this merge. That risks no data, so the repair of other problems needn't wait for it. */
  readonly holdsUpNothing?: true;
  /** Set if the finding comes from the detectors in `diagnose/health`. */
  readonly isAboutHealth?: true;
  /** Special cases. The first entry whose fields all match the finding's `StepFacts` decides the step. */
  readonly when?: readonly (Partial<StepFacts> & { readonly step: Step })[];
  /** The step if no entry of `when` matches. */
  readonly step: Step;
}

/** What an agent blames for a failed connection to a server. `unstated`: it only says that there is none. */
export type PathFault = "network" | "tls" | "unstated";
