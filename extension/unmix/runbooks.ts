/**
 * The runbooks of this workspace. Each journal is stored in the workspace's state and resumed after a
 * restart. A runbook advances by what is read from its pool, from its servers' APIs, and from pasted output.
 */
import * as vscode from "vscode";
import {
  formatAddress,
  isServer,
  testClusterOf as clusterNameOf,
  type AllowedCommands,
  type IsolationRow,
  type Journal,
  type MissingAccess,
  type PoolsRead,
  type RunbookCase,
  type RunbookDriver,
  type RunbookState,
  type ShownCommands,
  type StoredJournal,
} from "../../engine/index.ts";
import { isGone } from "../../engine/view/members/memberStates.ts";
import { t } from "../../webview/l10n.ts";
import type { KnownPool } from "../pools/pool.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { PoolSecrets } from "../pools/secrets.ts";
import type { Sessions } from "../pools/sessions.ts";
import { showWarning } from "../workbench/showMessage.ts";
import { newerText } from "../workbench/storedState.ts";
import { loadTools, type Tools } from "../tools.ts";
import { missingAccess } from "./missingAccess.ts";
import { RaftReaders, tokenId, type ServerApi } from "./raftReaders.ts";
import type { RunbookMerge } from "../../engine/incidents/merges.ts";
import { FarSideReader } from "./farSideReader.ts";

const STATE_KEY = "lanekeeper.runbooks";
const RUNBOOKS_MAX = 20;
/** Runbooks are checked on a timer, not on updates of the pool, because some steps only wait. */
const CHECK_INTERVAL_MS = 3_000;
/** The kinds of problem that a token can fix. */
const REFUSALS: readonly string[] = ["forbidden", "partial", "votersRefused"];

interface Entry {
  readonly poolId: string;
  /** Set if the pool belongs to a test cluster. */
  readonly testCluster?: string;
  readonly journal: Journal;
  /** Set once the user has allowed Lanekeeper to ask the servers. */
  readonly api?: ServerApi;
}

type StoredEntry = Omit<Entry, "journal"> & { readonly journal: StoredJournal };

/** What a runbook has only in this window. */
interface Transient {
  shown?: { readonly step: string; readonly commands: readonly ShownCommands[] };
  running?: readonly IsolationRow[] | undefined;
  readers?: RaftReaders | undefined;
  farSide?: FarSideReader | undefined;
}

/** One runbook, as it was at the last check. */
export interface OpenRunbook extends Entry, RunbookState {
  readonly isAttached: boolean;
  /** The pools that were read, in a sentence. */
  readonly through: string;
  readonly canVerify: boolean;
  /** The commands that were shown for the current step in this window, and are still allowed. */
  readonly shown: readonly AllowedCommands[];
  /** The results so far of a verification that is running. */
  readonly running: readonly IsolationRow[] | undefined;
  readonly missingAccess: MissingAccess | undefined;
  /** Why a server's API gives no Raft configuration, by the server's id. */
  readonly apiProblems: ReadonlyMap<number, string>;
  /** Whether a server's API refused access because the token is missing or insufficient. */
  readonly isRefused: boolean;
  /** What the cluster's report has to know of it. */
  readonly merge: RunbookMerge | undefined;
}

export class Runbooks implements vscode.Disposable {
  private entries: readonly Entry[] = [];
  private checked: readonly OpenRunbook[] = [];
  /**
   * Stored journals that this version can't read. They stay stored, because each is the record of an
   * incident.
   */
  private unreadable: readonly StoredEntry[] = [];
  private readonly transients = new Map<string, Transient>();
  private readonly changes = new vscode.EventEmitter<void>();
  readonly onChange = this.changes.event;
  private timer: NodeJS.Timeout | undefined;
  /** Resolves when the stored runbooks are loaded, and never rejects. */
  readonly resumed: Promise<void>;

  constructor(
    private readonly memento: vscode.Memento,
    private readonly sessions: Sessions,
    private readonly secrets: PoolSecrets,
  ) {
    const stored = memento.get<readonly StoredEntry[]>(STATE_KEY, []);
    // Without runbooks, activation doesn't load the engine's tools.
    this.resumed = stored.length === 0 ? Promise.resolve() : this.resume(stored).catch(() => undefined);
  }

  list(): readonly OpenRunbook[] {
    return this.checked;
  }

  get(id: string): OpenRunbook | undefined {
    return this.checked.find(({ journal }) => journal.case.id === id);
  }

  /** The ids under which the stored runbooks may have tokens, also those that this version can't read. */
  tokenIds(): string[] {
    const stored = this.memento.get<readonly StoredEntry[]>(STATE_KEY, []);
    return stored.flatMap((entry) => (entry?.journal?.case ? tokenIdsOf(entry.journal.case) : []));
  }

