/**
 * The types of an incident and of its events. Lanekeeper keeps making health reports of a cluster, and each lists the
 * problems of one moment. An incident follows one trouble across those reports until it has recovered, so that a person
 * is alerted once, and not with every report. `track.ts` opens, updates and ends incidents.
 *
 * Each problem that an incident remembers is a "symptom". For example, "srv-1 of the datacenter ams is down" and, a
 * minute later, "ams has no leader" are two symptoms of one incident.
 *
 * A problem can vanish from the reports just because Lanekeeper has lost the pool or API that showed it. That isn't a
 * recovery: the incident stays open, and is called "unread" until that data can be read again.
 */
import type { Message } from "../base/message.ts";
import type { Problem } from "../view/report/report.ts";
import type { ClientCount, SeenRemovals } from "./missing.ts";
import { isProblemKind, type ProblemKind } from "../view/kinds/problemKinds.ts";
import type { FactReading } from "./recovery.ts";
import type { Symptom, Topic } from "./symptom.ts";

export interface Incident {
  readonly id: string;
  /** The id of the monitored cluster that the incident belongs to. It stays the same when Lanekeeper restarts. */
  readonly watch: string;
  /**
   * The incident's category, such as `servers` or `members`, taken from its first symptom. The category `blind` means
   * that a pool or an API has stopped answering Lanekeeper. If the cause is found later, such as a dead server, the
   * incident takes the category of that cause.
   */
  readonly topic: Topic;
  /** A short description of the incident at its worst, such as `Quorum lost in ams`. */
  readonly label: Message;
  /** The label that it had as an outage, once a lesser one has replaced that. Its end repeats this one. */
  readonly outageLabel?: Message | undefined;
  /** `label` is that of an outage which has been repaired, while lesser symptoms go on. */
  readonly isOutageOver?: boolean;
  readonly startedAtMs: number;
  /** The symptoms that haven't recovered for long enough yet. The incident ends when none is left. */
  readonly symptoms: readonly Tracked[];
  /** For a mass failure of clients: how many had failed at the last alert. If that number doubles, we alert again. */
  readonly pagedClients?: number | undefined;
  /** The servers that were in trouble during this incident, and whose return hasn't been announced yet. */
  readonly awaited?: readonly AwaitedServer[] | undefined;
  /** If the incident is that Lanekeeper can't read a pool or an API: the kind of error, such as `tls` or `timeout`. */
  readonly failure?: string | undefined;
  /** Since when the incident is unread (see above). Undefined while we can tell whether it goes on. */
  readonly unreadSinceMs?: number | undefined;
}

export interface AwaitedServer {
  readonly name: string;
  /** The server's datacenter. */
  readonly place: string;
  /** Since when it has been seen to work without a break. */
  readonly backSinceMs?: number | undefined;
}

/** A symptom of an open incident, with what is needed to tell when it is over. */
export interface Tracked extends Symptom, ClientCount, SeenRemovals {
  /**
   * The data that Lanekeeper must be able to read before the symptom can count as over. For example, `["leader",
   * "ams"]` means that a server of ams must say who leads.
   */
  readonly needs: readonly FactReading[];
  /** Since when the reports have shown without a break that the symptom is gone. */
  readonly goodSinceMs?: number | undefined;
  /** The symptom was restored from an earlier run of Lanekeeper, and no report of this run has shown it yet. */
  readonly isInherited?: boolean;
}

/**
 * A change to an incident, from which alerts and notifications are made.
 * - `opened`: a new incident.
 * - `worsened`: a further symptom makes it worse, as when a datacenter with a dead server loses its leader.
 * - `changed`: a further symptom that isn't worth another alert.
 * - `eased`: the servers in `names` are back or retired, but others aren't.
 * - `unread`: we can no longer tell whether the incident is over.
 * - `ended`: the incident has recovered, or it ends without a recovery (`isAccepted`, `isUnlisted`).
 */
export type IncidentEvent =
  | {
      readonly kind: "opened" | "worsened" | "changed";
      readonly incident: Incident;
      readonly problem: Problem;
    }
  | {
      readonly kind: "eased";
      readonly incident: Incident;
      readonly names: readonly string[];
      /** Those of `names` that were replaced or removed. */
      readonly retired?: readonly string[];
    }
  | { readonly kind: "unread"; readonly incident: Incident }
  /** `endedAtMs` is when the recovery was first seen. The event comes later, once the recovery has lasted. */
  | {
      readonly kind: "ended";
      readonly incident: Incident;
      readonly endedAtMs: number;
      /** The user has said that the trouble is known and needs no alert, as with `--accept web-7`. */
      readonly isAccepted?: boolean;
      /** The label of the accepted problem that is left. The incident's own may be that of an outage which is repaired. */
      readonly accepted?: Message | undefined;
      /**
       * The failed members never came back, but are no longer in the member lists: they were removed, or have expired.
       */
      readonly isUnlisted?: boolean;
      /** With `isUnlisted`: a sentence about what is left, such as "fra now has 3 servers." */
      readonly remains?: Message | undefined;
      /** After an outage: the servers that are back. Its label names none, although the first alert may have. */
      readonly back?: readonly string[];
    };

type StoredSymptom = Omit<Tracked, "kind"> & { readonly kind: string };

/** Gives the symptoms of a stored incident the kinds of this release. */
export function withMigratedKinds(
  stored: Omit<Incident, "symptoms"> & { readonly symptoms: readonly StoredSymptom[] },
): Incident {
  return { ...stored, symptoms: stored.symptoms.map((each) => ({ ...each, kind: migratedKind(each) })) };
}

/** Up to 0.5.0, `peering` and `problem` stood for several kinds. A later release may have kinds that this one lacks. */
function migratedKind({ kind, names }: StoredSymptom): ProblemKind {
  if (kind === "peering") return "peeringFails";
  if (kind === "problem") return names.length > 0 ? "peerMissing" : "noServer";
  return isProblemKind(kind) ? kind : "unknownFinding";
}
