/** A bridge between Consul pools on real agents: runbook scene B1. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parseCidr } from "../../engine/base/address.ts";
import { textOf } from "../../engine/base/message.ts";
import { firewallFormatOf } from "../../engine/remediate/firewall/formats/index.ts";
import { readPaste } from "../../engine/diagnose/input/paste.ts";
import { rosterOfEvidence, type Roster } from "../../engine/remediate/firewall/roster.ts";
import { buildPolicy, CAREFUL } from "../../engine/remediate/firewall/buildPolicy.ts";
import {
  assign,
  clusterSides,
  sideOfMembers,
  splitMembers,
  type SidesRule,
} from "../../engine/diagnose/census/sides.ts";
import { LEAVE_DEFAULTS, planForceLeave } from "../../engine/remediate/forceLeave/leavePlan.ts";
import { forceLeaveScript } from "../../engine/remediate/forceLeave/forceLeaveScript.ts";
import { isConsulFrom, skip } from "../support/agents/agents.ts";
import { startAgent } from "../support/agents/start.ts";
import { ConsulLab } from "./consulLab.ts";
import { complaints } from "./generated.ts";
import { labObstacle } from "./lab.ts";

const obstacle = labObstacle(["serf", "consul"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

async function fleetSeenBy(consul: ConsulLab, host: string, ...flags: string[]): Promise<Roster> {
  const text = (await consul.consul(host, "members", ...flags)).stdout;
  const found = rosterOfEvidence(readPaste(text, host).evidence, host);
  if (found === undefined) throw new Error(`no list in: ${text}`);
  return found.roster;
}

describe.skipIf(isSkipped)("a plain Serf agent of dc2's network that got into dc1's LAN pool", () => {
  const consul = new ConsulLab("lkf7");
  const { lab } = consul;
  const cut = ["a1", "a2", "b2"];
  const subnet = parseCidr("10.77.2.0/24");
  const sides: SidesRule = {
    ...clusterSides(["dc1"], ["the others"]),
    b: { ...sideOfMembers("the others", []), clusters: ["dc2"], ranges: subnet.ok ? [subnet.value] : [] },
  };

  beforeAll(async () => {
    await lab.build(["a1", "a2", "b1", "b2"]);
    await Promise.all([
      consul.start("a1", { datacenter: "dc1", bootstrapExpect: 1 }),
      consul.start("a2", { datacenter: "dc1" }),
      consul.start("b1", { datacenter: "dc2", bootstrapExpect: 1 }),
    ]);
    await consul.consul("a2", "join", lab.ip("a1"));
    await consul.consul("b1", "join", "-wan", lab.ip("a1"));
    await startAgent("serf", { ...lab.place("b2"), join: `${lab.ip("a1")}:8301` });
    await consul.everywhere(["a1", "a2"], { a1: "alive", a2: "alive", b2: "alive" });
    await consul.everywhere(["a1", "b1"], { "a1.dc1": "alive", "b1.dc2": "alive" }, ["-wan"]);
  });

  afterAll(() => lab.remove());

  it("has no side until somebody says which", async () => {
    const roster = await fleetSeenBy(consul, "a1");
    const refused = buildPolicy(roster, clusterSides(["dc1"], ["dc2"]), CAREFUL);
    expect(refused.ok ? [] : refused.error.members.map(({ name }) => name)).toEqual(["b2"]);
    expect(
      buildPolicy(
        roster,
        assign(clusterSides(["dc1"], ["dc2"]), [roster.members.findIndex(({ name }) => name === "b2")], "b"),
        CAREFUL,
      ).ok,
    ).toBe(true);
  });

  it("is cut off, while the WAN edge between the servers of dc1 and dc2 stays", async () => {
    const policy = buildPolicy(await fleetSeenBy(consul, "a1"), sides, CAREFUL);
    if (!policy.ok) throw new Error(textOf(policy.error.message));
    const [rules] = firewallFormatOf("nftables")?.render(policy.value) ?? [];
    const outcomes = await Promise.all(
      cut.map((host) =>
        lab.exec(host, "sh", [
          lab.write(host, "rules.sh", rules?.text ?? ""),
          "apply",
          "--confirm-within",
          "0",
        ]),
      ),
    );
    expect(complaints(outcomes)).toEqual([]);
    await consul.everywhere(["a1", "a2"], { a1: "alive", a2: "alive", b2: "failed" });
    await consul.everywhere(["a1", "b1"], { "a1.dc1": "alive", "b1.dc2": "alive" }, ["-wan"], 1_000);
  });

  it("gets no force-leave commands for the WAN pool, whose servers are alive, or too old for it (W1)", async () => {
    const roster = await fleetSeenBy(consul, "a1", "-wan");
    const split = splitMembers(roster.members, clusterSides(["dc1"], ["dc2"]));
    const plan = planForceLeave(roster, split, { a: "dc1", b: "dc2" }, LEAVE_DEFAULTS);
    expect(plan.plane).toBe("wan");
    const reason: unknown = expect.stringMatching(
      isConsulFrom(1, 11) ? /alive/ : /^a1\.dc1 \([\d.]+\) does not know force-leave -wan$/,
    );
    expect(
      plan.sets.map(({ targets, refused }) => [targets.length, textOf(refused[0]?.reason ?? "")]),
    ).toEqual([
      [0, reason],
      [0, reason],
    ]);
  });

  it("is forced out by the commands in Consul's words", async () => {
    const roster = await fleetSeenBy(consul, "a1");
    const plan = planForceLeave(
      roster,
      splitMembers(roster.members, sides),
      { a: "dc1", b: "the others" },
      LEAVE_DEFAULTS,
    );
    const [set] = plan.sets;
    const script = lab.write("a1", "leave.sh", forceLeaveScript(plan, set, "cli"));
    // Everybody has seen it fail, which the script would otherwise give time for.
    const env = { PATH: consul.path, LANEKEEPER_SETTLE: "0" };
    expect(complaints([await lab.exec("a1", "sh", [script], env)])).toEqual([]);
    await consul.everywhere(["a1", "a2"], { a1: "alive", a2: "alive", b2: "left" });
    await consul.everywhere(["a1", "b1"], { "a1.dc1": "alive", "b1.dc2": "alive" }, ["-wan"], 1_000);
  });
});