  /**
   * The time of this pool's runbooks. A simulated test cluster has its own, so a wait of 20 s takes 1 s at 20×, and
   * doesn't pass while the cluster is paused.
   */
  nowIn(poolId: string): number {
    const own = this.sessions.get(poolId);
    if (own?.view?.info.attach !== "simulation") return Date.now();
    const pools = this.sessions.list().filter((each) => clusterNameOf(each) === clusterNameOf(own));
    return Math.max(...pools.map(({ view }) => view?.atMs ?? 0));
  }

  /** Like `get`, but with the readings of this moment instead of those of the last check. */
  async fresh(id: string): Promise<OpenRunbook | undefined> {
    await this.resumed;
    const tools = await loadTools();
    const entry = this.entries.find(({ journal }) => journal.case.id === id);
    return entry && this.evaluate(tools, entry);
  }

  /**
   * The observed pool through which a runbook's agents are asked by gossip: its own, or one whose seed is
   * among them.
   */
  gossipPool({ poolId, journal }: Entry): KnownPool | undefined {
    const pools = this.sessions.list().flatMap(({ pool }) => (pool.api === undefined ? [pool] : []));
    const hasSeed = ({ host, port }: KnownPool): boolean =>
      journal.case.members.some((member) => member.ip === host && member.port === port);
    return pools.find(({ id }) => id === poolId) ?? pools.find(hasSeed);
  }

  /** The servers' APIs that runbooks are reading. */
  raftSessions(): PoolSession[] {
    return [...this.transients.values()].flatMap(({ readers }) => readers?.list() ?? []);
  }

  /** Adds a runbook as the first one. */
  async open(poolId: string, runbookCase: RunbookCase): Promise<void> {
    const { openJournal, testClusterOf } = await loadTools();
    await this.resumed;
    const { view, pool } = this.sessions.get(poolId) ?? {};
    const testCluster = view && testClusterOf(view);
    const nowMs = this.nowIn(poolId);
    const opened = openJournal(
      testCluster ? { ...runbookCase, isPractice: true, openedAtMs: nowMs } : runbookCase,
      nowMs,
    );
    const journal = pool?.api?.kind === "consulHttp" ? withApi(opened, pool.api.url, pool.api) : opened;
    await this.makeRoom();
    await this.store([
      { poolId, journal, ...(testCluster === undefined ? {} : { testCluster }) },
      ...this.entries,
    ]);
    await this.check();
  }

  /**
   * Opens the runbook that leads on from a rule set, and returns the id of the one to show. Rules in another format replace
   * a runbook that is still at its first step. One that has come further, or has rules of its own, goes on.
   */
  async openForRules(poolId: string, runbookCase: RunbookCase): Promise<string> {
    await this.resumed;
    const sidesOf = ({ members }: RunbookCase): string =>
      (["a", "b"] as const)
        .map((key) =>
          members
            .flatMap(({ side, name }) => (side === key ? name : []))
            .sort()
            .join(),
        )
        .sort()
        .join(" ");
    const { journal } =
      this.checked.find(
        (each) =>
          each.poolId === poolId &&
          each.status.current !== undefined &&
          sidesOf(each.journal.case) === sidesOf(runbookCase),
      ) ?? {};

    if (journal !== undefined) {
      if (journal.case.givenRules === undefined || journal.verified.isolate !== undefined)
        return journal.case.id;
      await this.remove(journal.case.id);
    }
    await this.open(poolId, runbookCase);
    return runbookCase.id;
  }

  /** Drops the oldest runbook that is finished or only for practice. Any other may have rules in force. */
  private async makeRoom(): Promise<void> {
    if (this.entries.length < RUNBOOKS_MAX) return;
    const spare = this.checked.findLast(
      ({ status, journal }) => status.current === undefined || journal.case.isPractice,
    );
    if (spare === undefined) throw new Error(t`${RUNBOOKS_MAX} runbooks are open. Remove one of them first.`);
    await this.remove(spare.journal.case.id);
  }

  /** Lets `change` act on the runbook with the latest readings, and stores the result. */
  async change<T>(id: string, change: (driver: RunbookDriver) => T): Promise<T> {
    await this.resumed;
    const tools = await loadTools();
    const entry = this.entries.find(({ journal }) => journal.case.id === id);
    if (entry === undefined) throw new Error(t`This runbook was removed.`);
    const driver = this.driverOf(tools, entry);
    const result = change(driver);
    driver.advance();
    await this.update(id, (before) => ({ ...before, journal: driver.journal }));
    return result;
  }

  async setApi(id: string, api: ServerApi): Promise<void> {
    await this.update(id, (entry) => {
      this.stopReaders(id);
      const { ip = "" } = entry.journal.case.members.find(isServer) ?? {};
      const url = `${api.scheme}://${formatAddress({ ip, port: api.port })}`;
      return { ...entry, api, journal: withApi(entry.journal, url, api.tls) };
    });
  }

