/** The demo's story with real agents: a Serf cluster joins a Consul datacenter, and the printed commands separate them. */
import { afterAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { startAgent } from "../support/agents/start.ts";
import { ConsulLab } from "./consulLab.ts";
import { labObstacle } from "./lab.ts";
import { Operator } from "./operator.ts";

const obstacle = labObstacle(["serf", "consul"], ["nft"]);
const EAST = ["a1", "a2", "a3"];
const CACHE = ["b1", "b2", "b3"];

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(
  "a Serf cluster in a Consul pool",
  () => {
    const consul = new ConsulLab("lksc");
    const { lab } = consul;
    afterAll(() => consul.remove());
    const all = (hosts: readonly string[], state: string) =>
      Object.fromEntries(hosts.map((host) => [host, state]));
    const join = (host: string, address: string) =>
      eventually(`${host} to join`, async () => (await lab.exec(host, "serf", ["join", address])).code === 0);

    it("is separated with each product's own commands, and both keep running", async () => {
      await lab.build([...EAST, ...CACHE]);
      await Promise.all(EAST.map((host) => consul.start(host, { datacenter: "east", bootstrapExpect: 3 })));
      await consul.consul("a1", "join", lab.ip("a2"), lab.ip("a3"));
      for (const host of CACHE) await startAgent("serf", { ...lab.place(host), tags: { dc: "cache" } });
      for (const host of CACHE) await join(host, lab.ip("b1"));
      await join("b3", `${lab.ip("a1")}:8301`);
      await consul.everywhere(EAST, all([...EAST, ...CACHE], "alive"));

      const operator = new Operator(await consul.driven([...EAST, ...CACHE], "lan", { SNAPSHOT: "none" }));
      await operator.follow(`lanekeeper observe ${lab.ip("a1")}:8301 --once`, 12);

      const transcript = operator.transcript();
      expect(transcript).toContain("[FAIL] Pools east and cache have merged");
      expect(transcript).not.toMatch(/keep it from starting again|has no server/);
      for (const host of EAST) {
        const alive = [...(await consul.statuses(host))].filter(([, state]) => state === "alive");
        expect(alive.map(([name]) => name).sort()).toEqual(EAST);
      }
      for (const host of CACHE) {
        const { stdout } = await lab.exec(host, "serf", ["members", "-status=alive|failed"]);
        expect(stdout.match(/^\w+/gm)?.sort()).toEqual(CACHE);
      }
      expect((await consul.consul("a1", "kv", "put", "after", "1")).code).toBe(0);
    }, 900_000);
  },
);
