/** Only one side has allowed ranges: it does not list the other side, but the other lists it. Runbook scene H1. */
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { joinEvidence, type Evidence } from "../../engine/diagnose/evidence/evidence.ts";
import { readPaste } from "../../engine/diagnose/input/paste.ts";
import { rosterOfEvidence } from "../../engine/remediate/firewall/roster.ts";
import { findingsIn } from "../engine/diagnose/answer/lists.ts";
import { skip } from "../support/agents/agents.ts";
import { ConsulLab } from "./consulLab.ts";
import { SITES } from "./consulRaft.ts";
import { Drive } from "./drive.ts";
import { labObstacle } from "./lab.ts";

vi.setConfig({ testTimeout: 400_000 });

const obstacle = labObstacle(["consul"], ["curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");
const HOSTS = ["a1", "a2", "b1", "b2"];

describe.skipIf(isSkipped)("two sites of one datacenter name, one of which takes its own ranges only", () => {
  const consul = new ConsulLab("lks9");
  const { lab } = consul;
  /** Each site has one server that elects itself. This keeps the Rafts apart although the datacenter names are equal. */
  const start = (host: string, isRestricted: boolean): Promise<void> => {
    const range = [`10.77.${host.startsWith("a") ? 1 : 2}.0/24`];
    const allowed = isRestricted ? { serf_lan_allowed_cidrs: range, serf_wan_allowed_cidrs: range } : {};
    const extra = { retry_join: [lab.ip(`${host[0] ?? ""}1`)], retry_interval: "1s", ...allowed };
    const server = host.endsWith("1") ? { bootstrapExpect: 1 } : {};
    return consul.start(host, { datacenter: "dc1", extra, ...server });
  };
  const evidenceOf = async (host: string): Promise<Evidence> =>
    readPaste(`[${host}]$ consul members\n${(await consul.consul(host, "members")).stdout}`, host).evidence;
  let drive: Drive;

  beforeAll(async () => {
    await lab.build(HOSTS);
    await Promise.all(HOSTS.map((host) => start(host, host.startsWith("b"))));
    for (const [host, first] of [
      ["a2", "a1"],
      ["b2", "b1"],
    ] as const)
      await consul.everywhere([host], { [first]: "alive" });
    await consul.consul("a1", "join", lab.ip("b1"));
    await consul.everywhere(["a1", "a2"], Object.fromEntries(HOSTS.map((host) => [host, "alive"])));
    await consul.everywhere(["b1", "b2"], { b1: "alive", b2: "alive", a1: undefined, a2: undefined });
  });
  afterAll(() => consul.remove());

  it("are half-mixed, by both lists together and by neither alone (H1)", async () => {
    const [a, b] = await Promise.all([evidenceOf("a1"), evidenceOf("b1")]);
    const kinds = (evidence: Evidence): string[] => findingsIn(evidence, []).map(({ kind }) => kind);
    expect([kinds(a), kinds(b)]).toEqual([[], []]);
    const findings = findingsIn(joinEvidence([a, b]), []);
    expect(findings.map(({ kind }) => kind)).toEqual(["one-sided"]);
    const found = rosterOfEvidence(a, "a1");
    if (found === undefined) throw new Error("no list");
    const driven = await consul.driven(HOSTS);
    // A list alone doesn't show that ACLs hide nobody.
    const print = async (host: string): Promise<string[]> => [
      [...(await driven.print(host)), (await consul.consul(host, "info")).stdout].join("\n"),
    ];
    drive = new Drive({ ...driven, print }, found.roster, SITES, { firewallFormat: "nftables", findings });
    expect(drive.journal.case.kind).toBe("one-sided");
  });

  it("list nobody of the other once the setting is on both sides (H1)", async () => {
    await drive.run("fixListing");
    // As the step says: both settings, and one agent after the other. No force-leave is needed afterwards, since a
    // restarted agent rejects the members of the other side that it remembers.
    for (const host of ["a1", "a2"]) {
      await lab.stop(host, "SIGTERM");
      await start(host, true);
    }
    await consul.everywhere(["a1", "a2"], { a1: "alive", a2: "alive" });
    await drive.run("end");
    expect(drive.ran).toEqual([]);
    for (const host of HOSTS) {
      const alive = [...(await consul.statuses(host))].filter(([, status]) => status === "alive");
      expect(alive.map(([name]) => name).sort()).toEqual(HOSTS.filter((other) => other[0] === host[0]));
    }
  });
});
