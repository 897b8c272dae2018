/** Runs every `lanekeeper` command of the README and of the manual's "More commands", on a laptop in a network namespace. */
import { readFileSync, symlinkSync } from "node:fs";
import { expect, onTestFinished } from "vitest";
import { Terminals } from "../netns/terminals.ts";
import { requireAgent } from "../support/agents/agents.ts";

/** How each command begins, and what it must print. Some go on until Ctrl-C. */
const COMMANDS: readonly (readonly [start: string, prints: string, goesOn?: "goes on"])[] = [
  ["cluster start --product", "Press Ctrl-C", "goes on"],
  ["cluster join", "dc1-client-1 joined"],
  ["check-pool 127.77.1.1:7946", "have probably merged"],
  ["connect", "prod"],
  ["dashboard", "http://127.0.0.1:", "goes on"],
  ["history", "watched"],
  ["check-pool  ", "Client web-3"],
  ["force-leave", "consul force-leave web-3"],
  ["firewall", "8301"],
  ["check-pool 10", "3 members answer and reach each other"],
  ["observe 10.1.0.4:8301 --via", "Members  3 alive", "goes on"],
  ["observe --kube", "A pod address was reused", "goes on"],
  ["observe --ring", "have merged", "goes on"],
  ["diagnose", "[FAIL] Merges"],
  ["lint", "lan-join-other-datacenter"],
  ["rehearse", "west.hcl:7"],
  ["check-join", "Two clusters"],
  ["unmix plan", "Step 1 of"],
  ["unmix rehearse", "It holds"],
  ["unmix next", "Step 1 of"],
  ["cluster start --real", "Press Ctrl-C", "goes on"],
];

const COMMAND = /(?<=^(?:\$ )?)lanekeeper .*/gm;
const WITHOUT_ADDRESS = /^lanekeeper (?:force-leave|firewall|connect|check-pool +#)/;

/** A server, and its client web-3, which has failed. */
async function addFailedClient(terminals: Terminals): Promise<void> {
  symlinkSync(requireAgent("consul"), `${terminals.lab.folder}/bin/consul`);
  const server = await terminals.startOnLoopback("laptop", { name: "srv-1", ip: "127.0.0.1", server: true });
  const client = await terminals.startOnLoopback("laptop", {
    name: "web-3",
    ip: "127.0.0.3",
    join: server.ip,
  });

  await server.untilPrinted(/marking health alive: member=web-3/);
  await client.stop();
  await server.untilPrinted(/EventMemberFailed: web-3/);
}

export async function expectReadmeToRun(program: string): Promise<void> {
  const terminals = new Terminals();
  onTestFinished(() => terminals.lab.remove());
  await terminals.build([], program);
  terminals.copy("laptop", "workspace/accident", ".");
  terminals.copy("laptop", "outputs/R-merged.txt", "members.txt");
  terminals.copy("laptop", "outputs/R-as1.log", "consul.log");
  terminals.addKubectl();
  await addFailedClient(terminals);
  await terminals.startLoki("laptop");
  for (const host of ["laptop", "rt"])
    await terminals.startCluster(host, "dc1=1+2,dc2=1+2 --name examples --range 127.10.0.0/16");

  const [, more = ""] = readFileSync("extension/docs/README.md", "utf8").split(
    /^## (?:More commands|Tasks)$/m,
  );
  const lines = (readFileSync("README.md", "utf8") + more).match(COMMAND) ?? [];
  expect(lines).toHaveLength(COMMANDS.length);
  for (const [start, prints, goesOn] of COMMANDS) {
    const line = lines.find((each) => each.startsWith(`lanekeeper ${start}`)) ?? `echo no line for ${start}`;
    const onLoopback = line
      .replace(/\b10\.(\d)\.0\.4/g, "127.10.$1.1")
      .replace("10.1.0.0/16", "127.10.0.0/16")
      // The README's other test cluster still has the default name.
      .replace("--real", "--real --name real")
      // Nobody is there to answer its question.
      .replace("connect prod", "connect prod --yes");
    const address = WITHOUT_ADDRESS.test(line) ? "CONSUL_HTTP_ADDR=127.0.0.1:8500 " : "";
    const variable = `env LANEKEEPER_WEBHOOK=http://127.0.0.1:9 LANEKEEPER_PAGERDUTY_KEY=${"a".repeat(32)} ${address}`;
    expect(await terminals.type("laptop", variable + onLoopback, goesOn && prints), line).toContain(prints);
  }
}
