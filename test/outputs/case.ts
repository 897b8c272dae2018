/** What was read of a cluster at one moment, and what was really wrong with it. */
import type { Background } from "../../engine/view/report/background.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";

export interface Readings {
  /** The pool that the user named. */
  readonly own: PoolView;
  /** The other pools of its cluster. */
  readonly others: readonly PoolView[];
  /** A second address that the user named as another cluster, as in `observe A B`. */
  readonly second?: PoolView;
  /** What the user has accepted. */
  readonly background?: Background;
}

export interface Truth {
  /** The datacenters that a fault has hit. */
  readonly victims: readonly string[];
  /** The datacenters that no output may blame. */
  readonly bystanders: readonly string[];
  /** If the fault is on the WAN: the reader's datacenter, which a text may name as the near end of the link. */
  readonly nearEnd?: string | undefined;
  /** One client is down, and nothing else: the side bar and the status bar stay calm. */
  readonly isOneClient?: boolean;
  /** No link of the victims works, and there has been time to see that. */
  readonly isCut?: boolean;
  /** The least that the readings show by now. Undefined if it is too early, or if the fault is out of their sight. */
  readonly shows: "nothing wrong" | "failed client" | "trouble" | "outage" | "merge" | undefined;
}

export interface Case {
  /** Who read it, how, and when. */
  readonly name: string;
  readonly readings: Readings;
  readonly truth: Truth;
  /** Whether the cluster has stopped changing. */
  readonly isSettled: boolean;
}

/** One cluster with one fault, and all the ways in which it is read. */
export interface Situation {
  readonly name: string;
  readonly read: () => Case[] | Promise<Case[]>;
}