  async show(id: string, step: string, commands: ShownCommands): Promise<void> {
    const transient = this.transientOf(id);
    const before = transient.shown?.step === step ? transient.shown.commands : [];
    transient.shown = { step, commands: [...before.filter((each) => each.id !== commands.id), commands] };
    this.publish(await loadTools());
  }

  /** Shows the results so far of a verification; undefined when it has ended. */
  async setRunning(id: string, rows: readonly IsolationRow[] | undefined): Promise<void> {
    this.transientOf(id).running = rows;
    this.publish(await loadTools());
  }

  async remove(id: string): Promise<void> {
    const removed = this.entries.find(({ journal }) => journal.case.id === id);
    await this.store(this.entries.filter((entry) => entry !== removed));
    this.stopReaders(id);
    this.transients.get(id)?.farSide?.dispose();
    this.transients.delete(id);
    if (removed?.api !== undefined)
      for (const each of tokenIdsOf(removed.journal.case)) await this.secrets.forgetWithOriginals(each);
    this.publish(await loadTools());
  }

  dispose(): void {
    clearInterval(this.timer);
    for (const id of this.transients.keys()) this.stopReaders(id);
    for (const { farSide } of this.transients.values()) farSide?.dispose();
    this.changes.dispose();
  }

  private async resume(stored: readonly StoredEntry[]): Promise<void> {
    // If loading the tools fails, all of them stay stored.
    this.unreadable = stored;
    const tools = await loadTools();
    const resumed = stored.map((entry) => this.resumeOne(tools, entry));
    this.entries = resumed.flatMap((entry) => entry ?? []);
    this.unreadable = stored.filter((_, index) => resumed[index] === undefined);
    const newer = this.unreadable.filter((entry) => (entry?.journal?.version ?? 0) > tools.JOURNAL_VERSION);
    const names = newer.map(({ journal }) => journal.case?.pool ?? "");
    if (newer.length > 0) void showWarning(newerText(t`runbooks of ${names.join(", ")}`));
    this.updateTimer();
    await this.check();
  }

  /** Undefined if the journal is damaged or has another version. */
  private resumeOne(tools: Tools, stored: StoredEntry): Entry | undefined {
    try {
      const journal = tools.fromStoredJournal(stored.journal);
      if (journal.version !== tools.JOURNAL_VERSION) return undefined;
      const nowMs = Date.now();
      const entry = {
        ...stored,
        journal: tools.resume(new tools.RunbookDriver(journal, nowMs).journal, nowMs),
      };
      // A damaged journal throws here, and not later in every check of all runbooks.
      this.evaluate(tools, entry);
      return entry;
    } catch {
      return undefined;
    }
  }

  private async update(id: string, change: (entry: Entry) => Entry): Promise<void> {
    await this.store(this.entries.map((entry) => (entry.journal.case.id === id ? change(entry) : entry)));
    await this.check();
  }

  /** Advances every runbook by the latest readings. */
  async check(): Promise<void> {
    const tools = await loadTools();
    const before = this.entries;
    this.entries = before.map((entry) => {
      const driver = this.driverOf(tools, entry);
      driver.advance();
      return { ...entry, journal: driver.journal };
    });
    this.publish(tools);
    for (const runbook of this.checked) {
      this.updateReaders(tools, runbook);
      this.updateFarSide(tools, runbook);
    }
    if (this.entries.some(({ journal }, index) => journal.log !== before[index]?.journal.log))
      await this.store(this.entries);
  }

  /** Servers are asked only while the runbook is unfinished and the user observes its pool. */
  private updateReaders(tools: Tools, { poolId, journal, api, status }: OpenRunbook): void {
    const { id } = journal.case;
    const session = this.sessions.get(poolId);
    if (api === undefined || status.current === undefined || session === undefined)
      return this.stopReaders(id);
    const transient = this.transientOf(id);
    transient.readers ??= new RaftReaders(this.sessions, api, session.pool.via);
    transient.readers.refresh(tools, journal);
  }

  /** Once the rules may be in place, a side that its pool no longer shows gets a guest of its own. */
  private updateFarSide(tools: Tools, runbook: OpenRunbook): void {
    const { journal, status, testCluster } = runbook;
    const transient = this.transientOf(journal.case.id);
    const pool = this.gossipPool(runbook);
    // An earlier runbook's rules may be in place, if members had already failed or left when this one began.
    const mayBeBlocked =
      journal.offered.some(({ action }) => action.startsWith("cut")) ||
      journal.case.members.some(({ side, state }) => side !== "apart" && isGone(state));
    if (pool === undefined || testCluster !== undefined || status.current === undefined || !mayBeBlocked) {
      transient.farSide?.dispose();
      transient.farSide = undefined;
      return;
    }

    const side = tools.sideWithoutLists(runbook);
    const agents = journal.case.members.filter((member) => member.side === side);
    (transient.farSide ??= new FarSideReader(this.sessions)).read(pool, agents);
  }

