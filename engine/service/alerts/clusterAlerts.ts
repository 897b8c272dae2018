/** Passes the incidents of one watch to the receivers, with the labels and names of their cluster. */
import { hostname } from "node:os";
import { msg } from "../../base/message.ts";
import type { Incident } from "../../incidents/incident.ts";
import { wallMs } from "../../io/clock.ts";
import { warn } from "../../io/log.ts";
import { isTransient } from "../../observe/client/connection/problems.ts";
import { givenIn } from "../../observe/cluster/session.ts";
import type { ClusterEvent, MonitoredCluster } from "../../observe/monitor/monitor.ts";
import { mergesIn } from "../../view/report/report.ts";
import type { LocalSession } from "../watch/localSession.ts";
import type { WatchedCluster } from "../watch/watchedCluster.ts";
import { ClusterLabel } from "./clusterLabel.ts";
import { Dispatcher } from "./dispatcher.ts";
import { acceptanceAlert, fingerprintOf, type AcceptanceNotice, type Alert } from "./alert.ts";
import type { EventOrigin } from "./notifier.ts";
import type { Undelivered } from "./outbox.ts";
import type { Outputs } from "./outputs.ts";
import { journalName, type WebhookOptions } from "./receivers.ts";
import type { Watchdog } from "./watchdog.ts";

type Cluster = MonitoredCluster<LocalSession>;

export class ClusterAlerts {
  private readonly dispatcher: Dispatcher;
  private readonly watchdog: Watchdog;
  /** The journal has an entry for each of these. */
  private undelivered = new Set<string>();
  private readonly labels = new Map<LocalSession, ClusterLabel>();

  constructor(
    private readonly watched: WatchedCluster,
    private readonly nameOf: (session: LocalSession) => string,
    private readonly options: WebhookOptions,
    { webhooks, watchdog }: Pick<Outputs, "webhooks" | "watchdog">,
    /** The name of the whole watch. */
    private readonly name: string,
  ) {
    this.watchdog = watchdog;
    this.dispatcher = new Dispatcher(webhooks, options.clusterName, watched.state?.alerts, (receiver) =>
      watchdog.isSilenceTold(name, receiver),
    );
    this.dispatcher.onDelivered = (receiver, alert) => this.noteDelivered(journalName(receiver), alert);
  }

  /** Updates the cluster's label from its new report. */
  identify(cluster: Cluster): void {
    if (this.options.webhook === undefined) return;
    const given = givenIn(cluster);
    const isNew = !this.labels.has(given);
    const label = this.labelOf(cluster);

    if (given.view !== undefined) label.update(given.view, cluster.report);
    if (isNew && !label.isLasting)
      warn(
        `${this.nameOf(given)} shows no lasting ID, so its alerts call the cluster ${label.owner.label}. That may change when Lanekeeper restarts. Add --cluster-name NAME.`,
      );
  }

  /** The incidents of the alerts that an earlier process has left open for this cluster. */
  takeOver(cluster: Cluster): Incident[] {
    const { main, parts, report } = cluster;
    const names = [main, ...parts].flatMap((session) => [
      this.nameOf(session),
      session.pool.id,
      ...(this.watched.state?.aliasesOf(session.pool.id) ?? []),
    ]);
    const isAbout = ({ watch }: Incident): boolean =>
      this.options.clusterName !== undefined || names.includes(watch);

    // Only those who saw the two pools meet may know of their merge. A watcher that doesn't must not end it.
    const mayEnd = ({ topic }: Incident): boolean => topic !== "merge" || mergesIn(report).length > 0;
    return [
      ...this.dispatcher.restore(isAbout, this.openIn(cluster)),
      ...this.dispatcher.takeOver(
        ({ incident, owner }) => this.labelOf(cluster).owns(owner) && isAbout(incident) && mayEnd(incident),
      ),
    ];
  }

  /** `session` reads the pool in which the event's problem shows. */
  handle({ cluster, event }: ClusterEvent<LocalSession>, session: LocalSession): void {
    this.dispatcher.handle(event, cluster.report, this.originOf(cluster, session));
  }

