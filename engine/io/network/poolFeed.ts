/**
 * The base class of `GuestPool` and `ApiPool`. A subclass passes what it hears from the network to an `Observer`, which
 * builds the view (the pool as plain data). This class hands that view to a consumer, such as the pool worker.
 *
 * The consumer takes one `snapshot()`, and then calls `takeDelta()` for the changes whenever its `onChange` listener
 * fires.
 */
import { hasRaft } from "../../base/products.ts";
import { isPresent, type Member } from "../../diagnose/evidence/member.ts";
import type { Observer } from "../../observe/client/observer.ts";
import type { ViewDelta } from "../../view/pool/delta.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import type { OwnTraffic, PoolProblem, PoolView, Reporter } from "../../view/pool/poolView.ts";
import { wallMs as systemMs } from "../clock.ts";
import { NameWatch, type NameAccess } from "./nameWatch.ts";

/** Each look at a stranger with another gossip key leaves an error in its log. */
const STRANGERS_EVERY_MS = 30_000;

/** What is wrong with the addresses of a named cluster. */
interface AddressProblems {
  readonly strangers: readonly PoolProblem[];
  /** Why the address that is read gets no token. */
  readonly unproved: PoolProblem | undefined;
}

/** The reading half of a `PoolSource`, which is the same for every kind of live pool. */
export abstract class FedPool {
  private listener: () => void = () => undefined;
  /** Whether the listener was called and hasn't fetched a snapshot or delta since. */
  private isNotified = false;
  private nameWatch: NameWatch | undefined;
  private strangerTimer: NodeJS.Timeout | undefined;
  private addressProblems: AddressProblems = { strangers: [], unproved: undefined };
  private haveWatchesEnded = false;

  constructor(
    protected readonly observer: Observer,
    private readonly wallMs = systemMs,
  ) {}

  protected abstract traffic(): OwnTraffic;

  /**
   * Starts a `NameWatch`, so that the IP addresses behind the user's host name count as the members to expect. Does
   * nothing for Consul and Nomad, where Raft's peer list says which servers to expect.
   */
  async watchName(access: NameAccess): Promise<void> {
    const { findings, viewBuilder } = this.observer;
    if (
      hasRaft(viewBuilder.get("info").kind) ||
      findings.members().some(({ agent }) => hasRaft(agent.product))
    )
      return;

    const listRunning = () => findings.members().filter(isPresent);
    this.nameWatch = new NameWatch(access, listRunning, (named) => {
      findings.handleName(this.wallMs(), named);
      this.notify();
    });
    await this.nameWatch.look();
  }

  /** Adds strangers to the view's problems. They stay until a look of `watchStrangers` finds others. */
  addStrangers(strangers: readonly PoolProblem[]): void {
    this.showAddresses({ strangers: [...strangers, ...this.addressProblems.strangers] });
  }

  /** `look` gets what this reader knows by then, and resolves with the strangers that it has found. */
  watchStrangers(
    look: (reporters: readonly Reporter[], listed: readonly Member[]) => Promise<PoolProblem[]>,
  ): void {
    const { findings, viewBuilder } = this.observer;
    const lookAgain = async (): Promise<void> => {
      this.showAddresses({ strangers: await look(viewBuilder.get("reporters"), findings.members()) });
      this.notify();
      this.watchStrangers(look);
    };
    if (!this.haveWatchesEnded)
      this.strangerTimer = setTimeout(() => void lookAgain(), STRANGERS_EVERY_MS).unref();
  }

  protected showAddresses(change: Partial<AddressProblems>): void {
    const addresses = { ...this.addressProblems, ...change };
    if (JSON.stringify(addresses) === JSON.stringify(this.addressProblems)) return;

    this.addressProblems = addresses;
    const strangers = new Map(addresses.strangers.map((each) => [each.address, each]));
    this.observer.setAddressProblems([...strangers.values(), addresses.unproved ?? []].flat());
  }

  protected endWatches(): void {
    this.haveWatchesEnded = true;
    this.nameWatch?.end();
    clearTimeout(this.strangerTimer);
  }

  snapshot(): PoolView {
    this.isNotified = false;
    this.observer.viewBuilder.set("traffic", this.traffic());
    return this.observer.viewBuilder.snapshot(this.wallMs());
  }

  takeDelta(): ViewDelta | undefined {
    this.isNotified = false;
    if (!this.observer.viewBuilder.hasChanges) return undefined;
    this.observer.viewBuilder.set("traffic", this.traffic());
    return this.observer.viewBuilder.takeDelta(this.wallMs());
  }

  takeEvents(): readonly PoolEvent[] {
    return this.observer.viewBuilder.takeEvents();
  }

  onChange(listener: () => void): void {
    this.listener = listener;
    // The new listener learns of earlier changes with the next notification.
    this.isNotified = false;
  }

  /** Calls the listener if there are changes, but only once until they are taken. */
  protected notify(): void {
    if (this.isNotified || !(this.observer.viewBuilder.hasChanges || this.observer.viewBuilder.hasEvents))
      return;
    this.isNotified = true;
    this.listener();
  }
}
