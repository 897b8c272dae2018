import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseJournal } from "../../../../engine/io/files/runbookFolder.ts";
import { NO_FACTS } from "../../../../engine/protocol/products/agentFacts.ts";
import { sideKinds } from "../../../../engine/remediate/runbook/state/case.ts";
import {
  openJournal,
  toStoredJournal,
  type Journal,
} from "../../../../engine/remediate/runbook/state/journal.ts";
import { mergedMembers, ShellFolder } from "../../../support/shell.ts";
import { caseOf, NOW } from "../../remediate/runbook/shortCure/outputs.ts";
import { itInLongRun, runsOf } from "../../../support/longRun.ts";

it("any text is a journal or refused with a reason", async () => {
  const text = fc.oneof(fc.string({ unit: "binary" }), fc.json({ maxDepth: 4 }));
  const almost = fc.record({ version: fc.constant(1), case: fc.object(), said: fc.array(fc.object()) });
  await fc.assert(
    fc.property(
      fc.oneof(
        text,
        almost.map((value) => JSON.stringify(value)),
      ),
      (given) => {
        const read = parseJournal(given);
        expect(read.ok).toBe(false);
        if (!read.ok) expect(read.error).not.toBe("");
      },
    ),
    { numRuns: runsOf(1_000), seed: 9 },
  );
});

it("refuses a short cure whose decision is missing, or would stop a server of the side that stays", () => {
  const opened = { ...openJournal(caseOf(), NOW), verified: { copy: NOW, survivor: NOW } };
  const leaving = (name: string) => {
    const agent = opened.case.members.findIndex((member) => member.name === name);
    const file = { agent, path: "/data/old.snap", takenAtMs: NOW, isClean: true };
    const rest = { isOverwritten: true, cleanIndex: { a: 0, b: 0 }, datacenters: [] };
    return { ...opened, decision: { stays: "a" as const, file, order: [agent], ...rest } };
  };
  const read = (journal: Journal) => parseJournal(JSON.stringify(toStoredJournal(journal)));
  expect(read(leaving("b1")).ok).toBe(true);
  expect(read(leaving("a1"))).toMatchObject({
    error: expect.stringContaining("isn't on the side that leaves"),
  });
  expect(read(opened)).toMatchObject({ error: expect.stringContaining("decision: it is missing") });
});

it("remembers that a side in a Consul pool runs plain Serf", () => {
  const shared = caseOf();
  const agent = { ...NO_FACTS, datacenter: "cache" };
  const members = shared.members.map((member) => (member.side === "b" ? { ...member, agent } : member));
  const stored = toStoredJournal(openJournal({ ...shared, kind: "pools", members }, NOW));
  const read = parseJournal(JSON.stringify(stored));
  expect(read.ok && sideKinds(read.value.case)).toEqual({ a: "consul", b: "serf" });
});

const PLAN = "lanekeeper unmix plan --a dc1 --b dc2 --from members.txt -o rb >/dev/null 2>&1";

function statements(shell: ShellFolder): readonly string[] {
  const journal = parseJournal(shell.files()["rb/journal.json"] ?? "");
  return journal.ok ? journal.value.said.map(({ what, member = "" }) => `${what}${member}`).sort() : [];
}

itInLongRun("keeps what one command records while another waits for its input", () => {
  const shell = new ShellFolder({ "members.txt": mergedMembers(4) });
  // The filler exceeds the pipe's buffer, so `next` has read the journal and is reading its input when `say`
  // starts.
  const input =
    "{ head -c 200000 /dev/zero | tr '\\0' '\\n'; lanekeeper unmix say rb done >/dev/null; cat members.txt; }";
  const { out } = shell.run(`${PLAN}; ${input} | lanekeeper unmix next rb --from n0=-`);
  expect(statements(shell)).toEqual(["done"]);
  expect(out).toContain("1 of 4 agents were read");
});

itInLongRun(
  "keeps the records of all commands that run at once, also behind the lock of a killed command",
  () => {
    const shell = new ShellFolder({ "members.txt": mergedMembers(6) });
    const all = "for n in 0 1 2 3; do lanekeeper unmix say rb down --member n$n >/dev/null & done; wait";
    const { err } = shell.run(
      `${PLAN}; ${all}; mkdir rb/.lock; lanekeeper unmix say rb down --member n4; ls -A rb >&2`,
    );
    expect(statements(shell), err).toEqual(["down0", "down1", "down2", "down3", "down4"]);
    expect(err).not.toContain(".lock");
  },
);
