/**
 * A delta is what changed between two revisions of a `PoolView`, the member table and state of one gossip pool. If
 * web-7 becomes suspect, the delta has that member's row and none of the unchanged ones, so it is small enough to post
 * between threads a few times a second.
 *
 * A receiver gets a whole view (a snapshot) first, and then the deltas in order. If it misses a `revision`, it must ask
 * for a new snapshot; `poolMirror.ts` does that.
 */
import { assert } from "../../base/assert.ts";
import { areSame } from "../../base/collections.ts";
import {
  copyColumn,
  copyColumns,
  eachColumn,
  putRows,
  startOfRun,
  type ColumnKind,
  type MemberColumns,
  type Numbers,
} from "./columns.ts";
import type { Coordinate, MemberId, PoolView, Reporter, TagSet } from "./poolView.ts";

/** The changed rows, complete: `columns` has one entry per id, in the order of `ids`. */
export interface ChangedRows {
  readonly ids: Uint32Array;
  readonly columns: MemberColumns;
}

/** The parts of a view that are replaced as a whole when they change. */
export type WholeParts = Omit<
  PoolView,
  "revision" | "atMs" | "count" | "strings" | "tagSets" | "columns" | "coordinates"
>;

/** From `revision - 1` to `revision`. Absent fields did not change; lists that are present are complete. */
export interface ViewDelta extends Partial<WholeParts> {
  readonly revision: number;
  readonly atMs: number;
  readonly count: number;
  /** Appended to `strings` and `tagSets`. */
  readonly strings: readonly string[];
  readonly tagSets: readonly TagSet[];
  readonly rows: ChangedRows;
  readonly coordinates?: readonly (readonly [MemberId, Coordinate])[];
}

/** Whether `delta` is the next one for `view`. */
export function follows(view: PoolView, delta: ViewDelta): boolean {
  return delta.revision === view.revision + 1;
}

/** The view after `delta`, which must be the next one; the old view is not changed. */
export function applyDelta(view: PoolView, delta: ViewDelta): PoolView {
  assert(follows(view, delta), "a delta is applied to the view that it continues");
  const { rows: _, strings, tagSets, coordinates, ...replaced } = delta;
  return {
    ...view,
    ...replaced,
    strings: strings.length === 0 ? view.strings : [...view.strings, ...strings],
    tagSets: tagSets.length === 0 ? view.tagSets : [...view.tagSets, ...tagSets],
    columns: changedColumns(view.columns, delta),
    coordinates: changedCoordinates(view.coordinates, reusedRows(view.columns, delta), coordinates),
  };
}

type Field = keyof PoolView | keyof MemberColumns | keyof Reporter;

/** What each ping or poll renews. Whatever else it shows is in the other parts, such as `raftAnswers` and `findings`. */
const ROUTINE: readonly Field[] = [
  "revision",
  "atMs",
  "answeredAtMs",
  "overdueAtMs",
  "traffic",
  "answeredPings",
  "coordinates",
  "raft",
  "rttMs",
  "lastSeenMs",
];

/** Whether the deltas from `before` to `view` have changed more than times, round trips and counters. */
export function hasNews(before: PoolView, view: PoolView): boolean {
  return !(
    areAlike(before, view, ["columns", "reporters", "problems"]) &&
    areAlike(before.columns, view.columns) &&
    areSame(before.reporters, view.reporters, areAlike) &&
    areSame(before.problems, view.problems)
  );
}

/** A delta keeps the values that it doesn't change, so identical ones are enough. */
function areAlike<Parts extends object>(a: Parts, b: Parts, apartFrom: readonly Field[] = []): boolean {
  const fields = Object.keys({ ...a, ...b }) as (keyof Parts & Field)[];
  return fields.every(
    (field) => a[field] === b[field] || ROUTINE.includes(field) || apartFrom.includes(field),
  );
}

