/**
 * Joins the observed pools of one cluster into one combined member list, which the cluster's health report and every
 * screen use.
 *
 * For example, Lanekeeper observes the LAN pool of fra and the WAN pool. The server that they list as srv-1 and
 * srv-1.fra becomes one row, and the servers of ams, which only the WAN pool lists, are appended. If pools disagree
 * about a member's state, its own LAN pool wins (see `RANKS`).
 *
 * A `row` is a member's id in the combined list. `placesOf(row)` gives the same member in the member table (`PoolView`)
 * of each pool that lists it, since firewall rules and commands are made for one pool.
 */
import { memoize } from "../../base/collections.ts";
import { isWanPool } from "../../base/products.ts";
import {
  COLUMN_LIST,
  COLUMNS,
  pickRows,
  textColumns,
  type ColumnKind,
  type MemberColumns,
} from "../pool/columns.ts";
import { ownDatacenter, shownDatacenter } from "../members/datacenters.ts";
import { applyDelta } from "../pool/delta.ts";
import type { Federated } from "../pool/otherDatacenters.ts";
import { forwardedViews } from "./forwardedView.ts";
import { withoutMeant, type MeantPool } from "../separation/declaredPools.ts";
import { isActive } from "../members/memberStates.ts";
import { isAnswering, isRaftOnly } from "../members/poolFacts.ts";
import { isForeign } from "../members/role.ts";
import { fullName } from "../kinds/subject.ts";
import {
  addressOf,
  allIds,
  memberName,
  stateCode,
  stateOf,
  type FindingRow,
  type MemberId,
  type MemberState,
  type PoolView,
} from "../pool/poolView.ts";
import type { RaftAnswer } from "../pool/raft.ts";

export interface ObservedPool {
  readonly view: PoolView;
  /** The current time on the pool's clock, ms since 1970. Defaults to the time of the view. */
  readonly nowMs?: number;
  /** The pool is no longer asked, or a problem keeps the observer from asking. */
  readonly isFailing?: boolean;
  /** The groups of members that look like two merged pools, but that the user has declared to be one pool on purpose. */
  readonly meant?: readonly MeantPool[];
  /** Findings that come from comparing this pool with other observed pools, such as that two of them are really one. */
  readonly compared?: readonly FindingRow[];
}

export interface ClusterPool extends Required<ObservedPool> {
  /** The pool's member list is out of date: the pool has stopped answering with a list, or is no longer observed. */
  readonly isStale: boolean;
}

/** A member in the view of one pool. */
export interface MemberRef {
  readonly view: PoolView;
  readonly id: MemberId;
}

/** A conclusion of the diagnosis, such as "Quorum lost", and the pool in which it was found. */
export interface PoolFinding {
  readonly view: PoolView;
  readonly finding: FindingRow;
  /** The same finding, with its members translated to rows of the combined list. */
  readonly shown: FindingRow;
}

/**
 * Ranks pools by how reliably they know a member's state; the lowest rank wins. `otherLan` is a LAN pool in which the
 * member doesn't belong, `forwarded` is what another datacenter's API says, and `silent` is any pool whose list is out
 * of date.
 */
const RANKS = { ownLan: 0, wan: 1, otherLan: 2, forwarded: 3, silent: 4 } as const;

export class WholeCluster {
  /** The cluster's main pool, from which the others were found. */
  readonly own: PoolView;
  /** The observed pools, except those that are only listed. The first is `own`. */
  readonly pools: readonly ClusterPool[];
  /** What an agent's API says about Consul's other datacenters. Undefined if no API was asked about them. */
  readonly federated: Federated | undefined;
  /**
   * A view for each other datacenter that isn't among `pools`, but is in `federated`, or whose LAN pool is only listed.
   * Their members are in the combined list too.
   */
  readonly forwarded: readonly PoolView[];
  /** The combined member list. Members of `own` keep their ids; members of other pools are appended with new ids. */
  readonly view: PoolView;
  /**
   * The findings of all pools. Several pools may each have a finding about the same trouble; the report removes
   * duplicates.
   */
  readonly findings: readonly PoolFinding[];
  /** The servers that are alive in their LAN pool, but not in the WAN pool. */
  readonly offWan: readonly MemberId[];
  /** Each row's places in the pools; the first decides its state. No entry for rows that only `own` lists. */
  private readonly places = new Map<MemberId, MemberRef[]>();
  /** For each other pool, by pool id: maps its member ids to rows of the combined list. */
  private readonly rows = new Map<string, readonly (MemberId | undefined)[]>();

