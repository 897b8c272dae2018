/** `--ok-to-stop` on secured servers beside one that dies, returns, or is rebuilt. */
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { Cluster, LONG } from "./rollingRestart.ts";

const KILLS = 20;

for (const product of ["consul", "nomad"] as const)
  describe.skipIf(skip("interop", findAgent(product) !== undefined, `${product} is not here`))(
    product,
    () => {
      it("may not stop a server just after another was killed", LONG, async () => {
        const cluster = await Cluster.start(product);
        const { ips } = cluster;
        await cluster.untilWhole();

        for (let kill = 0; kill < KILLS; kill += 1) {
          const [victim = "", asked] = [ips[kill % 3], ips[(kill + 1 + (kill % 2)) % 3]];
          const killed = cluster.stop(victim, "SIGKILL");
          await sleep((kill * 2_000) / (KILLS - 1));
          const { code, out } = await cluster.run("lanekeeper check-pool --ok-to-stop", asked);
          console.log(`${product}, kill ${kill + 1}: ${out}`);
          expect([1, 2], out).toContain(code);

          await killed;
          await cluster.start(victim);
          const again = await cluster.run("lanekeeper check-pool --ok-to-stop --wait 5m", victim);
          expect(again.code, again.out).toBe(0);
        }
      });

      it("stops the loop where the first of five servers doesn't return", LONG, async () => {
        const cluster = await Cluster.start(product, 5);
        cluster.neverReturns = cluster.ips[0] ?? "";
        await cluster.untilWhole();

        const { code, out } = await cluster.run(cluster.loopOfManual().replaceAll("5m", "1m"));
        expect([code, cluster.restarted], out).toEqual([2, [cluster.neverReturns]]);
      });

      it("retires a rebuilt server, and is whole after the printed removal", LONG, async () => {
        const cluster = await Cluster.start(product);
        const [, , ip = ""] = cluster.ips;
        await cluster.untilWhole();
        await cluster.stop(ip, "SIGKILL");
        await cluster.start(ip, "rebuilt");

        const removal = await eventually(
          "the old name to be retired",
          async () => {
            const { code, out } = await cluster.run("lanekeeper check-pool --fail-on warning");
            return code === 0 && /Retired: srv-1-3\S* was rebuilt as rebuilt.* run `(.*)`/.exec(out)?.[1];
          },
          300_000,
        );
        const variable = product === "consul" ? "CONSUL_HTTP_TOKEN" : "NOMAD_TOKEN";
        expect(await cluster.run(`${variable}=${cluster.security.managementToken} ${removal}`)).toMatchObject(
          { code: 0 },
        );
        if (product === "consul") {
          await cluster.stop(ip, "SIGTERM");
          await cluster.start(ip, "rebuilt");
        }

        await cluster.untilWhole();
        await eventually("the old name to go", async () => {
          const { code, out } = await cluster.run("lanekeeper check-pool --fail-on warning");
          return code === 0 && !out.includes("srv-1-3");
        });
      });

      if (product === "consul")
        it("may stop any server once one is back that Autopilot had just forced out", LONG, async () => {
          const cluster = await Cluster.start(product);
          const [, , ip = ""] = cluster.ips;
          await cluster.untilWhole();

          await cluster.stop(ip, "SIGKILL");
          await eventually("the force-leave", async () =>
            (await cluster.run("consul members")).out.includes(" left "),
          );
          await cluster.start(ip);
          await cluster.untilWhole();
        });

      if (product === "nomad")
        it(
          "may not stop one of a region's two servers, whatever the other region can spare",
          LONG,
          async () => {
            const cluster = await Cluster.start(product);
            await cluster.untilWhole();

            const check = "NOMAD_REGION=fra lanekeeper check-pool --ok-to-stop";
            const [ip] = cluster.ipsOfAms;
            await eventually("an answer of ams", async () =>
              (await cluster.run(check, ip)).out.includes("No: ams has only 2 voters"),
            );
            expect(await cluster.run(`${check} --wait 20s`, ip)).toMatchObject({ code: 1 });
            expect(
              await cluster.run("NOMAD_REGION=ams lanekeeper check-pool --ok-to-stop --wait 1m"),
            ).toMatchObject({ code: 0 });
          },
        );
    },
  );
