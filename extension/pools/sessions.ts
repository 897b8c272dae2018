/** All pools of this window: the attached ones, each with a worker thread, and the remembered ones. */
import * as vscode from "vscode";
import {
  escapeControlChars,
  isGiven,
  Memory,
  Watch,
  type WatchHost,
  givenId,
  type AttachRequest,
  type PoolEvent,
  type PoolProblem,
  type PoolView,
  type PreflightReport,
} from "../../engine/index.ts";
import type { PingResult } from "../../engine/view/requests/checkResult.ts";
import type { SecretOwner, WatchedFacts } from "../../engine/view/requests/poolProtocol.ts";
import type { RunbookMerge } from "../../engine/incidents/merges.ts";
import { CLI } from "../../engine/view/text/commandWords.ts";
import { msg, t, textOf } from "../../webview/l10n.ts";
import type { Log } from "../workbench/log.ts";
import { cancellable } from "../workbench/quickInput.ts";
import { readSettings } from "../workbench/settings.ts";
import { declaredPools } from "./declaredPools.ts";
import { environmentAccess, hasToken } from "./environment.ts";
import { Logins } from "./logins.ts";
import { NamedPools } from "./namedPools.ts";
import {
  readTestSecrets,
  readTlsFiles,
  createAttachRequest,
  seedText,
  type AttachSecrets,
  type KnownPool,
} from "./pool.ts";
import { WorkspaceLogs } from "./workspaceLogs.ts";
import { WorkspaceStore } from "./workspaceStore.ts";
import {
  PendingJoin,
  PoolSession,
  startPoolWorker,
  type JoinPlanAnswer,
  type SessionUpdate,
} from "./poolSession.ts";
import { showWarning } from "../workbench/showMessage.ts";
import type { PoolSecrets } from "./secrets.ts";
import { StoredClusters } from "./storedClusters.ts";

/** Workspace state entry with the remembered pools. */
const KNOWN_POOLS = "lanekeeper.knownPools";
const POOLS_REMEMBERED_MAX = 50;
/** The setting in which a team lists its pools. */
export const POOLS_SETTING = "lanekeeper.pools";

/** The result of a preflight: a report, or why the pool cannot be observed. */
export type PreflightAnswer =
  | { readonly ok: true; readonly report: PreflightReport; readonly view: PoolView }
  | { readonly ok: false; readonly problem: PoolProblem };

export interface SessionsUpdate {
  readonly session: PoolSession;
  readonly update: SessionUpdate;
}

/** What the watch needs of the runbooks. */
export interface RunbookSource {
  /** The APIs that runbooks read. */
  raftSessions(): readonly PoolSession[];
  /** The newest first. */
  list(): readonly { readonly poolId: string; readonly merge: RunbookMerge | undefined }[];
}

export class Sessions implements vscode.Disposable {
  readonly watch: Watch<PoolSession>;
  /** Set once they are loaded, since they need the sessions. */
  runbooks: RunbookSource | undefined;
  private readonly updateEmitter = new vscode.EventEmitter<SessionsUpdate>();
  private readonly listEmitter = new vscode.EventEmitter<void>();
  /** The updates of all sessions. */
  readonly onUpdate = this.updateEmitter.event;
  /** A pool was attached, detached or forgotten. */
  readonly onListChange = this.listEmitter.event;

  readonly logins = new Logins(() => this.list().map(({ pool }) => pool));

  readonly namedPools = new NamedPools();
  /** Called after each reading of `clusters.yaml`. */
  onEntriesRead = (): Promise<void> => Promise.resolve();
  private readonly endNamesWatch: () => void;

  readonly memory: Memory;
  readonly stored: StoredClusters;

  /** Pools from other extensions, by the id of their provider. */
  private readonly provided = new Map<string, readonly KnownPool[]>();

  /** Pools from the setting `lanekeeper.pools`. */
  private declared: readonly KnownPool[];
  private readonly listening: vscode.Disposable;

  /** The pool whose dashboard has the focus: commands without another subject are about it. */
  inFront: string | undefined;

  /** True while the window closes: pools that are detached now still belong to the last session. */
  isClosing = false;

