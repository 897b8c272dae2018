/**
 * A member that misses our pings may be out of reach for all, or only for this machine. To tell which, some of the pings to it
 * go through another member. They take the place of direct ones, so the guest sends no more than without them.
 */
import type { Target } from "../findings/followUps.ts";

/** A member has missed this many pings in a row before another is asked. The pool has suspected a dead one by then. */
const MISSES_MIN = 3;
/** Every third ping is relayed. The direct ones notice when our own path opens again. */
const RELAYED_EVERY = 3;
const HELPERS_MAX = 3;
const MEMBERS_MAX = 100;

export class Relays {
  /** By name: how many turns a member has had since it last answered us. */
  private readonly turns = new Map<string, number>();
  /** The members that answered last. The first has waited longest. */
  private helpers: Target[] = [];

  answered(member: Target): void {
    this.turns.delete(member.name);
    this.helpers = [...this.helpers.filter(({ name }) => name !== member.name), member].slice(-HELPERS_MAX);
  }

  missed({ name }: Target): void {
    if (this.turns.size >= MEMBERS_MAX && !this.turns.has(name)) this.turns.clear();
    this.turns.set(name, (this.turns.get(name) ?? 0) + 1);
    this.helpers = this.helpers.filter((helper) => helper.name !== name);
  }

  /** Undefined if this ping goes to the member itself. */
  helperFor({ name }: Target): Target | undefined {
    const turns = this.turns.get(name) ?? 0;
    const [helper, ...others] = this.helpers;
    if (helper === undefined || turns < MISSES_MIN || (turns - MISSES_MIN) % RELAYED_EVERY !== 0)
      return undefined;

    this.turns.set(name, turns + 1);
    this.helpers = [...others, helper];
    return helper;
  }
}