  private stopReaders(id: string): void {
    const transient = this.transientOf(id);
    transient.readers?.dispose();
    transient.readers = undefined;
  }

  private transientOf(id: string): Transient {
    const transient = this.transients.get(id) ?? {};
    this.transients.set(id, transient);
    return transient;
  }

  /** Evaluates each runbook once for all listeners, because that reads every member of its pools. */
  private publish(tools: Tools): void {
    this.checked = this.entries.map((entry) => this.evaluate(tools, entry));
    this.changes.fire();
  }

  private evaluate(tools: Tools, entry: Entry): OpenRunbook {
    const { seen: live, through } = this.read(tools, entry);
    const driver = new tools.RunbookDriver(entry.journal, this.nowIn(entry.poolId), live);
    const state = driver.state();
    const { journal, status } = state;
    const isShortCure = tools.isShortCure(journal.case);
    const { shown, running, readers } = this.transientOf(journal.case.id);

    const problems = [...(readers?.problems() ?? [])];
    const apiProblems = new Map(problems.map(([id, { message, advice }]) => [id, t`${message} ${advice}`]));
    const unread = tools.unreadAgents(state);
    const refused = new Set(problems.flatMap(([id, { kind }]) => (REFUSALS.includes(kind) ? [id] : [])));
    const lacksAccess = unread.withoutRaft.filter(({ id }) => refused.has(id) || !readers?.hasAnswered(id));
    const apiProblem = lacksAccess.map(({ id }) => apiProblems.get(id)).find(Boolean) ?? "";

    // Lanekeeper runs the members of a test cluster itself, and they have no API.
    const access =
      entry.testCluster === undefined && !isShortCure
        ? missingAccess({
            ...unread,
            gossipPool: this.gossipPool(entry),
            apiProblem: entry.api && apiProblem,
          })
        : undefined;

    return {
      ...entry,
      ...state,
      isAttached: live !== undefined || isShortCure,
      through,
      canVerify:
        live !== undefined && this.gossipPool(entry)?.via === undefined && tools.isIsolationStep(status),
      shown: driver.stillAllowed(
        shown !== undefined && shown.step === status.current?.id ? shown.commands : [],
      ),
      running,
      missingAccess: access,
      apiProblems,
      isRefused: refused.size > 0,
      merge: tools.runbookMerge(state),
    };
  }

  private driverOf(tools: Tools, entry: Entry): RunbookDriver {
    return new tools.RunbookDriver(entry.journal, this.nowIn(entry.poolId), this.read(tools, entry).seen);
  }

  private read(tools: Tools, { poolId: id, testCluster, journal }: Entry): PoolsRead {
    const { readers, farSide } = this.transientOf(journal.case.id);
    const unlisted = [readers?.list() ?? [], farSide?.session ?? []].flat();
    // A pool whose thread has failed still has its last view, which proves nothing.
    const watched = [...this.sessions.list(), ...unlisted].flatMap(({ view, aheadMs, hasEnded }) =>
      hasEnded || view === undefined
        ? []
        : [{ view, aheadMs: view.info.attach === "simulation" ? 0 : aheadMs }],
    );
    const own = { id, ...(testCluster === undefined ? {} : { testCluster }) };
    return tools.observePools(watched, own, journal.case, this.nowIn(id));
  }

  private async store(entries: readonly Entry[]): Promise<void> {
    this.entries = entries;
    this.updateTimer();
    const { toStoredJournal } = await loadTools();
    const stored = entries.map((entry) => ({ ...entry, journal: toStoredJournal(entry.journal) }));
    await this.memento.update(STATE_KEY, [...stored, ...this.unreadable]);
  }

  /** Runs the timer only while there are runbooks. */
  private updateTimer(): void {
    if (this.entries.length === 0) {
      clearInterval(this.timer);
      this.timer = undefined;
    } else this.timer ??= setInterval(() => void this.check(), CHECK_INTERVAL_MS);
  }
}

function tokenIdsOf(runbookCase: Pick<RunbookCase, "id">): string[] {
  return [tokenId(runbookCase, "a"), tokenId(runbookCase, "b")];
}

/** Records the API's URL and certificates in `access`, for the generated commands. The editor never contacts it. */
function withApi(journal: Journal, url: string, tls: ServerApi["tls"]): Journal {
  const { caFile, clientCertFile, clientKeyFile, serverName } = tls;
  const files = {
    ...(caFile && { caFile }),
    ...(clientCertFile && clientKeyFile && { clientCertFile, clientKeyFile }),
  };
  return { ...journal, access: { http: [url], ...files, ...(serverName && { tlsServerName: serverName }) } };
}
