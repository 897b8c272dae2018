/** `check-join` asks real agents before a join, as people type it, and adds nobody. */
import { spawnSync } from "node:child_process";
import { afterAll, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { MeetingLab } from "./meetings.ts";

const lab = new MeetingLab();
afterAll(() => lab.stop());

function check(from: string, to: string, ...more: string[]): { code: number | null; out: string } {
  const words = ["dist/lanekeeper.cjs", "check-join", from, to, ...more];
  const { status, stdout } = spawnSync("node", words, { encoding: "utf8" });
  return { code: status, out: stdout };
}

const lacksConsul = skip("interop", findAgent("consul") !== undefined, "consul is not here");

it.skipIf(lacksConsul)(
  "two Consul clusters of one name are two before a join, and one after it",
  async () => {
    const [own, others, [alone]] = await Promise.all([
      lab.consulCluster("8.1", "v", 1, 1),
      lab.consulCluster("8.2", "w", 1, 1),
      lab.consulCluster("8.3", "new", 3, -2),
    ]);
    const [v1, v2, w1] = [own[0], own[1], others[0]];
    const [here, there] = [`${v1?.ip}:8301`, `${w1?.ip}:8301`];
    // A new leader's name spreads like any other event.
    await eventually("both leaders", () => Promise.resolve(check(here, there).out.includes("two leaders")));
    expect(check(here, there)).toEqual({
      code: 3,
      out: expect.stringContaining(
        `Two clusters: dc1 at ${here} (2 members, leader v1), and dc1 at ${there} (2 members, leader w1).`,
      ) as string,
    });
    expect(check(`http://${v2?.ip}:8500`, v1?.ip ?? "")).toMatchObject({ code: 0 });
    expect(check(`http://${alone?.ip}:8500`, v1?.ip ?? "")).toMatchObject({ code: 0 });
    expect(check(`${alone?.ip}:8301`, here)).toMatchObject({ code: 1 });
    expect((await v1?.members())?.map(({ name }) => name).sort()).toEqual(["v1", "v2"]);

    await v1?.command("join", w1?.ip ?? "");
    await eventually("one cluster", () => Promise.resolve(check(here, there).code === 0));
  },
);

it.skipIf(skip("interop", findAgent("serf") !== undefined, "serf is not installed"))(
  "a Serf pool is asked through RPC, and a silent address is no answer",
  async () => {
    await lab.serfPool("9.1", "a", 2);
    await lab.serfPool("9.2", "b", 2);
    const [a1, a2, b1] = ["9.11", "9.12", "9.21"].map((place) => `${LOOPBACK}.${place}`);
    expect(check(`rpc://${a1}:7373`, b1 ?? "")).toMatchObject({ code: 3 });
    expect(check(`rpc://${a1}:7373`, a2 ?? "")).toMatchObject({ code: 0 });
    expect(check(`rpc://${a1}:7373`, `${LOOPBACK}.9.99`)).toMatchObject({ code: 1 });
  },
);
