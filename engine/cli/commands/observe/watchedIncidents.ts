/** Tracks the incidents of each cluster that `observe` watches, for the terminal and the webhook. */
import type { Incident } from "../../../view/incidents/incident.ts";
import { inherit, track, type Tracking } from "../../../view/incidents/track.ts";
import { isActive } from "../../../view/memberStates.ts";
import { placesOf } from "../../../view/report/places.ts";
import { mergesIn, type Report } from "../../../view/report/report.ts";
import { findMember, type PoolView } from "../../../view/view.ts";
import { stateAt } from "../../../view/wholeCluster.ts";
import type { LocalSession } from "../../input/localSession.ts";
import type { WatchedCluster } from "../../input/watchedCluster.ts";
import { warn } from "../../terminal.ts";
import type { AlarmReceiver } from "./alarmReceiver.ts";
import type { ClusterReports } from "./clusterReports.ts";
import { parseEarlierAlerts, type EarlierAlert } from "./earlierAlerts.ts";
import { Pager } from "./pager.ts";
import { printIncident, type PrintOptions } from "./poolPrinter.ts";

const LOOK_MS = 1_000;
/** Between two attempts to read the earlier alerts. */
const LIST_AGAIN_MS = 60_000;

interface Naming {
  /** A pool's name in alarms, and in front of its lines. */
  nameOf(session: LocalSession): string;
  titleOf(session: LocalSession): string;
}

export class WatchedIncidents {
  private readonly timer = setInterval(() => this.renew(), LOOK_MS).unref();
  private readonly pager: Pager | undefined;
  private earlier: readonly EarlierAlert[] = [];

  constructor(
    private readonly cluster: WatchedCluster,
    private readonly reports: ClusterReports,
    private readonly naming: Naming,
    private readonly options: PrintOptions,
    receiver: AlarmReceiver | undefined,
  ) {
    this.pager = receiver && new Pager(receiver, warn, Date.now);
    if (receiver?.ends === "resolved") void this.readEarlier(receiver, true);
  }

  renew(): void {
    for (const session of this.cluster.named) {
      const main = this.reports.mainOf(session);
      if (main === session) this.follow(main);
      else this.handOver(session, main);
    }
    void this.pager?.flush();
  }

  end(): void {
    clearInterval(this.timer);
  }

  private follow(main: LocalSession): void {
    const { cluster, reports, naming, pager } = this;
    const report = reports.toTrack(main);
    const sessions = cluster.list().filter((each) => reports.mainOf(each) === main);
    this.adoptEarlier(main, sessions, report);

    const { tracking, events } = track(this.trackingOf(main), report, Date.now());
    this.cluster.trackings.set(main, tracking);

    for (const event of events) {
      const shownBy = "problem" in event ? event.problem.live?.view.info.id : undefined;
      // A guest speaks for the APIs that were named with it.
      const session =
        sessions.find((each) => !cluster.named.includes(each) && each.view?.info.id === shownBy) ?? main;
      printIncident(event, report, naming.titleOf(session), this.options);
      pager?.handle(event, report, naming.nameOf(session));
    }
    for (const incident of tracking.open) pager?.reword(incident, report);
  }

  private trackingOf(main: LocalSession): Tracking {
    return this.cluster.trackingOf(main, this.naming.nameOf(main));
  }

  /** An API and a guest are two clusters until both have answered. */
  private handOver(api: LocalSession, guest: LocalSession): void {
    const { open } = this.trackingOf(api);
    if (this.cluster.trackings.delete(api))
      this.cluster.trackings.set(guest, inherit(this.trackingOf(guest), open));
  }

  private async readEarlier(receiver: AlarmReceiver, isFirstTry: boolean): Promise<void> {
    const answer = await receiver.list();
    if (answer.ok) {
      this.earlier = parseEarlierAlerts(answer.value);
      return;
    }

    if (isFirstTry)
      warn(
        `alerts from before this start can't be ended until the webhook lists them: ${answer.error.reason}`,
      );
    setTimeout(() => void this.readEarlier(receiver, false), LIST_AGAIN_MS).unref();
  }

  private adoptEarlier(main: LocalSession, sessions: readonly LocalSession[], report: Report): void {
    const names = sessions.map((session) => this.naming.nameOf(session));
    const own = this.earlier.filter(
      ({ incident }) => names.includes(incident.watch) && !mayBeHidden(incident, main.view, report),
    );
    this.earlier = this.earlier.filter((alert) => !own.includes(alert));

    for (const alert of own.filter(({ labels }) => this.pager?.has(labels) === false)) {
      this.cluster.trackings.set(main, inherit(this.trackingOf(main), [alert.incident]));
      this.pager?.inherit(alert);
    }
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