  /** Keeps the receivers up to date on the cluster's open incidents. */
  remind(cluster: Cluster): void {
    for (const incident of this.openIn(cluster))
      this.dispatcher.remind(incident, cluster.report, this.originOf(cluster));
  }

  /** A dashboard's login can silence alerts, so their receivers hear of it. */
  announce(cluster: Cluster, acceptance: AcceptanceNotice): void {
    const { owner, pool, atMs } = this.originOf(cluster);
    const alert = acceptanceAlert(acceptance, owner.label, pool, atMs);
    const text = `${this.options.clusterName ?? pool}: ${alert.text}`;
    warn(text);
    this.dispatcher.announce({ ...alert, text });
  }

  /** Ends a round: sends what is due, and tells the watchdog and the journal how things stand. */
  flush(clusters: readonly Cluster[]): void {
    const { dispatcher, name } = this;
    dispatcher.flush();

    const { undelivered, isStandby } = dispatcher;
    this.watchdog.noteRound({
      name,
      isSilent: clusters.every(isUnreachable),
      undelivered,
      isStandby,
    });
    this.noteInJournal(undelivered, clusters);
  }

  end(): void {
    this.watchdog.forget(this.name);
  }

  private noteInJournal(undelivered: readonly Undelivered[], clusters: readonly Cluster[]): void {
    const before = this.undelivered;
    this.undelivered = new Set();

    for (const { receiver, alert, reason } of undelivered) {
      const key = `${receiver.id} ${fingerprintOf(alert.labels)} ${alert.isEnd}`;
      this.undelivered.add(key);
      const { incident, isEnd } = alert;
      const cluster = clusters.find((each) => givenIn(each).pool.id === incident?.watch) ?? clusters[0];
      if (before.has(key) || cluster === undefined) continue;

      const what = incident?.label ?? alert.text;
      const name = journalName(receiver);
      const label = isEnd
        ? msg`An end wasn't delivered to ${name} (${reason}): ${what}`
        : msg`An alert wasn't delivered to ${name} (${reason}): ${what}`;
      this.watched.monitor.memory.journals.add(givenIn(cluster).pool.id, {
        kind: "undelivered",
        fromMs: Math.round(wallMs()),
        label,
        incident: incident?.id,
        receiver: name,
        isEnd,
      });
    }
  }

  private noteDelivered(receiver: string, { incident, isEnd }: Alert): void {
    if (incident === undefined) return;
    const { journals } = this.watched.monitor.memory;
    // After a restart, the cluster's main address may be another than the incident's.
    const ids = [incident.watch, ...this.watched.given.map(({ pool }) => pool.id)];
    journals.add(ids.find((id) => journals.isWatched(id)) ?? incident.watch, {
      kind: "delivered",
      fromMs: Math.round(wallMs()),
      label: isEnd ? msg`The end was delivered to ${receiver}` : msg`An alert was delivered to ${receiver}`,
      incident: incident.id,
      receiver,
      isEnd,
    });
  }

  private openIn(cluster: Cluster): readonly Incident[] {
    return this.watched.monitor.memory.journals.trackingOf([givenIn(cluster).pool.id]).open;
  }

  private originOf(cluster: Cluster, session = givenIn(cluster)): EventOrigin {
    return { owner: this.labelOf(cluster).owner, pool: this.nameOf(session), atMs: Date.now() };
  }

  private labelOf(cluster: Cluster): ClusterLabel {
    const given = givenIn(cluster);
    const label = this.labels.get(given) ?? new ClusterLabel(this.options.clusterName, hostname());
    this.labels.set(given, label);
    return label;
  }
}

/** A cluster that refuses our token or key has been reached. */
function isUnreachable({ report }: Cluster): boolean {
  return report.problems.some(
    ({ kind, cause }) => kind === "silent" && (cause === undefined || isTransient(cause)),
  );
}