/** The rows that the delta gives to other members. Their coordinates no longer hold. */
function reusedRows({ name }: MemberColumns, { rows }: ViewDelta): Uint32Array {
  return rows.ids.filter((id, row) => Boolean(name[id]) && name[id] !== rows.columns.name[row]);
}

function changedCoordinates(
  old: PoolView["coordinates"],
  reused: Uint32Array,
  changed: ViewDelta["coordinates"] = [],
): PoolView["coordinates"] {
  if (changed.length + reused.length === 0) return old;
  const coordinates = new Map(old);
  for (const id of reused) coordinates.delete(id);
  for (const [id, coordinate] of changed) coordinates.set(id, coordinate);
  return coordinates;
}

function changedColumns(old: MemberColumns, { count, rows: { ids, columns } }: ViewDelta): MemberColumns {
  if (ids.length === 0 && old.name.length >= count) return old;

  const start = old.name.length;
  // Fast path: if the delta only appends members, each column's new rows are copied in one piece.
  const areAllNew = startOfRun(ids) === start && start + ids.length === count;
  return eachColumn((kind, name) => {
    if (!areAllNew) return changedColumn(kind, old[name], ids, columns[name], count);

    const { width = 1 } = kind;
    const longer = copyColumn(kind, old[name], count);
    longer.set(columns[name].subarray(0, width * ids.length), width * start);
    return longer;
  });
}

/**
 * The old column with the changed rows applied. If no value in it changed, this is the old column itself, not
 * a copy, so that its readers see that nothing is new. New members lie beyond the old column and always cause
 * a copy.
 */
function changedColumn(
  kind: ColumnKind,
  old: Numbers,
  ids: Uint32Array,
  rows: Numbers,
  count: number,
): Numbers {
  const { width = 1 } = kind;
  let fresh: Numbers | undefined;
  for (let row = 0; row < ids.length; row += 1) {
    const start = width * (ids[row] ?? 0);
    for (let i = 0; i < width; i += 1) {
      const value = rows[width * row + i] ?? 0;
      if (fresh === undefined && Object.is(old[start + i], value)) continue;
      fresh ??= copyColumn(kind, old, count);
      fresh[start + i] = value;
    }
  }
  return fresh ?? old;
}

/** Spare rows for members that join later. */
const SPARE_ROWS = 64;

/** Applies many deltas in place, without the copies that `applyDelta` makes for each. Used to seek in a pool's history. */
export class ViewFold {
  private columns: MemberColumns;
  private readonly strings: string[];
  private readonly tagSets: TagSet[];
  private readonly coordinates: Map<MemberId, Coordinate>;

  constructor(private last: PoolView) {
    this.columns = copyColumns(last.columns, last.count, last.count + SPARE_ROWS);
    this.strings = [...last.strings];
    this.tagSets = [...last.tagSets];
    this.coordinates = new Map(last.coordinates);
  }

  /** Deltas must come in order; the caller must check for gaps. */
  apply(delta: ViewDelta): void {
    assert(delta.revision > this.last.revision, "deltas are folded in their order");
    const { rows, strings, tagSets, coordinates, ...rest } = delta;
    if (delta.count > this.columns.name.length)
      this.columns = copyColumns(this.columns, this.last.count, 2 * delta.count);
    for (const id of reusedRows(this.columns, delta)) this.coordinates.delete(id);
    putRows(rows.columns, rows.ids, this.columns);
    for (const text of strings) this.strings.push(text);
    for (const set of tagSets) this.tagSets.push(set);
    for (const [id, coordinate] of coordinates ?? []) this.coordinates.set(id, coordinate);
    this.last = { ...this.last, ...rest };
  }

  /** A copy that later deltas do not change. */
  view(): PoolView {
    const { count } = this.last;
    return {
      ...this.last,
      columns: copyColumns(this.columns, count, Math.max(1, count)),
      strings: [...this.strings],
      tagSets: [...this.tagSets],
      coordinates: new Map(this.coordinates),
    };
  }
}