  constructor(
    private readonly workerPath: string,
    private readonly memento: vscode.Memento,
    private readonly secrets: PoolSecrets,
    private readonly log: Log,
  ) {
    this.memory = new Memory(new WorkspaceStore(memento), [], new WorkspaceLogs(memento));
    this.memory.decisions.elsewhere = () => this.namedPools.acceptances(this.list().map(({ pool }) => pool));
    this.stored = new StoredClusters(memento, () =>
      this.namedPools.clusters.map((pools) => pools.map(({ id }) => id)),
    );
    this.watch = new Watch(this.host(), this.memory, Date.now);
    this.endNamesWatch = this.namedPools.watch(() => {
      this.listEmitter.fire();
      this.onEntriesRead().catch((error: unknown) => this.log.error(String(error)));
    });
    this.declared = this.readDeclared();
    this.listening = vscode.workspace.onDidChangeConfiguration((event) => {
      if (event.affectsConfiguration(POOLS_SETTING)) this.declared = this.readDeclared();
    });
  }

  /** Attached pools, oldest first, with the WAN pools that came with them. */
  list(): readonly PoolSession[] {
    return this.watch.list();
  }

  /** The attached pools that the user named, and those of test clusters. */
  given(): readonly PoolSession[] {
    return this.list().filter(({ pool }) => isGiven(pool));
  }

  /** Pools of the settings and remembered ones that are not attached now. */
  detachedPools(): readonly KnownPool[] {
    return this.knownPools().filter((pool) => this.get(pool.id) === undefined);
  }

  /**
   * The pools that this workspace had before this window opened. Those of other extensions aren't listed yet, but have
   * a memory once they were observed. The setting doesn't count in a new workspace: it may be the user's, or just cloned.
   */
  listedIds(): readonly string[] {
    if (this.memento.keys().length === 0) return [];
    return [...this.knownPools().map(({ id }) => id), ...this.memory.pools.poolIds()];
  }

  /** One of `detachedPools` for each cluster. */
  detachedClusters(): readonly KnownPool[] {
    const pools = this.detachedPools();
    return pools.filter((pool) => pools.find(({ id }) => this.stored.areOne(id, pool.id)) === pool);
  }

  /** All pools of this pool's cluster, attached or not. */
  poolsOfCluster(poolId: string): readonly KnownPool[] {
    return this.ownPools().filter(({ id }) => this.stored.areOne(givenId(poolId), id));
  }

  /** The pools that can be checked, edited and reattached, attached ones first. Excludes built-in members. */
  ownPools(): readonly KnownPool[] {
    const attached = this.given().filter(({ role }) => role !== "followed");
    return [...attached.map(({ pool }) => pool), ...this.detachedPools()];
  }

  /**
   * The file, setting or extension that a pool comes from, and where it must be edited; undefined if it was
   * added here.
   */
  originOf(id: string): string | undefined {
    const isThis = (pool: KnownPool): boolean => pool.id === id;
    if (this.namedPools.pools.some(isThis)) return this.namedPools.file;
    if (this.declared.some(isThis)) return POOLS_SETTING;
    return [...this.provided].find(([, pools]) => pools.some(isThis))?.[0];
  }

  /** Replaces the pools of one provider. */
  provide(origin: string, pools: readonly KnownPool[]): void {
    this.provided.set(origin, pools);
    this.listEmitter.fire();
  }

  get(id: string): PoolSession | undefined {
    return this.watch.get(id);
  }

  /** Asks the pool once, with the typed secrets or else the stored ones; does not start watching. */
  async preflight(
    pool: KnownPool,
    typed: Partial<AttachSecrets>,
    cancel: vscode.CancellationToken,
  ): Promise<PreflightAnswer> {
    requireNetwork();
    const problem = await this.logins.open(pool);
    if (problem !== undefined) return { ok: false, problem };

    const request = this.requestFor(pool, { ...(await this.secretsOf(pool)), ...typed });
    return new Promise((resolve, reject) => {
      const worker = startPoolWorker(
        this.workerPath,
        (reply) => {
          if (reply.kind === "preflight") resolve({ ok: true, report: reply.report, view: reply.view });
          else if (reply.kind === "problem") resolve({ ok: false, problem: reply.problem });
          else return;
          void worker.end();
        },
        (reason) => reject(new Error(reason ?? t`The check was canceled.`)),
      );

      cancel.onCancellationRequested(() => void worker.kill());
      // Asked as a watch asks, so that a server without a leader counts as an answer even if it gives no list.
      worker.send({ kind: "preflight", request: { ...request, watch: "alone" } });
    });
  }

