/**
 * The columns of the member table: their texts and widths, which of them are shown at first, and which tags of a member
 * differ from the others'. Pure.
 */
import { isRandomName } from "../../engine/view/pool/peerName.ts";
import { roleOf } from "../../engine/view/members/role.ts";
import {
  addressOf,
  memberName,
  shownName,
  tagRecord,
  type MemberId,
  type PoolView,
} from "../../engine/view/pool/poolView.ts";
import { clockText, dateText } from "../../engine/view/text/formatting.ts";
import { t } from "../l10n.ts";
import { rttText } from "../words.ts";

export type ColumnKey =
  | "name"
  | "state"
  | "address"
  | "dc"
  | "role"
  | "build"
  | "inc"
  | "rtt"
  | "accusers"
  | "first"
  | "tags";

export interface TableColumn {
  readonly key: ColumnKey;
  readonly label: string;
  /** The least width, px, and the column's share of the remaining width. */
  readonly minPx: number;
  readonly share: number;
  readonly isNumber?: true;
  /** Shown only if the user asks for it. */
  readonly isAsked?: true;
}

export const TABLE_COLUMNS: readonly TableColumn[] = [
  { key: "name", label: t`Name`, minPx: 130, share: 2 },
  { key: "state", label: t`State`, minPx: 205, share: 1.6 },
  { key: "address", label: t`Address`, minPx: 150, share: 1.5 },
  { key: "dc", label: t`Datacenter`, minPx: 104, share: 1 },
  { key: "role", label: t`Role`, minPx: 110, share: 0.8 },
  { key: "build", label: t`Version`, minPx: 80, share: 0.8 },
  { key: "inc", label: t`Incarnation`, minPx: 116, share: 0, isNumber: true, isAsked: true },
  { key: "rtt", label: t`RTT`, minPx: 80, share: 0, isNumber: true },
  { key: "accusers", label: t`Suspected By`, minPx: 136, share: 0, isNumber: true, isAsked: true },
  { key: "first", label: t`First Seen`, minPx: 150, share: 0, isAsked: true },
  { key: "tags", label: t`Tags`, minPx: 220, share: 3, isAsked: true },
];

export const FIRST_COLUMNS: readonly ColumnKey[] = TABLE_COLUMNS.flatMap(({ key, isAsked }) =>
  isAsked === true ? [] : [key],
);

/** Text of a cell, "–" if it is not known. The table itself draws state and accusers. */
export function cellText(
  view: PoolView,
  id: MemberId,
  key: Exclude<ColumnKey, "state" | "accusers">,
): string {
  const { columns, strings } = view;
  switch (key) {
    case "name":
      return isRandomName(memberName(view, id)) ? shownName(view, id) : memberName(view, id);
    case "address":
      return addressOf(view, id) || "–";
    case "dc":
      return strings[columns.datacenter[id] ?? 0] || "–";
    case "role":
      return roleOf(view, id) || "–";
    case "build":
      return buildOf(view, id) || "–";
    case "inc":
      return view.info.attach === "api" ? "–" : String(columns.incarnation[id] ?? 0);
    case "rtt":
      return rttText(columns.rttMs[id]);
    case "first": {
      const atMs = columns.firstSeenMs[id] ?? 0;
      return atMs === 0 ? "–" : `${dateText(atMs)} ${clockText(atMs)}`;
    }
    case "tags":
      return Object.entries(tagRecord(view, id))
        .map(([tag, value]) => `${tag}=${value}`)
        .join(" ");
  }
}

/** Consul's tag is `1.8.7:` and a commit; Nomad and others have only a version. */
export function buildOf(view: PoolView, id: MemberId): string {
  return (tagRecord(view, id)["build"] ?? "").split(":")[0] ?? "";
}

/** About how much room a character and a cell's padding take. */
const CHARACTER_PX = 8;
const PADDING_PX = 26;
const MEASURED_MAX = 100;
const TEXT_LENGTH_MAX = 80;

