/** The links between three datacenters of real Consul, as a check and a watch in fra find them. */
import { appendFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { ConsulLab } from "./consulLab.ts";
import { labObstacle } from "./lab.ts";

const obstacle = labObstacle(["consul"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const CLI = path.resolve("dist/lanekeeper.cjs");
const KEY = Buffer.alloc(32, 1).toString("base64");
const SERVERS = Object.entries({ a1: "fra", a2: "ams", b1: "nyc" });

function note(text: string): void {
  const file = process.env["LK_TRANSCRIPT"];
  if (file !== undefined) appendFileSync(file, `${text}\n`);
}

it.skipIf(isSkipped)(
  "a cut between datacenters is a warning in the WAN row",
  { timeout: 400_000 },
  async ({ onTestFinished }) => {
    const consul = new ConsulLab("lkw");
    const { lab } = consul;
    onTestFinished(() => consul.remove());
    const hosts = SERVERS.map(([host]) => host);
    await lab.build(hosts);
    const [lan, wan] = [`${lab.ip("a1")}:8301`, `${lab.ip("a1")}:8302`];
    const extra = { encrypt: KEY, retry_join_wan: [wan], primary_datacenter: "fra" };
    for (const [host, datacenter] of SERVERS)
      await consul.start(host, { datacenter, bootstrapExpect: 1, extra });
    await consul.everywhere(hosts, Object.fromEntries(SERVERS.map((each) => [each.join("."), "alive"])), [
      "-wan",
    ]);

    const access = ["--cidr=10.77.0.0/16", `--key-file=${lab.write("a1", "keys", KEY)}`];
    const expectChecks = (row: RegExp): Promise<unknown> =>
      Promise.all(
        [[lan], [wan, "--plane=wan"], ["http://127.0.0.1:8500"]].map(async (way) => {
          const { code, stdout, stderr } = await lab.exec("a1", process.execPath, [
            CLI,
            "check-pool",
            ...way,
            ...access,
            "--fail-on=error",
          ]);
          note(`$ check-pool ${way.join(" ")}\n${stderr}${stdout}exit ${code}`);
          expect.soft(stdout.replaceAll(/\s+/g, " ")).toMatch(row);
          // The WAN pool alone doesn't show who leads.
          expect.soft(code, stdout).toBe(way[0] === wan ? 2 : 0);
        }),
      );
    const printed = (text: string): Promise<unknown> =>
      eventually(text, () => Promise.resolve(lab.log("observe").includes(text)), 60_000);

    lab.start("a1", "observe", process.execPath, [CLI, "observe", lan, "--federation", ...access]);
    await printed("nyc");
    await pause(15_000);
    await expectChecks(/WAN [^[]*UDP pings pass on 3 of 3 links/);
    expect(lab.log("observe")).not.toContain("cut off");

    await lab.drop("b1", `ip saddr ${lab.ip("a2")}`, `ip daddr ${lab.ip("a2")}`);
    const cutAtMs = Date.now();
    await printed("nyc may be cut off from ams");
    note(`named after ${Date.now() - cutAtMs} ms`);
    await expectChecks(/nyc may be cut off from ams.*\[WARN\] WAN /);

    await lab.exec("b1", "nft", ["delete", "table", "inet", "trouble"]);
    await lab.drop("b1", "udp sport 8302 udp dport 8302 iifname eth0");
    await expectChecks(/nyc may be cut off from the other datacenters.*\[WARN\] WAN /);
    await pause(15_000);
    lab.signal("observe", "SIGINT");
    await lab.ended("observe");
    note(lab.log("observe"));
    await printed("nyc may be cut off from the other datacenters");
  },
);
