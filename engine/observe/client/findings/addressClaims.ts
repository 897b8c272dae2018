/** Tracks member names for which reporters list different addresses, for as long as they disagree. */
import { msg } from "../../../base/message.ts";
import type { NameClaim } from "../../../diagnose/evidence/evidence.ts";
import type { MemberId } from "../../../view/pool/poolView.ts";

/** An address that a reporter lists for a member but the table doesn't, and for how long. */
interface Claim {
  readonly address: string;
  readonly sinceMs: number;
  lastMs: number;
  /** Agents are known to run at both addresses, so the member hasn't just moved. */
  readonly isProven?: true;
}

const CLAIMS_MAX = 1_000;
/** How long a disagreement must last to count, in ms. A new address reaches all members within about a minute. */
const DISAGREEMENT_MS = 90_000;

export class Claims {
  private readonly byMember = new Map<MemberId, Map<string, Claim>>();

  /** A reporter listed the member as alive at the address `listed`, and the table has it at `held`. */
  handle(id: MemberId, reporter: string, listed: string, held: string, nowMs: number): void {
    const byReporter = this.byMember.get(id);
    if (listed === held) {
      this.drop(id, reporter);
      return;
    }
    const claim = byReporter?.get(reporter);
    if (claim?.address === listed) claim.lastMs = nowMs;
    else if (byReporter !== undefined)
      byReporter.set(reporter, { address: listed, sinceMs: nowMs, lastMs: nowMs });
    else if (this.byMember.size < CLAIMS_MAX) {
      this.byMember.set(id, new Map([[reporter, { address: listed, sinceMs: nowMs, lastMs: nowMs }]]));
    }
  }

  /** A second agent runs under the member's name at `address`. That counts until it is forgotten as a reporter. */
  handleSecondAgent(id: MemberId, address: string, nowMs: number): void {
    const byReporter = this.byMember.get(id) ?? new Map<string, Claim>();
    const sinceMs = byReporter.get(address)?.sinceMs ?? nowMs;
    this.byMember.set(id, byReporter.set(address, { address, sinceMs, lastMs: nowMs, isProven: true }));
  }

  /** Forgets a reporter's claims. Returns whether it had any. */
  forget(reporter: string): boolean {
    let hadClaims = false;
    for (const id of this.byMember.keys()) if (this.drop(id, reporter)) hadClaims = true;
    return hadClaims;
  }

  forgetMember(id: MemberId): void {
    this.byMember.delete(id);
  }

  private drop(id: MemberId, reporter: string): boolean {
    const byReporter = this.byMember.get(id);
    const isDropped = byReporter?.delete(reporter) === true;
    if (byReporter?.size === 0) this.byMember.delete(id);
    return isDropped;
  }

  /** Whether all reporters agree with the table. */
  get isEmpty(): boolean {
    return this.byMember.size === 0;
  }

  /**
   * The names that a reporter has listed at another address for `DISAGREEMENT_MS`. `addressOf` gives the
   * address in the table.
   */
  lasting(nameOf: (id: MemberId) => string, addressOf: (id: MemberId) => string): NameClaim[] {
    const claims: NameClaim[] = [];
    for (const [id, byReporter] of this.byMember) {
      const lasting = [...byReporter].filter(
        ([, { sinceMs, lastMs, isProven }]) => isProven === true || lastMs - sinceMs >= DISAGREEMENT_MS,
      );
      const [first] = lasting;
      if (first === undefined) continue;

      claims.push({
        id,
        name: nameOf(id),
        addresses: [...new Set([addressOf(id), ...lasting.map(([, { address }]) => address)])].sort(),
        evidence: lasting
          .slice(0, 3)
          .map(([reporter, { address }]) => msg`${reporter} lists it at ${address}`),
        sinceMs: first[1].sinceMs,
      });
    }
    return claims;
  }
}
