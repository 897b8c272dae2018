/**
 * Judges our member's network by how its own probes end. Members count on each other to answer Serf's queries, such as
 * those of keyring commands, and these travel only by UDP.
 */
import type { ProbeOutcome } from "../../../protocol/swim/events.ts";

/**
 *     noUdp   only TCP works: the pool keeps our member alive, and waits for its answers in vain
 *     isBack  the first answer after a silence, in which the pool may have changed its keys without us
 */
export type LinkNews = "noUdp" | "isBack";

/** Both must be reached, so that neither a short outage nor a few lost packets count. */
const TCP_ONLY_MS_MIN = 20_000;
const TCP_ONLY_PROBES_MIN = 5;
/** No pool declares a member failed sooner. Source: memberlist config.go, SuspicionMult. */
const SILENT_PROBES_MIN = 4;

export class MemberLink {
  private tcpOnly: { readonly sinceMs: number; probes: number } | undefined;

  /** `answeredAtMs` begins as the time of the join. */
  constructor(
    private readonly probeIntervalMs: number,
    private answeredAtMs: number,
  ) {}

  handleProbe(nowMs: number, outcome: ProbeOutcome): LinkNews | undefined {
    // Without TCP too, the pool declares our member failed, and stops counting on it.
    if (outcome === "failed") return undefined;

    if (outcome === "tcpOnly") {
      this.tcpOnly ??= { sinceMs: nowMs, probes: 0 };
      this.tcpOnly.probes += 1;
      const { sinceMs, probes } = this.tcpOnly;
      return probes >= TCP_ONLY_PROBES_MIN && nowMs - sinceMs >= TCP_ONLY_MS_MIN ? "noUdp" : undefined;
    }

    const silentMs = nowMs - this.answeredAtMs;
    this.answeredAtMs = nowMs;
    this.tcpOnly = undefined;
    return silentMs > SILENT_PROBES_MIN * this.probeIntervalMs ? "isBack" : undefined;
  }
}
