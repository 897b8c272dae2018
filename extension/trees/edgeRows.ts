/** Rows of the *Pools* tree for findings and for edges between datacenters. No VS Code here. */
import {
  addressOf,
  isRingView,
  memberName,
  mergeStart,
  momentText,
  type EdgeRow,
  type FindingRow,
  type PoolView,
} from "../../engine/index.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { CERTAINTY_LABELS, countText, datacenterText, toBeCertainText } from "../../webview/words.ts";
import type { TreeRow } from "./treeRow.ts";
import { isAboutHealth } from "../../engine/view/health.ts";
import { toPublicKind } from "../../engine/view/publicNames.ts";

/** At most this many findings are listed; the dashboard has all of them. */
export const FINDING_ROWS_MAX = 5;

export function findingItem(poolId: string, view: PoolView, finding: FindingRow): TreeRow {
  const { sentence, certainty, kind, evidence, firstStep } = finding;
  const sure = CERTAINTY_LABELS[certainty];
  return {
    id: `${poolId}/finding/${encodeURIComponent(finding.id)}`,
    label: textOf(sentence),
    description: sure,
    icon: certainty === "certain" && !isAboutHealth(finding) ? "merge" : "finding",
    contextValue: `finding.${toPublicKind(kind)}`,
    poolId,
    page: "overview",
    tooltip: plain(
      [
        `${textOf(sentence)} (${sure})`,
        ...evidence.map((line) => `· ${textOf(line)}`),
        toBeCertainText(view, finding),
        firstStep === "" ? "" : t`First step: ${firstStep}`,
      ]
        .filter((line) => line !== "")
        .join("\n"),
    ),
    ariaLabel: plain(t`Finding, ${sure}: ${sentence} First step: ${firstStep}`),
  };
}

/** Without backticks: a tree shows no Markdown. */
function plain(text: string): string {
  return text.replaceAll("`", "");
}

/** The row above the edges; undefined if there are none. */
export function edgesGroup(poolId: string, { edges }: PoolView): TreeRow | undefined {
  if (edges.length === 0) return undefined;
  const unexpected = edges.filter(({ expected }) => !expected).length;
  const description = [
    ...(unexpected === edges.length ? [] : [`${edges.length}`]),
    ...(unexpected === 0 ? [] : [t`${unexpected} unexpected`]),
  ].join(", ");
  return {
    id: `${poolId}/edges`,
    label: t`Links between datacenters`,
    description,
    icon: unexpected === 0 ? "edge" : "merge",
    contextValue: "edges",
    expansion: unexpected === 0 ? "collapsed" : "expanded",
    poolId,
    ariaLabel: t`Links between datacenters, ${description}`,
  };
}

/** Unexpected edges come first. */
export function edgeItems(poolId: string, view: PoolView): TreeRow[] {
  const sorted = [...view.edges].sort((a, b) => Number(a.expected) - Number(b.expected));
  return sorted.map((edge) => edgeItem(poolId, view, edge));
}

function edgeItem(poolId: string, view: PoolView, edge: EdgeRow): TreeRow {
  const { from, to, poolType, members, firstSeenMs, expected } = edge;
  const label = `${datacenterText(from)} ↔ ${datacenterText(to)}`;
  const count = countText(members.length, "member");
  const size = `${count} · ${poolType.toUpperCase()}`;
  const start = mergeStart(view, edge);
  const since =
    start === undefined
      ? t`since before ${momentText(firstSeenMs, view.atMs)}`
      : t`since ${momentText(start.atMs, view.atMs)}`;
  const description = expected ? size : `${since} · ${size}`;
  const via =
    start === undefined
      ? t`already there when observing began`
      : t`first seen ${memberName(view, start.member)} at ${addressOf(view, start.member)}`;
  return {
    id: `${poolId}/edge/${encodeURIComponent(edge.id)}`,
    label,
    description,
    icon: expected ? "edge" : "merge",
    contextValue: expected ? "edge.expected" : isRingView(view) ? "ring" : "edge",
    expansion: "collapsed",
    poolId,
    page: "topology",
    tooltip: [
      t`${count} of ${datacenterText(to)} in the ${poolType.toUpperCase()} pool of ${datacenterText(from)}`,
      via,
      expected
        ? t`Expected: servers share the WAN pool.`
        : t`Unexpected: these datacenters shouldn't gossip here.`,
    ].join("\n"),
    ariaLabel: expected
      ? t`Link between ${datacenterText(from)} and ${datacenterText(to)}, expected, ${description}`
      : t`Link between ${datacenterText(from)} and ${datacenterText(to)}, unexpected, ${description}`,
  };
}
