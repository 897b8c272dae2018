/** Which merges and outages may interrupt the user. No VS Code here. */
import { clockText, memberRow, type MemberId, type PoolView } from "../engine/index.ts";
import { titleOf } from "../engine/view/findingKinds.ts";
import { isCompared, placesOf } from "../engine/view/report/places.ts";
import type { Problem, Report } from "../engine/view/report/report.ts";
import { t } from "../webview/l10n.ts";

/** An outage that returns within this time is still the same one, ms. */
const SAME_OUTAGE_MS = 120_000;

/** One alarm for a datacenter's outage, however its findings change while it lasts. */
export class Outages {
  private readonly seenAtMs = new Map<string, number>();

  newIn(clusterId: string, { problems }: Report, nowMs: number): Problem[] {
    for (const [key, atMs] of this.seenAtMs) if (nowMs - atMs > SAME_OUTAGE_MS) this.seenAtMs.delete(key);
    const newOutages: Problem[] = [];
    for (const outage of problems.filter(({ tone }) => tone === "outage")) {
      const key = [clusterId, ...[...placesOf(outage.subject)].sort()].join("\n");
      if (!this.seenAtMs.has(key)) newOutages.push(outage);
      this.seenAtMs.set(key, nowMs);
    }
    return newOutages;
  }
}

/** A notification can't be updated or withdrawn, so this has no counts. */
export function outageText(
  { subject, finding, live, label }: Problem,
  clusterName: string,
  nowMs: number,
): string {
  const time = clockText(live?.finding.sinceMs ?? nowMs);
  const what = finding === undefined ? label : titleOf(finding.kind);
  return subject.kind === "link"
    ? t`Outage between ${subject.between[0]} and ${subject.between[1]}, seen at ${time}: ${what}.`
    : t`Outage in ${placesOf(subject).join(", ") || clusterName}, seen at ${time}: ${what}.`;
}

/** The merges that interrupt the user: those that are certain or likely, and not over. */
export function urgentMerges({ problems }: Report): Problem[] {
  return problems.filter(({ kind, finding }) => kind === "merge" && finding?.certainty !== "possible");
}

/** One alarm for a merge, however many pools, clusters and findings show it. */
export class Merges {
  private readonly findings = new Set<string>();
  /** The agents of the pools whose merge was announced. A finding that names one of them is about that merge. */
  private readonly agents = new Set<string>();

  /** Whether `takeNew` has a finding to look at. */
  hasUnseen(reports: readonly Report[]): boolean {
    const merges = reports.flatMap(urgentMerges);
    if (merges.length === 0) this.agents.clear();
    return merges.some((merge) => !this.findings.has(keyOf(merge)));
  }

  takeNew(reports: readonly Report[]): Problem[] {
    // A merge that names its members has more to offer.
    const hasMembers = ({ live }: Problem): number => Math.sign(live?.finding.members.length ?? 0);
    const news: Problem[] = [];
    for (const merge of reports.flatMap(urgentMerges).sort((a, b) => hasMembers(b) - hasMembers(a))) {
      const isKnown = this.findings.has(keyOf(merge)) || this.namesKnownAgent(merge);
      this.findings.add(keyOf(merge));
      if (isKnown) continue;

      news.push(merge);
      if (merge.live !== undefined) for (const agent of agentsOf(merge.live.view)) this.agents.add(agent);
    }
    return news;
  }

  private namesKnownAgent({ live }: Problem): boolean {
    if (live === undefined) return false;
    const { view, finding } = live;
    const named = isCompared(live) ? agentsOf(view) : finding.members.map((id) => identity(view, id));
    return named.some((agent) => this.agents.has(agent));
  }
}

export function keyOf({ live, subject }: Problem): string {
  if (live === undefined) return JSON.stringify(subject);
  return isCompared(live) ? live.finding.id : `${live.view.info.id}\n${live.finding.id}`;
}

function agentsOf(view: PoolView): string[] {
  return Array.from({ length: view.count }, (_, id) => identity(view, id));
}

/** A server has another name and port in the WAN pool, but the same node id. */
function identity(view: PoolView, id: MemberId): string {
  const { name, address, tags } = memberRow(view, id);
  return tags["id"] ?? `${name} ${address}`;
}
