/**
 * Cuts that look right but do not hold, on real Serf agents: runbook scene P4. Checks what a verification says about
 * each, what the members' lists show half a minute later, and which of the printed checks finds the rest.
 */
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { complaints, leavePlan, rules, writeRules } from "./generated.ts";
import { labObstacle, type Outcome } from "./lab.ts";
import { SerfLab } from "./serfLab.ts";
import { standings, toldByAll, verifyFromRouter } from "./verify.ts";

vi.setConfig({ testTimeout: 120_000 });

const HOSTS = ["a1", "a2", "b1", "b2"];
const obstacle = labObstacle(["serf"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

interface Hole {
  /** As the verification calls it. */
  readonly name: string;
  readonly prefix: string;
  readonly family?: "IPv6" | "dual";
  /** The rule by which a host drops packets of the other side; undefined if it has none. */
  readonly drop: (host: string, foreign: string) => string | undefined;
  /** Whether the router translates addresses. */
  readonly isTranslated?: boolean;
  /** What the verification says about this cut. `unknown`: pings and lists can't tell, and it names a check that can. */
  readonly standing: "suspected" | "unknown";
  /** Whether pings pass; undefined if few pairs can be judged at all. */
  readonly isOpen: boolean | undefined;
  /** Hosts that go on listing the other side as alive. */
  readonly stillHeardBy: readonly string[];
}

const PORT = "th dport 7946 drop";
const HOLES: readonly Hole[] = [
  {
    name: "UDP only",
    prefix: "lksc",
    drop: (_, foreign) => `ip saddr ${foreign} meta l4proto udp ${PORT}`,
    // The older agents' fallback over TCP keeps everybody alive.
    standing: "suspected",
    isOpen: false,
    stillHeardBy: HOSTS,
  },
  {
    name: "TCP only",
    prefix: "lksd",
    drop: (_, foreign) => `ip saddr ${foreign} meta l4proto tcp ${PORT}`,
    standing: "suspected",
    isOpen: true,
    stillHeardBy: HOSTS,
  },
  {
    name: "IPv4 rules on an IPv6 pool",
    prefix: "lkse",
    family: "IPv6",
    drop: (_, foreign) => `ip saddr ${foreign} drop`,
    standing: "suspected",
    isOpen: true,
    stillHeardBy: HOSTS,
  },
  {
    name: "IPv4 rules on an IPv6 pool",
    // Here some members advertise IPv4.
    prefix: "lksf",
    family: "dual",
    drop: (_, foreign) => `ip saddr ${foreign} drop`,
    // An ack goes to the advertised address, whatever the family of the ping was, so few pairs can be judged.
    standing: "suspected",
    isOpen: undefined,
    stillHeardBy: HOSTS,
  },
  {
    name: "sources translated by NAT",
    prefix: "lksg",
    isTranslated: true,
    drop: (_, foreign) => `ip saddr ${foreign} meta l4proto { tcp, udp } ${PORT}`,
    standing: "suspected",
    isOpen: true,
    stillHeardBy: HOSTS,
  },
  {
    name: "ports dropped on one side only",
    prefix: "lksh",
    drop: (host, foreign) =>
      host.startsWith("a") ? `ip saddr ${foreign} meta l4proto { tcp, udp } ${PORT}` : undefined,
    // Side A reaches side B over TCP, so it goes on hearing the members whose packets it drops.
    standing: "suspected",
    isOpen: false,
    stillHeardBy: ["a1", "a2"],
  },
  {
    name: "whole subnet dropped on one side only",
    prefix: "lksi",
    drop: (host, foreign) => (host.startsWith("a") ? `ip saddr ${foreign} drop` : undefined),
    standing: "unknown",
    isOpen: false,
    stillHeardBy: [],
  },
];

describe.skipIf(isSkipped).each(HOLES)("a cut with a hole: $name, $prefix", (hole) => {
  const pools = new SerfLab(hole.prefix, "serf", hole.family);
  const { lab } = pools;
  const sh = async (host: string, command: string): Promise<void> =>
    expect(complaints([await lab.exec(host, "sh", ["-e", "-c", command])])).toEqual([]);
  let verified: Outcome;

  beforeAll(async () => {
    await pools.startPools(HOSTS);
    await pools.mix(HOSTS);
    await writeRules(pools, HOSTS, "nftables");
    if (hole.isTranslated === true) {
      const rule = (from: number, to: number): string =>
        `nft add rule ip lab post ip saddr 10.77.${from}.0/24 ip daddr 10.77.${to}.0/24 masquerade`;
      const chain = "nft add chain ip lab post '{ type nat hook postrouting priority 100; }'";
      await sh("rt", ["nft add table ip lab", chain, rule(1, 2), rule(2, 1)].join("\n"));
    }
    for (const host of HOSTS) {
      const drop = hole.drop(host, `10.77.${host.startsWith("a") ? 2 : 1}.0/24`);
      if (drop === undefined) continue;
      const chain = "nft add chain inet byhand input '{ type filter hook input priority -150; }'";
      await sh(host, `nft add table inet byhand\n${chain}\nnft 'add rule inet byhand input ${drop}'`);
    }
    const words = ["--cidr", "10.77.0.0/16,fd77::/16"];
    verified = await (hole.isOpen === undefined
      ? verifyFromRouter(pools, [...words, "--send"])
      : toldByAll(pools, words));
  }, 400_000);
  afterAll(() => lab.remove());

  it("is named, and nowhere said to isolate (P4)", () => {
    const { [hole.name]: standing = "" } = standings(verified);
    expect(hole.standing === "unknown" ? ["unknown"] : ["shown", "possible"]).toContain(standing);
    // One of these cuts looks complete to pings and to lists. Only the hosts themselves can tell.
    const isSeen = hole.standing === "suspected";
    expect(verified.code).toBe(isSeen ? 1 : 0);
    if (isSeen) expect(verified.stdout).toContain("NOT shown to hold");
    if (hole.isOpen === false) {
      expect(verified.stdout).toContain("That both sides drop, not one alone");
      expect(verified.stdout).toContain("That TCP is closed too");
    }
  });

  it("leaves members heard where expected, and none of them is offered for force-leave (P4)", async () => {
    const others = HOSTS.filter((host) => !hole.stillHeardBy.includes(host));
    await pools.everywhere(others, "foreign failed", (host) => pools.foreignAre(host, HOSTS, ["failed"]));
    if (hole.stillHeardBy.length === 0) return;
    // If the cut held, all would have failed by now: the verification waited that long.
    await eventually("all of them heard, and none of them offered", async () => {
      const { sets } = await leavePlan(pools, ...HOSTS);
      const sides = new Set(hole.stillHeardBy.map((host) => (host.startsWith("a") ? "a" : "b")));
      return sets.every(({ on, targets }) => !sides.has(on) || targets.length === 0);
    });
  });

  it.skipIf(hole.isOpen !== false)("is found by the checks that the verification prints (P4)", async () => {
    const [, from = "", ip = "", port = ""] =
      /on (\w+) run \\?`nc -z -w 3 (\S+) (\d+)\\?`/.exec(verified.stdout) ?? [];
    const dial = `require("node:net").connect(${port}, "${ip}").setTimeout(3000, function () { this.destroy(); process.exit(1); }).on("connect", () => process.exit(0)).on("error", () => process.exit(1))`;
    const isOpen = (await lab.exec(from, process.execPath, ["-e", dial])).code === 0;
    // Applies our own set on the hosts that have a rule. The others then report that the set is missing.
    const covered = HOSTS.filter((host) => hole.drop(host, "") !== undefined);
    expect(complaints(await rules(pools, covered, "apply", ["--confirm-within", "0"]))).toEqual([]);
    const missing = (await rules(pools, HOSTS, "verify")).flatMap(({ code }, at) =>
      code === 0 ? [] : HOSTS[at],
    );
    expect(isOpen || missing.length > 0).toBe(true);
    expect(missing).toEqual(HOSTS.filter((host) => !covered.includes(host)));
    if (covered.length === HOSTS.length) expect(isOpen).toBe(true);
  });
});
