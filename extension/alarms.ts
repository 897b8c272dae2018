/** Which merges and outages may interrupt the user. No VS Code here. */
import {
  findingsOf,
  memberRow,
  outagesOf,
  type FindingRow,
  type MemberId,
  type Outage,
  type PoolView,
  type WholeCluster,
} from "../engine/index.ts";
import type { JudgedPool } from "../engine/view/clusterVerdict.ts";

/** An outage that returns within this time is still the same one, ms. */
const SAME_OUTAGE_MS = 120_000;

/** One alarm for a datacenter's outage, however its findings change while it lasts. */
export class Outages {
  private readonly seenAtMs = new Map<string, number>();

  newIn({ own, verdict }: WholeCluster, nowMs: number): Outage[] {
    for (const [key, atMs] of this.seenAtMs) if (nowMs - atMs > SAME_OUTAGE_MS) this.seenAtMs.delete(key);
    const newOutages: Outage[] = [];
    for (const outage of outagesOf(verdict)) {
      const key = `${own.info.id}\n${outage.place}`;
      if (!this.seenAtMs.has(key)) newOutages.push(outage);
      this.seenAtMs.set(key, nowMs);
    }
    return newOutages;
  }
}

/** The merges that interrupt the user: those that are certain or likely, and not over. */
export function urgentMerges({ verdict }: Pick<JudgedPool, "verdict">): readonly FindingRow[] {
  return findingsOf(verdict, "merge").filter(({ certainty }) => certainty !== "possible");
}

export interface Merge {
  readonly view: PoolView;
  readonly finding: FindingRow;
}

/** One alarm for a merge, however many pools, clusters and findings show it. */
export class Merges {
  private readonly findings = new Set<string>();
  /** The agents of the pools whose merge was announced. A finding that names one of them is about that merge. */
  private readonly agents = new Set<string>();

  /** Whether `takeNew` has a finding to look at. */
  hasUnseen(clusters: readonly WholeCluster[]): boolean {
    const merges = clusters.flatMap(mergesIn);
    if (merges.length === 0) this.agents.clear();
    return merges.some((merge) => !this.findings.has(keyOf(merge)));
  }

  takeNew(clusters: readonly WholeCluster[]): Merge[] {
    const news: Merge[] = [];
    for (const merge of clusters.flatMap(mergesIn)) {
      const { view, finding } = merge;
      const isKnown =
        this.findings.has(keyOf(merge)) || finding.members.some((id) => this.agents.has(identity(view, id)));
      this.findings.add(keyOf(merge));
      if (isKnown) continue;

      news.push(merge);
      for (let id = 0; id < view.count; id += 1) this.agents.add(identity(view, id));
    }
    return news;
  }
}

function mergesIn(whole: WholeCluster): Merge[] {
  const urgent = urgentMerges(whole);
  return whole.view.findings
    .map((shown) => whole.sourceOf(shown))
    .filter(({ finding }) => urgent.includes(finding));
}

export function keyOf({ view, finding }: Merge): string {
  return `${view.info.id}\n${finding.id}`;
}

/** A server has another name and port in the WAN pool, but the same node id. */
function identity(view: PoolView, id: MemberId): string {
  const { name, address, tags } = memberRow(view, id);
  return tags["id"] ?? `${name} ${address}`;
}
