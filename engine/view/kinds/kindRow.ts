/** What a row of `problemKinds.ts` or `findingKinds.ts` can say, and the facts by which it chooses a first step. */
import type { Mark } from "../../base/document.ts";
import type { Sentence } from "../../base/message.ts";
import type { ProductId } from "../../base/products.ts";
import type { Check, ReleasedKind } from "./reportParts.ts";

/** The most certain first. */
export const CERTAINTIES = ["certain", "likely", "possible"] as const;
export type Certainty = (typeof CERTAINTIES)[number];

/** What a problem is. Code that treats several kinds alike asks for this, and keeps no list of them. */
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
  /** Its row in the report. */
  readonly check: Check;
  /** By default it is an error, unless its finding is in doubt. */
  readonly status?: Mark;
  /** As a warning it has the colour of trouble, because something is missing. Other warnings have that of a doubt. */
  readonly isMissing?: true;
  /** It is only what a list says of its members. */
  readonly isListedDown?: true;
  /** Among problems that are otherwise equal, a lower rank comes first. `judge/rate/order.ts` has the defaults. */
  readonly rank?: number;
  /** Its rank while its finding is only possible. */
  readonly rankInDoubt?: number;
  /** Its kind in JSON. That of a finding depends on its certainty. */
  readonly released?: ReleasedKind;
  /** Its kind in stored incidents, if that differs from the name in JSON. */
  readonly stored?: "leftovers" | "peering";
  /** Alarms need a kind of finding. This one stands in, if it has none. */
  readonly alarm?: "noLeader" | "wanUnreachable" | "clientsDown";
}

export type Refused = "label" | "key";

/** All that a first step may depend on. */
export interface StepFacts {
  readonly certainty: Certainty;
  /** In `when`, `ring` stands for Loki, Mimir and Tempo too. */
  readonly program: ProductId;
  readonly platform: "kubernetes" | "docker" | "unknown";
  /** What is known of Raft between the two sides. */
  readonly raft?:
    | "apart" //      each side has its own, or one has none
    | "otherNames" // not read, but no datacenter name has servers on both sides
    | "unread"
    | "oneSide" //    read on one side only, or not from every server
    | "strayPeer" //  each side has its own, but with a peer that may be the other side's
    | "undecided" //  it lists the other side's servers, but doesn't show that they take part
    | "split" //      several Raft clusters, which may be parts of one
    | "merged"
    | undefined;
  /** One agent saw something fail, and nothing shows why. The step only reads. */
  readonly isEffect?: true;
  /** An agent has logged the likely reason for that effect, in words that the catalog doesn't know. */
  readonly hasOwnError?: true;
  /** The list that would say more about that effect was given too. */
  readonly isListed?: boolean;
  /** The other end accepted the connection, so something listens there. */
  readonly isCut?: boolean;
  /** The port that the step is about. */
  readonly port?: number;
  /** Where the trouble is, unless it is at the members that the finding names. */
  readonly scope?: "host" | "paths" | "network" | "datacenter";
  /** What is known of the servers that are missing. */
  readonly missing?:
    | "peers" //     Raft was read, and still lists them as peers
    | "removed" //   Raft was read, and a minority leads without them
    | "majority" //  not read: the quorum is lost, or the others were recovered
    | "neverSeen"
    | "stopped"
    | undefined;
  /** Why the servers have no leader. `ownEntry`: Raft lacks a server's entry, or has a wrong ID or port in it. */
  readonly cause?: "neverElected" | "portBlocked" | "majorityGone" | "oldAddresses" | "ownEntry" | undefined;
  /** Only some servers say that they know no leader. The others run, and are enough to have one. */
  readonly areOthersUnasked?: true;
  /** Why requests don't reach a leader. */
  readonly fault?: PathFault;
  /** Set if the ring's page was compared with the pods, which show whether an instance is safe to forget. */
  readonly isOfPods?: true;
  /** The ring itself was read, but no pods. */
  readonly isOfRing?: true;
  /** The instances work in another member's copy of the ring. */
  readonly isApart?: true;
  /** The peer refuses the label or the key that the others accept. */
  readonly refuses?: Refused;
  /** Another explanation that the evidence leaves open. `findingKinds.ts` has the first step for each. */
  readonly otherExplanation?:
    | "intended"
    | "misnamed"
    | "namedTwice"
    | "oneAgent"
    | "otherKey"
    | "scraper"
    | "thisMachine"
    | undefined;
}

export interface KindRow<Step extends string = string> extends ProblemRow {
  readonly title: Sentence;
  /** It counts a datacenter's running servers, and names the missing ones. */
  readonly countsServers?: true;
  /** It rests on a count, so a watch needn't wait to see whether it comes back. */
  readonly endsAtOnce?: true;
  /** Only for merges: the title of the runbook, and what helps a user to choose it. */
  readonly runbook?: { readonly title: Sentence; readonly detail: Sentence };
  /** Firewall rules or a force-leave make this merge worse. */
  readonly forbidsCut?: true;
  /** Stopping one agent ends this merge. That risks no data, so it holds up no other repair. */
  readonly holdsUpNothing?: true;
  /** `diagnose/health` finds it. */
  readonly isAboutHealth?: true;
  /** The first entry whose facts all match decides the step. */
  readonly when?: readonly (Partial<StepFacts> & { readonly step: Step })[];
  /** The step if no entry of `when` matches. */
  readonly step: Step;
}

/** What an agent blames for a failed connection to a server. `unstated`: it only says that there is none. */
export type PathFault = "network" | "tls" | "unstated";
