/**
 * Decides which addresses of a product without Raft are peers of one cluster. Such members have no IDs, so a source's
 * first answer decides for good: peers that part later are a split, and clusters that meet later are a merge.
 */
import { runningPeers, unnamedPeers } from "../../view/members/namedPeers.ts";
import { looksMerged } from "../../view/members/poolFacts.ts";
import { isRingView, productIn } from "../../view/members/ringRoles.ts";
import { showSamePool } from "../../view/cluster/sameCluster.ts";
import { mayBeOne, type Session, type SessionHost } from "./session.ts";

type Observation = Session["observation"];

export class PeerGroups {
  /** For each source that has answered, the first of its group. */
  private readonly firsts = new WeakMap<Observation, Observation>();
  /** The same for sources without an answer, which are taken for peers until they give one. */
  private readonly presumed = new WeakMap<Observation, Observation | undefined>();

  constructor(private readonly host: Pick<SessionHost<Session>, "namedAs">) {}

  update(all: readonly Session[]): void {
    const answered = all.filter(({ view }) => view?.named !== undefined);
    for (const session of answered)
      if (!this.firsts.has(session.observation))
        this.firsts.set(session.observation, this.groupFor(session, answered));

    const groups = new Set(answered.map((session) => this.groupOf(session)));
    const { namedAs } = this.host;
    const isOneCluster =
      groups.size === 1 && (namedAs === "oneCluster" || (namedAs === "oneCommand" && answered.length > 1));
    for (const { observation } of all.filter(({ view }) => view === undefined))
      this.presumed.set(observation, isOneCluster ? [...groups][0] : undefined);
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
      (other) => this.firsts.has(other.observation) && this.arePeers(session, other, answered),
    );
    if (peer !== undefined) return this.groupOf(peer);

    // It may have only just started.
    const isAlone = view !== undefined && runningPeers(view).length === 1;
    return (isAlone ? this.presumed.get(observation) : undefined) ?? observation;
  }

  private arePeers(a: Session, b: Session, answered: readonly Session[]): boolean {
    if (a.view === undefined || b.view === undefined || !mayBeOne(a.pool, b.pool)) return false;
    if (this.host.namedAs === "oneCluster")
      return showSamePool(a.view, b.view) || productIn(a.view) === productIn(b.view);
    if (!showSamePool(a.view, b.view) || looksMerged(a.view)) return false;
    if (a.pool.api !== undefined || b.pool.api !== undefined) return true;

    // Two gossip addresses are the way to ask whether two pools have merged. Nobody names all members for that.
    const views = answered.flatMap(({ view }) => view ?? []);
    return unnamedPeers(views).length === 0 && (views.length > 2 || isRingView(a.view));
  }
}
