/** Mixes that are possible with real agents: we name the kind within 2 s. A join that was refused is no mix. */
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { runObserve } from "../../engine/cli/commands/observe/observe.ts";
import { isMerge } from "../../engine/view/kinds/findingKinds.ts";
import { diagnose } from "../../engine/diagnose/answer/diagnosis.ts";
import { eventually, findAgent, skip, untilLeader } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { Lab, lists, logOf, noteTime, outputsOf, tryCommand } from "./mergeLab.ts";
import { worded } from "../support/worded.ts";
import { lanesOf } from "../engine/diagnose/answer/lists.ts";
import { everySees } from "./watching.ts";

/** From when a foreign member is first seen to the finding. */
const NAMED_MS_MAX = 2_000;
const lab = new Lab();
afterAll(() => lab.stop());

async function observeBoth(...agents: RunningAgent[]): Promise<[code: number, printed: string]> {
  const printed = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const places = agents.map(({ ip }) => `${ip}:7946`);
  const once = { plane: "lan", cidr: [], once: true, format: "text" } as const;
  const code = await runObserve(places, once, new Promise(() => undefined));
  const shown = printed.mock.calls.join("");
  printed.mockRestore();
  return [code, shown];
}

describe("two plain Serf pools that one join made one", () => {
  const isSkipped = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
  const start = (name: string, ip: string, dc: string, join?: string): Promise<RunningAgent> =>
    lab.agent(startAgent("serf", { name, ip, tags: { dc }, ...(join === undefined ? {} : { join }) }));

  it.skipIf(isSkipped)("are kind P, named at the first foreign member", async () => {
    const a1 = await start("a1", `${LOOPBACK}.1.1`, "dc1");
    const b1 = await start("b1", `${LOOPBACK}.2.1`, "dc2");
    const [a2] = await Promise.all([
      ...[2, 3, 4, 5].map((i) => start(`a${i}`, `${LOOPBACK}.1.${i}`, "dc1", `${LOOPBACK}.1.1`)),
      start("b2", `${LOOPBACK}.2.2`, "dc2", `${LOOPBACK}.2.1`),
    ]);
    if (a2 === undefined) throw new Error("no second member");
    await Promise.all([lists(a1, "a5"), lists(b1, "b2")]);
    const watch = await lab.watch(`${LOOPBACK}.1.1`, 7946, "lan", { cidrs: [`${LOOPBACK}.1.0/24`] });
    await watch.sees("a5");
    expect(watch.view.findings).toEqual([]);
    expect(await observeBoth(a1, b1)).toEqual([
      0,
      expect.stringMatching(/Members +5 alive[^]*Members +2 alive/),
    ]);
    const joinedAt = performance.now();
    await a1.command("join", `${LOOPBACK}.2.1`);
    const finding = await watch.finding("pools");
    noteTime("P: from join to finding", performance.now() - joinedAt);
    noteTime("P: from first sight to finding", watch.delayMs(finding));
    expect(finding).toMatchObject({ id: "mix/P/dc1/dc2", certainty: "certain" });
    expect(watch.delayMs(finding)).toBeLessThanOrEqual(NAMED_MS_MAX);
    await watch.sees("b1");
    await watch.sees("b2");
    expect(watch.view.edges).toMatchObject([{ plane: "lan", from: "dc1", to: "dc2", expected: false }]);
    expect(watch.events.filter(({ kind }) => kind === "mixFound")).toHaveLength(1);
    await everySees([a2, b1], 7);
    const text = await outputsOf("P-serf", [
      [a2, "members"],
      [b1, "members", "-format=json"],
    ]);
    expect(diagnose([{ name: "P-serf", text }]).findings).toMatchObject([
      { kind: "pools", certainty: "likely" },
    ]);
    logOf("P-serf-a1", a1);
    await lists(b1, "a1");
    expect(await observeBoth(a1, b1)).toEqual([
      3,
      expect.stringMatching(/^Merged pools \(certain\): .* are one pool/m),
    ]);
  });
});

