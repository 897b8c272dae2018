/** A blocked port, dead clients, a broken link and a retired datacenter on real Consul, mended with only what is printed. */
import { appendFileSync, cpSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { chunks } from "../../engine/base/collections.ts";
import { eventually, isConsulFrom, skip } from "../support/agents/agents.ts";
import { lanekeeper, printedFor, shell } from "./closedHosts.ts";
import { ConsulLab } from "./consulLab.ts";
import { labObstacle, type Outcome } from "./lab.ts";

const obstacle = labObstacle(["consul"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const KEY = Buffer.alloc(32, 1).toString("base64");
const LIVING = ["a1", "a2", "a3", "b1", "b2"];
const DEAD = ["a4", "b4", "a5", "b5", "a6", "b6", "a7", "b7", "a8", "b8", "a9", "b9", "a10"];
const API = "http://10.77.1.11:8500";
const SOURCES = `${API} 10.77.1.11:8301 --cidr 10.77.0.0/16 --key-file key`;

let consul: ConsulLab;

function start(host: string): Promise<void> {
  const { lab } = consul;
  const side = host.charAt(0);
  const isServer = host === `${side}1`;
  const extra = {
    encrypt: KEY,
    client_addr: "0.0.0.0",
    retry_join: [lab.ip(`${side}1`)],
    ...(isServer && { retry_join_wan: [lab.ip("a1")], primary_datacenter: "fra" }),
  };
  return consul.start(host, {
    datacenter: side === "a" ? "fra" : "ams",
    ...(isServer && { bootstrapExpect: 1 }),
    extra,
  });
}

/** Types a command of Lanekeeper on a host. The router isn't a member. */
async function type(line: string, host = "rt"): Promise<Outcome> {
  const outcome = await lanekeeper(consul.lab, host, line.split(" "));
  const file = process.env["LK_TRANSCRIPT"];
  if (file !== undefined) appendFileSync(file, `$ ${line}\n${outcome.stderr}${outcome.stdout}\n`);
  return outcome;
}

/** Checks until the report has this text, and returns it. */
function untilReport(wanted: RegExp, sources = SOURCES, host = "rt"): Promise<string> {
  let last = "";
  return eventually(
    () => `${String(wanted)} in ${last}`,
    async () => wanted.exec((last = (await type(`check-pool ${sources}`, host)).stdout))?.[0] ?? false,
    180_000,
  );
}

const HEALTHY = /^\[ OK \]/;
const OPEN_PORTS = /firewall --allow .*/;

function runOn(host: string, lines: string): Promise<string> {
  return shell(consul.lab, host, `PATH=${consul.path}\n${lines}`);
}

describe.skipIf(isSkipped)("on an ordinary day", { timeout: 600_000 }, () => {
  beforeAll(async () => {
    consul = new ConsulLab("lko");
    await consul.lab.build([...LIVING, ...DEAD]);
    for (const host of ["rt", "a3"]) consul.lab.write(host, "key", KEY);
    for (const host of LIVING) await start(host);
    await untilReport(HEALTHY);
  }, 300_000);
  afterAll(() => consul.remove());

  it("a client's closed UDP port is opened, but not from beside an open runbook", async () => {
    await consul.lab.drop("a2", "udp dport 8301");
    const rules = await type(await untilReport(OPEN_PORTS));

    cpSync("test/fixtures/stored/v1/short-cure", `${consul.lab.folder}/a3/unmix`, { recursive: true });
    expect(await untilReport(/^[^]*UDP[^]*/, SOURCES, "a3")).not.toMatch(OPEN_PORTS);

    await runOn("a2", printedFor("a2 .*", rules).apply);

    const admitted = await type(
      await untilReport(/(?<=^\[ OK \][^]*admit\sthis\smachine,\srun\s`lanekeeper )[^`]*/),
    );
    await runOn("a2", printedFor("a2 .*", admitted).apply);
    expect(await untilReport(/^\[ OK \][^]*/)).not.toContain("this machine");
    expect(await untilReport(HEALTHY, SOURCES, "a3")).not.toBe("");
    await consul.lab.unblock("a2");
  });

  it("13 dead clients are removed, although the servers have restarted and forgotten them", async () => {
    const untilListed = async (hosts: readonly string[], state: string): Promise<void> => {
      for (const witness of LIVING) {
        const own = hosts.filter((host) => host.startsWith(witness.charAt(0)));
        await consul.everywhere([witness], Object.fromEntries(own.map((host) => [host, state])));
      }
    };
    for (const batch of chunks(DEAD, 5)) {
      await Promise.all(batch.map(start));
      await untilListed(batch, "alive");
      await Promise.all(batch.map((host) => consul.lab.stop(host)));
    }
    await untilListed(DEAD, "failed");
    expect((await type(`force-leave --failed ${SOURCES}`)).stdout.match(/^consul /gm)).toHaveLength(13);

    for (const server of ["a1", "b1"]) {
      await consul.lab.stop(server);
      await start(server);
    }
    await untilListed(LIVING, "alive");
    expect((await type(`force-leave --failed ${API}`)).stderr).toContain("Clients may remember more");

    const { stdout } = await type(`force-leave --failed ${SOURCES}`);
    expect(stdout.match(/^consul /gm)).toHaveLength(13);
    for (const [, host = "", lines = ""] of stdout.matchAll(/^# In \w+, on (\w+).*\n((?:.+\n)+)/gm))
      await runOn(host, lines);

    await untilReport(HEALTHY);
    for (const host of LIVING) expect([...(await consul.statuses(host)).values()]).not.toContain("failed");
  });

  it("a broken link is opened, although the far server is listed as failed", async () => {
    await consul.lab.drop("a1", "ip saddr 10.77.2.0/24");
    await consul.everywhere(["a1"], { "b1.ams": "failed" }, ["-wan"], 180_000);
    const rules = await type(await untilReport(OPEN_PORTS, API));
    await runOn("a1", printedFor("a1 .*", rules).apply);

    await consul.everywhere(["a1"], { "b1.ams": "alive" }, ["-wan"]);
    expect(await untilReport(HEALTHY, API)).not.toBe("");
  });

  it.runIf(!isSkipped && isConsulFrom(1, 11))("a retired datacenter is removed", async () => {
    for (const host of ["b1", "b2"]) await consul.lab.stop(host);
    await consul.everywhere(["a1"], { "b1.ams": "failed" }, ["-wan"], 180_000);
    await runOn("a1", await untilReport(/consul force-leave -wan .*/, API));

    expect(await untilReport(HEALTHY, API)).not.toBe("");
  });
});
