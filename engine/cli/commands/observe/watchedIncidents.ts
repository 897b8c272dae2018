/** Tracks the incidents of each cluster that `observe` watches, for the terminal and the webhooks. */
import { hostname } from "node:os";
import type { Incident } from "../../../incidents/incident.ts";
import { inherit, track, type Tracking } from "../../../incidents/track.ts";
import { isActive } from "../../../view/members/memberStates.ts";
import { placesOf } from "../../../view/report/places.ts";
import { mergesIn, type Report } from "../../../view/report/report.ts";
import { findMember, type PoolView } from "../../../view/pool/poolView.ts";
import { stateAt } from "../../../view/cluster/wholeCluster.ts";
import type { LocalSession } from "../../input/localSession.ts";
import type { WatchedCluster } from "../../input/watchedCluster.ts";
import { warn } from "../../terminal.ts";
import type { AlarmReceiver, WebhookOptions } from "./alarmReceiver.ts";
import { ClusterIdentity } from "./clusterIdentity.ts";
import type { ClusterReports } from "./clusterReports.ts";
import type { IncidentEnd, Watched } from "./healthSummary.ts";
import { printIncident, type PoolPrintOptions } from "./poolPrinter.ts";
import { Webhooks } from "./webhooks.ts";

const LOOK_MS = 1_000;
/** Of a long watch, the summary has the latest incidents. */
const ENDED_MAX = 20;

interface Naming {
  /** A pool's name in alarms, and in front of its lines. */
  nameOf(session: LocalSession): string;
  titleOf(session: LocalSession): string;
  readonly hasSeveralTables: boolean;
}

export class WatchedIncidents {
  private readonly timer = setInterval(() => this.renew(), LOOK_MS).unref();
  private readonly webhooks: Webhooks;
  private readonly identities = new Map<string, ClusterIdentity>();
  private readonly startedAtMs = Date.now();
  private readonly past = new Map<
    LocalSession,
    { readonly ended: readonly IncidentEnd[]; readonly count: number }
  >();

  constructor(
    private readonly cluster: WatchedCluster,
    private readonly reports: ClusterReports,
    private readonly naming: Naming,
    private readonly options: PoolPrintOptions & WebhookOptions,
    receivers: readonly AlarmReceiver[],
  ) {
    const pools = cluster.named.map((session) => naming.nameOf(session));
    this.webhooks = new Webhooks(receivers, pools, options.clusterName);
  }

  renew(): void {
    for (const session of this.cluster.named) {
      const main = this.reports.mainOf(session);
      if (main === session) this.follow(main);
      else this.handOver(session, main);
    }
    this.webhooks.flush();
  }

  end(): void {
    clearInterval(this.timer);
  }

  watched(main: LocalSession): Watched {
    const { ended = [], count = 0 } = this.past.get(main) ?? {};
    const { open } = this.trackingOf(main);
    return { durationMs: Date.now() - this.startedAtMs, ended, open, count: count + open.length };
  }

  private remember(main: LocalSession, ending: IncidentEnd): void {
    const { ended = [], count = 0 } = this.past.get(main) ?? {};
    this.past.set(main, { ended: [...ended, ending].slice(-ENDED_MAX), count: count + 1 });
  }

  private follow(main: LocalSession): void {
    const { cluster, reports, naming, webhooks } = this;
    const report = reports.toTrack(main);
    const sessions = cluster.list().filter((each) => reports.mainOf(each) === main);
    const identity = this.identify(main, report);
    this.adoptEarlier(main, sessions, report, identity);

    const atMs = Date.now();
    const { tracking, events } = track(this.trackingOf(main), report, atMs);
    this.cluster.trackings.set(main, tracking);

    for (const event of events) {
      const shownBy = "problem" in event ? event.problem.live?.view.info.id : undefined;
      // A guest speaks for the APIs that were named with it.
      const session =
        sessions.find((each) => !cluster.named.includes(each) && each.view?.info.id === shownBy) ?? main;
      printIncident(
        event,
        report,
        { title: naming.titleOf(session), isCompared: naming.hasSeveralTables },
        this.options,
      );
      if (event.kind === "ended") this.remember(main, event);
      webhooks.handle(event, report, { owner: identity.owner, pool: naming.nameOf(session), atMs });
    }
    for (const incident of tracking.open) webhooks.reword(incident, report, identity.owner);
  }

  private trackingOf(main: LocalSession): Tracking {
    return this.cluster.trackingOf(main, this.naming.nameOf(main));
  }

  /** An API and a guest are two clusters until both have answered. */
  private handOver(api: LocalSession, guest: LocalSession): void {
    const { open, merges } = this.trackingOf(api);
    if (this.cluster.trackings.delete(api))
      this.cluster.trackings.set(guest, inherit(this.trackingOf(guest), open, merges));
  }

  private identify(main: LocalSession, report: Report): ClusterIdentity {
    const { clusterName, webhook } = this.options;
    const pool = this.naming.nameOf(main);
    const known = this.identities.get(pool);
    const identity = known ?? new ClusterIdentity(clusterName, hostname());
    this.identities.set(pool, identity);
    if (webhook === undefined) return identity;

    if (main.view !== undefined) identity.update(main.view, report);
    if (known === undefined && !identity.isLasting)
      warn(
        `${pool} shows no lasting ID, so its alarms call the cluster ${identity.owner.label}. That may change when Lanekeeper restarts. Add --cluster-name NAME.`,
      );
    return identity;
  }

  private adoptEarlier(
    main: LocalSession,
    sessions: readonly LocalSession[],
    report: Report,
    identity: ClusterIdentity,
  ): void {
    const names = sessions.map((session) => this.naming.nameOf(session));
    const incidents = this.webhooks.takeOver(
      ({ incident, owner }) =>
        identity.owns(owner) && names.includes(incident.watch) && !mayBeHidden(incident, main.view, report),
    );
    this.cluster.trackings.set(main, inherit(this.trackingOf(main), incidents));
  }
}

/** Within one datacenter, only those who saw the two pools meet may know of their merge. It lasts while the others run. */
function mayBeHidden({ topic, symptoms }: Incident, view: PoolView | undefined, report: Report): boolean {
  if (topic !== "merge" || mergesIn(report).length > 0) return false;
  if (view === undefined) return true;

  return symptoms
    .flatMap(({ subject, names }) => (placesOf(subject).length < 2 ? names : []))
    .flatMap((name) => findMember(view, name) ?? [])
    .some((id) => isActive(stateAt({ view, id })));
}
