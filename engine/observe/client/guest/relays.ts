/**
 * A member that misses our pings may be out of reach for all, or only for this machine. To tell which, some of the pings to it
 * go through another member. They take the place of direct ones, so the guest sends no more than without them.
 */
import type { Target } from "../findings/followUps.ts";

/** A member has missed this many pings in a row before another is asked. The pool has suspected a dead one by then. */
const MISSES_MIN = 3;
/** This many direct pings lie between two relayed ones. They notice when our own path opens again. */
const DIRECT_BETWEEN = 2;
const HELPERS_MAX = 3;
const MEMBERS_MAX = 100;

export class Relays {
  /** By name: how many more pings a silent member has to miss before one is relayed. */
  private readonly waits = new Map<string, number>();
  /** The members that answered last. The first has waited longest. */
  private helpers: Target[] = [];
  /** The members that have missed a ping since any was answered. If they are several, our own network may be down. */
  private readonly missedSinceAnswer = new Set<string>();

  answered(member: Target): void {
    this.waits.delete(member.name);
    this.missedSinceAnswer.clear();
    this.helpers = [...this.helpers.filter(({ name }) => name !== member.name), member].slice(-HELPERS_MAX);
  }

  missed({ name }: Target): void {
    if (this.waits.size >= MEMBERS_MAX && !this.waits.has(name)) this.waits.clear();
    this.waits.set(name, (this.waits.get(name) ?? MISSES_MIN) - 1);
    if (this.missedSinceAnswer.size < 2) this.missedSinceAnswer.add(name);
    this.helpers = this.helpers.filter((helper) => helper.name !== name);
  }

  /** Undefined if this ping goes to the member itself. */
  helperFor({ name }: Target): Target | undefined {
    const [helper, ...others] = this.helpers;
    const isDue = (this.waits.get(name) ?? MISSES_MIN) <= 0 && this.missedSinceAnswer.size < 2;
    if (helper === undefined || !isDue) return undefined;

    this.waits.set(name, DIRECT_BETWEEN);
    this.helpers = [...others, helper];
    return helper;
  }
}
