/**
 * Two Serf clusters that one join mixed are taken apart by rules and commands exactly as Lanekeeper generates them:
 * runbook scene P1. Each format has a test file of its own, so that they run in parallel.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { complaints, leavePlan, rules, runLeave, writeRules } from "./generated.ts";
import { labObstacle, type Lab } from "./lab.ts";
import { SerfLab } from "./serfLab.ts";

export interface SerfCut {
  readonly firewallFormat:
    | "nftables"
    | "iptables"
    | "ufw"
    | "firewalld"
    | "nftables-router"
    | "iptables-router";
  /** Prefix of the namespaces' names. */
  readonly prefix: string;
  /** The program that the rules are for. */
  readonly tool: "nft" | "iptables" | "iptables-legacy" | "ufw";
  /** Why it can't be run, besides programs that are missing. */
  readonly obstacle?: string | undefined;
  /** Environment of the scripts. */
  readonly env?: Readonly<Record<string, string>>;
  /** Prepares a machine for the tool, before the rules come. */
  readonly prepare?: (lab: Lab, host: string) => Promise<void>;
  readonly agent?: "serf" | "serf-0.10";
  /** Members of each side; 2 by default. */
  readonly perSide?: number;
  /** Rules on one host when all are in place. */
  readonly rulesOnHost: number;
  /** How long nobody may come back after force-leave, and after undo, ms. Without it, nobody is forced out. */
  readonly forceLeaveWatchMs?: number;
}

/** Four members per side, so that a range covers more than one, and two minutes in which nobody may come back. */
export const WATCHED = { perSide: 4, forceLeaveWatchMs: 120_000 };

export function describeSerfCut(cut: SerfCut): void {
  const {
    firewallFormat,
    prefix,
    tool,
    prepare,
    agent = "serf",
    perSide = 2,
    rulesOnHost,
    forceLeaveWatchMs,
  } = cut;
  const isRouted = firewallFormat.endsWith("-router");
  const HOSTS = ["a", "b"].flatMap((side) => Array.from({ length: perSide }, (_, at) => `${side}${at + 1}`));
  const own = (host: string): string[] => HOSTS.filter((other) => other[0] === host[0]);
  /** Machines that get the rules. */
  const ruled = isRouted ? ["rt"] : HOSTS;
  const obstacle = cut.obstacle ?? labObstacle([agent], [tool]);
  const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");
  const legacy = tool === "iptables-legacy" ? { IPTABLES: tool, IP6TABLES: "ip6tables-legacy" } : {};
  const env = { ...legacy, ...cut.env };

  // The force-leave script waits half a minute, each watch comes after a wait, and a busy machine takes its time.
  const timeout = 180_000 + (forceLeaveWatchMs ?? 0);
  describe.skipIf(isSkipped)(
    `a mixed pool of ${agent} cut with ${firewallFormat} (${tool})`,
    { timeout },
    () => {
      const pools = new SerfLab(prefix, agent);
      const { lab } = pools;
      const onAll = (task: string, ...args: string[]) => rules(pools, ruled, task, args, env);

      beforeAll(async () => {
        await pools.startPools(HOSTS);
        // One by one: the hosts share /run, and two firewalld that create their folder there can collide.
        for (const host of ruled) await prepare?.(lab, host);
        await pools.mix(HOSTS);
        await writeRules(pools, ruled, firewallFormat, [], ["a1"]);
      }, 180_000);

      afterAll(() => lab.remove());

      it("passes the dry run on every host, each knowing its side, and changes nothing by it", async () => {
        const outcomes = await onAll("check");
        expect(complaints(outcomes)).toEqual([]);
        expect(outcomes.map(({ stderr }) => /: (side [AB]|this router): /.exec(stderr)?.[1])).toEqual(
          ruled.map((host) => (isRouted ? "this router" : `side ${host.slice(0, 1).toUpperCase()}`)),
        );
        expect((await onAll("verify")).map(({ code }) => code)).toEqual(ruled.map(() => 1));
      });

      it(
        isRouted ? "refuses a machine that forwards nothing" : "refuses a host of neither side",
        async () => {
          const [stranger, script] = isRouted ? ["a1", "rt"] : ["rt", "a1"];
          const outcome = await lab.exec(stranger, "sh", [`${lab.folder}/${script}/rules.sh`, "apply"], env);
          expect(outcome.code).toBe(1);
          expect(outcome.stderr).toContain("nothing was changed");
        },
      );

      it("undoes itself when nobody confirms", async () => {
        expect(complaints(await onAll("apply", "--confirm-within", "5"))).toEqual([]);
        await pools.everywhere(ruled, "the rules to be gone", async (host) => {
          return (await rules(pools, [host], "verify", [], env))[0]?.code === 1;
        });
      });

      it("stays once confirmed, and a second apply adds nothing", async () => {
        expect(complaints(await onAll("apply", "--confirm-within", "300"))).toEqual([]);
        expect(complaints(await onAll("confirm"))).toEqual([]);
        expect(complaints(await onAll("apply", "--confirm-within", "0"))).toEqual([]);
        const verified = await onAll("verify");
        expect(verified.map(({ stdout }) => stdout.trim().split("\n").length)).toEqual(
          ruled.map(() => rulesOnHost),
        );
      });

      it("makes every agent mark every foreign member failed and keep its own", async () => {
        await pools.everywhere(HOSTS, "foreign failed", (host) => pools.foreignAre(host, HOSTS, ["failed"]));
        await pools.everywhere(HOSTS, "own alive", (host) => pools.alive(host, own(host)));
        // Each load resets the counters, but agents go on trying to reach failed members.
        await pools.everywhere(ruled, "packets dropped", async (host) => {
          const [outcome] = await rules(pools, [host], "verify", [], env);
          return Number(/(\d+) packets dropped/.exec(outcome?.stderr ?? "")?.[1]) > 0;
        });
      });

      it.skipIf(forceLeaveWatchMs === undefined)(
        "is clean everywhere after the force-leave commands",
        async () => {
          const outcomes = await runLeave(pools, await leavePlan(pools, "a1"), { a: "a1", b: "b1" });
          expect(complaints(outcomes)).toEqual([]);
          const isClean = (host: string): Promise<boolean> =>
            pools.foreignAre(host, HOSTS, ["left", "absent"]);
          await pools.everywhere(HOSTS, "foreign left", isClean);
          await pools.stays(HOSTS, "foreign left", isClean, Math.max(20_000, forceLeaveWatchMs ?? 0));
        },
      );

      it("leaves nothing behind after undo, and what was not forced out heals", async () => {
        const undone = await Promise.all(
          ruled.map((host) => lab.exec(host, "sh", [`${lab.folder}/${host}/undo.sh`], env)),
        );
        expect(complaints(undone)).toEqual([]);
        const listing =
          tool === "nft" ? ["nft", "list", "ruleset"] : [tool === "ufw" ? "iptables-save" : `${tool}-save`];
        const [command = "", ...args] = listing;
        const left = await Promise.all(
          ruled.map(async (host) => (await lab.exec(host, command, args)).stdout),
        );
        expect(left.join("\n")).not.toMatch(/lanekeeper/i);
        if (forceLeaveWatchMs === undefined) {
          await pools.everywhere(HOSTS, "the mix again", (host) => pools.alive(host, HOSTS));
        } else
          await pools.stays(HOSTS, "own alive", (host) => pools.alive(host, own(host)), forceLeaveWatchMs);
      });
    },
  );
}
