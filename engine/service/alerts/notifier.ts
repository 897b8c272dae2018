/** Decides which alerts one receiver gets for a cluster's incidents. `outbox.ts` delivers them. */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import type { Instant } from "../../base/time.ts";
import type { Incident, IncidentEvent } from "../../incidents/incident.ts";
import { alertingProblem, severityOf } from "../../incidents/severity.ts";
import { belongsTo, problemOf } from "../../incidents/track.ts";
import { isWorse, symptomOf } from "../../incidents/symptom.ts";
import { easedSentence, endSentence, unreadSentence, whatEnds, alertText } from "../../incidents/words.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import { isUpToUser } from "../../view/separation/knownMerge.ts";
import { alertFinding, incidentIdOf, isSameAlert, labelsOf, type Alert } from "./alert.ts";
import type { AlertOwner } from "./clusterLabel.ts";
import type { EarlierAlert } from "./earlierAlerts.ts";
import { flapKeyOf, Flaps, STEADY_MS } from "./flaps.ts";
import { AlertOutbox, type Entry, type OutboxOptions } from "./outbox.ts";
import type { Receiver } from "./receivers.ts";

/** An inherited alert may be over, and other receivers may know that. By this time we do too. */
const INHERITED_WAIT_MS = 120_000;
/** A chat is told once that an incident waits for vanished members, if it does for this long. */
const WAITING_MS = 60_000;

/** Where and when an event happened. All notifiers get the same, so that their alerts have the same labels. */
export interface EventOrigin {
  readonly owner: AlertOwner;
  /** The name of the pool that shows the event's problem. */
  readonly pool: string;
  readonly atMs: number;
}

export interface NotifierOptions extends OutboxOptions {
  /** Whether an alert about the service itself already tells this receiver that the cluster isn't read. */
  readonly isSilenceTold?: (() => boolean) | undefined;
}

export class Notifier {
  readonly outbox: AlertOutbox;
  private readonly flaps: Flaps;
  /** Since when the end of a flapping alert is held back. */
  private readonly heldSince = new WeakMap<Entry, Instant>();
  /** The ids of the incidents that have worsened without an alert, as while another watcher was to send it. */
  private readonly owed = new Set<string>();

  constructor(
    private readonly receiver: Omit<Receiver, "list">,
    private readonly options: NotifierOptions,
  ) {
    this.outbox = new AlertOutbox(receiver, options);
    this.flaps = new Flaps(options.clock.now());
  }

  /**
   * Goes on with the alerts that another process has stored for a cluster. That process may know a trouble of `open` under
   * another id. Returns the incidents that the monitor has to take over.
   */
  restore(isOwn: (incident: Incident) => boolean, open: readonly Incident[] = []): Incident[] {
    this.outbox.checkLock();
    const stored = this.outbox.firing.flatMap((entry) => {
      const { incident } = entry.alert;
      return entry.isUnclaimed && incident && isOwn(incident) ? { entry, incident } : [];
    });
    const told = stored.flatMap(({ incident }) => incident.symptoms);

    return stored.flatMap(({ entry, incident }) => {
      entry.isUnclaimed = false;
      const own =
        open.find(({ id }) => id === incident.id) ??
        open.find(({ symptoms }) => symptoms.some((symptom) => belongsTo(incident, symptom)));
      if (own === undefined) return entry.notes.heldEnd === undefined ? incident : [];

      moveTo(own, entry);
      if (own.symptoms.some((symptom) => isWorse(symptom, told))) this.owed.add(own.id);
      return [];
    });
  }

  handle(
    event: IncidentEvent,
    report: Report,
    origin: EventOrigin,
    wasTold?: (alert: Alert) => boolean,
  ): void {
    if (!this.outbox.isSender) return;
    if (event.kind === "ended") this.end(event, wasTold);
    else if (event.kind === "eased") this.ease(event);
    else if (event.kind === "opened" || event.kind === "worsened")
      this.raise(event.incident, event.problem, report, origin);
  }

  /** Keeps the receiver up to date on an open incident. */
  remind(incident: Incident, report: Report, origin: EventOrigin): void {
    if (!this.outbox.isSender) return;
    this.catchUp(incident, report, origin);
    this.reword(incident, report, origin.owner);
  }

