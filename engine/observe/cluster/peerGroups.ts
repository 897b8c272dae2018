/**
 * Decides which addresses are of one cluster, where no ID does: the peers of a product without Raft, and the gossip
 * addresses that the user gave. A source's first answer decides for good: members that part later are a split, and clusters
 * that meet later are a merge.
 */
import { runningPeers } from "../../view/members/namedPeers.ts";
import { looksMerged } from "../../view/members/poolFacts.ts";
import { productIn } from "../../view/members/ringRoles.ts";
import { showSamePool } from "../../view/cluster/sameCluster.ts";
import { isGiven, mayBeOne, type Session, type SessionHost } from "./session.ts";

type Observation = Session["observation"];

export class PeerGroups {
  /** For each source that has answered, the first of its group. */
  private readonly firsts = new WeakMap<Observation, Observation>();
  /** The same for sources without an answer, which are taken for peers until they give one. */
  private readonly presumed = new WeakMap<Observation, Observation | undefined>();

  constructor(private readonly host: Pick<SessionHost<Session>, "givenAs" | "wereApart">) {}

  update(all: readonly Session[]): void {
    const answered = all.filter(
      (session) =>
        session.view !== undefined && (session.view.named !== undefined || this.isGivenGossip(session)),
    );
    for (const session of answered)
      if (!this.firsts.has(session.observation))
        this.firsts.set(session.observation, this.groupFor(session, answered));

    const groups = new Set(answered.map((session) => this.groupOf(session)));
    const { givenAs } = this.host;
    const isOneCluster =
      groups.size === 1 && (givenAs === "oneCluster" || (givenAs === "oneCommand" && answered.length > 1));
    const hasRaft = answered.some(({ view }) => view?.named === undefined);
    for (const silent of all.filter(({ view }) => view === undefined)) {
      const isAlike = !hasRaft || this.isGivenGossip(silent);
      this.presumed.set(silent.observation, isOneCluster && isAlike ? [...groups][0] : undefined);
    }
  }

  private isGivenGossip({ pool, role }: Session): boolean {
    return pool.api === undefined && pool.testCluster === undefined && role !== "followed" && isGiven(pool);
  }

  areOne(a: Session, b: Session): boolean {
    return this.groupOf(a) === this.groupOf(b);
  }

  isFirst(session: Session): boolean {
    return this.groupOf(session) === session.observation;
  }

  private groupOf({ observation, view }: Session): Observation {
    return (view === undefined ? this.presumed : this.firsts).get(observation) ?? observation;
  }

  private groupFor(session: Session, answered: readonly Session[]): Observation {
    const { observation, view } = session;
    const peer = answered.find(
      (other) => this.firsts.has(other.observation) && this.arePeers(session, other),
    );
    if (peer !== undefined) return this.groupOf(peer);

    // It may have only just started.
    const isAlone = view?.named !== undefined && runningPeers(view).length === 1;
    return (isAlone ? this.presumed.get(observation) : undefined) ?? observation;
  }

  private arePeers(a: Session, b: Session): boolean {
    if (a.view === undefined || b.view === undefined || !mayBeOne(a.pool, b.pool)) return false;
    if (this.host.givenAs === "oneCluster" && a.view.named !== undefined)
      return showSamePool(a.view, b.view) || productIn(a.view) === productIn(b.view);
    if (!showSamePool(a.view, b.view) || looksMerged(a.view)) return false;
    if (a.pool.api !== undefined || b.pool.api !== undefined) return true;

    const isInDoubt = looksMerged(b.view) || a.view.census?.leftOfTwoSets !== undefined;
    return !isInDoubt && this.host.wereApart?.(a.pool.id, b.pool.id) !== true;
  }
}
