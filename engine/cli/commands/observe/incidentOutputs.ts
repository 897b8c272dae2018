/** Passes the monitor's incidents to the terminal and the webhooks. */
import { hostname } from "node:os";
import type { Incident } from "../../../incidents/incident.ts";
import type { ClusterEvent, MonitoredCluster } from "../../../observe/monitor/monitor.ts";
import { mergesIn } from "../../../view/report/report.ts";
import { acceptWords } from "../../../view/text/commandWords.ts";
import type { LocalSession } from "../../../service/watch/localSession.ts";
import type { WatchedCluster } from "../../../service/watch/watchedCluster.ts";
import { warn } from "../../../io/log.ts";
import { setCommandWords } from "../../terminal.ts";
import { acceptanceAlert, type AcceptanceNotice } from "../../../service/alerts/formats.ts";
import type { Receiver, WebhookOptions } from "../../../service/alerts/receivers.ts";
import { ClusterLabel } from "../../../service/alerts/clusterLabel.ts";
import type { ClusterReports } from "./clusterReports.ts";
import type { IncidentEnd, Watched } from "./healthSummary.ts";
import { printIncident, type PoolPrintOptions } from "./poolPrinter.ts";
import { Dispatcher } from "../../../service/alerts/dispatcher.ts";

const LOOK_MS = 1_000;
/** Of a long watch, the summary has the latest incidents. */
const ENDED_MAX = 20;

interface Naming {
  /** A pool's name in alarms, and in front of its lines. */
  nameOf(session: LocalSession): string;
  titleOf(session: LocalSession): string;
  readonly hasSeveralTables: boolean;
}

export class IncidentOutputs {
  /** What the latest round has paged for. */
  latest: readonly MonitoredCluster<LocalSession>[] | undefined;
  private readonly timer = setInterval(() => this.renew(), LOOK_MS).unref();
  private readonly webhooks: Dispatcher;
  private readonly identities = new Map<LocalSession, ClusterLabel>();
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
    receivers: readonly Receiver[],
  ) {
    const named = receivers.map((receiver): Receiver => ({
      ...receiver,
      send: (alarm) => {
        nameInAdvice(cluster);
        return receiver.send(alarm);
      },
    }));
    this.webhooks = new Dispatcher(named, options.clusterName, cluster.state?.alerts);
  }

  renew(): void {
    const { cluster, webhooks } = this;
    nameInAdvice(cluster);
    const clusters = this.reports.judged();
    this.latest = clusters;
    for (const each of clusters) this.identify(each);

    for (const event of cluster.monitor.follow(clusters, (each) => this.takeOver(each))) this.tell(event);
    for (const { main, report } of clusters) {
      const origin = { owner: this.identityOf(main).owner, pool: this.naming.nameOf(main), atMs: Date.now() };
      for (const incident of this.openIn(main)) webhooks.remind(incident, report, origin);
    }

    // A page is noted before its incident, so that a process that dies in between has lost none.
    cluster.save(
      clusters.map(({ main, parts }) => [main, ...parts].filter((each) => cluster.given.includes(each))),
    );
    webhooks.flush();
  }

  /** Whoever has a dashboard's login can silence alarms, so their receivers hear of it. */
  announce(main: LocalSession, acceptance: AcceptanceNotice): void {
    const pool = this.naming.nameOf(main);
    const alarm = acceptanceAlert(acceptance, this.identityOf(main).owner.label, pool, Date.now());
    const text = `${this.options.clusterName ?? pool}: ${alarm.text}`;
    warn(text);
    this.webhooks.announce({ ...alarm, text });
  }

  end(): void {
    clearInterval(this.timer);
  }

  watched(main: LocalSession): Watched {
    const { ended = [], count = 0 } = this.past.get(main) ?? {};
    const open = this.openIn(main);
    return { durationMs: Date.now() - this.startedAtMs, ended, open, count: count + open.length };
  }

  private remember(main: LocalSession, ending: IncidentEnd): void {
    const { ended = [], count = 0 } = this.past.get(main) ?? {};
    this.past.set(main, { ended: [...ended, ending].slice(-ENDED_MAX), count: count + 1 });
  }

  private tell({ cluster: { main, parts, report }, event }: ClusterEvent<LocalSession>): void {
    const { cluster, naming } = this;
    const shownBy = "problem" in event ? event.problem.live?.view.info.id : undefined;
    // A trouble in the WAN pool or another datacenter is told under that pool's name.
    const session =
      parts.find((each) => !cluster.given.includes(each) && each.view?.info.id === shownBy) ?? main;

    printIncident(
      event,
      report,
      { title: naming.titleOf(session), isCompared: naming.hasSeveralTables },
      this.options,
    );
    if (event.kind === "ended") this.remember(main, event);
    const origin = { owner: this.identityOf(main).owner, pool: naming.nameOf(session), atMs: Date.now() };
    this.webhooks.handle(event, report, origin);
  }

  private openIn({ pool }: LocalSession): readonly Incident[] {
    return this.cluster.monitor.memory.journals.trackingOf([pool.id]).open;
  }

  private identityOf(main: LocalSession): ClusterLabel {
    const identity = this.identities.get(main) ?? new ClusterLabel(this.options.clusterName, hostname());
    this.identities.set(main, identity);
    return identity;
  }

  private identify({ main, report }: MonitoredCluster<LocalSession>): void {
    if (this.options.webhook === undefined) return;
    const isNew = !this.identities.has(main);
    const identity = this.identityOf(main);

    if (main.view !== undefined) identity.update(main.view, report);
    if (isNew && !identity.isLasting)
      warn(
        `${this.naming.nameOf(main)} shows no lasting ID, so its alarms call the cluster ${identity.owner.label}. That may change when Lanekeeper restarts. Add --cluster-name NAME.`,
      );
  }

  /** The incidents of the pages that an earlier process has left open for this cluster. */
  private takeOver({ main, parts, report }: MonitoredCluster<LocalSession>): Incident[] {
    const names = [main, ...parts].flatMap((session) => [
      this.naming.nameOf(session),
      session.pool.id,
      ...this.cluster.aliasesOf(session.pool.id),
    ]);
    const isAbout = ({ watch }: Incident): boolean =>
      this.options.clusterName !== undefined || names.includes(watch);

    // Only those who saw the two pools meet may know of their merge. A watcher that doesn't must not end it.
    const mayEnd = ({ topic }: Incident): boolean => topic !== "merge" || mergesIn(report).length > 0;
    return [
      ...this.webhooks.restore(isAbout),
      ...this.webhooks.takeOver(
        ({ incident, owner }) => this.identityOf(main).owns(owner) && isAbout(incident) && mayEnd(incident),
      ),
    ];
  }
}

/** The texts that are made next have this cluster in `lanekeeper accept`. One process may watch several. */
export function nameInAdvice({ state }: WatchedCluster): void {
  setCommandWords(state && acceptWords(state.acceptCommand));
}
