/** `observe --attach member` joins real agents from a host that loses its packets, and then freezes. */
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { ConsulLab } from "./consulLab.ts";
import { labObstacle, type Lab, type Outcome } from "./lab.ts";
import { SerfLab } from "./serfLab.ts";

const AGENTS = ["a1", "a2", "a3", "a4"];
const LAPTOP = "b1";
const CLI = path.resolve("dist/lanekeeper.cjs");
const SCENE_MS_MAX = 600_000;

const obstacle = labObstacle(["serf", "consul"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const serf = new SerfLab("lkos");
const consul = new ConsulLab("lkoc");
const firewalled = new SerfLab("lkou");
afterAll(() => Promise.all([serf.lab.remove(), consul.remove(), firewalled.lab.remove()]));

interface Agents {
  readonly lab: Lab;
  readonly port: number;
  start(host: string): Promise<void>;
  run(host: string, ...words: string[]): Promise<Outcome>;
  statuses(host: string): Promise<Map<string, string>>;
}

it.skipIf(isSkipped).concurrent(
  "an observer with a bad network harms no Serf agent",
  () =>
    joinAndSuffer({
      lab: serf.lab,
      port: 7946,
      start: (host) => serf.start(host),
      run: (host, ...words) => serf.serf(host, ...words),
      statuses: (host) => serf.statuses(host),
    }),
  SCENE_MS_MAX,
);

it.skipIf(isSkipped).concurrent(
  "an observer with a bad network harms no Consul agent",
  () =>
    joinAndSuffer({
      lab: consul.lab,
      port: 8301,
      start: (host) =>
        consul.start(host, { datacenter: "dc1", ...(host === "a1" && { bootstrapExpect: 1 }) }),
      run: (host, ...words) => consul.consul(host, ...words),
      statuses: (host) => consul.statuses(host),
    }),
  SCENE_MS_MAX,
);

it.skipIf(isSkipped).concurrent(
  "an observer that no UDP reaches leaves within a minute, and says why",
  async () => {
    const { lab } = firewalled;
    await lab.build(["a1", "a2", LAPTOP]);
    for (const host of ["a1", "a2"]) await firewalled.start(host);
    await firewalled.serf("a2", "join", lab.ip("a1"));

    await lab.drop(LAPTOP, "iifname eth0 meta l4proto udp", "");
    const words = ["observe", `${lab.ip("a1")}:7946`, "--attach=member", "--yes-join=laptop"];
    lab.start(LAPTOP, "observe", process.execPath, [CLI, ...words]);
    const isListedAs = (status: string) => async () =>
      (await firewalled.statuses("a1")).get("laptop") === status;
    await eventually("the observer to join", isListedAs("alive"));

    await eventually("the observer to leave", isListedAs("left"), 60_000);
    expect(lab.log("observe")).toMatch(/UDP doesn't get through.*Open that port for UDP/s);
  },
);

async function joinAndSuffer(agents: Agents): Promise<void> {
  const { lab } = agents;
  const listsAs = (status: string, name: string): Promise<unknown> =>
    eventually(`${name} to be ${status}`, async () => (await agents.statuses("a1")).get(name) === status);

  await lab.build([...AGENTS, LAPTOP]);
  for (const host of AGENTS) {
    await agents.start(host);
    if (host !== "a1") await agents.run(host, "join", lab.ip("a1"));
  }
  const seed = `${lab.ip("a1")}:${agents.port}`;
  const options = ["--attach=member", "--yes-join=laptop", "--cidr=10.77.1.0/24", "--metrics=127.0.0.1:9100"];
  lab.start(LAPTOP, "observe", process.execPath, [CLI, "observe", seed, ...options]);
  await listsAs("alive", "laptop");

  const isRightAgain = async (alive: number): Promise<void> => {
    const wanted = [
      /^lanekeeper_verdict.*"well".* 1$/m,
      new RegExp(`^lanekeeper_members.*"alive".* ${alive}$`, "m"),
    ];
    const isRight = async (): Promise<boolean> => {
      const metrics = await readMetrics(lab);
      return wanted.every((line) => line.test(metrics));
    };
    await eventually(() => `the view to be right:\n${lab.log("observe")}`, isRight, 30_000);
    await listsAs("alive", "laptop");
  };
  await isRightAgain(4);

  const some = "numgen random mod 10 < 3";
  for (const [input, output] of [
    ["iifname eth0", ""],
    ["", "oifname eth0"],
    [`iifname eth0 ${some}`, `oifname eth0 ${some}`],
  ] as const) {
    await lab.drop(LAPTOP, input, output);
    await pause(30_000);
    await lab.unblock(LAPTOP);
    await isRightAgain(4);
  }

  // a4 restarts first, so that its alive message waits in the socket of the frozen observer.
  lab.signal("observe", "SIGSTOP");
  const minute = pause(60_000);
  await lab.stop("a4");
  await agents.start("a4");
  await agents.run("a4", "join", lab.ip("a1"));
  await pause(2_000);
  await lab.stop("a4");
  await listsAs("failed", "a4");
  expect((await agents.run("a1", "force-leave", "-prune", "a4")).code).toBe(0);
  await minute;
  const logBefore = lab.log("a1").length;
  lab.signal("observe", "SIGCONT");
  await isRightAgain(3);
  await pause(35_000);

  expect(lab.log("a1").slice(logBefore)).not.toMatch(/EventMemberJoin: a4/);
  const logs = AGENTS.map((host) => lab.log(host)).join("");
  expect(logs).toMatch(/EventMemberFailed: laptop/);
  expect(logs).not.toMatch(/from: laptop|EventMemberFailed: a[123]|Suspect a[123] /);
  expect(["a1", "a2", "a3"].map((host) => lab.log(host)).join("")).not.toMatch(/Refuting/);

  await lab.drop(LAPTOP, "", "oifname eth0");
  await lab.stop("observe", "SIGTERM");
  expect(lab.log("observe")).toMatch(/has confirmed that laptop left.* force-leave laptop/);
}

async function readMetrics(lab: Lab): Promise<string> {
  const script = "fetch('http://127.0.0.1:9100/metrics').then((answer) => answer.text()).then(console.log)";
  return (await lab.exec(LAPTOP, process.execPath, ["-e", script])).stdout;
}
