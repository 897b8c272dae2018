/** One trouble, from its first symptom until it has recovered, and the events that tell of it. */
import type { Message } from "../base/message.ts";
import type { Problem } from "../view/report/report.ts";
import type { Headcount } from "./missing.ts";
import type { FactReading } from "./recovery.ts";
import type { Symptom, Topic } from "./symptom.ts";

export interface Incident {
  readonly id: string;
  /** The `Tracking.watch` that opened it. */
  readonly watch: string;
  /** That of its first symptom. */
  readonly topic: Topic;
  /** The worst that it has been, such as `Quorum lost in ams`. */
  readonly label: Message;
  readonly startedAtMs: number;
  /** It ends with the last of them. */
  readonly symptoms: readonly Tracked[];
  /** How many clients its wave had at the last page. */
  readonly pagedClients?: number | undefined;
  /** For a lost source, the kind of its failure. */
  readonly failure?: string | undefined;
  /** Set while nothing shows it, but what would isn't read. */
  readonly unreadSinceMs?: number | undefined;
}

export interface Tracked extends Symptom, Headcount {
  readonly needs: readonly FactReading[];
  readonly goodSinceMs?: number | undefined;
  /** An earlier process saw it, and this one hasn't yet. */
  readonly isInherited?: boolean;
}

export type IncidentEvent =
  | {
      readonly kind: "opened" | "worsened" | "changed";
      readonly incident: Incident;
      readonly problem: Problem;
    }
  | { readonly kind: "unread"; readonly incident: Incident }
  /** `endedAtMs` is when it was first read as good. */
  | {
      readonly kind: "ended";
      readonly incident: Incident;
      readonly endedAtMs: number;
      readonly isAccepted?: boolean;
      /** Its members weren't seen to come back: they were removed, or the product no longer keeps them. */
      readonly isUnlisted?: boolean;
    };
