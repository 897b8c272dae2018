/**
 * What the user can say about a cluster: that an absence is known, that two groups are one pool, that
 * both sides of a merge are clean, or that a new ID is right.
 */
import type { ClusterId } from "../../view/pool/clusterIds.ts";
import { conditionText, type Condition } from "../../view/report/background.ts";
import type { FindingRow } from "../../view/pool/poolView.ts";
import type { Report } from "../../view/report/report.ts";
import { mayBeOnePool, meantFor, type MeantPool } from "../../view/separation/declaredPools.ts";
import { mayBeClean } from "../../view/separation/knownMerge.ts";
import { isMerge } from "../../view/kinds/findingKinds.ts";

/**
 * "They are one pool" has three kinds, because it answers three different findings: a doubt (`meant`), a remembered merge
 * (`merge`), and members that were another cluster's (`change`). The kinds and their fields are a stored format.
 */
export type Choice =
  | { readonly kind: "condition"; readonly condition: Condition }
  /** The groups of a doubtful merge, or of a question, are one pool. */
  | { readonly kind: "meant"; readonly meant: MeantPool }
  /** Of the remembered merge that began at this time: its sides are clean, or else they are one pool. */
  | { readonly kind: "merge"; readonly sinceMs: number; readonly isClean: boolean }
  /** Members of another cluster belong here, or a new ID is right. */
  | { readonly kind: "change"; readonly change: string; readonly isNewId: boolean }
  /** The cluster ID with this prefix is right, whether or not a watcher has seen it. */
  | { readonly kind: "newId"; readonly id: string };

export type Decision = Choice & {
  /** The id of the pool that it is about. If absent, it is about all pools of its store. */
  readonly pool?: string;
  /** It holds only while the cluster has this ID. */
  readonly clusterId?: ClusterId;
  readonly by?: string;
  readonly why?: string;
  readonly atMs: number;
  readonly untilMs?: number;
};

/** What `lanekeeper accept` calls the choices that aren't conditions. */
export const DECISION_WORDS = { onePool: "one-pool", bothClean: "both-clean", newId: "new-id" } as const;

export function acceptArgument(choice: Choice): string {
  if (choice.kind === "condition") return conditionText(choice.condition);
  if (choice.kind === "newId") return `${DECISION_WORDS.newId}=${choice.id}`;
  if (choice.kind === "merge" && choice.isClean) return DECISION_WORDS.bothClean;
  return choice.kind === "change" && choice.isNewId ? DECISION_WORDS.newId : DECISION_WORDS.onePool;
}

/** Two decisions with the same key are about the same thing, so the later replaces the earlier. It is a key that nobody reads, so it stays English. */
export function decisionKey(choice: Choice): string {
  if (choice.kind === "meant") return `meant ${choice.meant.finding}`;
  if (choice.kind === "merge") return `merge ${choice.sinceMs}`;
  if (choice.kind === "change") return `change ${choice.change}`;
  if (choice.kind === "newId") return acceptArgument(choice);
  // There is only one limit for leftovers.
  return choice.condition.kind === "leftovers" ? "leftovers" : `condition ${acceptArgument(choice)}`;
}

/** What the user could say to the merges, questions and changed IDs in this report. */
export function choicesIn(report: Report): Choice[] {
  const findings = report.problems.flatMap(({ live }) => live?.finding ?? []);
  const meant = (report.whole?.pools ?? []).flatMap(({ view }) =>
    [...view.findings, view.census?.question ?? []].flat().flatMap(({ id }) => meantFor(view, id) ?? []),
  );
  const merges = [...report.problems, ...report.notes].flatMap(({ merge, live }) => {
    if (merge === undefined) return [];
    const isClean = mayBeClean(merge.separation);
    return isClean || live === undefined || mayBeIntended(live.finding)
      ? { sinceMs: merge.sinceMs, isClean }
      : [];
  });

  return [
    ...meant.map((each) => ({ kind: "meant", meant: each }) as const),
    ...merges.map((each) => ({ kind: "merge", ...each }) as const),
    ...findings.flatMap((finding) =>
      finding.change === undefined
        ? []
        : ({ kind: "change", change: finding.change, isNewId: !isMerge(finding) } as const),
    ),
  ];
}

function mayBeIntended(finding: FindingRow): boolean {
  return finding.certainty === "possible" || finding.change !== undefined || mayBeOnePool(finding);
}