  /** Runs an active check of the pool's health in a separate thread. */
  async check(pool: KnownPool, known: WatchedFacts, cancel: vscode.CancellationToken): Promise<PingResult> {
    requireNetwork();
    const request = this.requestFor(pool, await this.secretsOf(pool));

    return new Promise((resolve, reject) => {
      const worker = startPoolWorker(
        this.workerPath,
        (reply) => {
          if (reply.kind === "checked") resolve(reply.result);
          else if (reply.kind === "problem")
            reject(new Error(t`${reply.problem.message} ${reply.problem.advice}`));
          else return;
          void worker.end();
        },
        (reason) => reject(new Error(reason ?? t`The check was canceled.`)),
      );

      cancel.onCancellationRequested(() => void worker.kill());
      worker.send({ kind: "check", request, known });
    });
  }

  /** Starts observing a pool as a guest. Replaces a stuck or ended session, and reuses a working one. */
  attach(pool: KnownPool): Promise<PoolSession> {
    return this.logins.keptDuring(() => this.attachNow(pool));
  }

  private async attachNow(pool: KnownPool): Promise<PoolSession> {
    requireNetwork();
    const secrets = await this.secretsOf(pool);
    if (this.get(pool.id)?.isStuck === true) await this.detach(pool.id);
    // Checked after the `await`, so that two calls at the same time get the same session.
    const existing = this.get(pool.id);
    if (existing !== undefined && !existing.hasEnded) return existing;
    const session = this.startGuest(pool, secrets);
    this.adopt(session);
    if (this.originOf(pool.id) === undefined) await this.remember(pool);
    this.log.info(`Attached to ${pool.name} through ${seedText(pool)} (${secretsText(secrets)})`);
    return session;
  }

  /** Observes a pool without listing it, using the secrets stored under `secretsId`. The caller ends the session. */
  async observeUnlisted(pool: KnownPool, secretsId: string): Promise<PoolSession> {
    requireNetwork();
    const request = this.requestFor(pool, await this.secretsOf({ ...pool, id: secretsId }));
    return this.watch.start(pool, { ...request, watch: "listOnly" });
  }

  /** The same for an API that we picked ourselves. It gets the token stored under `secretsId` of the owner that it proves to be. */
  async observeForOwner(
    pool: KnownPool,
    owners: readonly (SecretOwner & { readonly secretsId: string })[],
  ): Promise<PoolSession> {
    requireNetwork();
    const all: SecretOwner[] = [];
    for (const { secretsId, ...owner } of owners) {
      const token = await this.secrets.token(secretsId);
      all.push({ ...owner, login: { ...(token && { token }) } });
    }

    const request = this.requestFor(pool, await this.secretsOf(pool));
    if (request.api?.kind !== "consulHttp" || all.every(({ login }) => login.token === undefined))
      return this.watch.start(pool, request);
    const askFirst = { owners: { all, ifUnknown: t`Paste its Raft peers instead.` } };
    return this.watch.start(pool, { ...request, api: { ...request.api, askFirst } });
  }

  private startGuest(pool: KnownPool, secrets: AttachSecrets, continued?: PoolSession): PoolSession {
    const hasGossip =
      pool.testCluster !== undefined || this.poolsOfCluster(pool.id).some(({ api }) => api === undefined);
    const watch = hasGossip ? "besideGossip" : "alone";
    const session = this.watch.start(pool, {
      ...this.requestFor(pool, secrets),
      watch,
      otherClients: "counted",
    });
    if (continued !== undefined) session.observation = continued.observation;
    return session;
  }

