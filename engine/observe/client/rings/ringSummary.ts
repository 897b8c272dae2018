/**
 * Reads the ring store in an answer from Loki, Tempo, Mimir or Alertmanager: each member's product and roles,
 * and which members were running long before they appeared. Keys alone don't prove a merge, because pools
 * keep each other's keys after they are separated.
 */
import { portIn, withoutPort } from "../../../base/hostPort.ts";
import { parseIp } from "../../../base/address.ts";
import { addTo } from "../../../base/collections.ts";
import type { SeenStore } from "../../../diagnose/evidence/evidence.ts";
import type { MemberOrigin } from "../../../view/pool/columns.ts";
import { RESTART_MS } from "../../../view/members/namedPeers.ts";
import {
  hostOf,
  ownersOfKey,
  ringBit,
  ringRoles,
  startOfPeer,
  systemOfName,
  systemOfRings,
  systemsThatNeed,
  takesWrites,
} from "../../../view/members/ringRoles.ts";
import {
  HEARTBEAT_TIMEOUT_MS,
  type KafkaPartition,
  type RingCopy,
  type RingEntry,
  type RingMember,
} from "../../../view/pool/ringCopy.ts";
import type { MemberId, OwnedPartition, StrayInstance } from "../../../view/pool/poolView.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import type { RingInstance, RingStore } from "../../../protocol/wire/ringStore.ts";
import type { ViewBuilder } from "../members/viewBuilder.ts";

/** A member is listed within this time after its start, ms. */
const JOIN_MS = 20_000;
/** All members of a merged pool appear within this time, ms. */
const TOGETHER_MS = 30_000;
const STRAYS_MAX = 1_000;

export interface RunningMember {
  ip: string;
  isSuspect?: boolean;
  /** As bits of `view/members/ringRoles.ts`. */
  rings: number;
  /** How long ago it entered its first ring, ms; 0 if that is unknown. */
  ageMs: number;
}

/** A ring store, matched with the running members of the same answer. */
export interface RingSummary {
  readonly isAlertmanager: boolean;
  /** By name. */
  readonly members: ReadonlyMap<string, Readonly<RunningMember>>;
  /** Keys under which a running member has a fresh heartbeat. */
  readonly keys: readonly string[];
  /** Only entries of the rings that this pool uses. */
  readonly strays: readonly StrayInstance[];
  readonly partitions: readonly OwnedPartition[];
  /** The rings that this pool uses, by key. An instance that has unregistered is `left` for some minutes. */
  readonly instances: ReadonlyMap<string, readonly RingEntry[]>;
  /** The partitions that queries need, by the key of their owners' ring. */
  readonly queried: ReadonlyMap<string, readonly KafkaPartition[]>;
}

export function summarizeRings(store: RingStore, rows: PushPullColumns): RingSummary {
  return matchRings(store, runningIn(rows, store.of === "alertmanager" ? ringBit("sil") : 0));
}

/** It adds each member's rings and age to `members`. `clockMs` stands in if no running member has a heartbeat. */
export function matchRings(
  store: RingStore,
  members: ReadonlyMap<string, RunningMember>,
  clockMs = 0,
): RingSummary {
  const { instances } = store;
  const namesAtIp = Map.groupBy([...members.keys()], (name) => members.get(name)?.ip);
  const namesOnHost = Map.groupBy([...members.keys()], hostOf);

  const located = instances
    .filter(({ state }) => state !== "left")
    .map((instance) => ({ ...instance, ip: ipOf(instance) }));
  // Where ids are host names, addresses aren't matched: a pod may reuse the address of an old instance.
  const keysWithHostIds = new Set(located.flatMap(({ key, id }) => (namesOnHost.has(id) ? [key] : [])));
  const ownersOf = ({ key, id, ip }: (typeof located)[number]): readonly string[] =>
    namesOnHost.get(id) ?? (keysWithHostIds.has(key) ? undefined : namesAtIp.get(ip)) ?? [];

  // Take the current time from the upper quartile of the heartbeats, because any single clock may be wrong.
  const beats = located.flatMap((each) => (ownersOf(each).length > 0 ? [each.heartbeatMs] : []));
  const nowMs = beats.sort((a, b) => a - b)[Math.floor(beats.length * 0.75)] ?? clockMs;

  const keys = new Set<string>();
  const usedKeys = new Set<string>();
  const running = new Map<string, readonly string[]>();
  const strays: StrayInstance[] = [];
  const byKey = new Map<string, RingEntry[]>(store.keys.map((key) => [key, []]));
  for (const instance of located) {
    const { key, id, ip, state, heartbeatMs, registeredMs } = instance;
    const owners = ownersOf(instance);
    const isFresh = nowMs - heartbeatMs <= HEARTBEAT_TIMEOUT_MS;
    const isStray = owners.length === 0 || (!isFresh && !namesOnHost.has(id));
    if (isStray) strays.push({ key, id, ip, isUnhealthy: !isFresh && state !== "leaving" });
    // If its member is alive, an old heartbeat may only be a clock that is behind.
    const isInDoubt = isStray || owners.every((name) => members.get(name)?.isSuspect);
    addTo(byKey, key, asEntry(instance, isInDoubt ? nowMs - heartbeatMs : 0));

    // Heartbeats may be minutes apart, so an old one still counts if an alive member has the instance's name.
    if (isStray || (isInDoubt && !isFresh)) continue;
    usedKeys.add(key);
    running.set(id, owners);
    // But it shows no product: it may be left from a merge with another program on the same host.
    if (!isFresh && systemOfRings(ringBit(key)) !== "") continue;
    if (isFresh) keys.add(key);

    // If several members may own the instance, its address has to decide.
    const candidates = owners.length === 1 ? owners : (namesAtIp.get(ip) ?? []);
    const member = candidates.length === 1 ? members.get(candidates[0] ?? "") : undefined;
    if (member === undefined) continue;
    member.rings |= ringBit(key);
    if (registeredMs > 0) member.ageMs = Math.max(member.ageMs, heartbeatMs - registeredMs);
  }

  for (const each of instances) if (each.state === "left") addTo(byKey, each.key, asEntry(each, 0));

  for (const key of neededKeys(store, members, usedKeys)) usedKeys.add(key);
  const used = strays.filter(({ key }) => usedKeys.has(key)).slice(0, STRAYS_MAX);
  const queried = queriedPartitions(store, members, running);
  // Distributors need the ingesters' ring even if no ingester runs.
  const isUsed = (key: string): boolean =>
    usedKeys.has(key) ||
    queried.has(key) ||
    (takesWrites("ingester", store.keys) && usedKeys.has(key.replace(/ring$/, "distributor")));
  return {
    isAlertmanager: store.of === "alertmanager",
    members,
    keys: [...keys].sort(),
    strays: used,
    partitions: ownedPartitions(store, running),
    instances: new Map([...byKey].filter(([key]) => isUsed(key))),
    queried,
  };
}

