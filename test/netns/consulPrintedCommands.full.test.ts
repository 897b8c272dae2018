/**
 * Two Consul clusters that are both named dc1, with three servers and a client each, were merged before
 * anybody looked. The short cure stops, because the marks are mistyped. They are separated with a firewall, by
 * the printed commands alone, from `observe` to the runbook's end.
 */
import { afterAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { RaftLab, SERVERS } from "./consulRaft.ts";
import { labObstacle } from "./lab.ts";
import { Operator } from "./operator.ts";

const obstacle = labObstacle(["consul"], ["nft", "curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");
const HOSTS = [...SERVERS, "a4", "b4"];

describe.skipIf(isSkipped).each([
  { api: "can be reached", prefix: "lkpa", clientAddr: "0.0.0.0" },
  // Consul's default.
  { api: "listens on loopback only", prefix: "lkpl", clientAddr: "127.0.0.1" },
])("two clusters named dc1 whose API $api", ({ prefix, clientAddr }) => {
  const consul = new RaftLab(prefix);
  afterAll(() => consul.remove());

  async function startMerged(): Promise<void> {
    await consul.lab.build(HOSTS);
    // Consul's default timing, so that a busy machine causes no elections.
    const role = {
      datacenter: "dc1",
      extra: { client_addr: clientAddr, performance: { raft_multiplier: 5 } },
    };
    await Promise.all(
      HOSTS.map((host) => consul.start(host, host.endsWith("4") ? role : { ...role, bootstrapExpect: 3 })),
    );
    for (const host of HOSTS) await consul.consul(host, "join", consul.lab.ip(`${host[0] ?? ""}1`));
    for (const side of ["a", "b"])
      await eventually(`a write on ${side}1`, () => consul.put(`${side}1`, `of-${side}`, side));
    await consul.join();
    await consul.everywhere(HOSTS, Object.fromEntries(HOSTS.map((host) => [host, "alive"])));
    await consul.voters();
  }

  it("are separated, each with its own keys, and none of the other's without a warning", async () => {
    await startMerged();
    const operator = new Operator(await consul.driven(HOSTS, "lan", { MARK_A: "typo-a", MARK_B: "typo-b" }));
    const observe = `lanekeeper observe ${consul.lab.ip("a1")}:8301 --once`;
    await expect(operator.follow(observe, 5)).rejects.toThrow(/Neither side can stay/);
    const [instead = ""] = /lanekeeper unmix say \S+ firewall/.exec(operator.transcript()) ?? [];
    operator.typed.length = 0;
    await operator.follow(instead, 20);

    const [shown, transcript] = [operator.shownSteps(), operator.transcript()];
    expect(shown.length, transcript).toBeLessThanOrEqual(Number(/^Step 1 of (\d+)/m.exec(transcript)?.[1]));
    if (clientAddr === "0.0.0.0") {
      expect(shown, transcript).toEqual([...new Set(shown)]);
      expect(operator.typed.filter(({ code }) => code !== 0)).toEqual([]);
      expect(transcript).not.toContain("Save what this prints");
    }
    // Whether one side kept a Raft of its own is up to chance.
    const confirmed = operator.confirmedSteps().filter((title) => title !== "Find the side that keeps Raft");
    expect([...new Set(confirmed)]).toEqual([
      "Save each side's data",
      "Remove what rejoins the pools",
      "Isolate",
      "Block the RPC port too",
      "Restore its data",
      "Fix the cause",
      "Clean the WAN lists",
      "Remove the rules",
    ]);
    for (const host of HOSTS) {
      const [side, other] = host.startsWith("a") ? ["a", "b"] : ["b", "a"];
      const alive = [...(await consul.statuses(host))].filter(([, state]) => state === "alive");
      expect(alive.map(([name]) => name).sort()).toEqual([1, 2, 3, 4].map((number) => `${side}${number}`));
      expect((await consul.peers(host)).map(({ name }) => name).sort()).toEqual(
        [1, 2, 3].map((number) => `${side}${number}`),
      );
      expect(await consul.get(host, `of-${side}`)).toBe(side);
      // Raft may have copied a key before the first snapshot. Then the runbook must have said so of both sides.
      if ((await consul.get(host, `of-${other}`)) !== "")
        expect(transcript.replace(/\s+/g, " ")).toMatch(/may hold data that .* may hold older data of/);
      expect(await consul.put(host, `afterwards-${host}`, host)).toBe(true);
      expect(await consul.get(`${other}1`, `afterwards-${host}`)).toBe("");
    }
  }, 1_500_000);
});
