/** Runs every `lanekeeper` command of the README, on a laptop in a network namespace. */
import { readFileSync } from "node:fs";
import { expect, onTestFinished } from "vitest";
import { Terminals } from "../netns/terminals.ts";

/** How each command begins, and what it must print. Some go on until Ctrl-C. */
const COMMANDS: readonly (readonly [start: string, prints: string, goesOn?: "goes on"])[] = [
  ["cluster start", "Press Ctrl-C", "goes on"],
  ["cluster join", "dc1-client-1 joined"],
  ["observe 127.77.1.1:7946 --once", "Merged pools (likely)"],
  ["dashboard", "open this address in a browser", "goes on"],
  ["check-pool", "Checked 3 of 3 members"],
  ["observe 10.1.0.4:8301 --via", "Members: 3 alive", "goes on"],
  ["observe --kube", "A pod address was reused", "goes on"],
  ["observe --ring", "Merged pools (certain)", "goes on"],
  ["diagnose", "Merged pools"],
  ["lint", "lan-join-other-datacenter"],
  ["rehearse", "west.hcl:7"],
  ["check-join", "Two clusters"],
  ["unmix plan", "Step 1 of"],
  ["unmix rehearse", "It holds"],
  ["unmix next", "Step 1 of"],
];

export async function expectReadmeToRun(program: string): Promise<void> {
  const terminals = new Terminals();
  onTestFinished(() => terminals.lab.remove());
  await terminals.build([], program);
  terminals.copy("laptop", "workspace/accident", ".");
  terminals.copy("laptop", "outputs/R-merged.txt", "members.txt");
  terminals.copy("laptop", "outputs/R-as1.log", "consul.log");
  terminals.addKubectl();
  await terminals.startLoki("laptop");
  for (const host of ["laptop", "rt"])
    await terminals.startCluster(host, "dc1=1+2,dc2=1+2 --name examples --range 127.10.0.0/16");

  const lines = readFileSync("README.md", "utf8").match(/(?<=^(?:\$ )?)lanekeeper .*/gm) ?? [];
  expect(lines).toHaveLength(COMMANDS.length);
  for (const [start, prints, goesOn] of COMMANDS) {
    const line = lines.find((each) => each.startsWith(`lanekeeper ${start}`)) ?? `echo no line for ${start}`;
    const onLoopback = line
      .replace(/\b10\.(\d)\.0\.4/g, "127.10.$1.1")
      .replace("10.1.0.0/16", "127.10.0.0/16");
    expect(await terminals.type("laptop", onLoopback, goesOn && prints), line).toContain(prints);
  }
}
