/** An Alertmanager's list looks whole although it has lost its peers, or advertises an address where it isn't. */
import { afterAll, describe, expect, it } from "vitest";
import type { Assessment } from "../../engine/view/report/verdicts.ts";
import { User } from "../promises/user.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { canRunAlertmanager } from "../support/agents/products/alertmanager.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";

const FIRST = `${LOOPBACK}.3.1`;
const WRONG = `${LOOPBACK}.3.2`;
const PEERS = [FIRST, WRONG].map((ip) => `--cluster.peer=${ip}:9094`);

describe.skipIf(skip("netns", canRunAlertmanager(), "no Alertmanager, or no namespace for it"))(
  "an Alertmanager gets no all-clear",
  () => {
    const user = new User();
    const running: RunningAgent[] = [];
    afterAll(() => Promise.all([user.leave(), ...running.map((peer) => peer.stop())]));

    async function reasonsAt(pool: string): Promise<readonly string[]> {
      const { out } = await user.run(`lanekeeper observe ${pool} --once --format json`);
      return (JSON.parse(out) as { assessment: Assessment }).assessment.reasons;
    }

    it("while it is alone", async () => {
      running.push(await startAgent("alertmanager", { name: "first", ip: FIRST, args: PEERS }));
      expect(await reasonsAt(`${FIRST}:9094`)).toEqual(["alone"]);
      expect(await reasonsAt(`http://${FIRST}:9093`)).toEqual(["alone"]);
    });

    it("if it advertises a wrong address, although it lists all peers as alive", async () => {
      running.push(
        await startAgent("alertmanager", {
          name: "wrong",
          ip: WRONG,
          args: [...PEERS, `--cluster.advertise-address=${LOOPBACK}.3.99:9094`],
        }),
      );
      await eventually("five reconnections", async () => {
        const metrics = await (await fetch(`http://${WRONG}:9093/metrics`)).text();
        return Number(/^alertmanager_cluster_reconnections_total (\d+)/m.exec(metrics)?.[1]) >= 5;
      });
      expect(await reasonsAt(`${WRONG}:9094`)).toContain("unreachableAddress");
      expect(await reasonsAt(`http://${WRONG}:9093`)).toContain("gap");
    });
  },
);
