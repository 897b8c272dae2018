/** `observe` watches two Serf pools merge, get blocked by hand, and get cleaned one after the other. */
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import { SerfLab } from "./serfLab.ts";

const HOSTS = ["a1", "a2", "a3", "b1", "b2", "b3"];
/** Longer than any wait before an outage or a recovery is announced. */
const QUIET_MS = 75_000;

const obstacle = labObstacle(["serf"], []);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const serf = new SerfLab("lkrm");
afterAll(() => serf.lab.remove());

function printed(wanted: RegExp): Promise<unknown> {
  return eventually(String(wanted), () => Promise.resolve(wanted.test(serf.lab.log("observe"))), 180_000);
}

it.skipIf(isSkipped)(
  "a merge outlasts the block and one clean side, and ends when both are clean",
  async () => {
    const { lab } = serf;
    const forceLeave = async (on: string): Promise<void> => {
      for (const name of HOSTS.filter((host) => host[0] !== on[0])) await serf.serf(on, "force-leave", name);
    };
    const isApart = (host: string): Promise<boolean> => serf.foreignAre(host, HOSTS, ["failed", "left"]);

    await serf.startPools(HOSTS, { tags: {} });
    for (let joins = 0; joins < 8; joins += 1) await serf.serf("a3", "join", serf.address("a1"));
    const words = ["observe", serf.address("a1"), "--cidr", "10.77.0.0/16"];
    lab.start("rt", "observe", process.execPath, [path.resolve("dist/lanekeeper.cjs"), ...words]);
    await printed(/a3/);
    await serf.stays(HOSTS, "two pools", (host) => serf.foreignAre(host, HOSTS, ["absent"]), 45_000);
    await serf.serf("a2", "join", serf.address("b1"));
    await printed(/mixFound/);
    await serf.everywhere(HOSTS, "one pool", (host) => serf.foreignAre(host, HOSTS, ["alive"]));

    await lab.exec("rt", "sysctl", ["-qw", "net.ipv4.ip_forward=0"]);
    await printed(/were merged/);
    await serf.everywhere(HOSTS, "two sides", isApart);
    await forceLeave("a1");
    await serf.stays(HOSTS, "two sides", isApart, QUIET_MS);
    expect(lab.log("observe")).not.toMatch(/healthEnded|Network down|Check the zone|split in two/);

    await forceLeave("b1");
    await printed(/healthEnded/);
  },
  600_000,
);
