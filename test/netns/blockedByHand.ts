/**
 * Two real Serf pools of four in one /24, so that a guest reads both sides. They merge, and get the rules as a person
 * applies them: host by host, seconds apart.
 */
import { setTimeout as pause } from "node:timers/promises";
import { expect } from "vitest";
import { SerfLab } from "./serfLab.ts";

/** The sides take turns in the subnet, so that no range tells them apart. */
export const SIDE_A = ["a1", "a3", "a5", "a7"];
export const SIDE_B = ["a2", "a4", "a6", "a8"];
export const HOSTS = [...SIDE_A, ...SIDE_B];

/** The agents' names, in the order of `HOSTS`. */
export const TELLING_NAMES = ["web", "cache"].flatMap((side) => [1, 2, 3, 4].map((at) => `${side}-${at}`));
export const BLANK_NAMES = "0a3f9c 7be210 52e8b1 c41d77 3c6a90 8f02cd 19d4e2 e0775a"
  .split(" ")
  .map((id) => `i-${id}`);

/** What takes the block for a fault. */
export const OUTAGE = /outage|split|network down|cut off|flapping|check routes/i;

/** Small pools without tags show a merge only to a watch that has known one of them for a while. */
const WATCHED_MS = 40_000;
const BETWEEN_HOSTS_MS = 3_000;

export class BlockedByHand {
  readonly serf: SerfLab;

  constructor(
    prefix: string,
    readonly names: readonly string[],
  ) {
    this.serf = new SerfLab(prefix);
  }

  readonly nameOf = (host: string): string => this.names[HOSTS.indexOf(host)] ?? host;

  async start(): Promise<void> {
    const { serf } = this;
    await serf.lab.build(HOSTS);
    for (const [first = "", ...others] of [SIDE_A, SIDE_B])
      for (const host of [first, ...others]) {
        await serf.start(host, { name: this.nameOf(host), tags: {} });
        if (host !== first) await serf.serf(host, "join", serf.address(first));
      }
    // Each join moves a pool's clock. In a pool that has run for a while, there have been many.
    for (let joins = 0; joins < 8; joins += 1) await serf.serf("a5", "join", serf.address("a1"));
  }

  /** Call it once side A is watched. */
  async merge(): Promise<void> {
    await pause(WATCHED_MS);
    await this.serf.serf("a3", "join", this.serf.address("a2"));
    await this.serf.everywhere(HOSTS, "one pool", (host) => this.serf.alive(host, this.names));
  }

  async apply(script: string, hosts: readonly string[]): Promise<void> {
    const { lab } = this.serf;
    for (const host of hosts) {
      lab.write(host, "rules.sh", script);
      for (const action of ["apply", "confirm"])
        expect(await lab.exec(host, "sh", ["rules.sh", action])).toMatchObject({ code: 0 });
      await pause(BETWEEN_HOSTS_MS);
    }
  }

  async undo(): Promise<void> {
    for (const host of HOSTS)
      expect(await this.serf.lab.exec(host, "sh", ["rules.sh", "undo"])).toMatchObject({ code: 0 });
  }

  async forceLeave(side: readonly string[]): Promise<void> {
    for (const host of HOSTS.filter((each) => !side.includes(each)))
      await this.serf.serf(side[0] ?? "", "force-leave", this.nameOf(host));
  }

  /** The members whose failure no agent of their own side has logged. */
  neverFailed(): string[] {
    return [SIDE_A, SIDE_B].flatMap((side) => {
      const names = side.map(this.nameOf);
      const logs = names.map((name) => this.serf.lab.log(name)).join("");
      return names.filter((name) => !logs.includes(`EventMemberFailed: ${name} `));
    });
  }
}

/** The texts that tell of a failure which the member's own side didn't log. */
export function falseFailures(
  texts: readonly string[],
  names: readonly string[],
  neverFailed: readonly string[],
): string[] {
  return texts
    .filter((text) => /(?<!as) failed/.test(text))
    .filter((text) => neverFailed.length === names.length || neverFailed.some((name) => text.includes(name)));
}
