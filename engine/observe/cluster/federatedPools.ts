/**
 * For each observed Consul pool, also observes its WAN pool and the LAN pools of the other datacenters, using the same
 * key and IP ranges. The WAN pool is also asked at the pool's own servers, by default. Each is listed once it has answered.
 */
import { t } from "../../base/message.ts";
import { CLI, withValues } from "../../view/text/commandWords.ts";
import { ownDatacenter } from "../../view/members/datacenters.ts";
import { areLinked, lanAddressesOf, wanAddressesOf } from "../../view/cluster/linkedPools.ts";
import { isAnswering, isRaftOnly } from "../../view/members/poolFacts.ts";
import { roleOf } from "../../view/members/role.ts";
import type { PoolProblem, Plane, PoolView } from "../../view/pool/poolView.ts";
import { isRemembered } from "../client/connection/poolMemory.ts";
import { waitsForUser } from "../client/connection/problems.ts";
import { askableServers, listedIpOfGuest } from "../client/connection/listedServers.ts";
import { missingRanges } from "../client/connection/ranges.ts";
import {
  isGiven,
  isReachedAlike,
  lanPoolOf,
  wanPoolOf,
  type PoolAddress,
  type Session,
  type SessionHost,
} from "./session.ts";
import type { UnreadSource } from "./sources.ts";

/** So many servers are tried without a pause. Each that doesn't answer takes up to 30 s. */
const TRIES_MAX = 3;
/** The pause between attempts, after those. */
const RETRY_MS = 60_000;

/** A pool to observe because it is in the same cluster as a pool that the user named. */
interface Wanted {
  readonly pool: PoolAddress;
  readonly addresses: readonly { readonly ip: string; readonly port: number }[];
  readonly fits: (view: PoolView) => boolean;
}

interface Search<Own> {
  given: Own;
  wanted: Wanted;
  tries: number;
  /** When to try next. Infinity while a request is pending, and after a problem that only the user can fix. */
  dueAtMs: number;
  session?: Own | undefined;
  /** It has the named pool's earlier settings, or has lost its server. It stays until `session` has answered. */
  former?: Own | undefined;
  problem?: PoolProblem | undefined;
}

/** A pool of the cluster that isn't read. */
export interface UnreadPool {
  readonly plane: Plane;
  /** `notOffered`: the API is a client's. */
  readonly cause: "failed" | "outOfRange" | "notOffered";
  readonly sentence: string;
  /** The IP ranges that the user would have to allow. */
  readonly ranges?: readonly string[];
}

export class FederatedPools<Own extends Session> {
  /** By the id of the wanted pool. */
  private readonly searches = new Map<string, Search<Own>>();

  constructor(
    private readonly sessions: SessionHost<Own>,
    private readonly clock: () => number,
  ) {}

  /** Starts the pools that are missing, and ends those that are no longer needed. Resolves with whether it tried any. */
  async renew(): Promise<boolean> {
    const all = this.sessions.list();
    const wanted = all
      .filter(({ pool, role, hasEnded }) => isGiven(pool) && role !== "followed" && !hasEnded)
      .filter((given) => this.sessions.wantsFederation(given))
      .flatMap((given) => this.wantedBy(given).map((each) => ({ given, wanted: each })));

    for (const [id, search] of [...this.searches])
      this.handOver(search, wanted.find((each) => each.wanted.pool.id === id)?.given);

    const tries: Promise<void>[] = [];
    for (const each of wanted) {
      const search: Search<Own> = this.searches.get(each.wanted.pool.id) ?? { ...each, tries: 0, dueAtMs: 0 };
      search.wanted = each.wanted;
      this.searches.set(each.wanted.pool.id, search);

      if (search.session?.hasEnded === true) this.tryLater(search);
      else if (this.hasLostSeed(search))
        Object.assign(search, { former: search.session, session: undefined, tries: 0, dueAtMs: 0 });
      // An API that gives no list is reported by itself. Its WAN list would fail alike, and that failure would outlast it.
      if (each.given.view !== undefined && isRaftOnly(each.given.view)) {
        if (search.dueAtMs < Infinity) Object.assign(search, { tries: 0, dueAtMs: 0, problem: undefined });
        continue;
      }
      const isDue = this.clock() >= search.dueAtMs && this.needsReader(search);
      if (isDue && this.seedsOf(search).length > 0) tries.push(this.ask(search));
    }
    return (await Promise.all(tries)).length > 0;
  }

