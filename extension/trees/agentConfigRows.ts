/** The rows of the *Agent Configs* view: each pool, and below it its findings and its other files. No VS Code here. */
import type { FileFindings, FleetSummary, LaneConflict, LaneSummary } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { countText } from "../../webview/words.ts";
import { LINT_ACTIONS } from "../contributions.ts";
import type { BaseRow } from "./treeRow.ts";

export interface ConfigRow extends BaseRow<(typeof LOUDEST_FIRST)[number] | "file"> {
  /** Set if the row represents a file. */
  readonly path?: string;
  /** Ids of the two lanes in a conflict: the sides for firewall rules. */
  readonly lanes?: readonly [a: string, b: string];
}

type ShownFinding = FileFindings["findings"][number];
type Standing = Pick<ConfigRow, "icon" | "description" | "tooltip">;

const LOUDEST_FIRST = ["error", "warning", "unchecked", "known", "clean"] as const;
const FILE_START = { span: { start: 0, end: 0 }, line: 1, column: 1, endLine: 1, endColumn: 1 };

/** The worst pool comes first, and the files that belong to no pool come last. */
export function configRows(fleet: FleetSummary, linted: Iterable<FileFindings>): ConfigRow[] {
  const files = new ConfigFiles(fleet, linted);
  const loudness = ({ icon }: ConfigRow): number => LOUDEST_FIRST.findIndex((each) => each === icon);
  const pools = fleet.lanes
    .map((lane) => laneRow(lane, fleet, files))
    .sort((a, b) => loudness(a) - loudness(b) || a.label.localeCompare(b.label));

  const inPools = new Set(fleet.lanes.flatMap((lane) => lane.files));
  const others = [...new Set([...fleet.unnamedFiles, ...files.notable])].filter((path) => !inPools.has(path));
  if (others.length === 0) return pools;

  const { icon, description } =
    files.findingsCount(others) ??
    ({ icon: "unchecked", description: countText(others.length, "file") } as const);
  const tooltip = t`No file in the workspace says which pool these files belong to.`;
  return [...pools, files.group("unnamed", t`Pool unknown`, { icon, description, tooltip }, others.sort())];
}

export function conflictCount({ lanes }: FleetSummary): number {
  return lanes.reduce((sum, { conflicts }) => sum + conflicts.length, 0);
}

/** The pool's name, with what tells it from others of that name: `dc1 (consul, prod)`, or `dc1 (eu/server.hcl)`. */
function labelOf(lane: LaneSummary, { lanes }: FleetSummary): string {
  const { name, product, site } = lane;
  const namesakes = lanes.filter((other) => other !== lane && other.name === name);
  const alike = lanes.filter((each) => each.name === name && each.product === product && each.site === site);
  const qualifiers = [
    namesakes.some((other) => other.product !== product) ? product : "",
    site,
    // Several pools may be in one file.
    alike.length > 1 ? ownFile(lane, namesakes) || t`${alike.indexOf(lane) + 1} of ${alike.length}` : "",
  ].filter((text) => text !== "");
  return qualifiers.length === 0 ? name : `${name} (${qualifiers.join(", ")})`;
}

function laneRow(lane: LaneSummary, fleet: FleetSummary, files: ConfigFiles): ConfigRow {
  const { id, product } = lane;
  const label = labelOf(lane, fleet);

  const standing = files.findingsCount(lane.files) ?? standingOf(lane, fleet, files);
  const live = fleet.live.find(({ laneId }) => laneId === id);
  const lines = [
    `${label}: ${product}`,
    standing.tooltip ?? standing.description,
    live?.text ?? [],
    live?.details ?? [],
  ];
  const tooltip = [...new Set(lines.flat())].join("\n");
  return { ...files.group(id, label, { ...standing, tooltip }, lane.files, lane), contextValue: "lane" };
}

/** A file that tells the pool from others of its name, with its folder: `blue/agent.hcl`. */
function ownFile({ files }: LaneSummary, namesakes: readonly LaneSummary[]): string {
  const path = files.find((file) => !namesakes.some((other) => other.files.includes(file))) ?? "";
  const theirs = namesakes.flatMap((other) => other.files);
  const parts = path.split("/");
  const ends = parts.map((_, at) => parts.slice(-2 - at).join("/"));
  return ends.find((end) => !theirs.some((file) => file.endsWith(`/${end}`))) ?? path;
}

