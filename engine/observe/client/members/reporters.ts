/**
 * The last answer of each reporter (a member that was asked), kept separately because members may disagree.
 */
import type { Message } from "../../../base/message.ts";
import { listedState } from "../../../diagnose/input/text/cells.ts";
import {
  stateCode,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolProblem,
  type Reporter,
} from "../../../view/pool/poolView.ts";
import type { AgentView } from "./answer.ts";
import { waitsForUser } from "../connection/problems.ts";
import type { ViewBuilder } from "./viewBuilder.ts";
import type { RingSummary } from "../rings/ringSummary.ts";

/** The limit on reporters × members, at five bytes each: 1,000 reporters in a pool of 500, or 50 in one of 10,000. */
const ENTRIES_MAX = 500_000;

/**
 * An answer older than this, ms, no longer keeps members in the view, and its reporter is forgotten if it is
 * silent.
 */
const RECENT_MS = 1_800_000;

const NO_ANSWER = { states: new Uint8Array(0), incarnations: new Uint32Array(0), partial: undefined };

class ReporterState {
  member: MemberId | undefined = undefined;
  answeredAtMs = 0;
  problem: PoolProblem | undefined = undefined;
  states: Uint8Array = new Uint8Array(0);
  incarnations: Uint32Array = new Uint32Array(0);
  partial: Message | undefined = undefined;
  rings: Pick<Reporter, "strays" | "partitions"> = {};

  constructor(readonly address: string) {}

  get plain(): Reporter {
    const { member, address, answeredAtMs, problem, states, incarnations, partial, rings } = this;
    return {
      member,
      address,
      answeredAtMs,
      problem,
      // Safe to share: the next answer replaces these arrays and never changes them.
      states,
      incarnations,
      ...(partial === undefined ? {} : { partial }),
      ...rings,
    };
  }
}

/** Whether two answers list the same members, in whatever state. */
function listSameMembers(a: Uint8Array, b: Uint8Array): boolean {
  for (let id = 0; id < Math.max(a.length, b.length); id += 1) if (!a[id] !== !b[id]) return false;
  return true;
}

/** Whether the last answers of all reporters do. Then it doesn't matter who has given which, or when. */
export function doReportersAgree(reporters: readonly Pick<Reporter, "states">[]): boolean {
  const [first, ...others] = reporters.filter(({ states }) => states.length > 0);
  return first === undefined || others.every(({ states }) => listSameMembers(first.states, states));
}

export class Reporters {
  private readonly byAddress = new Map<string, ReporterState>();

  /** The state that the reporter at `address` last gave a member. */
  stateOf(address: string, id: MemberId): MemberState {
    return stateOf(this.byAddress.get(address)?.states[id]);
  }

  /** Replaces a reporter's answer. `states` and `incarnations` have one entry per member. */
  setAnswer(address: string, atMs: number, states: Uint8Array, incarnations: Uint32Array): void {
    const reporter = this.at(address);
    reporter.answeredAtMs = atMs;
    reporter.problem = undefined;
    reporter.states = states;
    reporter.incarnations = incarnations;
    this.forgetGone(atMs);
    if (this.byAddress.size * states.length > ENTRIES_MAX) this.forgetOldest();
  }

  /** Replaces all reporters with agents that were asked together. Their members are in the view already. */
  setViews(atMs: number, views: readonly AgentView[], { table }: ViewBuilder): void {
    this.keepOnly(views.map(({ reporter }) => reporter));
    for (const { reporter, self, members, partial } of views) {
      const states = new Uint8Array(table.count);
      for (const { name, status } of members) {
        const id = table.find(name);
        if (id !== undefined) states[id] = stateCode(listedState(status));
        if (id !== undefined && name === self) this.setMember(reporter, id);
      }
      this.setAnswer(reporter, atMs, states, new Uint32Array(table.count));
      this.setPartial(reporter, partial?.message);
    }
  }

  keepOnly(addresses: readonly string[]): void {
    for (const address of this.byAddress.keys())
      if (!addresses.includes(address)) this.byAddress.delete(address);
  }

  remove(address: string): void {
    this.byAddress.delete(address);
  }

  /** The member's row is given away. The arrays are copied, because views share them. */
  forgetMember(id: MemberId): void {
    for (const { address, member } of this.others) if (member === id) this.byAddress.delete(address);

    for (const reporter of this.byAddress.values()) {
      if (reporter.member === id) reporter.member = undefined;
      if (reporter.states[id]) reporter.states = reporter.states.slice().fill(0, id, id + 1);
    }
  }

