/** A member's firewall may shut out the members, or only this machine. Pings through other members tell which. */
import { assert, describe, expect, it } from "vitest";
import { outcomeOf } from "../../../../../engine/view/report/verdicts.ts";
import { GuestInPool } from "../../../../simulation/guestInPool.ts";
import { startPool } from "../../../../simulation/sickPool.ts";
import { seedsOf } from "../../../../support/longRun.ts";
import { reportOn } from "../../../view/judged.ts";

type ShutOut = "nobody" | "thisMachine" | "all";

/** `watch` sets whom the firewall of one member shuts out, and returns what the report says in that time, each change once. */
function observed(size: number, seed: number, closes: "udp" | "udpAndTcp") {
  const pool = startPool(size, seed);
  const [first, second] = pool.members;
  assert(first && second);
  const guest = new GuestInPool(pool, first, seed);

  let shutOut: ShutOut = "nobody";
  const drops = (from: { name: string }, to: { name: string }): boolean =>
    to.name === second.node.name &&
    (shutOut === "all" || (shutOut === "thisMachine" && from.name === "guest"));
  const { network } = pool.world;
  const [deliver, delay] = [network.packet.bind(network), network.streamDelayMs.bind(network)];
  network.packet = (from, to) => (drops(from, to) ? { kind: "lost", why: "partition" } : deliver(from, to));
  network.streamDelayMs = (from, to, isReply = false) =>
    closes === "udpAndTcp" && !isReply && drops(from, to) ? undefined : delay(from, to, isReply);

  const watch = (whom: ShutOut, seconds: number): string[] => {
    shutOut = whom;
    const said = Array.from({ length: seconds }, () => {
      pool.run(1_000);
      const report = reportOn(guest.observer.viewBuilder.snapshot(guest.nowMs));
      const kinds = [...report.problems, ...report.notes].map(({ kind }) => kind);
      return [outcomeOf(report), ...kinds].join(" ");
    });
    return said.filter((line, at) => line !== said[at - 1]);
  };
  watch("nobody", 5 * size);
  return watch;
}

describe.each([5, 20])("among %i members", (size) => {
  it.each(seedsOf(2))(
    "a UDP port that opens for the members is no trouble, until it closes again, seed %i",
    (seed) => {
      const watch = observed(size, seed, "udp");
      expect(watch("all", 180).at(-1)).toBe("trouble udpBlocked");
      expect(watch("thisMachine", 60).at(-1)).toBe("well thisMachine");
      expect(watch("all", 30).at(-1)).toMatch(/^trouble udpBlocked/);
      expect(watch("nobody", 60).at(-1)).toBe("well");
    },
  );

  it.each(seedsOf(2))("a member that has only ever shut out this machine isn't blamed, seed %i", (seed) => {
    for (const closes of ["udp", "udpAndTcp"] as const) {
      const said = observed(size, seed, closes)("thisMachine", 240);
      expect(said, closes).toEqual(["well", "well thisMachine"]);
    }
  });

  it.each(seedsOf(2))(
    "a member that nobody reaches never passes for one that the members reach, seed %i",
    (seed) => {
      const watch = observed(size, seed, "udpAndTcp");
      watch("thisMachine", 120);
      watch("all", 30);
      expect(watch("all", 240).filter((line) => line.startsWith("well"))).toEqual([]);
    },
  );
});
