/** Turns disagreements between reporters' member lists into signals, because the view shows only one side. */
import type { Member } from "../../../diagnose/evidence/member.ts";
import type { Doubts, Listing, Signal } from "../../../diagnose/evidence/signals.ts";
import { isDown, isGone } from "../../../view/members/memberStates.ts";
import { opposingReporters, unjoinedReporters } from "../../../view/members/poolFacts.ts";
import { SETTLED_MS } from "../../../view/members/timings.ts";
import {
  isTest,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolInfo,
  type Reporter,
} from "../../../view/pool/poolView.ts";
import type { ViewBuilder } from "../members/viewBuilder.ts";

/** Only the latest answers are compared with each other. */
const REPORTERS_MAX = 16;
/** A refutation has reached all members of a WAN pool after this time, ms, unless they don't hear its sender. */
const REFUTED_WITHIN_MS = 5_000;
/** Shorter than `SETTLED_MS`, after which a server that is cut off would be called down. */
const EXCLUDED_AFTER_MS = 15_000;

/** Since when most other members have listed a reporter as gone, and when it first answered after that. */
interface Absence {
  readonly sinceMs: number;
  readonly answeredAtMs: number | undefined;
}

export class Disagreements {
  /** By address. */
  private absences: ReadonlyMap<string, Absence> = new Map();
  /** Since when the pods of an installation have listed different members. */
  private differSinceMs: number | undefined;
  /** Since when two members of a test cluster's pool have not known each other. */
  private apartSinceMs: number | undefined;
  private beganAtMs: number | undefined;
  /** By member: its latest refutation, and since when some list has lacked it. */
  private readonly refutations = new Map<MemberId, { incarnation: number; sinceMs: number }>();

  constructor(private readonly viewBuilder: ViewBuilder) {}

  signals(nowMs: number): Signal[] {
    const reporters = this.viewBuilder.get("reporters");
    const sides = opposingReporters({ reporters, columns: this.viewBuilder.table.columns }, nowMs) ?? [];
    const latest = reporters
      .filter(
        ({ problem, answeredAtMs, member }) =>
          problem === undefined && answeredAtMs > 0 && member !== undefined,
      )
      .sort((a, b) => b.answeredAtMs - a.answeredAtMs)
      .slice(0, REPORTERS_MAX);
    const lists =
      this.ofPods(reporters, nowMs) ??
      this.neverJoined(latest, nowMs) ??
      sides.map((side) => this.listOf(side));
    return [...lists, ...this.excluded(latest, nowMs)];
  }

  forgetMember(id: MemberId): void {
    this.refutations.delete(id);
  }

  doubts(nowMs: number): Doubts[] {
    const { table } = this.viewBuilder;
    return this.viewBuilder
      .get("reporters")
      .flatMap(({ member, problem, states, incarnations, answeredAtMs }) => {
        if (member === undefined || problem !== undefined) return [];

        // An answer may be older than the member's refutation.
        const isRefuted = (id: number): boolean =>
          stateOf(table.columns.state[id]) === "alive" &&
          (incarnations[id] ?? 0) < this.viewBuilder.incarnation(id) &&
          answeredAtMs < this.refutedAtMs(id, nowMs) + REFUTED_WITHIN_MS;
        const missed = [...states].flatMap((code, id) =>
          isDown(stateOf(code)) && !isRefuted(id) ? table.name(id) : [],
        );
        return { kind: "doubts", reporter: table.name(member), missed };
      });
  }

  /** The table has no time for it if the refutation was read before the suspicion. */
  private refutedAtMs(id: MemberId, nowMs: number): number {
    const incarnation = this.viewBuilder.incarnation(id);
    const known = this.refutations.get(id);
    if (known?.incarnation === incarnation) return known.sinceMs;

    this.refutations.set(id, { incarnation, sinceMs: nowMs });
    return nowMs;
  }

  /** Signals for pods whose lists differ. A difference that appears during observation must last `SETTLED_MS`. */
  private ofPods(reporters: readonly Reporter[], nowMs: number): Signal[] | undefined {
    const lists = podReporters(this.viewBuilder.get("info"), reporters).map((each) => this.listOf(each));
    const differ = new Set(lists.map(({ alive }) => alive.join("\n"))).size > 1;
    this.beganAtMs ??= nowMs;
    this.differSinceMs = differ ? (this.differSinceMs ?? nowMs) : undefined;
    const forMs = nowMs - (this.differSinceMs ?? nowMs);
    return forMs >= SETTLED_MS || this.differSinceMs === this.beganAtMs
      ? [...lists, { kind: "onePool" }, { kind: "differing", forMs }]
      : undefined;
  }

