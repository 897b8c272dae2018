/**
 * Lists as three products print them, with rows that were cut off, blacked out, renamed or wrapped on the way: no member is
 * forgotten without a word, and nothing counts as done that the whole list does not show.
 */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { buildPolicy, CAREFUL } from "../../../../engine/remediate/firewall/buildPolicy.ts";
import { rosterOfEvidence } from "../../../../engine/remediate/firewall/roster.ts";
import { clusterSides } from "../../../../engine/diagnose/census/sides.ts";
import { openCase } from "../../../../engine/remediate/runbook/state/case.ts";
import { everyAgentShows } from "../../../../engine/remediate/runbook/readings/listChecks.ts";
import { openJournal } from "../../../../engine/remediate/runbook/state/journal.ts";
import { observeEvidence } from "../../../../engine/remediate/runbook/state/observation.ts";
import { checkAllRead, lanes } from "../../../../engine/remediate/runbook/steps/prepare.ts";
import { allFailed } from "../../../../engine/remediate/runbook/steps/waitFailed.ts";
import { hasLeft } from "../../../../engine/view/members/memberStates.ts";
import { runsOf } from "../../../support/longRun.ts";

const NOW = 1_790_000_000_000;
const SIDES = clusterSides(["dc1"], ["dc2"]);
const PRODUCTS = ["consul", "serf", "nomad"] as const;

interface Printed {
  readonly name: string;
  readonly ip: string;
  readonly dc: string;
  readonly state: string;
}

/** Columns as the products align them: two blanks behind the longest cell. */
function table(rows: readonly (readonly string[])[]): string[] {
  const widths =
    rows[0]?.map((_, column) => Math.max(...rows.map((row) => (row[column] ?? "").length))) ?? [];
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd((widths[column] ?? 0) + 2))
      .join("")
      .trimEnd(),
  );
}

function print(product: (typeof PRODUCTS)[number], members: readonly Printed[]): string[] {
  if (product === "serf")
    return table(members.map(({ name, ip, dc, state }) => [name, `${ip}:7946`, state, `dc=${dc},role=web`]));
  if (product === "consul")
    return table([
      ["Node", "Address", "Status", "Type", "Build", "Protocol", "DC", "Partition", "Segment"],
      ...members.map(({ name, ip, dc, state }) => [
        name,
        `${ip}:8301`,
        state,
        "client",
        "1.20.1",
        "2",
        dc,
        "default",
        "<default>",
      ]),
    ]);
  return table([
    ["Name", "Address", "Port", "Status", "Leader", "Raft Version", "Build", "Datacenter", "Region"],
    ...members.map(({ name, ip, dc, state }) => [name, ip, "4648", state, "false", "3", "1.6.1", "x", dc]),
  ]);
}

const NAMES = [
  "a-1",
  "web 2",
  "web\u00a03",
  'the "old" one',
  "CORP\\srv-1",
  "alive",
  "failed",
  "42",
  "10.0.0.9",
  "a|b",
  "consul",
  "server",
  "x".repeat(60),
  "node-10",
  "node-1",
  "none",
  "é-1",
];

interface Damage {
  readonly row: number;
  readonly kind: "cut" | "mask" | "rename" | "garble";
  readonly at: number;
}

const damages = fc.array(
  fc.record({
    row: fc.nat(9),
    kind: fc.constantFrom("cut", "mask", "rename", "garble"),
    at: fc.integer({ min: 1, max: 90 }),
  }),
  { minLength: 1, maxLength: 3 },
);
const MASKS = ["x.x.x.x", "[removed]", "\u2588\u2588\u2588\u2588", "10.*.*.4", ""];

function damaged(
  lines: readonly string[],
  members: readonly Printed[],
  all: readonly Damage[],
  width: number,
): string {
  const header = lines.length - members.length;
  const rows = [...lines];
  for (const { row, kind, at } of all) {
    const index = row % members.length;
    const { name = "", ip = "" } = members[index] ?? {};
    const line = rows[header + index] ?? "";
    const mask = MASKS[at % MASKS.length] ?? "";
    const changes = {
      cut: () => line.slice(0, at),
      mask: () => line.replace(ip, mask.padEnd(mask === "" ? ip.length : 0)),
      rename: () => line.replace(name, `renamed-${index}`),
      garble: () => `${line.slice(0, at)}\ufffd\ufffd${line.slice(at + 2)}`,
    };
    rows[header + index] = changes[kind]();
  }
  const broken =
    width === 0 ? rows : rows.flatMap((line) => line.match(new RegExp(`.{1,${width}}`, "gsu")) ?? [""]);
  return `${broken.join("\n")}\n`;
}

