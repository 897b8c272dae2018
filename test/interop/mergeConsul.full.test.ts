/** The mixes that need many agents or minutes: LAN names in the WAN, merged Raft, views that settle. */
import { afterAll, describe, expect, it } from "vitest";
import { diagnose } from "../../engine/diagnose/answer/diagnosis.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { Lab, lists, logOf, noteTime, outputsOf, tryCommand } from "./mergeLab.ts";
import { worded } from "../support/worded.ts";
import { lanesOf } from "../engine/diagnose/answer/lists.ts";

const isSkipped = skip("interop", findAgent("consul") !== undefined, "consul is not here");
const NAMED_MS_MAX = 2_000;
const lab = new Lab();
afterAll(() => lab.stop());

const start = (options: AgentOptions): Promise<RunningAgent> => lab.agent(startAgent("consul", options));

describe.skipIf(isSkipped)("a client that joined the WAN port of its own datacenter", () => {
  it("brings LAN names into the WAN pool too, and every log shows kind M", async () => {
    const net = `${LOOPBACK}.28`;
    const shared = { datacenter: "dc1", server: true, bootstrapExpect: 2 };
    await Promise.all([
      start({ ...shared, name: "s11", ip: `${net}.11` }),
      start({ ...shared, name: "s12", ip: `${net}.12`, join: `${net}.11` }),
    ]);
    const [s11, s12] = lab.agents.slice(-2);
    if (s11 === undefined || s12 === undefined) throw new Error("no servers");
    const c11 = await start({ datacenter: "dc1", name: "c11", ip: `${net}.21`, join: `${net}.11` });
    await lists(s12, "c11");
    await lists(s11, "s12.dc1", true);
    await c11.command("join", `${net}.11:8302`);
    await eventually("LAN names in the WAN", async () =>
      (await s11.members(true)).some(({ name }) => name === "s12"),
    );
    const outputs = await outputsOf("M-wan", [
      [c11, "members"],
      [s11, "members", "-wan"],
    ]);
    expect(diagnose([{ name: "M", text: outputs }]).findings).toMatchObject([
      { kind: "lan-wan", certainty: "likely" },
    ]);
    const logs = [logOf("M-s11", s11), logOf("M-s12", s12)];
    for (const text of logs)
      expect(diagnose([{ name: "log", text }]).findings[0]).toMatchObject({ kind: "lan-wan" });
  });

  it("does the same from a server of a servers-only datacenter, although the command fails", async () => {
    const net = `${LOOPBACK}.22`;
    const shared = { datacenter: "dc3", server: true, bootstrapExpect: 2 };
    const [s31, s32] = await Promise.all([
      start({ ...shared, name: "s31", ip: `${net}.11` }),
      start({ ...shared, name: "s32", ip: `${net}.12`, join: `${net}.11` }),
    ]);
    await lists(s31, "s32.dc3", true);
    await tryCommand(s31, "join", `${net}.12:8302`);
    await eventually("a LAN name in the WAN", async () =>
      (await s32.members(true)).some(({ name }) => name === "s31"),
    );
    const text = await outputsOf("M-servers-only", [[s32, "members", "-wan", "-detailed"]]);
    expect(diagnose([{ name: "M", text }]).findings).toMatchObject([
      { kind: "lan-wan", certainty: "certain" },
    ]);
  });
});