/** For a pool without findings. It earns a tick only if nothing is hidden that could merge it. */
function standingOf({ id, files: paths }: LaneSummary, fleet: FleetSummary, files: ConfigFiles): Standing {
  const joiner = fleet.lanes.find(({ conflicts }) => conflicts.some(({ otherId }) => otherId === id));
  if (joiner !== undefined)
    return { icon: "warning", description: t`${labelOf(joiner, fleet)} could merge with it` };

  const live = fleet.live.find(({ laneId }) => laneId === id);
  if (live?.isMatch === false) return { icon: "warning", description: live.text };

  if (paths.some((path) => files.unchecked.has(path)))
    return { icon: "unchecked", description: t`not fully checked` };
  if (fleet.gapCount > 0) {
    const tooltip = t`Can't tell whether another pool could merge with it: ${fleet.gapCount}{1 place|# places} in other files could not be worked out.`;
    return { icon: "unchecked", description: t`not fully checked`, tooltip };
  }
  if (fleet.knownCount > 0) {
    const tooltip = t`The baseline hides ${countText(fleet.knownCount, "finding")} of this workspace.`;
    return { icon: "known", description: t`nothing new`, tooltip };
  }

  const tooltip = t`Nothing found that could merge it, or keep its agents from starting.`;
  return { icon: "clean", description: live?.text ?? countText(paths.length, "file"), tooltip };
}

/** What is known of each file, by its path. */
class ConfigFiles {
  /** Errors and warnings only. */
  private readonly findings = new Map<string, readonly ShownFinding[]>();
  /** Why a file wasn't fully checked. */
  readonly unchecked: ReadonlyMap<string, string>;

  constructor({ uncheckedFiles }: FleetSummary, linted: Iterable<FileFindings>) {
    this.unchecked = new Map(uncheckedFiles.map(({ path, reason }) => [path, reason]));
    for (const { path, findings } of linted) {
      const loud = findings.filter(({ severity }) => severity === "error" || severity === "warning");
      if (loud.length > 0) this.findings.set(path, loud);
    }
  }

  get notable(): string[] {
    return [...this.findings.keys(), ...this.unchecked.keys()];
  }

  /** `2 errors`, or without errors `1 warning`; undefined if these files have neither. */
  findingsCount(paths: readonly string[]): Standing | undefined {
    const found = this.findingsIn(paths);
    const errors = found.filter(({ severity }) => severity === "error").length;
    if (errors > 0) return { icon: "error", description: t`${errors}{1 error|# errors}` };
    return found.length === 0
      ? undefined
      : { icon: "warning", description: t`${found.length}{1 warning|# warnings}` };
  }

  group(
    id: string,
    label: string,
    standing: Standing,
    paths: readonly string[],
    lane?: LaneSummary,
  ): ConfigRow {
    const isOpen = paths.some((path) => this.findings.has(path));
    return {
      // VS Code opens a row by itself only if its id is new.
      id: isOpen ? `${id}/open` : id,
      label,
      ...standing,
      contextValue: "group",
      expansion: isOpen ? "expanded" : "collapsed",
      below: () => [
        ...this.findingsIn(paths).map((finding, at) => findingRow(`${id}/finding/${at}`, finding, lane)),
        ...paths.filter((path) => !this.findings.has(path)).map((path) => this.fileRow(id, path)),
      ],
    };
  }

  /** Errors first. */
  private findingsIn(paths: readonly string[]): ShownFinding[] {
    return paths
      .flatMap((path) => this.findings.get(path) ?? [])
      .sort((a, b) => Number(b.severity === "error") - Number(a.severity === "error"));
  }

  private fileRow(parentId: string, path: string): ConfigRow {
    const row = {
      id: `${parentId}/file/${path}`,
      label: fileName(path),
      contextValue: "file",
      click: [LINT_ACTIONS.showPlace, { path, ...FILE_START }],
    } as const;

    const reason = this.unchecked.get(path);
    if (reason === undefined)
      return { ...row, icon: "file", description: path.slice(0, -row.label.length - 1), path, tooltip: path };
    const tooltip = plain(t`${path} isn't fully checked: ${reason}.`);
    return { ...row, icon: "unchecked", description: t`not fully checked`, tooltip };
  }
}

function findingRow(id: string, finding: ShownFinding, lane: LaneSummary | undefined): ConfigRow {
  const { path, span, line, column, endLine, endColumn, rule, message, severity } = finding;
  const row = {
    id,
    label: `${fileName(path)}:${line}`,
    icon: severity === "error" ? "error" : "warning",
    tooltip: `${path}:${line}\n${plain(message)}`,
  } as const;

  const isThis = (each: LaneConflict): boolean =>
    each.rule === rule && each.here.path === path && each.here.span.start === span.start;
  const conflict = lane?.conflicts.find(isThis);
  if (lane === undefined || conflict === undefined) {
    const click = [LINT_ACTIONS.showPlace, { path, span, line, column, endLine, endColumn }] as const;
    return { ...row, description: plain(message), contextValue: "finding", click };
  }

  return {
    ...row,
    description: t`could merge with ${conflict.otherName}`,
    contextValue: "conflict",
    click: [LINT_ACTIONS.showConflict, conflict],
    lanes: [lane.id, conflict.otherId],
  };
}

function fileName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** A tree shows no Markdown. */
function plain(text: string): string {
  return text.replaceAll("`", "");
}
