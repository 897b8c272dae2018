/**
 * An array of whole numbers, 0 by default, with cells just wide enough for the largest. A copy shares the
 * cells of its original and stores only the differences, because ten thousand tables of ten thousand members
 * are nearly the same.
 */
type Cells =
  | Uint8Array<ArrayBuffer>
  | Uint16Array<ArrayBuffer>
  | Uint32Array<ArrayBuffer>
  | Float64Array<ArrayBuffer>;

/**
 * A copy gets its own cells once it has one difference per this many cells, since a difference takes 8 bytes.
 */
const CELLS_PER_DIFFERENCE = 4;
/** The most spare cells that are added at once. */
const SPARE_MAX = 256;
const NO_CELLS = new Uint8Array(0);

/**
 * The indices at which any copy of one column differs from the shared cells. Copies mostly differ at the same
 * few.
 */
interface Differences {
  readonly indices: number[];
  /** The position of each index in `indices`. */
  readonly positions: Map<number, number>;
}

export class SharedColumn {
  private cells: Cells = NO_CELLS;
  /** While another column reads these cells too, changes go into `own`, by their position. */
  private shared: Differences | undefined;
  private own: number[] = [];

  get(index: number): number {
    const position = this.shared?.positions.get(index);
    return (position === undefined ? undefined : this.own[position]) ?? this.cells[index] ?? 0;
  }

  /** `value` is a whole number, 0 to 2⁵³ − 1. */
  set(index: number, value: number): void {
    if (this.shared !== undefined) return this.differ(this.shared, index, value);
    if (index >= this.cells.length || value > largestOf(this.cells)) this.widen(index, value);
    this.cells[index] = value;
  }

  /** A column with the same content; later changes of one do not affect the other. */
  copy(): SharedColumn {
    const copy = new SharedColumn();
    copy.cells = this.cells;
    this.shared ??= { indices: [], positions: new Map() };
    copy.shared = this.shared;
    copy.own = this.own.slice();
    return copy;
  }

  /** Whether two columns have the same content. If they share cells, only their differences are compared. */
  isSame(other: SharedColumn): boolean {
    const isSameAt = (index: number): boolean => this.get(index) === other.get(index);
    if (this.shared !== undefined && this.shared === other.shared) return this.shared.indices.every(isSameAt);
    for (let index = Math.max(this.end, other.end) - 1; index >= 0; index -= 1)
      if (!isSameAt(index)) return false;
    return true;
  }

  /** One more than the last index that may hold a value. */
  get end(): number {
    return (
      this.shared?.indices.reduce((end, index) => Math.max(end, index + 1), this.cells.length) ??
      this.cells.length
    );
  }

  private differ({ indices, positions }: Differences, index: number, value: number): void {
    if (this.get(index) === value) return;
    const { own } = this;
    const position = positions.get(index) ?? indices.push(index) - 1;
    positions.set(index, position);
    own[position] = value;

    // Beyond this, sharing saves little or no memory.
    if (position * CELLS_PER_DIFFERENCE <= this.cells.length) return;
    this.cells = this.cells.slice();
    this.shared = undefined;
    this.own = [];
    own.forEach((changed, at) => this.set(indices[at] ?? 0, changed));
  }

  private widen(index: number, value: number): void {
    const { cells } = this;
    const length =
      index < cells.length
        ? cells.length
        : Math.max(index + 1, Math.min(2 * cells.length, cells.length + SPARE_MAX), 8);
    const wider = cellsFor(Math.max(value, largestOf(cells)), length);
    wider.set(cells);
    this.cells = wider;
  }
}

function largestOf({ BYTES_PER_ELEMENT: bytes }: Cells): number {
  return bytes === 8 ? Number.MAX_SAFE_INTEGER : 0xffff_ffff >>> (32 - 8 * bytes);
}

function cellsFor(largest: number, length: number): Cells {
  if (largest <= 0xff) return new Uint8Array(length);
  if (largest <= 0xffff) return new Uint16Array(length);
  return largest <= 0xffff_ffff ? new Uint32Array(length) : new Float64Array(length);
}