describe("Consul datacenters", () => {
  const isSkipped = skip("interop", findAgent("consul") !== undefined, "consul is not here");
  let s1: RunningAgent;
  let c1: RunningAgent;
  let s21: RunningAgent;

  beforeAll(async () => {
    if (isSkipped) return;
    [s1, s21] = await Promise.all([
      lab.agent(
        startAgent("consul", { name: "s1", ip: `${LOOPBACK}.11.1`, datacenter: "dc1", server: true }),
      ),
      lab.agent(
        startAgent("consul", { name: "s21", ip: `${LOOPBACK}.12.1`, datacenter: "dc2", server: true }),
      ),
    ]);
    c1 = await lab.agent(
      startAgent("consul", {
        name: "c1",
        ip: `${LOOPBACK}.11.2`,
        datacenter: "dc1",
        join: `${LOOPBACK}.11.1`,
      }),
    );
    await lists(s1, "c1");
    for (const { ip } of [s1, s21]) await untilLeader(`http://${ip}:8500`);
  });

  it.skipIf(isSkipped)("stay apart after joins that were refused, and both logs say so", async () => {
    const watch = await lab.watch(`${LOOPBACK}.11.1`, 8301, "lan");
    const said = await tryCommand(s1, "join", `${LOOPBACK}.12.1`);
    await tryCommand(c1, "join", `${LOOPBACK}.12.1`);
    expect(said).toContain("wrong datacenter");
    await eventually("the refusal in the log", () =>
      Promise.resolve(s21.log().includes("Failed push/pull merge")),
    );
    const here = diagnose([{ name: "s1", text: logOf("refused-here", s1) }]);
    const there = diagnose([{ name: "s21", text: logOf("refused-there", s21) }]);
    expect([...here.findings, ...there.findings].filter(isMerge)).toEqual([]);
    expect(worded(here.notes.map(({ sentence }) => sentence)).join()).toContain("the datacenters differ");
    expect(worded(there.notes.map(({ sentence }) => sentence)).join()).toContain("the datacenters differ");
    const text = await outputsOf("refused", [
      [s1, "members"],
      [s21, "members"],
    ]);
    expect(diagnose([{ name: "refused", text: `${text}${said}` }]).findings.filter(isMerge)).toEqual([]);
    expect(watch.view).toMatchObject({ findings: [], edges: [] });
  });

  it.skipIf(isSkipped)("show a federation as an expected edge, never as a certain mix", async () => {
    const watch = await lab.watch(`${LOOPBACK}.11.1`, 8302, "wan");
    await s1.command("join", "-wan", `${LOOPBACK}.12.1`);
    const edge = await eventually("the edge", () => Promise.resolve(watch.view.edges[0]));
    expect(edge).toMatchObject({ plane: "wan", from: "dc1", to: "dc2", expected: true });
    expect(watch.view.findings.filter(({ certainty }) => certainty !== "possible")).toEqual([]);
    await lists(s21, "s1.dc1", true);
    const text = await outputsOf("W", [
      [s1, "members", "-wan", "-detailed"],
      [s21, "members", "-wan"],
      [s1, "members"],
    ]);
    expect(diagnose([{ name: "W", text }]).findings).toEqual([]);
    const lanes = lanesOf("dc1", "dc2");
    expect(diagnose([{ name: "W", text }], lanes).findings).toMatchObject([
      { kind: "federation", certainty: "certain" },
    ]);
  });

  it.skipIf(isSkipped)("hold a plain Serf agent as kind B", async () => {
    const watch = await lab.watch(`${LOOPBACK}.11.1`, 8301, "lan");
    const plain = await lab.agent(startAgent("serf", { name: "plain", ip: `${LOOPBACK}.13.1` }));
    await plain.command("join", `${LOOPBACK}.11.1:8301`);
    const finding = await watch.finding("bridge");
    noteTime("B: from first sight to finding", watch.delayMs(finding));
    expect(finding).toMatchObject({ kind: "bridge", certainty: "certain" });
    expect(watch.delayMs(finding)).toBeLessThanOrEqual(NAMED_MS_MAX);
    await tryCommand(plain, "join", `${LOOPBACK}.12.1:8301`);
    const text = await outputsOf("B", [
      [plain, "members"],
      [s1, "members"],
      [s21, "members"],
      [s1, "operator", "raft", "list-peers"],
    ]);
    const [first, ...others] = diagnose([{ name: "B", text }]).findings;
    expect(first).toMatchObject({ kind: "bridge", certainty: "certain" });
    expect(others.filter(({ kind }) => kind !== "bridge")).toEqual([]);
  });

  it.skipIf(isSkipped)(
    "of one name, each with a server that elected itself, are two server sets",
    async () => {
      const watch = await lab.watch(`${LOOPBACK}.11.1`, 8301, "lan");
      const t1 = await lab.agent(
        startAgent("consul", { name: "t1", ip: `${LOOPBACK}.14.1`, datacenter: "dc1", server: true }),
      );
      await lab.agent(
        startAgent("consul", {
          name: "c2",
          ip: `${LOOPBACK}.14.2`,
          datacenter: "dc1",
          join: `${LOOPBACK}.14.1`,
        }),
      );
      await lists(t1, "c2");
      await untilLeader(t1.http);
      await s1.command("join", `${LOOPBACK}.14.1`);
      const finding = await watch.finding("raft");
      noteTime("R: from first sight to finding", watch.delayMs(finding));
      const evidence = worded(finding.evidence).join();
      // The tags alone prove nothing. The pool's clock does, and either may be seen first.
      expect(finding.certainty === "certain").toBe(evidence.includes("joined another pool first"));
      expect(evidence).toContain("may be merged too");
      expect(worded(finding.firstStep)).toMatch(/^Copy Raft's folder/);
      expect(worded(finding.firstStep)).not.toMatch(/(?<!Don't [^.]*)apply firewall rules/);
      expect(watch.delayMs(finding)).toBeLessThanOrEqual(NAMED_MS_MAX);
      await lists(s1, "c2");
      const members = await outputsOf("R-bootstrap-members", [[s1, "members", "-detailed"]]);
      const raft = await outputsOf("R-bootstrap-raft", [
        [s1, "operator", "raft", "list-peers", "-stale"],
        [t1, "operator", "raft", "list-peers", "-stale"],
      ]);
      expect(diagnose([{ name: "members", text: members }]).findings).toMatchObject([
        { kind: "raft" },
        { kind: "bridge" },
      ]);
      const both = diagnose([
        { name: "members", text: members },
        { name: "raft", text: raft },
      ]);
      expect(both.findings.map(({ kind, certainty }) => `${kind} ${certainty}`).sort()).toEqual([
        "bridge certain",
        "pools certain",
      ]);
      logOf("R-bootstrap-s1", s1);
    },
  );
});
