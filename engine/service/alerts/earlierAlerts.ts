/** A watcher that has lost its state folder finds its incidents in the annotation `watcher_state` of its alerts. */
import * as v from "valibot";
import { asList } from "../../base/foreignJson.ts";
import { subject } from "../../observe/recording/lineSchemas.ts";
import { withMigratedKinds, type Incident } from "../../incidents/incident.ts";
import { FACTS } from "../../incidents/recovery.ts";
import { TOPICS } from "../../incidents/symptom.ts";
import { ALERT_NAMES, type Alert } from "./alert.ts";
import type { AlertOwner } from "./clusterLabel.ts";

export interface EarlierAlert extends Alert {
  readonly incident: Incident;
  readonly owner: AlertOwner;
}

const texts = v.array(v.string());

const symptom = v.object({
  topic: v.picklist(TOPICS),
  kind: v.string(),
  subject,
  names: texts,
  sampleOf: v.optional(v.number()),
  clients: v.optional(v.number()),
  harms: texts,
  needs: v.array(v.tuple([v.picklist(FACTS), v.string()])),
});

const stored = v.object({
  version: v.literal(1),
  id: v.string(),
  watch: v.string(),
  topic: v.picklist(TOPICS),
  label: v.string(),
  startedAtMs: v.number(),
  pagedClients: v.optional(v.number()),
  symptoms: v.pipe(v.array(symptom), v.nonEmpty()),
  owner: v.object({ label: v.string(), ofMesh: v.optional(v.string()), marks: texts }),
});

const state = v.pipe(v.string(), v.parseJson(), stored);

/** Source: Alertmanager's api/v2/openapi.yaml, gettableAlert. */
const alert = v.object({
  // An alert with labels that we never set is Prometheus's.
  labels: v.strictObject({
    alertname: v.picklist(Object.values(ALERT_NAMES)),
    severity: v.string(),
    cluster: v.string(),
    pool: v.string(),
    // Absent up to 0.6.0.
    kind: v.exactOptional(v.string()),
    finding: v.string(),
  }),
  annotations: v.union([
    v.object({ summary: v.string(), watcher_state: state }),
    // Release 0.3.
    v.object({ summary: v.string(), lanekeeper: state }),
  ]),
  startsAt: v.pipe(v.string(), v.transform(Date.parse), v.finite()),
});

/** The alerts among Alertmanager's that a watcher can take over. Those of a newer release are left alone. */
export function parseEarlierAlerts(answer: unknown): EarlierAlert[] {
  return (asList(answer) ?? []).flatMap((each) => {
    const parsed = v.safeParse(alert, each);
    if (!parsed.success) return [];

    const { labels, annotations, startsAt } = parsed.output;
    const { owner, ...incident } =
      "watcher_state" in annotations ? annotations.watcher_state : annotations.lanekeeper;
    return {
      labels,
      owner,
      pool: labels.pool,
      text: annotations.summary,
      finding: undefined,
      incident: withMigratedKinds(incident),
      startsAtMs: startsAt,
      endsAtMs: 0,
    };
  });
}