  /** Sends a notice that belongs to no incident, once. In PagerDuty, it would open one. */
  announce(alert: Alert): void {
    if (this.receiver.wantsTrouble && this.receiver.kind !== "pagerduty") this.outbox.post(alert);
  }

  /** Takes over an alert that an earlier process has left with any of the receivers. */
  inherit(alert: EarlierAlert): void {
    if (this.outbox.isSender) this.outbox.inherit(alert, INHERITED_WAIT_MS);
  }

  /** Whether an alert with these labels fires. */
  has(labels: Alert["labels"]): boolean {
    return this.outbox.firing.some(({ alert }) => isSameAlert(alert.labels, labels));
  }

  /** Sends all that is due. */
  flush(): Promise<void> {
    const now = this.options.clock.now();
    for (const entry of this.claimed) {
      const { heldEnd } = entry.notes;
      if (heldEnd === undefined) this.heldSince.delete(entry);
      else if (!this.heldSince.has(entry)) this.heldSince.set(entry, now);
      else if (now - (this.heldSince.get(entry) ?? now) >= STEADY_MS) this.outbox.end([entry], heldEnd);
    }
    return this.outbox.flush();
  }

  private get claimed(): Entry[] {
    return this.outbox.firing.filter(({ isUnclaimed }) => !isUnclaimed);
  }

  /** One for its start, and one for each worsening. */
  private alertsOf({ id }: Incident): Entry[] {
    return this.claimed.filter(({ alert }) => alert.incident?.id === id);
  }

  /** Alerts for what the receiver hasn't heard: an incident from before it was added, or a warning that has reached a server. */
  private catchUp(incident: Incident, report: Report, origin: EventOrigin): void {
    const alerts = this.alertsOf(incident);
    const isOwed = alerts.length === 0 || this.owed.has(incident.id);
    if (!isOwed && alerts.some(({ alert }) => alert.labels["severity"] === "critical")) return;

    const problem = alertingProblem(incident, report);
    if (problem !== undefined && (isOwed || severityOf(problem) === "critical"))
      this.raise(incident, problem, report, origin);
  }

  private raise(incident: Incident, problem: Problem, report: Report, origin: EventOrigin): void {
    const { outbox, receiver, options } = this;
    const { owner, pool, atMs } = origin;
    const severity = severityOf(problem);
    // Replaced data may be all that shows of a merge with a lone server.
    const isOfMerge = incident.topic === "merge" || problem.kind === "replacedData";
    if (!isOfMerge && !receiver.wantsTrouble) return;
    if (severity === "warning" && receiver.wantsWarnings === false) return;

    if (problem.status === "unchecked" && options.isSilenceTold?.() === true)
      return void this.owed.add(incident.id);
    this.owed.delete(incident.id);

    const symptom = symptomOf(problem);
    const key = flapKeyOf(symptom, severity);
    const flaps = key === undefined ? undefined : this.flaps.add(key, options.clock.now());
    const held = this.claimed.filter(
      ({ alert, notes }) =>
        notes.heldEnd !== undefined && alert.incident && belongsTo(alert.incident, symptom),
    );
    for (const entry of held) moveTo(incident, entry);

    const others = this.alertsOf(incident);
    const said = key === undefined ? undefined : others.find(({ notes }) => notes.flapping?.key === key);
    if (said !== undefined && (held.includes(said) || flaps?.isAfterCalm !== true)) return outbox.save();

    const finding = alertFinding(problem, report, incident.startedAtMs);
    const labels = this.unusedLabels(labelsOf(owner.label, pool, finding, severity), incident);
    const words = alertText(problem, report);
    const isFlapping = key !== undefined && flaps?.isFlapping === true;
    const text = outbox.textAbout(pool, isFlapping ? flappingText(symptom.names, words) : words);

    const told = new Set(
      others.flatMap(({ alert, notes }) => (isSameAlert(alert.labels, labels) ? [] : notes.names)),
    );
    outbox.fire(
      { pool, text, finding, labels, owner, incident, startsAtMs: atMs, endsAtMs: 0 },
      {
        names: symptom.names.filter((name) => !told.has(name)),
        ...(isFlapping && { flapping: { key, names: symptom.names } }),
      },
    );
  }

