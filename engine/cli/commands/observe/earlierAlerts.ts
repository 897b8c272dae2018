/** The watcher keeps nothing on disk. What it needs after a restart is in the annotation `lanekeeper` of its alerts. */
import * as v from "valibot";
import { subject } from "../../../observe/recording/lineSchemas.ts";
import type { Incident } from "../../../view/incidents/incident.ts";
import { FACTS } from "../../../view/incidents/recovery.ts";
import { ANY_KIND, TOPICS } from "../../../view/incidents/symptom.ts";
import { ALERT_NAMES, type Alarm } from "./alarmFormats.ts";

export interface EarlierAlert extends Alarm {
  readonly incident: Incident;
}

const texts = v.array(v.string());

const symptom = v.object({
  topic: v.picklist(TOPICS),
  kind: v.string(),
  subject,
  names: texts,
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
});

/** Source: Alertmanager's api/v2/openapi.yaml, gettableAlert. An alert with other labels is Prometheus's. */
const alert = v.object({
  labels: v.strictObject({
    alertname: v.picklist(Object.values(ALERT_NAMES)),
    severity: v.string(),
    pool: v.string(),
    finding: v.string(),
  }),
  annotations: v.object({
    summary: v.string(),
    lanekeeper: v.optional(v.pipe(v.string(), v.parseJson(), stored)),
  }),
  startsAt: v.pipe(v.string(), v.transform(Date.parse), v.finite()),
});

/** Lanekeeper's alerts among Alertmanager's. Those of a newer release are left alone. */
export function parseEarlierAlerts(answer: unknown): EarlierAlert[] {
  return (Array.isArray(answer) ? answer : []).flatMap((each) => {
    const parsed = v.safeParse(alert, each);
    if (!parsed.success) return [];

    const { labels, annotations, startsAt } = parsed.output;
    return {
      labels,
      pool: labels.pool,
      text: annotations.summary,
      finding: undefined,
      incident: annotations.lanekeeper ?? withoutSubject(parsed.output),
      startsAtMs: startsAt,
      endsAtMs: 0,
    };
  });
}

/** Release 0.1 didn't say what an alert is about. */
function withoutSubject({ labels, startsAt }: v.InferOutput<typeof alert>): Incident {
  const { pool, finding, alertname } = labels;
  const topic = alertname === ALERT_NAMES.merge ? "merge" : "members";
  const anywhere = { kind: "datacenter", name: "" } as const;
  return {
    id: `${pool} ${finding}`,
    watch: pool,
    topic,
    label: finding,
    startedAtMs: startsAt,
    symptoms: [{ topic, kind: ANY_KIND, subject: anywhere, names: [], harms: [], needs: [] }],
  };
}
