/**
 * Two Serf pools are taken apart as a person does it at a terminal: `lanekeeper unmix` reads live agents as a guest, and
 * the files that it writes are run on the hosts. Runbook scene P1, but so slowly that the pools forget each other's
 * addresses.
 */
import { cpSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { complaints } from "./generated.ts";
import { labObstacle } from "./lab.ts";
import { SerfLab } from "./serfLab.ts";
import { lanekeeper } from "./verify.ts";

vi.setConfig({ testTimeout: 300_000 });

const HOSTS = ["a1", "a2", "b1", "b2"];
const obstacle = labObstacle(["serf"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

describe.skipIf(isSkipped)("a runbook by commands alone", () => {
  const pools = new SerfLab("lkcl");
  const { lab } = pools;
  const folder = `${lab.folder}/runbook`;
  /** Known only once the lab is built. */
  const places = (): string[] => [
    "--cidr",
    "10.77.0.0/16",
    "--from",
    pools.address("a1"),
    pools.address("b1"),
  ];

  async function next(): Promise<string> {
    return (await lanekeeper(pools, "unmix", "next", folder, ...places())).stdout;
  }

  /** Runs `unmix next` until it shows the text. */
  async function reaches(text: string): Promise<string> {
    let last = "";
    return eventually(
      () => `${text} in: ${last}`,
      async () => {
        last = await next();
        return last.includes(text) && last;
      },
      150_000,
    );
  }

  async function say(): Promise<void> {
    expect((await lanekeeper(pools, "unmix", "say", folder, "done")).code).toBe(0);
  }

  /** Copies a file to the hosts and runs it there, as a person does. */
  async function run(hosts: readonly string[], file: string, ...words: string[]): Promise<void> {
    for (const host of hosts) cpSync(`${folder}/${file}`, `${lab.folder}/${host}/${file}`);
    const env = { LANEKEEPER_SETTLE: "0", LANEKEEPER_PAUSE: "0" };
    const outcomes = await Promise.all(
      hosts.map((host) => lab.exec(host, "sh", [`${lab.folder}/${host}/${file}`, ...words], env)),
    );
    expect(complaints(outcomes)).toEqual([]);
  }

  beforeAll(async () => {
    await pools.startPools(HOSTS);
    await pools.mix(HOSTS);
    const sides = ["--a", "dc1", "--b", "dc2", "--from", pools.address("a1")];
    const planned = await lanekeeper(pools, "unmix", "plan", ...sides, "-o", folder);
    expect(planned.code, planned.stderr).toBe(0);
    await say();
    await reaches("Isolate");
    await run(HOSTS, "rules.sh", "apply", "--confirm-within", "0");
  }, 300_000);
  afterAll(() => lab.remove());

  it("shows a cut to hold when the pools have forgotten where the other one is", async () => {
    await eventually(
      "a1 to say no more where b1 was",
      async () => {
        const { stdout } = await lanekeeper(
          pools,
          "observe",
          pools.address("a1"),
          "--once",
          "--format",
          "json",
        );
        const { members } = JSON.parse(stdout) as {
          members: { name: string; address: string; state: string }[];
        };
        return members.some(
          ({ name, address, state }) => name === "b1" && address === "" && state === "failed",
        );
      },
      150_000,
    );
    const verify = ["--record", folder, "--confirmed", "--send"];
    const verified = await eventually(
      "every pair to be blocked",
      async () => {
        const outcome = await lanekeeper(pools, "unmix", "verify", ...verify);
        return outcome.stdout.includes(" 0 unknown.") && outcome;
      },
      240_000,
    );
    expect(verified.code, verified.stdout).toBe(0);
  });

  it("finds by ranges whom to force out then, as soon as a member of each side is asked", async () => {
    const sides = ["--a", "10.77.1.0/24", "--b", "10.77.2.0/24", "--from", pools.address("a1")];
    const one = await lanekeeper(pools, "force-leave", ...sides);
    expect([one.code, one.stderr]).toEqual([1, expect.stringContaining("--from HERE --from THERE")]);
    const both = await lanekeeper(pools, "force-leave", ...sides, pools.address("b1"));
    expect(both.code, both.stderr).toBe(0);
    for (const host of HOSTS) expect(both.stdout).toContain(`leave '${host}'`);
  });

  it("takes nobody for gone before the commands were run", async () => {
    await say();
    await reaches("Force-leave");
    expect(await next()).toContain("0 of 4 agents show every member of the other side as left");
    await run(["a1"], "force-leave-a.sh");
    await run(["b1"], "force-leave-b.sh");
  });

  it("ends with two pools, the rules lifted", async () => {
    await reaches("Fix the cause");
    await say();
    await reaches("To run: Remove the rules");
    await run(HOSTS, "undo.sh");
    await say();
    expect(await next()).toContain("Check that no member returns");
    for (const host of HOSTS) {
      expect(await pools.foreignAre(host, HOSTS, ["left", "absent"])).toBe(true);
      expect(
        await pools.alive(
          host,
          HOSTS.filter((other) => other[0] === host[0]),
        ),
      ).toBe(true);
    }
  });
});
