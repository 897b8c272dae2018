/**
 * Our half of a push/pull: the state that we send, and whether and how we merge the state that we receive.
 * Source: memberlist net.go, sendLocalState, mergeRemoteState.
 */
import type { Outbox } from "../base/machine.ts";
import type { Instant } from "../base/time.ts";
import type { PushPull, PushPullNode, Versions } from "../wire/messages.ts";
import type { SwimConfig } from "./config.ts";
import type { SwimDelegate } from "./delegate.ts";
import type { SwimEvent } from "./events.ts";
import type { MemberTable } from "./members.ts";
import type { Membership } from "./membership.ts";

export class Exchange {
  constructor(
    private readonly ownPort: number,
    private readonly config: SwimConfig,
    private readonly membership: Membership,
    private readonly delegate: SwimDelegate,
  ) {}

  /** Our member table and the delegate's state. */
  localState(join: boolean): PushPull {
    const { table } = this.membership;
    const nodes: PushPullNode[] = [];
    for (const id of table.ids()) {
      const { name, address, meta, versions } = table.identity(id);
      const { ip, port } = address;
      const incarnation = table.incarnation(id);
      nodes.push({ name, ip, port, meta, incarnation, state: table.state(id), versions });
    }
    return { kind: "pushPull", join, nodes, userState: this.delegate.localState(join) };
  }

  /** Why the other side's table must not become part of ours, undefined if it may. */
  refusalOf(join: boolean, rows: readonly PushPullNode[]): string | undefined {
    const misfit = incompatibility(rows, this.membership.table);
    if (misfit !== undefined) return misfit;
    return join ? this.delegate.notifyMerge(rows) : undefined;
  }

  /** Why the other side must not receive our state; undefined if it may. */
  refusalToTell({ nodes }: PushPull): string | undefined {
    return this.config.verifiesBeforeReply ? this.refusalOf(true, nodes) : undefined;
  }

  /** Merges the other side's state, or returns the reason why not. */
  merge(now: Instant, state: PushPull, out: Outbox<SwimEvent>): string | undefined {
    const rows = this.withPorts(state.nodes);
    const refusal = this.refusalOf(state.join, rows);
    if (refusal !== undefined) return refusal;
    this.membership.merge(now, rows, out);
    if (state.userState.length > 0) this.delegate.mergeRemoteState(state.userState, state.join);
    return undefined;
  }

  /** Protocol 1 has no ports: all members of a pool use the same one. */
  private withPorts(rows: readonly PushPullNode[]): readonly PushPullNode[] {
    const isOld = this.config.protocolVersion < 2;
    if (!isOld && rows.every(({ port }) => port !== 0)) return rows;
    return rows.map((row) => (isOld || row.port === 0 ? { ...row, port: this.ownPort } : row));
  }
}

/** A member with unknown versions counts as zeros. */
const NONE: Versions = [0, 0, 0, 0, 0, 0];

interface Range {
  min: number;
  max: number;
}

/**
 * Checks whether all members of two tables could speak with each other: the version that each speaks must lie in the
 * range that all living members understand. One member with a narrow range keeps the two pools apart.
 * Source: memberlist state.go, verifyProtocol.
 * The reason why the tables must not be merged, undefined if they may.
 */
function incompatibility(rows: readonly PushPullNode[], table: MemberTable): string | undefined {
  const protocol: Range = { min: 0, max: 255 };
  const delegate: Range = { min: 0, max: 255 };
  const narrow = ([pMin, pMax, , dMin, dMax]: Versions): void => {
    protocol.min = Math.max(protocol.min, pMin);
    protocol.max = Math.min(protocol.max, pMax);
    delegate.min = Math.max(delegate.min, dMin);
    delegate.max = Math.min(delegate.max, dMax);
  };
  for (const { state, versions } of rows) if (state === "alive" && versions !== undefined) narrow(versions);
  for (const id of table.ids()) if (table.isAlive(id)) narrow(table.identity(id).versions ?? NONE);

  for (const { name, versions } of rows) {
    const misfit = misfitOf(name, versions ?? NONE, protocol, delegate);
    if (misfit !== undefined) return misfit;
  }
  for (const id of table.ids()) {
    const { name, versions } = table.identity(id);
    const misfit = misfitOf(name, versions ?? NONE, protocol, delegate);
    if (misfit !== undefined) return misfit;
  }
  return undefined;
}

function misfitOf(name: string, versions: Versions, protocol: Range, delegate: Range): string | undefined {
  const [, , pCur, , , dCur] = versions;
  if (pCur < protocol.min || pCur > protocol.max) return reason(name, "protocol version", pCur, protocol);
  if (dCur < delegate.min || dCur > delegate.max) {
    return reason(name, "delegate protocol version", dCur, delegate);
  }
  return undefined;
}

function reason(name: string, what: string, version: number, { min, max }: Range): string {
  return `Node '${name}' ${what} (${version}) is incompatible: [${min}, ${max}]`;
}
