import { describe, expect, it } from "vitest";
import { signalFindings } from "../../../../engine/diagnose/examine/signalFindings.ts";
import {
  THIS_MACHINE,
  type PoolSignals,
  type Probe,
  type Signal,
} from "../../../../engine/diagnose/evidence/signals.ts";
import { DETECTORS } from "../../../../engine/diagnose/examine/allDetectors.ts";
import { NO_FACTS } from "../../../../engine/protocol/products/agentFacts.ts";

const NAMES = ["a", "b", "c", "d", "e", "f"];
const OUTCOMES = { "+": "answered", "-": "silent", "~": "late", x: "refused" } as const;
const TRANSPORTS = { u: "udp", t: "tcp", p: "paddedUdp" } as const;

/** `u+ t-` is an answered ping over UDP, then a silent one over TCP; `p` is a padded ping. */
function probes(to: string, script: string, from = THIS_MACHINE): Probe[] {
  return script.split(" ").map(([over, outcome]) => ({
    kind: "probe",
    from,
    to,
    over: TRANSPORTS[over as keyof typeof TRANSPORTS],
    outcome: OUTCOMES[outcome as keyof typeof OUTCOMES],
  }));
}

function list(reporter: string, alive: string, failed = ""): Signal {
  return { kind: "list", reporter, alive: alive.split(""), failed: failed.split("") };
}

/** The ids of the findings. Members that the signals don't probe from here answer everything. */
function causes(...signals: (Signal | Signal[])[]): string[] {
  const given = signals.flat();
  const healthy = NAMES.filter(
    (name) => !given.some((each) => each.kind === "probe" && each.from === THIS_MACHINE && each.to === name),
  );
  const pool: PoolSignals = {
    kind: "serf",
    plane: "lan",
    members: NAMES.map((name, at) => ({
      name,
      ip: `10.1.0.${at + 1}`,
      port: 7946,
      state: "alive",
      agent: NO_FACTS,
      known: "tags",
    })),
    signals: [...healthy.flatMap((name) => probes(name, "u+ t+ p+ u+")), ...given],
  };

  const idsBy = (order: typeof DETECTORS): string[] =>
    [...signalFindings(order, pool).values()].flatMap((found) => found.map(({ id }) => id)).sort();
  expect(idsBy(DETECTORS.toReversed()), "with the detectors in reverse").toEqual(idsBy(DETECTORS));
  return idsBy(DETECTORS);
}

const NO_UDP = "u- u- u- t+ u- u- u-";

