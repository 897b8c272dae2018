/**
 * A pool and the others of its cluster as one view, so that verdict, counts, members and findings agree. It is only
 * for showing: rules, runbooks and commands are made from the view of one pool, which `placeOf` names.
 */
import { msg } from "../base/message.ts";
import { pickRows, textColumns, type MemberColumns } from "./columns.ts";
import { applyDelta } from "./delta.ts";
import type { EventLog } from "./event.ts";
import { CERTAINTIES, isMerge } from "./findingKinds.ts";
import { isDown } from "./memberStates.ts";
import { withoutMeant } from "./poolStatus.ts";
import { poolVerdict, type Circumstances } from "./poolVerdict.ts";
import type { ReasonKind } from "./verdict.ts";
import {
  addressOf,
  memberDatacenter,
  memberName,
  stateOf,
  tagRecord,
  type FindingRow,
  type MemberId,
  type MemberState,
  type PoolProblem,
  type PoolView,
} from "./view.ts";

export interface OtherPool extends Circumstances {
  readonly view: PoolView;
}

/** A member in the view of its own pool. */
export interface Place {
  readonly view: PoolView;
  readonly id: MemberId;
}

/** Reasons that neither a member's state nor a finding carries into the whole. */
const UNSEEN: readonly ReasonKind[] = ["silent", "split", "question", "incomplete", "gap"];

export class WholeCluster {
  /** The first pool's members keep their ids. Those of the others follow, so their ids change. */
  view: PoolView;
  private readonly added: Place[] = [];
  /** By the id of another pool, the row that stands for each of its members. */
  private readonly rows = new Map<string, readonly (MemberId | undefined)[]>();
  /** The servers that are in a LAN pool and in the WAN pool. */
  private readonly pairs: (readonly Place[])[] = [];
  /** By a finding's id in the whole. */
  private readonly sources = new Map<string, { readonly view: PoolView; readonly finding: FindingRow }>();

  constructor(
    readonly own: PoolView,
    others: readonly OtherPool[] = [],
  ) {
    this.view = own;
    // A server is taken from its LAN pool rather than from the WAN pool.
    const isWan = ({ view }: OtherPool): number => Number(view.info.poolType === "wan");
    for (const other of [...others].sort((a, b) => isWan(a) - isWan(b))) this.add(other);
    if (this.added.length > 0) this.view = withKnownNames(this.view, own);
  }

  placeOf(id: MemberId): Place {
    return this.added[id - this.own.count] ?? { view: this.own, id };
  }

  /** The row that shows this member, from whichever pool; undefined if it is gone. */
  rowOf({ view, id }: Place): MemberId | undefined {
    return view.info.id === this.own.info.id ? id : this.rows.get(view.info.id)?.[id];
  }

  /** The same server in its other pool, LAN or WAN. */
  otherPlaces({ view, id }: Place): Place[] {
    const isHere = (place: Place): boolean => place.view.info.id === view.info.id && place.id === id;
    return this.pairs
      .filter((pair) => pair.some(isHere))
      .flatMap((pair) => pair.filter((place) => !isHere(place)));
  }

  /** False if another pool shows the same member. */
  shows(place: Place): boolean {
    const row = this.rowOf(place);
    return row !== undefined && this.placeOf(row).view.info.id === place.view.info.id;
  }

  /** False if another pool has the same finding. */
  showsFinding(view: PoolView, finding: FindingRow): boolean {
    return view.info.id === this.own.info.id || this.sources.has(idOf(view, finding));
  }

  sourceOf(finding: FindingRow): { readonly view: PoolView; readonly finding: FindingRow } {
    return this.sources.get(finding.id) ?? { view: this.own, finding };
  }

  /** Adds to the first pool's events those of the WAN pool. Other pools may use the same names. */
  log(own: EventLog, wan: EventLog | undefined): EventLog {
    const servers = this.added.filter(({ view }) => view.info.poolType === "wan");
    const names = new Set(servers.map(({ view, id }) => memberName(view, id)));
    const events = wan?.events.filter(({ member, atMs }) => names.has(member) && atMs > own.fromMs) ?? [];
    if (wan === undefined || events.length === 0) return own;
    return {
      ...own,
      events: [...own.events, ...events].sort((a, b) => a.atMs - b.atMs),
      before: [...own.before, ...wan.before.filter(([member]) => names.has(member))],
    };
  }