  /** Passes a search to the session that wants its pool now, or ends it. */
  private handOver(search: Search<Own>, given: Own | undefined): void {
    const { wanted, given: before } = search;
    const { id } = wanted.pool;
    const readers = this.readersOf(wanted);
    const isBetterReader = ({ pool }: Own): boolean =>
      isGiven(pool) || (pool.api === undefined && before.pool.api !== undefined);

    if (given === undefined || !continues(before, given) || readers.some(isBetterReader)) {
      this.searches.delete(id);
      void search.session?.end();
      void search.former?.end();
    } else if (given.pool === before.pool) search.given = given;
    else {
      const former = readers.find(({ pool }) => pool.id === id);
      this.searches.set(id, { given, wanted, former, tries: 0, dueAtMs: 0 });
    }
  }

  /** Whether a guest has fallen silent because the server that it asks is gone, as in a rolling restart, and another runs. */
  private hasLostSeed(search: Search<Own>): boolean {
    const { pool, view } = search.session ?? {};
    if (pool === undefined || pool.api !== undefined || view === undefined || isAnswering(view)) return false;
    const seeds = this.seedsOf(search);
    return seeds.length > 0 && seeds.every(({ host }) => host !== pool.host);
  }

  private needsReader({ wanted, former }: Search<Own>): boolean {
    return this.readersOf(wanted).every((reader) => reader === former);
  }

  /** The pools that are wanted along with this one, and that no session reads. */
  missingSourcesOf(given: Own): UnreadSource[] {
    return this.withoutReader(given).flatMap((search): UnreadSource | [] => {
      const { pool, fits } = search.wanted;
      if (this.sessions.judgesOnlyWanList === true && pool.plane === "lan") return [];

      const why = this.whyUnread(search);
      if (why === undefined) return search.tries > 0 ? { state: "awaited", pool } : [];

      const isReadByApi = this.sessions.list().some(({ view }) => view !== undefined && fits(view));
      if (isReadByApi || (why.cause !== "failed" && this.sessions.requiresWan !== true)) return [];
      if (this.sessions.judgesOnlyWanList === true && pool.api === undefined) return [];
      return { state: "failed", pool, problem: search.problem ?? whyNotAsked(why) };
    });
  }

  /** Skips datacenters outside the allowed IP ranges: the verdict says that only their servers are seen. */
  unreadOf(given: Own): UnreadPool[] {
    return this.withoutReader(given).flatMap((search) => this.whyUnread(search) ?? []);
  }

  private withoutReader(given: Own): Search<Own>[] {
    return [...this.searches.values()]
      .filter((search) => search.given === given && this.readersOf(search.wanted).length === 0)
      .filter(
        (search) => this.whyUnread(search)?.cause !== "notOffered" || !this.sessions.readsOtherDatacenters,
      );
  }

  private whyUnread(search: Search<Own>): UnreadPool | undefined {
    const { problem, wanted } = search;
    const { plane, api, confirmedCidrs } = wanted.pool;

    if (problem !== undefined) {
      const name = plane === "wan" ? t`The WAN pool` : wanted.pool.name;
      const sentence = t`${name} isn't read: ${problem.message} ${problem.advice}`;
      return { plane, cause: problem.kind === "notAgent" ? "notOffered" : "failed", sentence };
    }

    if (plane === "lan" || wanted.addresses.length === 0 || this.seedsOf(search).length > 0) return undefined;
    if (api !== undefined)
      return {
        plane,
        cause: "notOffered",
        sentence: t`The WAN pool isn't read, because only a server's API lists it.`,
      };

    const ips = wanted.addresses.map(({ ip }) => ip);
    const sentence = t`The WAN pool isn't read, because no server is in the IP ranges that you allowed.`;
    return { plane, cause: "outOfRange", sentence, ranges: missingRanges(ips, confirmedCidrs) };
  }

  /**
   * The pools to observe along with this one. Includes the WAN pool even if this pool doesn't answer: its members may
   * be remembered, and it shows what happened to this datacenter.
   */
  private wantedBy({ pool, view, problem }: Own): Wanted[] {
    if (view === undefined && problem === undefined) return [];
    const wan: Wanted = {
      pool: wanPoolOf(pool),
      addresses: view === undefined ? [] : wanAddressesOf(view),
      fits: (other) => view !== undefined && areLinked(other, view),
    };
    const own = pool.plane === "lan" ? [wan] : [];
    const wanView = pool.plane === "lan" ? this.readersOf(wan)[0]?.view : view;
    const { judgesOnlyWanList, listsOtherLans } = this.sessions;
    if (wanView === undefined || pool.api !== undefined || (judgesOnlyWanList && !listsOtherLans)) return own;
    const lans = [...lanAddressesOf(wanView, view)].map(([datacenter, addresses]): Wanted => ({
      pool: lanPoolOf(pool, datacenter),
      addresses,
      fits: (other) => ownDatacenter(other) === datacenter && areLinked(wanView, other),
    }));
    return [...own, ...lans];
  }

