/** What a page lacks, found by comparing what it was sent last with the newest. Pure. */
import { COLUMN_LIST, pickRows } from "../../engine/view/pool/columns.ts";
import type { ViewDelta, WholeParts } from "../../engine/view/pool/delta.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";

/**
 * The fields of `now` that differ from `sent`. Undefined if a field has lost its value, because JSON can't say that.
 */
export function changedFields<Fields extends object>(sent: Fields, now: Fields): Partial<Fields> | undefined {
  const names = Object.keys({ ...sent, ...now }) as (keyof Fields)[];
  const changed = names.filter((name) => !areAlike(sent[name], now[name]));
  if (changed.some((name) => now[name] === undefined)) return undefined;
  return Object.fromEntries(changed.map((name) => [name, now[name]])) as Partial<Fields>;
}

/** One delta for all that has happened between two views. Undefined if `now` doesn't continue `sent`. */
export function deltaBetween(sent: PoolView, now: PoolView): ViewDelta | undefined {
  const goesOn =
    now.count >= sent.count &&
    beginsWith(now.strings, sent.strings) &&
    beginsWith(now.tagSets, sent.tagSets) &&
    (now.coordinates === sent.coordinates || sent.coordinates.keys().every((id) => now.coordinates.has(id)));
  const parts = goesOn ? changedFields(wholeParts(sent), wholeParts(now)) : undefined;
  if (parts === undefined) return undefined;

  const ids = changedRows(sent, now);
  const coordinates = [...now.coordinates].filter(([id, each]) => !areAlike(sent.coordinates.get(id), each));
  return {
    ...parts,
    revision: sent.revision + 1,
    atMs: now.atMs,
    count: now.count,
    strings: now.strings.slice(sent.strings.length),
    tagSets: now.tagSets.slice(sent.tagSets.length),
    rows: { ids, columns: pickRows(now.columns, ids) },
    ...(coordinates.length > 0 && { coordinates }),
  };
}

/** For a list that grows at its end and is cut at its start. Undefined if the last item that was sent is gone. */
export function itemsAfter<Item>(sent: readonly Item[], now: readonly Item[]): readonly Item[] | undefined {
  const last = sent.at(-1);
  if (last === undefined) return now;

  const at = now.lastIndexOf(last);
  return at < 0 ? undefined : now.slice(at + 1);
}

function wholeParts(view: PoolView): WholeParts {
  const {
    revision: _r,
    atMs: _a,
    count: _n,
    strings: _s,
    tagSets: _t,
    columns: _c,
    coordinates: _o,
    ...parts
  } = view;
  return parts;
}

function changedRows(sent: PoolView, now: PoolView): Uint32Array {
  const isChanged = new Uint8Array(now.count).fill(1, sent.count);
  for (const [name, { width = 1 }] of COLUMN_LIST) {
    const old = sent.columns[name];
    const fresh = now.columns[name];
    if (old === fresh) continue;
    for (let at = 0; at < width * sent.count; at += 1)
      if (!Object.is(old[at], fresh[at])) isChanged[Math.floor(at / width)] = 1;
  }

  const ids: number[] = [];
  for (let id = isChanged.indexOf(1); id >= 0; id = isChanged.indexOf(1, id + 1)) ids.push(id);
  return Uint32Array.from(ids);
}

function beginsWith<Item>(list: readonly Item[], start: readonly Item[]): boolean {
  return list === start || start.every((item, at) => areAlike(item, list[at]));
}

/** Compares plain data: records, lists and typed arrays. */
function areAlike(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;

  if (isList(a) || isList(b))
    return isList(a) && isList(b) && a.length === b.length && a.every((item, at) => areAlike(item, b[at]));
  return Object.keys({ ...a, ...b }).every((name) => areAlike(Reflect.get(a, name), Reflect.get(b, name)));
}

function isList(value: object): value is readonly unknown[] {
  return Array.isArray(value) || ArrayBuffer.isView(value);
}
