/**
 * A view under construction: its rows and lists, and what has changed since the last snapshot or delta.
 * Changes are tracked only if they go through the setters here.
 */
import { formatAddress, type Address } from "../../../base/address.ts";
import { isDown, isGone } from "../../../view/members/memberStates.ts";
import type { PoolEvent } from "../../../view/pool/event.ts";
import { copyColumns, ORIGINS, pickRows, type MemberOrigin } from "../../../view/pool/columns.ts";
import type { ViewDelta, WholeParts } from "../../../view/pool/delta.ts";
import { RETURNED_WITHIN_MS } from "../../../view/members/poolFacts.ts";
import {
  NO_TRAFFIC,
  stateCode,
  stateOf,
  type Coordinate,
  type MemberId,
  type MemberState,
  type PoolInfo,
  type PoolView,
} from "../../../view/pool/poolView.ts";
import type { HeldBelief } from "./belief.ts";
import { EVENTS_KEPT_MAX } from "../poolSource.ts";
import { ViewTable } from "./viewTable.ts";

export class ViewBuilder {
  readonly table = new ViewTable();
  /** How often the strings and tag sets were renumbered. */
  renumbered = 0;
  private reaped = 0;
  private revision = 0;
  private atMs = 0;
  private stringsTaken = 0;
  private tagSetsTaken = 0;
  /** Grows with every change of a row. */
  rowChanges = 0;
  private readonly dirtyRows = new Set<MemberId>();
  private readonly dirtyCoordinates = new Set<MemberId>();
  private readonly dirtyLists = new Set<keyof WholeParts>();
  private readonly coordinates = new Map<MemberId, Coordinate>();
  private events: PoolEvent[] = [];
  private lists: WholeParts;

  /** `failedAtMs` has the failures that an earlier watch has seen, by name. */
  constructor(
    info: PoolInfo,
    private readonly failedAtMs: ReadonlyMap<string, number> = new Map(),
  ) {
    const none = { accusations: [], reporters: [], edges: [], findings: [], problems: [] };
    this.lists = { info, traffic: NO_TRAFFIC, ...none };
  }

  /** How many members the pool has: the rows, without the reaped ones. */
  get size(): number {
    return this.table.count - this.reaped;
  }

  /** Gives a row to a new name. Whoever else keeps something by the member's id must forget that. */
  reuseRow(id: MemberId, name: string, nowMs: number): void {
    this.reaped -= Number(this.state(id) === "reaped");
    this.table.reuse(id, name, nowMs);
    this.coordinates.delete(id);
    if (this.lists.lastElected === id) this.set("lastElected", undefined);
    this.changeRow(id);
  }

  state(id: MemberId): MemberState {
    return stateOf(this.table.columns.state[id]);
  }

  belief(id: MemberId, nowMs: number): HeldBelief {
    const forMs = nowMs - (this.table.columns.stateSinceMs[id] ?? 0);
    return { state: this.state(id), incarnation: this.incarnation(id), forMs };
  }

  /** Whether the table already has this state and incarnation. */
  isBelieved(id: MemberId, state: MemberState, incarnation: number): boolean {
    const { columns } = this.table;
    return columns.state[id] === stateCode(state) && columns.incarnation[id] === incarnation;
  }

  incarnation(id: MemberId): number {
    return this.table.columns.incarnation[id] ?? 0;
  }

  /** `ip:port` as the table has it, ":0" while unknown. */
  address(id: MemberId): string {
    const { columns, strings } = this.table;
    const ip = strings.strings[columns.ip[id] ?? 0] ?? "";
    return formatAddress({ ip, port: columns.port[id] ?? 0 });
  }

  isAt(id: MemberId, { ip, port }: Address): boolean {
    const { columns, strings } = this.table;
    return columns.port[id] === port && strings.strings[columns.ip[id] ?? 0] === ip;
  }

  /**
   * Sets state and incarnation. `stateSinceMs` changes only with the state; `sinceMs` is 0 if it is unknown.
   */
  setBelief(id: MemberId, state: MemberState, incarnation: number, nowMs: number, sinceMs = nowMs): void {
    const { columns } = this.table;
    if (this.state(id) === "failed" && state === "alive") columns.returnedAtMs[id] = nowMs;
    if (this.state(id) !== state) {
      const wasJustDown =
        columns.wasDown[id] === 1 && nowMs - (columns.stateSinceMs[id] ?? 0) < RETURNED_WITHIN_MS;
      columns.wasDown[id] = Number(isDown(this.state(id)) || (state === "suspect" && wasJustDown));
      // Autopilot marks a crashed server as left within seconds.
      const earlierMs = isGone(state) && sinceMs === 0 ? this.failedAtMs.get(this.table.name(id)) : undefined;
      columns.stateSinceMs[id] = earlierMs ?? sinceMs;
    }
    if (state === "alive") columns.wasRemoved[id] = 0;
    this.reaped += Number(state === "reaped") - Number(this.state(id) === "reaped");
    columns.state[id] = stateCode(state);
    columns.incarnation[id] = incarnation;
    this.touched(id, nowMs);
  }

  setIdentity(id: MemberId, ip: string, port: number, tagSet: number, datacenter: string): boolean {
    const { columns, strings } = this.table;
    const ipId = strings.id(ip);
    const datacenterId = strings.id(datacenter);
    const isSame = columns.ip[id] === ipId && columns.port[id] === port && columns.tags[id] === tagSet;
    if (isSame) return false;
    columns.ip[id] = ipId;
    columns.port[id] = port;
    columns.tags[id] = tagSet;
    columns.datacenter[id] = datacenterId;
    this.changeRow(id);
    return true;
  }

