/** The addresses of the user's host name that no running member has: a peer runs apart there, or nothing answers. */
import { isPresent, type Member } from "../../../diagnose/evidence/member.ts";
import type { Signal } from "../../../diagnose/evidence/signals.ts";
import { SETTLED_MS } from "../../../view/members/timings.ts";
import type { NamedHost } from "../../../view/pool/poolView.ts";

export class UnlistedAddresses {
  /** Since when each address has answered as a peer without being listed. Undefined before the first look. */
  private apartSinceMs: ReadonlyMap<string, number> | undefined;

  update(nowMs: number, listed: readonly Member[], { host, addresses }: NamedHost): Signal[] {
    const running = new Set(listed.filter(isPresent).map(({ ip }) => ip));
    const unlisted = addresses.filter(({ ip }) => !running.has(ip));

    // A peer that we saw start needs a moment to join.
    const before = this.apartSinceMs;
    const apart = unlisted.filter(({ answer }) => answer === "asPeer");
    this.apartSinceMs = new Map(apart.map(({ ip }) => [ip, before ? (before.get(ip) ?? nowMs) : -Infinity]));

    // If no member has any of its addresses, the name is a balancer's.
    const silent =
      unlisted.length < addresses.length ? unlisted.filter(({ answer }) => answer === "none") : [];
    return [
      ...[...this.apartSinceMs]
        .filter(([, sinceMs]) => nowMs - sinceMs >= SETTLED_MS)
        .map(([ip]): Signal => ({ kind: "runsApart", host, ip })),
      ...silent.map(({ ip }): Signal => ({ kind: "silentAddress", host, ip })),
    ];
  }
}