  private add(other: OtherPool): void {
    const { view } = other;
    const whole = this.view;
    const twins = this.twinsOf(view);
    const ids: MemberId[] = [];
    const rows = twins.map((twin, id) => {
      const place = { view, id };
      if (stateOf(view.columns.state[id]) === "reaped") return twin;
      const known = twin === undefined ? undefined : this.placeOf(twin);
      const isPair = known !== undefined && known.view.info.poolType !== view.info.poolType;
      if (isPair) this.pairs.push([known, place]);
      // A server can be down in only one of its two pools. It then has a row for each.
      const isWorse = isPair && isDown(stateAt(place)) && !isDown(stateAt(known));
      // After a merge is undone, a member has left the pool of another datacenter, and runs in its own.
      const isHome =
        known !== undefined &&
        stateOf(known.view.columns.state[known.id]) === "left" &&
        memberDatacenter(view, id) === memberDatacenter(view, 0) &&
        memberDatacenter(view, id) !== memberDatacenter(known.view, 0);
      return twin !== undefined && !isWorse && !isHome ? twin : whole.count + ids.push(id) - 1;
    });
    this.rows.set(view.info.id, rows);
    for (const id of ids) this.added.push({ view, id });
    const meant = other.meant?.map(({ finding }) => finding) ?? [];
    const findings = withoutMeant(view, meant)
      .findings.filter((finding) => !whole.findings.some((known) => repeats(finding, known, twins)))
      .map((finding) => {
        const id = idOf(view, finding);
        this.sources.set(id, { view, finding });
        return { ...finding, id, members: finding.members.flatMap((member) => rows[member] ?? []) };
      });
    const accusations = view.accusations.flatMap((each) => {
      const [accused = -1, accuser] = [rows[each.accused], rows[each.accuser]];
      return accused < whole.count || accuser === undefined ? [] : [{ ...each, accused, accuser }];
    });
    this.view = {
      ...withRows(whole, view, ids),
      findings: [...whole.findings, ...findings],
      accusations: [...whole.accusations, ...accusations],
      problems: [...whole.problems, ...unseenIn(other)],
    };
  }

  /** For each member of `view`, the row that it has already. */
  private twinsOf(view: PoolView): (MemberId | undefined)[] {
    const byName = new Map<string, MemberId>();
    const [nameInOwn, nameInOther] = [fullNames(this.view), fullNames(view)];
    for (let row = 0; row < this.view.count; row += 1)
      if (stateOf(this.view.columns.state[row]) !== "reaped") byName.set(nameInOwn(row), row);
    return Array.from({ length: view.count }, (_, id) => {
      const row = byName.get(nameInOther(id));
      return row !== undefined && mayBeSame({ view, id }, this.placeOf(row)) ? row : undefined;
    });
  }
}

function idOf({ info }: PoolView, { id }: FindingRow): string {
  return `${info.id} ${id}`;
}

/** Whether `finding` adds nothing to `known`. The two pools of a merge each name the other's members. */
function repeats(finding: FindingRow, known: FindingRow, twins: readonly (MemberId | undefined)[]): boolean {
  const isSurer = CERTAINTIES.indexOf(finding.certainty) < CERTAINTIES.indexOf(known.certainty);
  if (finding.kind !== known.kind || isSurer) return false;
  const named = new Set<MemberId | undefined>(known.members);
  return finding.members.every((id) => (isMerge(finding) ? twins[id] !== undefined : named.has(twins[id])));
}

/** `name.datacenter`, as in a WAN pool. A member that failed long ago has no tags, and so no datacenter. */
function fullNames(view: PoolView): (id: MemberId) => string {
  const { columns, strings, count } = view;
  const home = strings[columns.datacenter.subarray(0, count).find((id) => strings[id] !== "") ?? 0] ?? "";
  return (id) => {
    const [name, suffix] = [memberName(view, id), `.${memberDatacenter(view, id) || home}`];
    return name.endsWith(suffix) ? name : name + suffix;
  };
}

/** Of two namesakes. A server may have another address in the WAN pool, so the node id comes first. */
function mayBeSame(a: Place, b: Place): boolean {
  const [idA, idB] = [a, b].map(({ view, id }) => tagRecord(view, id)["id"]);
  if (idA !== undefined && idB !== undefined) return idA === idB;
  const addresses = [a, b].map(({ view, id }) => addressOf(view, id));
  return (
    a.view.info.poolType !== b.view.info.poolType || addresses.includes("") || addresses[0] === addresses[1]
  );
}

function stateAt({ view, id }: Place): MemberState {
  return stateOf(view.columns.state[id]);
}

function unseenIn({ view, ...circumstances }: OtherPool): PoolProblem[] {
  return poolVerdict(view, circumstances)
    .reasons.filter(({ kind }) => UNSEEN.includes(kind))
    .map(({ sentence }) => ({ kind: "partial", message: msg`${view.info.name}: ${sentence}`, advice: "" }));
}

/** Appends these members of `other`. */
function withRows(view: PoolView, other: PoolView, ids: readonly MemberId[]): PoolView {
  if (ids.length === 0) return view;
  const columns = pickRows(other.columns, Uint32Array.from(ids));
  const moved = (string: number): number => view.strings.length + string;
  for (const column of textColumns(columns)) column.forEach((string, row) => (column[row] = moved(string)));
  columns.tags.forEach((set, row) => (columns.tags[row] = view.tagSets.length + set));
  return applyDelta(view, {
    revision: view.revision + 1,
    atMs: Math.max(view.atMs, other.atMs),
    count: view.count + ids.length,
    strings: other.strings,
    tagSets: other.tagSets.map((set) => set.map(moved)),
    rows: { ids: Uint32Array.from(ids, (_, row) => view.count + row), columns },
  });
}

const knownNames = new WeakMap<
  Uint32Array,
  { readonly added: string; readonly name: MemberColumns["name"] }
>();

/** The order of names is cached by their column, so the column stays the same object while its content does. */
function withKnownNames(view: PoolView, own: PoolView): PoolView {
  const { name } = view.columns;
  const added = [...name.subarray(own.count, view.count)].map((id) => `${id} ${view.strings[id]}`).join("\n");
  const known = knownNames.get(own.columns.name);
  if (known?.added === added) return { ...view, columns: { ...view.columns, name: known.name } };
  knownNames.set(own.columns.name, { added, name });
  return view;
}
