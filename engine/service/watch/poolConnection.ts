/**
 * Keeps one pool attached: it tries again while the pool is down, and swaps the reader when the watch moves to another
 * agent. A command runs it in its own thread, and VS Code in the pool's worker.
 */
import type { Result } from "../../base/result.ts";
import { attachPool } from "../../io/network/attach.ts";
import { attachElsewhere, type MoveReason } from "../../io/network/rememberedServers.ts";
import { isTransient } from "../../observe/client/connection/problems.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import type { SharedRaft } from "../../view/cluster/sameCluster.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { AttachRequest, PoolMemory, ReachableAgent } from "../../view/requests/poolProtocol.ts";

/** `onMove` is told if another agent is read in place of the requested one. */
export type Attacher = (
  request: AttachRequest,
  onMove: (address: ReachableAgent, why: MoveReason) => void,
) => Promise<Result<PoolSource, PoolProblem>>;

export interface ConnectionHost {
  readonly attach: Attacher;
  /** Whether to try again after this failure. */
  mayRetry(problem: PoolProblem): boolean;
  /** Called for the first reader, and for each that replaces it. */
  onReader(reader: PoolSource): void;
  onProblem(problem: PoolProblem): void;
  onMove(address: ReachableAgent, why: MoveReason): void;
}

/** A pool that is down may be back soon. A refusal seldom mends itself, and each try leaves an error in an agent's log. */
export function retryDelayMs(problem: PoolProblem): number {
  return isTransient(problem) ? 10_000 : 30_000;
}

export class PoolConnection {
  reader: PoolSource | undefined;
  movedTo: ReachableAgent | undefined;
  private shared: SharedRaft | undefined;
  private retryTimer: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(
    private readonly request: AttachRequest,
    private readonly host: ConnectionHost,
  ) {}

  /** Resolves after the first try. */
  async open(): Promise<void> {
    const attached = await this.host.attach(this.request, (address, why) => this.noteMove(address, why));
    if (attached.ok) return this.use(attached.value);
    if (this.isClosed) return;

    if (this.host.mayRetry(attached.error))
      this.retryTimer = setTimeout(() => void this.open(), retryDelayMs(attached.error));
    this.host.onProblem(attached.error);
  }

  /**
   * Undefined if no other agent proves to be of the cluster. Does nothing for a gossip address without fallback addresses,
   * since its reader already asks other members.
   */
  async failOver(memory: PoolMemory | undefined): Promise<ReachableAgent | undefined> {
    if ((this.request.api ?? this.request.fallbacks) === undefined) return undefined;

    // A server that we have moved to is no longer among the peers once it has left, but it still leads to the others.
    const { movedTo } = this;
    const known = memory && movedTo?.api ? { ...memory, listedIp: movedTo.seed.host } : memory;
    const moved = await attachElsewhere({ ...this.request, ...movedTo, memory: known });
    if (moved !== undefined) await this.use(moved.reader, moved.address, moved.why);
    return moved?.address;
  }

  async moveTo(address: ReachableAgent): Promise<void> {
    const attached = await attachPool({ ...this.request, ...address });
    if (attached.ok) await this.use(attached.value, address);
  }

  /** A later reader gets it too. Without the list of servers, it would take one that is restarting for dead. */
  shareRaft(raft: SharedRaft): void {
    this.shared = raft;
    this.reader?.setRaft?.(raft);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.retryTimer);
    await this.reader?.detach();
  }

  private async use(reader: PoolSource, address?: ReachableAgent, why: MoveReason = "silent"): Promise<void> {
    if (this.isClosed) return reader.detach();

    const former = this.reader;
    this.reader = reader;
    if (this.shared !== undefined) reader.setRaft?.(this.shared);
    if (address !== undefined) this.noteMove(address, why);
    this.host.onReader(reader);
    await former?.detach();
  }

  private noteMove(address: ReachableAgent, why: MoveReason): void {
    this.host.onMove(address, why);
    this.movedTo = address;
  }
}
