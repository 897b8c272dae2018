/** A machine that has only 127.0.0.1, as a Mac does: two test clusters at once, and a runbook to its end. */
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { Lab, labObstacle } from "./lab.ts";

const obstacle = labObstacle([], []);
const CLI = path.resolve("dist/lanekeeper.cjs");

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))("with 127.0.0.1 alone", () => {
  const lab = new Lab("lkone");
  afterAll(() => lab.remove());
  const names = { test: `test-${process.pid}`, other: `other-${process.pid}` };

  async function type(command: string): Promise<string> {
    const named = command.startsWith("lanekeeper cluster") ? `${command} --name ${names.test}` : command;
    const script = `lanekeeper() { "${process.execPath}" "${CLI}" "$@"; }\n${named}`;
    const { stdout, stderr } = await lab.exec("rt", "sh", ["-c", script]);
    return `${stdout}\n${stderr}`;
  }

  it("two clusters run, and the printed commands separate merged pools", async () => {
    await lab.build([]);
    await type("ip link set lo up && ip addr del 127.0.0.1/8 dev lo && ip addr add 127.0.0.1/32 dev lo");
    for (const name of Object.values(names)) {
      const words = ["cluster", "start", "--product=serf", "--dc=a=1+2,b=1+2", `--name=${name}`];
      lab.start("rt", name, process.execPath, [CLI, ...words]);
      await eventually(name, () => Promise.resolve(lab.log(name).includes("has 127.0.0.1 only")), 60_000);
    }
    expect(lab.log(names.other)).toContain("observe 127.0.0.1:23500");
    await type("lanekeeper cluster join a-client-1 b-client-1");

    let shown = await type("lanekeeper observe 127.0.0.1:21000 --once");
    const typed: string[] = [];
    while (!shown.startsWith("Done: ")) {
      const next = /(?:^ {4}|Then +)(lanekeeper unmix (?:plan|next) .*)$/m.exec(shown)?.[1];
      if (next === undefined || typed.length > 20) throw new Error(`${typed.join("\n")}\n${shown}`);
      for (const command of [...(shown.match(/(?<=^ {4})lanekeeper cluster .*/gm) ?? []), next]) {
        typed.push(command);
        shown = await type(command);
      }
    }
    expect(typed.join("\n")).toMatch(/fault partition[^]*force-leave[^]*cluster undo/);
    expect(await type("lanekeeper unmix rehearse unmix")).toContain("It holds");
    expect(await type("lanekeeper observe 127.77.1.1:7946 --once")).toContain("macOS has only 127.0.0.1");

    const list = await type("lanekeeper observe 127.0.0.1:21000 --once");
    expect(list.match(/^\S+(?= +\S+ +alive)/gm)).toEqual(["a-client-1", "a-client-2", "a-server-1"]);
    for (const name of Object.values(names)) await lab.stop(name, "SIGTERM");
  });
});
