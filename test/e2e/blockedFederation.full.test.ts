/** Staging, also called dc1, has merged with production's dc1 and dc2. Somebody blocks it with rules of their own. */
import { setTimeout as pause } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { falseFailures, OUTAGE } from "../netns/blockedByHand.ts";
import { Lab, labObstacle } from "../netns/lab.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { startAgent } from "../support/agents/start.ts";
import { Operator } from "../support/vscode/operator.ts";
import { expectHeadline } from "../support/vscode/overview.ts";
import { Samples } from "../support/vscode/samples.ts";
import { canBoot } from "../support/vscode/workbench.ts";

const obstacle = labObstacle(["consul"], ["nft"]);
const isSkipped =
  skip("netns", obstacle === undefined, obstacle ?? "") ||
  skip("vscode", canBoot(), "chromium is not installed");

/** The agents' names by host. */
const PRODUCTION = { a1: "prod-s1", a2: "prod-c1", a3: "prod-c2", a4: "prod-s2" };
const STAGING = { a5: "stage-s1", a6: "stage-c1", a7: "stage-c2" };
const SIDES = [PRODUCTION, STAGING];
/** The WAN pool needs more than a minute to give up a server. */
const WAN_MS = 120_000;

async function startApart(lab: Lab): Promise<void> {
  await lab.build(SIDES.flatMap((side) => Object.keys(side)));
  for (const side of SIDES) {
    const first = lab.ip(Object.keys(side)[0] ?? "");
    for (const [host, name] of Object.entries(side)) {
      const role = name.includes("-s") ? { server: true, bootstrapExpect: 1 } : { join: [first] };
      const place = host === "a4" ? { datacenter: "dc2", joinWan: [first] } : { datacenter: "dc1" };
      await startAgent("consul", { ...lab.place(host), name, hasDefaults: true, ...role, ...place });
    }
  }
}

it.skipIf(isSkipped)(
  "a federated Consul parts from staging without an outage",
  { timeout: 600_000 },
  async () => {
    const lab = new Lab("lkh-consul");
    onTestFinished(() => lab.remove());
    await startApart(lab);
    const driven = { lab, hosts: [], print: () => Promise.resolve([]), member: String, env: () => ({}) };
    const operator = await Operator.open(driven, "lkh-consul");
    onTestFinished(() => operator.close());
    const { workbench } = operator;

    await operator.observe(`${lab.ip("a1")}:8301`);
    await pause(30_000);
    const join = ["-sfXPUT", `http://127.0.0.1:8500/v1/agent/join/${lab.ip("a1")}`];
    await eventually("the join", async () => (await lab.exec("a5", "curl", join)).code === 0);
    await expectHeadline(workbench, "lkh-consul-merged", /have (probably )?merged/);
    await eventually("one WAN pool", () => Promise.resolve(lab.log("prod-s2").includes("stage-s1.dc1")));
    await pause(10_000);

    const samples = new Samples(workbench);
    for (const [side, other] of [SIDES, [STAGING, PRODUCTION]])
      for (const host of Object.keys(side ?? {})) {
        const from = Object.keys(other ?? {}).map((each) => lab.ip(each));
        await lab.drop(host, `ip saddr { ${from.join()} } meta l4proto { tcp, udp } th dport { 8300-8302 }`);
        await pause(3_000);
      }
    await pause(WAN_MS);
    await expectHeadline(workbench, "lkh-consul-apart", /were merged/);

    const texts = await samples.stop();
    const neverFailed = SIDES.flatMap((side) => {
      const names = Object.values(side);
      return names.filter((name) => !names.some((each) => lab.log(each).includes(`MemberFailed: ${name}`)));
    });
    const names = SIDES.flatMap((side) => Object.values(side));
    expect(samples.count).toBeGreaterThan(60);
    expect(
      texts.filter((text) => OUTAGE.test(text) || /unreachable|out of reach|broken|quorum/i.test(text)),
    ).toEqual([]);
    expect(falseFailures(texts, names, neverFailed)).toEqual([]);
  },
);
