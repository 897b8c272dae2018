/** What a watch needs to know of one pool and its reader, whether that runs in this thread or in another. */
import { t } from "../../base/message.ts";
import { formatVia, type Via } from "../../base/via.ts";
import type { NamedPool } from "../../diagnose/evidence/evidence.ts";
import type { ApiAccess, PoolMemory } from "../../view/requests/poolProtocol.ts";
import type { MeantPool } from "../../view/separation/declaredPools.ts";
import type { SharedRaft } from "../../view/cluster/sameCluster.ts";
import type { ClusterId } from "../../view/pool/clusterIds.ts";
import type {
  FindingRow,
  PoolInfo,
  PoolKind,
  PoolProblem,
  Plane,
  PoolView,
} from "../../view/pool/poolView.ts";
import type { PoolComparer } from "./poolComparison.ts";

/** Where a pool is asked. */
export interface PoolAddress {
  readonly id: string;
  readonly name: string;
  readonly kind: PoolKind;
  readonly plane: Plane;
  /** Set for the LAN pool of another datacenter, whose name is known before it answers. */
  readonly datacenter?: string;
  readonly host: string;
  readonly port: number;
  readonly confirmedCidrs: readonly string[];
  /** If absent, the pool is observed through its gossip port. */
  readonly api?: Pick<ApiAccess, "kind">;
  /** The name of its entry in `clusters.yaml`, where one watch may have several. */
  readonly entry?: string;
  /** What its connections go through. */
  readonly via?: Via;
  /** The declared environment. A production pool is never joined. */
  readonly environment?: PoolInfo["environment"];
  /** Set if the editor reaches one of its test clusters over the network. Such a pool is never stored. */
  readonly testCluster?: PoolInfo["testCluster"];
}

/**
 * `member`: Lanekeeper joined the pool, and must leave before detaching. `followed`: the pool belongs to a
 * test cluster or a recording, so it cannot be attached again.
 */
export type SessionRole = "guest" | "member" | "followed";

export interface Session {
  readonly pool: PoolAddress;
  readonly role: SessionRole;
  /** Undefined before the first answer. */
  readonly view: PoolView | undefined;
  /** Why the pool isn't being read. */
  readonly problem: PoolProblem | undefined;
  readonly hasEnded: boolean;
  /** The groups that the user declared to be one pool. */
  readonly meant: readonly MeantPool[];
  /** How far the pool's clock is ahead of the watch's, ms. */
  readonly aheadMs: number;
  /** The same object in the next session, if only the pool's settings changed. */
  readonly observation: object;
  /** Resolves when the pool has answered, or failed to. */
  settled(): Promise<void>;
  shareRaft(raft: SharedRaft): void;
  end(): Promise<void>;
}

