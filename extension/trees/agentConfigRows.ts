/** The rows of the *Agent Configs* view. No VS Code here. */
import {
  series,
  type FleetSummary,
  type LaneConflict,
  type LaneSummary,
  type LiveLane,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { countText } from "../../webview/words.ts";
import { LINT_ACTIONS } from "../contributions.ts";
import type { BaseRow } from "./treeRow.ts";

export interface ConfigRow extends BaseRow<"lane" | "live" | "error" | "warning" | "file" | "unnamed"> {
  /** Set if the row represents a file. */
  readonly path?: string;
  /** Ids of the two lanes in a conflict: the sides for firewall rules. */
  readonly lanes?: readonly [a: string, b: string];
}

/** At most this many files are named in a tooltip. */
const FILES_MAX = 10;
const FILE_START = { span: { start: 0, end: 0 }, line: 1, column: 1, endLine: 1, endColumn: 1 };

/** Lanes that could merge come first, then by product and name; files that name no cluster come last. */
export function configRows({ lanes, unnamedFiles, live }: FleetSummary): ConfigRow[] {
  const sorted = [...lanes].sort(
    (a, b) =>
      LOUDNESS[worst(b.conflicts) ?? "none"] - LOUDNESS[worst(a.conflicts) ?? "none"] ||
      a.product.localeCompare(b.product) ||
      a.name.localeCompare(b.name),
  );
  const liveOf = new Map(live.map((lane) => [lane.laneId, lane]));
  return [
    ...sorted.map((lane) => laneRow(lane, liveOf.get(lane.id))),
    ...(unnamedFiles.length === 0 ? [] : [unnamedRow(unnamedFiles)]),
  ];
}

/** `14 files, 3 pools, nothing that could merge them`, or the number of findings; `""` without files. */
export function summaryText(fleet: FleetSummary): string {
  if (fleet.fileCount === 0) return "";

  const { start, join } = fleet.uncheckedFiles;
  return [
    answerText(fleet),
    ...(start === 0 ? [] : [t`Not fully checked whether agents start: ${countText(start, "file")}.`]),
    ...(join === 0 ? [] : [t`Not fully checked whether agents join: ${countText(join, "file")}.`]),
  ].join(" ");
}

function answerText({ lanes, fileCount, findingCount, knownCount, gapCount }: FleetSummary): string {
  const size = `${countText(fileCount, "file")}, ${countText(lanes.length, "pool")}`;
  // Findings that the baseline hides are mentioned too, because they can still merge lanes.
  const known =
    knownCount === 1 ? t`1 known finding in the baseline.` : t`${knownCount} known findings in the baseline.`;

  if (findingCount > 0) {
    // Says what was counted: the Problems view also counts notes, so its number can be larger.
    const listed =
      findingCount === 1
        ? t`${size}. One error or warning, listed in Problems.`
        : t`${size}. ${findingCount} errors and warnings, listed in Problems.`;
    return knownCount === 0 ? listed : `${listed} ${known}`;
  }

  if (gapCount > 0) {
    const partial = t`${size}. Can't tell whether they could merge: ${gapCount}{1 place|# places} could not be worked out. Rehearse the deployment for a list.`;
    return knownCount === 0 ? partial : `${partial} ${known}`;
  }

  return knownCount === 0
    ? t`${size}. Nothing found that could merge them.`
    : t`${size}. Nothing new. ${known}`;
}

export function conflictCount({ lanes }: FleetSummary): number {
  return lanes.reduce((sum, { conflicts }) => sum + conflicts.length, 0);
}

const LOUDNESS = { error: 2, warning: 1, none: 0 } as const;

function worst(conflicts: readonly LaneConflict[]): "error" | "warning" | undefined {
  if (conflicts.length === 0) return undefined;
  return conflicts.some(({ severity }) => severity === "error") ? "error" : "warning";
}

function laneRow(lane: LaneSummary, live: LiveLane | undefined): ConfigRow {
  const { id, name, product, site, files, conflicts, keyFingerprints } = lane;
  // The difference from the live pool comes first, because a narrow view cuts off the end.
  const description = [
    ...(live === undefined ? [] : [live.text]),
    ...(lane.worst === undefined || conflicts.length > 0
      ? []
      : [lane.worst === "error" ? t`has errors` : t`has warnings`]),
    site === "" ? product : `${product}, ${site}`,
    ...keyFingerprints.map((fingerprint) => t`key ${fingerprint}`),
  ].join(" · ");
  const summary = `${name}, ${description}`;

  const children = [
    ...(live === undefined ? [] : [liveRow(id, live)]),
    ...conflicts.map((conflict, index) => conflictRow(id, index, conflict)),
  ];

  return {
    // Change the id when the row gains children, or VS Code would keep it collapsed.
    id: children.length === 0 ? id : `${id}/open`,
    label: name,
    description,
    icon: lane.worst ?? worst(conflicts) ?? "lane",
    ariaLabel:
      conflicts.length === 0
        ? summary
        : t`${summary}, could merge with ${conflicts.map(({ otherName }) => otherName).join(", ")}`,
    contextValue: "lane",
    tooltip: t`${summary}: ${series(files, FILES_MAX)}`,
    expansion: children.length === 0 ? undefined : "expanded",
    children,
  };
}

function liveRow(id: string, { text, alive, isMatch, details }: LiveLane): ConfigRow {
  const description = t`${alive} alive now`;
  return leaf(`${id}/live`, text, description, isMatch ? "live" : "warning", "live", {
    tooltip: [text, ...details].join("\n"),
  });
}

function conflictRow(laneId: string, index: number, conflict: LaneConflict): ConfigRow {
  const id = `${laneId}/conflict/${index}`;
  const label = t`could merge with ${conflict.otherName}`;
  // A tree shows no Markdown.
  const plainMessage = conflict.message.replaceAll("`", "");
  return leaf(
    id,
    label,
    t`line ${conflict.here.line}`,
    conflict.severity === "error" ? "error" : "warning",
    "conflict",
    {
      click: [LINT_ACTIONS.showConflict, conflict],
      lanes: [laneId, conflict.otherId],
      tooltip: `${plainMessage}\n${conflict.here.path} · ${conflict.there.path}`,
    },
  );
}

function fileRow(file: string): ConfigRow {
  const name = file.slice(file.lastIndexOf("/") + 1);
  const folder = file.slice(0, Math.max(0, file.length - name.length - 1));
  return leaf(`unnamed/${file}`, name, folder, "file", "file", {
    click: [LINT_ACTIONS.showPlace, { path: file, ...FILE_START }],
    path: file,
  });
}

function unnamedRow(files: readonly string[]): ConfigRow {
  const tooltip = t`No file in the workspace says which cluster these agents belong to.`;
  return {
    ...leaf("unnamed", t`Pool unknown`, String(files.length), "unnamed", "group", { tooltip }),
    expansion: "collapsed",
    children: files.map(fileRow),
  };
}

function leaf(
  id: string,
  label: string,
  description: string,
  icon: ConfigRow["icon"],
  contextValue: string,
  more: Pick<ConfigRow, "click" | "path" | "tooltip" | "lanes"> = {},
): ConfigRow {
  return { id, label, description, icon, contextValue, ...more };
}
