/** The journal of a made-up week of two datacenters, which ends in an outage that is over. */
import type { IncidentEntry, JournalEntry } from "../../../engine/incidents/journal.ts";
import type { JournalLog } from "../../../engine/incidents/past/journalLog.ts";
import { eventsOf, reportedBy } from "../../engine/view/toldEvents.ts";
import { poolOf } from "../overview/scenes.ts";
import { SAMPLE_MS } from "../samplePool.ts";

const DAY_S = 86_400;

export function sampleWeek(nowMs: number): JournalLog {
  const at = (seconds: number): number => nowMs + 1_000 * seconds;
  const incident = (
    id: string,
    fromS: number,
    toS: number,
    label: string,
    more: Partial<IncidentEntry>,
  ): IncidentEntry => ({
    ...{
      kind: "incident",
      incident: `prod ${id}`,
      isOutage: false,
      state: "over",
      label,
      sentence: `${label}.`,
    },
    ...{ fromMs: at(fromS), concludedAtMs: at(fromS + 14), toMs: at(toS), datacenters: ["ams"], ...more },
  });
  const alert = (id: string, atS: number, label: string): JournalEntry => ({
    ...{ kind: "delivered", incident: `prod ${id}`, fromMs: at(atS), receiver: "Slack", label },
  });
  const pauses = [-30_000, -29_400, -28_800, -28_200].map(
    (atS) => `${atS} web-17 Suspected fra-s1, ${atS + 5} web-17 Failed, ${atS + 40} web-17 Joined`,
  );
  const refuted = [5, 4, 3, 2].map(
    (days) => `${-days * DAY_S} web-17 Suspected fra-s2, ${2 - days * DAY_S} web-17 Refuted`,
  );
  const events = reportedBy(
    [
      poolOf("lan", { fra: "fra-s1 fra-s2 web-17 db-3" }),
      eventsOf([...refuted, "-200000 db-3 Failed, -190000 db-3 Joined", ...pauses].join(", ")),
    ],
    [
      poolOf("lan", { ams: "ams-s1 ams-s2 ams-s3" }),
      eventsOf(
        "-700 ams-s2 Suspected ams-s1, -696 ams-s2 Failed, -640 ams-s3 Suspected ams-s1, -635 ams-s3 Failed, -370 ams-s2 Joined, -240 ams-s3 Joined",
      ),
    ],
  );
  return {
    fromMs: at(-8 * DAY_S),
    readAtMs: nowMs,
    datacenters: ["ams", "fra"],
    open: [],
    events: events.map((event) => ({ ...event, atMs: event.atMs - SAMPLE_MS + nowMs })),
    entries: [
      { kind: "unwatched", fromMs: at(-4.5 * DAY_S), toMs: at(-4.4 * DAY_S) },
      incident("1", -30_000, -28_160, "Slow member: web-17", {
        members: ["web-17"],
        severity: "warning",
        datacenters: ["fra"],
        failures: 4,
      }),
      alert("1", -28_790, "An alert was delivered to Slack"),
      incident("2", -700, -240, "Server down: ams-s2", { members: ["ams-s2", "ams-s3"], failures: 2 }),
      incident("2", -640, -365, "Quorum lost in ams", { members: ["ams-s2", "ams-s3"], isOutage: true }),
      alert("2", -684, "An alert was delivered to Slack"),
      { kind: "leader", fromMs: at(-365), label: "ams-s1 became the leader of ams" },
    ],
  };
}
