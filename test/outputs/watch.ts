/** Passes views through the product's own `ClusterReader`, with stand-ins for the sessions that would have read them. */
import assert from "node:assert";
import { KnownClusters } from "../../engine/observe/cluster/knownClusters.ts";
import { ClusterReader } from "../../engine/observe/cluster/clusterReader.ts";
import type { PoolAddress, Session, SessionHost } from "../../engine/observe/cluster/session.ts";
import { NO_BACKGROUND } from "../../engine/view/report/background.ts";
import { ownDatacenter } from "../../engine/view/members/datacenters.ts";
import type { LiveReadings } from "../../engine/view/report/inputs.ts";
import type { FindingRow, PoolView } from "../../engine/view/pool/poolView.ts";
import type { Readings } from "./case.ts";

export interface Obstacles {
  /** This pool has answered, and no longer does. */
  readonly lost?: PoolView;
  /** This pool has never answered. */
  readonly unreached?: PoolView;
}

const TIMEOUT = { kind: "timeout", message: "No answer in time.", advice: "Check the firewall." } as const;

/** The user has named every pool. */
export function readAll(
  { own, others, background = NO_BACKGROUND }: Readings,
  compared: readonly FindingRow[],
): LiveReadings {
  const main = sessionOf(addressOf(own), own);
  const parts = others.map((view) => sessionOf(addressOf(view), view));
  const past = { clusters: new KnownClusters(), backgroundOf: () => background };
  const watch = new ClusterReader(hostOf([main, ...parts]), () => own.atMs, past);
  return watch.read({ main, parts, compared }).readings;
}

/** The user has named one pool, and the watch finds the others, as with `--federation`. */
export async function readFederation(
  { own, others }: Readings,
  obstacles: Obstacles = {},
): Promise<LiveReadings> {
  const host = hostOf([sessionOf(addressOf(own), own, obstacles)], others, obstacles);
  const watch = new ClusterReader(host, () => own.atMs);
  while (await watch.renew());

  const [cluster, second] = watch.clusters();
  assert(cluster !== undefined && second === undefined);
  return cluster.readings;
}

export function hostOf(
  sessions: Session[],
  reachable: readonly PoolView[] = [],
  obstacles: Obstacles = {},
): SessionHost<Session> {
  const viewAt = ({ plane, datacenter }: PoolAddress): PoolView | undefined =>
    reachable.find(
      (view) => view.info.plane === plane && (plane === "wan" || ownDatacenter(view) === datacenter),
    );

  return {
    list: () => sessions,
    raftReaders: () => [],
    wantsFederation: () => true,
    observeUnlisted: (pool) => Promise.resolve(sessionOf(pool, viewAt(pool), obstacles)),
    adopt: (session) => void sessions.push(session),
    memoryOf: () => undefined,
  };
}

function addressOf({ info: { id, name, kind, plane, attach } }: PoolView): PoolAddress {
  const address = {
    id,
    name,
    kind,
    plane,
    host: "127.77.1.1",
    port: 8301,
    confirmedCidrs: ["127.77.0.0/16"],
  };
  return attach === "api" ? { ...address, api: { kind: "consulHttp" } } : address;
}

export function sessionOf(
  pool: PoolAddress,
  view: PoolView | undefined,
  { lost, unreached }: Obstacles = {},
): Session {
  return {
    pool,
    role: "guest",
    view: view === unreached ? undefined : view,
    problem: [undefined, lost, unreached].includes(view) ? TIMEOUT : undefined,
    hasEnded: false,
    meant: [],
    aheadMs: 0,
    observation: {},
    settled: () => Promise.resolve(),
    shareRaft: () => undefined,
    end: () => Promise.resolve(),
  };
}