  /** The reporter gave the same answer as before. */
  repeatAnswer(address: string, atMs: number): void {
    const reporter = this.at(address);
    reporter.answeredAtMs = atMs;
    reporter.problem = undefined;
  }

  /** Sets why the reporter's list may be incomplete; undefined if it is complete. */
  setPartial(address: string, why: Message | undefined): void {
    this.at(address).partial = why;
  }

  setRings(address: string, rings: RingSummary | undefined): void {
    this.at(address).rings =
      rings === undefined ? {} : { strays: rings.strays, partitions: rings.partitions };
  }

  setMember(address: string, id: MemberId): void {
    this.at(address).member = id;
  }

  setProblem(address: string, problem: PoolProblem): void {
    this.at(address).problem = problem;
  }

  /**
   * Whether a responsive reporter has listed the member within `RECENT_MS`. In a large pool, each is asked
   * rarely.
   */
  isMentioned(id: MemberId, nowMs: number, notBeforeMs = -Infinity): boolean {
    for (const { states, problem, answeredAtMs } of this.byAddress.values()) {
      const isNamed = (states[id] ?? 0) !== stateCode("unknown");
      const isRecent = nowMs - answeredAtMs < RECENT_MS && answeredAtMs >= notBeforeMs;
      if (isNamed && problem === undefined && isRecent) return true;
    }
    return false;
  }

  isSuspected(id: MemberId): boolean {
    for (const { states, problem } of this.byAddress.values())
      if (states[id] === stateCode("suspect") && problem === undefined) return true;
    return false;
  }

  /** A reporter's last answer; empty before its first. */
  lastOf(address: string): Pick<ReporterState, "states" | "incarnations" | "partial"> {
    return this.byAddress.get(address) ?? NO_ANSWER;
  }

  /** The reporters whose last answer lists the member. */
  reportersListing(id: MemberId): string[] {
    return [...this.byAddress].flatMap(([address, { states }]) =>
      (states[id] ?? 0) === stateCode("unknown") ? [] : [address],
    );
  }

  /** Whether the reporter answered the last request. */
  isAnswering(address: string): boolean {
    const reporter = this.byAddress.get(address);
    return reporter !== undefined && reporter.answeredAtMs > 0 && reporter.problem === undefined;
  }

  memberAt(address: string): MemberId | undefined {
    return this.byAddress.get(address)?.member;
  }

  /** When any reporter last answered, ms since 1970; 0 before the first answer. */
  get answeredAtMs(): number {
    let last = 0;
    for (const { answeredAtMs } of this.byAddress.values()) last = Math.max(last, answeredAtMs);
    return last;
  }

  /** Whether any reporter answered the last request to it. */
  get isAnyAnswering(): boolean {
    return this.byAddress.values().some(({ problem }) => problem === undefined);
  }

  /** The problems that concern the whole pool. A silent member doesn't count while another one answers. */
  problems(): PoolProblem[] {
    const all = [...this.byAddress.values()];
    const { isAnyAnswering } = this;
    return all.flatMap(({ problem }) =>
      problem !== undefined && (!isAnyAnswering || waitsForUser(problem)) ? [problem] : [],
    );
  }

  list(): Reporter[] {
    return [...this.byAddress.values()].map((reporter) => reporter.plain);
  }

  /** All reporters but the first, which the user named. */
  private get others(): ReporterState[] {
    return [...this.byAddress.values()].slice(1);
  }

  /** Forgets reporters that have long been silent while others answer, because machines get replaced. */
  private forgetGone(nowMs: number): void {
    for (const { address, problem, answeredAtMs } of this.others) {
      const isSilent = problem !== undefined && !waitsForUser(problem);
      if (isSilent && answeredAtMs > 0 && nowMs - answeredAtMs >= RECENT_MS) this.byAddress.delete(address);
    }
  }

  private forgetOldest(): void {
    const [oldest, ...rest] = this.others.sort((a, b) => a.answeredAtMs - b.answeredAtMs);
    if (oldest !== undefined && rest.length > 0) this.byAddress.delete(oldest.address);
  }

  private at(address: string): ReporterState {
    const known = this.byAddress.get(address);
    if (known !== undefined) return known;
    const reporter = new ReporterState(address);
    this.byAddress.set(address, reporter);
    return reporter;
  }
}