  /** Gives an open incident's alerts their current words, and the current marks of their cluster. */
  private reword(incident: Incident, report: Report, owner: AlertOwner): void {
    const { outbox, options } = this;
    const ending = incident.unreadSinceMs === undefined ? undefined : whatEnds(incident, report);
    const unread = joinMessages([msg`${unreadSentence(incident)}.`, ending ?? ""]);
    if (ending !== undefined && options.clock.dateMs() - (incident.unreadSinceMs ?? Infinity) >= WAITING_MS)
      this.tellOfWait(incident, unread);
    const problem = problemOf(incident, report);
    if (problem?.merge && isUpToUser(problem.merge.separation))
      this.tellOfWait(incident, alertText(problem, report));

    for (const entry of this.alertsOf(incident).filter(({ isAccepted }) => isAccepted)) {
      const { alert, notes } = entry;
      const current = problem && alertText(problem, report);
      const last = current && notes.flapping ? flappingText(notes.flapping.names, current) : current;
      const words = incident.unreadSinceMs === undefined ? last : unread;
      const text = words === undefined ? alert.text : outbox.textAbout(alert.pool, words);
      outbox.reword(entry, { ...alert, text, incident, ...(owner.marks.length > 0 && { owner }) });
    }
  }

  /**
   * Alertmanager and PagerDuty notify only for new labels, so a repeated finding gets a number, which two watchers count
   * alike. A merge that becomes certain stays one alert.
   */
  private unusedLabels(labels: Alert["labels"], incident: Incident): Alert["labels"] {
    const { finding = "" } = labels;
    const own = this.alertsOf(incident).find(({ alert }) => alert.labels["finding"] === finding);
    if (own !== undefined && incident.topic === "merge" && this.receiver.kind !== "pagerduty")
      return own.alert.labels;

    let unused = labels;
    for (let count = 2; this.has(unused); count += 1) unused = { ...labels, finding: `${finding}@${count}` };
    return unused;
  }

  private end(event: IncidentEvent & { kind: "ended" }, wasTold?: (alert: Alert) => boolean): void {
    const alerts = this.alertsOf(event.incident);
    this.owed.delete(event.incident.id);
    if (event.isAccepted === true) for (const symptom of event.incident.symptoms) this.flaps.forget(symptom);
    if (alerts.length === 0) return;

    const isRecovery = event.isAccepted !== true && event.isUnlisted !== true;
    if (!isRecovery || alerts.some(({ notes }) => notes.flapping === undefined))
      return this.outbox.end(alerts, endSentence(event), wasTold);

    for (const { notes } of alerts) notes.heldEnd = endSentence(event);
    this.outbox.save();
  }

  /** Ends the alerts that were only about these servers. One always stays for the rest of the incident, and so does a flapping one. */
  private ease(event: IncidentEvent & { kind: "eased" }): void {
    const alerts = this.alertsOf(event.incident);
    const flapping = alerts.flatMap(({ notes }) => notes.flapping?.names ?? []);
    const back = event.names.filter((name) => !flapping.includes(name));
    const [first] = alerts;
    if (first === undefined || back.length === 0) return;

    const named = alerts.filter(({ notes }) => notes.names.length > 0);
    for (const { notes } of named) notes.names = notes.names.filter((name) => !back.includes(name));
    const over = named.filter(({ notes, isAccepted }) => isAccepted && notes.names.length === 0);

    const words = easedSentence({ ...event, names: back });
    this.outbox.followUp(first, words);
    this.outbox.endSome(over.slice(0, alerts.length - 1), words);
  }

  /** Says once that an incident may not end unless the user answers. */
  private tellOfWait(incident: Incident, words: Message): void {
    const [first] = this.alertsOf(incident);
    if (first === undefined || first.notes.isWaitTold) return;

    first.notes.isWaitTold = true;
    this.outbox.followUp(first, words);
  }
}

/** The receiver goes on knowing the alert by the id that it was told. */
function moveTo(incident: Incident, entry: Entry): void {
  entry.alert = { ...entry.alert, incidentId: incidentIdOf(entry.alert), incident };
  entry.notes.heldEnd = undefined;
}

function flappingText(names: readonly string[], words: Message): Message {
  const what =
    names.length === 0
      ? msg`This keeps happening.`
      : msg`${listed(names)} ${names.length}{keeps|keep} failing.`;
  return joinMessages([what, words, msg`Further failures of this kind send no alert.`]);
}