  /**
   * The sessions that already read the wanted pool. An API can't replace a guest, because it shows no suspicions. One that has
   * stopped answering can't replace another URL.
   */
  private readersOf({ pool, fits }: Wanted): Own[] {
    return this.sessions
      .list()
      .filter((each) => each.role !== "followed" && !each.hasEnded && isReachedAlike(each.pool, pool))
      .filter((each) => each.pool.api === undefined || pool.api !== undefined)
      .filter(
        ({ pool: { id, api }, view }) =>
          id === pool.id || (view !== undefined && fits(view) && (api === undefined || isAnswering(view))),
      );
  }

  private seedsOf({
    given: { view },
    wanted: { pool, addresses },
  }: Search<Own>): Pick<PoolAddress, "host" | "port">[] {
    if (pool.api !== undefined) {
      // A token that may not ask who answers can still read the WAN pool.
      const self = view?.reporters[0]?.member;
      const mayBeServer = view !== undefined && (self === undefined || roleOf(view, self) === "server");
      return mayBeServer && addresses.length > 0 ? [pool] : [];
    }
    const known = addresses.length > 0 ? addresses : (this.sessions.memoryOf(pool.id)?.members ?? []);
    const isByDefault = pool.plane === "wan" && view !== undefined && this.mayAskWanPorts;
    return known
      .filter(askableServers(pool.host, pool.confirmedCidrs, isByDefault ? listedIpOfGuest(view) : undefined))
      .map(({ ip, port }) => ({ host: ip, port }));
  }

  /** Behind mesh gateways, a server logs what reaches its WAN port as an error. Only an API shows that there are some. */
  private get mayAskWanPorts(): boolean {
    const apis = [...this.sessions.list(), ...this.sessions.raftReaders()];
    return (
      this.sessions.asksServers !== false && !apis.some(({ view }) => view?.info.hasMeshGateways === true)
    );
  }

  private async ask(search: Search<Own>): Promise<void> {
    const seeds = this.seedsOf(search);
    const pool = { ...search.wanted.pool, ...seeds[search.tries % seeds.length] };
    search.tries += 1;
    search.dueAtMs = Infinity;

    const session = await this.sessions.observeUnlisted(pool, search.given.pool.id).catch(() => undefined);
    search.session = session;
    await session?.settled();

    const isWanted = this.searches.get(pool.id) === search && this.needsReader(search);
    const view = isWanted ? session?.view : undefined;
    const memory = this.sessions.memoryOf(pool.id) ?? { members: [] };
    const isRightPool = view !== undefined && (search.wanted.fits(view) || isRemembered(memory, view));
    if (session !== undefined && isRightPool) {
      search.problem = undefined;
      this.sessions.adopt(session);
      await search.former?.end();
      search.former = undefined;
      return;
    }

    search.problem =
      session?.problem ??
      (view && { kind: "refused", message: t`Another pool answered on its port.`, advice: "" });
    this.tryLater(search);
    if (session?.problem !== undefined && waitsForUser(session.problem)) search.dueAtMs = Infinity;
    await session?.end();
  }

  private tryLater(search: Search<Own>): void {
    const hasUntriedSeed = search.tries < Math.min(TRIES_MAX, this.seedsOf(search).length);
    search.dueAtMs = this.clock() + (hasUntriedSeed ? 0 : RETRY_MS);
    search.session = undefined;
  }
}

function whyNotAsked({ ranges }: UnreadPool): PoolProblem {
  return ranges === undefined
    ? { kind: "notAgent", message: t`Only a server's API lists it.`, advice: t`Give the URL of a server.` }
    : {
        kind: "refused",
        message: t`No server is in the IP ranges that you allowed.`,
        advice: t`To allow them, ${withValues(CLI.addCidr, ranges.join(","))}.`,
      };
}

/** Whether what was read along with `before` may go on. A range that the user has taken back ends it at once. */
function continues(before: Session, after: Session): boolean {
  return (
    before.observation === after.observation &&
    before.pool.confirmedCidrs.every((range) => after.pool.confirmedCidrs.includes(range))
  );
}
