/** Builds the report of a pool's last merge from its history: a summary and a chart. */
import { literal, paragraph, subtitle } from "../../base/document.ts";
import { msg, t } from "../../base/message.ts";
import { utcText } from "../../base/time.ts";
import { makeReport } from "../../judge/makeReport.ts";
import { applyDelta } from "../../view/pool/delta.ts";
import {
  countAlive,
  firstContact,
  incidentSummary,
  type MergeHistory,
  type Response,
} from "../../view/separation/mergeSummary.ts";
import { mergesIn } from "../../view/report/report.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import type { RecordedUpdate, UpdateSink } from "./updateSink.ts";

/** A merge within this time of the last one, ms, belongs to the same incident. */
const RELAPSE_MS = 3_600_000;
const PICTURE = "members.svg";
const PLOT = { left: 56, right: 624, top: 40, bottom: 150 };

/** How many members of the other side were alive from then on. */
interface Level {
  readonly atMs: number;
  readonly alive: number;
}

export class IncidentReport implements UpdateSink {
  /** Undefined while no merge was seen. */
  incident: MergeHistory | undefined;
  private view: PoolView | undefined;
  private levels: Level[] = [];
  private mergedAtMs = -Infinity;

  /** `fromMs`: when observing began. */
  constructor(private readonly fromMs: number) {}

  handle(entry: RecordedUpdate): void {
    if (entry.kind === "view") this.see(entry.view);
    else if (entry.kind === "delta" && this.view !== undefined) this.see(applyDelta(this.view, entry.delta));
  }

  /** The files of the report, the summary first. `recording` is the name of the recording next to them. */
  files(response: Response, recording: string): { readonly name: string; readonly text: string }[] {
    const { incident, levels } = this;
    if (incident === undefined) return [];
    const page = incidentSummary(incident, response, [
      subtitle(t`History`),
      paragraph(literal(msg`![Members of the other side that were alive in this pool](${PICTURE})`)),
      paragraph(literal(msg`In VS Code with Lanekeeper, [the recording](${recording}) opens at the peak.`)),
    ]);
    return [
      { name: "incident.md", text: page },
      { name: PICTURE, text: picture(levels, incident.last.atMs) },
    ];
  }

  private see(view: PoolView): void {
    const { fromMs } = this;
    const isFirst = this.view === undefined;
    this.view = view;
    const { atMs } = view;

    const merges = mergesIn(makeReport({ cluster: new WholeCluster({ view }) }));
    const lasting = merges.filter(({ kind }) => kind !== "pastMerge").map(({ live }) => live?.finding);
    const merge = view.findings.find((each) => lasting.includes(each));
    const finding = merge ?? merges[0]?.live?.finding;
    const alive = finding === undefined ? 0 : countAlive(view, finding);
    const last = { atMs, alive, merge };

    const wasMerged = this.incident?.last.merge !== undefined;
    const isNewIncident = merge !== undefined && !wasMerged && atMs - this.mergedAtMs > RELAPSE_MS;
    if (merge !== undefined || wasMerged) this.mergedAtMs = atMs;

    if (this.incident !== undefined && !isNewIncident) {
      const isPeak = finding !== undefined && alive > countAlive(this.incident.view, this.incident.finding);
      // The pool's clock identifies the joining member only some time after the others have appeared.
      const { contact: known } = this.incident;
      const hasMergeChanged = merge !== undefined && merge !== this.incident.last.merge;
      const later = hasMergeChanged ? firstContact(view, merge, fromMs) : undefined;
      const contact = known === undefined ? later : { ...known, through: known.through ?? later?.through };

      this.incident = { ...this.incident, ...(isPeak ? { view, finding } : {}), contact, last };
      if (alive !== this.levels.at(-1)?.alive) this.levels.push({ atMs, alive });
    } else if (finding !== undefined) {
      // The history may begin long after observing did.
      const noticedMs = isFirst ? Math.max(fromMs, finding.sinceMs) : atMs;
      this.incident = {
        view,
        finding,
        fromMs,
        noticedMs,
        contact: firstContact(view, finding, fromMs),
        last,
      };
      this.levels = [last];
    }
  }
}

/** An SVG chart without names and with its own background, so that it can be pasted anywhere. */
function picture(levels: readonly Level[], toMs: number): string {
  const { left, right, top, bottom } = PLOT;
  const fromMs = levels[0]?.atMs ?? toMs;
  const peak = levels.reduce((most, { alive }) => Math.max(most, alive), 1);
  const x = (atMs: number): number =>
    Math.round(left + ((right - left) * (atMs - fromMs)) / Math.max(1, toMs - fromMs));
  const y = (alive: number): number => Math.round(bottom - ((bottom - top) * alive) / peak);
  const steps = levels.map(({ atMs, alive }) => `H${x(atMs)}V${y(alive)}`).join("");
  return `<svg xmlns="http://www.w3.org/2000/svg" width="640" height="180" viewBox="0 0 640 180" font-family="sans-serif" font-size="12">
<rect width="640" height="180" fill="#fff"/>
<text x="${left}" y="22" font-weight="bold">Members of the other side that were alive in this pool</text>
<path d="M${left} ${bottom}${steps}H${right}V${bottom}Z" fill="#fde3c8" stroke="#b35900"/>
<text x="${left - 8}" y="${top + 4}" text-anchor="end">${peak}</text>
<text x="${left - 8}" y="${bottom + 4}" text-anchor="end">0</text>
<text x="${left}" y="${bottom + 18}">${utcText(fromMs)}</text>
<text x="${right}" y="${bottom + 18}" text-anchor="end">${utcText(toMs)}</text>
</svg>
`;
}
