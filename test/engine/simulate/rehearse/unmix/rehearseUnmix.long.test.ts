/** A runbook that is followed holds on the copy. With a broken cut, a retry loop or another order it does not. */
import { describe, expect, it } from "vitest";
import {
  rehearseUnmix,
  type UnmixRehearsal,
} from "../../../../../engine/simulate/rehearse/unmix/rehearseUnmix.ts";
import {
  unmixRehearsalMarkdown,
  unmixRehearsalText,
} from "../../../../../engine/simulate/rehearse/unmix/report.ts";
import { AS_ASKED, type WhatIf } from "../../../../../engine/simulate/rehearse/unmix/selection.ts";
import type { RunbookCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { federationCase, lanWanCase, nomadRaftCase, raftCase, serfCase } from "./cases.ts";

function rehearsed(runbookCase: RunbookCase, whatIf: Partial<WhatIf> = {}, seed = 1): UnmixRehearsal {
  const made = rehearseUnmix(runbookCase, { seed, whatIf: { ...AS_ASKED, ...whatIf } });
  if (!made.ok) throw new Error(made.error);
  return made.value;
}

function told({ lines }: UnmixRehearsal): string {
  return lines.map(({ text }) => text).join("\n");
}

describe("a runbook that is followed", () => {
  it("takes plain pools apart in about the time that was measured, and says what each step saw", () => {
    const rehearsal = rehearsed(serfCase());
    expect(rehearsal).toMatchObject({ holds: true, kind: "pools", members: 8 });
    // Measured with real agents: cut, 11 to 30 s until failed, 30 s of quiet, 20 s of hold, 120 s of watching.
    expect(rehearsal.tookMs).toBeGreaterThan(180_000);
    expect(rehearsal.tookMs).toBeLessThan(240_000);
    const text = told(rehearsal);
    for (const sight of [
      "The rules are on 8 of 8 hosts",
      "Isolate: done, 8 of 8 pairs are blocked",
      "Wait until failed: done, 8 of 8 agents show every member of the other side as failed",
      "force-leave b1, b2, b3, b4 on site-a",
      "Force-leave: done, 8 of 8 agents show every member of the other side as left or gone",
      "Check that no member returns: done",
    ])
      expect(text).toContain(sight);
  });

  it("is the same for the same seed, in words too", () => {
    expect(unmixRehearsalText(rehearsed(serfCase(), {}, 7))).toBe(
      unmixRehearsalText(rehearsed(serfCase(), {}, 7)),
    );
  });

  it("mends merged Raft on one site, recovers the other, and leaves each its own peers", () => {
    const rehearsal = rehearsed(raftCase());
    expect(rehearsal).toMatchObject({ holds: true, kind: "raft" });
    const text = told(rehearsal);
    expect(text.match(/force-leave b[123] on /g)).toHaveLength(3);
    expect(text.search(/The commands of “[^”]*RPC/)).toBeGreaterThan(
      text.indexOf("Force-leave the other side's servers: done"),
    );
    expect(text).toContain("Recover the other side: done, 3 of 3 servers of site b have own peers only");
  });

  it("mends merged Raft of one region of Nomad, whose members fail as slowly as in a WAN", () => {
    const rehearsal = rehearsed(nomadRaftCase());
    expect(rehearsal).toMatchObject({ holds: true, kind: "raft" });
    expect(told(rehearsal)).toContain(
      "Recover the other side: done, 3 of 3 servers of site b have own peers only",
    );
    expect(rehearsal.assumptions.join("\n")).toContain("the defaults of Nomad's profile");
  });

  it("ends a mingle by a short stop, and never cuts or forces out anybody", () => {
    const rehearsal = rehearsed(lanWanCase());
    expect(rehearsal).toMatchObject({ holds: true, kind: "lan-wan" });
    expect(told(rehearsal)).not.toMatch(/“Isolate”|force-leave/);
  });

  it("separates a federation by restarts one after the other", () => {
    const rehearsal = rehearsed(federationCase("1.8.7"));
    expect(rehearsal).toMatchObject({ holds: true, kind: "federation" });
  });

  it("separates a federation by force-leave alone where every server can, and restarts none", () => {
    const rehearsal = rehearsed(federationCase("1.12.0"));
    expect(rehearsal).toMatchObject({ holds: true, kind: "federation" });
    expect(told(rehearsal)).toMatch(/force-leave s21\.dc2.* on dc1/);
    expect(told(rehearsal)).not.toMatch(/The commands of “Restart/);
  });
});

describe("a rehearsal says so when", () => {
  it.each<[string, Partial<WhatIf>, RegExp]>([
    ["the rules are forgotten on one host", { forgotten: [0] }, /don't isolate.*a1 is alive on b1/],
    ["only UDP is dropped", { protocols: ["udp"] }, /don't isolate/],
    ["only TCP is dropped", { protocols: ["tcp"] }, /stops at “Isolate”.*Open: a1 and b1/],
    ["the rules are on one side only", { onlySide: "a" }, /don't isolate/],
    [
      "a retry loop names the other side",
      { retryLoops: [{ from: 1, to: 5, place: "a2.hcl:3" }] },
      /merged again.*joined through its config/,
    ],
    ["everybody is forced out before the cut", { order: ["leave", "cut", "lift"] }, /still merged/],
    ["nobody is forced out at all", { order: ["cut", "wait", "lift"] }, /still merged/],
    ["nobody waits until the others are failed", { order: ["cut", "leave", "lift"] }, /still merged/],
  ])("%s", (_, whatIf, verdict) => {
    const rehearsal = rehearsed(serfCase(), whatIf);
    expect(rehearsal.holds).toBe(false);
    expect(rehearsal.verdict).toMatch(verdict);
    expect(unmixRehearsalText(rehearsal)).toContain("✗ It would not hold.");
  });

  it("the kind is wrong, and how the right one would end", () => {
    const { holds, verdict } = rehearsed({ ...nomadRaftCase(), kind: "pools" });
    expect(holds).toBe(false);
    expect(verdict).toMatch(
      /Start a runbook for merged pools and Raft .* Rehearsed as a runbook for merged pools and Raft from the start, it holds\.$/,
    );
  });

  it("names the line whose retry loop did it", () => {
    const rehearsal = rehearsed(serfCase(), { retryLoops: [{ from: 1, to: 5, place: "a2.hcl:3" }] });
    expect(told(rehearsal)).toContain("The retry loop of a2 (a2.hcl:3) reached b2.");
  });

  it("an agent runs on through the stop of a mingle, and tells the doubled names again", () => {
    const running = lanWanCase().members.find(({ name }) => name === "c1")?.id ?? -1;
    const rehearsal = rehearsed(lanWanCase(), { forgotten: [running] });
    expect(rehearsal.holds).toBe(false);
    expect(rehearsal.verdict).toMatch(/c1/);
  });

  it("holds for the order of the runbook, done by hand", () => {
    expect(rehearsed(serfCase(), { order: ["cut", "wait", "leave", "hold", "lift"] }).holds).toBe(true);
  });
});

describe("what can't be played", () => {
  it("is refused with the reason", () => {
    const half = rehearseUnmix({ ...serfCase(), kind: "one-sided" });
    expect(half.ok ? "" : half.error).toContain("which side refuses the other");
    const bare = rehearseUnmix({ ...serfCase(), poolKind: "memberlist" });
    expect(bare.ok ? "" : bare.error).toContain("force-leave");
    const twin = serfCase();
    const members = twin.members.map((member) => (member.name === "b1" ? { ...member, name: "a1" } : member));
    const twice = rehearseUnmix({ ...twin, members });
    expect(twice.ok ? "" : twice.error).toContain("have one name: a1");
  });

  it("plays a part of a large pool, and names all that it assumed", () => {
    const one = serfCase();
    const [first] = one.members;
    if (first === undefined) throw new Error("the case has members");
    const members = Array.from({ length: 60 }, (_, id) => ({
      ...first,
      id,
      name: `m${id}`,
      ip: id === 3 ? "" : `10.9.0.${id + 1}`,
      side: id < 30 ? ("a" as const) : ("b" as const),
      state: id === 2 ? ("failed" as const) : ("alive" as const),
    }));
    const rehearsal = rehearsed({ ...one, members }, { order: ["cut"] });
    expect(rehearsal.members).toBe(48);
    const page = unmixRehearsalMarkdown(rehearsal);
    expect(page).toContain("12 members are left out");
    expect(page).toContain("The rules don't include m3");
    expect(page).toContain("m2: stopped, and stay so to the end");
  });
});