  private host(): WatchHost<PoolSession> {
    return {
      attach: (pool, request) => this.startWorker(pool, request),
      observeUnlisted: (pool, secretsId) => this.observeUnlisted(pool, secretsId),
      adopt: (session) => {
        this.adopt(session);
        // The listeners that were just added have missed the first snapshot.
        session.worker.send({ kind: "snapshot" });
      },
      wantsFederation: () => true,
      readsOtherDatacenters: true,
      hintsFor: ({ main }) => (main.pool.api === undefined ? { network: msg`run ${CLI.checkPool}` } : {}),
      areStoredAsOne: this.stored.areOne,
      // A merge that 0.6.0 has left open has no stored pair, but an incident on each side.
      wereApart: (a, b) => this.stored.wereApart(a, b) || [a, b].every((id) => this.hasOpenMerge(id)),
      aliasesOf: (poolId) => this.stored.aliasesOf(poolId),
      isStored: (poolId) => this.ownPools().some(({ id }) => id === poolId),
      raftReaders: () => this.runbooks?.raftSessions() ?? [],
      runbooksOf: (aliases) => [
        ...(this.runbooks?.list() ?? [])
          .filter(({ poolId }) => aliases.includes(poolId) || aliases.includes(givenId(poolId)))
          .flatMap(({ merge }) => merge ?? []),
        ...this.list().flatMap(({ pool }) =>
          aliases.includes(pool.id) ? (this.namedPools.acceptancesOf(pool.entry)?.cleanedMerges() ?? []) : [],
        ),
      ],
    };
  }

  private hasOpenMerge(poolId: string): boolean {
    return this.memory.journals.trackingOf([poolId]).open.some(({ topic }) => topic === "merge");
  }

  private startWorker(pool: KnownPool, request: AttachRequest): PoolSession {
    const worker = startPoolWorker(
      this.workerPath,
      (reply) => session.handle(reply),
      (reason) => session.ended(reason),
    );
    const session = new PoolSession(pool, "guest", worker);
    session.onTrace = (line) => this.log.info(`${pool.name}: ${escapeControlChars(line)}`);
    worker.send({ kind: "attach", request });
    return session;
  }

  private requestFor(pool: KnownPool, secrets: AttachSecrets): AttachRequest {
    return this.watch.prepare(pool, createAttachRequest(pool, secrets, readSettings()));
  }

  /** Adds a session without remembering its pool. */
  adopt(session: PoolSession): void {
    session.meant = this.memory.decisions.meantFor(session.pool.id, Date.now());
    session.onUpdate((update) => this.handle(session, update));
    this.watch.add(session);
    this.continueEvents(session);
    this.listEmitter.fire();
  }

  /** When a pool gets a new session, so do those that are read along with it. All keep their timelines. */
  private continueEvents({ pool, mirror }: PoolSession): void {
    const observation = this.get(givenId(pool.id))?.observation;
    if (observation === undefined) return;

    const mirrors = (observation.mirrors ??= new Map<string, PoolSession["mirror"]>());
    const earlier = mirrors.get(pool.id);
    if (earlier !== undefined) mirror.continueFrom(earlier);
    mirrors.set(pool.id, mirror);
  }

  /** The pool's present session stays on the screen until this one has an answer. */
  private async replaceWith(session: PoolSession): Promise<void> {
    session.meant = this.memory.decisions.meantFor(session.pool.id, Date.now());
    await session.settled();
    const before = this.get(session.pool.id);
    if (before === undefined) return session.end();

    this.adopt(session);
    if (session.view !== undefined) this.handle(session, { kind: "view", view: session.view });
    await before.end();
  }

  /** Looks at the pool as a guest and says what joining under that name would mean; joins nothing. */
  async planJoin(pool: KnownPool, name: string, cancel: vscode.CancellationToken): Promise<JoinPlanAnswer> {
    requireNetwork();
    const request = this.requestFor(pool, await this.secretsOf(pool));
    return PendingJoin.ask(this.workerPath, request, name, cancel);
  }

  /**
   * Replaces the guest by a member. This is not remembered, so observing the pool later does not join it
   * again. If the join fails, the guest stays, and this throws the reason.
   */
  async join(pool: KnownPool, planned: PendingJoin): Promise<void> {
    this.log.info(`Joining ${pool.name} as ${planned.plan.name} at ${planned.plan.address}`);
    const member = planned.join(pool, this.get(pool.id)?.observation);
    await member.settled();
    const { view, problem } = member;
    if (view !== undefined || problem === undefined) return this.replaceWith(member);

    await member.end();
    throw new Error(t`${problem.message} ${problem.advice}`);
  }

