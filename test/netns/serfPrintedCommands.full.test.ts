/** Two Serf pools without tags, merged before anybody looked, are separated by the printed commands alone. */
import { afterAll, describe, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import { Operator } from "./operator.ts";
import { SerfLab } from "./serfLab.ts";

const obstacle = labObstacle(["serf"], ["nft"]);
const HOSTS = ["a1", "a2", "a3", "a4", "b1", "b2", "b3", "b4"];

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))("two Serf pools without tags", () => {
  const pools = new SerfLab("lkps");
  afterAll(() => pools.lab.remove());

  it("are separated with at most one printed command for each step", async () => {
    await pools.startPools(HOSTS);
    for (const host of HOSTS) await pools.serf(host, "tags", "-delete", "dc");
    await pools.everywhere(
      HOSTS,
      "no tags",
      async (host) => !(await pools.serf(host, "members")).stdout.includes("dc="),
    );
    await pools.mix(HOSTS);

    const operator = new Operator(pools.driven(HOSTS, { SNAPSHOT: "none" }));
    await operator.follow(`lanekeeper observe ${pools.address("a1")} --once`, 12);

    expect(operator.shownSteps(), operator.transcript()).toEqual([...new Set(operator.shownSteps())]);
    expect(operator.typed.slice(1).map(({ code }) => code)).toEqual(operator.typed.slice(1).map(() => 0));
    expect(operator.confirmedSteps()).toEqual([
      "Remove what rejoins the pools",
      "Isolate",
      "Fix the cause",
      "Remove the rules",
    ]);
    expect(operator.transcript()).not.toMatch(/consul|raft/i);
    for (const host of HOSTS) {
      const own = HOSTS.filter((other) => other[0] === host[0]);
      expect(await pools.alive(host, own)).toBe(true);
      expect(await pools.foreignAre(host, HOSTS, ["left", "absent"])).toBe(true);
      expect((await pools.lab.exec(host, "nft", ["list", "ruleset"])).stdout).toBe("");
    }
  }, 900_000);
});
