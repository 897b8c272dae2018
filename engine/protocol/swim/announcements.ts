/**
 * Our own announcements (leaving, new meta), and the wait until each has been sent its full number of times.
 * Source: memberlist memberlist.go, Leave, UpdateNode.
 */
import { assert } from "../../base/assert.ts";
import type { Outbox } from "../../base/machine.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { SwimDelegate } from "./delegate.ts";
import type { SwimEvent } from "./events.ts";
import { META_BYTES_MAX } from "./members.ts";
import type { Membership } from "./membership.ts";
import type { Sleeper } from "./timers.ts";

type Out = Outbox<SwimEvent>;

interface Wait {
  readonly kind: "leaveFinished" | "updateFinished";
  readonly dueAt: Instant;
  isSpread: boolean;
}

export class Announcements implements Sleeper {
  private waits: Wait[] = [];

  constructor(
    private readonly membership: Membership,
    private readonly name: string,
  ) {}

  get deadline(): Instant {
    if (this.waits.length === 0) return NEVER;
    let at = NEVER;
    for (const { isSpread, dueAt } of this.waits) at = Math.min(at, isSpread ? -Infinity : dueAt);
    return at;
  }

  /** `timeoutMs` 0 means no time limit. */
  leave(now: Instant, timeoutMs: number, out: Out): void {
    const { membership } = this;

    // A second goodbye wouldn't be queued, so there would be nothing to wait for.
    if (membership.hasLeft) return out.event({ kind: "leaveFinished", isSpread: true });
    membership.hasLeft = true;

    const incarnation = membership.table.incarnation(membership.table.find(this.name));
    const wait = this.wait(now, "leaveFinished", timeoutMs);
    const goodbye = { kind: "dead", incarnation, node: this.name, from: this.name } as const;
    membership.dead(now, goodbye, out, () => (wait.isSpread = true));
  }

  update(now: Instant, timeoutMs: number, out: Out, announce: (onFinished: () => void) => void): void {
    // An update is an alive message, which would undo the leave.
    if (this.membership.hasLeft) return out.event({ kind: "updateFinished", isSpread: false });

    const wait = this.wait(now, "updateFinished", timeoutMs);
    announce(() => (wait.isSpread = true));
  }

  due(now: Instant, out: Out): void {
    const over = this.waits.filter(({ isSpread, dueAt }) => isSpread || dueAt <= now);
    this.waits = this.waits.filter((wait) => !over.includes(wait));
    for (const { kind, isSpread } of over) out.event({ kind, isSpread });
  }

  checkedMeta(delegate: SwimDelegate): Uint8Array {
    const meta = delegate.nodeMeta(META_BYTES_MAX);
    assert(meta.length <= META_BYTES_MAX, `a delegate's meta has at most ${META_BYTES_MAX} bytes`);
    return meta;
  }

  /** If no other member is there, there is nothing to spread, and the wait is over at once. */
  private wait(now: Instant, kind: Wait["kind"], timeoutMs: number): Wait {
    const { table } = this.membership;
    let isAlone = true;
    for (const id of table.ids()) {
      if (!table.isDeadOrLeft(id) && table.name(id) !== this.name) isAlone = false;
    }
    const wait = { kind, dueAt: timeoutMs > 0 ? now + timeoutMs : NEVER, isSpread: isAlone };
    this.waits.push(wait);
    return wait;
  }
}