  /** Replaces the member by a guest, and resolves when the member has left. */
  async leave(member: PoolSession): Promise<void> {
    const { pool } = member;
    await this.replaceWith(this.startGuest(pool, await this.secretsOf(pool), member));
  }

  async remember(pool: KnownPool): Promise<void> {
    if (pool.testCluster !== undefined || this.namedPools.get(pool.id) !== undefined) return;
    const others = this.rememberedPools().filter((known) => known.id !== pool.id);
    await this.memento.update(KNOWN_POOLS, [pool, ...others].slice(0, POOLS_REMEMBERED_MAX));
    this.listEmitter.fire();
  }

  async forget(id: string): Promise<void> {
    await this.stored.forget(id);
    this.memory.forget(id);
    await this.memento.update(
      KNOWN_POOLS,
      this.rememberedPools().filter((pool) => pool.id !== id),
    );
    this.listEmitter.fire();
  }

  /**
   * Saves an edited pool. A guest is attached again with it; a member keeps the old values until it detaches.
   */
  async update(pool: KnownPool): Promise<void> {
    await this.remember(pool);
    const before = this.get(pool.id);
    if (before === undefined || before.role === "member") return;
    await this.replaceWith(this.startGuest(pool, await this.secretsOf(pool), before));
  }

  /** Allows more IP ranges on all observed pools of the cluster; resolves when they have answered, or failed to. */
  async allow(poolId: string, ranges: readonly string[]): Promise<void> {
    const pools = this.poolsOfCluster(poolId).filter(({ id }) => this.get(id) !== undefined);
    for (const pool of pools) {
      const added = [...new Set(ranges)].filter((range) => !pool.confirmedCidrs.includes(range));
      if (added.length > 0)
        await this.update({ ...pool, confirmedCidrs: [...pool.confirmedCidrs, ...added] });
    }

    for (const { id } of pools) await this.get(id)?.settled();
  }

  async detach(id: string): Promise<void> {
    const session = this.get(id);
    if (session === undefined) return;
    await session.worker.end();
    this.watch.remove(session);
    this.logins.endUnused();
    this.listEmitter.fire();
    // When the window closes, the log is gone by now.
    if (!this.isClosing) this.log.info(`Detached from ${session.pool.name}`);
  }

  /** Detaches one pool, and takes it out of its cluster. It stays remembered by itself. */
  async setAside(id: string): Promise<void> {
    await this.detach(id);
    await this.storeCluster([id]);
  }

  async storeCluster(pools: readonly string[]): Promise<void> {
    await this.stored.set(pools);
    this.listEmitter.fire();
  }

  /** Detaches all pools when the window closes, so that members can still leave. */
  async detachAll(): Promise<void> {
    this.isClosing = true;
    await Promise.all(this.list().map(({ pool }) => this.detach(pool.id)));
    this.logins.endUnused(true);
  }

  dispose(): void {
    void this.detachAll();
    this.listening.dispose();
    this.endNamesWatch();
    this.updateEmitter.dispose();
    this.listEmitter.dispose();
  }

  private handle(session: PoolSession, update: SessionUpdate): void {
    const isReplaced = (this.get(session.pool.id) ?? session) !== session;
    if (isReplaced) return;

    if (update.kind === "events" && session.role === "member")
      for (const event of update.events) this.log.info(eventText(session.pool, event));
    if (update.kind === "problem") this.log.warn(`${session.pool.name}: ${textOf(update.problem.message)}`);
    if (update.kind === "ended") {
      if (update.reason !== undefined) this.log.error(`${session.pool.name}: ${update.reason}`);
      // A session that failed stays in the list with its problem; a detached one is removed.
      else this.watch.remove(session);
    }
    this.updateEmitter.fire({ session, update });
    if (update.kind === "ended") this.listEmitter.fire();
  }

  /** The gossip keys of a pool, wherever they are kept. */
  async keysOf(pool: KnownPool): Promise<readonly Uint8Array[]> {
    return (await this.namedPools.accessOf(pool))?.keys ?? this.secrets.keys(givenId(pool.id));
  }

