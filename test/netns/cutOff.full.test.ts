/**
 * One pool in two subnets is cut in two, agents start on both sides, and the cut heals: that is no merge. One guest is on a
 * side, the other one on the router, where it reaches both.
 */
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, expect, it } from "vitest";
import type { PoolEvent } from "../../engine/view/pool/event.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { ConsulLab } from "./consulLab.ts";
import { labObstacle, type Lab } from "./lab.ts";
import { SerfLab } from "./serfLab.ts";

const FIRST = ["a1", "a2", "a3", "b1", "b2"];
const LATER = ["a4", "b3", "b4"];
const GUESTS = ["a1", "rt"];
/** Longer than the two push/pulls after which a merge is certain. */
const AFTERWARDS_MS = 75_000;

const obstacle = labObstacle(["serf", "consul"], []);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const serf = new SerfLab("lkcs");
const consul = new ConsulLab("lkcc");
afterAll(() => Promise.all([serf.lab.remove(), consul.remove()]));

interface Agents {
  readonly lab: Lab;
  readonly port: number;
  start(host: string): Promise<unknown>;
  run(host: string, ...words: string[]): Promise<unknown>;
  statuses(host: string): Promise<Map<string, string>>;
}

it.skipIf(isSkipped).concurrent("Serf agents that are cut off and come back raise no alarm", () =>
  cutAndHeal({
    lab: serf.lab,
    port: 7946,
    start: (host) => serf.start(host, { tags: { dc: "dc1" } }),
    run: (host, ...words) => serf.serf(host, ...words),
    statuses: (host) => serf.statuses(host),
  }),
);

it.skipIf(isSkipped).concurrent("Consul agents that are cut off and come back raise no alarm", () =>
  cutAndHeal({
    lab: consul.lab,
    port: 8301,
    start: (host) =>
      consul.start(host, {
        datacenter: "dc1",
        ...(["a1", "a2", "b1"].includes(host) ? { bootstrapExpect: 3 } : {}),
      }),
    run: (host, ...words) => consul.consul(host, ...words),
    statuses: (host) => consul.statuses(host),
  }),
);

async function cutAndHeal(agents: Agents): Promise<void> {
  const { lab } = agents;
  const shows = (host: string, status: "alive" | "gone", names: readonly string[]): Promise<unknown> =>
    eventually(
      `${host} to show ${names.join()} as ${status}`,
      async () => {
        const seen = await agents.statuses(host);
        // Autopilot soon marks a failed server as left.
        const wanted = status === "gone" ? ["failed", "left"] : [status];
        return names.every((name) => wanted.includes(seen.get(name) ?? ""));
      },
      180_000,
    );
  const join = async (host: string, through: string): Promise<void> => {
    await agents.start(host);
    await shows(host, "alive", [host]);
    if (host !== through) await agents.run(host, "join", lab.ip(through));
  };
  const forward = (value: 0 | 1): Promise<unknown> =>
    lab.exec("rt", "sysctl", ["-qw", `net.ipv4.ip_forward=${value}`]);
  const events = (host: string): PoolEvent[] =>
    lab
      .log(`guest-${host}`)
      .split("\n")
      .slice(0, -1)
      .filter((line) => line.startsWith("{"))
      .flatMap((line) => (JSON.parse(line) as { event?: PoolEvent }).event ?? []);
  const allSee = (kind: PoolEvent["kind"], member: string): Promise<unknown> =>
    eventually(
      () => `${kind} of ${member} in ${GUESTS.map((host) => lab.log(`guest-${host}`)).join("\n")}`,
      () =>
        Promise.resolve(
          GUESTS.every((host) => events(host).some((each) => each.kind === kind && each.member === member)),
        ),
      180_000,
    );

  await lab.build([...FIRST, ...LATER]);
  for (const host of FIRST) await join(host, "a1");
  const words = ["observe", `${lab.ip("a1")}:${agents.port}`, "--cidr", "10.77.0.0/16", "--format", "json"];
  for (const host of GUESTS)
    lab.start(host, `guest-${host}`, process.execPath, [path.resolve("dist/lanekeeper.cjs"), ...words]);
  await eventually("the first look", () =>
    Promise.resolve(GUESTS.every((host) => lab.log(`guest-${host}`).includes('"b2"'))),
  );
  await pause(15_000);

  await forward(0);
  await Promise.all([shows("a1", "gone", ["b1", "b2"]), shows("b1", "gone", ["a1", "a2", "a3"])]);
  for (const host of LATER) await join(host, `${host[0] ?? ""}1`);
  await pause(60_000);

  await forward(1);
  await Promise.all(["a1", "b1"].map((host) => shows(host, "alive", [...FIRST, ...LATER])));
  await allSee("memberJoined", "b4");
  await pause(AFTERWARDS_MS);
  expect(GUESTS.flatMap(events).filter(({ kind }) => kind === "mixFound")).toEqual([]);
}
