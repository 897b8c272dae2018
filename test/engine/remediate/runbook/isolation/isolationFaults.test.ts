/** Plays each of the nine broken cuts in a simple network, and checks what a verification says about it. */
import { describe, expect, it } from "vitest";
import type { Split } from "../../../../../engine/diagnose/census/sides.ts";
import {
  ISOLATION_FAULTS,
  isolationFaults,
  type IsolationFaultId,
  type ListsSay,
  type SideSays,
} from "../../../../../engine/remediate/runbook/isolation/isolationFaults.ts";
import { planIsolation, runIsolation } from "../../../../../engine/remediate/runbook/isolation/isolation.ts";
import type { MemberProbe, ProbeAnswer } from "../../../../../engine/view/requests/poolProtocol.ts";
import { member } from "../../firewall/rosters.ts";

type IpOf = (side: string, number: number) => string;
const v4: IpOf = (side, number) => `10.77.${side === "a" ? 1 : 2}.${number}`;
const v6: IpOf = (side, number) => `fd77:${side === "a" ? 1 : 2}::${number}`;

function sides(ipOf: IpOf): Split {
  const side = (key: string) =>
    [1, 2, 3, 4].map((number) =>
      member({ id: number + (key === "a" ? 0 : 10), name: `${key}${number}`, ip: ipOf(key, number) }),
    );
  return { a: side("a"), b: side("b"), apart: [], unassigned: [], contested: [] };
}

/** The standing of each of the nine cuts if `passes` decides which UDP packets pass. A ping needs both directions. */
async function standings(
  passes: (from: string, to: string) => boolean,
  { lists, ipOf = v4 }: { lists?: ListsSay; ipOf?: IpOf } = {},
): Promise<Record<IsolationFaultId, string>> {
  const isOpen = (from: string, to: string): boolean => from[0] === to[0] || passes(from, to);
  const ask = (probe: MemberProbe): Promise<ProbeAnswer> => {
    const helper = probe.kind === "pingFrom" ? probe.helper : "";
    const isReached = isOpen(helper, probe.member) && isOpen(probe.member, helper);
    return Promise.resolve(isReached ? { kind: "reached", rttMs: 1 } : { kind: "notReached" });
  };
  const results = await runIsolation(planIsolation(sides(ipOf)), {
    ask,
    isCancelled: () => false,
    onRound: () => undefined,
  });
  const cuts = isolationFaults(results, lists);
  expect(cuts.map(({ id }) => id)).toEqual(ISOLATION_FAULTS);
  return Object.fromEntries(cuts.map(({ id, standing }) => [id, standing])) as Record<
    IsolationFaultId,
    string
  >;
}

const says = (a: SideSays, b = a): ListsSay => ({ a, b });

/** Only the hosts of `side` drop what comes from the other side. */
const dropsOn =
  (side: string) =>
  (_: string, to: string): boolean =>
    to[0] !== side;

describe("a cut that looks right and does not hold", () => {
  it("one member forgotten: it is shown, and nothing else is", async () => {
    const found = await standings((from, to) => [from, to].includes("a4"));
    expect(found.forgottenMember).toBe("shown");
    expect(Object.values(found).filter((standing) => standing === "shown")).toHaveLength(1);
  });

  it("IPv4 rules on an IPv6 pool: possible where all is IPv6 or the open pairs are, excluded without", async () => {
    expect((await standings(() => true, { ipOf: v6 })).ipv4Only).toBe("possible");
    const mixed: IpOf = (side, number) => (number > 2 ? v6 : v4)(side, number);
    const isV6 = (name: string): boolean => Number(name[1]) > 2;
    const found = await standings((from, to) => isV6(from) && isV6(to), { ipOf: mixed });
    // Members that were asked only over IPv6 could also be forgotten ones.
    expect([found.ipv4Only, found.forgottenMember]).toEqual(["possible", "possible"]);
    expect((await standings(() => true)).ipv4Only).toBe("excluded");
  });

  it("IPv4 rules where only some advertise IPv6: not excluded by silence between members that do not", async () => {
    const mixed: IpOf = (side, number) => (number > 3 ? v6 : v4)(side, number);
    const isBlocked = (): boolean => false;
    const split = sides(mixed);
    const results = planIsolation(split).rounds.map((round) => ({
      round,
      verdict: [round.helper, round.target].some(({ ip }) => ip.includes(":"))
        ? ({ kind: "unknown", reason: "gave no answer" } as const)
        : ({ kind: "blocked" } as const),
    }));
    const of = (lists?: ListsSay) =>
      isolationFaults(results, lists).find(({ id }) => id === "ipv4Only")?.standing;
    expect([of(), of(says("heard")), of(says("failed"))]).toEqual(["unknown", "possible", "excluded"]);
    expect((await standings(isBlocked, { ipOf: v6 })).ipv4Only).toBe("excluded");
  });

  it.each<IsolationFaultId>(["tcpOnly", "statefulAccept", "translated"])(
    "%s: possible when every ping passes, and never excluded then",
    async (id) => {
      expect((await standings(() => true))[id]).toBe("possible");
    },
  );

  it.each<IsolationFaultId>(["udpOnly", "output"])(
    "%s: unknown by pings alone, possible when members are still heard, excluded once all are failed",
    async (id) => {
      const nothing = (): boolean => false;
      expect((await standings(nothing))[id]).toBe("unknown");
      expect((await standings(nothing, { lists: says("heard") }))[id]).toBe("possible");
      expect((await standings(nothing, { lists: says("failed") }))[id]).toBe("excluded");
    },
  );

  it.each<[IsolationFaultId, string]>([
    ["portsOnOneSide", "a"],
    ["portsOnOneSide", "b"],
    ["subnetOnOneSide", "a"],
  ])("%s (only on %s): never excluded, since a ping fails all the same", async (id, side) => {
    expect((await standings(dropsOn(side)))[id]).toBe("unknown");
    expect((await standings(dropsOn(side), { lists: says("failed") }))[id]).toBe("unknown");
  });

  it("ports dropped on one side only: possible where that side alone still hears the other", async () => {
    const found = await standings(dropsOn("a"), { lists: says("heard", "failed") });
    expect(found).toMatchObject({ portsOnOneSide: "possible", subnetOnOneSide: "unknown" });
  });

  it("translated in one direction: never excluded by pings that fail", async () => {
    expect((await standings(() => false, { lists: says("failed") })).translated).toBe("unknown");
  });

  it("claims nothing about any cut when no pair was asked", () => {
    expect(new Set(isolationFaults([]).map(({ standing }) => standing))).toEqual(new Set(["unknown"]));
  });
});
