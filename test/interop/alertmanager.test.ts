/** Two clusters of Debian's Alertmanager merge while one is observed, and are separated as the runbook says. */
import type { ChildProcess } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { printed, User } from "../promises/user.ts";
import { canRunAlertmanager } from "../support/agents/products/alertmanager.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";

const [HERE, THERE, BRIDGE] = [`${LOOPBACK}.1.1`, `${LOOPBACK}.2.1`, `${LOOPBACK}.1.3`];
const [A, B] = [
  [HERE, `${LOOPBACK}.1.2`],
  [THERE, `${LOOPBACK}.2.2`],
];
const NEXT = `lanekeeper unmix next apart --from ${HERE}:9094 --from ${THERE}:9094 --cidr ${LOOPBACK}.0.0/16`;

describe.skipIf(skip("netns", canRunAlertmanager(), "no Alertmanager, or no namespace for it"))(
  "two Alertmanager clusters",
  () => {
    const user = new User();
    const running = new Map<string, RunningAgent>();
    let observer: ChildProcess;

    async function start(ip: string, peers: readonly string[], ...flags: readonly string[]): Promise<void> {
      await running.get(ip)?.stop();
      running.set(ip, await startAgent("alertmanager", { name: ip, ip, join: peers, args: flags }));
    }

    async function peersOf(ip: string): Promise<string[] | undefined> {
      return (await running.get(ip)?.members())?.map(({ address }) => address).sort();
    }

    afterAll(() => Promise.all([user.leave(), ...[...running.values()].map((peer) => peer.stop())]));

    it("raise an alarm when a new peer of the own subnet joins both", async () => {
      for (const side of [B, A]) for (const ip of side) await start(ip, side);
      // Younger peers count as growth.
      await pause(21_000);
      observer = user.start(`lanekeeper observe ${HERE}:9094`);
      await printed(observer, /alive +alertmanager/);
      const alarm = printed(observer, /2 members of another Alertmanager cluster[^]*?unmix plan/);
      await start(BRIDGE, [THERE, HERE]);
      expect(await alarm).toContain("--cluster.label");
    });

    it("are separated by the runbook's labels, which the observer notices", async () => {
      const plan = await user.run(
        `lanekeeper unmix plan --from ${BRIDGE}:9094 --a ${LOOPBACK}.1.0/24 --b ${LOOPBACK}.2.0/24 -o apart`,
      );
      expect(plan.code, plan.err).toBe(0);
      await user.run("lanekeeper unmix say apart done");
      const { out, err } = await user.run(NEXT);
      expect(out, err).toContain("Step 1 of 2");
      expect(out).not.toMatch(/force-leave|serf/i);
      const [ofA = "", ofB = ""] = out.match(/--cluster\.label=\S+/g) ?? [];
      const noticed = printed(observer, /--label/);
      for (const ip of [...A, BRIDGE]) await start(ip, A, ofA);
      for (const ip of B) await start(ip, B, ofB);
      await eventually("the second step", async () => (await user.run(NEXT)).out.includes("Step 2 of 2"));
      expect(await peersOf(HERE)).toEqual([...A, BRIDGE].map((ip) => `${ip}:9094`));
      expect(await peersOf(THERE)).toEqual(B.map((ip) => `${ip}:9094`));
      expect((await user.run("lanekeeper unmix say apart done")).out).toMatch(/^Done/);
      await noticed;
    });
  },
);
