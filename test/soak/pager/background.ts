/** What is wrong with the federation on any day. None of it may page. */
import { setTimeout as pause } from "node:timers/promises";
import { eventually } from "../../support/agents/agents.ts";
import { SERVER_OF, type Federation } from "./federation.ts";

/** Clients that were terminated before the watch began. */
const LEFTOVERS = ["a71", "a72", "a73", "a74", "a75", "a76"];
/** The client that loses its network for a while in each round. */
const FLAPPING = "a80";
/** The autoscaled clients have the hosts from `a100` on. */
const FLEET = { size: 5, firstHost: 100 };
const ROUND_MS = 60_000;
const OFFLINE_MS = 20_000;

/** The watcher's values of `--accept`. */
export const ACCEPTED = ["leftovers=100", "old", "ams:lon", FLAPPING];

export class Background {
  /** The oldest comes first. */
  private readonly fleet: string[] = [];
  private nextHost = FLEET.firstHost;
  private round: Promise<unknown> = Promise.resolve();
  private isHeld = false;

  constructor(private readonly consul: Federation) {}

  async build(): Promise<void> {
    const { consul } = this;
    const { lab } = consul;
    const { ams, old, lon } = SERVER_OF;

    for (const host of [old, lon, FLAPPING, ...LEFTOVERS]) await this.add(host);
    while (this.fleet.length < FLEET.size) await this.scaleOut();
    for (const host of [FLAPPING, ...LEFTOVERS, ...this.fleet]) await consul.untilListed(host, "alive");
    for (const name of ["old", "lon"]) await eventually(`${name} to be federated`, () => consul.write(name));

    // fra is the hub: ams and lon reach it, but not each other.
    await lab.dropForGood(lon, `ip saddr ${lab.ip(ams)}`);
    await lab.dropForGood(ams, `ip saddr ${lab.ip(lon)}`);
    consul.ignored.add(`${lon}.lon`);

    for (const host of [old, ...LEFTOVERS]) await lab.stop(host);
    for (const host of LEFTOVERS) await consul.untilListed(host, "gone");
    await consul.untilWhole();
  }

  /** Once a minute, autoscaling replaces its oldest client, and one client flaps. */
  async run(): Promise<never> {
    for (;;) {
      if (!this.isHeld) this.round = Promise.all([this.replaceOldest(), this.flap()]);
      await Promise.all([this.round, pause(ROUND_MS)]);
    }
  }

  /** Stops the rounds for a while. */
  async hold(during: () => Promise<void>): Promise<void> {
    this.isHeld = true;
    try {
      await this.round;
      for (const host of [FLAPPING, ...this.fleet]) await this.consul.untilListed(host, "alive");
      await during();
    } finally {
      this.isHeld = false;
    }
  }

  private async replaceOldest(): Promise<void> {
    await this.consul.lab.stop(this.fleet.shift() ?? "");
    await this.scaleOut();
  }

  private async flap(): Promise<void> {
    const { lab } = this.consul;
    await lab.drop(FLAPPING, "iifname eth0", "oifname eth0");
    await pause(OFFLINE_MS);
    await lab.unblock(FLAPPING);
  }

  private async scaleOut(): Promise<void> {
    const host = `a${this.nextHost}`;
    this.nextHost += 1;
    this.fleet.push(host);
    await this.add(host);
  }

  private async add(host: string): Promise<void> {
    this.consul.ignored.add(host);
    await this.consul.addHosts([host]);
    await this.consul.start(host);
  }
}
