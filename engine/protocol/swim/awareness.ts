/**
 * Local health: how well this node itself keeps up with the protocol. Missed nacks, failed probes and having
 * to refute make the score worse, answered probes make it better. An unhealthy node probes more slowly and so
 * accuses fewer members. Source: Lifeguard, Local Health Multiplier; memberlist awareness.go.
 */
export class Awareness {
  /** 0 is healthy, `max` − 1 the worst. */
  score = 0;

  /** `max` 1 keeps the score at 0: LHA-Probe off. */
  constructor(private readonly max: number) {}

  /** Returns whether the score changed. */
  apply(delta: number): boolean {
    const before = this.score;
    this.score = Math.max(0, Math.min(this.max - 1, before + delta));
    return this.score !== before;
  }

  scale(ms: number): number {
    return ms * (this.score + 1);
  }
}
