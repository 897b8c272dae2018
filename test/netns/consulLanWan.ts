/** LAN and WAN of one datacenter, mingled by a client's join to the WAN port of a server, and the stop that cleans it. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { rosterOfEvidence, type Roster } from "../../engine/remediate/firewall/roster.ts";
import { readPaste } from "../../engine/diagnose/input/paste.ts";
import { buildPolicy, CAREFUL } from "../../engine/remediate/firewall/buildPolicy.ts";
import { clusterSides, splitMembers } from "../../engine/diagnose/census/sides.ts";
import { LEAVE_DEFAULTS, planForceLeave } from "../../engine/remediate/forceLeave/leavePlan.ts";
import type { StepId } from "../../engine/remediate/runbook/state/journal.ts";
import { findingsIn } from "../engine/diagnose/answer/lists.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { ConsulLab } from "./consulLab.ts";
import { Drive } from "./drive.ts";
import { labObstacle } from "./lab.ts";
import { worded } from "../support/worded.ts";

const obstacle = labObstacle(["consul"], ["curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");
const SERVERS = ["a1", "a2", "a3"];
const HOSTS = [...SERVERS, "a4"];

/** Drives the runbook until the step `until` is open; `end` also watches for two minutes. */
export function describeLanWanMerge(prefix: string, until: StepId | "end"): void {
  describe.skipIf(isSkipped)("LAN and WAN of one datacenter, mingled by a join to the WAN port", () => {
    const consul = new ConsulLab(prefix);
    const { lab } = consul;
    const list = async (host: string, ...flags: string[]): Promise<string> =>
      (await consul.consul(host, "members", ...flags)).stdout;
    const fleetOf = async (host: string, ...flags: string[]): Promise<Roster> => {
      const text = await list(host, ...flags);
      const found = rosterOfEvidence(readPaste(text, host).evidence, host);
      if (found === undefined) throw new Error(`no list in: ${text}`);
      return found.roster;
    };
    const voters = async (host: string): Promise<string[]> => {
      const { stdout } = await consul.consul(host, "operator", "raft", "list-peers", "-stale");
      return [...stdout.matchAll(/^(\S+) .*\strue\s/gm)].map(([, name = ""]) => name).sort();
    };

    beforeAll(async () => {
      await lab.build(HOSTS);
      const extra = { retry_join: SERVERS.map((host) => `${lab.ip(host)}:8301`), retry_interval: "1s" };
      await Promise.all([
        ...SERVERS.map((host) => consul.start(host, { datacenter: "dc1", bootstrapExpect: 3, extra })),
        consul.start("a4", { datacenter: "dc1", extra }),
      ]);
      await eventually("three voters", async () => (await voters("a1")).length === 3);
      await consul.everywhere(["a4"], { a1: "alive", a2: "alive", a3: "alive" });
      await consul.consul("a4", "join", `${lab.ip("a1")}:8302`);
      await consul.everywhere(["a4"], { a1: "alive", "a1.dc1": "alive" });
      await consul.everywhere(["a1"], { a1: "alive", "a1.dc1": "alive" }, ["-wan"]);
    });

    afterAll(() => consul.remove());

    it("is recognised from one list as kind M", async () => {
      const mixes = findingsIn(readPaste(await list("a4"), "a4").evidence, []);
      expect(mixes.map(({ kind }) => kind)).toEqual(["lan-wan"]);
    });

    it.each([
      { host: "a4", pool: "LAN", flags: [] },
      { host: "a1", pool: "WAN", flags: ["-wan"] },
    ])(
      "is refused a cut and every force-leave, from the $pool list too, with the way that is safe",
      async ({ host, flags }) => {
        const roster = await fleetOf(host, ...flags);
        const policy = buildPolicy(roster, clusterSides(["dc1"], ["dc2"]), CAREFUL);
        expect(policy).toMatchObject({ ok: false, error: { kind: "lanWanMerge" } });
        expect(worded(policy.ok ? "" : policy.error.advice)).toContain("Stop all agents of the datacenter");
        const split = { ...splitMembers(roster.members, clusterSides(["dc2"], ["dc1"])), apart: [] };
        const plan = planForceLeave(roster, split, { a: "dc2", b: "dc1" }, LEAVE_DEFAULTS);
        expect(plan.sets.flatMap(({ targets }) => targets)).toEqual([]);
      },
    );

    it("is clean after the stop that the runbook asks for, with its three voters (M1)", async () => {
      const drive = new Drive(
        await consul.driven(HOSTS),
        await fleetOf("a4"),
        clusterSides(["dc1"], ["dc2"]),
        {
          firewallFormat: "nftables",
          findings: [],
        },
      );
      expect(drive.journal.case.kind).toBe("lan-wan");
      await drive.run(until);
      expect(drive.ran, drive.record()).toEqual([
        "freeze: saveSnapshots",
        "stopAll: stopAll",
        "clean: clean",
        "startServers: startServers",
        "startClients: startClients",
      ]);
      for (const host of SERVERS) {
        expect(await voters(host)).toEqual(SERVERS);
        expect([...(await consul.statuses(host, "-wan")).keys()].sort()).toEqual(
          SERVERS.map((server) => `${server}.dc1`),
        );
      }
      for (const host of HOSTS) expect([...(await consul.statuses(host)).keys()].sort()).toEqual(HOSTS);
    }, 400_000);
  });
}