  setRemoved(id: MemberId): void {
    this.table.columns.wasRemoved[id] = 1;
    this.changeRow(id);
  }

  setVersions(id: MemberId, versions: readonly number[]): void {
    const { versions: held } = this.table.columns;
    if (versions.every((value, i) => held[6 * id + i] === value)) return;
    held.set(versions, 6 * id);
    this.changeRow(id);
  }

  setRtt(id: MemberId, rttMs: number, coordinate: Coordinate | undefined, nowMs: number): void {
    this.table.columns.rttMs[id] = rttMs;
    this.set("answeredPings", (this.get("answeredPings") ?? 0) + 1);
    this.touched(id, nowMs);
    if (coordinate !== undefined) this.setCoordinate(id, coordinate);
  }

  /** A ring has no datacenters: its members are grouped by product. */
  setRings(id: MemberId, rings: number, system: string): void {
    const { columns, strings } = this.table;
    if (columns.rings[id] === rings && columns.datacenter[id] === strings.id(system)) return;
    columns.rings[id] = rings;
    columns.datacenter[id] = strings.id(system);
    this.changeRow(id);
  }

  /** Returns whether the release or the pod changed. */
  setRelease(id: MemberId, release: string, pod: string): boolean {
    const { columns, strings } = this.table;
    if (columns.release[id] === strings.id(release) && columns.pod[id] === strings.id(pod)) return false;
    columns.release[id] = strings.id(release);
    columns.pod[id] = strings.id(pod);
    this.changeRow(id);
    return true;
  }

  /** Returns whether the origin changed. */
  setOrigin(id: MemberId, origin: MemberOrigin): boolean {
    const code = ORIGINS.indexOf(origin);
    if (this.table.columns.origin[id] === code) return false;
    this.table.columns.origin[id] = code;
    this.changeRow(id);
    return true;
  }

  setCoordinate(id: MemberId, coordinate: Coordinate): void {
    this.coordinates.set(id, coordinate);
    this.dirtyCoordinates.add(id);
  }

  set<K extends keyof WholeParts>(list: K, value: WholeParts[K]): void {
    this.lists = { ...this.lists, [list]: value };
    this.dirtyLists.add(list);
  }

  get<K extends keyof WholeParts>(list: K): WholeParts[K] {
    return this.lists[list];
  }

  notify(event: PoolEvent): void {
    this.events.push(event);
    // Only a reader that has stopped taking events lets this many pile up. Drop the older half.
    if (this.events.length > EVENTS_KEPT_MAX) this.events = this.events.slice(EVENTS_KEPT_MAX / 2);
  }

  takeEvents(): PoolEvent[] {
    const taken = this.events;
    this.events = [];
    return taken;
  }

  get hasEvents(): boolean {
    return this.events.length > 0;
  }

  get hasChanges(): boolean {
    return this.dirtyRows.size + this.dirtyCoordinates.size + this.dirtyLists.size > 0;
  }

  /** A copy of everything, at a revision that the next delta continues. */
  snapshot(nowMs: number): PoolView {
    // Only a snapshot may renumber the strings: deltas refer to the numbers that readers have.
    if (this.table.isWasteful) {
      this.table.forgetUnused();
      this.renumbered += 1;
    }

    this.atMs = nowMs;
    this.revision += 1;
    this.clearChanges();
    const { count, strings, tagSets } = this.table;
    return {
      revision: this.revision,
      atMs: this.atMs,
      count,
      strings: [...strings.strings],
      tagSets: [...tagSets],
      columns: copyColumns(this.table.columns, count, Math.max(1, count)),
      coordinates: new Map(this.coordinates),
      ...this.lists,
    };
  }

  /**
   * What has changed. If too many strings are unused, it skips a revision, so that readers ask for a
   * compacted snapshot.
   */
  takeDelta(nowMs: number): ViewDelta | undefined {
    if (!this.hasChanges) return undefined;

    this.atMs = nowMs;
    this.revision += this.table.isWasteful ? 2 : 1;

    const ids = Uint32Array.from(this.dirtyRows);
    const coordinates = [...this.dirtyCoordinates].flatMap((id) => {
      const coordinate = this.coordinates.get(id);
      return coordinate === undefined ? [] : [[id, coordinate] as const];
    });
    const delta: ViewDelta = {
      revision: this.revision,
      atMs: nowMs,
      count: this.table.count,
      strings: this.table.strings.strings.slice(this.stringsTaken),
      tagSets: this.table.tagSets.slice(this.tagSetsTaken),
      rows: { ids, columns: pickRows(this.table.columns, ids) },
      ...(coordinates.length > 0 ? { coordinates } : {}),
      ...Object.fromEntries([...this.dirtyLists].map((list) => [list, this.lists[list]])),
    };

    this.clearChanges();
    return delta;
  }

  private changeRow(id: MemberId): void {
    this.dirtyRows.add(id);
    this.rowChanges += 1;
  }

  private touched(id: MemberId, nowMs: number): void {
    this.table.columns.lastSeenMs[id] = nowMs;
    this.changeRow(id);
  }

  private clearChanges(): void {
    this.stringsTaken = this.table.strings.strings.length;
    this.tagSetsTaken = this.table.tagSets.length;
    this.dirtyRows.clear();
    this.dirtyCoordinates.clear();
    this.dirtyLists.clear();
  }
}