describe.skipIf(isSkipped)("two sites that have one datacenter name", () => {
  it("merge Raft: kind R, and no step that cuts before Raft was read", async () => {
    const site = async (name: string, net: string): Promise<Awaited<ReturnType<typeof start>>[]> => {
      const seed = `${net}.11`;
      const servers = await Promise.all(
        [0, 1, 2].map((i) =>
          start({
            datacenter: "dc1",
            server: true,
            bootstrapExpect: 3,
            name: `${name}s${i + 1}`,
            ip: `${net}.${11 + i}`,
            ...(i === 0 ? {} : { join: seed }),
          }),
        ),
      );
      const client = await start({
        datacenter: "dc1",
        name: `${name}c1`,
        ip: `${net}.20`,
        join: seed,
      });
      await lists(client, `${name}s3`);
      return [...servers, client];
    };
    const [a, b] = [await site("a", `${LOOPBACK}.23`), await site("b", `${LOOPBACK}.33`)];
    const [as1, bs1] = [a[0], b[0]];
    if (as1 === undefined || bs1 === undefined) throw new Error("no servers");
    const peers = async (agent: typeof as1): Promise<string> =>
      tryCommand(agent, "operator", "raft", "list-peers", "-stale");
    await eventually(
      "both leaders",
      async () => (await peers(as1)).includes("leader") && (await peers(bs1)).includes("leader"),
    );
    const watch = await lab.watch(`${LOOPBACK}.23.11`, 8301, "lan", { cidrs: [`${LOOPBACK}.23.0/24`] });
    // Only after we have watched the pool for a while can we tell a wave of new members from the pool's own start.
    await eventually("a settled view", () => Promise.resolve(watch.ageMs() > 21_000), 40_000);
    expect(watch.view.findings).toEqual([]);
    await as1.command("join", `${LOOPBACK}.33.11`);
    const finding = await watch.finding("raft");
    noteTime("R: from first sight to finding", watch.delayMs(finding));
    expect(watch.delayMs(finding)).toBeLessThanOrEqual(NAMED_MS_MAX);
    expect(worded(finding.firstStep)).toMatch(
      /^Copy Raft's folder .* Don't restart a server, apply firewall rules, or force-leave yet\. .* raft list-peers /,
    );

    // Listed peers prove no merge, but a server under the other side's leader does.
    const overruled = await eventually("a foreign leader", async () => {
      if (/^bs.* leader /m.test(await peers(as1))) return `${LOOPBACK}.23.11`;
      return /^as.* leader /m.test(await peers(bs1)) && `${LOOPBACK}.33.11`;
    });
    const api = await lab.watchApi(overruled, `http://${overruled}:8500`);
    expect(worded(await api.finding("raft"))).toMatchObject({
      sentence: "Two server sets are in the LAN pool of dc1. One Raft configuration names servers of both.",
    });
    const text = await outputsOf("R-merged", [
      [as1, "members", "-detailed"],
      [as1, "operator", "raft", "list-peers", "-stale"],
      [bs1, "operator", "raft", "list-peers", "-stale"],
    ]);
    expect(diagnose([{ name: "R", text }]).findings).toMatchObject([{ kind: "raft", certainty: "possible" }]);
    const lanes = lanesOf(`${LOOPBACK}.23.0/24`, `${LOOPBACK}.33.0/24`);
    const told = diagnose([{ name: "R", text }], lanes);
    expect(told.findings[0]).toMatchObject({ kind: "raft", certainty: "certain" });
    for (const agent of [...a, ...b].slice(0, 6)) {
      for (const { kind, certainty } of diagnose([{ name: "log", text: logOf(`R-${agent.name}`, agent) }])
        .findings) {
        expect(`${kind} ${certainty}`).not.toContain("certain");
      }
    }
  });
});

describe.skipIf(isSkipped)("pools in which only one side lists the other", () => {
  it("after a join from outside of the allowed ranges: kind H, certain from both ends", async () => {
    const open = await start({ datacenter: "dc1", server: true, name: "p1", ip: `${LOOPBACK}.25.1` });
    const closed = await start({
      datacenter: "dc1",
      server: true,
      name: "r1",
      ip: `${LOOPBACK}.26.1`,
      extra: { serf_lan_allowed_cidrs: [`${LOOPBACK}.26.0/24`] },
    });
    await tryCommand(open, "join", `${LOOPBACK}.26.1`);
    await lists(open, "r1");
    await eventually("gossip that is refused", () =>
      Promise.resolve(closed.log().split("is not allowed").length > 4),
    );
    const text = await outputsOf("H-cidrs", [
      [open, "members"],
      [closed, "members"],
    ]);
    const log = logOf("H-cidrs-closed", closed);
    expect(diagnose([{ name: "r1", text: log }]).findings).toMatchObject([
      { kind: "one-sided", certainty: "likely" },
    ]);
    const both = diagnose([
      { name: "outputs", text },
      { name: "r1", text: log },
    ]);
    expect(both.findings[0]).toMatchObject({ kind: "one-sided", certainty: "certain" });
    const watch = await lab.watch(`${LOOPBACK}.25.1`, 8301, "lan", {
      cidrs: [`${LOOPBACK}.25.0/24`, `${LOOPBACK}.26.0/24`],
    });
    const finding = await watch.finding("one-sided", 240_000);
    expect(worded(finding.evidence).join()).toContain("has not listed p1");
  }, 300_000);
});
