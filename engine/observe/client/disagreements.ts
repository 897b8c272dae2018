/** What the members that answer say about each other, where that differs: the view shows only one side. */
import type { Listing, Signal } from "../../diagnose/health/signals.ts";
import { opposingReporters } from "../../view/poolVerdict.ts";
import { SETTLED_MS } from "../../view/timings.ts";
import { stateOf, type MemberState, type Reporter } from "../../view/view.ts";
import { isGone } from "./stateRules.ts";
import type { ViewBuilder } from "./viewBuilder.ts";

/** Only the latest answers are compared with each other. */
const REPORTERS_MAX = 16;

export class Disagreements {
  /** By address: since when most other members have listed it as gone. */
  private goneSinceMs: ReadonlyMap<string, number> = new Map();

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
    return [...sides.map((side) => this.listOf(side)), ...this.excluded(latest, nowMs)];
  }

  private excluded(reporters: readonly Reporter[], nowMs: number): Signal[] {
    const isMostly = (one: Reporter, sinceMs: number): boolean => {
      const others = reporters.filter((other) => other !== one && other.answeredAtMs >= sinceMs);
      return 2 * others.filter((other) => listsAsGone(other, one)).length > others.length;
    };
    const doubted = reporters.filter((one) => !listsAsGone(one, one) && isMostly(one, 0));
    this.goneSinceMs = new Map(
      doubted.map(({ address }) => [address, this.goneSinceMs.get(address) ?? nowMs]),
    );
    return doubted.flatMap((one): Signal[] => {
      // A member that has restarted answers before it has joined again.
      const lastingAtMs = (this.goneSinceMs.get(one.address) ?? nowMs) + SETTLED_MS;
      const isLasting = one.answeredAtMs >= lastingAtMs && isMostly(one, lastingAtMs);
      return isLasting ? [{ kind: "excluded", member: this.viewBuilder.table.name(one.member ?? 0) }] : [];
    });
  }

  private listOf({ member = 0, states }: Reporter): Listing {
    const { table } = this.viewBuilder;
    const named = (state: MemberState): string[] =>
      [...states].flatMap((code, id) => (stateOf(code) === state ? [table.name(id)] : []));
    return {
      kind: "list",
      reporter: table.name(member),
      alive: named("alive"),
      failed: named("failed"),
    };
  }
}

/** Autopilot marks a server that it doesn't reach as left. */
function listsAsGone({ states }: Reporter, { member = 0 }: Reporter): boolean {
  return isGone(stateOf(states[member]));
}