/** Whoever owns the sessions. */
export interface SessionHost<Own extends Session> {
  list(): readonly Own[];
  /** APIs that are read for their Raft alone, and aren't shown. */
  raftReaders(): readonly Own[];
  /** Whether to read the WAN pool and the other datacenters along with a pool that the user named. */
  wantsFederation(given: Own): boolean;
  /**
   * Set if the user hasn't asked for the federation. By gossip, only the WAN pool's list is judged then, and it is no
   * problem of the cluster if that can't be read.
   */
  readonly judgesOnlyWanList?: boolean;
  /** With `judgesOnlyWanList`, the other datacenters' LAN pools are still read, so that their clients are shown. */
  readonly listsOtherLans?: boolean;
  /** False if the user forbids to ask servers outside the allowed ranges. */
  readonly asksServers?: boolean | undefined;
  /** The user has asked for the WAN pool, so it is also a problem if no server may be asked for it. */
  readonly requiresWan?: boolean;
  /** Its APIs read the other datacenters by themselves, so a client's needs no WAN pool. */
  readonly readsOtherDatacenters?: boolean;
  /** The user has declared all members to be one pool. */
  readonly isOnePool?: boolean;
  /** Whether the addresses were typed in one command, or even as one cluster. In the editor, they are unrelated. */
  readonly givenAs?: "oneCommand" | "oneCluster";
  /** The ID in the entry of a named cluster. It counts until another is remembered. */
  readonly savedId?: ClusterId | undefined;
  /** The APIs that should have been `raftReaders` for this pool, but have failed. */
  failedReadersOf?(given: Own): readonly Pick<Session, "pool" | "problem">[];
  /** Starts a session that isn't listed yet, with the secrets of the named pool. */
  observeUnlisted(pool: Own["pool"], namedId: string): Promise<Own>;
  adopt(session: Own): void;
  memoryOf(poolId: string): PoolMemory | undefined;
  /** What a comparison of two clusters calls this pool, and the arguments that reach it. By default, its name. */
  readonly describe?: (session: Session, view: PoolView) => Omit<NamedPool, "view">;
  /** Examines two clusters that haven't merged. It is passed in, so that VS Code starts without loading all detectors. */
  readonly compareFurther?: PoolComparer;
  /** What comparing this cluster with those of other watches has shown. */
  readonly comparedElsewhere?: () => readonly FindingRow[];
  /** Whether these have been seen as two clusters before. */
  readonly wereApart?: (a: string, b: string) => boolean;
  /** Whether both are stored as addresses of one cluster. */
  readonly areStoredAsOne?: (a: string, b: string) => boolean;
}

/** The WAN pool that is observed along with a LAN pool. It is never stored, and has no secrets or IP ranges of its own. */
export function wanPoolOf<Pool extends PoolAddress>(lan: Pool): Pool {
  const name = t`${lan.name.replace(/ LAN$/, "")} WAN`;
  return { ...lan, id: `wan-of/${lan.id}`, name, kind: "consul", plane: "wan" };
}

/** Like `wanPoolOf`, for the LAN pool of another datacenter. */
export function lanPoolOf<Pool extends PoolAddress>(given: Pool, datacenter: string): Pool {
  const id = `lan-of/${encodeURIComponent(datacenter)}/${given.id}`;
  return { ...given, id, name: t`${datacenter} LAN`, kind: "consul", plane: "lan", datacenter };
}

/** Maps an id from `wanPoolOf` or `lanPoolOf` back to the pool that the user named. Other ids are unchanged. */
export function givenId(id: string): string {
  return id.replace(/^(wan-of|lan-of\/[^/]*)\//, "");
}

export function isGiven({ id }: PoolAddress): boolean {
  return givenId(id) === id;
}

/** Whether both pools have the same `via`. Behind different bastions, one address may mean different hosts. */
export function isReachedAlike(a: PoolAddress, b: PoolAddress): boolean {
  return (a.via && formatVia(a.via)) === (b.via && formatVia(b.via));
}

export function mayBeOne(a: PoolAddress, b: PoolAddress): boolean {
  const environmentsDiffer = a.environment && b.environment && a.environment !== b.environment;
  return isReachedAlike(a, b) && !environmentsDiffer;
}

/** The sessions that read one cluster. */
export interface SessionGroup<Own extends Session> {
  /** The pool that represents the cluster in lists and on the dashboard. */
  readonly main: Own;
  readonly parts: readonly Own[];
  /** What comparing `main` with the main pools of other clusters has shown. */
  readonly compared?: readonly FindingRow[];
  /** The user gave these for the same cluster, but another cluster has answered there. */
  readonly strangers?: readonly Own[];
}

/** The pool under which a cluster is stored. It is the main pool, unless only the other datacenters have answered. */
export function givenIn<Own extends Session>({ main, parts }: SessionGroup<Own>): Own {
  return parts.find(({ pool }) => pool.id === givenId(main.pool.id)) ?? main;
}

/** The name of the pool's test cluster. With built-in members, it is the first part of the pool's id. */
export function testClusterOf({ role, pool }: Session): string | undefined {
  return role === "followed" ? pool.id.split("/")[0] : pool.testCluster?.name;
}
