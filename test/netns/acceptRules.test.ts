/** The rules that open a port run twice, and are undone, on hosts whose chain has the name that iptables gives it. */
import { describe, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { hostWithRules } from "./acceptRules.ts";
import { shell } from "./closedHosts.ts";
import { labObstacle } from "./lab.ts";

const obstacle = labObstacle([], ["nft", "iptables"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const CLOSED_BY = {
  iptables: "iptables -P INPUT DROP",
  // iptables can't list nftables' own test of a connection's state.
  nftables: `nft 'add table ip filter; add chain ip filter INPUT { type filter hook input priority 0; policy drop; }'
    nft 'add table ip6 filter; add chain ip6 filter INPUT { type filter hook input priority 0; }'
    for family in ip ip6; do nft add rule $family filter INPUT ct state established accept; done`,
};

describe.skipIf(isSkipped)("the chain INPUT of the table filter", () => {
  it.each([
    ["nftables", "iptables"],
    ["iptables", "nftables"],
  ] as const)("of %s is opened by its own rules, and left alone by those for %s", async (own, other) => {
    const { lab, apply, undo, isOpen } = await hostWithRules();
    const rules = async () => (await shell(lab, "a1", "nft -s list ruleset")).match(/.*dport.*/g) ?? [];
    await shell(lab, "a1", CLOSED_BY[own]);
    const closed = await rules();

    expect(await apply(other)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`rules for ${own}`),
    });
    expect(await rules()).toEqual(closed);

    const { code, stdout } = await apply(own);
    expect([code, await isOpen()]).toEqual([0, true]);
    expect(stdout).toMatch(/^Added .* 8301\/tcp, 8301\/udp\. .*'lanekeeper check-pool 10\.77\.1\.11:8301'/);
    expect(stdout).not.toContain("open");

    const opened = await rules();
    expect(await apply(own)).toMatchObject({ code: 0 });
    expect(await rules()).toEqual(opened);

    expect(await undo(own)).toMatchObject({ code: 0 });
    expect(await rules()).toEqual(closed);
  });

  it("is cleared by the undo for iptables, although nftables has written to it since", async () => {
    const { lab, apply, undo } = await hostWithRules();
    await apply("iptables");
    await shell(lab, "a1", "nft add rule ip filter INPUT ct state established accept");

    expect(await undo("iptables")).toMatchObject({ code: 0 });
    expect(await shell(lab, "a1", "nft list ruleset")).not.toContain("8301");
  });
});
