/**
 * Remembers the peers that a pool has lost, since rings and Alertmanager forget their dead. A loss ends when a peer
 * runs at that address again, or a new one joins in its place.
 *
 *                         the user's name has its address    it hasn't
 *     seen to fail        gone                               gone
 *     seen to leave       gone after five minutes            scaled down
 *     no longer listed    gone after a minute                may be gone
 */
import { formatAddress } from "../../../base/address.ts";
import { isPresent, type Member } from "../../../diagnose/evidence/member.ts";
import type { Signal } from "../../../diagnose/evidence/signals.ts";
import { RESTART_MS } from "../../../view/members/namedPeers.ts";
import { ALERTMANAGER } from "../../../view/members/ringRoles.ts";
import type { NamedAddress } from "../../../view/pool/poolView.ts";

const LOSSES_MAX = 1_000;

interface Loss {
  /** As it was last listed. */
  member: Member;
  readonly sinceMs: number;
  /** Once set, it stays, also if the address leaves DNS. */
  isGone: boolean;
}

export class LostPeers {
  /** The maps are by `ip:port`, because such a peer takes a new name at each start. */
  private running: ReadonlyMap<string, Member> | undefined;
  private readonly losses = new Map<string, Loss>();
  /** When each peer joined that hasn't taken another's place. */
  private readonly newcomers = new Map<string, number>();

  update(nowMs: number, listed: readonly Member[], named: readonly NamedAddress[]): Signal[] {
    this.compare(nowMs, listed.filter(isPresent));
    this.replace(nowMs);

    const byName = new Map(listed.map((member) => [member.name, member]));
    const runningIps = new Set(listed.filter(isPresent).map(({ ip }) => ip));
    const signals: Signal[] = [];

    for (const [address, loss] of this.losses) {
      loss.member = byName.get(loss.member.name) ?? loss.member;
      const { name, ip, port, state } = loss.member;
      const isNamed = !runningIps.has(ip) && named.some((each) => each.ip === ip);
      const isOverdue = nowMs - loss.sinceMs >= RESTART_MS[state === "left" ? "announced" : "unannounced"];
      loss.isGone ||= (state === "failed" && !byName.has(name)) || (isNamed && isOverdue);

      if (state === "failed" && !loss.isGone) continue;
      if (loss.isGone || isNamed || mayHaveCrashed(loss.member))
        signals.push({ kind: "missing", member: name, ip, port, isGone: loss.isGone });
      else if (nowMs - loss.sinceMs >= RESTART_MS.announced) this.losses.delete(address);
    }
    return signals;
  }

  private compare(nowMs: number, present: readonly Member[]): void {
    const running = new Map(present.map((member) => [formatAddress(member), member]));
    const before = this.running ?? running;
    this.running = running;

    // The members of a pool that has merged with this one neither replace a peer, nor are missed.
    for (const [address, { origin }] of running)
      if (!before.has(address) && !this.losses.delete(address) && origin !== "elsewhere")
        this.newcomers.set(address, nowMs);

    for (const [address, member] of before) {
      if (running.has(address)) continue;
      this.newcomers.delete(address);
      if (member.origin !== "elsewhere" && this.losses.size < LOSSES_MAX)
        this.losses.set(address, { member, sinceMs: nowMs, isGone: false });
    }
  }

  /** A newcomer replaces the latest loss. It may have joined a moment before the pool missed that one. */
  private replace(nowMs: number): void {
    for (const [address, joinedAtMs] of this.newcomers) {
      const latest = [...this.losses.keys()].at(-1);
      const isRecent = nowMs - joinedAtMs < RESTART_MS.unannounced;
      if (isRecent && latest !== undefined) this.losses.delete(latest);
      if (!isRecent || latest !== undefined) this.newcomers.delete(address);
    }
  }
}

/** Whether a crash and a scale-down look alike. A ring keeps a crashed instance, and Kubernetes its pod. */
function mayHaveCrashed({ state, system, release }: Member): boolean {
  return state !== "left" && system === ALERTMANAGER && release === undefined;
}
