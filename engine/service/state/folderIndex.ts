/**
 * Finds a cluster's folder in the state folder. A cluster is stored under its name, or else under its first address. Each
 * folder lists the addresses through which its cluster was read, so that a command finds it by any of them.
 */
import { readdirSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { isLoopback } from "../../base/address.ts";
import { withPort } from "../../base/hostPort.ts";
import { t } from "../../base/message.ts";
import { formatVia } from "../../base/via.ts";
import { reasonOf } from "../../io/files/fileReason.ts";
import { FolderStore, hashOf, usualStateFolder } from "../../io/files/stateFolder.ts";
import { ownAddresses } from "../../io/network/transport/addresses.ts";
import { LISTED_MS } from "../../view/members/timings.ts";
import { roleOf } from "../../view/members/role.ts";
import { allIds, memberRow, stateCode, type PoolView } from "../../view/pool/poolView.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import { warn } from "../../io/log.ts";

export interface StoredAddress {
  readonly poolId: string;
  /** As `placeOf` writes it. Absent for an address that may lead elsewhere tomorrow. */
  readonly place?: string | undefined;
}

export interface ClusterIndex {
  readonly name?: string | undefined;
  /** The addresses through which each cluster was read. A command may watch several clusters. */
  readonly ways: readonly (readonly StoredAddress[])[];
  /** By pool id: where the other members of that pool answer in the same way. */
  readonly memberPlaces?: Readonly<Record<string, readonly string[]>>;
  readonly readAtMs: number;
}

export interface StoredCluster {
  readonly folder: string;
  /** Undefined for a folder that doesn't exist yet. */
  readonly index: ClusterIndex | undefined;
}

/** The most members of a pool through which a check finds its folder. */
const MEMBERS_MAX = 100;
/** A watcher that has read its cluster this lately is taken to run. */
const RUNNING_MS = 60_000;

export function clustersFolder(stateDir: string | undefined): string {
  return path.join(path.resolve(stateDir ?? usualStateFolder()), "clusters");
}

/** Whether watchers have known these places as two clusters, neither of which had a member at the other's. */
export function areStoredApart(root: string, a: string, b: string): boolean {
  const clusters = allIn(root)
    .filter(({ index }) => !isExpired(index))
    .flatMap(({ index }) =>
      index.ways.map((addresses) =>
        addresses.flatMap(({ poolId, place }) => [place, ...(index.memberPlaces?.[poolId] ?? [])]),
      ),
    );
  const hasOnly = (own: string, other: string): boolean =>
    clusters.some((places) => places.includes(own) && !places.includes(other));
  return hasOnly(a, b) && hasOnly(b, a);
}

/**
 * The folder of the cluster with this name. Without a name, that of the latest watcher of one of these places, or else,
 * with `anyMember`, of a pool that has a member there.
 */
export function findStoredCluster(
  root: string,
  name: string | undefined,
  places: readonly string[],
  reach: "watched" | "anyMember" = "watched",
): StoredCluster {
  const isWatched = ({ ways }: ClusterIndex): boolean =>
    ways.flat().some(({ place = "" }) => places.includes(place));
  const hasMember = ({ memberPlaces = {} }: ClusterIndex): boolean =>
    reach === "anyMember" &&
    Object.values(memberPlaces).some((each) => each.some((place) => places.includes(place)));

  const all = allIn(root).filter(({ index }) => !isExpired(index));
  const found = name
    ? all.find(({ index }) => index.name === name)
    : (all.find(({ index }) => isWatched(index)) ?? all.find(({ index }) => hasMember(index)));

  const key = name ?? places[0] ?? "";
  const folder = `${key.replaceAll(/[^\w.-]+/g, "_").slice(0, 60)}-${hashOf(`${name === undefined} ${key}`)}`;
  return found ?? { folder: path.join(root, folder), index: undefined };
}

/**
 * The folder of a cluster in `clusters.yaml`. What was learned at its addresses before it had that name still holds. A
 * watcher takes over only a folder that has no other name.
 */
export function findStoredEntry(
  root: string,
  name: string,
  places: readonly string[],
  reach: "watched" | "anyMember",
): StoredCluster {
  const own = findStoredCluster(root, name, places);
  if (own.index !== undefined) return own;

  const earlier = findStoredCluster(root, undefined, places, reach);
  const isFree = earlier.index !== undefined && (reach === "anyMember" || earlier.index.name === undefined);
  return isFree ? earlier : own;
}

/** Gives a cluster's memory, history and alerts its new name. No watch of this process may have the folder open. */
export function renameStored(root: string, from: string, to: string): void {
  const { folder, index } = findStoredCluster(root, from, []);
  const taken = findStoredCluster(root, to, []).index;
  // Another service on this state folder has been quicker.
  if (index === undefined || (taken !== undefined && Date.now() - taken.readAtMs < RUNNING_MS)) return;
  // A cluster that once had the new name keeps its history.
  if (taken !== undefined) renameStored(root, to, `${to}.until-${taken.readAtMs}`);

  try {
    const renamed = findStoredCluster(root, to, []).folder;
    renameSync(folder, renamed);
    new FolderStore<{ index: ClusterIndex }>(renamed, { mayWrite: () => true, warn }).write("index", {
      ...index,
      name: to,
    });
  } catch (error) {
    warn(t`cannot rename ${folder}: ${reasonOf(error)}. Its journal stays under the name ${from}.`);
  }
}

/** The names of the clusters that are stored, and the first address of each that has no name. */
export function storedNames(root: string, isWanted = (_folder: string) => true): string[] {
  const stored = allIn(root).filter(({ folder, index }) => !isExpired(index) && isWanted(folder));
  return stored.flatMap(({ index }) => index.name ?? index.ways[0]?.[0]?.place ?? []);
}

export function removeExpired(root: string): void {
  for (const { folder, index } of allIn(root))
    try {
      if (isExpired(index)) rmSync(folder, { recursive: true });
    } catch {
      // It isn't read any more, so it only takes up room.
    }
}

/** An address in one spelling, with the tunnel or the context that gives it its meaning. */
export function placeOf({ api, seed, via }: Pick<AttachRequest, "api" | "seed" | "via">): string {
  if (api?.kind === "kubernetes") return `kube://${api.context}/${api.target}`;

  const hostPort = withPort(seed.host, seed.port);
  const scheme = api === undefined ? "" : "rpc://";
  const address = api !== undefined && "url" in api ? api.url : `${scheme}${hostPort}`;
  return via === undefined ? address : `${address}@${formatVia(via)}`;
}

/** With those of its fallback addresses. */
export function placesOf(request: AttachRequest): string[] {
  return (request.fallbacks?.addresses ?? [request]).map((address) => placeOf({ ...request, ...address }));
}

/** Where the pool's members answer, the servers first: by gossip, and at the port of this request's API. */
export function memberPlacesOf(request: AttachRequest, view: PoolView): string[] {
  const { api, ...byGossip } = request;
  const { seed } = request;
  const present = allIds(view).filter((id) => view.columns.state[id] !== stateCode("left"));
  const servers = present.filter((id) => roleOf(view, id) === "server");
  return [...new Set([...servers, ...present.slice(0, MEMBERS_MAX)])].slice(0, MEMBERS_MAX).flatMap((id) => {
    const { ip, port } = memberRow(view, id);
    const gossip = placeOf({ ...byGossip, seed: { host: ip, port } });
    if (api === undefined || !("url" in api)) return gossip;
    const url = api.url.replace(withPort(seed.host, seed.port), withPort(ip, seed.port));
    return [gossip, placeOf({ ...request, api: { ...api, url } })];
  });
}

/** Whether the address will mean the same cluster tomorrow. On loopback, it may be a tunnel; `view` shows that. */
export function isLasting({ api, seed, via }: AttachRequest, view: PoolView | undefined): boolean {
  if (api?.kind === "kubernetes") return api.context !== "";
  if (via !== undefined || !isLoopback(seed.host)) return true;

  const ip = view && agentIp(view);
  return ip !== undefined && ((ip === seed.host && ip !== "127.0.0.1") || ownAddresses().includes(ip));
}

/** An agent in development mode is alone at 127.0.0.1, and has new data at each start. */
export function isDevAgent(view: PoolView): boolean {
  return view.count === 1 && view.raftAnswers !== undefined && memberRow(view, 0).ip === "127.0.0.1";
}

function agentIp(view: PoolView): string | undefined {
  const id = view.reporters[0]?.member;
  return id === undefined ? undefined : memberRow(view, id).ip;
}

function isExpired({ name, readAtMs }: ClusterIndex): boolean {
  return name === undefined && Date.now() - readAtMs > LISTED_MS;
}

const warned = new Set<string>();

/** The folders are read in several passes, and a watcher writes in each round. */
export function warnOnce(text: string, topic = text): void {
  if (!warned.has(topic)) warn(text);
  warned.add(topic);
}

/** The latest first. Of two watchers that run, the one with a name comes first, since it has the decisions. */
function allIn(root: string): { folder: string; index: ClusterIndex }[] {
  const isNamedNow = ({ name, readAtMs }: ClusterIndex): number =>
    Number(name !== undefined && Date.now() - readAtMs < RUNNING_MS);
  return foldersIn(root)
    .flatMap((folder) => {
      const index = new FolderStore<{ index: ClusterIndex }>(folder, {
        mayWrite: () => false,
        warn: warnOnce,
      }).read("index");
      return index === undefined ? [] : { folder, index };
    })
    .sort((a, b) => isNamedNow(b.index) - isNamedNow(a.index) || b.index.readAtMs - a.index.readAtMs);
}

/** None if the folder can't be read. A watcher says so when it can't write there. */
function foldersIn(root: string): string[] {
  try {
    return readdirSync(root).map((name) => path.join(root, name));
  } catch {
    return [];
  }
}
