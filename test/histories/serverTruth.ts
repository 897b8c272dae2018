/** Which of fra's absent servers are a trouble, by the manual's rules (alerts.md, rolling-restart.md). */
import { TWIN } from "./acts.ts";
import type { Datacenter } from "./model/datacenter.ts";
import type { Federation } from "./model/federation.ts";
import type { Host } from "./model/network.ts";
import { LEAVE_S, RESTART_S, RETIRED_AFTER_S } from "./troubles.ts";
import type { Trouble } from "./truth.ts";

/** What the watcher can see in this second. */
interface Sight {
  readonly asked: Host;
  readonly isWatched: boolean;
  readonly outages: readonly Trouble[];
  sawRemoval(server: Host): boolean;
}

interface Absence {
  readonly sinceS: number;
  /** It has left gracefully, and the watcher could see that. */
  isSeenLeave: boolean;
  /** When the rest first was a full set, and since when it has been one in the watcher's sight. */
  firstFullS: number;
  fullSinceS: number;
  /** `perhaps`: by what the watcher has seen, it may be gone for good, or still be missed. */
  isOver: "no" | "perhaps" | "yes";
}

/** A watcher needs a few readings to see a vote, a leave, or a healthy set. */
const SEEN_AFTER_S = 15;

export class ServerTruth {
  private readonly absences = new Map<Host, Absence>();
  /** For how long the watcher has seen each server vote. */
  private readonly votedForS = new Map<Host, number>();
  private readonly first: readonly Host[];
  private watchedForS = 0;

  constructor(
    private readonly model: Federation,
    private readonly home: Datacenter,
  ) {
    this.first = [...home.raft.servers];
  }

  /** `troubles` has one for each server that is down, has left, or doesn't follow. Call it once a second. */
  judge(troubles: readonly Trouble[], sight: Sight): Trouble[] {
    const { network } = this.model;
    const { absences } = this;
    const byServer = new Map(troubles.map((trouble) => [network.host(trouble.member ?? ""), trouble]));
    for (const server of absences.keys()) if (!byServer.has(server)) absences.delete(server);
    for (const [server, { kind }] of byServer) this.noteAbsence(server, kind === "serverLeft", sight);
    this.watchedForS = sight.isWatched ? this.watchedForS + 1 : 0;

    const voters = this.voters().filter((server) => !byServer.has(server));
    const isInSight = sight.isWatched && sight.outages.length === 0;
    for (const server of voters)
      this.votedForS.set(server, (this.votedForS.get(server) ?? 0) + Number(isInSight));

    const missing = [...absences].filter(([, { isOver }]) => isOver !== "yes");
    for (const [server, absence] of missing)
      if (byServer.get(server)?.kind !== "notFollowing")
        this.settle(server, absence, voters, byServer, sight);

    const isPlanned = missing.length < voters.length && missing.every(([, each]) => each.isSeenLeave);
    // A retired server that runs again must follow too.
    const troubled = [...absences].filter(
      ([server, { isOver }]) => isOver !== "yes" || byServer.get(server)?.kind === "notFollowing",
    );
    return troubled.map(([server, absence]) => {
      const trouble = byServer.get(server) as Trouble;
      const isKnown = this.first.includes(server) || (this.votedForS.get(server) ?? 0) > SEEN_AFTER_S;
      const isOverdue = network.nowS - absence.sinceS > LEAVE_S - RESTART_S;
      const kind = isOverdue ? "serverDown" : isPlanned ? "serverRestarts" : "serverLeft";
      return {
        ...trouble,
        ...(trouble.kind === "serverLeft" && { kind }),
        ...(trouble.kind !== "notFollowing" &&
          !isKnown && { isHidden: true, isInDoubt: true, isUnlisted: true }),
        mayBeOver: absence.isOver !== "no" && trouble.kind !== "notFollowing",
      };
    });
  }

  private noteAbsence(server: Host, hasLeft: boolean, { isWatched, outages }: Sight): void {
    const { nowS } = this.model.network;
    const absence = this.absences.get(server) ?? {
      sinceS: nowS,
      isSeenLeave: hasLeft && this.watchedForS > SEEN_AFTER_S,
      firstFullS: Infinity,
      fullSinceS: nowS,
      isOver: "no",
    };
    this.absences.set(server, absence);

    const isOwn = ({ kind, member }: Trouble): boolean => kind === "noLeader" || member === server.name;
    if (nowS - absence.sinceS <= 2 * SEEN_AFTER_S && !(isWatched && outages.every(isOwn)))
      absence.isSeenLeave = false;
  }

  /** Notes whether the datacenter has gone on without the server. `voters` are those that work. */
  private settle(
    server: Host,
    absence: Absence,
    voters: readonly Host[],
    troubles: ReadonlyMap<Host, Trouble>,
    sight: Sight,
  ): void {
    const { nowS } = this.model.network;
    const { expected, lan } = this.home;
    const isOdd = voters.length >= 3 && voters.length % 2 === 1;
    const isFull = isOdd && voters.length === this.voters().length;
    const isHealthy = isFull && ![...troubles.values()].some(({ kind }) => kind === "notFollowing");
    if (isFull) absence.firstFullS = Math.min(absence.firstFullS, nowS);
    if (!isHealthy || sight.outages.length > 0 || !sight.isWatched) absence.fullSinceS = nowS;

    const others = [...this.absences.values()].filter(({ isOver }) => isOver !== "yes");
    const isShrunk = others.every(({ isSeenLeave }) => isSeenLeave);
    const isRetired = (fullSinceS: number): boolean =>
      voters.length >= expected && nowS - fullSinceS >= RETIRED_AFTER_S;

    const rest = [...this.votedForS.keys()].filter(
      (each) => each.removal !== "prune" && this.absences.get(each)?.isOver !== "yes",
    ).length;
    const isPruned = server.removal === "prune" && (rest >= Math.max(3, expected) || rest === 3);
    // Autopilot may have marked it as left, so that state doesn't show that the prune has arrived.
    const isPruneSeen = isPruned && !lan.listOf(sight.asked).has(server) && sight.sawRemoval(server);

    // A new voter that came during the absence may have taken this server's place, or that of another.
    const isReplaced = voters.some(
      (each) => !this.first.includes(each) && (this.votedForS.get(each) ?? 0) <= SEEN_AFTER_S,
    );

    if (isRetired(absence.fullSinceS) || (isShrunk && nowS - absence.fullSinceS > SEEN_AFTER_S))
      absence.isOver = "yes";
    else if (isPruneSeen && sight.isWatched && this.watchedForS > SEEN_AFTER_S) absence.isOver = "yes";
    else if (isRetired(absence.firstFullS) || isPruned || isReplaced || (isFull && server.state === "left"))
      absence.isOver = "perhaps";
  }

  /** Without the other cluster's servers. */
  private voters(): Host[] {
    const { raft } = this.home;
    const voters = raft.workingLeader === undefined ? [] : raft.votersOf(raft.workingLeader);
    return voters.filter(({ name }) => !TWIN.includes(name));
  }
}