  constructor(own: ObservedPool, others: readonly ObservedPool[] = []) {
    const isWan = ({ view }: ObservedPool): number => Number(view.info.plane === "wan");
    this.own = own.view;
    const all = [own, ...others.toSorted((a, b) => isWan(a) - isWan(b))].map(toClusterPool);
    const lists = all.slice(1).filter(({ view }) => view.info.isOnlyListed);
    this.pools = all.filter((pool) => !lists.includes(pool));

    const source = this.pools.find(({ view, isStale }) => view.federated !== undefined && !isStale)?.view;
    this.federated = source?.federated;
    this.forwarded = forwardedViews(
      source,
      this.pools.map(({ view }) => view),
      lists.flatMap(({ view, isStale }) => (isStale ? [] : view)),
    );

    const joined = others.length + this.forwarded.length === 0 ? own.view : this.joinMembers();
    this.findings = this.pools.flatMap((pool) => this.findingsOf(pool));
    this.view =
      others.length === 0 ? joined : { ...joined, findings: this.findings.map(({ shown }) => shown) };
    this.offWan = [...this.places.keys()].filter((row) => this.isOffWan(row));
  }

  /** The member in each pool that lists it. The first decides its state. */
  placesOf(row: MemberId): readonly MemberRef[] {
    return this.places.get(row) ?? [this.placeOf(row)];
  }

  /** The same member in the pools that rank better than that of `place` (see `RANKS`). */
  betterPlaces(place: MemberRef): MemberRef[] {
    const all = this.places.get(this.rowOf(place) ?? -1) ?? [];
    return all.filter((other) => this.rankOf(other) < this.rankOf(place));
  }

  /** The member in the pool that decides its state. */
  placeOf(row: MemberId): MemberRef {
    return this.places.get(row)?.[0] ?? { view: this.own, id: row };
  }

  /** The row that shows this member, from whichever pool; undefined if it is gone. */
  rowOf({ view, id }: MemberRef): MemberId | undefined {
    return view.info.id === this.own.info.id ? id : this.rows.get(view.info.id)?.[id];
  }

  /** The same server in its other pool, LAN or WAN. */
  otherPlaces(place: MemberRef): MemberRef[] {
    const all = this.places.get(this.rowOf(place) ?? -1) ?? [];
    return all.filter(({ view: { info } }) => info.plane !== place.view.info.plane && !info.isForwarded);
  }

  /** The state codes of the combined list, indexed by the member ids of `view`. */
  statesIn(view: PoolView, state: Uint8Array = this.view.columns.state): Uint8Array {
    if (view === this.own) return state;
    return view.columns.state.map((code, id) => state[this.rowOf({ view, id }) ?? -1] ?? code);
  }

  /**
   * The view, with missing addresses and tags filled in from other sources of the same pool. Gossip forgets those of a
   * failed member, but an API may still have them.
   */
  completed(view: PoolView): PoolView {
    const others = this.pools.filter(
      ({ view: { info } }) => info.id !== view.info.id && info.plane === view.info.plane,
    );
    const gaps = allIds(view).filter((id) => FACTS.some((fact) => lacks(view, id, fact)));

    return others.reduce((known, { view: other }) => {
      const copies = gaps.flatMap((id): Copy | [] => {
        const twin = this.places.get(this.rowOf({ view, id }) ?? -1)?.find((place) => place.view === other);
        return twin === undefined
          ? []
          : { id: twin.id, row: id, name: memberName(view, id), decidesState: false };
      });
      return copies.length === 0 ? known : withRows(known, other, copies, known.count);
    }, view);
  }

