/**
 * Keeps Lanekeepers that have joined a pool out of its view. They get no row, so no count, side, finding or firewall
 * rule can have them. Only `PoolView.observers` names them.
 */
import { formatAddress, type Address } from "../../../base/address.ts";
import { isObserverMeta } from "../../../protocol/products/tags.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import type { JoinedObserver, MemberState } from "../../../view/pool/poolView.ts";
import type { ViewBuilder } from "./viewBuilder.ts";

/** Names come from the network. Beyond this many that haven't left, an observer gets a row like any member. */
const OBSERVERS_MAX = 20;

export function isObserverRow(rows: PushPullColumns, row: number): boolean {
  return isObserverMeta(rows.meta(row));
}

/** "unknown": only our memory has it. "reaped": the pool has forgotten it. */
export function hasGivenUpName({ state }: JoinedObserver): boolean {
  return state === "left" || state === "reaped" || state === "unknown";
}

export class JoinedObservers {
  private readonly byName = new Map<string, JoinedObserver>();

  /** `remembered`: the names from an earlier watch. Half a minute after a leave, gossip has no tags to go by. */
  constructor(
    private readonly viewBuilder: ViewBuilder,
    remembered: readonly string[],
  ) {
    for (const name of remembered) this.set({ name, address: "", state: "unknown" });
  }

  /** Takes an observer that is listed with its tags. Returns whether it is kept out of the view. */
  take(name: string, address: Address, state: MemberState): boolean {
    if (!this.byName.has(name) && this.byName.size >= OBSERVERS_MAX) {
      const former = this.byName.values().find(hasGivenUpName);
      if (former === undefined) return false;
      this.byName.delete(former.name);
    }
    this.set({ name, address: formatAddress(address), state });
    return true;
  }

  /** Like `take`, for any row of a push/pull. False for one without an observer's tags. */
  takeRow(rows: PushPullColumns, row: number, state: MemberState): boolean {
    if (!isObserverRow(rows, row)) return false;
    return this.take(rows.names[row] ?? "", { ip: rows.ip(row), port: rows.ports[row] ?? 0 }, state);
  }

  has(name: string): boolean {
    return this.byName.has(name);
  }

  /** For one of which the pool has only the name left. */
  setState(name: string, state: MemberState): void {
    const known = this.byName.get(name);
    if (known !== undefined) this.set({ ...known, state });
  }

  /** Takes a whole list. Consul soon forgets an observer that has failed. */
  handleList(isListed: (name: string) => boolean): void {
    for (const { name, state } of this.byName.values())
      if (state === "failed" && !isListed(name)) this.setState(name, "reaped");
  }

  /** An agent has this name, so it is no longer an observer's. */
  release(name: string): void {
    if (this.byName.delete(name)) this.publish();
  }

  private set(observer: JoinedObserver): void {
    const known = this.byName.get(observer.name);
    if (known?.state === observer.state && known.address === observer.address) return;
    this.byName.set(observer.name, observer);
    this.publish();
  }

  private publish(): void {
    this.viewBuilder.set("observers", [...this.byName.values()]);
  }
}
