/** Keeps a watch going when the agent that it reads is gone: through another address of the command, a spare, or another server. */
import { listed, t } from "../../base/message.ts";
import { attachPool } from "../../io/network/attach.ts";
import { attachAtAnyServer, attachElsewhere, isAgentGone } from "../../io/network/rememberedServers.ts";
import { addressText } from "../../io/network/fallbackAddresses.ts";
import { isGiven, givenId, type SessionGroup } from "../../observe/cluster/session.ts";
import { showSamePool } from "../../view/cluster/sameCluster.ts";
import type { AttachRequest, PoolMemory, ReachableAgent } from "../../view/requests/poolProtocol.ts";
import { warn } from "../../io/log.ts";
import type { Attacher, LocalSession } from "./localSession.ts";

const TRY_AGAIN_MS = 10_000;

/** Two gossip addresses in one pool can also mean a merge, so a command says how it has taken them. */
export function samePoolNotes(clusters: readonly SessionGroup<LocalSession>[]): string[] {
  return clusters.flatMap(({ main, parts }) => {
    const { view } = main;
    const fallbacks = [main, ...parts].filter(
      (each) =>
        isGiven(each.pool) &&
        each.pool.api === undefined &&
        view &&
        each.view &&
        showSamePool(view, each.view),
    );
    const names = fallbacks.map(({ pool }) => pool.name);
    return names.length < 2 ? [] : t`${listed(names)} are in one pool, so they are taken for one cluster.`;
  });
}

export function movedSentence(name: string, address: ReachableAgent): string {
  return t`${name} doesn't answer, so Lanekeeper reads ${addressText(address)}`;
}

/** If the address is down, tries its fallbacks, and the servers that a watcher remembers. */
export function attachAnywhere(
  request: AttachRequest,
  onMove?: (address: ReachableAgent) => void,
): ReturnType<Attacher> {
  return attachAtAnyServer(request, (address) => {
    warn(movedSentence(request.poolName, address));
    onMove?.(address);
  });
}

/** For a single reading. An address that the user has typed has no stand-in, and is reported as down. */
export function attachOrFallBack(
  request: AttachRequest,
  onMove?: (address: ReachableAgent) => void,
): ReturnType<Attacher> {
  return request.fallbacks === undefined ? attachPool(request) : attachAnywhere(request, onMove);
}

export class ServerMover {
  private readonly dueAtMs = new WeakMap<LocalSession, number>();

  constructor(private readonly memoryOf: (session: LocalSession) => PoolMemory | undefined) {}

  renew(sessions: readonly LocalSession[], nowMs: number): void {
    for (const session of sessions) {
      const { pool, view } = session;
      const isLost = view !== undefined && isAgentGone(view, nowMs);
      const canMove = isGiven(pool) && (pool.api ?? session.request.fallbacks) !== undefined;
      if (!isLost || !canMove || nowMs < (this.dueAtMs.get(session) ?? 0)) continue;

      this.dueAtMs.set(session, Infinity);
      const along = sessions.filter(
        (each) => each !== session && each.pool.api && givenId(each.pool.id) === pool.id,
      );
      void this.move(session, along).finally(() => this.dueAtMs.set(session, Date.now() + TRY_AGAIN_MS));
    }
  }

  /** `along` read further pools at the same URL. */
  private async move(session: LocalSession, along: readonly LocalSession[]): Promise<void> {
    const moved = await attachElsewhere({
      ...session.request,
      ...session.movedTo,
      memory: this.memoryOf(session),
    });
    if (moved === undefined) return;

    warn(movedSentence(session.movedAddress ?? session.pool.name, moved.address));
    await session.moveTo(moved.address, moved.reader);
    for (const each of along) {
      const attached = await attachPool({ ...each.request, ...moved.address });
      if (attached.ok) await each.moveTo(moved.address, attached.value);
    }
  }
}
