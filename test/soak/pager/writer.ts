/** The truth: writes to both datacenters, through each running server of fra in turn. */
import type { Federation } from "./federation.ts";

export interface Write {
  readonly atMs: number;
  readonly datacenter: string;
  readonly hasFailed: boolean;
}

export class Writer {
  private readonly writes: Write[] = [];
  private turn = 0;

  constructor(private readonly consul: Federation) {}

  async write(): Promise<void> {
    const { consul } = this;
    const running = consul.servers.filter((host) => consul.lab.runs(host));
    const host = running[this.turn % running.length];
    this.turn += 1;

    for (const datacenter of consul.security.datacenters)
      this.writes.push({ atMs: Date.now(), datacenter, hasFailed: !(await consul.write(datacenter, host)) });
  }

  since(startMs: number): Write[] {
    return this.writes.filter(({ atMs }) => atMs >= startMs);
  }
}