/**
 * A ring in which nothing runs may be what a merge has left behind. It still counts if this product needs it, and doesn't use
 * it under another key.
 */
function neededKeys(
  { keys }: RingStore,
  members: RingSummary["members"],
  used: ReadonlySet<string>,
): string[] {
  const usedBits = new Set([...used].map(ringBit));
  return keys.filter(
    (key) => !usedBits.has(ringBit(key)) && systemsThatNeed(key).some((system) => mayRun(system, members)),
  );
}

/** `running` has the members that run each instance. */
function ownedPartitions(
  { partitions }: RingStore,
  running: ReadonlyMap<string, readonly string[]>,
): OwnedPartition[] {
  return partitions.slice(0, STRAYS_MAX).map(({ key, number, owners }) => ({
    key,
    number,
    members: owners.flatMap((id) => running.get(id) ?? []),
  }));
}

/** Leaves out what a merge with another product has left behind: no owner runs, and the members are of other products. */
function queriedPartitions(
  { keys, partitions }: RingStore,
  members: RingSummary["members"],
  running: ReadonlyMap<string, unknown>,
): RingSummary["queried"] {
  const queried = new Map<string, KafkaPartition[]>();
  for (const [key, all] of Map.groupBy(partitions, (each) => each.key)) {
    const ring = ownersOfKey(key);
    const ringKey = keys.find((each) => ringRoles(ringBit(each)) === ring?.role);
    const isOwn =
      all.some(({ owners }) => owners.some((id) => running.has(id))) ||
      mayRun(ring?.partitions?.system, members);
    if (ringKey !== undefined && isOwn) queried.set(ringKey, all);
  }
  return queried;
}

/** Whether a member is of this product, or none shows which it is. */
function mayRun(system: string | undefined, members: RingSummary["members"]): boolean {
  const systems = [...members].map(([name, { rings }]) => systemOfRings(rings, name) || systemOfName(name));
  return systems.some((each) => each === system) || systems.every((each) => each === "");
}

function runningIn(rows: PushPullColumns, rings: number): Map<string, RunningMember> {
  const members = new Map<string, RunningMember>();
  for (const [row, name] of rows.names.entries()) {
    const state = rows.state(row);
    if (state === "alive" || state === "suspect")
      members.set(name, { ip: rows.ip(row), isSuspect: state === "suspect", rings, ageMs: 0 });
  }
  return members;
}

/** The instance as its ring's page would list it. */
function asEntry(instance: RingInstance, silentMs: number): RingEntry {
  const { id, address, state, zone, hasTokens, isReadOnly } = instance;
  const entry = {
    name: id,
    ip: ipOf(instance),
    port: portIn(address) ?? 0,
    ...(zone !== "" && { zone }),
    ...(isReadOnly && { isReadOnly }),
  };
  if (state === "left") return { ...entry, state };

  // It may keep its place while it restarts.
  if (state === "leaving") return { ...entry, state: silentMs > RESTART_MS.announced ? "failed" : "leaving" };
  if (silentMs > HEARTBEAT_TIMEOUT_MS) return { ...entry, state: "failed" };
  if (state === "active") return { ...entry, state: "alive" };
  return { ...entry, state: "alive", isJoining: true, ...(!hasTokens && { hasNoTokens: true }) };
}