  /** Only of a test cluster is it known that all reporters are meant to be one pool. */
  private neverJoined(reporters: readonly Reporter[], nowMs: number): Signal[] | undefined {
    if (!isTest({ info: this.viewBuilder.get("info") })) return undefined;

    const sides = unjoinedReporters(reporters);
    this.apartSinceMs = sides && (this.apartSinceMs ?? nowMs);
    if (sides === undefined || nowMs - (this.apartSinceMs ?? nowMs) < SETTLED_MS) return undefined;
    return [...sides.map((side) => this.listOf(side)), { kind: "onePool" }];
  }

  private excluded(reporters: readonly Reporter[], nowMs: number): Signal[] {
    const isGoneForMost = (one: Reporter, sinceMs: number): boolean => {
      const others = reporters.filter(
        (other) => other !== one && other.answeredAtMs >= sinceMs && !haveParted(one, other),
      );
      return 2 * others.filter((other) => listsAsGone(other, one)).length > others.length;
    };
    const doubted = reporters.filter((one) => !listsAsGone(one, one) && isGoneForMost(one, 0));
    this.absences = new Map(doubted.map((one) => [one.address, this.absenceOf(one, nowMs)]));

    return doubted.flatMap((one): Signal[] => {
      // A member that has restarted answers before it has joined again. Lists from while it was down prove nothing.
      const { sinceMs, answeredAtMs = Infinity } = this.absenceOf(one, nowMs);
      const lastingAtMs = sinceMs + EXCLUDED_AFTER_MS;
      const listedSinceMs = Math.max(lastingAtMs, answeredAtMs + REFUTED_WITHIN_MS);
      const isLasting = one.answeredAtMs >= lastingAtMs && isGoneForMost(one, listedSinceMs);
      return isLasting ? [{ kind: "excluded", member: this.viewBuilder.table.name(one.member ?? 0) }] : [];
    });
  }

  private absenceOf(one: Reporter, nowMs: number): Absence {
    const { sinceMs = nowMs, answeredAtMs } = this.absences.get(one.address) ?? {};
    return {
      sinceMs,
      answeredAtMs: answeredAtMs ?? (one.answeredAtMs >= sinceMs ? one.answeredAtMs : undefined),
    };
  }

  private listOf({ member, address, states }: Reporter): Listing {
    const { table } = this.viewBuilder;
    const named = (state: MemberState): string[] =>
      [...states].flatMap((code, id) => (stateOf(code) === state ? [table.name(id)] : []));
    return {
      kind: "list",
      reporter: member === undefined ? address : table.name(member),
      alive: named("alive"),
      failed: named("failed"),
    };
  }
}

/** The pods of one installation that were asked together. Only in Kubernetes is more than one API asked. */
export function podReporters({ attach }: PoolInfo, reporters: readonly Reporter[]): Reporter[] {
  const complete = reporters.filter(({ problem, partial }) => problem === undefined && partial === undefined);
  return attach === "api" && complete.length > 1 ? complete : [];
}

/** Splits `all` into the reporters' separate pools. The first reporter's pool gets all remaining members. */
export function separatePools([first, ...others]: readonly Reporter[], all: readonly Member[]): Member[][] {
  const pools: Member[][] = [];
  let rest = all;
  for (const { states } of others) {
    const own = all.filter(({ id = 0 }) => (states[id] ?? 0) !== 0);
    const isApart = own.every(({ id = 0 }) => (first?.states[id] ?? 0) === 0);
    const remaining = isApart ? rest.filter(({ id = 0 }) => (states[id] ?? 0) === 0) : rest;
    if (remaining.length < rest.length) pools.push(own);
    rest = remaining;
  }
  return [[...rest], ...pools];
}

/** Whether the first reporter lists the second as gone. That includes left: Autopilot marks unreachable servers so. */
function listsAsGone({ states }: Reporter, { member = 0 }: Reporter): boolean {
  return isGone(stateOf(states[member]));
}

/**
 * Whether two members are in separate pools on purpose: each has the other as left, as after a force-leave on both
 * sides. One may have pruned the other's name. A member that is merely cut off has the others as alive or failed.
 */
function haveParted(one: Reporter, other: Reporter): boolean {
  const hasDropped = ({ states }: Reporter, { member = -1 }: Reporter): boolean => {
    if (states[member]) return stateOf(states[member]) === "left";
    return states.filter((code) => stateOf(code) === "alive").length > 1;
  };
  return hasDropped(one, other) && hasDropped(other, one);
}
