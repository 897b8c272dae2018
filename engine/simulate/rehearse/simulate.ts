/** Simulates the members in virtual time: each pool forms, the contacts happen, and we observe who lists whom. */
import { parseHostPort } from "../../base/address.ts";
import { SeededRandom } from "../../base/random.ts";
import type { Instant } from "../../base/time.ts";
import type { SerfConfig } from "../../protocol/serf/config.ts";
import type { SerfEvent } from "../../protocol/serf/events.ts";
import { Network, plainLink } from "../world/network.ts";
import { SerfWorld, type SerfProcess } from "../world/serfWorld.ts";
import { agentConfig, keyringOf, withKnownSeals } from "./agentConfig.ts";
import type { PlannedContact, PlannedPool, SimulatedMember } from "./plan.ts";

/** Time for each pool to form before the first contact. */
const FORM_MS = 6_000;
const JOIN_EVERY_MS = 10;
/**
 * A join that has merged nothing by then never will: the exchange takes one round trip, gossip a second or
 * two.
 */
const WATCH_MS = 15_000;
/** Time for members that gossip missed to catch up by push/pull, which happens every 30 s. */
const REST_MS = 120_000;
/** No round of gossip takes this long. */
const MISSED_MS = 8_000;
const LINK = plainLink({ kind: "constant", ms: 1 });
const FIRST_SEED = 20;
/** Gossip is random, so a time is the median of several runs; fewer if there are many members. */
const RUNS_MAX = 15;
const RUNS_MIN = 3;
/** The budget: simulated members, summed over all runs. */
const RUN_MEMBERS = 150;

export interface JoinResult {
  /** ms from the contact until a member first listed one of another pool; undefined if none ever did. */
  readonly firstMs: number | undefined;
  /** ms until all members listed all. */
  readonly wholeMs: number | undefined;
  /** `wholeMs` of the slowest run, if gossip missed a member there but not in the median run. */
  readonly slowestMs?: number;
  /** How many members end up listing a member of another pool, out of `members` in total. */
  readonly mergedMembers: number;
  readonly members: number;
  /** The pools of the members that `mergedMembers` counts. */
  readonly mergedPools: readonly PlannedPool[];
  /** Why contacts were refused, each reason with the member that gave it. */
  readonly refusals: readonly string[];
}

/** Simulates the contacts. `barriers: false` leaves out guards, keys and labels, as if only addresses kept pools apart. */
export function simulate(
  members: readonly SimulatedMember[],
  contacts: readonly PlannedContact[],
  barriers: boolean,
  seed: number = FIRST_SEED,
): JoinResult {
  return new JoinSimulation(members, barriers, new SeededRandom(seed)).run(contacts);
}

/**
 * Simulates the contacts several times and returns the median run. `shared` is the number of simulations that share one
 * time budget.
 */
export function medianRun(
  members: readonly SimulatedMember[],
  contacts: readonly PlannedContact[],
  shared = 1,
): JoinResult {
  const affordableRuns = Math.min(RUNS_MAX, Math.max(RUNS_MIN, RUN_MEMBERS / members.length / shared));
  const half = Math.floor(affordableRuns / 2);
  const runs = Array.from({ length: 2 * half + 1 }, (_, at) =>
    simulate(members, contacts, true, FIRST_SEED + at),
  );
  runs.sort((a, b) => (a.wholeMs ?? Infinity) - (b.wholeMs ?? Infinity) || 0);
  const middle = runs[half] ?? simulate(members, contacts, true);
  const slowestMs = Math.max(...runs.map(({ wholeMs = 0 }) => wholeMs));
  return slowestMs > (middle.wholeMs ?? Infinity) + MISSED_MS ? { ...middle, slowestMs } : middle;
}

interface RunningMember {
  readonly member: SimulatedMember;
  readonly serf: SerfProcess;
}

class JoinSimulation {
  private readonly world: SerfWorld;
  private readonly running: readonly RunningMember[];
  private readonly byName = new Map<string, RunningMember>();
  private readonly refusals = new Set<string>();
  private firstAt: Instant | undefined;
  private hasChanged = false;
  private startedAt: Instant = Infinity;

  constructor(members: readonly SimulatedMember[], barriers: boolean, random: SeededRandom) {
    this.world = new SerfWorld(new Network(random, LINK));
    this.running = withKnownSeals(members).map((member) => {
      const one = this.launch(member, members, barriers);
      // Stagger the agents' gossip ticks: in lockstep, updates would spread at an unrealistic speed.
      const { gossipIntervalMs } = one.serf.node.options.config.swim;
      this.world.runFor(1 + random.below(Math.ceil(Math.min(gossipIntervalMs, WATCH_MS))));
      return one;
    });
    for (const one of this.running) this.byName.set(one.member.name, one);
    this.world.watch({ onEvent: (now, node, event) => this.handle(now, node, event) });
  }