export function storeOf(from: string, { keys }: RingSummary): SeenStore {
  return { from, system: "", keys, isLive: true };
}

/** The rings of the member called `holder`. Gossip doesn't show the replication factor. */
export function copyOf(from: string, holder: string, summary: RingSummary): RingCopy {
  const partitionKeys = summary.partitions.map(({ key }) => key);
  const rings = [...summary.instances].map(([key, entries]) => {
    const role = ringRoles(ringBit(key)) || key;
    return {
      from: `${from}, ${key}`,
      role,
      instances: entries.filter(({ state }) => state !== "left"),
      departed: entries.filter(({ state }) => state === "left"),
      takesWrites: takesWrites(role, partitionKeys),
      partitions: summary.queried.get(key),
    };
  });

  const members = [...summary.members].map(([name, { ip, rings, isSuspect = false }]) => ({
    name,
    ip,
    isSuspect,
    ...ringFacts(rings, name),
  }));
  const isOfDistributor = ((summary.members.get(holder)?.rings ?? 0) & ringBit("distributor")) !== 0;
  return { from, members, rings, isOfDistributor };
}

export function ringFacts(rings: number, name: string): Pick<RingMember, "system" | "roles"> {
  const system = systemOfRings(rings, name);
  const roles = ringRoles(rings);
  return { ...(system === "" ? {} : { system }), ...(roles === "" ? {} : { roles }) };
}

function ipOf({ address }: RingInstance): string {
  const ip = parseIp(withoutPort(address));
  return ip.ok ? ip.value : "";
}

/** A member across its restarts, each of which gives it a new name. */
interface Resident {
  /**
   * Time of the last answer without this member, ms since 1970; 0 if it was there from the start. `appearedAtMs` is the
   * time of the first answer with it.
   */
  readonly absentAtMs: number;
  readonly appearedAtMs: number;
  /** It was already running before it appeared in the pool. */
  ranBefore: boolean;
  origin: MemberOrigin;
}

/** How many hosts are remembered beyond those that have a row or an entry. */
const GONE_KEPT = 1_000;

export class RingTracker {
  /** By host, or for Alertmanager by address. The one that was listed last comes last. */
  private readonly residents = new Map<string, Resident>();
  private answeredAtMs = 0;

  constructor(private readonly viewBuilder: ViewBuilder) {}

  /** Writes products, roles and origins to the view. */
  handleAnswer(nowMs: number, { isAlertmanager, members, strays }: RingSummary): void {
    // An ingester that is restarting just now keeps its old entry.
    if (this.answeredAtMs === 0) for (const { id } of strays) this.resident(id, nowMs);

    const present = new Map<MemberId, Resident>();
    for (const [name, { rings, ageMs }] of members) {
      const id = this.viewBuilder.table.find(name);
      if (id === undefined) continue;
      this.viewBuilder.setRings(id, rings, systemOfRings(rings, name));

      const startMs = isAlertmanager ? startOfPeer(name) : nowMs - ageMs;
      if (startMs === undefined) continue;
      const resident = this.resident(isAlertmanager ? this.viewBuilder.address(id) : hostOf(name), nowMs);
      resident.ranBefore ||= startMs < resident.absentAtMs - JOIN_MS;
      present.set(id, resident);
    }

    const newcomers = [...new Set(present.values())].filter(
      ({ absentAtMs, appearedAtMs }) => absentAtMs > 0 && appearedAtMs >= this.answeredAtMs - TOGETHER_MS,
    );
    // If only one newcomer was already running, it may just have been slow to join.
    if (newcomers.filter(({ ranBefore }) => ranBefore).length > 1)
      for (const resident of newcomers) resident.origin = resident.ranBefore ? "elsewhere" : "either";
    const isMerged = present.values().some(({ origin }) => origin === "elsewhere");
    for (const resident of newcomers) if (isMerged && resident.origin === "here") resident.origin = "either";

    for (const [id, { origin }] of present) this.viewBuilder.setOrigin(id, origin);
    this.answeredAtMs = nowMs;

    const kept = this.viewBuilder.table.count + strays.length + GONE_KEPT;
    for (const key of [...this.residents.keys()].slice(0, -kept)) this.residents.delete(key);
  }

  /** Whether this answer has members that came in a merge, and none of the pool's own any more. */
  isOfOtherCluster({ isAlertmanager, members }: RingSummary): boolean {
    const origins = [...members.keys()].map((name) => {
      const id = this.viewBuilder.table.find(name);
      const address = id === undefined ? "" : this.viewBuilder.address(id);
      return this.residents.get(isAlertmanager ? address : hostOf(name))?.origin;
    });
    return origins.includes("elsewhere") && !origins.includes("here");
  }

  private resident(key: string, appearedAtMs: number): Resident {
    const resident = this.residents.get(key) ?? {
      absentAtMs: this.answeredAtMs,
      appearedAtMs,
      ranBefore: false,
      origin: "here",
    };
    this.residents.delete(key);
    this.residents.set(key, resident);
    return resident;
  }
}