  private async secretsOf(pool: KnownPool): Promise<AttachSecrets> {
    if (pool.testCluster?.real !== undefined) return readTestSecrets(pool.testCluster.real.keyFile);

    const ofEntry = await this.namedPools.accessOf(pool);
    if (ofEntry !== undefined && !(await this.logins.confirm(pool)))
      throw new Error(t`${pool.name} wasn't contacted.`);

    const problem = await this.logins.open(pool);
    if (problem !== undefined) throw new Error(textOf(problem.message));
    if (ofEntry !== undefined)
      return { socket: this.logins.socketOf(pool), keys: ofEntry.keys, token: undefined, tls: {}, ofEntry };

    const id = givenId(pool.id);
    const inherited = await environmentAccess(pool);
    const isTokenInherited = hasToken(inherited) && (await this.secrets.prefersEnvironment(id));
    return {
      socket: this.logins.socketOf(pool),
      keys: await this.secrets.keys(id),
      token: isTokenInherited ? undefined : await this.secrets.token(id),
      tls: await readTlsFiles(pool.api),
      inherited,
    };
  }

  /** An invalid entry is left out, and the log says why. */
  private readDeclared(): readonly KnownPool[] {
    const setting = vscode.workspace.getConfiguration().get<unknown>(POOLS_SETTING, []);
    const { pools, problems } = declaredPools(setting);
    for (const problem of problems) this.log.warn(problem);
    return pools;
  }

  private knownPools(): readonly KnownPool[] {
    const others = [...this.provided.values()].flat();
    const pools = [...new Map([...others, ...this.declared].map((p) => [p.id, p])).values()];
    const remembered = this.rememberedPools().filter(({ id }) => !pools.some((pool) => pool.id === id));
    return [...this.namedPools.pools, ...pools, ...remembered];
  }

  private rememberedPools(): readonly KnownPool[] {
    return this.memento.get<readonly KnownPool[]>(KNOWN_POOLS, []);
  }
}

/** For the log, so it stays English. Names come from the network, so unprintable characters are replaced. */
function eventText({ name }: KnownPool, { kind, member, by, incarnation, detail }: PoolEvent): string {
  const about = member === "" ? "" : ` ${escapeControlChars(member)} ${incarnation}`;
  const whose = by === "" ? "" : ` by ${escapeControlChars(by)}`;
  return `${name}: ${kind}${about}${whose}${detail === "" ? "" : ` (${escapeControlChars(textOf(detail))})`}`;
}

/** Throws in Restricted Mode, in which nothing is sent. */
export function requireNetwork(): void {
  if (!vscode.workspace.isTrusted)
    throw new Error(t`Network access is off in Restricted Mode. Trust this workspace first.`);
}

/** The number of secrets, never their values; for the log, so it stays English. */
function secretsText({ keys, token, inherited, ofEntry }: AttachSecrets): string {
  return `${keys.length} keys, ${token === undefined && !hasToken(ofEntry?.api ?? inherited) ? "no token" : "a token"}`;
}

/**
 * Detaches from a pool: a guest at once, a member after it has left, which takes seconds and can be canceled.
 */
export async function detachPool(sessions: Sessions, id: string): Promise<void> {
  const session = sessions.get(id);
  if (session?.role !== "member") return sessions.detach(id);
  await whileLeaving(session, () => sessions.detach(id));
}

/** Shows the progress of a member's leave. If the pool hasn't confirmed it by the end, offers the force-leave command. */
export async function whileLeaving(member: PoolSession, leave: () => Promise<void>): Promise<void> {
  const title = t`Leaving ${member.pool.name}. If you cancel, the observer stops at once and the pool marks it as failed`;
  await cancellable(title, async (cancel) => {
    cancel.onCancellationRequested(() => void member.worker.kill());
    await leave();
  });

  // Without a view, it has never joined.
  if (member.unconfirmedLeave === undefined || member.view === undefined) return;
  const { message, command } = member.unconfirmedLeave;
  void showWarning(`${message} ${command}`, t`Copy Command`).then(async (choice) => {
    if (choice !== undefined) await vscode.env.clipboard.writeText(command);
  });
}