  /** For a finding of the combined view: the pool that it comes from, and the original finding there. */
  sourceOf(shown: FindingRow): PoolFinding {
    return this.findings.find((each) => each.shown === shown) ?? { view: this.own, finding: shown, shown };
  }

  /** Builds the combined list, and fills `places` and `rows` on the way. */
  private joinMembers(): PoolView {
    const { own } = this;
    const byName = new Map(listedIn(own).map(({ fullName, id }) => [fullName, id]));
    const takenNames = new Set(listedIn(own).map(({ id }) => memberName(own, id)));

    let combined = own;
    for (const view of [...this.pools.slice(1).map((pool) => pool.view), ...this.forwarded]) {
      const rows: MemberId[] = [];
      const copies: Copy[] = [];
      let { count } = combined;
      for (const { id, fullName } of listedIn(view)) {
        const place = { view, id };
        const twin = byName.get(fullName);
        // An earlier pool has already listed this member, so reuse its row.
        if (twin !== undefined && mayBeSame(place, this.placeOf(twin))) {
          rows[id] = twin;
          const decidesState = this.addPlace(twin, place);
          const addsFacts = FACTS.some((fact) => lacks(combined, twin, fact) && !lacks(view, id, fact));
          if (decidesState || addsFacts)
            copies.push({ id, row: twin, name: memberName(combined, twin), decidesState });
          continue;
        }

        // Datacenters often reuse names. If fra already has a web-1, that of ams is shown as web-1.ams.
        const name = takenNames.has(memberName(view, id)) ? fullName : memberName(view, id);
        takenNames.add(name);
        // An outdated list may have a rebuilt member's namesake, which later pools don't mean.
        if (twin === undefined || !this.isStale(view)) byName.set(fullName, count);
        this.places.set(count, [place]);
        copies.push({ id, row: count, name, decidesState: true });
        rows[id] = count;
        count += 1;
      }
      this.rows.set(view.info.id, rows);

      const accusations = view.accusations.flatMap((each) => {
        const accused = copies.find(({ id, decidesState }) => decidesState && id === each.accused)?.row;
        const accuser = rows[each.accuser];
        return accused === undefined || accuser === undefined ? [] : { ...each, accused, accuser };
      });
      combined = {
        ...withRows(combined, view, copies, count),
        accusations: [...combined.accusations, ...accusations],
      };
    }

    return { ...withKnownNames(this.withoutOutdated(combined), own), wanRows: this.wanRows() };
  }

  private wanRows(): ReadonlySet<MemberId> {
    const wans = this.pools.filter(({ view: { info } }) => isWanPool(info.kind, info.plane));
    return new Set(
      wans.flatMap(({ view }) => listedIn(view).flatMap(({ id }) => this.rowOf({ view, id }) ?? [])),
    );
  }

  /**
   * Records that one more pool lists this member, and returns whether the row now takes its state from that pool. For
   * that, the pool must outrank all earlier ones. Even then, nothing changes if both give the same state and the earlier
   * pool is up to date.
   */
  private addPlace(row: MemberId, place: MemberRef): boolean {
    const known = this.placeOf(row);
    const all = this.places.get(row) ?? [known];
    const isNews = stateAt(place) !== stateAt(known) || this.isStale(known.view);
    const decides = isNews && all.every((each) => this.rankOf(place) < this.rankOf(each));
    this.places.set(row, decides ? [place, ...all] : [...all, place]);
    return decides;
  }

  private rankOf({ view, id }: MemberRef): number {
    if (this.isStale(view)) return RANKS.silent;
    if (view.info.isForwarded) return RANKS.forwarded;
    if (view.info.plane === "wan") return RANKS.wan;
    const isAtHome = shownDatacenter(view, id) === ownDatacenter(view) && !isForeign(view, id);
    return isAtHome ? RANKS.ownLan : RANKS.otherLan;
  }