interface FittedColumns {
  readonly columns: readonly TableColumn[];
  /** How many lines the longest name takes. */
  readonly nameLines: number;
}

/** Widens columns to their longest text. Names are wrapped if that keeps the table within `widthPx`. */
export function fitColumns(view: PoolView, columns: readonly TableColumn[], widthPx: number): FittedColumns {
  const lengths = columns.map(({ key }) => longestText(view, key));
  const withLines = (nameLines: number): FittedColumns => ({
    nameLines,
    columns: columns.map((column, at) => {
      const length = Math.ceil((lengths[at] ?? 0) / (column.key === "name" ? nameLines : 1));
      return { ...column, minPx: Math.max(column.minPx, PADDING_PX + CHARACTER_PX * length) };
    }),
  });

  return [1, 2, 3].map(withLines).find((each) => gridOf(each.columns).minPx <= widthPx) ?? withLines(1);
}

/** In characters; 0 for a column whose width doesn't depend on its texts. */
function longestText(view: PoolView, key: ColumnKey): number {
  if (key !== "name" && key !== "address" && key !== "dc" && key !== "build") return 0;

  // Names may differ anywhere, but the other texts are much alike.
  const count = key === "name" ? view.count : Math.min(view.count, MEASURED_MAX);
  let longest = 0;
  for (let id = 0; id < count; id += 1) longest = Math.max(longest, cellText(view, id, key).length);
  return Math.min(longest, TEXT_LENGTH_MAX);
}

/** The columns as `grid-template-columns`, and their least total width, px. */
export function gridOf(columns: readonly Pick<TableColumn, "minPx" | "share">[]): {
  readonly template: string;
  readonly minPx: number;
} {
  return {
    template: columns
      .map(({ minPx, share }) => (share === 0 ? `${minPx}px` : `minmax(${minPx}px, ${share}fr)`))
      .join(" "),
    minPx: columns.reduce((sum, { minPx }) => sum + minPx, 0),
  };
}

export interface TagRow {
  readonly key: string;
  /** "" if only the others have this tag. */
  readonly value: string;
  /** The value of most others with the same role; "" if it is the same, or if they have no common value. */
  readonly others: string;
}

/** How many other members are compared at most. This is enough to find a common value. */
const LOOKED_AT_MAX = 500;
/** A value is common if at least this share of the others has it. */
const COMMON_SHARE = 0.6;

/** The member's tags and the common ones, sorted by key. */
export function tagRows(view: PoolView, id: MemberId): TagRow[] {
  const own = tagRecord(view, id);
  const common = commonTags(view, id);
  const keys = [...new Set([...Object.keys(own), ...common.keys()])].sort();
  return keys.map((key) => {
    const value = own[key] ?? "";
    const commonValue = common.get(key) ?? "";
    return { key, value, others: commonValue === value ? "" : commonValue };
  });
}

/** Values that most others of that role share. */
function commonTags(view: PoolView, id: MemberId): ReadonlyMap<string, string> {
  const role = roleOf(view, id);
  const counts = new Map<string, Map<string, number>>();
  let others = 0;
  for (let other = 0; other < view.count && others < LOOKED_AT_MAX; other += 1) {
    if (other === id || roleOf(view, other) !== role) continue;
    others += 1;
    for (const [key, value] of Object.entries(tagRecord(view, other))) {
      const values = counts.get(key) ?? new Map<string, number>();
      counts.set(key, values.set(value, (values.get(value) ?? 0) + 1));
    }
  }

  // Two others are too few to call a value common.
  if (others < 3) return new Map();
  return new Map(
    [...counts].flatMap(([key, values]): [string, string][] => {
      const [common] = [...values].sort(([, a], [, b]) => b - a);
      return common !== undefined && common[1] >= COMMON_SHARE * others ? [[key, common[0]]] : [];
    }),
  );
}
