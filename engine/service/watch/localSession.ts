/** One pool that a command reads, in the command's own thread. */
import type { Result } from "../../base/result.ts";
import { addressText } from "../../io/network/fallbackAddresses.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import { isTransient } from "../../observe/client/connection/problems.ts";
import type { PoolAddress } from "../../observe/cluster/session.ts";
import { WatchedSource, type UpdateSink } from "../../observe/recording/updateSink.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import { PoolMirror } from "../../view/pool/poolMirror.ts";
import type { AttachRequest, ReachableAgent } from "../../view/requests/poolProtocol.ts";
import type { SharedRaft } from "../../view/cluster/sameCluster.ts";
import type { PoolProblem, PoolView } from "../../view/pool/poolView.ts";
import type { MonitoredSession } from "../../observe/monitor/monitor.ts";
import type { MeantPool } from "../../view/separation/declaredPools.ts";
import { withTypedCommand } from "../advice/typedCommand.ts";

/** `onMove` is told if another server is read in place of the requested one. */
export type Attacher = (
  request: AttachRequest,
  onMove: (address: ReachableAgent) => void,
) => Promise<Result<PoolSource, PoolProblem>>;

/** Between two attempts to reach a pool that is down, ms. */
export const RETRY_MS = 30_000;

export function addressOfRequest({ poolId, poolName, seed, ...request }: AttachRequest): PoolAddress {
  const { kind, plane, environment, confirmedCidrs, api, via } = request;
  const address = { ...(api && { api: { kind: api.kind } }), ...(via && { via }) };
  return { id: poolId, name: poolName, kind, plane, environment, confirmedCidrs, ...seed, ...address };
}

export class LocalSession implements MonitoredSession {
  readonly role = "guest";
  meant: readonly MeantPool[] = [];
  readonly aheadMs = 0;
  readonly observation = {};
  problem: PoolProblem | undefined;
  hasEnded = false;
  /** Undefined before the first answer. */
  source: WatchedSource | undefined;
  /** Called after each change of the view. */
  onChange = (): void => undefined;
  onEvents: ((events: readonly PoolEvent[]) => void) | undefined;

  /** Set once another server is read in place of the one in `request`. */
  movedTo: ReachableAgent | undefined;
  /** For questions. Only this session may take its snapshots and deltas. */
  reader: PoolSource | undefined;
  readonly mirror = new PoolMirror(() => this.source?.snapshot());
  private readonly firstTry: Promise<void>;
  private retryTimer: NodeJS.Timeout | undefined;
  private tries = 0;

  constructor(
    readonly pool: PoolAddress,
    readonly request: AttachRequest,
    private readonly attach: Attacher,
    private readonly keepsTrying = false,
  ) {
    this.firstTry = this.tryToAttach();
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
    return isTransient(this.problem) || this.tries > 1 || this.request.memory !== undefined;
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
    this.reader?.setRaft?.(raft);
  }

  /** Goes on with another server's reader. The subscribers get its view, and then its changes. */
  async moveTo(address: ReachableAgent, reader: PoolSource): Promise<void> {
    if (this.hasEnded) return reader.detach();
    await this.reader?.detach();
    this.movedTo = address;
    this.follow(reader);
    this.onChange();
  }

  async end(): Promise<void> {
    if (this.hasEnded) return;
    this.hasEnded = true;
    clearTimeout(this.retryTimer);
    await this.reader?.detach();
  }

  private async tryToAttach(): Promise<void> {
    const attached = await this.attach(this.request, (address) => (this.movedTo = address));
    if (this.hasEnded) return attached.ok ? attached.value.detach() : undefined;

    this.tries += 1;
    this.problem = attached.ok ? undefined : withTypedCommand(attached.error);
    if (attached.ok) this.follow(attached.value);
    // Beside a source that answers, even a wrong key or an expired certificate may be mended while we run.
    if (this.keepsTrying && !attached.ok)
      this.retryTimer = setTimeout(() => void this.tryToAttach(), RETRY_MS);
    this.onChange();
  }

  private follow(reader: PoolSource): void {
    reader.takeEvents();
    const source = this.source ?? new WatchedSource(reader);
    source.source = reader;
    this.reader = reader;
    this.source = source;

    source.add(this.mirror);
    source.snapshot();
    source.onChange(() => {
      if (this.hasEnded) return;
      source.takeDelta();
      const events = source.takeEvents();
      if (events.length > 0) this.onEvents?.(events);
      this.onChange();
    });
  }
}