  private isStale(view: PoolView): boolean {
    return this.pools.some((pool) => pool.view === view && pool.isStale);
  }

  /** Whether no pool gives a list any more, so that all states are only the last known ones. */
  get isOld(): boolean {
    return this.pools.every(({ isStale }) => isStale);
  }

  /** Whether this pool's list is out of date while another pool still answers. */
  isOutdated(view: PoolView): boolean {
    return this.isStale(view) && !this.isOld;
  }

  /** Sets the state of a running member to `unknown` if it comes from an outdated pool. */
  private withoutOutdated(view: PoolView): PoolView {
    if (!this.pools.some(({ isStale }) => isStale)) return view;
    const state = view.columns.state.map((code, row) =>
      isActive(stateOf(code)) && this.isOutdated(this.placeOf(row).view) ? stateCode("unknown") : code,
    );
    return { ...view, columns: { ...view.columns, state } };
  }

  private isOffWan(row: MemberId): boolean {
    const [place, ...others] = this.places.get(row) ?? [];
    // "leaving" doesn't count: a server that restarts just after Autopilot's force-leave stays "leaving" in the WAN
    // pool. If it were unreachable, it would be "left".
    const isOff = (other: MemberRef): boolean =>
      !["alive", "leaving"].includes(stateAt(other)) && this.rankOf(other) === RANKS.wan;
    return others.some(isOff) && place?.view.info.plane === "lan" && stateAt(place) === "alive";
  }

  private findingsOf({ view, meant, compared }: ClusterPool): PoolFinding[] {
    return [...withoutMeant(view, meant).findings, ...compared].map((finding) => {
      if (view === this.own) return { view, finding, shown: finding };

      const members = finding.members.flatMap((id) => this.rowOf({ view, id }) ?? []);
      const { sides: _sides, ...words } = finding;
      return { view, finding, shown: { ...words, id: `${view.info.id} ${finding.id}`, members } };
    });
  }
}

function toClusterPool(pool: ObservedPool): ClusterPool {
  const { view, nowMs = view.atMs, isFailing = false, meant = [], compared = [] } = pool;
  const isStale =
    isFailing || isRaftOnly(view) || !isAnswering(view) || nowMs >= (view.overdueAtMs ?? Infinity);
  return { view, nowMs, isFailing, meant, compared, isStale };
}

/** The members that aren't reaped. Memoized, because an update to one pool usually leaves the others unchanged. */
const listedIn = memoize((view: PoolView) =>
  allIds(view)
    .filter((id) => stateOf(view.columns.state[id]) !== "reaped")
    .map((id) => ({ id, fullName: fullName(memberName(view, id), shownDatacenter(view, id)) })),
);

/** Whether two members with one name may be the same agent. Prefers node ids: a server's WAN address may differ. */
function mayBeSame(a: MemberRef, b: MemberRef): boolean {
  const idA = nodeIdAt(a);
  const idB = nodeIdAt(b);
  if (idA !== undefined && idB !== undefined) return idA === idB;

  // Without ids, the name must do between a LAN and a WAN pool. Between pools of one type, compare the addresses.
  if (a.view.info.plane !== b.view.info.plane) return true;
  const addressA = addressOf(a.view, a.id);
  const addressB = addressOf(b.view, b.id);
  return addressA === "" || addressB === "" || addressA === addressB;
}

/** Each report asks this of every member, so it makes no record of all tags. */
function nodeIdAt({ view: { columns, strings, tagSets }, id }: MemberRef): string | undefined {
  const tags = tagSets[columns.tags[id] ?? 0] ?? [];
  for (let at = tags.length - 2; at >= 0; at -= 2)
    if (strings[tags[at] ?? 0] === "id") return strings[tags[at + 1] ?? 0];
  return undefined;
}

export function stateAt({ view, id }: MemberRef): MemberState {
  return stateOf(view.columns.state[id]);
}

/** A member to copy into the combined list: its `id` in its own pool, and the `row` and `name` that it gets. */
interface Copy {
  readonly id: MemberId;
  readonly row: MemberId;
  readonly name: string;
  /** If false, the copy only fills in the `FACTS` that the row lacks. */
  readonly decidesState: boolean;
}

