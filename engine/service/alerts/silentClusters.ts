/**
 * If all clusters go silent together, the fault is probably in our own network. A chat or PagerDuty then gets one alert for
 * them all. Alertmanager groups alerts itself, and a script expects one for each cluster.
 */
import { listed, msg } from "../../base/message.ts";
import type { Instant } from "../../base/time.ts";
import { WAIT_MS } from "../../incidents/waits.ts";
import { hashOf } from "../../io/files/stateFolder.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import type { Receiver } from "./receivers.ts";
import type { ServiceAlerts } from "./serviceAlerts.ts";

const CLUSTERS_MIN = 3;
const TOGETHER_MS = 120_000;
/** Once one cluster answers, the others get this long to follow. Those that don't then have alerts of their own. */
const RETURN_MS = 45_000;
const NAMED_MAX = 30;

export interface Reachability {
  readonly name: string;
  /** No address can be reached. A cluster that refuses our token isn't silent. */
  readonly isSilent: boolean;
}

interface Group {
  readonly id: string;
  readonly names: readonly string[];
  /** When the first of them would send an alert of its own. */
  readonly dueAt: Instant;
  isRaised?: true;
  answeredAt?: Instant | undefined;
}

export class SilentClusters {
  private silentSince = new Map<string, Instant>();
  private group: Group | undefined;

  constructor(private readonly alerts: ServiceAlerts) {}

  /** Whether the one alert stands for this cluster's at this receiver. */
  covers(name: string, receiver: Receiver): boolean {
    return (
      this.group?.names.includes(name) === true && getsOneAlert(receiver) && this.alerts.sendsTo(receiver)
    );
  }

  update(clusters: readonly Reachability[], now: Instant): void {
    const silent = clusters.filter(({ isSilent }) => isSilent).map(({ name }) => name);
    const isAllSilent = silent.length === clusters.length;
    this.silentSince = new Map(silent.map((name) => [name, this.silentSince.get(name) ?? now]));

    // One that has been silent for long has its alert, and doesn't speak against our network.
    const recent = [...this.silentSince].filter(([, since]) => now - since < TOGETHER_MS);
    if (isAllSilent && recent.length >= CLUSTERS_MIN) this.group ??= groupOf(new Map(recent));
    const { group } = this;
    if (group === undefined) return;

    const left = group.names.filter((name) => silent.includes(name));
    group.answeredAt = isAllSilent && left.length >= CLUSTERS_MIN ? undefined : (group.answeredAt ?? now);
    if (group.answeredAt === undefined) {
      if (now >= group.dueAt) this.raise(group);
    } else if (!group.isRaised || now - group.answeredAt >= RETURN_MS) this.end(group, left);
  }

  private raise(group: Group): void {
    const { id, names } = group;
    group.isRaised = true;
    this.alerts.raise({
      id,
      kind: "allSilent",
      sentence: msg`${names.length} clusters went silent together, and no cluster answers: ${listed(names, NAMED_MAX)}. The fault is probably in Lanekeeper's own network. It may miss an outage.`,
      step: msg`Check the route, DNS, VPN and proxy of the machine that runs Lanekeeper.`,
      isFor: getsOneAlert,
    });
  }

  private end({ id, names }: Group, left: readonly string[]): void {
    this.group = undefined;
    this.alerts.end(
      id,
      left.length === 0
        ? msg`Over: ${names.length} clusters were silent together.`
        : msg`Not all clusters are silent any longer. Still silent, with ${left.length}{an alert of its own|alerts of their own}: ${listed(left, NAMED_MAX)}.`,
    );
  }
}

function groupOf(silentSince: ReadonlyMap<string, Instant>): Group {
  const names = [...silentSince.keys()].sort(compareNames);
  const dueAt = Math.min(...silentSince.values()) + WAIT_MS.lostSource;
  return { id: `allSilent/${hashOf(names.join())}`, names, dueAt };
}

function getsOneAlert({ kind }: Pick<Receiver, "kind">): boolean {
  return kind === "chat" || kind === "pagerduty";
}
