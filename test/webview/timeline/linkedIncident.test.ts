import { expect, it } from "vitest";
import type { IncidentEntry } from "../../../engine/incidents/journal.ts";
import { readJournal } from "../../../engine/incidents/past/readJournal.ts";
import { linkedIncident } from "../../../webview/timeline/linkedIncident.ts";
import { eventsOf, logWith, reportedBy } from "../../engine/view/toldEvents.ts";
import { poolOf } from "../overview/scenes.ts";
import { SAMPLE_MS } from "../samplePool.ts";

function down(member: string): IncidentEntry {
  const words = { label: `Server down: ${member}`, sentence: "", members: [member] };
  const time = { state: "lasting", fromMs: SAMPLE_MS - 55_000 } as const;
  return { kind: "incident", incident: `fra ${member}-0`, isOutage: false, ...words, ...time };
}

it("keeps the link to a failure working once that has raised an alert", () => {
  const log = logWith(reportedBy([poolOf("lan", { fra: "s1 s2 s3" }), eventsOf("-60 s2 Failed")]));
  const pastWith = (...open: IncidentEntry[]) =>
    readJournal({ ...log, open }, { fromMs: SAMPLE_MS - 900_000, toMs: SAMPLE_MS });
  const link = pastWith().incidents[0]?.id ?? "";
  const later = pastWith(down("s1"), down("s2"));

  expect([link, "s1-0", "17"].map((id) => linkedIncident(later, id)?.id)).toEqual([
    "s2-0",
    "s1-0",
    undefined,
  ]);
});