/**
 * The columns that any source may fill in. Gossip keeps only the name of a member that failed long ago, but an API has
 * more.
 */
const FACTS = ["ip", "port", "tags", "datacenter", "versions", "release", "pod"] as const;
type Fact = (typeof FACTS)[number];

function lacks({ columns, strings, tagSets }: PoolView, id: MemberId, fact: Fact): boolean {
  const { holds, width = 1 }: ColumnKind = COLUMNS[fact];
  const value = columns[fact][width * id] ?? 0;
  if (holds === "text") return !strings[value];
  return holds === "tagSet" ? !tagSets[value]?.length : value === 0;
}

/** Whether a column of the row keeps its value in `view`, instead of getting that of the copy from `other`. */
function keepsValue(
  view: PoolView,
  other: PoolView,
  { id, row, decidesState }: Copy,
  column: string,
): boolean {
  if (row >= view.count) return false;

  const fact = FACTS.find((each) => each === column);
  if (fact === undefined) return !decidesState;
  // Keep an address, tag or the like that the row has, unless the copy decides the state and has that value too.
  return !lacks(view, row, fact) && (!decidesState || lacks(other, id, fact));
}

/**
 * Copies members of `other` into `view`, which then has `count` rows. The strings and tag sets of `other` are appended
 * to those of `view`, so their ids shift.
 */
function withRows(view: PoolView, other: PoolView, copies: readonly Copy[], count: number): PoolView {
  if (copies.length === 0) return view;

  const copiedIds = Uint32Array.from(copies, ({ id }) => id);
  const columns = pickRows(other.columns, copiedIds);

  // Name lookups use the first matching string, so these texts must precede `other.strings`.
  const namesAndDatacenters = copies.flatMap(({ id, name }) => [name, shownDatacenter(other, id)]);
  const shifted = (stringId: number): number => view.strings.length + namesAndDatacenters.length + stringId;
  for (const column of textColumns(columns)) column.set(column.map(shifted));

  copies.forEach(({ row }, at) => {
    const nameId = view.strings.length + 2 * at;
    const isNewRow = row >= view.count;
    columns.name[at] = isNewRow ? nameId : (view.columns.name[row] ?? 0);
    columns.datacenter[at] = nameId + 1;
  });
  columns.tags.set(columns.tags.map((tagSetId) => view.tagSets.length + tagSetId));

  for (const [column, { width = 1 }] of COLUMN_LIST)
    for (const [at, copy] of copies.entries())
      if (keepsValue(view, other, copy, column))
        columns[column].set(
          view.columns[column].subarray(width * copy.row, width * (copy.row + 1)),
          width * at,
        );

  return applyDelta(view, {
    revision: view.revision + 1,
    atMs: Math.max(view.atMs, other.atMs),
    count,
    strings: [...namesAndDatacenters, ...other.strings],
    tagSets: other.tagSets.map((set) => set.map(shifted)),
    rows: { ids: Uint32Array.from(copies, ({ row }) => row), columns },
  });
}

const knownNames = new WeakMap<
  Uint32Array,
  { readonly added: string; readonly name: MemberColumns["name"] }
>();

/** Reuses the previous name column if its content is unchanged, because the sort order is cached per column object. */
function withKnownNames(view: PoolView, own: PoolView): PoolView {
  const { name } = view.columns;
  const added = [...name.subarray(own.count, view.count)].map((id) => `${id} ${view.strings[id]}`).join("\n");
  const known = knownNames.get(own.columns.name);
  if (known?.added === added) return { ...view, columns: { ...view.columns, name: known.name } };
  knownNames.set(own.columns.name, { added, name });
  return view;
}

/** What the agents that still answer say about Raft. */
export function currentRaftAnswers({ pools }: WholeCluster): RaftAnswer[] {
  return pools.flatMap(({ view, isStale }) => (isStale ? [] : (view.raftAnswers ?? [])));
}