  run(contacts: readonly PlannedContact[]): JoinResult {
    const { world } = this;
    this.form();
    world.runFor(FORM_MS);

    this.startedAt = world.now;
    for (const { from, to } of contacts) this.byName.get(from.name)?.serf.join(to.address);

    let wholeAt: Instant | undefined;
    const isOver = (): boolean => {
      if (!this.hasChanged) return false;
      this.hasChanged = false;
      if (this.isWhole()) wholeAt = world.now;
      return wholeAt !== undefined;
    };
    world.runFor(WATCH_MS, isOver);
    if (this.firstAt !== undefined && wholeAt === undefined) world.runFor(REST_MS, isOver);

    const mergedMembers = this.running.filter((one) => this.hasForeign(one));
    return {
      firstMs: this.firstAt === undefined ? undefined : this.firstAt - this.startedAt,
      wholeMs: wholeAt === undefined ? undefined : wholeAt - this.startedAt,
      mergedMembers: mergedMembers.length,
      mergedPools: [...new Set(mergedMembers.map(({ member }) => member.pool))],
      members: this.running.length,
      refusals: [...this.refusals],
    };
  }

  private launch(member: SimulatedMember, all: readonly SimulatedMember[], barriers: boolean): RunningMember {
    const { name, address, tags, guard, seal, label } = member;
    const config = agentConfig(member.pool.product, member.pool.plane, member.agent);
    const kept = barriers ? { config: configOf(member, all), guard, label, keyring: keyringOf(seal) } : {};
    const serf = this.world.start({ name, address, tags, sendsFirst: true, config, ...kept });
    return { member, serf };
  }

  /** Lets the members of each pool join its first member, as their own seeds would make them do. */
  private form(): void {
    const firsts = new Map<PlannedPool, RunningMember>();
    this.running.forEach((one, index) => {
      const first = firsts.get(one.member.pool);
      if (first === undefined) return void firsts.set(one.member.pool, one);
      const join = { kind: "join", join: 0, addresses: [first.member.address] } as const;
      this.world.at(this.world.now + 100 + index * JOIN_EVERY_MS, () => one.serf.command(join));
    });
  }

  private handle(now: Instant, node: { readonly name: string }, event: SerfEvent): void {
    if (event.kind === "memberJoined") {
      this.hasChanged = true;
      const here = this.byName.get(node.name);
      const there = this.byName.get(event.name);
      if (here?.member.pool !== there?.member.pool && there !== undefined) this.firstAt ??= now;
    }
    if (now < this.startedAt) return;
    if (event.kind === "mergeRefused") this.refusals.add(`${node.name}: ${event.refusal.reason}`);
    if (event.kind === "joinFinished" && event.join > 0)
      for (const { reason } of event.failures) this.refusals.add(`${node.name}: ${this.named(reason)}`);
    if (event.kind === "swim" && event.event.kind === "pushPullFailed")
      this.refusals.add(`${node.name}: ${this.named(event.event.failure.reason)}`);
  }

  /** Replaces addresses of the simulation, which mean nothing to a reader, by names. */
  private named(reason: string): string {
    return reason.replace(/198\.1[89]\.\d+\.\d+:\d+/g, (text) => {
      const place = parseHostPort(text, 0);
      const found = place.ok
        ? this.running.find(
            ({ member: { address } }) => address.ip === place.value.host && address.port === place.value.port,
          )
        : undefined;
      return found?.member.name ?? text;
    });
  }

  private isWhole(): boolean {
    return this.running.every(({ serf }) => serf.aliveNames().length === this.running.length);
  }

  private hasForeign({ member, serf }: RunningMember): boolean {
    return serf.aliveNames().some((name) => {
      const other = this.byName.get(name);
      return other !== undefined && other.member.pool !== member.pool;
    });
  }
}

function configOf(
  { pool, agent, seal, admits }: SimulatedMember,
  all: readonly SimulatedMember[],
): SerfConfig {
  const config = agentConfig(pool.product, pool.plane, agent);
  const admitted = admits === undefined ? undefined : all.filter(admits);
  return {
    ...config,
    swim: {
      ...config.swim,
      gossipVerifyIncoming: seal.kind === "key" && seal.verifiesIncoming,
      gossipVerifyOutgoing: seal.kind === "key" && seal.encryptsOutgoing,
      cidrsAllowed: admitted?.map(({ address: { ip } }) => ({ base: ip, prefixBits: 32 })),
    },
  };
}
