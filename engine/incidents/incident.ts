/**
 * The types of an incident and of its events. A report describes one moment; an incident follows one trouble over time,
 * from its first symptom until it has recovered. `track.ts` opens, updates and ends incidents.
 *
 * A "symptom" is what an incident remembers of one problem of a report. For example, "srv-1 of ams is down" and, a
 * minute later, "ams has no leader" are two symptoms of one incident. To "page" is to alert a person, by a webhook or a
 * notification.
 */
import type { Message } from "../base/message.ts";
import type { Problem } from "../view/report/report.ts";
import type { Headcount } from "./missing.ts";
import type { FactReading } from "./recovery.ts";
import type { Symptom, Topic } from "./symptom.ts";

export interface Incident {
  readonly id: string;
  /** Identifies the watched cluster: the `Tracking.watch` under which the incident was opened. */
  readonly watch: string;
  /** The topic of the first symptom. `blind` gives way to the topic of a later symptom that explains the lost source. */
  readonly topic: Topic;
  /** The label of the incident at its worst, such as `Quorum lost in ams`. */
  readonly label: Message;
  readonly startedAtMs: number;
  /** The symptoms that haven't recovered for long enough yet. The incident ends when none is left. */
  readonly symptoms: readonly Tracked[];
  /** For a mass failure of clients: how many had failed at the last page. Twice as many page again. */
  readonly pagedClients?: number | undefined;
  /** The servers that its symptoms have named, until each is back. */
  readonly awaited?: readonly AwaitedServer[] | undefined;
  /** If the incident is about a source that Lanekeeper can't read: the kind of failure, such as `tls` or `timeout`. */
  readonly failure?: string | undefined;
  /**
   * Since when it can't be told whether the incident is over: the report no longer shows it, but the data that would
   * show it isn't being read.
   */
  readonly unreadSinceMs?: number | undefined;
}

export interface AwaitedServer {
  readonly name: string;
  readonly place: string;
  /** Since when it has been seen to work without a break. */
  readonly backSinceMs?: number | undefined;
}

/** A symptom of an open incident, with what is needed to tell when it is over. */
export interface Tracked extends Symptom, Headcount {
  /** What must be read again before the symptom can count as over, such as `["leader", "ams"]`. */
  readonly needs: readonly FactReading[];
  /** Since when the reports have shown without a break that the symptom is gone. */
  readonly goodSinceMs?: number | undefined;
  /** If its servers have vanished: since when the rest has been a full, healthy set without a break. */
  readonly fullSinceMs?: number | undefined;
  /** The symptom was taken over from an earlier process, and this process hasn't seen it yet. */
  readonly isInherited?: boolean;
}

/**
 * - `opened`: a new incident.
 * - `worsened`: a further symptom does new harm, as when a datacenter with a dead server loses its leader.
 * - `changed`: a further symptom that isn't worth another page.
 * - `eased`: some of its servers are back, and others aren't.
 * - `unread`: it can no longer be told whether the incident is over.
 * - `ended`: the incident has recovered, the user has accepted it, or its members are no longer listed.
 */
export type IncidentEvent =
  | {
      readonly kind: "opened" | "worsened" | "changed";
      readonly incident: Incident;
      readonly problem: Problem;
    }
  | { readonly kind: "eased"; readonly incident: Incident; readonly names: readonly string[] }
  | { readonly kind: "unread"; readonly incident: Incident }
  /** `endedAtMs` is when the recovery was first seen. The event comes later, once the recovery has lasted. */
  | {
      readonly kind: "ended";
      readonly incident: Incident;
      readonly endedAtMs: number;
      readonly isAccepted?: boolean;
      /** Its members weren't seen to come back: they were removed, or the product no longer keeps them. */
      readonly isUnlisted?: boolean;
      /** With `isUnlisted`: what runs without them, such as "fra now has 3 servers." */
      readonly remains?: Message | undefined;
    };
