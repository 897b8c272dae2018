/**
 * The typed arrays in which a `PoolView` (the state of one gossip pool) stores its members: one array per field,
 * indexed by the member's id. For example, `columns.port[3]` is the gossip port of member 3.
 *
 * Types, copies, incremental updates, the dashboard's validation and the recording format are all derived from
 * `COLUMNS`, so a new column needs one line here and one where it is filled.
 */

export type Numbers = Uint8Array | Uint16Array | Uint32Array | Float32Array | Float64Array;

export interface ColumnKind {
  readonly array: new (length: number) => Numbers;
  /**
   * What the numbers mean:
   * - `text`, `tagSet`: an index into the view's `strings` or `tagSets`.
   * - `state`: an index into `MEMBER_STATES`.
   * - `time`: ms since 1970, 0 while unknown.
   * - `duration`: ms, NaN while unknown.
   */
  readonly holds: "text" | "tagSet" | "state" | "number" | "time" | "duration";
  /** Entries per member, 1 if left out. */
  readonly width?: number;
}

export const COLUMNS = {
  name: { array: Uint32Array, holds: "text" },
  ip: { array: Uint32Array, holds: "text" },
  port: { array: Uint16Array, holds: "number" },
  state: { array: Uint8Array, holds: "state" },
  incarnation: { array: Uint32Array, holds: "number" },
  tags: { array: Uint32Array, holds: "tagSet" },
  /** From the member's tags or its WAN name; "" if unknown. For Loki, Mimir and the like, this holds the product's name. */
  datacenter: { array: Uint32Array, holds: "text" },
  /** memberlist's protocol and delegate versions: pMin pMax pCur dMin dMax dCur. Zeros if unknown. */
  versions: { array: Uint8Array, holds: "number", width: 6 },
  /** The last round trip. */
  rttMs: { array: Float32Array, holds: "duration" },
  stateSinceMs: { array: Float64Array, holds: "time" },
  /** When it last came back after it had failed. */
  returnedAtMs: { array: Float64Array, holds: "time" },
  /** 1 if the member's previous state was suspect or failed. Also 1 if it is suspect again within 45 s of recovering. */
  wasDown: { array: Uint8Array, holds: "number" },
  /**
   * 1 if an agent or the leader removed the member on purpose, as by `force-leave -prune`. It stays 0 if the member is
   * only missing from the list of an agent that has restarted.
   */
  wasRemoved: { array: Uint8Array, holds: "number" },
  firstSeenMs: { array: Float64Array, holds: "time" },
  lastSeenMs: { array: Float64Array, holds: "time" },
  /** Index into `ORIGINS`: which pool the member joined first. */
  origin: { array: Uint8Array, holds: "number" },
  /** The hash rings in which the member has a fresh heartbeat, as a bit set. `../members/ringRoles.ts` defines the bits. */
  rings: { array: Uint32Array, holds: "number" },
  /** Its installation in Kubernetes, such as `prod/loki`; `?` if no pod that could be seen has its address. */
  release: { array: Uint32Array, holds: "text" },
  /** The pod that it was last seen in, if its own name is random. */
  pod: { array: Uint32Array, holds: "text" },
} as const satisfies Record<string, ColumnKind>;

/**
 * Where a member came from, which tells the members of two pools apart after those have merged by mistake. Recordings
 * store the position, so add new values at the end.
 * - `here`: it joined this pool.
 * - `elsewhere`: it was in another pool, which merged with this one.
 * - `unheard`: it has just appeared, and the next answer will show when it joined.
 * - `bridge`: it was in the other pool, and its join to this one caused the merge.
 * - `either`: it joined after the merge, so it may belong to either side.
 * - `inviter`: it was in this pool, and its join to the other one caused the merge.
 * - `brought`: it didn't join this pool itself, but arrived with a member that did.
 * - `ahead`: it appeared when Serf's Lamport clock jumped by more than the joins explain, which suggests a merge.
 */
export const ORIGINS = [
  "unknown",
  "here",
  "elsewhere",
  "unheard",
  "bridge",
  "either",
  "inviter",
  "brought",
  "ahead",
] as const;
export type MemberOrigin = (typeof ORIGINS)[number];

type ColumnName = keyof typeof COLUMNS;

/** The columns of a view. Each has `count` rows; the arrays may be longer. */
export type MemberColumns = {
  readonly [Name in ColumnName]: InstanceType<(typeof COLUMNS)[Name]["array"]>;
};

export const COLUMN_LIST = Object.entries(COLUMNS) as readonly (readonly [ColumnName, ColumnKind])[];

/** The columns whose numbers are indexes into `strings`. */
export function textColumns(columns: MemberColumns): Numbers[] {
  return COLUMN_LIST.flatMap(([name, { holds }]) => (holds === "text" ? [columns[name]] : []));
}

/** Builds a set of columns by calling `make` for each. */
export function eachColumn(make: (kind: ColumnKind, name: ColumnName) => Numbers): MemberColumns {
  return Object.fromEntries(COLUMN_LIST.map(([name, kind]) => [name, make(kind, name)])) as MemberColumns;
}

/** Empty columns for `capacity` members. */
export function allocateColumns(capacity: number): MemberColumns {
  return eachColumn((kind) => emptyColumn(kind, capacity));
}

/** The first `count` rows, with room for `capacity`. */
export function copyColumns(from: MemberColumns, count: number, capacity = count): MemberColumns {
  return eachColumn((kind, name) => copyColumn(kind, from[name], capacity, count));
}

/** A column with room for `capacity` members; the first `count` rows are copied. */
export function copyColumn(kind: ColumnKind, from: Numbers, capacity: number, count = capacity): Numbers {
  const column = emptyColumn(kind, capacity);
  column.set(from.subarray(0, (kind.width ?? 1) * Math.min(count, capacity)));
  return column;
}

function emptyColumn({ array: Column, holds, width = 1 }: ColumnKind, capacity: number): Numbers {
  const column = new Column(width * capacity);
  return holds === "duration" ? column.fill(NaN) : column;
}

/**
 * The first id if the ids are consecutive, as 4, 5, 6; otherwise undefined. Such rows can be copied much faster, in one
 * piece.
 */
export function startOfRun(ids: Uint32Array): number | undefined {
  const [first] = ids;
  return ids.every((id, at) => id - at === first) ? first : undefined;
}

/** A copy of the rows with these ids, in that order. */
export function pickRows(from: MemberColumns, ids: Uint32Array): MemberColumns {
  if (startOfRun(ids) === 0) return copyColumns(from, ids.length);

  const to = allocateColumns(ids.length);
  for (const [name, { width = 1 }] of COLUMN_LIST) {
    const source = from[name];
    const target = to[name];
    for (let row = 0; row < ids.length; row += 1) {
      const start = width * (ids[row] ?? 0);
      for (let i = 0; i < width; i += 1) target[width * row + i] = source[start + i] ?? 0;
    }
  }
  return to;
}

/** The reverse of `pickRows`: writes the rows of `from` into `to` at these ids. */
export function putRows(from: MemberColumns, ids: Uint32Array, to: MemberColumns): void {
  for (const [name, { width = 1 }] of COLUMN_LIST) {
    const source = from[name];
    const target = to[name];
    for (let row = 0; row < ids.length; row += 1) {
      const start = width * (ids[row] ?? 0);
      for (let i = 0; i < width; i += 1) target[start + i] = source[width * row + i] ?? 0;
    }
  }
}
