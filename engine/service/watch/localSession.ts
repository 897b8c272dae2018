/** One pool that a command reads, in the command's own thread. */
import { t } from "../../base/message.ts";
import { wallMs } from "../../io/clock.ts";
import { warn } from "../../io/log.ts";
import { attachPool } from "../../io/network/attach.ts";
import { attachAtAnyServer, type MoveReason } from "../../io/network/rememberedServers.ts";
import { addressText } from "../../io/network/fallbackAddresses.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import { isTransient } from "../../observe/client/connection/problems.ts";
import { isGiven, type PoolAddress } from "../../observe/cluster/session.ts";
import { WatchedSource, type UpdateSink } from "../../observe/recording/updateSink.ts";
import { PoolMirror } from "../../view/pool/poolMirror.ts";
import type { AttachRequest, PoolMemory, ReachableAgent } from "../../view/requests/poolProtocol.ts";
import type { SharedRaft } from "../../view/cluster/sameCluster.ts";
import type { PoolProblem, PoolView } from "../../view/pool/poolView.ts";
import type { MeantPool } from "../../view/separation/declaredPools.ts";
import { withTypedCommand } from "../advice/typedCommand.ts";
import type { MovableSession } from "./failover.ts";
import { PoolConnection, type Attacher } from "./poolConnection.ts";

/** For a single reading. An address that the user has typed has no fallback, and is reported as down. */
export const attachOrFallBack: Attacher = (request, onMove) =>
  request.identity === undefined ? attachPool(request) : attachAtAnyServer(request, onMove);

/** The same outside of a session, which would log the move. */
export function attachOnce(request: AttachRequest): ReturnType<Attacher> {
  return attachOrFallBack(request, (address, why) => logMove(request.poolName, address, why));
}

function logMove(from: string, to: ReachableAgent, why: MoveReason): void {
  warn(
    why === "silent"
      ? t`${from} doesn't answer, so Lanekeeper reads ${addressText(to)}`
      : t`${from} doesn't prove its cluster, so Lanekeeper reads ${addressText(to)}`,
  );
}

export function addressOfRequest({ poolId, poolName, seed, ...request }: AttachRequest): PoolAddress {
  const { kind, plane, environment, confirmedCidrs, api, via } = request;
  const address = { ...(api && { api: { kind: api.kind } }), ...(via && { via }) };
  return { id: poolId, name: poolName, kind, plane, environment, confirmedCidrs, ...seed, ...address };
}

export class LocalSession implements MovableSession {
  readonly role = "guest";
  meant: readonly MeantPool[] = [];
  readonly observation = {};
  problem: PoolProblem | undefined;
  hasEnded = false;
  /** Undefined before the first answer. */
  source: WatchedSource | undefined;
  /** Called after each change of the view. */
  onChange = (): void => undefined;
  onEnd = (): void => undefined;

  readonly mirror = new PoolMirror(() => this.source?.snapshot());
  private readonly connection: PoolConnection;
  private readonly firstTry: Promise<void>;
  private failures = 0;

  constructor(
    readonly pool: PoolAddress,
    readonly request: AttachRequest,
    attach: Attacher = attachAtAnyServer,
    private readonly keepsTrying = false,
  ) {
    this.connection = new PoolConnection(request, {
      attach,
      // Beside a source that answers, even a wrong key or an expired certificate may be mended while we run.
      mayRetry: () => keepsTrying,
      onReader: (reader) => this.follow(reader),
      onProblem: (problem) => this.fail(problem),
      onMove: (address, why) => isGiven(pool) && logMove(this.movedAddress ?? pool.name, address, why),
    });
    this.firstTry = this.connection.open();
  }

  /** A pool's clock never goes back, so it is ahead once the system's time was set back. Less than a second is drift. */
  get aheadMs(): number {
    const aheadMs = wallMs() - Date.now();
    return aheadMs >= 1_000 ? aheadMs : 0;
  }

  /** For questions. Only this session may take its snapshots and deltas. */
  get reader(): PoolSource | undefined {
    return this.connection.reader;
  }

  get movedTo(): ReachableAgent | undefined {
    return this.connection.movedTo;
  }

  /** The address that is read in place of the requested one. */
  get movedAddress(): string | undefined {
    return this.movedTo && addressText(this.movedTo);
  }

  get view(): PoolView | undefined {
    return this.mirror.view;
  }

  /**
   * Only a first start gives up, since a refusal is then most likely a mistake in the command. Later, nobody is there to
   * read that, and a server that is starting refuses even a good token.
   */
  get isRetrying(): boolean {
    if (!this.keepsTrying || this.problem === undefined) return false;
    return isTransient(this.problem) || this.failures > 1 || this.request.memory !== undefined;
  }

  settled(): Promise<void> {
    return this.firstTry;
  }

  /** Passes the present view to `sink`, and then every update. The pool must have answered. */
  subscribe(sink: UpdateSink): void {
    if (this.view !== undefined) sink.handle({ kind: "view", view: this.view });
    this.source?.add(sink);
  }

  setMeant(meant: readonly MeantPool[]): void {
    this.meant = meant;
  }

  shareRaft(raft: SharedRaft): void {
    this.connection.shareRaft(raft);
  }

  failOver(memory: PoolMemory | undefined): Promise<ReachableAgent | undefined> {
    return this.connection.failOver(memory);
  }

  moveTo(address: ReachableAgent): Promise<void> {
    return this.connection.moveTo(address);
  }

  async end(): Promise<void> {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.onEnd();
    await this.connection.close();
  }

  private fail(problem: PoolProblem): void {
    this.failures += 1;
    this.problem = withTypedCommand(problem);
    this.onChange();
  }

  /** The subscribers get the reader's view, and then its changes. Its first list is no news. */
  private follow(reader: PoolSource): void {
    this.problem = undefined;
    reader.takeEvents();
    const source = this.source ?? new WatchedSource(reader);
    source.source = reader;
    this.source = source;

    source.add(this.mirror);
    source.snapshot();
    source.onChange(() => {
      if (this.hasEnded || source.source !== reader) return;
      source.takeDelta();
      source.takeEvents();
      this.onChange();
    });
    this.onChange();
  }
}