const pools = fc.record({
  product: fc.constantFrom(...PRODUCTS),
  names: fc.uniqueArray(fc.constantFrom(...NAMES), { minLength: 4, maxLength: 9 }),
  damages,
  width: fc.constantFrom(0, 0, 0, 60, 80, 100),
});

function membersOf(names: readonly string[], stateOf: (index: number) => string): Printed[] {
  return names.map((name, index) => {
    const side = (index % 2) + 1;
    return { name, ip: `10.${side}.0.${index + 10}`, dc: `dc${side}`, state: stateOf(index) };
  });
}

it("every member is in the rules, or they are refused", async () => {
  await fc.assert(
    fc.property(pools, ({ product, names, damages: all, width }) => {
      const members = membersOf(names, () => "alive");
      const text =
        (product === "serf" ? "$ serf members\n" : "") +
        damaged(print(product, members), members, all, width);
      const found = rosterOfEvidence(readPaste(text, "x").evidence, "x");
      const policy = found && buildPolicy(found.roster, SIDES, CAREFUL);
      if (policy?.ok !== true) return;
      const { a, b } = policy.value;
      expect([...a.ips, ...b.ips].sort(), text).toEqual(members.map(({ ip }) => ip).sort());
    }),
    { numRuns: runsOf(500), seed: 46 },
  );
});

it("the whole list makes rules for everybody, whatever the names are", () => {
  for (const product of PRODUCTS) {
    const members = membersOf([...NAMES, "#1", "exit-node"], () => "alive");
    const found = rosterOfEvidence(readPaste(print(product, members).join("\n"), "x").evidence, "x");
    expect(found?.roster.members.map(({ name, ip }) => [name, ip])).toEqual(
      members.map(({ name, ip }) => [name, ip]),
    );
  }
});

it("no check of a runbook is met by a damaged list that the whole list does not meet", async () => {
  let met = 0;
  const states = fc.constantFrom("alive", "failed", "left");
  const foreign = fc.array(fc.tuple(fc.constantFrom("failed", "left"), fc.nat(7), states), {
    minLength: 1,
    maxLength: 1,
  });
  await fc.assert(
    fc.property(
      pools,
      foreign,
      ({ product, names, damages: all, width }, [[usual, odd, other] = ["failed", 0, "alive"]]) => {
        const whole = membersOf(names, () => "alive");
        const roster = rosterOfEvidence(
          readPaste(print(product, whole).join("\n"), "x").evidence,
          "x",
        )?.roster;
        const opened =
          roster &&
          openCase(roster, SIDES, { firewallFormat: "nftables", findings: [], kind: "pools", nowMs: NOW });
        if (opened?.ok !== true) throw new Error(opened?.error ?? "no roster");
        const journal = openJournal(opened.value, NOW);
        const checks = (damagedAgent: number): boolean[] => {
          const parts = whole.map(({ name, dc }, agent) => {
            const seen = membersOf(names, (index) => {
              if (whole[index]?.dc === dc) return "alive";
              return index === odd ? other : usual;
            });
            const lines = print(product, seen);
            const text = agent === damagedAgent ? damaged(lines, seen, all, width) : lines.join("\n");
            return { evidence: readPaste(text, "x").evidence, reporter: name };
          });
          const context = {
            journal,
            seen: observeEvidence(parts, opened.value, NOW + 1_000),
            nowMs: NOW + 1_000,
          };
          return [
            checkAllRead(context).isDone,
            lanes.check(context).isDone,
            allFailed(context).isDone,
            everyAgentShows(context, NOW, "out", hasLeft).isDone,
          ];
        };
        const [ofWhole, ofDamaged] = [checks(-1), checks((all[0]?.at ?? 0) % whole.length)];
        met += ofWhole.filter(Boolean).length;
        for (const [index, isDone] of ofDamaged.entries())
          expect(isDone && ofWhole[index] !== true).toBe(false);
      },
    ),
    { numRuns: runsOf(150), seed: 47 },
  );
  expect(met).toBeGreaterThan(runsOf(150));
});
