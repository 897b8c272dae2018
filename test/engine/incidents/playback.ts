/** Plays reports to the tracker, on a clock of its own. */
import type { IncidentEvent } from "../../../engine/incidents/incident.ts";
import { startTracking, track } from "../../../engine/incidents/track.ts";
import type { Report } from "../../../engine/view/report/report.ts";

export class Playback {
  tracking = startTracking("watch");
  nowMs = 0;

  /** Shows the report once a second, and returns what happened. */
  see(report: Report, seconds: number): IncidentEvent[] {
    return Array.from({ length: seconds }).flatMap(() => {
      const { tracking, events } = track(this.tracking, report, this.nowMs);
      this.tracking = tracking;
      this.nowMs += 1_000;
      return events;
    });
  }
}