describe("the detectors of a pool's signals", () => {
  it.each([
    ["u+ u- u- u- u- u- u+ u+ u+ u+ u+ u- u- u- u- u-", []],
    ["u- u- u- u+ u- u+ u- u- u+ u- u+ u- u+ u- u+ u-", ["packetLoss:c"]],
  ])("tells a second crash from packet loss in %s", (script, found) => {
    const outage = (["failed", "returned"] as const).map((kind) => ({ kind, member: "c" }));
    expect(causes([...outage, ...probes("c", script)])).toEqual(found);
  });

  it.each([
    ["udpBlocked:c", NO_UDP],
    ["tcpBlocked:c", "t- u+ u+ t-"],
    ["largePacketsDropped:c", "p- p- u+ p- p-"],
    ["packetLoss:c", "u- u+ u- u- u+ u- u+ u- u- u+ u- u+ u-"],
    ["slowMember:c", "u~ u+ u~ u~ u+ u~ u+ u~ u~ u+ u~"],
  ])("finds %s in %s", (id, script) => {
    expect(causes(probes("c", script))).toEqual([id]);
  });

  it.each([
    ["restarts", "u+ u- u- tx u- u- u- u- u- t+ u+ u+"],
    ["stops", "u+ u- t+ u- u- u- u- u- tx u- tx"],
    ["loses a ping now and then", "u+ u- u+ u+ u+ u+ u- u+ u+ u+ u+ u+ u-"],
    ["pauses once", "u+ u~ u~ u~ u~ u+ u+"],
    ["has recovered", `${NO_UDP} u+`],
  ])("finds nothing about a member that %s", (_, script) => {
    expect(causes(probes("c", script))).toEqual([]);
  });

  it("blames no member if none answers over UDP, as soon as the pool as a whole shows it", () => {
    expect(causes(NAMES.flatMap((name) => probes(name, NO_UDP)))).toEqual(["udpBlocked:"]);
    expect(causes(NAMES.flatMap((name) => probes(name, "u- t+")))).toEqual(["udpBlocked:"]);
  });

  it("makes one finding of several members without UDP", () => {
    expect(causes(probes("c", NO_UDP), probes("d", NO_UDP), probes("a", "u+"))).toEqual(["udpBlocked:c,d"]);
  });

  it("blames the key, and not the address, if a member that the pool doubts refuses it", () => {
    const refused: Signal = { kind: "keyRefused", member: "c" };
    const unreached = [
      ...probes("c", "u-"),
      { kind: "returned", member: "c" },
      ...probes("c", "u- u- u-"),
      { kind: "failed", member: "c" },
    ] as const;
    expect(causes([...unreached]), "before TCP was tried").toEqual([]);
    expect(causes([...unreached], probes("c", "t-"))).toEqual(["unreachableAddress:c"]);
    expect(causes([...unreached], probes("c", "t-"), refused)).toEqual(["missingKey:c"]);
    expect(causes([...unreached], refused)).toEqual(["missingKey:c"]);
    expect(causes(refused)).toEqual([]);
  });

  it("blames the network if every answer is slow, and the member if some are fast", () => {
    const taking = (to: string, ...times: number[]): Probe[] =>
      times.flatMap((rttMs) => probes(to, rttMs > 500 ? "u~" : "u+").map((probe) => ({ ...probe, rttMs })));
    const slow = [700, 400, 800, 650, 320, 550, 480, 760, 610, 300, 720];
    expect(causes(taking("a", 1), taking("c", ...slow))).toEqual(["highLatency:c"]);
    expect(causes(taking("c", ...slow.map((rttMs) => (rttMs > 500 ? rttMs : 1))))).toEqual(["slowMember:c"]);
    expect(causes(NAMES.flatMap((name) => taking(name, 700, 400)))).toEqual(["thisMachine:"]);
  });

  it("tells a crash loop by refused connections, or by new names at one address", () => {
    expect(causes(probes("c", "tx u- u+ u- tx u+ tx"))).toEqual(["crashLoop:c"]);
    const starts = (everyMs: number): Signal[] =>
      ["w", "x", "y", "z"].map((name, at) => ({
        kind: "started",
        name,
        address: "10.1.0.9:9094",
        atMs: at * everyMs,
      }));
    expect(causes(starts(20_000))).toEqual(["crashLoop:10.1.0.9:9094"]);
    expect(causes(starts(150_000))).toEqual([]);
  });

  it("sees no crash loop in a member that kept pausing, and then died", () => {
    const pauses = [1, 2, 3].map((at): Signal => ({ kind: "returned", member: "c", atMs: -at }));
    const death = probes("c", "u+ tx tx").map((probe) => ({ ...probe, atMs: 0 }));
    expect(causes(pauses, death)).not.toContain("crashLoop:c");
    expect(causes(pauses, death, { kind: "returned", member: "c", atMs: 1 })).toContain("crashLoop:c");
  });

  it("hides a symptom only for the member whose cause is known", () => {
    const flaps = (member: string): Signal[] => [1, 2, 3].map(() => ({ kind: "returned", member }));
    expect(causes(flaps("c"), flaps("e"))).toEqual(["flapping:c", "flapping:e"]);
    expect(causes(flaps("c"), flaps("e"), probes("c", "tx u+"))).toEqual(["crashLoop:c", "flapping:e"]);
  });

  it("blames this machine for a member that others reach", () => {
    expect(causes(probes("c", NO_UDP), probes("c", "u+", "a"))).toEqual(["thisMachine:"]);
  });

  it("blames this machine for a silent member only after a later list shows no doubts", () => {
    const silence = probes("c", "u- u- u- u- u- t- u- u- u- u- u- t-");
    expect(causes(silence)).toEqual([]);
    expect(causes(silence, probes("a", "t+"))).toEqual(["thisMachine:"]);
  });

  it("names the member that accuses all others, and none of them", () => {
    const warnings = ["a", "b", "d", "e"].map((to): Signal => ({ kind: "tcpOnly", from: "c", to }));
    expect(causes(warnings, warnings, warnings)).toEqual(["udpBlocked:c"]);
  });

  it("finds a link whose ends reach other members", () => {
    const open = [...probes("c", "u+", "a"), ...probes("e", "u+", "a")];
    expect(causes(open, probes("e", "u- u-", "c"), probes("c", "u-", "e"))).toEqual(["linkCut:c,e"]);
  });

  it("blames no member for a split, unless it is alone or has another key", () => {
    const lists = [list("a", "abdef", "c"), list("c", "c", "abdef")];
    const keys = NAMES.map((member): Signal => ({ kind: "primaryKey", member, key: Number(member === "c") }));
    expect(causes(list("a", "abde", "cf"), list("c", "cf", "abde"))).toEqual(["split:"]);
    expect(causes(lists)).toEqual(["cutOff:c"]);
    expect(causes(lists, keys)).toEqual(["missingKey:c"]);
    expect(causes(keys)).toEqual([]);
  });

  it("reports separate pools only if they should be one", () => {
    const lists = [list("a", "abc"), list("d", "def")];
    expect(causes(lists)).toEqual([]);
    expect(causes(lists, { kind: "onePool" })).toEqual(["notJoined:"]);
  });

  it("finds a member that comes back although its address never answers", () => {
    const [returned, failed] = [
      { kind: "returned", member: "c" },
      { kind: "failed", member: "c" },
    ] as const;
    expect(causes(returned, probes("c", "u- u- t-"), failed), "it may have died since").toEqual([]);
    expect(causes(probes("c", "u-"), returned, probes("c", "u- u- t-"), failed)).toEqual([
      "unreachableAddress:c",
    ]);
    expect(causes(probes("c", "u-"), returned, probes("c", "u+ u- u- t-"), failed)).toEqual([]);
  });
});
