/** All receivers of one cluster. Each has a notifier of its own, so one that is down delays no other. */
import type { Incident, IncidentEvent } from "../../incidents/incident.ts";
import type { Store } from "../../observe/monitor/store.ts";
import type { Report } from "../../view/report/report.ts";
import { warn } from "../../io/log.ts";
import type { Alert } from "./formats.ts";
import type { Receiver } from "./receivers.ts";
import { parseEarlierAlerts, type EarlierAlert } from "./earlierAlerts.ts";
import { isSameAlert, Notifier, type EventOrigin, type StoredAlerts } from "./notifier.ts";

/** Between two attempts to read the earlier alerts. */
const LIST_AGAIN_MS = 60_000;

export class Dispatcher {
  private readonly startedAtMs = Date.now();
  private readonly notifiers: readonly Notifier[];
  /** All earlier alerts that any receiver has listed, and those of them that no cluster has taken over. */
  private readonly listed: EarlierAlert[] = [];
  private unclaimed: readonly EarlierAlert[] = [];

  constructor(
    receivers: readonly Receiver[],
    clusterName: string | undefined,
    store?: Store<Record<string, unknown>>,
  ) {
    this.notifiers = receivers.map((receiver) => {
      const part = `pages-${receiver.id}`;
      return new Notifier(receiver, warn, Date.now, clusterName, {
        kept: store?.read(part) as StoredAlerts | undefined,
        save: (kept) => store?.write(part, kept),
      });
    });
    for (const receiver of receivers) if (receiver.ends === "resolved") void this.readEarlier(receiver, true);
  }

  handle(event: IncidentEvent, report: Report, origin: EventOrigin): void {
    for (const notifier of this.notifiers) notifier.handle(event, report, origin);
  }

  announce(alert: Alert): void {
    for (const notifier of this.notifiers) notifier.announce(alert);
  }

  /** Keeps each receiver up to date on an open incident. */
  remind(incident: Incident, report: Report, origin: EventOrigin): void {
    for (const notifier of this.notifiers) {
      notifier.catchUp(incident, report, origin);
      notifier.reword(incident, report, origin.owner);
    }
  }

  /** Goes on with the alerts that are kept for a cluster, and returns their incidents. */
  restore(isOwn: (incident: Incident) => boolean): Incident[] {
    const incidents = this.notifiers.flatMap((notifier) => notifier.restore(isOwn));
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
