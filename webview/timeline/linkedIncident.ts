/** The incident that a link leads to. Pure. */
import { reachesInto } from "../../engine/incidents/past/journalLog.ts";
import { hasId, type PastIncident } from "../../engine/incidents/past/pastIncidents.ts";
import type { ClusterPast } from "../../engine/incidents/past/readJournal.ts";
import { absencesIn } from "../../engine/incidents/past/swimlanes.ts";
import { isAbout } from "../../engine/incidents/past/trueTimes.ts";

/**
 * Until a failure raises an alert, it is listed on its own, with its time as the id. That link then leads to the
 * incident which has taken the failure over.
 */
export function linkedIncident({ incidents, lanes }: ClusterPast, id: string): PastIncident | undefined {
  const hasTakenOver = (incident: PastIncident): boolean =>
    lanes.some(
      (lane) =>
        isAbout(incident, lane) &&
        absencesIn(lane).some(
          (absence) =>
            `${Math.round(absence.fromMs)}` === id &&
            reachesInto(absence, { fromMs: incident.fromMs, toMs: incident.toMs ?? Infinity }),
        ),
    );
  return incidents.find((each) => hasId(each, id)) ?? incidents.find(hasTakenOver);
}
