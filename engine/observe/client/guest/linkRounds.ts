/**
 * Tries the links between the datacenters of a WAN pool in turn. Its pings take the place of every second ping of
 * the guest, and of all while a link that worked is in doubt, so the guest sends no more than without them.
 */
import type { Outbox } from "../../../base/machine.ts";
import type { Instant } from "../../../base/time.ts";
import {
  datacentersAt,
  fails,
  isCut,
  missesIn,
  passes,
  untried,
  type LinkTrial,
  type TrialPing,
} from "../../../diagnose/evidence/linkTrial.ts";
import { toTrialPing, type LinkPing, type LinkPlan } from "./linkPlan.ts";
import type { WanServers } from "./wanServers.ts";

/** The latest trial of every link. */
export interface LinksTried {
  readonly kind: "linksTried";
  readonly trials: readonly LinkTrial[];
}

type Listener = Pick<Outbox<LinksTried>, "event">;

/** A link that has lost a ping is tried thoroughly for this many of its turns. */
const LOSSY_TURNS = 30;
/** So many trials in a row get all pings. A server that has just stopped can spoil the first. */
const HURRIED_TURNS = 2;

class Link {
  latest: LinkTrial;
  /** Of the running trial: not yet sent, awaited, and ended. */
  private waiting: LinkPing[] = [];
  private readonly open = new Set<LinkPing>();
  private pings: TrialPing[] = [];
  private turn = 0;
  private failures = 0;
  private lossyUntilTurn = 0;

  constructor(public ends: LinkTrial["ends"]) {
    this.latest = untried(ends);
  }

  get isInDoubt(): boolean {
    return (
      this.waiting.length > 0 && missesIn({ pings: this.pings }).length > 0 && this.failures < HURRIED_TURNS
    );
  }

  next(plan: LinkPlan): LinkPing | undefined {
    this.waiting = this.waiting.filter((ping) => plan.allows(ping));
    const isIdle = this.pings.length + this.open.size === 0;
    const ping = isIdle ? plan.first(this.ends, this.turn) : this.waiting.shift();

    // A pair may be in a trial several times.
    const own = ping && { ...ping };
    if (own !== undefined) this.open.add(own);
    else if (this.open.size === 0) this.finish();
    return own;
  }

  ended(ping: LinkPing, result: TrialPing["result"], plan: LinkPlan): void {
    if (!this.open.delete(ping)) return;
    const { pings, turn } = this;
    pings.push(toTrialPing(ping, result));
    if (passes({ pings }) || isCut(this.latest)) return this.finish();

    if (pings.length === 1)
      this.waiting = plan.confirmation(this.ends, turn, turn < this.lossyUntilTurn ? "thorough" : "quick");
    if (this.waiting.length + this.open.size === 0) this.finish();
  }

  private finish(): void {
    const trial: LinkTrial = { kind: "linkTrial", ends: this.ends, pings: this.pings };
    // Only an answer ends a cut.
    if (passes(trial) || !isCut(this.latest)) this.latest = trial;
    if (passes(trial) && missesIn(trial).length > 0) this.lossyUntilTurn = this.turn + LOSSY_TURNS;

    this.failures = passes(trial) ? 0 : this.failures + Number(fails(trial));
    this.turn += 1;
    this.waiting = [];
    this.pings = [];
    this.open.clear();
  }
}

export class LinkRounds {
  /** The first has waited longest. */
  private readonly links = new Map<string, Link>();
  private hadLastPing = false;
  private told = "";

  constructor(readonly servers: WanServers) {}

  /** Undefined if this ping belongs to the guest's own round. Otherwise, call `ended` for it. */
  next(now: Instant, out: Listener): LinkPing | undefined {
    const plan = this.servers.plan(now);
    this.renew(plan);

    const inDoubt = this.links.values().find((link) => link.isInDoubt);
    const ping = inDoubt?.next(plan) ?? (this.hadLastPing ? undefined : this.nextInTurn(plan));
    this.hadLastPing = ping !== undefined;
    this.tell(out);
    return ping;
  }

  ended(now: Instant, ping: LinkPing, result: TrialPing["result"], out: Listener): void {
    this.servers.pinged((ping.helper ?? ping.target).name, result !== "silent");
    const plan = this.servers.plan(now);
    for (const link of this.links.values()) {
      const before = link.latest;
      link.ended(ping, result, plan);
      if (link.latest !== before && isCut(link.latest)) this.forgetPassesAt(datacentersAt(link));
    }
    this.tell(out);
  }

  /** The other links of these datacenters may have been cut at the same time. */
  private forgetPassesAt(datacenters: readonly string[]): void {
    for (const link of this.links.values())
      if (passes(link.latest) && datacentersAt(link).some((name) => datacenters.includes(name)))
        link.latest = untried(link.ends);
  }

  private renew(plan: LinkPlan): void {
    const listed = new Map(plan.links(this.servers.home).map((ends) => [keyOf(ends), ends]));
    for (const key of this.links.keys()) if (!listed.has(key)) this.links.delete(key);
    for (const [key, ends] of listed)
      this.links.set(key, Object.assign(this.links.get(key) ?? new Link(ends), { ends }));
  }

  private nextInTurn(plan: LinkPlan): LinkPing | undefined {
    for (const [key, link] of this.links) {
      const ping = link.next(plan);
      if (ping === undefined) continue;
      this.links.delete(key);
      this.links.set(key, link);
      return ping;
    }
    return undefined;
  }

  /** Each event has the pool examined again, so a trial that ends like the one before it makes none. */
  private tell(out: Listener): void {
    const trials = [...this.links.keys()].sort().flatMap((key) => this.links.get(key)?.latest ?? []);
    const told = trials.map((trial) => [keyOf(trial.ends), passes(trial), fails(trial), isCut(trial)]).join();
    if (told !== this.told) out.event({ kind: "linksTried", trials });
    this.told = told;
  }
}

function keyOf(ends: LinkTrial["ends"]): string {
  return datacentersAt({ ends }).sort().join("\n");
}
