/** Clients that come and go, as under an autoscaler. Each leaves in order, so they change no truth. */
import { setTimeout as pause } from "node:timers/promises";
import type { Agent, Cluster } from "./cluster.ts";

const STAY_MS = 8_000;
/** Their hosts are numbered above those of the other agents and of the operator. */
const FIRST_HOST = 100;

export class Visitors {
  readonly ips = new Set<string>();
  private isOver = false;
  private running: Promise<void> | undefined;

  constructor(private readonly cluster: Cluster) {}

  /** They keep coming during later acts, and during the questions. */
  begin(): void {
    this.running = this.run();
    // `end` reports a failure.
    this.running.catch(() => undefined);
  }

  async end(): Promise<void> {
    this.isOver = true;
    await this.running;
  }

  private async run(): Promise<void> {
    const { cluster } = this;
    for (let count = 0; !this.isOver; count += 1) {
      const number = FIRST_HOST + count;
      const visitor: Agent = {
        name: `prod-${cluster.product.raft ? "client" : "node"}-${number}`,
        host: `a${number}`,
        site: "own",
        isServer: false,
        isUp: false,
        blocked: new Set(),
      };
      this.ips.add(cluster.ip(visitor));

      await cluster.lab.addHosts([visitor.host]);
      await cluster.start([visitor]);
      await pause(STAY_MS);
      cluster.lab.signal(visitor.name, "SIGINT");
      await cluster.lab.ended(visitor.name);
    }
  }
}
