/**
 * Packs the long lists of a view into typed arrays and one text. VS Code posts typed arrays as they are, but
 * everything else as JSON, which with ten thousand members would be most of the cost of a snapshot.
 */
import type { Coordinate, MemberId, TagSet } from "../engine/view/pool/poolView.ts";

/** Texts back to back; `ends` is where each ends, in UTF-16 units. */
export interface PackedTexts {
  readonly text: string;
  readonly ends: Uint32Array;
}

/** Lists of numbers back to back; `ends` is where each ends. */
export interface PackedLists {
  readonly numbers: Uint32Array;
  readonly ends: Uint32Array;
}

/**
 * `width` numbers per coordinate: error, adjustment, height, then the vector. All vectors have the same
 * length.
 */
export interface PackedCoordinates {
  readonly ids: Uint32Array;
  readonly width: number;
  readonly numbers: Float64Array;
}

/** Numbers of a coordinate that stand before its vector. */
const HEAD = 3;

/** Where each item ends if they are put back to back. */
function endsOf(items: readonly { readonly length: number }[]): Uint32Array {
  const ends = new Uint32Array(items.length);
  let end = 0;
  for (let i = 0; i < items.length; i += 1) {
    end += items[i]?.length ?? 0;
    ends[i] = end;
  }
  return ends;
}

export function packTexts(texts: readonly string[]): PackedTexts {
  return { text: texts.join(""), ends: endsOf(texts) };
}

export function unpackTexts({ text, ends }: PackedTexts): string[] {
  const texts = new Array<string>(ends.length);
  let start = 0;
  for (let i = 0; i < ends.length; i += 1) {
    const end = ends[i] ?? start;
    texts[i] = text.slice(start, end);
    start = end;
  }
  return texts;
}

export function packLists(lists: readonly TagSet[]): PackedLists {
  const ends = endsOf(lists);
  const numbers = new Uint32Array(ends.at(-1) ?? 0);
  let at = 0;
  for (const list of lists) for (const number of list) numbers[at++] = number;
  return { numbers, ends };
}

export function unpackLists({ numbers, ends }: PackedLists): TagSet[] {
  const lists = new Array<TagSet>(ends.length);
  let at = 0;
  for (let i = 0; i < ends.length; i += 1) {
    const list: number[] = [];
    for (const end = Math.min(ends[i] ?? at, numbers.length); at < end; at += 1) list.push(numbers[at] ?? 0);
    lists[i] = list;
  }
  return lists;
}

export function packCoordinates(coordinates: ReadonlyMap<MemberId, Coordinate>): PackedCoordinates {
  const [first] = coordinates.values();
  const width = HEAD + (first?.vec.length ?? 0);
  const numbers = new Float64Array(width * coordinates.size);
  let row = 0;
  for (const { vec, error, adjustment, height } of coordinates.values()) {
    numbers.set([error, adjustment, height], width * row);
    numbers.set(vec.slice(0, width - HEAD), width * row + HEAD);
    row += 1;
  }
  return { ids: Uint32Array.from(coordinates.keys()), width, numbers };
}

export function unpackCoordinates({ ids, width, numbers }: PackedCoordinates): Map<MemberId, Coordinate> {
  const coordinates = new Map<MemberId, Coordinate>();
  for (let row = 0; row < ids.length; row += 1) {
    const at = width * row;
    const vec: number[] = [];
    for (let i = HEAD; i < width; i += 1) vec.push(numbers[at + i] ?? 0);
    coordinates.set(ids[row] ?? 0, {
      vec,
      error: numbers[at] ?? 0,
      adjustment: numbers[at + 1] ?? 0,
      height: numbers[at + 2] ?? 0,
    });
  }
  return coordinates;
}
