/**
 * Turns a watcher's sessions back into what the user typed. That gives each pool its name in titles, metrics and alerts,
 * such as `prod WAN`, and gives advice the arguments that reach the pool, such as `--from prod`.
 */
import type { PoolAccess } from "../../io/network/access/clusterAccess.ts";
import type { ObservedCluster } from "../../observe/cluster/clusterReader.ts";
import { isGiven, type Session } from "../../observe/cluster/session.ts";
import { DECISION_WORDS } from "../../observe/monitor/decision.ts";
import { isMerge } from "../../view/kinds/findingKinds.ts";
import { isAnswering } from "../../view/members/poolFacts.ts";
import type { CensusView } from "../../view/pool/census.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import type { Hints } from "../../view/report/inputs.ts";
import type { LocalSession } from "../watch/localSession.ts";
import type { RequestedPool } from "../watch/requestedPools.ts";
import { PoolWords } from "./accessArguments.ts";
import { separation } from "./separation.ts";

type Pool = Pick<Session, "pool" | "view"> & Partial<Pick<LocalSession, "movedAddress">>;

export class PoolWording {
  private readonly mergeHints = new WeakMap<
    CensusView,
    { findings: PoolView["findings"]; key: string; hints: Hints }
  >();

  /** `requested` has the pools that the user gave, by their ids. */
  constructor(
    private readonly requested: ReadonlyMap<string, RequestedPool>,
    private readonly options: PoolAccess,
  ) {}

  /** `cluster` has the sessions that read the pool's cluster. */
  nameOf({ pool }: Pool, cluster: readonly Pool[] = []): string {
    const typed = this.requested.get(pool.id);
    if (typed !== undefined) return typed.name;
    if (pool.plane === "wan") return this.wanNameOf(cluster);

    // Two named clusters may both have a datacenter dc2.
    const { named } = this.options;
    return named === undefined ? pool.name : `${named.name} ${pool.name}`;
  }

  /** A WAN pool is called by its cluster's name, or else by the first address that the user gave for that cluster. */
  wanNameOf(cluster: readonly Pool[]): string {
    const [, first] = [...this.requested].find(([id]) => cluster.some(({ pool }) => pool.id === id)) ?? [];
    return `${this.options.named?.name ?? first?.name ?? ""} WAN`;
  }

  /** Writes the arguments with which another command reaches this pool. */
  argumentsFor({ pool, view, movedAddress }: Pool): PoolWords {
    const typed = this.requested.get(pool.id);
    const isApi = pool.api !== undefined;
    const api = isApi ? (typed ?? this.requested.values().find((each) => each.api))?.api : undefined;
    const address = isApi ? undefined : (typed?.address ?? view?.reporters[0]?.address);
    const access = { ...this.options, ...api, plane: pool.plane };
    return new PoolWords((this.options.named && movedAddress) ?? address, access);
  }

  /** The commands for a report's advice. `isWatcher`: this process keeps running, so `lanekeeper accept` can reach it. */
  hintsFor(
    { main, parts, whole }: ObservedCluster<LocalSession>,
    acceptCommand: string | undefined,
    isWatcher: boolean,
  ): Hints {
    if (whole === undefined) return { acceptCommand };

    // The commands get the first address, unless its agent is down.
    const given = [main, ...parts].filter(({ pool }) => isGiven(pool));
    const words = this.argumentsFor(given.find(({ view }) => view && isAnswering(view)) ?? main);
    const onePool =
      isWatcher && acceptCommand
        ? `${acceptCommand} ${DECISION_WORDS.onePool}`
        : `lanekeeper observe ${words.observing()} --one-pool`;
    return {
      acceptCommand,
      source: words.answering(given),
      ...this.hintsForMerge(whole.own, words, onePool),
    };
  }

  /** The commands that declare one pool, or separate two. Building them scans every member, so they are cached. */
  private hintsForMerge(view: PoolView, words: PoolWords, onePool: string): Hints {
    const { census, findings } = view;
    if (census === undefined || (census.question === undefined && !findings.some(isMerge))) return {};

    const key = `${words.observing()} ${onePool}`;
    const known = this.mergeHints.get(census);
    if (known?.findings === findings && known.key === key) return known.hints;

    const hints = { ...separation(view, words), onePool };
    this.mergeHints.set(census, { findings, key, hints });
    return hints;
  }
}
