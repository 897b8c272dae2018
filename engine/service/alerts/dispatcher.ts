/** All receivers of one cluster. Each has a notifier of its own, so one that is down delays no other. */
import type { Incident, IncidentEvent } from "../../incidents/incident.ts";
import type { Report } from "../../view/report/report.ts";
import { systemClock } from "../../io/clock.ts";
import { warn } from "../../io/log.ts";
import { isSameAlert, type Alert } from "./alert.ts";
import type { Receiver } from "./receivers.ts";
import { parseEarlierAlerts, type EarlierAlert } from "./earlierAlerts.ts";
import { Notifier, type EventOrigin } from "./notifier.ts";
import type { AlertStores, Undelivered } from "./outbox.ts";

/** Between two attempts to read the earlier alerts. */
const LIST_AGAIN_MS = 60_000;

export class Dispatcher {
  onDelivered: (receiver: Receiver, alert: Alert) => void = () => undefined;
  private readonly startedAtMs = Date.now();
  private readonly notifiers: readonly Notifier[];
  /** All earlier alerts that any receiver has listed, and those of them that no cluster has taken over. */
  private readonly listed: EarlierAlert[] = [];
  private unclaimed: readonly EarlierAlert[] = [];

  constructor(
    receivers: readonly Receiver[],
    clusterName: string | undefined,
    stores?: AlertStores,
    isSilenceTold?: (receiver: Receiver) => boolean,
  ) {
    this.notifiers = receivers.map(
      (receiver) =>
        new Notifier(receiver, {
          clock: systemClock,
          warn,
          clusterName,
          store: stores?.storeOf(receiver),
          isSilenceTold: () => isSilenceTold?.(receiver) === true,
          onDelivered: (alert) => this.onDelivered(receiver, alert),
        }),
    );
    for (const receiver of receivers)
      if (receiver.kind === "alertmanager") void this.readEarlier(receiver, true);
  }

  /** Whether other watchers send to all receivers. */
  get isStandby(): boolean {
    return this.notifiers.length > 0 && !this.notifiers.some(({ outbox }) => outbox.isSender);
  }

  get undelivered(): Undelivered[] {
    return this.notifiers.flatMap(({ outbox }) => outbox.undelivered);
  }

  handle(event: IncidentEvent, report: Report, origin: EventOrigin): void {
    // Alertmanagers are replicas. One that was down must not fire again what another has told.
    const replicas = this.notifiers.filter(({ outbox }) => outbox.receiver.kind === "alertmanager");
    const accepted = replicas.flatMap(({ outbox }) => outbox.firing.filter(({ isAccepted }) => isAccepted));
    const wasTold = ({ labels }: Alert): boolean =>
      accepted.some(({ alert }) => isSameAlert(alert.labels, labels));

    for (const notifier of this.notifiers)
      notifier.handle(event, report, origin, replicas.includes(notifier) ? wasTold : undefined);
  }

  announce(alert: Alert): void {
    for (const notifier of this.notifiers) notifier.announce(alert);
  }

  /** Keeps each receiver up to date on an open incident. */
  remind(incident: Incident, report: Report, origin: EventOrigin): void {
    for (const notifier of this.notifiers) notifier.remind(incident, report, origin);
  }

  /** Goes on with the alerts that are stored for a cluster, and returns those of their incidents that aren't `open`. */
  restore(isOwn: (incident: Incident) => boolean, open: readonly Incident[]): Incident[] {
    const incidents = this.notifiers.flatMap((notifier) => notifier.restore(isOwn, open));
    return [...new Map(incidents.map((incident) => [incident.id, incident])).values()];
  }

  flush(): void {
    for (const notifier of this.notifiers) void notifier.flush();
  }

  /** Takes over the alerts that an earlier process has left for a cluster, and returns their incidents. */
  takeOver(isOwn: (alert: EarlierAlert) => boolean): Incident[] {
    const own = this.unclaimed.filter(isOwn);
    this.unclaimed = this.unclaimed.filter((alert) => !own.includes(alert));

    const unknown = own.filter(({ labels }) => !this.notifiers.some((notifier) => notifier.has(labels)));
    for (const notifier of this.notifiers) for (const alert of unknown) notifier.inherit(alert);
    return [...new Map(unknown.map(({ incident }) => [incident.id, incident])).values()];
  }

  private async readEarlier(receiver: Receiver, isFirstTry: boolean): Promise<void> {
    const answer = await receiver.list();
    if (answer.ok) return this.addEarlier(answer.value);

    if (isFirstTry)
      warn(
        `alerts from before this start can't be ended until ${receiver.name} lists them: ${answer.error.reason}`,
      );
    setTimeout(() => void this.readEarlier(receiver, false), LIST_AGAIN_MS).unref();
  }

  private addEarlier(answer: unknown): void {
    // A receiver that answers late may still have alerts that this process has ended.
    const news = parseEarlierAlerts(answer).filter(
      ({ labels, startsAtMs }) =>
        startsAtMs < this.startedAtMs && !this.listed.some((known) => isSameAlert(known.labels, labels)),
    );
    this.listed.push(...news);
    this.unclaimed = [...this.unclaimed, ...news];
  }
}
