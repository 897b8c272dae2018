/** Watchers alert nobody for planned work on real servers, and once for two servers that crash in the grown cluster. */
import path from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { RESTART_MS } from "../../engine/view/members/namedPeers.ts";
import { printed, User } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { stopAll } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { serveApi } from "../support/standInApi.ts";
import { runAheadOfOtherWork } from "./watching.ts";

type Product = "consul" | "nomad";

/** Longer than a crashed server takes to alert, once gossip has missed it. */
const AWAY_MS = 50_000;
/** For the watchers to see a new voter. */
const SEEN_MS = 25_000;

class Servers {
  readonly running = new Map<number, RunningAgent>();

  constructor(
    private readonly product: Product,
    private readonly folder: string,
  ) {}

  get(number: number): RunningAgent {
    return this.running.get(number) as RunningAgent;
  }

  /** Returns when all that run have a vote. */
  async start(...numbers: number[]): Promise<void> {
    for (const number of numbers) {
      const agent = await startAgent(this.product, {
        name: `srv-${number}`,
        // srv-11 gets the address of srv-1.
        ip: `${LOOPBACK}.1.${number % 10}`,
        folder: path.join(this.folder, `srv-${number}`),
        datacenter: "fra",
        server: true,
        bootstrapExpect: 3,
        join: [...this.running.values()].map(({ ip }) => ip),
        hasDefaults: true,
        extra: { leave_on_terminate: true },
      });
      this.running.set(number, agent);
    }
    await eventually("all votes", async () => (await this.countVoters()) === this.running.size);
    await sleep(SEEN_MS);
  }

  async stop(signal: "SIGTERM" | "SIGKILL", ...numbers: number[]): Promise<void> {
    await Promise.all(numbers.map((number) => this.get(number).stop(signal)));
    for (const number of numbers) this.running.delete(number);
  }

  private async countVoters(): Promise<number | undefined> {
    const [agent] = this.running.values();
    const raft = await agent?.read("/v1/operator/raft/configuration").catch(() => undefined);
    return (raft as { Servers: { Voter: boolean }[] } | undefined)?.Servers.filter(({ Voter }) => Voter)
      .length;
  }
}

runAheadOfOtherWork();

describe.each(["consul", "nomad"] as const)("%s", (product) => {
  const isSkipped = skip("interop", findAgent(product) !== undefined, `${product} is not here`);

  it.skipIf(isSkipped)(
    "planned work alerts nobody, and each of two crashes once",
    { timeout: 2_400_000 },
    async () => {
      const user = new User();
      const servers = new Servers(product, user.folder);
      const clients: RunningAgent[] = [];
      onTestFinished(() => stopAll([...servers.running.values(), ...clients]).then(() => user.leave()));
      await servers.start(1, 2, 3);

      // A client of Nomad lists no members.
      const { ip, http, port } = servers.get(1);
      if (product === "consul")
        clients.push(
          await startAgent(product, { name: "web-1", ip: `${LOOPBACK}.1.21`, datacenter: "fra", join: ip }),
        );
      const sources = Object.entries({
        server: `${http} --cidr ${LOOPBACK}.1.0/24`,
        gossip: `${ip}:${port} --cidr ${LOOPBACK}.1.0/24`,
        ...(clients[0] && { client: clients[0].http }),
      });

      const alerts: string[] = [];
      const webhook = await serveApi((request, response) => {
        void text(request).then((body) => {
          alerts.push(`${request.url} ${(JSON.parse(body) as { text: string }).text}`);
          response.end();
        });
      });
      let log = "";
      for (const [name, source] of sources) {
        const options = `--state-dir ${name} --cluster-name prod --webhook ${webhook}/${name} --webhook-format slack`;
        const watcher = user.start(`exec lanekeeper observe ${source} ${options} 2>&1`);
        watcher.stdout?.on("data", (lines: string) => (log += lines.replaceAll(/^(?=.)/gm, `${name}: `)));
        await printed(watcher, /3 of 3/);
      }
      const expectNoAlert = (work: string): void =>
        expect.soft(alerts.splice(0), `${work}\n${log}`).toEqual([]);
      await sleep(SEEN_MS);

      for (const number of [1, 2, 3]) {
        await servers.stop("SIGTERM", number);
        await sleep(AWAY_MS);
        await servers.start(number);
      }
      expectNoAlert("a rolling restart");

      for (const number of [1, 2, 3]) {
        await servers.start(number + 3);
        await servers.stop("SIGTERM", number);
      }
      await sleep(AWAY_MS);
      expectNoAlert("a replacement");

      await servers.start(7, 8);
      expectNoAlert("growing");

      await servers.stop("SIGTERM", 7);
      await sleep(AWAY_MS);
      await servers.stop("SIGTERM", 8);
      await sleep(RESTART_MS.announced + AWAY_MS);
      expectNoAlert("shrinking");

      await servers.start(9, 11);
      await servers.stop("SIGKILL", 6, 9);
      const areAllTold = (): boolean =>
        alerts.filter((each) => /srv-6.*srv-9/s.test(each)).length >= sources.length;
      await eventually("the alerts", () => Promise.resolve(areAllTold()), 180_000);
      await sleep(2 * AWAY_MS);
      for (const [name] of sources) {
        const own = alerts.filter((alert) => alert.startsWith(`/${name} `));
        // Nomad's gossip may miss the two 20 s apart. The first alert then has one of them, and the second adds the other.
        const isApart = product === "nomad" && own.length === 2;
        const first = isApart ? [expect.not.stringMatching(/srv-6.*srv-9|gossips/s)] : [];
        expect.soft(own, log).toEqual([...first, expect.stringMatching(/srv-6.*srv-9/s)]);
      }

      for (const [name, source] of sources) {
        const { code, out } = await user.run(
          `lanekeeper check-pool ${source} --state-dir ${name} --fail-on error 2>&1`,
        );
        expect
          .soft([name, code, out])
          .toEqual([name, 1, expect.stringMatching(/Servers srv-6.*srv-9.*are down/)]);
      }
    },
  );
});
